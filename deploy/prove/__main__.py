"""The command line of `plangate-install prove`."""

import argparse
import os
import pathlib
from typing import Any

from ci.install import architecture

from .. import DeployError, dist, errors
from ..account import Account, agreed, say
from ..settings import Settings, are_begun, load, parser_for_make, save
from . import removal, steps, table, trial_settings
from .results import NotHeld
from .trial import SETTINGS, Trial

DEFAULT = pathlib.Path("deploy.json")


def _own_settings(path: pathlib.Path) -> Settings | None:
    """Only the default may be missing."""
    if path == DEFAULT and not path.exists():
        return None
    return None if are_begun(path) else load(path)


def _list() -> None:
    for one in table.TABLE:
        say(f"{one.name:<20}{one.claim}" + (" (on request)" if one.on_request else ""))


def _remove(folder: pathlib.Path, pause: float) -> None:
    settings = load(folder / SETTINGS) if (folder / SETTINGS).is_file() else None
    if not settings or not trial_settings.is_of_a_trial(settings):
        raise DeployError(f"{folder} is not a directory that `plangate-install prove` created")
    account = Account.of(settings.region, pause)
    if settings.parameters["AdministratorRoleArn"].split(":")[4] != account.number:
        raise DeployError(f"the trial installation `{settings.stack}` is not in the account {account.number}: sign in to the account in which it was created")
    try:
        is_gone = removal.remove(Trial(account, folder, settings.stack))
    except NotHeld as error:
        raise DeployError(f"{error}. Run the command again") from None
    if not is_gone:
        raise DeployError("the audit archive is locked for one day after its last event. Everything else is deleted. Run the command again tomorrow")


def main(parser: argparse.ArgumentParser) -> None:
    """`parser` has the argument `settings`."""
    names: dict[str, Any] = {"nargs": "+", "default": [], "choices": table.NAMES, "metavar": "NAME"}
    parser.add_argument("--release", help="the URL or directory of a release, or a checkout to build (default: `release` in the settings file)")
    parser.add_argument("--list", action="store_true", help="list the assumptions without testing them")
    parser.add_argument("--only", **names, help="test only these assumptions, and the assumptions that they depend on")
    parser.add_argument("--also", **names, help="also test these optional assumptions: long-apply, identity-token")
    parser.add_argument("--model", nargs="+", default=[], metavar="ARN", help="test Bedrock with this model, or this inference profile and its models")
    parser.add_argument("--yes", action="store_true", help="do not ask for confirmation")
    parser.add_argument("--remove", type=pathlib.Path, metavar="DIRECTORY", help="finish removing the trial installation that has this directory")
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.list:
        _list()
        return
    if arguments.remove:
        _remove(arguments.remove, arguments.pause)
        return

    own = _own_settings(arguments.settings)
    dist.require(arguments.release or (own.release if own else None) or None, architecture())
    account = Account.of(own.region if own else os.environ.get("AWS_REGION"), arguments.pause)
    if not account.region:
        raise DeployError("no AWS region is configured: set AWS_REGION")
    name = trial_settings.new_name()
    settings = trial_settings.make(account, own, name, arguments.model)
    chosen = table.chosen(arguments.only, arguments.also + (["bedrock"] if arguments.model else []))
    steps.announce(account, name, chosen)
    if not (arguments.yes or agreed("\nStart the trial?", "yes")):
        raise DeployError("nothing was created")
    trial = Trial(account, pathlib.Path(name).absolute(), name, arguments.release, arguments.model)
    trial.folder.mkdir()
    save(settings, trial.path)
    steps.prove(trial, chosen)


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.prove")))
