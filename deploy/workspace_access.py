"""The permissions of a workspace's roles, and who may use its break-glass role: what the installer offers and warns about."""

import re

PRINCIPALS, PERMISSION_SET = "BreakGlassPrincipalArns", "BreakGlassPermissionSet"
# AWS managed policies with such a name allow changes.
WRITES = re.compile("full_?access|administrator|power_?user|write|datascientist", re.IGNORECASE)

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


def decides_break_glass(parameters: dict[str, str]) -> bool:
    """Whether the parameters of a workspace say who has break-glass access. An empty value is the decision to have none."""
    return PRINCIPALS in parameters or PERMISSION_SET in parameters
