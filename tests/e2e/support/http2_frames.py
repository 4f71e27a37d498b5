"""HTTP/2 frame by frame, for what no client of others does."""

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, PRIORITY, RST_STREAM, SETTINGS, _, PING, _, WINDOW_UPDATE, CONTINUATION = range(10)
END_STREAM, END_HEADERS = 1, 4


def frame(kind, payload=b"", flags=0, stream=0):
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


def field(index, value):
    """A field whose name is in HPACK's table, as it stands."""
    return (bytes([index]) if index < 15 else bytes([15, index - 15])) + bytes([len(value)]) + value


def setting(number, value):
    return number.to_bytes(2, "big") + value.to_bytes(4, "big")


def request(path, accept=b"application/json", method=b"\x82"):
    """The fields of a request: GET unless said otherwise, to the host x."""
    return method + b"\x86" + field(4, path) + field(1, b"x") + field(19, accept)


POST = b"\x83"
