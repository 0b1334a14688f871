"""A private registry for modules and providers, and a mirror of providers, for tests. It answers nobody without its token."""

import base64
import contextlib
import datetime
import functools
import hashlib
import http.server
import io
import ipaddress
import json
import pathlib
import ssl
import tarfile
import threading
import zipfile

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa
from cryptography.hazmat.primitives.asymmetric.utils import Prehashed
from cryptography.x509.oid import NameOID

VERSION = "0.1.0"


class Registry:
    """Serves the module `acme/queue/local` and the provider `acme/sample`, whose program is `provider`. The mirror has the same program as
    `plangate/sample`, because Terraform cannot read a host with a port from a mirror.

    `folder` gets the certificate that clients have to trust. `served` has the path of each request. While `is_down`, nobody gets an answer.
    """

    def __init__(self, folder: pathlib.Path, token: str, provider: pathlib.Path) -> None:
        self.token, self.served = token, []
        self.is_down = False
        self.certificate = folder / "registry.pem"
        key = write_certificate(self.certificate)
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                if outer.is_down:
                    outer.served.append(self.path)
                    self.close_connection = True
                    return
                content = outer.answer(self.path, self.headers.get("Authorization"))
                self.send_response(401 if content is None else 200 if content else 404)
                # Only the address of a module is looked for here.
                self.send_header("X-Terraform-Get", f"https://{outer.host}/files/queue.tar.gz")
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(content or b"")))
                self.end_headers()
                self.wfile.write(content or b"")

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, key)
        self.server.socket = context.wrap_socket(self.server.socket, server_side=True, do_handshake_on_connect=False)
        # A host name without a dot is not valid for modules.
        self.host = f"127.0.0.1:{self.server.server_port}"
        self.platform = provider.parent.name
        self.files = self.lay_out(zipped(provider))

    def lay_out(self, package: bytes) -> dict[str, bytes]:
        """The answer for each path."""
        system, architecture = self.platform.split("_")
        name, base = f"terraform-provider-sample_{VERSION}_{self.platform}.zip", f"https://{self.host}"
        sums = f"{hashlib.sha256(package).hexdigest()}  {name}\n".encode()
        signer = Signer()
        provider = {
            "protocols": ["6.0"], "os": system, "arch": architecture, "filename": name, "shasum": hashlib.sha256(package).hexdigest(),
            "download_url": f"{base}/files/{name}", "shasums_url": f"{base}/files/sums", "shasums_signature_url": f"{base}/files/signature",
            "signing_keys": {"gpg_public_keys": [{"key_id": signer.key_id.hex().upper(), "ascii_armor": signer.public_key}]}}
        offered = {"version": VERSION, "protocols": ["6.0"], "platforms": [{"os": system, "arch": architecture}]}
        mirror = "/mirror/registry.terraform.io/plangate/sample"
        documents = {
            "/.well-known/terraform.json": {"modules.v1": "/modules/", "providers.v1": "/providers/"},
            "/modules/acme/queue/local/versions": {"modules": [{"versions": [{"version": VERSION}]}]},
            f"/modules/acme/queue/local/{VERSION}/download": {},
            "/providers/acme/sample/versions": {"versions": [offered]},
            f"/providers/acme/sample/{VERSION}/download/{system}/{architecture}": provider,
            f"{mirror}/index.json": {"versions": {VERSION: {}}},
            f"{mirror}/{VERSION}.json": {"archives": {self.platform: {"url": f"{base}/files/{name}"}}},
        }
        return {
            **{path: json.dumps(document).encode() for path, document in documents.items()},
            f"/files/{name}": package, "/files/sums": sums, "/files/signature": signer.sign(sums),
            "/files/queue.tar.gz": module()}

    def answer(self, path: str, authorization: str | None) -> bytes | None:
        """The content; None without the token, which engines send to the protocols and not to the addresses of files."""
        path = path.partition("?")[0]
        if not path.startswith(("/.well-known/", "/files/")) and authorization != f"Bearer {self.token}":
            return None
        self.served.append(path)
        return self.files.get(path, b"")

    @contextlib.contextmanager
    def running(self):
        """Answers within this block."""
        thread = threading.Thread(target=functools.partial(self.server.serve_forever, poll_interval=0.05))
        thread.start()
        try:
            yield self
        finally:
            self.server.shutdown()
            thread.join()
            self.server.server_close()


