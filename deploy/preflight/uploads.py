"""Tries a plain and a presigned upload. IAM's simulator cannot tell what an organization's policies say about either."""

import contextlib
from typing import Any

import botocore.awsrequest
import botocore.config
import botocore.exceptions
import botocore.httpsession
import botocore.utils

from .. import DeployError, release_bucket
from ..account import Account
from .findings import ERRORS

KEY = "preflight/upload"
PAGE = "docs/guides/permissions.md#organization-policies"


def require(account: Account, gate: str) -> None:
    """Raises a DeployError if an upload is denied. It needs the bucket for releases, so it comes after the other checks and the confirmation."""
    s3, bucket = account.client("s3"), account.code_bucket(gate)
    upload = {"Bucket": bucket, "Key": KEY, **release_bucket.encryption(s3, bucket)}
    try:
        _delete(s3, bucket, s3.put_object(**upload, Body=b"").get("VersionId"))
    except botocore.exceptions.ClientError as error:
        if error.response["Error"]["Code"] != "AccessDenied":
            raise
        raise DeployError(f"S3 denies an upload to {bucket} with the encryption {upload.get('ServerSideEncryption', 'of the bucket')}, so the release cannot "
                          f"be installed: {error}\nIf your organization allows only SSE-KMS, make a KMS key the default encryption of that bucket. Otherwise "
                          f"your role needs s3:PutObject there, or an exemption from the policy ({PAGE}). No stack was created") from None

    status, version = _put_presigned(account, upload)
    _delete(s3, bucket, version)
    if status == 403:
        role = f"arn:{account.partition}:iam::{account.number}:role/plangate/control/{gate}-api"
        raise DeployError(f"S3 takes an upload to {bucket}, but denies the same one with a presigned URL. Under that policy, nobody could propose a change.\n"
                          f"Ask your organization to exempt {role} from its condition on s3:authType ({PAGE}). This check runs as you, so pass --unchecked "
                          "once that is done. No stack was created")


def _put_presigned(account: Account, upload: dict[str, str]) -> tuple[int, str | None]:
    """The status, and the version of the object."""
    session: Any = account.session
    url = session.client("s3", config=botocore.config.Config(signature_version="s3v4")).generate_presigned_url("put_object", upload, ExpiresIn=300)
    names = {"ServerSideEncryption": "x-amz-server-side-encryption", "SSEKMSKeyId": "x-amz-server-side-encryption-aws-kms-key-id"}
    headers = {header: upload[name] for name, header in names.items() if name in upload}
    # With the certificate authorities and the proxy of all other calls.
    http = botocore.httpsession.URLLib3Session(session._session.get_config_variable("ca_bundle") or True, botocore.utils.get_environ_proxies(url))
    try:
        answer = http.send(botocore.awsrequest.AWSRequest("PUT", url, headers, b"").prepare())
    except botocore.exceptions.BotoCoreError as error:
        # Its message has the URL, which is a credential.
        raise DeployError(f"S3 does not answer a presigned upload ({type(error).__name__})") from None
    return answer.status_code, answer.headers.get("x-amz-version-id")


def _delete(s3: Any, bucket: str, version: str | None) -> None:
    with contextlib.suppress(*ERRORS):  # an empty object does no harm
        if version:
            s3.delete_object(Bucket=bucket, Key=KEY, VersionId=version)
