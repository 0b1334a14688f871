"""The states that workspaces keep in the team's own S3 backend (docs/guides/keeping-state.md)."""

from collections.abc import Mapping
from typing import Any

from .backend_keys import Key

GUIDE = "docs/guides/keeping-state.md"
# The parameters of a workspace's stack, each with the field of `backend` that it has.
FIELDS = {"BackendTableArn": "dynamodb_table", "BackendKeyArn": "kms_key_id", "BackendAcl": "acl"}
STATE = "BackendState"

Statement = dict[str, Any]


def path(state: dict[str, Any]) -> str:
    """`BUCKET/KEY`, which is also the id of the state's lock in a table."""
    return f"{state['bucket']}/{state['key']}"


def parameters(spec: dict[str, Any]) -> dict[str, str]:
    """The parameters that give the apply role one state, its locks and its key."""
    backend = spec.get("backend") or {}
    return {STATE: path(backend) if backend else "", **{name: backend.get(field) or "" for name, field in FIELDS.items()}}


def statements(spec: dict[str, Any], identity: str, states: list[dict[str, Any]], keys: Mapping[str, Key | None] | None = None) -> dict[str, list[Statement]]:
    """What the policies of its buckets, keys and table have to allow if IAM alone cannot, by their ARNs.

    `states` are those that it reads. `keys` has their keys by `path`, and that of the table by its ARN.
    """
    backend, keys = spec.get("backend") or {}, keys or {}
    _, partition, _, _, account, _ = spec["apply_role"].split(":", 5)
    writers = [spec["apply_role"], f"arn:{partition}:iam::{account}:role/plangate/break-glass/{identity}-break-glass"] if backend else []
    readers = [spec["plan_role"], *writers]
    s3, own = f"arn:{partition}:s3:::", path(backend) if backend else ""
    found: dict[str, list[Statement]] = {}

    def allow(owner: str, roles: list[str], actions: list[str], resources: list[str], **conditions: Any) -> None:
        # A role as the principal would have to exist, and would lose its access when it is replaced.
        found.setdefault(owner, []).append({"Effect": "Allow", "Principal": {"AWS": f"arn:{partition}:iam::{account}:root"}, "Action": actions,
                                            "Resource": resources, "Condition": {"ArnEquals": {"aws:PrincipalArn": roles}, **conditions}})

    def objects(state: dict[str, Any]) -> list[str]:
        return [s3 + path(state), *([f"{s3}{own}.tflock"] if path(state) == own else [])]

    def contexts(state: dict[str, Any], key: Key) -> list[str]:
        return [*objects(state), *([] if key.bucket_key is False else [s3 + state["bucket"]])]

    decrypted: dict[str, list[str]] = {}
    for state in states:
        bucket = s3 + state["bucket"]
        allow(bucket, readers, ["s3:ListBucket", "s3:GetObject"], [bucket, *objects(state)])
        if key := keys.get(path(state)):
            decrypted.setdefault(key.arn, []).extend(contexts(state, key))
    for arn, each in decrypted.items():
        allow(arn, readers, ["kms:Decrypt"], ["*"], **through(arn, "s3", "aws:s3:arn", list(dict.fromkeys(each))))
    if not backend:
        return found

    bucket = s3 + backend["bucket"]
    allow(bucket, writers, ["s3:PutObject", *(["s3:PutObjectAcl"] if backend.get("acl") else [])], objects(backend))
    allow(bucket, writers, ["s3:ListBucketVersions", "s3:GetObjectVersion"], [bucket, s3 + own])
    allow(bucket, writers, ["s3:DeleteObject"], [f"{s3}{own}.tflock"])
    if key := keys.get(own):
        allow(key.arn, writers, ["kms:GenerateDataKey"], ["*"], **through(key.arn, "s3", "aws:s3:arn", contexts(backend, key)))
    if table := backend.get("dynamodb_table"):
        items = {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": [own, f"{own}-md5"]}, "Null": {"dynamodb:LeadingKeys": "false"}}
        allow(table, readers, ["dynamodb:GetItem"], [table], **items)
        allow(table, writers, ["dynamodb:PutItem", "dynamodb:DeleteItem"], [table], **items)
        if key := keys.get(table):
            allow(key.arn, readers, ["kms:Decrypt"], ["*"], **through(key.arn, "dynamodb", "aws:dynamodb:tableName", [table.partition("/")[2]]))
    return found


def through(key: str, service: str, context: str, values: list[str]) -> dict[str, Any]:
    """The condition that binds the use of a key to a service and an encryption context."""
    return {"StringEquals": {"kms:ViaService": f"{service}.{key.split(':')[3]}.amazonaws.com", f"kms:EncryptionContext:{context}": values}}
