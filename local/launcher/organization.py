"""A policy of the organization, which denies requests of everybody in the account.

AWS: service and resource control policies deny what IAM allows. The emulator has no organization.
"""

import pathlib
from typing import Any

from ministack.core import iam_evaluator
from ministack.core.responses import get_account_id

POLICY = pathlib.Path("organization-policy")


def denial(caller: str, action: str, resource: str, region: str, keys: dict[str, Any]) -> iam_evaluator.EvalResult | None:
    """The result of a statement that denies the request, if the sandbox's directory has a policy with one."""
    if not POLICY.exists():
        return None
    context = iam_evaluator.EvalContext(caller, "AssumedRole", get_account_id(), action, resource, region,
                                        service_context={key.lower(): value for key, value in keys.items()})
    result = iam_evaluator.evaluate(context, [iam_evaluator.parse_policy_document(POLICY.read_text())])
    return result if result.decision == "Deny" else None
