"""KMS permissions on what other services encrypt: S3 objects, the items of DynamoDB tables, and SSM parameters.

AWS: writing an object under a KMS key needs kms:GenerateDataKey on it, reading kms:Decrypt, by way of S3 and bound to the object, or to the bucket if
the object has an S3 Bucket Key. Each request for items needs kms:Decrypt on the table's key, by way of DynamoDB and bound to the table. A SecureString
needs kms:Encrypt and kms:Decrypt, by way of SSM. The emulator asks for none of these, and knows no Bucket Key.
S3 and DynamoDB report the ARN of a key, where the emulator repeats the alias or the id that it was sent.
"""

import re
from typing import Any

from ministack.core.responses import get_account_id, get_region, request_scope
from ministack.services import dynamodb, s3, ssm

from . import foreign_tables, keys
from .request import Request

ALGORITHM = "x-amz-server-side-encryption"
KEY_ID = "x-amz-server-side-encryption-aws-kms-key-id"
BUCKET_KEY = "x-amz-server-side-encryption-bucket-key-enabled"
# The default key of Parameter Store. Its policy admits everyone in the account, so only an explicit denial counts.
MANAGED = "key/managed-by-aws"
_ITEM_ACTION = re.compile(r"dynamodb:(\w+Item|Query|Scan)")
_resolve_sse_write_headers, _sse_description_from_spec = s3._resolve_sse_write_headers, dynamodb._sse_description_from_spec


def install() -> None:
    """Puts the supplement in place."""
    s3._resolve_sse_write_headers = resolve_sse_write_headers
    s3._SSE_STORED_HEADERS += (BUCKET_KEY,)
    dynamodb._sse_description_from_spec = sse_description_from_spec


def resolve_sse_write_headers(headers: dict[str, str], bucket: str) -> tuple[Any, Any]:
    """The encryption of a new object, or the error. The bucket's Bucket Key also applies to a write that names a key."""
    if headers.get(ALGORITHM) == "aws:kms":
        headers = {**headers, KEY_ID: keys.chosen(headers.get(KEY_ID), "s3")}
    stored, error = _resolve_sse_write_headers(headers, bucket)
    if stored and stored.get(ALGORITHM) == "aws:kms":
        stored[KEY_ID] = keys.chosen(stored.get(KEY_ID), "s3")
        by_default = "<BucketKeyEnabled>true<" in s3._bucket_encryption.get(bucket, "")
        if headers.get(BUCKET_KEY, str(by_default)).lower() == "true":
            stored[BUCKET_KEY] = "true"
    return stored, error


def sse_description_from_spec(spec: dict[str, Any] | None) -> Any:
    """The encryption of a table. The AWS owned key has no description."""
    if not spec or spec.get("Enabled") is False:
        return None
    if spec.get("Enabled"):
        spec = {**spec, "KMSMasterKeyId": keys.chosen(spec.get("KMSMasterKeyId"), "dynamodb")}
    return _sse_description_from_spec(spec)


def permissions(action: str, resource: str, request: Request) -> list[keys.Permission]:
    """What this request needs on KMS keys."""
    if action in ("s3:PutObject", "s3:GetObject", "s3:GetObjectVersion"):
        return [] if request.method == "HEAD" else _object(action, resource, request)
    if _ITEM_ACTION.fullmatch(action):
        return _items(resource)
    if action in ("ssm:GetParameter", "ssm:GetParameters", "ssm:GetParametersByPath", "ssm:PutParameter"):
        return _parameters(action, request.json())
    return []


def _object(action: str, resource: str, request: Request) -> list[keys.Permission]:
    bucket, _, name = resource.removeprefix("arn:aws:s3:::").partition("/")
    caller, owner = get_account_id(), s3._bucket_owner_account(bucket)
    # S3 asks KMS only for a request that the bucket allows.
    if owner is None or (owner != caller and not s3._foreign_bucket_allows(owner, bucket, name, request.method, request.params, caller, request.headers)):
        return []

    with request_scope(owner, get_region()):
        if action == "s3:PutObject":
            needed, stored = "kms:GenerateDataKey", resolve_sse_write_headers(request.headers, bucket)[0] or {}
        else:
            needed, stored = "kms:Decrypt", s3._stored_sse_headers(s3._buckets[bucket]["objects"].get(name) or {})
    return keys.permission(needed, stored.get(KEY_ID), "s3", {"aws:s3:arn": f"arn:aws:s3:::{bucket}" if BUCKET_KEY in stored else resource})


def _items(resource: str) -> list[keys.Permission]:
    table = foreign_tables.find(resource) or {}
    encryption = table.get("SSEDescription") or {}
    if encryption.get("Status") != "ENABLED":
        return []
    context = {"aws:dynamodb:tableName": table["TableName"], "aws:dynamodb:subscriberId": resource.split(":")[4]}
    return keys.permission("kms:Decrypt", encryption.get("KMSMasterKeyArn"), "dynamodb", context)


def _parameters(action: str, data: dict[str, Any]) -> list[keys.Permission]:
    if action == "ssm:PutParameter":
        return keys.permission("kms:Encrypt", data.get("KeyId") if data.get("Type") == "SecureString" else None, "ssm", {})
    if not data.get("WithDecryption"):
        return []
    if action == "ssm:GetParametersByPath":
        path = data.get("Path", "").rstrip("/") + "/"
        records = [record for name, record in ssm._parameters.items() if name.startswith(path)]
    else:
        names = data.get("Names") or [data.get("Name") or ""]
        records = [ssm._parameters.get(name.rpartition(":parameter")[2] or name) for name in names]
    managed = {"Arn": f"arn:aws:kms:{get_region()}:{get_account_id()}:{MANAGED}"}
    return [keys.through("kms:Decrypt", (keys.find(record["KeyId"]) or managed)["Arn"], "ssm", {"PARAMETER_ARN": record["ARN"]})
            for record in records if record and record["Type"] == "SecureString"]
