"""DynamoDB tables of another account.

AWS: a request can name a table by its ARN. If another account owns it, both the caller's policies and the table's have to allow the request. The
emulator knows the caller's own tables alone.
"""

import functools
import json
from typing import Any

from ministack.core import iam_evaluator
from ministack.core.responses import get_account_id, request_scope
from ministack.services import dynamodb

_resource_policy = iam_evaluator._resource_policy


def install() -> None:
    """Puts the supplement in place, around the handlers of the other supplements."""
    iam_evaluator._resource_policy = resource_policy
    dynamodb.handle_request = functools.partial(handle_request, dynamodb.handle_request)


def find(arn: str) -> dict[str, Any] | None:
    """The table that has this ARN, or an index with it."""
    parts = arn.split(":")
    table: dict[str, Any] | None = dynamodb._tables.get_scoped(parts[4], parts[3], parts[5].split("/")[1]) if ":table/" in arn else None
    return table


def _foreign_scope(name: Any) -> tuple[str, str] | None:
    """The account and the region, if this is the ARN of a table of another account."""
    spec = dynamodb._dynamodb_arn_spec(name) if isinstance(name, str) else None
    return (spec.account_id, spec.region) if spec and spec.account_id != get_account_id() else None


def resource_policy(service: str, arn: str) -> Any:
    """The policy and the owner of a resource."""
    if service == "dynamodb" and (scope := _foreign_scope(arn)):
        return dynamodb._resource_policies.get_scoped(*scope, arn, {}).get("Policy"), scope[0]
    return _resource_policy(service, arn)


async def handle_request(inner: Any, method: str, path: str, headers: dict[str, str], body: bytes, query: dict[str, Any]) -> Any:
    """The emulator's own, in the account of the table."""
    scope = _foreign_scope(json.loads(body).get("TableName")) if b"arn:aws:dynamodb:" in body else None
    if scope is None:
        return await inner(method, path, headers, body, query)
    with request_scope(*scope):
        return await inner(method, path, headers, body, query)
