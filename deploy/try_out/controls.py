"""The control that the sample run relaxes. The audit evidence lists it as an open exception until it is restored."""

import json
from typing import Any

from ..onboard import Administrator


def is_relaxed(document: dict[str, Any]) -> bool:
    """Whether one person can propose and approve in the workspace."""
    return document.get("spec", {}).get("distinct_approver") is False


def restore(administrator: Administrator, identity: str) -> None:
    """Requires a second person again. A stricter setting needs no second administrator."""
    document = administrator.ask("workspace", "get", identity)["document"]
    if is_relaxed(document):
        administrator.ask("workspace", "put", "-", stdin=json.dumps({**document, "spec": {**document["spec"], "distinct_approver": True}}))
