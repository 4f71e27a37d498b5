"""Holds messages against an AsyncAPI document: conform.py DOCUMENT, with [NAME, PAYLOAD] on each line of its input."""

import json
import sys

import jsonschema

with open(sys.argv[1]) as file:
    components = json.load(file)["components"]
for line in sys.stdin:
    name, payload = json.loads(line)
    shape = {"allOf": [components["messages"][name]["payload"]], "components": components}
    for error in jsonschema.Draft7Validator(shape).iter_errors(payload):
        sys.exit(f"{name}: {error.message}\n{line}")
