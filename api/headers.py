"""Header fields of answers."""

from .shapes import choice, number, ref, text

FIELDS = {
    "Cache-Control": {"description": "Caches keep nothing, or ask each time.", "required": True, "schema": text()},
    "X-Content-Type-Options": {"required": True, "schema": choice(["nosniff"])},
    "X-Request-ID": {
        "description": "The id of the request: its own, or one from the broker.",
        "required": True,
        "schema": text(maxLength=128),
    },
    "Given-Request-ID": {"description": "The id of the request, if it came with one.", "schema": text(maxLength=128)},
    "Retry-After": {
        "description": "Seconds after which the same request may be sent again.",
        "required": True,
        "schema": number(minimum=1),
    },
    "WWW-Authenticate": {"description": "How to sign in.", "required": True, "schema": text()},
    "X-Accel-Buffering": {"description": "Of streams: tells proxies not to hold them back.", "schema": choice(["no"])},
    "Referrer-Policy": {"description": "Of streams: their URL may hold a token.", "schema": choice(["no-referrer"])},
    "ETag": {"description": "Names this version of the file.", "required": True, "schema": text()},
    "Location": {"description": "Of the page, relative to this one.", "required": True, "schema": text()},
    "Content-Security-Policy": {"description": "What the page may load.", "schema": text()},
}


def of_error(status):
    names = ["X-Request-ID"]
    if status == 401:
        names.append("WWW-Authenticate")
    if status in (429, 503, 507):
        names.append("Retry-After")
    return _fields(names)


def of_answer(*more):
    return {"X-Request-ID": ref("Given-Request-ID", "headers"), **_fields(more)}


def _fields(names):
    return {x: ref(x, "headers") for x in (*names, "Cache-Control", "X-Content-Type-Options")}
