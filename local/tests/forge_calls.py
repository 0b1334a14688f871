"""The other side of a forge, for the tests of its stand-ins: requests to its API, and a server for its webhooks."""

import http.server
import json
import threading
import urllib.error
import urllib.request
from collections.abc import Mapping
from email.message import Message
from typing import Any


def ask(method: str, address: str, body: object, headers: Mapping[str, str]) -> tuple[int, Any, Message]:
    """The answer to a request: its status, its JSON and its headers."""
    request = urllib.request.Request(address, None if body is None else json.dumps(body).encode(), dict(headers), method=method)
    try:
        with urllib.request.urlopen(request) as answer:
            return answer.status, _value(answer), answer.headers
    except urllib.error.HTTPError as refused:
        return refused.code, _value(refused), refused.headers


def _value(answer: Any) -> Any:
    content = answer.read()
    return json.loads(content) if content and answer.headers["Content-Type"] == "application/json" else content


class Listener:
    """A server that takes every webhook. `heard` has them as (path, headers, body)."""

    def __init__(self) -> None:
        self.heard: list[tuple[str, dict[str, str], bytes]] = []
        heard = self.heard

        class Handler(http.server.BaseHTTPRequestHandler):
            """HTTP for webhooks."""

            def do_POST(self) -> None:
                """Keeps a webhook."""
                heard.append((self.path, dict(self.headers), self.rfile.read(int(self.headers["Content-Length"]))))
                self.send_response(200)
                self.send_header("Content-Length", "0")
                self.end_headers()

            def log_message(self, *_: object) -> None:
                """Nothing."""

        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.address = f"http://127.0.0.1:{self._server.server_port}"

    def __enter__(self) -> Listener:
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self._server.shutdown()
        self._server.server_close()
