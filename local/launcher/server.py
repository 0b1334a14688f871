"""The HTTP server of the emulator. Its own is written in Python and takes a quarter of the processor time of all requests. The parser and the event loop
of this one are written in C.
"""

import asyncio
import contextlib
from collections.abc import Iterator
from typing import Any, cast

import hypercorn.asyncio
import uvicorn
import uvloop
from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol


class Server(uvicorn.Server):
    """A server that leaves the signals to the emulator."""

    @contextlib.contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Captures none."""
        yield


class JoiningTransport:
    """Sends the head of a response together with its body.

    If the head arrives alone, the SDK for Go sometimes closes the connection before it has read the body, and repeats a request that has succeeded. The
    provider then fails with `ResourceAlreadyExistsException`.
    """

    def __init__(self, transport: asyncio.Transport) -> None:
        self.transport = transport
        self.head = b""

    def __getattr__(self, name: str) -> Any:
        return getattr(self.transport, name)

    def write(self, data: bytes) -> None:
        """Holds a head back until the next write, or until the application waits for something."""
        if data.startswith(b"HTTP/1.1 ") and not self.head:
            self.head = data
            asyncio.get_running_loop().call_soon(self.send, b"")
        else:
            self.send(data)

    def send(self, data: bytes) -> None:
        """Sends the data after the head that is held back."""
        whole, self.head = self.head + data, b""
        if whole and not self.transport.is_closing():
            self.transport.write(whole)

    def close(self) -> None:
        """Closes after a response without a body."""
        self.send(b"")
        self.transport.close()


class Protocol(HttpToolsProtocol):
    """HTTP over that transport."""

    def connection_made(self, transport: asyncio.Transport) -> None:  # type: ignore[override]
        """Wraps the transport of a new connection."""
        super().connection_made(cast("asyncio.Transport", JoiningTransport(transport)))


def install() -> None:
    """Puts the supplement in place."""
    uvloop.install()
    hypercorn.asyncio.serve = serve


async def serve(app: Any, config: Any, **_options: Any) -> None:
    """Serves the emulator until it is stopped."""
    host, port = config.bind[0].rsplit(":", 1)
    settings = uvicorn.Config(
        app, host=host, port=int(port), http=Protocol, ws="none", lifespan="on", timeout_keep_alive=config.keep_alive_timeout, access_log=False,
        server_header=False, date_header=False, proxy_headers=False, log_config=None)
    await Server(settings).serve()
