"""The first list of the people who can sign approvals of a workspace, from its settings.

Its own people change it later (docs/guides/signed-approvals.md).
"""

import pathlib
import tempfile
from typing import Any

from .account import Account, say


def write_first_list(account: Account, administrator: Any, identity: str, approvers: dict[str, Any]) -> bool:
    """Stores version 1 of the list, unless the workspace has one. `administrator` is the one of `onboard.py`. Returns whether it was stored."""
    name, ssm = f"/plangate/{identity}/approvers/1", account.client("ssm")
    if ssm.get_parameters(Names=[name])["Parameters"]:
        say("the workspace already has an approver list, so `approvers` in the settings file is ignored. Change the list with `plangate approvers` "
            "(docs/guides/signed-approvals.md)")
        return False
    keys = [text for person, several in approvers["people"].items() for key in several for text in ("--add", f"{person}={key}")]
    with tempfile.TemporaryDirectory() as folder:
        administrator.ask("approvers", "change", folder, "--workspace", identity, "--require", str(approvers.get("required", 1)), *keys)
        value = pathlib.Path(folder, "1.json").read_text()
    ssm.put_parameter(Name=name, Type="String", Tier="Intelligent-Tiering", Value=value)
    say(f"the workspace requires signed approvals; these people can sign: {', '.join(sorted(approvers['people']))}")
    return True
