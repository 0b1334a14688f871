"""The private key of the GitHub App, in the files that people have."""

import base64
import pathlib
import subprocess

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

from deploy import DeployError, key_import, private_key

KEY = rsa.generate_private_key(65537, 2048)
PEM, DER = serialization.Encoding.PEM, serialization.Encoding.DER
PKCS1, PKCS8 = serialization.PrivateFormat.TraditionalOpenSSL, serialization.PrivateFormat.PKCS8
PLAIN = serialization.NoEncryption()
GIVEN = KEY.private_bytes(PEM, PKCS1, PLAIN)  # as GitHub gives it
BODY = "".join(GIVEN.decode().splitlines()[1:-1])
PUBLIC = serialization.PublicFormat


@pytest.mark.parametrize("content", [
    pytest.param(GIVEN, id="as downloaded"),
    pytest.param(KEY.private_bytes(PEM, PKCS8, PLAIN), id="PKCS8"),
    pytest.param(GIVEN.replace(b"\n", b"\r\n"), id="lines of Windows"),
    pytest.param(GIVEN.replace(b"\n", b"\r"), id="lines of old Macs"),
    pytest.param(b"\xef\xbb\xbf" + GIVEN, id="byte order mark"),
    pytest.param(GIVEN.strip(), id="no last line end"),
    pytest.param(b"\n  ".join([b"", *GIVEN.splitlines(), b""]), id="indented"),
    pytest.param(GIVEN.replace(b"\n", b" "), id="spaces for line ends"),
    pytest.param("Schlüssel für plangate:\n".encode("latin-1") + GIVEN, id="a line before it"),
    pytest.param(KEY.public_key().public_bytes(PEM, PUBLIC.SubjectPublicKeyInfo) + GIVEN, id="after its public key"),
])
def test_the_key_is_read_however_the_file_was_saved(tmp_path: pathlib.Path, content: bytes) -> None:
    (tmp_path / "app.pem").write_bytes(content)
    assert private_key.read(tmp_path / "app.pem").private_numbers() == KEY.private_numbers()


ELLIPTIC = ec.generate_private_key(ec.SECP256R1())
LOCK = serialization.BestAvailableEncryption(b"password")


@pytest.mark.parametrize(("content", "reason"), [
    pytest.param(KEY.private_bytes(PEM, PKCS8, LOCK), "encrypted with a password", id="encrypted"),
    pytest.param(KEY.private_bytes(PEM, PKCS1, LOCK), "encrypted with a password", id="encrypted PKCS1"),
    pytest.param(KEY.public_key().public_bytes(PEM, PUBLIC.SubjectPublicKeyInfo), "a public key", id="public"),
    pytest.param(KEY.public_key().public_bytes(PEM, PUBLIC.PKCS1), "a public key", id="public PKCS1"),
    pytest.param(KEY.public_key().public_bytes(DER, PUBLIC.SubjectPublicKeyInfo), "in PEM format", id="public DER"),
    pytest.param(KEY.private_bytes(PEM, serialization.PrivateFormat.OpenSSH, PLAIN), "an SSH key", id="SSH"),
    pytest.param(b"-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n", "a certificate", id="certificate"),
    pytest.param(ELLIPTIC.private_bytes(PEM, PKCS1, PLAIN), "wrong type of key", id="elliptic"),
    pytest.param(ELLIPTIC.private_bytes(PEM, PKCS8, PLAIN), "wrong type of key", id="elliptic PKCS8"),
    pytest.param(rsa.generate_private_key(65537, 3072).private_bytes(PEM, PKCS1, PLAIN), "with 2048 bits", id="another size"),
    pytest.param(GIVEN[:900], "incomplete key", id="cut off"),
    pytest.param(GIVEN.replace(GIVEN.splitlines(keepends=True)[5], b""), "damaged", id="a line is missing"),
    pytest.param(GIVEN.replace(BODY[:1].encode(), b"?"), "damaged", id="another character"),
    pytest.param(KEY.private_bytes(DER, PKCS1, PLAIN), "in PEM format", id="DER"),
    pytest.param(KEY.private_bytes(DER, PKCS8, PLAIN), "in PEM format", id="DER of PKCS8"),
    pytest.param(GIVEN.decode().encode("utf-16"), "as UTF-8", id="UTF-16"),
    pytest.param(GIVEN.decode().encode("utf-16-be"), "as UTF-8", id="UTF-16 without a mark"),
    pytest.param(GIVEN.strip().replace(b"\n", b"\\n"), "damaged", id="one line of an environment file"),
    pytest.param(b'GITHUB_KEY="' + GIVEN.strip().replace(b"\n", b"\\n") + b'"\n', "damaged", id="the environment file"),
    pytest.param(base64.encodebytes(GIVEN), "in PEM format", id="the file in base64"),
    pytest.param(b"", "no private key", id="empty"),
    pytest.param(b'{"app_id": 1}', "no private key", id="another file"),
    pytest.param(b" " * (private_key.LIMIT + 1), "larger than 65536 bytes", id="too large"),
])
def test_another_file_is_refused_with_its_mistake(tmp_path: pathlib.Path, content: bytes, reason: str) -> None:
    file = tmp_path / "app.pem"
    file.write_bytes(content)
    with pytest.raises(DeployError, match=reason) as refused:
        private_key.read(file)
    said = str(refused.value)
    assert said.startswith(str(file)) and not any(BODY[start:start + 12] in said for start in range(0, len(BODY), 12))
    assert refused.value.__cause__ is None and refused.value.__suppress_context__ or refused.value.__context__ is None


def test_a_missing_file_is_named(tmp_path: pathlib.Path) -> None:
    with pytest.raises(DeployError, match="none.pem cannot be read: No such file"):
        private_key.read(tmp_path / "none.pem")
    with pytest.raises(DeployError, match="cannot be read: Is a directory"):
        private_key.read(tmp_path)


def test_the_fingerprint_is_the_one_that_github_documents(tmp_path: pathlib.Path) -> None:
    (tmp_path / "app.pem").write_bytes(GIVEN)
    documented = "openssl rsa -in app.pem -pubout -outform DER | openssl sha256 -binary | openssl base64"
    printed = subprocess.run(["/bin/sh", "-c", documented], cwd=tmp_path, capture_output=True, text=True, check=True).stdout.strip()
    assert key_import.fingerprint(KEY) == f"SHA256:{printed}"
