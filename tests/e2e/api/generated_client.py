"""Proposes a bundle with the generated package `client`, and prints the run at its end. The settings come as JSON on standard input."""

import json
import secrets
import sys
import time
import urllib.parse

import httpx
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from client import Client
from client.api.runs import get_run, propose_run
from client.models import ProposeRequest

given = json.load(sys.stdin)
api = urllib.parse.urlsplit(given["api"])


def sign(request: httpx.Request) -> httpx.Request:
    signed = AWSRequest(request.method, str(request.url), data=request.content, headers={"Host": api.netloc})
    SigV4Auth(Credentials(given["key"], given["secret"], given["token"]), "execute-api", given["region"]).add_auth(signed)
    request.headers.update(dict(signed.headers))
    return request


client = Client(base_url=f"http://127.0.0.1:{api.port}", httpx_args={"auth": sign}, raise_on_unexpected_status=True)
body = {"request_id": secrets.token_hex(8), "workspace": given["workspace"], "bundle": given["bundle"], "kind": "plan-only"}
answer = propose_run.sync_detailed(client=client, body=ProposeRequest.from_dict(body))
assert answer.status_code < 300, answer.content
run = answer.parsed.run
deadline = time.monotonic() + 100
while not run.to_dict().get("ended_at") and time.monotonic() < deadline:
    time.sleep(0.5)
    run = get_run.sync(run.id, client=client).run
print(json.dumps(run.to_dict()))
