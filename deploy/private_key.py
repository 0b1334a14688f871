"""Reads the private key of a GitHub App from the file that GitHub gives, however it was saved since."""

import base64
import binascii
import pathlib
import re

from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from . import DeployError

LIMIT = 64 * 1024
# What GitHub creates, and what the KMS key takes.
BITS = 2048
KEYS = ("RSA PRIVATE KEY", "PRIVATE KEY")
OTHER = "Use the file that GitHub downloads when you choose \"Generate a private key\" on the GitHub App's settings page"
LOCKED = "is encrypted with a password. Remove it with `openssl rsa -in FILE -out NEW`, or generate another private key on the GitHub App's settings page"
# Other files with keys, by the first line of their block.
MISTAKES = {
    "ENCRYPTED PRIVATE KEY": LOCKED,
    "PUBLIC KEY": f"contains a public key. {OTHER}",
    "RSA PUBLIC KEY": f"contains a public key. {OTHER}",
    "CERTIFICATE": f"contains a certificate. {OTHER}",
    "OPENSSH PRIVATE KEY": f"contains an SSH key. {OTHER}",
    "EC PRIVATE KEY": f"contains an elliptic curve key. {OTHER}",
}
_BLOCK = re.compile(r"-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \1-----", re.DOTALL)


def read(path: pathlib.Path) -> rsa.RSAPrivateKey:
    """The key in the file. A DeployError says what is wrong with the file, and contains nothing of it."""
    try:
        with open(path, "rb") as file:
            content = file.read(LIMIT + 1)
    except OSError as error:
        raise DeployError(f"{path} cannot be read: {error.strerror}") from None
    if len(content) > LIMIT:
        raise DeployError(f"{path} is larger than {LIMIT} bytes, so it is not a private key. {OTHER}")
    return parse(content, str(path))


def parse(content: bytes, where: str) -> rsa.RSAPrivateKey:
    """The key in these bytes: PKCS#1 or PKCS#8, as PEM or DER. `where` is for messages."""
    if content.startswith(b"\x30\x82"):
        return _key(content, where)
    text = _text(content)
    blocks = dict(_BLOCK.findall(text))
    for label in filter(blocks.get, KEYS):
        if "ENCRYPTED" in blocks[label]:
            raise DeployError(f"{where} {LOCKED}")
        try:
            return _key(base64.b64decode(re.sub(r"\\[nr]|\s", "", blocks[label]), validate=True), where)
        except binascii.Error:
            raise DeployError(f"{where} contains a damaged private key. {OTHER}") from None
    for label in filter(MISTAKES.get, blocks):
        raise DeployError(f"{where} {MISTAKES[label]}")
    if "-----BEGIN" in text:
        raise DeployError(f"{where} contains an incomplete key: the last line `-----END ...-----` is missing. {OTHER}")
    raise DeployError(f"{where} contains no private key. {OTHER}")


def _text(content: bytes) -> str:
    """The text of a file with PEM. Some editors use two bytes for each character, and some people encode the whole file in base64 to store it."""
    text = content.replace(b"\0", b"").decode("utf-8", errors="replace")
    if "-----BEGIN" not in text:
        try:
            inner = base64.b64decode("".join(text.split()), validate=True)
        except ValueError:
            return text
        return inner.decode("utf-8", errors="replace")
    return text


def _key(der: bytes, where: str) -> rsa.RSAPrivateKey:
    try:
        key = serialization.load_der_private_key(der, password=None)
    except (ValueError, TypeError, UnsupportedAlgorithm):
        raise DeployError(f"{where} contains a damaged private key. {OTHER}") from None
    if not isinstance(key, rsa.RSAPrivateKey) or key.key_size != BITS:
        raise DeployError(f"{where} contains the wrong type of key. GitHub Apps use RSA keys with {BITS} bits. {OTHER}")
    return key
