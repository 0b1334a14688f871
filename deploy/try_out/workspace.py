"""The installer's step for workspaces, for that of the sample run alone. It changes nothing but the roles in a document that exists."""

import pathlib
from typing import Any

from .. import DeployError, changes, control_planes
from ..account import Account, say
from ..install.installation import Installation, confirm
from ..install.workspaces import Workspace
from ..journal import Journal
from ..onboard import complete, document
from ..release import Release
from ..settings import Settings


def take_in(account: Account, settings: Settings, release: Release, name: str, program: pathlib.Path | str, api: str | None = None,
            yes: bool = False, is_quiet: bool = False) -> tuple[str, dict[str, str], dict[str, Any]]:
    """Makes the stack and the document of a workspace. Returns its id, the outputs of the stack, and the document that follows from the settings."""
    complete(account, settings)
    one = Installation(account, settings, release, [], Journal(account, settings.stack), pathlib.Path(), only=name, program=program, api=api,
                       is_quiet=is_quiet)
    one.find_workspaces(asks=False)
    workspace = _the_one(name, one.chosen)
    workspace.identity = workspace.identity or one.administrator().ask("workspace", "new-id")["id"]

    one.planes = control_planes.find(account, settings.stack)
    change_set = one.prepare(workspace, one.stack())
    if not is_quiet:
        say(f"the workspace `{name}` is {workspace.identity}" + (", and already has a stack" if workspace.has_stack else ""))
        say(f"\n{'This creates' if change_set.creates else 'This changes'} the stack `{change_set.stack}`:")
        say("\n".join(changes.show(change_set)))
    try:
        confirm(yes or not change_set.pending)
        one.all_workspaces()
    finally:
        one.discard_change_sets()
    return workspace.identity, workspace.outputs, document(workspace.identity, name, workspace.told, workspace.outputs, account.region)


def _the_one(name: str, named: list[Workspace]) -> Workspace:
    if not named:
        raise DeployError(f"plangate already has a workspace `{name}`, whose stack the installer did not create: choose another name")
    if len(named) > 1:
        raise DeployError(f"more than one stack belongs to a workspace named `{name}`: {', '.join(sorted(each.identity for each in named))}. Delete the "
                          "stacks that are not in use")
    return named[0]
