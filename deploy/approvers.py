"""The first list of the people who can sign approvals of a workspace, from its settings.

Its own people change it later (docs/guides/signed-approvals.md).
"""

import pathlib
import tempfile
from typing import Any

from .account import Account, say


def _first_version(identity: str) -> str:
    return f"/plangate/{identity}/approvers/1"


def has_list(account: Account, identity: str) -> bool:
    """Whether a workspace has a list."""
    return bool(account.client("ssm").get_parameters(Names=[_first_version(identity)])["Parameters"])


def write_first_list(account: Account, administrator: Any, identity: str, approvers: dict[str, Any]) -> bool:
    """Stores version 1 of the list, unless the workspace has one. `administrator` is the one of `onboard.py`. Returns whether it was stored."""
    if has_list(account, identity):
        say("the workspace already has an approver list, so `approvers` in the settings file is ignored. Change the list with `plangate approvers` "
            "(docs/guides/signed-approvals.md)")
        return False
    keys = [text for person, several in approvers["people"].items() for key in several for text in ("--add", f"{person}={key}")]
    with tempfile.TemporaryDirectory() as folder:
        administrator.ask("approvers", "change", folder, "--workspace", identity, "--require", str(approvers.get("required", 1)), *keys)
        value = pathlib.Path(folder, "1.json").read_text()
    account.client("ssm").put_parameter(Name=_first_version(identity), Type="String", Tier="Intelligent-Tiering", Value=value)
    say(f"the workspace requires signed approvals; these people can sign: {', '.join(sorted(approvers['people']))}")
    return True
