"""Tries an upload. IAM's simulator cannot tell what an organization's policies say about it."""

import contextlib
from typing import Any

import botocore.exceptions

from .. import DeployError, errors, release_bucket
from ..account import Account
from .findings import ERRORS

KEY = "preflight/upload"
PAGE = "docs/operate/aws-account.md#organization-policies"


def require(account: Account, gate: str) -> None:
    """Raises a DeployError if the upload is denied. It needs the bucket for releases, so it comes after the other checks and the confirmation."""
    s3, bucket = account.client("s3"), account.code_bucket(gate)
    upload = {"Bucket": bucket, "Key": KEY, **release_bucket.encryption(s3, bucket)}
    try:
        _delete(s3, bucket, s3.put_object(**upload, Body=b"").get("VersionId"))
    except botocore.exceptions.ClientError as error:
        if error.response["Error"]["Code"] != "AccessDenied":
            raise
        raise DeployError(f"S3 denies an upload to {bucket} with the encryption {upload.get('ServerSideEncryption', 'of the bucket')}, so the release cannot "
                          f"be installed: {errors.told(error)}\nIf your organization allows only SSE-KMS, make a KMS key the default encryption of that "
                          f"bucket. Otherwise your role needs s3:PutObject there, or an exemption from the policy ({PAGE}). No stack was created") from None


def _delete(s3: Any, bucket: str, version: str | None) -> None:
    with contextlib.suppress(*ERRORS):  # an empty object does no harm
        if version:
            s3.delete_object(Bucket=bucket, Key=KEY, VersionId=version)
