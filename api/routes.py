"""How a route is described: what it takes, and what it answers."""

import typing

from . import headers
from .errors import ANY, CALLER
from .manual import sentence
from .shapes import text


class Route(typing.NamedTuple):
    method: str
    path: str
    operation: dict
    errors: frozenset


def route(line, name, summary, description=None, *, takes=(), body=None, answers, errors=(), signed=True, **more):
    """`line`: `GET /events`; `name`: the operation's id; `errors`: codes beside those that any request can get.

    `signed`: whether it matters who asks.
    """
    method, path = line.split()
    operation = {"operationId": name, "summary": summary}
    if description:
        operation["description"] = description
    if takes:
        operation["parameters"] = list(takes)
    if body:
        operation["requestBody"] = body
    if not signed:
        operation["security"] = []
    return Route(
        method.lower(),
        path,
        {**operation, **more, "responses": answers},
        frozenset((*ANY, *errors, *(CALLER if signed else ()))),
    )


# -- what it takes ---------------------------------------------------------------------------------


def path_name(name, shape, description=None, example=None):
    return _parameter("path", name, shape, description, example, required=True)


def query(name, shape, description=None, example=None, **more):
    return _parameter("query", name, shape, description, example, **more)


def header(name, shape, description=None, example=None):
    return _parameter("header", name, shape, description, example)


def from_table(meanings, make, shapes, examples=None):
    """A parameter for each row of a table of the manual, which has to know the same ones as `shapes`."""
    if set(meanings) != set(shapes):
        raise SystemExit(f"the manual and the documents differ in {sorted(set(meanings) ^ set(shapes))}")
    return [make(name, shape, sentence(meanings[name]), (examples or {}).get(name)) for name, shape in shapes.items()]


def with_commas(parameters, *names):
    """Lists of this name are `a,b`; others are repeated parameters."""
    return [{**x, "explode": False} if x["name"] in names else x for x in parameters]


def body(content, description=None, required=True):
    """`content`: {media type: (shape, example)}, or several examples in a dictionary by their names."""
    return {
        **({"description": description} if description else {}),
        "required": required,
        "content": {media_type: content_of(*x) for media_type, x in content.items()},
    }


def content_of(shape, example=None, examples=None):
    found = {"schema": shape}
    if example is not None:
        found["example"] = example
    if examples:
        found["examples"] = {name: {"value": value} for name, value in examples.items()}
    return found


def _parameter(place, name, shape, description, example, **more):
    found = {
        "name": name,
        "in": place,
        **({"description": description} if description else {}),
        "schema": shape,
        **more,
    }
    if example is not None:
        found["example"] = example
    return found


# -- what it answers -------------------------------------------------------------------------------

OF_STREAMS = ("X-Accel-Buffering", "Referrer-Policy")


def answer(description, shape=None, example=None, media_type="application/json", content=None, fields=()):
    """`content`: {media type: (shape, example)}, in place of one of them; `fields`: more headers."""
    found = {"description": description, "headers": headers.of_answer(*fields)}
    if shape:
        content = {media_type: (shape, example)}
    if content:
        found["content"] = {x: content_of(*of) for x, of in content.items()}
    return found


def plain_text(description, example=None):
    return answer(description, text(), example, "text/plain")
