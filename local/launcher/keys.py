"""KMS keys as other services use them: AWS managed keys, keys of another account or region, and why a use is refused.

AWS: a service uses a key with its caller's permissions, and the key's policy counts wherever the key is. The policy of an AWS managed key admits
its own account alone, by way of its service. The emulator has no such keys, and takes a key outside the caller's account and region for one without a policy.
"""

import json
from typing import Any

from ministack.core import iam_evaluator
from ministack.core.responses import get_account_id, get_region, request_scope
from ministack.services import kms

# An action, the ARN of a key, and the condition keys.
Permission = tuple[str, str, dict[str, str]]

_key_metadata, _combine_resource_policy = kms._key_metadata, iam_evaluator.combine_resource_policy


def install() -> None:
    """Puts the supplement in place."""
    kms._key_metadata = key_metadata
    kms.key_policy_for_arn = key_policy_for_arn
    iam_evaluator.combine_resource_policy = combine_resource_policy


def find(name: str | None) -> dict[str, Any] | None:
    """The key with this ARN, or with this id or alias in the current account and region."""
    parts = (name or "").split(":")
    account, region = (parts[4], parts[3]) if len(parts) > 5 else (get_account_id(), get_region())
    with request_scope(account, region):
        record: dict[str, Any] | None = kms._resolve_key(name)
    return record


def chosen(name: str | None, service: str) -> str:
    """The ARN of the key that somebody has named for a service. Without a name it is the AWS managed key, which the first use makes."""
    alias = f"alias/aws/{service}"
    if (name or alias).endswith(alias) and find(alias) is None:
        _create_managed(alias, service)
    record = find(name or alias)
    return str(record["Arn"] if record else name)


def _create_managed(alias: str, service: str) -> None:
    own = {"StringEquals": {"kms:CallerAccount": get_account_id()}, "StringLike": {"kms:ViaService": f"{service}.*.amazonaws.com"}}
    policy = {"Version": "2012-10-17", "Statement": [
        {"Effect": "Allow", "Principal": {"AWS": "*"}, "Action": ["kms:Decrypt", "kms:GenerateDataKey*", "kms:DescribeKey"], "Resource": "*", "Condition": own},
        {"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{get_account_id()}:root"}, "Action": ["kms:Describe*", "kms:Get*", "kms:List*"],
         "Resource": "*"}]}
    key = json.loads(kms._create_key({"Policy": json.dumps(policy)})[2])["KeyMetadata"]["KeyId"]
    kms._keys[key]["KeyManager"] = "AWS"
    kms._create_alias({"AliasName": alias, "TargetKeyId": key})


def permission(action: str, key: str | None, service: str, context: dict[str, str]) -> list[Permission]:
    """What the caller needs for a service's use of a key with this encryption context; nothing if there is no such key."""
    record = find(key)
    return [through(action, record["Arn"], service, context)] if record else []


def through(action: str, arn: str, service: str, context: dict[str, str]) -> Permission:
    """The permission with the condition keys that KMS sees when a service calls it."""
    via = {"kms:ViaService": f"{service}.{arn.split(':')[3]}.amazonaws.com", "kms:CallerAccount": get_account_id()}
    return action, arn, via | {f"kms:EncryptionContext:{name}": value for name, value in context.items()}


def refusal(action: str, key: str, denied: iam_evaluator.EvalResult) -> str:
    """The message of KMS. It tells another account nothing about the key."""
    start = f"User: {denied.principal_arn} is not authorized to perform: {action} on"
    if denied.resource_policy_arn and key.split(":")[4] != get_account_id():
        resource = "the resource associated with this ciphertext" if action == "kms:Decrypt" else "this resource"
        return (f"{start} {resource} because the resource does not exist in this Region, no resource-based policies allow access, or a resource-based "
                "policy explicitly denies access")
    if denied.decision == "Deny":
        return f"{start} resource: {key} with an explicit deny in {'a resource' if denied.resource_policy_arn else 'an identity'}-based policy"
    return f"{start} resource: {key} because no {'resource' if denied.resource_policy_arn else 'identity'}-based policy allows the {action} action"


def key_metadata(record: dict[str, Any]) -> dict[str, Any]:
    """The emulator's own, with who manages the key."""
    return {**_key_metadata(record), "KeyManager": record.get("KeyManager", "CUSTOMER")}


def key_policy_for_arn(arn: str) -> tuple[str, str] | None:
    """The policy and the owner of a key."""
    record = find(arn)
    return (record.get("Policy") or "", record["Arn"].split(":")[4]) if record else None


def combine_resource_policy(identity: Any, context: Any, policy: Any, owner: str | None, required: bool = False, limits: tuple[Any, ...] = ()) -> Any:
    """The emulator's own, which also notes if it is the key's policy that allows nothing."""
    result = _combine_resource_policy(identity, context, policy, owner, required, limits)
    if required and result.decision == "ImplicitDeny" and iam_evaluator.evaluate_resource_policy(policy, context).decision != "Allow":
        result.resource_policy_arn = context.resource_arn
    return result
