"""A small S3 and lock table on this machine, for the state of an engine that is checked (engine_check.py)."""

import contextlib
import http.server
import json
import pathlib
import threading
from typing import Any

CALLER = (
    '<GetCallerIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><GetCallerIdentityResult>'
    "<Arn>arn:aws:sts::111122223333:assumed-role/check/check</Arn><UserId>AROA:check</UserId><Account>111122223333</Account>"
    "</GetCallerIdentityResult><ResponseMetadata><RequestId>1</RequestId></ResponseMetadata></GetCallerIdentityResponse>"
)


class StateStore:
    """Objects by their path, `/BUCKET/KEY`. Writes to the paths in `closed` are refused. `items` are those of the table, by their `LockID`."""

    def __init__(self) -> None:
        self.items: dict[str, dict[str, Any]] = {}
        self.objects: dict[str, bytes] = {}
        self.closed: set[str] = set()
        self.lock = threading.Lock()
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), type("Bound", (_Handler,), {"store": self}))
        self.endpoint = f"http://127.0.0.1:{self._server.server_port}"

    def __enter__(self) -> StateStore:
        threading.Thread(target=self._server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self._server.shutdown()
        self._server.server_close()


class _Handler(http.server.BaseHTTPRequestHandler):
    """The requests that the S3 backend of both engines makes."""

    protocol_version = "HTTP/1.1"
    store: StateStore

    def handle(self) -> None:
        """Serves one connection. An engine that ends can drop it at any moment, which is no error of the installation."""
        with contextlib.suppress(ConnectionError):
            super().handle()

    def log_message(self, format: str, *args: Any) -> None:
        """Prints nothing."""

    def answer(self, status: int, body: bytes = b"", code: str = "") -> None:
        """Sends an answer, or the error `code`."""
        if code:
            body = f"<Error><Code>{code}</Code><Message>{code}</Message></Error>".encode()
        head = f"{self.protocol_version} {status} {http.HTTPStatus(status).phrase}\r\nDate: {self.date_time_string()}\r\nContent-Type: application/xml\r\n"
        if status != 204:
            head += f"Content-Length: {len(body)}\r\n"
        # One write: on a busy machine, an engine's AWS SDK can close its connection between the head and a later body.
        self.wfile.write(f"{head}\r\n".encode() + (b"" if self.command == "HEAD" else body))

    def body(self) -> bytes:
        """The content of the request, without the signatures of chunks."""
        announced = int(self.headers.get("Content-Length", 0))
        content = self.rfile.read(announced)
        if len(content) < announced:
            raise ConnectionAbortedError
        if "aws-chunked" not in self.headers.get("Content-Encoding", ""):
            return content
        whole = b""
        while content:
            head, content = content.split(b"\r\n", 1)
            length = int(head.split(b";")[0], 16)
            if not length:
                break
            whole, content = whole + content[:length], content[length + 2:]
        return whole

    def do_GET(self) -> None:
        """An object, or the list of a bucket, which is empty for engines: they look for other workspaces in it."""
        path, _, query = self.path.partition("?")
        with self.store.lock:
            found = self.store.objects.get(path)
        if found is not None:
            self.answer(200, found)
        elif pathlib.PurePosixPath(path).parent == pathlib.PurePosixPath("/"):
            self.answer(200, b"<ListBucketResult><KeyCount>0</KeyCount><IsTruncated>false</IsTruncated></ListBucketResult>")
        else:
            self.answer(404, code="NoSuchKey")

    do_HEAD = do_GET

    def do_PUT(self) -> None:
        """Writes an object; with `If-None-Match: *` only a new one, which is how engines lock a state."""
        if "Content-Length" not in self.headers:
            self.close_connection = True
            self.answer(411, code="MissingContentLength")
            return
        path, content = self.path.partition("?")[0], self.body()
        with self.store.lock:
            taken = self.headers.get("If-None-Match") == "*" and path in self.store.objects
            refused = path in self.store.closed
            if not taken and not refused:
                self.store.objects[path] = content
        if refused:
            self.answer(403, code="AccessDenied")
        elif taken:
            self.answer(412, code="PreconditionFailed")
        else:
            self.answer(200)

    def do_DELETE(self) -> None:
        """Deletes an object."""
        with self.store.lock:
            self.store.objects.pop(self.path.partition("?")[0], None)
        self.answer(204)

    def do_POST(self) -> None:
        """The engine's question who it is, or a request to the table."""
        content, operation = self.body(), self.headers.get("X-Amz-Target", "").rpartition(".")[2]
        if operation:
            status, answer = self.use_table(operation, json.loads(content))
            self.answer(status, json.dumps(answer).encode())
        else:
            self.answer(200, CALLER.encode())

    def use_table(self, operation: str, request: dict[str, Any]) -> tuple[int, dict[str, Any]]:
        """The only condition of an engine is that its lock does not exist yet."""
        name, items = (request.get("Item") or request["Key"])["LockID"]["S"], self.store.items
        with self.store.lock:
            if operation == "GetItem":
                return 200, {"Item": items[name]} if name in items else {}
            if operation == "DeleteItem":
                items.pop(name, None)
            elif "ConditionExpression" in request and name in items:
                return 400, {"__type": "com.amazonaws.dynamodb.v20120810#ConditionalCheckFailedException"}
            else:
                items[name] = request["Item"]
        return 200, {}
