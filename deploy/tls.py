"""Makes botocore trust the certificate authorities that the CLI and the downloads trust."""

import atexit
import contextlib
import functools
import os
import pathlib
import re
import ssl
import tempfile

import boto3
import botocore.httpsession
import botocore.session

from . import DeployError, calls

_CERTIFICATE = re.compile(rb"-----BEGIN (?:TRUSTED )?CERTIFICATE-----[^-]+-----END (?:TRUSTED )?CERTIFICATE-----")
_bundles: list[pathlib.Path] = []


def aws_session(region: str | None, **credentials: str) -> boto3.Session:
    """A session that trusts the system's store, or SSL_CERT_FILE, in addition to botocore's own choice of CA bundle."""
    core = botocore.session.get_session()
    calls.watch(core)
    configured = core.get_config_variable("ca_bundle") or os.environ.get("REQUESTS_CA_BUNDLE")
    bundle = configured or botocore.httpsession.get_cert_path(True)
    if not (certificates := _read_certificates(pathlib.Path(bundle))):
        raise DeployError(f"the CA bundle `{bundle}` is not a readable PEM file with certificates. "
                          "Correct AWS_CA_BUNDLE, `ca_bundle` in the AWS profile, or REQUESTS_CA_BUNDLE")

    certificates += [each for path in _system_files() for each in _read_certificates(path)]
    # On the session, so that it also applies to the clients that assume a profile's role or sign in with SSO.
    core.set_config_variable("ca_bundle", _write_bundle(b"\n".join(dict.fromkeys(certificates))))
    return boto3.Session(botocore_session=core, region_name=region, **credentials)


def _system_files() -> list[pathlib.Path]:
    """The files that OpenSSL reads by default. In a directory, it reads only files that are named by a hash."""
    paths = ssl.get_default_verify_paths()
    files = [pathlib.Path(paths.cafile)] if paths.cafile else []
    return files + (sorted(pathlib.Path(paths.capath).glob("[0-9a-f]" * 8 + ".[0-9]")) if paths.capath else [])


def _read_certificates(path: pathlib.Path) -> list[bytes]:
    with contextlib.suppress(OSError):
        return _CERTIFICATE.findall(path.read_bytes())
    return []


@functools.cache
def _write_bundle(certificates: bytes) -> str:
    """botocore accepts only the path of one file, and reads it for each connection."""
    with tempfile.NamedTemporaryFile(prefix="plangate-ca-", suffix=".pem", delete=False) as file:
        file.write(certificates + b"\n")
    _bundles.append(pathlib.Path(file.name))
    return file.name


@atexit.register
def remove_bundles() -> None:
    """Deletes the temporary files of all sessions. Call it before `os._exit`, which skips exit handlers."""
    for path in _bundles:
        path.unlink(missing_ok=True)
