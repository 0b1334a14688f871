"""A company's network on loopback: a certificate authority, a proxy that inspects TLS, and the policies of an organization."""

import contextlib
import json
import select
import socket
import socketserver
import ssl
import subprocess
import threading

# These names resolve nowhere, so only the proxy reaches them.
DOMAIN = "company.test"


def make_certificates(folder, names):
    """Writes authority.pem, and server.pem and server.key for these subject alternative names. Returns the server's context."""
    def make(name, *options):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
                        "-keyout", f"{name}.key", "-out", f"{name}.pem", *options], cwd=folder, check=True, capture_output=True)

    make("authority")
    make("server", "-CA", "authority.pem", "-CAkey", "authority.key", "-addext", "basicConstraints=CA:FALSE", "-addext", f"subjectAltName={names}")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "server.pem", folder / "server.key")
    return context


class Proxy(socketserver.ThreadingTCPServer):
    """Ends TLS with the company's certificate, and passes the requests to the port on loopback that `ports` has for their host."""

    daemon_threads, block_on_close = True, False

    def __init__(self, folder):
        super().__init__(("127.0.0.1", 0), Tunnel)
        self.context = make_certificates(folder, f"DNS:*.{DOMAIN},DNS:deb.debian.org,IP:0.0.0.0")
        self.authority, self.url = str(folder / "authority.pem"), f"http://127.0.0.1:{self.server_address[1]}"
        self.ports = {}
        # The host and the head of each CONNECT request.
        self.hosts, self.heads = [], []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def publish(self, name, url):
        """Returns the URL at which the proxy reaches a server on loopback."""
        self.ports[f"{name}.{DOMAIN}"] = int(url.rpartition(":")[2])
        return f"https://{name}.{DOMAIN}"

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Tunnel(socketserver.StreamRequestHandler):
    def handle(self):
        head = b"".join(iter(lambda: self.rfile.readline().replace(b"\r\n", b"\n") or b"\n", b"\n")).decode()
        host = head.split()[1].rpartition(":")[0]
        self.server.hosts.append(host)
        self.server.heads.append(head)
        if not head.startswith("CONNECT ") or host not in self.server.ports:
            self.wfile.write(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n")
            return
        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        with (contextlib.suppress(OSError), self.server.context.wrap_socket(self.connection, server_side=True) as client,
              socket.create_connection(("127.0.0.1", self.server.ports[host])) as server):
            while True:
                source = client if client.pending() else select.select([client, server], [], [])[0][0]
                if not (data := source.recv(1 << 16)):
                    return
                (server if source is client else client).sendall(data)


def organization_policy(*names):
    """A policy with these statements of AWS's samples for organizations."""
    conditions = {
        "NameTheEncryption": ("s3:PutObject", {"Null": {"s3:x-amz-server-side-encryption": "true"}}),
        "NoPresignedUrls": ("s3:*", {"StringEquals": {"s3:authType": "REST-QUERY-STRING"}}),
        "OnlyKms": ("s3:PutObject", {"Null": {"s3:x-amz-server-side-encryption-aws-kms-key-id": "true"}}),
        "KeysWait": ("kms:ScheduleKeyDeletion", {"NumericLessThan": {"kms:ScheduleKeyDeletionPendingWindowInDays": "30"}})}
    statements = [{"Sid": name, "Effect": "Deny", "Action": conditions[name][0], "Resource": "*", "Condition": conditions[name][1]} for name in names]
    return json.dumps({"Version": "2012-10-17", "Statement": statements})
