"""A policy of the organization, which denies requests of everybody in the account.

AWS: service and resource control policies deny what IAM allows. IAM's simulator says so. The emulator has no organization.
"""

import pathlib
import re
from typing import Any

from ministack.core import iam_evaluator
from ministack.core.responses import get_account_id
from ministack.services import iam

POLICY = pathlib.Path("organization-policy")


def install() -> None:
    """Lets the simulator apply the policy."""
    simulate = iam._IAM_HANDLERS["SimulatePrincipalPolicy"]

    def with_organization(parameters: dict[str, Any]) -> tuple[int, dict[str, str], bytes]:
        def judged(result: re.Match[str]) -> str:
            if not denial(iam._p(parameters, "PolicySourceArn"), result[2], iam._p(parameters, "ResourceArns.member.1") or "*", "", {}):
                return result[0]
            detail = "<OrganizationsDecisionDetail><AllowedByOrganizations>false</AllowedByOrganizations></OrganizationsDecisionDetail>"
            return f"{result[1]}<EvalDecision>explicitDeny</EvalDecision>{detail}"

        status, headers, body = simulate(parameters)
        return status, headers, re.sub(r"(<EvalActionName>([^<]+)<.*?)<EvalDecision>\w+</EvalDecision>", judged, body.decode()).encode()

    iam._IAM_HANDLERS["SimulatePrincipalPolicy"] = with_organization


def denial(caller: str, action: str, resource: str, region: str, keys: dict[str, Any]) -> iam_evaluator.EvalResult | None:
    """The result of a statement that denies the request, if the sandbox's directory has a policy with one."""
    if not POLICY.exists():
        return None
    context = iam_evaluator.EvalContext(caller, "AssumedRole", get_account_id(), action, resource, region,
                                        service_context={key.lower(): value for key, value in keys.items()})
    result = iam_evaluator.evaluate(context, [iam_evaluator.parse_policy_document(POLICY.read_text())])
    return result if result.decision == "Deny" else None
