"""Roles with a path, such as those of IAM Identity Center.

AWS: `SimulatePrincipalPolicy` evaluates the policies of such a role. The emulator: it takes the path for a part of the name, and finds no policy.
"""

from ministack.core import iam_evaluator


def install() -> None:
    """Looks a role up without its path."""
    gather = iam_evaluator._gather_role_policies
    iam_evaluator._gather_role_policies = lambda name, account: gather(name.rpartition("/")[2], account)
