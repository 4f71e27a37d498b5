"""How values are described: a little vocabulary for JSON Schema that OpenAPI 3.1 and AsyncAPI 3.0 both understand."""


def text(description=None, **more):
    return _value("string", description, more)


def number(description=None, **more):
    """A whole number from 0 on."""
    return _value("integer", description, {"minimum": 0, **more})


def flag(description=None, **more):
    return _value("boolean", description, more)


def time(description=None, **more):
    return text(description, format="date-time", **more)


def choice(names, description=None):
    return text(description, enum=list(names))


def explained(names, description):
    """A choice whose names have meanings: {name: meaning}."""
    return choice(names, description + "\n\n" + "\n".join(f"* `{x}`: {meaning}" for x, meaning in names.items()))


def anything(description):
    return {"description": description}


def items(of, description=None, **more):
    return _value("array", description, {"items": of, **more})


def record(fields, optional=(), description=None, **more):
    """An object with these fields; all but the `optional` ones are always there."""
    required = [x for x in fields if x not in optional]
    return _value("object", description, {"properties": fields, **({"required": required} if required else {}), **more})


def one_of(*shapes, description=None):
    return {**({"description": description} if description else {}), "oneOf": list(shapes)}


def or_null(shape):
    """This or `null`."""
    if "type" in shape and "enum" not in shape:
        return {**shape, "type": [shape["type"], "null"]}
    return {"anyOf": [shape, {"type": "null"}]}


def ref(name, kind="schemas"):
    return {"$ref": f"#/components/{kind}/{name}"}


def _value(kind, description, more):
    return {"type": kind, **({"description": description} if description else {}), **more}