def zipped(program: pathlib.Path) -> bytes:
    """A provider's package."""
    package = io.BytesIO()
    with zipfile.ZipFile(package, "w", zipfile.ZIP_STORED) as archive:
        archive.write(program, program.name)
    return package.getvalue()


def module() -> bytes:
    """A module with one resource."""
    content, package = b'resource "terraform_data" "queue" {}\n', io.BytesIO()
    with tarfile.open(fileobj=package, mode="w:gz") as archive:
        entry = tarfile.TarInfo("main.tf")
        entry.size = len(content)
        archive.addfile(entry, io.BytesIO(content))
    return package.getvalue()


def write_certificate(path: pathlib.Path) -> pathlib.Path:
    """Writes a certificate for the registry, and gives the file with its key."""
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "registry")])
    now = datetime.datetime.now(datetime.UTC)
    certificate = (
        x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(key.public_key()).serial_number(x509.random_serial_number())
        .not_valid_before(now - datetime.timedelta(days=1)).not_valid_after(now + datetime.timedelta(days=1))
        .add_extension(x509.SubjectAlternativeName([x509.IPAddress(ipaddress.IPv4Address("127.0.0.1"))]), critical=False)
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True).sign(key, hashes.SHA256()))
    path.write_bytes(certificate.public_bytes(serialization.Encoding.PEM))
    path.chmod(0o644)
    secret = path.with_suffix(".key")
    secret.write_bytes(key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
    return secret


class Signer:
    """Signs as OpenPGP does (RFC 4880), because engines check the signature of a registry's checksums."""

    def __init__(self) -> None:
        self.key = rsa.generate_private_key(65537, 2048)
        self.made = int(datetime.datetime.now().timestamp() - 86400).to_bytes(4, "big")
        numbers = self.key.public_key().public_numbers()
        body = b"\x04" + self.made + b"\x01" + integer(numbers.n) + integer(numbers.e)
        owner, hashed = b"acme", b"\x99" + len(body).to_bytes(2, "big") + body
        self.key_id = hashlib.sha1(hashed).digest()[-8:]
        # The key signs that it belongs to its owner, and that it may sign.
        bound = self.signature(0x13, hashed + b"\xb4" + len(owner).to_bytes(4, "big") + owner, b"\x02\x1b\x03")
        self.public_key = armored(packet(6, body) + packet(13, owner) + bound)

    def sign(self, data: bytes) -> bytes:
        """A detached signature."""
        return self.signature(0x00, data)

    def signature(self, kind: int, data: bytes, more: bytes = b"") -> bytes:
        """A signature packet with its time and, in `more`, other signed subpackets."""
        subpackets = b"\x05\x02" + self.made + more
        signed = bytes([4, kind, 1, 8]) + len(subpackets).to_bytes(2, "big") + subpackets
        digest = hashlib.sha256(data + signed + b"\x04\xff" + len(signed).to_bytes(4, "big")).digest()
        value = self.key.sign(digest, padding.PKCS1v15(), Prehashed(hashes.SHA256()))
        issuer = b"\x09\x10" + self.key_id
        return packet(2, signed + len(issuer).to_bytes(2, "big") + issuer + digest[:2] + integer(int.from_bytes(value, "big")))


def integer(value: int) -> bytes:
    """An OpenPGP number."""
    return value.bit_length().to_bytes(2, "big") + value.to_bytes((value.bit_length() + 7) // 8, "big")


def packet(tag: int, body: bytes) -> bytes:
    """An OpenPGP packet."""
    return bytes([0xC0 | tag, 0xFF]) + len(body).to_bytes(4, "big") + body


def armored(packets: bytes) -> str:
    """A public key as text."""
    checksum = 0xB704CE
    for byte in packets:
        checksum ^= byte << 16
        for _ in range(8):
            checksum = (checksum << 1) ^ (0x1864CFB if checksum & 0x800000 else 0)
    text = base64.encodebytes(packets).decode()
    return f"-----BEGIN PGP PUBLIC KEY BLOCK-----\n\n{text}={base64.b64encode(checksum.to_bytes(3, 'big')).decode()}\n-----END PGP PUBLIC KEY BLOCK-----\n"
