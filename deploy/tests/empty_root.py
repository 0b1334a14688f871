"""Starts a program in a root that has only a resolver's address and certificates, beside a DNS server and a TLS server.

    python empty_root.py ROOT VARIABLES COMMAND...

It needs a network, a mount table and process ids of its own. It prints what the servers have seen first, as JSON.
"""

import contextlib
import http.server
import json
import pathlib
import queue
import socket
import ssl
import struct
import subprocess
import sys
import threading

DOMAIN = "plangate.test"
# Lambda's address for invocations.
RUNTIME_API = "127.0.0.1:9001"
seen = queue.Queue()


def answer_names(server):
    """Every name has the address 127.0.0.1, and none for IPv6."""
    while True:
        query, sender = server.recvfrom(512)
        question = query[12:query.index(b"\0", 12) + 5]
        wants_ipv4 = question.endswith(b"\0\1\0\1")
        record = struct.pack("!HHHIH4B", 0xC00C, 1, 1, 60, 4, 127, 0, 0, 1) if wants_ipv4 else b""
        server.sendto(query[:2] + struct.pack("!5H", 0x8180, 1, int(wants_ipv4), 0, 0) + question + record, sender)


def accept_tls(server, context):
    names = []
    context.sni_callback = lambda _connection, name, _context: names.append(name)
    try:
        request = context.wrap_socket(server.accept()[0], server_side=True).recv(4096).decode(errors="replace")
    except OSError:
        request = None
    seen.put({"name": names[0], "request": request})


class Invocations(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        event = json.dumps({"run": f"run-{1:026}"}).encode()
        self.send_response(200)
        self.send_header("Lambda-Runtime-Aws-Request-Id", "1")
        self.send_header("Lambda-Runtime-Deadline-Ms", str(2**42))
        self.send_header("Content-Length", str(len(event)))
        self.end_headers()
        self.wfile.write(event)


def main(root, variables, command):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    subprocess.run(["mount", "-t", "proc", "proc", root / "proc"], check=True)
    names = socket.socket(type=socket.SOCK_DGRAM)
    names.bind(("127.0.0.1", 53))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(root.parent / "server.pem", root.parent / "server.key")
    invocations = http.server.HTTPServer(("127.0.0.1", int(RUNTIME_API.partition(":")[2])), Invocations)
    threading.Thread(target=answer_names, args=[names], daemon=True).start()
    threading.Thread(target=accept_tls, args=[socket.create_server(("127.0.0.1", 443)), context], daemon=True).start()
    threading.Thread(target=invocations.serve_forever, daemon=True).start()
    program = subprocess.Popen(["/usr/sbin/chroot", root, *command], env=variables, stdout=sys.stderr)
    has_ended = False
    while not has_ended:
        has_ended = program.poll() is not None
        with contextlib.suppress(queue.Empty):
            connection = seen.get(timeout=1)
            # A program that has refused the certificate prints why, and ends.
            if connection["request"] is None:
                program.wait()
            print(json.dumps(connection))
            return


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), json.loads(sys.argv[2]), sys.argv[3:])
