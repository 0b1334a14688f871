"""An HTTP proxy that leads to the emulator and nowhere else. The providers of `make up` use it.

AWS: some APIs have a host of their own, such as ACCOUNT.s3-control.REGION.amazonaws.com. The emulator: an SDK makes ACCOUNT.127.0.0.1 of this, which
no resolver knows. The client of a proxy resolves nothing.

The proxy's address is in the file `proxy.url` of the stack, and each host that it has refused in `proxy.refused`.
"""

import contextlib
import http.server
import os
import pathlib
import socket
import threading
import urllib.parse

PIECE = 1 << 16


def install() -> None:
    """Starts the proxy."""
    server = Server(("127.0.0.1", 0), Handler)
    pathlib.Path("proxy.refused").touch()
    pathlib.Path("proxy.url").write_text(f"http://127.0.0.1:{server.server_port}")
    threading.Thread(target=server.serve_forever, args=(None,), daemon=True, name="proxy").start()


class Server(http.server.ThreadingHTTPServer):
    """An engine works on ten resources at a time, and the default queue has five places."""

    request_queue_size = 128


class Handler(http.server.BaseHTTPRequestHandler):
    """One request for each connection, so that every host is checked."""

    rbufsize = 0  # the body stays in the socket, for `_copy`

    def forward(self) -> None:
        """Passes a request for the emulator on, with the headers that were signed."""
        port, target = int(os.environ["GATEWAY_PORT"]), urllib.parse.urlsplit(self.path)
        if not f".{target.netloc}".endswith((f".127.0.0.1:{port}", f".localhost:{port}")):
            self.refuse(target.netloc.rpartition("@")[2])
            return
        del self.headers["Connection"]
        path = self.path.partition(target.netloc)[2] or "/"
        head = [f"{self.command} {path} HTTP/1.1", *(f"{name}: {value}" for name, value in self.headers.items()), "Connection: close", "", ""]
        with socket.create_connection(("127.0.0.1", port)) as emulator:
            emulator.sendall("\r\n".join(head).encode("latin-1"))
            threading.Thread(target=_copy, args=(self.connection, emulator), daemon=True).start()
            _copy(emulator, self.connection)

    do_DELETE = do_GET = do_HEAD = do_PATCH = do_POST = do_PUT = forward

    def do_CONNECT(self) -> None:
        """The emulator has no TLS, so a tunnel leads elsewhere."""
        self.refuse(self.path)

    def refuse(self, host: str) -> None:
        """Notes the host, and says why in the status line, which is all that a client shows of a refused tunnel."""
        with open("proxy.refused", "a") as refused:
            print(host, file=refused)
        self.send_error(403, "In the local sandbox, providers reach only the emulator (docs/reference/emulator.md)")
        # To close with an unread body would reset the connection before the client has the answer.
        with contextlib.suppress(OSError):
            self.connection.shutdown(socket.SHUT_WR)
            while self.connection.recv(PIECE):
                pass

    def log_message(self, format: str, *arguments: object) -> None:
        """Logs nothing: an address can contain a secret."""


def _copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while piece := source.recv(PIECE):
            target.sendall(piece)
