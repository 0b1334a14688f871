"""`reads` and `output_readers` of a workspace. The settings can use names, because a workspace has no id until its stack is made."""

import re
from typing import Any


def names(told: dict[str, Any]) -> list[str]:
    """The workspaces that these settings of a workspace name otherwise than by their ids."""
    named = [*(each["workspace"] for each in told.get("reads", [])), *told.get("output_readers", [])]
    return [each for each in named if not re.fullmatch("ws-[0-9a-hjkmnp-tv-z]{16}", each)]


def with_ids(told: dict[str, Any], ids: dict[str, str]) -> dict[str, Any]:
    """The same settings with ids in place of the names that have one."""
    known = {name: ids[name] for name in names(told) if ids.get(name)}
    found = {"reads": [{**each, "workspace": known.get(each["workspace"], each["workspace"])} for each in told.get("reads", [])],
             "output_readers": [known.get(each, each) for each in told.get("output_readers", [])]}
    return told | {field: value for field, value in found.items() if field in told}
