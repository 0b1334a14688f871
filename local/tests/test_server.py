"""The emulator's server writes a response in one piece."""

import asyncio
from unittest import mock

import pytest
import uvicorn
from uvicorn.server import ServerState

from local.launcher.server import Protocol


@pytest.mark.parametrize(("method", "header", "end"), [("POST", "", b"\r\n\r\n{}"), ("HEAD", "", b"\r\n\r\n"), ("HEAD", "Connection: close\r\n", b"\r\n\r\n")])
def test_head_and_body_of_a_response_are_one_write(method, header, end):
    async def application(_scope, _receive, send):
        await send({"type": "http.response.start", "status": 200, "headers": [(b"content-length", b"2")]})
        await send({"type": "http.response.body", "body": b"{}"})

    async def writes():
        transport = mock.Mock(**{"is_closing.return_value": False, "get_extra_info.return_value": None})
        state = ServerState()
        protocol = Protocol(uvicorn.Config(application, interface="asgi3", log_config=None), state, {})
        protocol.connection_made(transport)
        protocol.data_received(f"{method} / HTTP/1.1\r\nHost: a\r\n{header}\r\n".encode())
        await asyncio.gather(*state.tasks)
        return [call.args[0] for call in transport.write.call_args_list]

    only, = asyncio.run(writes())
    assert only.startswith(b"HTTP/1.1 200 OK") and only.endswith(end)
