"""The roles that the installer creates outside of stacks. Each trusts one identity or one repository, and may call the API."""

import contextlib
import time
from typing import Any

from .. import errors
from ..account import Account
from ..identity import allow
from ..onboard import GATE
from ..settings import Settings

POLICY = "call-plangate"


def find(account: Account, name: str) -> Any:
    """The role, or None."""
    iam = account.client("iam")
    try:
        return iam.get_role(RoleName=name)["Role"]
    except iam.exceptions.NoSuchEntityException:
        return None


def user_arn(account: Account, name: str) -> str | None:
    """The ARN of an IAM user, if it exists."""
    iam = account.client("iam")
    try:
        return str(iam.get_user(UserName=name)["User"]["Arn"])
    except iam.exceptions.NoSuchEntityException:
        return None


def is_ours(account: Account, settings: Settings, name: str) -> bool:
    """Whether the role belongs to this control plane."""
    return {"Key": GATE, "Value": settings.stack} in (find(account, name) or {}).get("Tags", [])


def create(account: Account, settings: Settings, name: str, trusted: str) -> None:
    """It trusts only this ARN. With trust in the account, an apply role with wide rights could assume it."""
    provide(account, settings, name, _trust(trusted))


def provide(account: Account, settings: Settings, name: str, trust: str) -> None:
    """Creates a role with this trust policy, or replaces the trust of one of ours. IAM refuses the name of another role."""
    iam, boundary = account.client("iam"), settings.parameters.get("PermissionsBoundaryArn")
    if is_ours(account, settings, name):
        iam.update_assume_role_policy(RoleName=name, PolicyDocument=trust)
        return
    iam.create_role(RoleName=name, AssumeRolePolicyDocument=trust, Tags=[{"Key": key, "Value": value} for key, value in settings.gate_tags.items()],
                    **({"PermissionsBoundary": boundary} if boundary else {}))


def api_arn(account: Account, api: str) -> str:
    """How the ARNs of an API's routes begin."""
    return f"arn:{account.partition}:execute-api:{account.region}:{account.number}:{api}"


def can_call(account: Account, name: str, api: str) -> bool:
    """False if a role of this account does not exist, or no policy lets it call the API. An explicit denial can depend on what the simulator lacks."""
    with contextlib.suppress(*errors.AWS):  # whoever may not look gets the benefit of the doubt
        if not (role := find(account, name)):
            return False
        result, = account.client("iam").simulate_principal_policy(PolicySourceArn=role["Arn"], ActionNames=["execute-api:Invoke"],
                                                                  ResourceArns=[f"{api_arn(account, api)}/$default/GET/v1/workspaces"])["EvaluationResults"]
        return bool(result["EvalDecision"] != "implicitDeny" or result.get("MissingContextValues"))
    return True


def permit(account: Account, settings: Settings, name: str, api: str) -> None:
    """Lets a role of ours call this API and nothing else."""
    if not is_ours(account, settings, name):
        return
    iam, resource = account.client("iam"), f"{api_arn(account, api)}/*/*/v1/*"
    is_new = POLICY not in iam.list_role_policies(RoleName=name)["PolicyNames"]
    iam.put_role_policy(RoleName=name, PolicyName=POLICY, PolicyDocument=allow(Action="execute-api:Invoke", Resource=resource))
    if is_new:
        time.sleep(3 * account.pause)  # a new policy does not hold everywhere at once


def remove(account: Account, settings: Settings, name: str) -> None:
    """Deletes a role of ours."""
    if not is_ours(account, settings, name):
        return
    iam = account.client("iam")
    for policy in iam.list_role_policies(RoleName=name)["PolicyNames"]:
        iam.delete_role_policy(RoleName=name, PolicyName=policy)
    iam.delete_role(RoleName=name)


def _trust(trusted: str) -> str:
    # A session with a source identity passes it on, and needs the second action for that.
    return allow(Principal={"AWS": trusted}, Action=["sts:AssumeRole", "sts:SetSourceIdentity"])
