"""The permissions of a workspace's roles, and who may use its break-glass role: what the installer offers, asks and warns about."""

import contextlib
import dataclasses
import re
import sys

from . import errors
from .account import Account, say
from .settings import Settings

PRINCIPALS, PERMISSION_SET = "BreakGlassPrincipalArns", "BreakGlassPermissionSet"
# AWS managed policies with such a name allow changes.
WRITES = re.compile("full_?access|administrator|power_?user|write|datascientist", re.IGNORECASE)
_ARNS = r"arn:[a-z-]+:iam::\d{12}:(user|role)/[^\s,]+"

# What the sandbox gives a workspace. The installer suggests the policy for a trial.
SUGGESTED_POLICY = "AdministratorAccess"


def aws_policy(partition: str, name: str) -> str:
    """The ARN of a policy that AWS manages."""
    return f"arn:{partition}:iam::aws:policy/{name}"


def role_parameters(partition: str, account: str, apply_policy_arn: str, secrets: list[str]) -> dict[str, str]:
    """The parameters of a workspace's stack. `secrets` are names in Secrets Manager, which can end with `*`."""
    # Secrets Manager ends an ARN with six random characters. A `*` in their place would also match longer names.
    arns = [f"arn:{partition}:secretsmanager:*:{account}:secret:{name}{'' if name.endswith('*') else '-??????'}" for name in secrets]
    policies = {"PlanPolicyArns": aws_policy(partition, "ReadOnlyAccess"), "ApplyPolicyArns": apply_policy_arn}
    return policies | ({"PlanSecretArns": ",".join(arns)} if arns else {})


def reads_all_secrets(parameters: dict[str, str]) -> bool:
    """Whether the plan role is not limited to named secrets."""
    return any(arn.strip() == "*" or arn.strip().endswith(":secret:*") for arn in parameters.get("PlanSecretArns", "").split(","))


def warnings(parameters: dict[str, str]) -> list[str]:
    """What is wrong with the policies of the plan role, as far as their names tell."""
    plan, apply = ({each.strip() for each in parameters.get(name, "").split(",") if each.strip()} for name in ("PlanPolicyArns", "ApplyPolicyArns"))
    found = []
    if plan and plan == apply:
        found.append("PlanPolicyArns and ApplyPolicyArns are the same. Plans run before any approval, so put only read-only policies in PlanPolicyArns")
    found += [f"{arn} in PlanPolicyArns allows changes. Plans run before any approval, so use a read-only policy instead"
              for arn in sorted(plan) if ":iam::aws:policy/" in arn and WRITES.search(arn.rpartition("/")[2])]
    return found


def answered(text: str) -> dict[str, str] | None:
    """The parameter for an answer. Empty for nobody, None if the answer is neither ARNs nor the name of a permission set."""
    arns = [each for each in re.split(r"[\s,]+", text.strip()) if each]
    if not arns:
        return {}
    if all(re.fullmatch(_ARNS, each) for each in arns):
        return {PRINCIPALS: ",".join(arns)}
    return {PERMISSION_SET: arns[0]} if len(arns) == 1 and re.fullmatch(r"[\w+=,.@-]{1,32}", arns[0]) else None


def unknown(account: Account, given: dict[str, str]) -> str | None:
    """What the account lacks of an answer. Other accounts, and what the caller may not list, cannot be checked."""
    def listed(operation: str, field: str) -> list[str]:
        return [each["Arn"] for page in account.client("iam").get_paginator(operation).paginate() for each in page[field]]

    with contextlib.suppress(*errors.AWS):
        if permission_set := given.get(PERMISSION_SET):
            # Identity Center creates this role where a permission set is assigned.
            role = f".*/AWSReservedSSO_{re.escape(permission_set)}_[0-9a-f]{{16}}"
            return None if any(re.fullmatch(role, arn) for arn in listed("list_roles", "Roles")) else f"permission set `{permission_set}`"
        if own := [arn for arn in given.get(PRINCIPALS, "").split(",") if f"::{account.number}:" in arn]:
            known = {*listed("list_users", "Users"), *listed("list_roles", "Roles")}
            return next((arn for arn in own if arn not in known), None)
    return None


def _answer(account: Account) -> dict[str, str]:
    while True:
        given = answered(input("> "))
        if given is None:
            say("Enter either ARNs of IAM users or roles, or the name of one permission set.")
        elif missing := unknown(account, given):
            say(f"The account has no {missing}.")
        else:
            return given


def ask(account: Account, settings: Settings, name: str, questions: bool) -> Settings:
    """Prints the warnings, and asks who may use break-glass if the settings do not say it. Returns the settings with the answer."""
    parameters = settings.workspace(name).get("parameters", {})
    for warning in warnings(parameters):
        say(f"warning: {warning}")
    if parameters.get(PRINCIPALS) or parameters.get(PERMISSION_SET):
        return settings
    given: dict[str, str] = {}
    if questions and sys.stdin.isatty() and not decides_break_glass(parameters):
        say(f"\nWho is allowed to change the infrastructure of `{name}` manually if plangate is unavailable "
            "(docs/operate/break-glass.md)?")
        say("Enter ARNs of IAM users, separated by commas, or the name of a permission set of IAM Identity Center. Leave it empty to allow nobody.")
        given = _answer(account)
    if not given:
        say(f"the workspace `{name}` has no break-glass access: if plangate is unavailable, nobody can apply it manually or read its state. To allow that, set "
            f"{PRINCIPALS} or {PERMISSION_SET} in its `parameters`, and run this command again (docs/operate/break-glass.md)")
        return settings
    own = settings.workspaces[name]
    return dataclasses.replace(settings, workspaces={**settings.workspaces, name: {**own, "parameters": {**own.get("parameters", {}), **given}}})


def decides_break_glass(parameters: dict[str, str]) -> bool:
    """Whether the parameters of a workspace say who has break-glass access. An empty value is the decision to have none."""
    return PRINCIPALS in parameters or PERMISSION_SET in parameters
