"""The state store for the check of an engine, when the engine ends a connection early."""

import http.client
import socket
import struct
import threading
import urllib.parse

import pytest

from deploy.state_store import StateStore

ASKS = b"HEAD /state/key HTTP/1.1\r\n\r\n"
HALF_WRITES = {
    "idle": b"",
    "headers": b"PUT /state/key HTTP/1.1\r\nHost: st",
    "plain": b"PUT /state/key HTTP/1.1\r\nContent-Length: 100\r\n\r\nhalf",
    "chunked": b"PUT /state/key HTTP/1.1\r\nContent-Length: 100\r\nContent-Encoding: aws-chunked\r\n\r\n40;chunk-sig",
}


@pytest.mark.parametrize("reset", [True, False], ids=["reset", "closed"])
@pytest.mark.parametrize("last", HALF_WRITES.values(), ids=HALF_WRITES)
def test_a_dropped_connection_prints_nothing_and_stores_nothing(capfd, last, reset):
    with StateStore() as store:
        others = set(threading.enumerate())
        with socket.create_connection(("127.0.0.1", urllib.parse.urlsplit(store.endpoint).port)) as engine:
            engine.sendall(ASKS)
            assert engine.recv(4096).startswith(b"HTTP/1.1 404")
            serving, = set(threading.enumerate()) - others
            engine.sendall(last)
            engine.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", reset, 0))
        serving.join()
    assert (capfd.readouterr().err, store.objects) == ("", {})


def test_a_write_without_a_length_is_refused():
    with StateStore() as store, socket.create_connection(("127.0.0.1", urllib.parse.urlsplit(store.endpoint).port)) as engine:
        engine.sendall(b"PUT /state/key HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nstate\r\n0\r\n\r\n")
        assert engine.recv(4096).startswith(b"HTTP/1.1 411") and store.objects == {}


def test_an_answer_leaves_in_one_write(monkeypatch):
    writes, sendall = [], socket.socket.sendall
    monkeypatch.setattr(socket.socket, "sendall", lambda self, data: (writes.append(bytes(data)), sendall(self, data)))
    with StateStore() as store:
        engine = http.client.HTTPConnection(urllib.parse.urlsplit(store.endpoint).netloc)
        engine.request("POST", "/", '{"Item": {"LockID": {"S": "state/key"}}}', {"X-Amz-Target": "DynamoDB_20120810.PutItem"})
        answer = engine.getresponse()
        assert (answer.status, answer.read()) == (200, b"{}")
        engine.close()
    assert writes[-1].startswith(b"HTTP/1.1 200") and writes[-1].endswith(b"\r\n\r\n{}")
