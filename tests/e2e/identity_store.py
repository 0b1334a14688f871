"""The identity store of IAM Identity Center, as far as `plangate people import` reads it. Requests are checked against the model of the AWS SDK."""

import contextlib
import http.server
import json
import threading
import uuid
from collections.abc import Iterator
from typing import Any

import botocore.session
import botocore.validate

STORE = "d-0123456789"
PAGE = 25


def identity(name: str) -> str:
    return str(uuid.uuid5(uuid.NAMESPACE_DNS, name))


@contextlib.contextmanager
def identity_store(groups: dict[str, list[str]]) -> Iterator[str]:
    """Serves these groups with the user names of their members, also after later changes; gives the address."""
    model = botocore.session.get_session().get_service_model("identitystore")

    def listed(name: str, request: dict[str, Any]) -> list[dict[str, Any]]:
        if name == "Groups":
            return [{"GroupId": identity(group), "DisplayName": group} for group in groups]
        if name == "Users":
            users = sorted({user for members in groups.values() for user in members})
            return [{"UserId": identity(user), "UserName": user, "Emails": [{"Value": user, "Primary": True}]} for user in users]
        return [{"MemberId": {"UserId": identity(user)}} for group, members in groups.items() if identity(group) == request["GroupId"] for user in members]

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            action = self.headers["X-Amz-Target"].removeprefix(f"{model.metadata['targetPrefix']}.")
            botocore.validate.validate_parameters(request, model.operation_model(action).input_shape)
            name, start = action.removeprefix("List"), int(request.get("NextToken", 0))
            items, end = listed(name, request), start + PAGE
            body = json.dumps({name: items[start:end], **({"NextToken": str(end)} if end < len(items) else {})}).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *arguments: Any) -> None:
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
