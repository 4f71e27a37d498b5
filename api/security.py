"""Ways to sign in."""

SCHEMES = {
    "token": {"type": "http", "scheme": "bearer", "bearerFormat": "JWT", "description": "A signed token, for apps."},
    "cookie": {
        "type": "apiKey",
        "in": "cookie",
        "name": "tidings",
        "description": "The same token in a cookie (`auth.cookie`), for pages.",
    },
    "urlToken": {
        "type": "apiKey",
        "in": "query",
        "name": "access_token",
        "description": "The same token in the URL, for streams only and for a short time.",
    },
    "apiKey": {
        "type": "apiKey",
        "in": "header",
        "name": "X-API-Key",
        "description": "An API key, for programs. `Authorization: ApiKey KEY` says the same.",
    },
    "password": {"type": "http", "scheme": "basic", "description": "An API key as the password of any user."},
    "userHeader": {
        "type": "apiKey",
        "in": "header",
        "name": "X-User-Id",
        "description": "The user (`auth.proxy-header`), from a trusted proxy. Where nobody has to sign in, "
        "everybody says so who they are.",
    },
    "userParameter": {
        "type": "apiKey",
        "in": "query",
        "name": "user",
        "description": "The user, where nobody has to sign in.",
    },
}

# `{}`: nobody has to sign in until there is a way to, and then some things may still be for everybody.
EVERYWHERE = [{}, *({x: []} for x in SCHEMES if x != "urlToken")]
STREAMS = [{}, *({x: []} for x in SCHEMES)]
