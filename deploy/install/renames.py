"""Recognizes a workspace under its new name in the settings, so that it keeps its id and its state.

The settings give IAM permissions to a name, and a team can rename its own workspace through the API. So a document's name alone never decides.
"""

import dataclasses

from .. import DeployError, readers, workspace_fields
from ..account import say
from ..journal import Journal
from ..settings import Settings
from .answers import NONE
from .workspaces import Workspace, recorded

# The journal's entry with the names that the settings had last time.
LISTED = "listed-workspaces"
SAMPLE_WORKSPACE = "try-out"


def apply(settings: Settings, journal: Journal, workspaces: list[Workspace], asks: bool, only: str | None = None) -> list[Workspace]:
    """Returns the workspaces, with each renamed one in place of the new one. `only` is the one name to consider. An answer becomes `renamed_from`."""
    own = [each for each in workspaces if each.name != SAMPLE_WORKSPACE and "profile" not in each.document]
    absent = {each.name: each for each in own if each.has_stack and each.document and each.name not in settings.workspaces}
    listed = [each for each in own if each.name in settings.workspaces and only in (None, each.name)]
    new = {each.name: each for each in listed if not each.has_stack}
    renamed: dict[str, Workspace] = {}

    def rename(former: str, name: str) -> None:
        settings.workspaces[name]["renamed_from"] = former
        renamed[name] = dataclasses.replace(absent.pop(former), name=name, told=settings.workspace(name))
        del new[name]

    for each in listed:
        if former := _stated(each, absent, own):
            rename(former, each.name)
    for each in list(absent.values()):
        if (name := each.spec["name"]) in new and _has_same_entry(settings, journal, each, new[name], workspaces):
            rename(each.name, name)
    for former in [name for name in absent if new and name in journal.entries.get(LISTED, absent)]:
        if new and (name := _answer(former, list(new), asks)):
            rename(former, name)

    by_id = {each.identity: each for each in renamed.values()}
    result = [by_id.get(each.identity, each) for each in workspaces if each.identity or each.name not in renamed]
    _require_free_names([*new, *renamed], result)
    return sorted(result, key=lambda each: each.name)


def remember(settings: Settings, journal: Journal) -> None:
    """After this, only a name that is in the settings now can leave them."""
    journal.write({LISTED: sorted(settings.workspaces)})


def _stated(workspace: Workspace, absent: dict[str, Workspace], workspaces: list[Workspace]) -> str | None:
    """The name that `renamed_from` takes over. The line can stay in the file afterwards, and in that of a new installation."""
    name, former = workspace.name, workspace.told.get("renamed_from")
    if workspace.has_stack and former in absent:
        raise DeployError(f"nothing was changed: `{former}` cannot be renamed to `{name}`, because both workspaces exist. If `{name}` was created by mistake, "
                          "remove it first (docs/operate/removal.md#remove-a-workspace). Otherwise remove `renamed_from`")
    if workspace.has_stack or former is None:
        return None
    if former not in absent and any(each.has_stack for each in workspaces):
        raise DeployError(f"nothing was changed: `renamed_from` of `{name}` must be a workspace that has left the settings file "
                          f"({', '.join(absent) or 'there is none'}). For a new workspace, remove it")
    return former if former in absent else None


def _has_same_entry(settings: Settings, journal: Journal, old: Workspace, new: Workspace, workspaces: list[Workspace]) -> bool:
    """Whether only the key has changed in the settings, so that the workspace gains nothing by it."""
    ids = {each.spec.get("name", ""): each.identity for each in workspaces} | {each.name: each.identity for each in workspaces if each.identity}
    told = readers.with_ids(workspace_fields.with_id(new.told, old.identity), ids)
    has_parameters = told.get("parameters", {}).items() <= old.told["parameters"].items()
    # `plangate-install secret` adds to `secrets` between installations, and they can only be the workspace's own.
    ignored: dict[str, None] = {"secrets": None}
    return has_parameters and recorded(settings, Workspace(new.name, told)) | ignored == journal.entries.get(old.identity, {}) | ignored


def _answer(former: str, new: list[str], asks: bool) -> str | None:
    say(f"{'' if asks else 'warning: '}`{former}` has left the settings file, and {', '.join(f'`{name}`' for name in new)} "
        f"{'is' if len(new) == 1 else 'are'} new. A new workspace has an empty state, so its plan creates everything again.")
    if not asks:
        say(f'  To rename `{former}` instead, add "renamed_from": "{former}" to its new entry (docs/guides/workspaces.md#rename-a-workspace)')
        return None
    while (answer := input(f"New name of `{former}`, or none if it was not renamed: ").strip()) not in new:
        if answer.lower() in NONE:
            return None
        say(f"  enter {', '.join(new)} or none")
    return answer


def _require_free_names(names: list[str], workspaces: list[Workspace]) -> None:
    """The API would refuse the name only after a stack has been deployed for it."""
    for each in workspaces:
        if each.document and (name := each.spec["name"]) in names and name != each.name:
            raise DeployError(f"nothing was changed: the workspace `{each.name}` ({each.identity}) is now called `{name}`. If the entry `{name}` in the "
                              f'settings file means that workspace, add "renamed_from": "{each.name}" to it. Otherwise choose another name')
