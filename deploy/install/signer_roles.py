"""The permission with which people who sign approvals can revoke them."""

import contextlib
import json
import shlex

from .. import errors
from ..account import Account
from ..settings import Settings
from . import roles
from .approval_places import Access
from .to_do import ToDo

POLICY = "revoke-approvals"


def provide(account: Account, settings: Settings, access: Access) -> list[ToDo]:
    """Gives it to the signers' roles that the installer has created, and takes it from former signers. Other roles are not ours to change."""
    arn = access.stack.get("SignerPolicyArn")
    if not arn or not access.signers:
        return []
    signers = set[str]().union(*access.signers.values())
    wanted = {each["role"] for person in signers for each in access.accounts(person, "iam") if each["account"] == account.number}

    for role in {person["role"] for person in settings.people.values() if "user" in person} - wanted:
        with contextlib.suppress(*errors.AWS):  # most have never had it
            account.client("iam").delete_role_policy(RoleName=role, PolicyName=POLICY)
    commands = tuple(f"aws iam attach-role-policy --role-name {shlex.quote(role)} --policy-arn {arn}"
                     for role in sorted(wanted) if not _permit(account, settings, role, arn))
    text = "Allow signers to revoke their approvals. For IAM Identity Center, add the policy to their permission set instead"
    return [ToDo("permit-revocations", text, commands)] if commands else []


def _permit(account: Account, settings: Settings, role: str, arn: str) -> bool:
    """Returns whether the role has the policy now."""
    iam = account.client("iam")
    with contextlib.suppress(*errors.AWS):  # the installation is done, and the advice is right without it
        if not roles.is_ours(account, settings, role):
            return any(each["PolicyArn"] == arn for each in iam.list_attached_role_policies(RoleName=role)["AttachedPolicies"])
        # A copy, so that the role and the stack can each be deleted without the other.
        version = iam.get_policy_version(PolicyArn=arn, VersionId=iam.get_policy(PolicyArn=arn)["Policy"]["DefaultVersionId"])
        iam.put_role_policy(RoleName=role, PolicyName=POLICY, PolicyDocument=json.dumps(version["PolicyVersion"]["Document"]))
        return True
    return False
