"""The few requests of an upgrade, as plain JSON. The CLI understands only its own release, and waits while the stored data is migrated."""

import dataclasses
import json
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

import botocore.auth
import botocore.awsrequest

from ci import install as downloads

from .. import DeployError, calls, dist, onboard
from ..account import Account
from ..causes import Cause

ATTEMPTS = 4
# API Gateway ends a request after 30 seconds.
TIMEOUT_SECONDS = 40
COLLECTIONS = {"workspace": "workspaces", "policy": "policies", "principal": "principals", "group": "groups", "grant": "grants"}


class ApiError(DeployError):
    """The API has refused a request, or has not responded. `status` is 0 without a response."""

    def __init__(self, request: str, status: int, answer: dict[str, Any]) -> None:
        error = answer.get("error") or answer
        super().__init__(f"plangate's API has failed `{request}`{f' with {status}' if status else ''}: {error.get('message', 'no message')}")
        self.status, self.reason = status, error.get("reason")
        self.is_upgrading = bool((error.get("details") or {}).get("upgrading"))


class _NoRedirects(urllib.request.HTTPRedirectHandler):
    """A redirect would pass the signed headers on."""

    def redirect_request(self, *_: Any) -> None:
        return None


@dataclasses.dataclass
class DirectApi:
    """The API of any release, under the administrator role. A session lasts an hour."""

    account: Account
    url: str
    credentials: Any

    @classmethod
    def of(cls, account: Account, stack: dict[str, str]) -> DirectApi:
        """`stack` has the parameters and outputs of the control plane."""
        session: Any = account.session
        assumed = onboard.Administrator(account, stack["AdministratorRoleArn"], stack["ApiUrl"], dist.PROGRAM).credentials
        return cls(account, stack["ApiUrl"], assumed or session.get_credentials().get_frozen_credentials())

    def request(self, path: str, body: dict[str, str] | None = None) -> dict[str, Any]:
        """A GET, or with a body a POST, which has to be idempotent."""
        method = "GET" if body is None else "POST"
        for attempt in range(1, ATTEMPTS + 1):
            began = time.monotonic()
            status, answer = self._send(method, path, None if body is None else json.dumps(body).encode())
            error = None if status == 200 else ApiError(f"{method} {path}", status, answer)
            calls.note(Cause("plangate:upgrade", (error.reason or f"status-{status}") if error else "OK"), time.monotonic() - began)
            if not error:
                break
            is_temporary = (status in (0, 429) or status >= 500) and not error.is_upgrading
            if not is_temporary or attempt == ATTEMPTS:
                raise error
            time.sleep(attempt * self.account.pause)
        return answer

    def documents(self, kind: str) -> list[dict[str, Any]]:
        """All documents of a kind."""
        found, query = [], ""
        while True:
            page = self.request(f"/v1/{COLLECTIONS[kind]}{query}")
            found += page["documents"]
            if not page.get("cursor"):
                return found
            query = f"?cursor={urllib.parse.quote(page['cursor'], safe='')}"

    def _send(self, method: str, path: str, body: bytes | None) -> tuple[int, dict[str, Any]]:
        parts = urllib.parse.urlsplit(self.url + path)
        # Without a release, the older ones leave out the fields that their first CLI did not know.
        headers = {"Host": parts.netloc, "Content-Type": "application/json", "plangate-release": ".".join(dist.installer_version().split(".")[:2])}
        signed = botocore.awsrequest.AWSRequest(method, parts.geturl(), headers, body)
        botocore.auth.SigV4Auth(self.credentials, "execute-api", self.account.region).add_auth(signed)

        handlers: list[Any] = [_NoRedirects, urllib.request.HTTPSHandler(context=downloads.tls() if parts.scheme == "https" else None)]
        # Names below `localhost` mean this machine (RFC 6761), which not every resolver or proxy knows.
        if (parts.hostname or "").endswith(".localhost"):
            parts = parts._replace(netloc=f"127.0.0.1:{parts.port}")
            handlers.append(urllib.request.ProxyHandler({}))
        request = urllib.request.Request(parts.geturl(), body, dict(signed.headers), method=method)
        try:
            try:
                response = urllib.request.build_opener(*handlers).open(request, timeout=TIMEOUT_SECONDS)
            except urllib.error.HTTPError as error:
                response = error
            with response:
                return response.status, json.load(response)
        except OSError as error:
            return 0, {"message": str(error)}
        except ValueError:
            return 0, {"message": "the response is not JSON. A proxy or a firewall has probably answered instead"}
