"""Reads the private key of a GitHub App from the file that GitHub gives."""

import pathlib

from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from . import DeployError

LIMIT = 64 * 1024
# What GitHub creates, and what the KMS key takes.
BITS = 2048
OTHER = "Use the file that GitHub downloads when you choose \"Generate a private key\" on the GitHub App's settings page"
LOCKED = "is encrypted with a password. Remove it with `openssl rsa -in FILE -out NEW`, or generate another private key on the GitHub App's settings page"
# Other files with keys, by the first line of their block.
MISTAKES = {
    "PUBLIC KEY": f"contains a public key. {OTHER}",
    "RSA PUBLIC KEY": f"contains a public key. {OTHER}",
    "CERTIFICATE": f"contains a certificate. {OTHER}",
    "OPENSSH PRIVATE KEY": f"contains an SSH key. {OTHER}",
}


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
    """The key in these bytes: PKCS#1 or PKCS#8, as PEM. `where` is for messages."""
    try:
        key = serialization.load_pem_private_key(content, password=None)
    except TypeError:
        raise DeployError(f"{where} {LOCKED}") from None
    except (ValueError, UnsupportedAlgorithm):
        raise DeployError(f"{where} {_mistake(content)}") from None
    if not isinstance(key, rsa.RSAPrivateKey) or key.key_size != BITS:
        raise DeployError(f"{where} contains the wrong type of key. GitHub Apps use RSA keys with {BITS} bits. {OTHER}")
    return key


def _mistake(content: bytes) -> str:
    """Why the content has no key that can be read."""
    for label, mistake in MISTAKES.items():
        if f"-----BEGIN {label}-----".encode() in content:
            return mistake
    if b"-----BEGIN" not in content:
        return f"contains no private key in PEM format, saved as UTF-8. {OTHER}"
    if b"-----END" not in content:
        return f"contains an incomplete key: the last line `-----END ...-----` is missing. {OTHER}"
    return f"contains a damaged private key. {OTHER}"
