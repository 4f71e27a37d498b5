"""Answers that are errors: from the table of codes in the manual."""

from . import headers
from .manual import table
from .shapes import ref

CODES = {code: (int(status), meaning) for code, (status, meaning) in table("http.md", "## Errors").items()}

# `invalid_request` is the code of a few more exact statuses.
EXACT = {
    408: "the request did not come in time",
    417: "the only `Expect` is `100-continue`",
    505: "the version is none of HTTP/1.0, HTTP/1.1 and HTTP/2",
}

# What any request can be answered, whatever it is for.
ANY = (
    "invalid_request",
    "invalid_parameter",
    "uri_too_long",
    "unsupported_media_type",
    "header_too_large",
    "internal_error",
    "not_implemented",
    "overloaded",
)
# The same where it matters who makes it.
CALLER = ("unauthorized", "forbidden", "keys_unavailable")
READ = ("storage_corrupt", "storage_unavailable", "shutting_down")
BODY = ("payload_too_large", "invalid_json")
STORE = (
    "storage_corrupt",
    "storage_unavailable",
    "storage_full",
    "starting",
    "quorum_unavailable",
    "shutting_down",
    "indeterminate",
)
PUBLISH = (
    *BODY,
    *STORE,
    "invalid_topic",
    "invalid_event",
    "invalid_text",
    "level_too_low",
    "idempotency_conflict",
    "schema_violation",
    "rate_limited",
    "owner_unreachable",
)


def title(code):
    """As the broker writes it."""
    return code.replace("_", " ").capitalize().replace("json", "JSON").replace("Uri", "URI")


def example(code):
    status, meaning = CODES[code]
    return {
        "summary": meaning,
        "value": {
            "type": f"urn:tidings:error:{code}",
            "title": title(code),
            "status": status,
            "code": code,
            "detail": meaning,
            "request_id": "8c1f09be2a7d4e55",
        },
    }


class Answers:
    """The errors that operations share."""

    def __init__(self):
        self.components = {}
        self.examples = {}

    def of(self, codes):
        """For each status the answer with those of the codes that have it."""
        by_status = {}
        for code, (status, _) in CODES.items():
            if code in codes:
                by_status.setdefault(status, []).append(code)
        found = {str(status): self._shared(status, of) for status, of in by_status.items()}
        if "invalid_request" in codes:
            found.update((str(status), self._shared(status, ["invalid_request"], why)) for status, why in EXACT.items())
        return found

    def _shared(self, status, codes, why=None):
        name = ".".join(codes) + (f".{status}" if why else "")
        content = {"schema": ref("Problem")}
        if not why:
            self.examples.update((code, example(code)) for code in codes)
            content["examples"] = {code: ref(code, "examples") for code in codes}
        self.components[name] = {
            "description": "\n".join(f"* `{code}`: {why or CODES[code][1]}" for code in codes),
            "headers": headers.of_error(status),
            "content": {"application/problem+json": content},
        }
        return ref(name, "responses")
