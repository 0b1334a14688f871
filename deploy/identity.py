"""Who runs the installer, and the policies that name somebody."""

import json
from typing import Any

from . import DeployError
from .account import Account


def deployer(account: Account) -> str:
    """The caller as a trust policy names it."""
    kind, _, rest = account.caller["Arn"].split(":", 5)[5].partition("/")
    if kind == "root":
        raise DeployError("the root user cannot assume roles: sign in with a role or an IAM user (docs/reference/installer.md#permissions)")
    return str(account.client("iam").get_role(RoleName=rest.split("/")[0])["Role"]["Arn"] if kind == "assumed-role" else account.caller["Arn"])


def allow(**statement: Any) -> str:
    """A policy with this one statement."""
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})
