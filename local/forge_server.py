"""What the stand-ins of GitHub and GitLab have in common: HTTP with JSON on a free port of 127.0.0.1, pages, and trouble on request."""

import contextlib
import email.message
import http.server
import json
import ssl
import threading
import time
import urllib.parse
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from .stack import PATIENCE

# The most entries of a page, on both forges.
LARGEST_PAGE = 100
# Seconds between two looks whether the server has to stop.
POLL = 0.05


class Refused(Exception):
    """An error that a forge answers with."""

    def __init__(self, status: int, message: object, headers: Mapping[str, str] | None = None) -> None:
        super().__init__(status, message)
        self.status, self.message, self.headers = status, message, dict(headers or {})


@dataclass
class Request:
    """A request to an API."""

    method: str
    path: str
    query: dict[str, str]
    headers: email.message.Message
    body: Any = None
    has_next: bool = False  # set by `page`


@dataclass
class Answer:
    """An answer of an API: a value that becomes JSON, or bytes."""

    status: int = 200
    value: Any = None
    headers: dict[str, str] = field(default_factory=dict)

    @property
    def content(self) -> bytes:
        """The bytes."""
        return self.value if isinstance(self.value, bytes) else json.dumps(self.value).encode()


class ForgeServer:
    """An HTTP server that asks `answer` for each request. `requests` has all of them, and `refusals` those that were refused."""

    def __init__(self, answer: Callable[[Request], Answer], error: Callable[[object], object]) -> None:
        self.answered: Callable[[Request, Answer], None] = lambda request, answer: None
        self.requests: list[Request] = []
        self.refusals: list[tuple[str, str, int, object]] = []
        self.lock = threading.Condition(threading.RLock())
        self._answer, self._error = answer, error
        self._trouble: tuple[str, int] | None = None
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), _handler(self))
        self._server.daemon_threads = True

    def use_tls(self, context: ssl.SSLContext) -> None:
        """Serves HTTPS. Call it before `start`."""
        self._server.socket = context.wrap_socket(self._server.socket, server_side=True)

    def start(self) -> None:
        """Serves in the background."""
        threading.Thread(target=self._server.serve_forever, args=(POLL,), daemon=True, name="forge").start()

    def stop(self) -> None:
        """Ends it."""
        self._server.shutdown()
        self._server.server_close()

    @property
    def address(self) -> str:
        """Its address."""
        return f"{'https' if isinstance(self._server.socket, ssl.SSLSocket) else 'http'}://127.0.0.1:{self._server.server_port}"

    @contextlib.contextmanager
    def trouble(self, kind: str, seconds: int = 0) -> Iterator[None]:
        """Within this block the API is `down` (503), `slow` by so many seconds, or `limited` (429, to be asked again after so many)."""
        self._trouble = (kind, seconds)
        try:
            yield
        finally:
            self._trouble = None

    def serve(self, request: Request) -> Answer:
        """Answers a request."""
        kind, seconds = self._trouble or ("", 0)
        if kind == "slow":
            time.sleep(seconds)
        with self.lock:
            self.requests.append(request)
            try:
                if kind == "down":
                    raise Refused(503, "upstream connect error")
                if kind == "limited":
                    raise Refused(429, "too many requests", {"Retry-After": str(seconds)})
                answer = self._answer(request)
            except Refused as refused:
                self.refusals.append((request.method, request.path, refused.status, refused.message))
                answer = Answer(refused.status, self._error(refused.message), refused.headers)
            finally:
                self.lock.notify_all()
            self.answered(request, answer)
            return answer

    def wait(self, look: Callable[[], Any], what: str, seconds: float = PATIENCE) -> Any:
        """Waits until `look()` gives something true, and gives that."""
        with self.lock:
            if not self.lock.wait_for(look, seconds):
                raise AssertionError(f"{what}: not within {seconds} s; refused: {self.refusals[-5:]}")
            return look()


def page(entries: list[Any], request: Request, usual: int) -> list[Any]:
    """One page of a list. It has `usual` entries, unless the request asks for another number."""
    size, number = min(int(request.query.get("per_page", usual)), LARGEST_PAGE), int(request.query.get("page", 1))
    request.has_next = number * size < len(entries)
    return entries[(number - 1) * size:number * size]


def links(request: Request, address: str) -> dict[str, str]:
    """The header with which both forges name the next page."""
    if not request.has_next:
        return {}
    query = urllib.parse.urlencode({**request.query, "page": int(request.query.get("page", 1)) + 1})
    return {"Link": f'<{address}{request.path}?{query}>; rel="next"'}


def _handler(server: ForgeServer) -> type[http.server.BaseHTTPRequestHandler]:
    class Handler(http.server.BaseHTTPRequestHandler):
        """HTTP for an API."""

        protocol_version = "HTTP/1.1"
        wbufsize = -1  # head and body in one packet

        def _serve(self) -> None:
            length = int(self.headers.get("Content-Length") or 0)
            content = self.rfile.read(length)
            # Its sender was stopped between head and body. No git host acts on half a request.
            if len(content) < length:
                self.close_connection = True
                return
            url = urllib.parse.urlsplit(self.path)
            try:
                body = json.loads(content) if content else None
            except ValueError:
                body = content
            query = {name: ",".join(values) for name, values in urllib.parse.parse_qs(url.query, keep_blank_values=True).items()}
            answer = server.serve(Request(self.command, url.path, query, self.headers, body))
            content = answer.content
            with contextlib.suppress(OSError):  # whoever asked has given up
                self.send_response(answer.status)
                for name, value in {"Content-Type": "application/json", "Content-Length": str(len(content)), **answer.headers}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(content)

        do_GET = do_POST = do_PATCH = do_PUT = do_DELETE = _serve

        def log_message(self, *_: object) -> None:
            """Nothing: what is asked is kept in `requests`."""

    return Handler
