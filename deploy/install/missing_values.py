"""The variables without a value, for which the first plan of a workspace would fail."""

import contextlib
import pathlib
import re
from collections.abc import Iterator
from typing import Any

from .. import errors
from ..account import Account
from .checkout import printable
from .to_do import ToDo, with_settings
from .workspaces import Workspace

MAX_FILTER_VALUES = 50


def undeclared(report: dict[str, Any], top: pathlib.Path, workspaces: list[Workspace]) -> list[tuple[str, str]]:
    """Each workspace and variable that neither the repository nor the workspace sets. `report` is that of `plangate repo check`, which reads only the first."""
    unset = {root["folder"]: {name for obstacle in root["obstacles"] for name in obstacle.get("variables", [])} for root in report.get("roots", [])}
    by_alias = {alias: each for each in workspaces if each.document for alias in (each.name, each.identity)}
    found = []
    for folder in report.get("folders", []):
        for assignment in folder["workspaces"]:
            if workspace := by_alias.get(assignment["workspace"]):
                given = _given(workspace.spec, top / folder["folder"]) | _given(assignment, top / folder["folder"])
                found += [(workspace.name, name) for name in sorted(unset.get(folder["folder"], set()) - given)]
    return found


def _given(settings: dict[str, Any], folder: pathlib.Path) -> set[str]:
    """The variables that the settings of a workspace, or its entry in `plangate.yaml`, give a value."""
    names = {*(settings.get("variables") or {}), *(each["variable"] for each in settings.get("secrets") or [])}
    names |= {name.removeprefix("TF_VAR_") for name in settings.get("env", {}) if name.startswith("TF_VAR_")}
    for file in settings.get("var_files") or []:
        with contextlib.suppress(OSError):
            names |= set(re.findall(r'(?:^|[{,])\s*"?([\w-]+)"?\s*[=:]', (folder / file).read_text(errors="replace"), re.MULTILINE))
    return names


def unstored(account: Account, workspaces: list[Workspace]) -> list[tuple[str, str]]:
    """Each workspace and secret variable whose parameter does not exist."""
    secrets = [(workspace.name, secret) for workspace in workspaces for secret in workspace.document.get("spec", {}).get("secrets", [])]
    names, stored = sorted({secret["parameter"] for _, secret in secrets}), set[str]()
    try:
        for start in range(0, len(names), MAX_FILTER_VALUES):
            filters = [{"Key": "Name", "Option": "Equals", "Values": names[start:start + MAX_FILTER_VALUES]}]
            pages = account.client("ssm").get_paginator("describe_parameters").paginate(ParameterFilters=filters)
            stored |= {each["Name"] for page in pages for each in page["Parameters"]}
    except errors.AWS:  # a plan names them too
        return []
    return [(workspace, secret["variable"]) for workspace, secret in secrets if secret["parameter"] not in stored]


def to_do(path: pathlib.Path, missing: list[tuple[str, str]]) -> Iterator[ToDo]:
    """The commands for these workspaces and variables. `path` is that of the settings."""
    if missing:
        yield ToDo("store-secrets", "Store the variables without which plans fail. If one is not a secret, set it in the workspace's `variables` instead",
                   tuple(with_settings("plangate-install secret", path, *map(printable, each)) for each in dict.fromkeys(missing)))
