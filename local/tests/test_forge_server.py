"""The HTTP server of the fake git hosts."""

import socket

import pytest

from local.forge_server import Answer, ForgeServer


@pytest.mark.parametrize(("body", "served"), [(b"", []), (b"{", []), (b"{}", [{}])])
def test_only_a_whole_request_is_served(body, served):
    server = ForgeServer(lambda request: Answer(200, {}), str)
    server.start()
    try:
        with socket.create_connection(("127.0.0.1", int(server.address.rpartition(":")[2]))) as client:
            client.sendall(b"POST /graphql HTTP/1.1\r\nContent-Length: 2\r\n\r\n" + body)
            client.shutdown(socket.SHUT_WR)
            client.makefile("rb").read()
    finally:
        server.stop()
    assert [request.body for request in server.requests] == served
