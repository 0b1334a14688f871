"""Authorization of API requests: condition keys and further permissions that AWS looks at.

AWS: a request is judged with all condition keys that its service defines, and some requests need more than one permission: iam:PassRole
for a role that is handed over, the KMS key's for what is encrypted, s3:ListBucket to learn that an object does not exist. An HTTP API
refuses with one word. The emulator: knows a part of the keys and one permission a request, and refuses everywhere as a service does.
"""

import contextvars
import json
import os
import uuid
from collections.abc import Callable
from typing import Any

from ministack.core import iam_actions, iam_evaluator

from . import assume_role, conditions, decisions, encryption, keys, organization, pass_role, request, resources

_enforce, _access_denied_response = iam_evaluator.enforce, iam_actions.access_denied_response
# The further permission that was missing, its resource, and the message that says so.
_missing = contextvars.ContextVar("missing_permission", default=None)


def install():
    """Puts the supplement in place."""
    iam_evaluator.enforce = enforce
    iam_actions.access_denied_response = access_denied_response
    iam_evaluator.is_root_access_key = is_root_access_key


def is_root_access_key(key):
    """Only the stack's own root key is root; the emulator takes `test`, twelve digits and no key at all for it too."""
    return key == os.environ["AWS_ACCESS_KEY_ID"]


def enforce(access_key, action, service, region, resource_arn="*", service_context=None):
    """The emulator's check with all condition keys, then those of the further permissions."""
    _missing.set(None)
    if not access_key and action.split(":")[-1] in iam_actions.unsigned_operations(service):
        return None  # a token is shown instead, and the role's trust says whose
    current = request.current.get()
    if action == "dynamodb:ExecuteStatement" and (table := resources.selected_table(current.json())):
        action, resource_arn = "dynamodb:PartiQLSelect", table
    context = {**(service_context or {}), **conditions.keys(action, resource_arn, current)}
    if isinstance(operation := context.get("dynamodb:EnclosingOperation"), list):
        context["dynamodb:EnclosingOperation"] = operation[0]  # AWS: one string
    denied = _enforce(access_key, action, service, region, resource_arn=resource_arn, service_context=context)
    caller = decisions.of_key(access_key)
    if not denied and (denied := organization.denial(caller, action, resource_arn, region, context)):
        _note_missing(action, f"{resource_arn} with an explicit deny in a service control policy", denied, _refusal)
    decisions.note(caller, action, resource_arn, denied is None)
    if denied is not None:
        return denied
    for further, resource, further_context in (
            *pass_role.permissions(action, current), *encryption.permissions(action, resource_arn, current),
            *conditions.permissions(action, resource_arn, current), *assume_role.permissions(action, resource_arn, current)):
        if denied := further_denial(access_key, further, resource, region, further_context):
            _note_missing(further, resource, denied, keys.refusal if further.startswith("kms:") else _refusal)
            return denied
    return None


def further_denial(access_key: str, action: str, resource: str, region: str, context: dict[str, Any]) -> iam_evaluator.EvalResult | None:
    """The result that denies a further permission of the current request, if there is one."""
    denied = _enforce(access_key, action, action.split(":")[0], region, resource_arn=resource, service_context=context)
    if resource.endswith(encryption.MANAGED) and getattr(denied, "decision", None) != "Deny":
        return None
    decisions.note(decisions.of_key(access_key), action, resource, denied is None)
    return denied


def _note_missing(action: str, resource: str, denied: iam_evaluator.EvalResult, wording: Callable[[str, str, Any], str]) -> None:
    _missing.set((action, resource, wording(action, resource, denied)))


def _refusal(action: str, resource: str, denied: iam_evaluator.EvalResult) -> str:
    return f"User: {denied.principal_arn} is not authorized to perform: {action} on resource: {resource}"


def access_denied_response(service, action, *rest, **named):
    """The emulator's refusal, naming the permission that is missing; of an API that is called, as API Gateway refuses."""
    if action.startswith("execute-api:"):
        return 403, {"Content-Type": "application/json"}, json.dumps({"message": "Forbidden"}).encode()
    if (missing := _missing.get()) is not None and not named.get("error_code"):
        action, named["resource_arn"], named["message"] = missing
    is_table_key = service == "dynamodb" and action.startswith("kms:")
    if is_table_key:
        named["message"] = (f"KMS key access denied error: com.amazonaws.services.kms.model.AWSKMSException: {named['message']} (Service: AWSKMS; "
                            f"Status Code: 400; Error Code: AccessDeniedException; Request ID: {uuid.uuid4()}; Proxy: null)")
    status, headers, body = _access_denied_response(service, action, *rest, **named)
    status = 400 if is_table_key else status
    return status, {**headers, "x-amz-request-id" if service == "s3" else "x-amzn-RequestId": str(uuid.uuid4())}, body  # AWS names every request
