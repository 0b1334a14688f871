"""Imports a private RSA key into a KMS key, which signs with it from then on. It leaves this machine encrypted for KMS, and never leaves KMS."""

import base64
import hashlib
import os
from typing import Any

from cryptography.hazmat.primitives import hashes, keywrap, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from . import DeployError

# KMS accepts private RSA keys only with RSA_AES_KEY_WRAP.
WRAPPING = {"WrappingAlgorithm": "RSA_AES_KEY_WRAP_SHA_256", "WrappingKeySpec": "RSA_4096"}


class OtherKey(DeployError):
    """The KMS key has, or had, another private key. KMS never replaces it."""


def import_key(kms: Any, key_id: str, key: rsa.RSAPrivateKey) -> bool:
    """Imports the private key into the KMS key. Returns whether it was not there yet."""
    state = kms.describe_key(KeyId=key_id)["KeyMetadata"]["KeyState"]
    if state == "Enabled":
        if kms.get_public_key(KeyId=key_id)["PublicKey"] != public(key):
            raise OtherKey(f"the KMS key {key_id} holds a different private key")
        return False
    if state != "PendingImport":
        raise DeployError(f"the KMS key {key_id} has the state {state}, so a private key cannot be imported into it")
    wrapping = kms.get_parameters_for_import(KeyId=key_id, **WRAPPING)
    try:
        kms.import_key_material(KeyId=key_id, ImportToken=wrapping["ImportToken"], EncryptedKeyMaterial=wrap(key, wrapping["PublicKey"]),
                                ExpirationModel="KEY_MATERIAL_DOES_NOT_EXPIRE")
    except kms.exceptions.IncorrectKeyMaterialException:
        raise OtherKey(f"the KMS key {key_id} previously held a different private key") from None
    return True


def wrap(key: rsa.RSAPrivateKey, wrapping_key: bytes) -> bytes:
    """The private key in the form that KMS expects: a new AES key encrypted with the wrapping key, then the private key encrypted with the AES key."""
    recipient = serialization.load_der_public_key(wrapping_key)
    assert isinstance(recipient, rsa.RSAPublicKey)
    secret, sha256 = os.urandom(32), hashes.SHA256()
    content = key.private_bytes(serialization.Encoding.DER, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return recipient.encrypt(secret, padding.OAEP(padding.MGF1(sha256), sha256, None)) + keywrap.aes_key_wrap_with_padding(secret, content)


def public(key: rsa.RSAPrivateKey) -> bytes:
    """The public key, as KMS returns it."""
    return key.public_key().public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)


def fingerprint(key: rsa.RSAPrivateKey) -> str:
    """The fingerprint under which GitHub lists the private key."""
    return f"SHA256:{base64.b64encode(hashlib.sha256(public(key)).digest()).decode()}"
