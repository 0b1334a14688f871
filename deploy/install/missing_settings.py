"""The settings that plans need according to `plangate repo check`, and that are not set."""

from typing import Any

from ..settings import Settings
from .progress import some_of
from .to_do import ToDo
from .workspaces import Workspace

# Those of the whole installation. Any other capitalized setting is a parameter of a workspace.
OF_INSTALLATION = {"SecurityGroups"}


def to_do(report: dict[str, Any], settings: Settings, workspaces: list[Workspace]) -> list[ToDo]:
    """One entry for each piece of advice. `report` is that of `plangate repo check`."""
    needs = {root["folder"]: [each for each in root["obstacles"] if each.get("setting")] for root in report.get("roots", [])}
    by_alias = {alias: each for each in workspaces if each.document for alias in (each.name, each.identity)}
    lacking: dict[str, dict[str, None]] = {}
    for folder in report.get("folders", []):
        for assignment in folder["workspaces"]:
            workspace = by_alias.get(assignment["workspace"])
            for need in needs.get(folder["folder"], []):
                if workspace and not _is_set(need["setting"], settings, workspace):
                    lacking.setdefault(need["message"], {})[workspace.name] = None
    return [ToDo("allow-plans", f"In {some_of(list(names))}, {message}") for message, names in lacking.items()]


def _is_set(setting: str, settings: Settings, workspace: Workspace) -> bool:
    """Whether somebody has set it. Only a plan shows that it is enough."""
    if setting in OF_INSTALLATION:
        return bool(settings.parameters.get(setting))
    if setting[0].isupper():
        values = workspace.told.get("parameters", {}).get(setting, "").split(",")
        return any(each.strip() and not each.strip().endswith(":policy/ReadOnlyAccess") for each in values)
    value: Any = workspace.spec
    for name in setting.split("."):
        value = (value or {}).get(name)
    return bool(value)
