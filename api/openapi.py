"""`/openapi.json`: every route, with what it takes and answers."""

import re

from . import clients, headers, operators, profiles, schemas, security
from .errors import Answers
from .manual import ROOT
from .shapes import ref, text

ABOUT = """\
Tidings takes events over HTTP, keeps them, and delivers them over Server-Sent Events. The events that streams carry are
described in `/asyncapi.json`.

**Requests.** Each `GET` route answers `HEAD` too, and every path answers `OPTIONS`. Other methods are 405
`method_not_allowed`, with `Allow`; at `/users/{user}` and `/events/{id}` they are 404. An unknown or repeated parameter
of the query is refused; names that begin with `_` are ignored. Times are RFC 3339, durations have a unit.

**Pages of other origins** may use the broker if `server.cors-origins` lists them. They get the usual headers of CORS.

**Profiles** stand in for older event systems. Their paths are as here unless a `mount` is configured for them.
"""

TAGS = {
    "Publish": "Take part as somebody who has news.",
    "Subscribe": "Streams, pages and long polls.",
    "Mailboxes": "What was sent to a user stays there until the user has dealt with it.",
    "Health": "What the broker is, and how it is.",
    "Views": "For administrators: who is connected, what is kept, what became of an event.",
    "Care": "For administrators: revoke tokens, take in events, make backups.",
    "Cluster": "For administrators: the members of a cluster.",
    "Profiles": "Paths of four older event systems.",
}

ALL = {**clients.ROUTES, **operators.ROUTES, **profiles.ROUTES}
SHAPES = {**schemas.SHAPES, **operators.SHAPES, **profiles.SHAPES}

ON_EVERY_PATH = {
    "X-Request-ID": {
        "name": "X-Request-ID",
        "in": "header",
        "description": "What the client calls the request: visible ASCII. It is in the answer and in the broker's log.",
        "schema": text(maxLength=128),
    },
    "traceparent": {
        "name": "traceparent",
        "in": "header",
        "description": "Of W3C Trace Context: without an `X-Request-ID` its trace id is the id of the request.",
        "schema": text(),
    },
}


def version():
    """Of the program."""
    return re.search(r"^project\(tidings VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text(), re.MULTILINE)[1]


def about(title, text_of_it):
    return {
        "title": title,
        "version": version(),
        "description": text_of_it,
        "contact": {"name": "Tidings maintainers"},
        "license": {"name": "Apache-2.0", "identifier": "Apache-2.0"},
    }


def named_in(value, found=None):
    """The shapes that something names, and those that these name."""
    found = set() if found is None else found
    if isinstance(value, dict):
        name = str(value.get("$ref", "")).removeprefix("#/components/schemas/")
        if name in SHAPES and name not in found:
            found.add(name)
            named_in(SHAPES[name], found)
        for x in value.values():
            named_in(x, found)
    elif isinstance(value, list):
        for x in value:
            named_in(x, found)
    return found


def used_shapes(*values):
    names = named_in(list(values))
    return {name: shape for name, shape in SHAPES.items() if name in names}


def document():
    shared = Answers()
    paths = {}
    for tag, routes in ALL.items():
        for x in routes:
            path = paths.setdefault(x.path, {"parameters": [ref(name, "parameters") for name in ON_EVERY_PATH]})
            answers = {**shared.of(x.errors), **x.operation["responses"]}
            path[x.method] = {"tags": [tag], **x.operation, "responses": dict(sorted(answers.items()))}
    return {
        "openapi": "3.1.0",
        "info": about("Tidings", ABOUT),
        "servers": [{"url": "/", "description": "The broker that this document comes from."}],
        "security": security.EVERYWHERE,
        "tags": [{"name": name, "description": what} for name, what in TAGS.items()],
        "paths": paths,
        "components": {
            "schemas": used_shapes(paths, shared.components),
            "parameters": ON_EVERY_PATH,
            "headers": headers.FIELDS,
            "responses": dict(sorted(shared.components.items())),
            "examples": dict(sorted(shared.examples.items())),
            "securitySchemes": security.SCHEMES,
        },
    }
