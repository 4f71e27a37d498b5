"""What schemathesis does not know by itself: JSON lines, and which codes an error may have."""

import json
import os

import jsonschema
import schemathesis

with open(os.environ["API_DOCUMENT"]) as file:
    DOCUMENT = json.load(file)


def _resolved(value):
    while "$ref" in value:
        name = value["$ref"]
        value = DOCUMENT
        for step in name.removeprefix("#/").split("/"):
            value = value[step.replace("~1", "/").replace("~0", "~")]
    return value


@schemathesis.serializer("application/x-ndjson")
def one_line(_, value):
    return value if isinstance(value, bytes) else json.dumps(value).encode() + b"\n"


@schemathesis.check
def codes_and_lines(_, response, case):
    operation = DOCUMENT["paths"][case.operation.path].get(case.method.lower())
    answer = operation and operation["responses"].get(str(response.status_code))
    if not answer:
        return
    media_type = response.headers.get("content-type", [""])[0].partition(";")[0]
    described = _resolved(answer).get("content", {}).get(media_type)
    if media_type == "application/problem+json" and "examples" in described:
        code = json.loads(response.content)["code"]
        assert code in described["examples"], f"{code} is not described here"
    if media_type == "application/x-ndjson":
        shape = {**described["schema"], "components": DOCUMENT["components"]}
        for line in response.content.splitlines():
            if line.strip():
                jsonschema.Draft202012Validator(shape).validate(json.loads(line))
