"""The states that workspaces keep in the team's own S3 backend (docs/guides/keeping-state.md)."""

from typing import Any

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


def taken_characters(kept: dict[str, str]) -> int:
    """How much less room these `parameters` leave for the ARNs of states. The policy has those three times, and the own state ten times."""
    return 700 + (10 * len(kept[STATE]) + len(kept["BackendTableArn"])) // 3 if kept[STATE] else 0


def statements(spec: dict[str, Any], identity: str, states: list[dict[str, Any]]) -> dict[str, list[Statement]]:
    """What the policies of its buckets, keys and table have to allow if another account owns them, by their ARNs. `states` are those that it reads."""
    backend = spec["backend"]
    _, partition, _, _, account, _ = spec["apply_role"].split(":", 5)
    writers = [spec["apply_role"], f"arn:{partition}:iam::{account}:role/plangate/break-glass/{identity}-break-glass"]
    readers = [spec["plan_role"], *writers]
    found: dict[str, list[Statement]] = {}

    def allow(owner: str, roles: list[str], actions: list[str], resources: list[str], **conditions: Any) -> None:
        # A role as the principal would have to exist, and would lose its access when it is replaced.
        statement = {"Effect": "Allow", "Principal": {"AWS": f"arn:{partition}:iam::{account}:root"}, "Action": actions, "Resource": resources,
                     "Condition": {"ArnEquals": {"aws:PrincipalArn": roles}, **conditions}}
        if statement not in found.setdefault(owner, []):
            found[owner].append(statement)

    s3, own = f"arn:{partition}:s3:::", path(backend)
    for state in states:
        bucket = s3 + state["bucket"]
        allow(bucket, readers, ["s3:ListBucket", "s3:GetObject"], [bucket, s3 + path(state), *([f"{s3}{own}.tflock"] if path(state) == own else [])])
        if key := state.get("kms_key_id"):
            allow(key, readers, ["kms:Decrypt"], ["*"])

    bucket = s3 + backend["bucket"]
    allow(bucket, writers, ["s3:PutObject", *(["s3:PutObjectAcl"] if backend.get("acl") else [])], [s3 + own, f"{s3}{own}.tflock"])
    allow(bucket, writers, ["s3:ListBucketVersions", "s3:GetObjectVersion"], [bucket, s3 + own])
    allow(bucket, writers, ["s3:DeleteObject"], [f"{s3}{own}.tflock"])
    if key := backend.get("kms_key_id"):
        allow(key, writers, ["kms:GenerateDataKey"], ["*"])
    if table := backend.get("dynamodb_table"):
        items = {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": [own, f"{own}-md5"]}, "Null": {"dynamodb:LeadingKeys": "false"}}
        allow(table, readers, ["dynamodb:GetItem"], [table], **items)
        allow(table, writers, ["dynamodb:PutItem", "dynamodb:DeleteItem"], [table], **items)
    return found
