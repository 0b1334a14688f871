"""`make onboard NAME=payments`: the installer's step for workspaces, for one of them.

Unlike `plangate-install`, it asks for break-glass access, and changes nothing but the name and the roles in a document that exists.
"""

import argparse
import os
import pathlib
import sys
from typing import Any

from .. import DeployError, changes, control_planes, dist, errors, readers, workspace_access
from ..account import Account, say
from ..journal import Journal
from ..onboard import complete, document
from ..package import OUT
from ..release import Release
from ..settings import Settings, load, parser_for_make, save
from .installation import Installation, confirm
from .workspaces import Workspace


def take_in(account: Account, settings: Settings, release: Release, name: str, program: pathlib.Path | str, api: str | None = None,
            yes: bool = False, is_quiet: bool = False) -> tuple[str, dict[str, str], dict[str, Any]]:
    """Makes the stack and the document of a workspace. Returns its id, the outputs of the stack, and the document that follows from the settings."""
    settings.workspace(name)
    complete(account, settings)
    one = Installation(account, settings, release, [], Journal(account, settings.stack), pathlib.Path(), only=name, program=program, api=api,
                       is_quiet=is_quiet)
    one.find_workspaces(asks=not yes and sys.stdin.isatty())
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
    if missing := readers.names(named[0].told):
        raise DeployError(f"the workspace `{name}` refers to `{missing[0]}`, which has no stack yet. Use `plangate-install` to create workspaces that refer to "
                          "each other")
    return named[0]


def onboard(account: Account, settings: Settings, release: Release, name: str, program: pathlib.Path | str, api: str | None = None, yes: bool = False,
            path: pathlib.Path | None = None) -> None:
    """The whole command. An answer is saved in the settings at `path`."""
    complete(account, settings)
    answered = workspace_access.ask(account, settings, name, questions=not yes)
    if path and answered != settings:
        save(answered, path)
        say(f"saved the answer in {path}")

    *_, written = take_in(account, answered, release, name, program, api, yes)
    for secret in written["spec"]["secrets"]:
        say(f"  to set the value of `{secret['variable']}`: make secret NAME={name} VARIABLE={secret['variable']}")
    say("  to allow people to propose and approve: plangate principal put, plangate grant put")


def main(parser: argparse.ArgumentParser) -> None:
    """The command line. `parser` has the argument `settings`."""
    parser.add_argument("name", help="the workspace's name in the settings file")
    parser.add_argument("--release", type=pathlib.Path, default=OUT, help="the release directory")
    parser.add_argument("--program", type=pathlib.Path, help="the path of the `plangate` CLI (default: the binary of the release)")
    parser.add_argument("--api", default=os.environ.get("PLANGATE_API"), help="the URL of plangate's API (default: PLANGATE_API, or the stack's output ApiUrl)")
    parser.add_argument("--yes", action="store_true", help="apply the change set without asking for confirmation")
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()

    settings, release = load(arguments.settings), Release.load(arguments.release)
    program = arguments.program or dist.program(release)
    onboard(Account.of(settings.region, arguments.pause), settings, release, arguments.name, program, arguments.api, arguments.yes, arguments.settings)


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.onboard")))
