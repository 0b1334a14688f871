"""The KMS keys of the states and lock tables in the team's own backend, and whether their policies admit a workspace's roles."""

import dataclasses
import fnmatch
import itertools
import json
from typing import Any

from . import errors
from .account import Account

SETTING = "backend_keys"
# The operators by which a key policy usually admits a role. With another one, the installer prints a statement that may not be needed.
MATCHING = ("StringEquals", "StringLike", "ArnEquals", "ArnLike")


@dataclasses.dataclass(frozen=True)
class Key:
    """A key. `None` stands for what nobody was allowed to read."""

    arn: str
    aws_managed: bool | None = None
    bucket_key: bool | None = None

    @property
    def account(self) -> str:
        """Its owner."""
        return self.arn.split(":")[4]


def of_state(account: Account, spec: dict[str, Any], told: dict[str, Any]) -> Key | None:
    """The key of a workspace's `backend` as `plangate repo init` has seen it, or that of its `beside` as S3 reports it."""
    if state := spec.get("beside"):
        try:
            found = account.client("s3").head_object(Bucket=state["bucket"], Key=state["key"])
        except errors.AWS:  # the first plan reports what is missing
            return None
        # A state without a Bucket Key can get one with its next write.
        return Key(found["SSEKMSKeyId"], bucket_key=found.get("BucketKeyEnabled") or None) if "SSEKMSKeyId" in found else None

    arn, recorded = (spec.get("backend") or {}).get("kms_key_id"), told.get(SETTING, {}).get("state", {})
    if not arn:
        return None
    return Key(**recorded) if recorded.get("arn") == arn else Key(arn)


def of_table(spec: dict[str, Any], told: dict[str, Any]) -> Key | None:
    """The key of a workspace's lock table, as `plangate repo init` has seen it."""
    recorded = told.get(SETTING, {}).get("table")
    return Key(**recorded) if recorded and (spec.get("backend") or {}).get("dynamodb_table") else None


def policy(account: Account, arn: str) -> list[dict[str, Any]]:
    """The statements of the policy of a key in this account. A policy that shuts out whoever deploys counts as empty."""
    try:
        text = account.session.client("kms", region_name=arn.split(":")[3]).get_key_policy(KeyId=arn, PolicyName="default")["Policy"]
    except errors.AWS:
        return []
    return _several(json.loads(text).get("Statement", []))


def allows(statements: list[dict[str, Any]], wanted: dict[str, Any]) -> bool:
    """Whether a key policy allows each request that the statement `wanted` does."""
    root = wanted["Principal"]["AWS"]
    number = root.split(":")[4]
    values = {name.lower(): _several(value) for condition in wanted["Condition"].values() for name, value in condition.items()}
    values |= {"kms:calleraccount": [number], "aws:principalaccount": [number], "action": wanted["Action"]}

    def admits(statement: dict[str, Any], request: dict[str, str]) -> bool:
        principal = statement.get("Principal", {})
        principals = _several(principal.get("AWS", []) if isinstance(principal, dict) else principal)
        conditions = [(operator, name.lower(), value) for operator, each in statement.get("Condition", {}).items() for name, value in each.items()]
        return (statement.get("Effect") == "Allow" and not {"*", root, number, request["aws:principalarn"]}.isdisjoint(principals)
                and _matches(request["action"], statement.get("Action", []))
                and all(operator in MATCHING and name in request and _matches(request[name], value) for operator, name, value in conditions))

    requests = (dict(zip(values, each, strict=True)) for each in itertools.product(*values.values()))
    return all(any(admits(statement, request) for statement in statements) for request in requests)


def _matches(value: str, patterns: Any) -> bool:
    return any(fnmatch.fnmatchcase(value, str(pattern).replace("[", "[[]")) for pattern in _several(patterns))


def _several(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]
