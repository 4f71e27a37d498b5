"""Makes requests over HTTP/2 with httpx: ask_over_http2.py URL AUTHORITY < REQUESTS, a line [method, path, body] each; prints a status each."""

import json
import ssl
import sys

import httpx

url, authority = sys.argv[1:3]
with httpx.Client(http1=False, http2=True, verify=ssl.create_default_context(cafile=authority), trust_env=False) as client:
    for line in sys.stdin:
        method, path, body = json.loads(line)
        answer = client.request(method, url + path, content=body, headers={"Accept": "application/json"})
        print(answer.status_code if answer.http_version == "HTTP/2" else answer.http_version, flush=True)
