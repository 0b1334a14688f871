"""The command line of `plangate-install`."""

import argparse
import contextlib
import fcntl
import json
import os
import sys
from collections.abc import Iterator
from typing import Any

from .. import DeployError, dist, errors
from ..account import Account, say
from ..places import WORK
from ..settings import are_begun, load, parse, parser_for_make, read, save
from . import checkout, processors, questions, report, repositories, workspaces
from .answers import Answers
from .new_root import request
from .new_root import steps as new_root
from .steps import Options, install


def main(parser: argparse.ArgumentParser) -> None:
    """Asks for the settings if there are none, and installs."""
    parser.add_argument("--release", help="the URL or directory of a release, or a checkout to build (default: `release` in the settings file)")
    parser.add_argument("--yes", action="store_true", help="do not ask for confirmation, also not before an upgrade")
    parser.add_argument("--unchecked", action="store_true", help="skip the preflight checks, and install despite problems in the settings file")
    parser.add_argument("--retire-runners", action="store_true", help="disallow earlier runner images; runs in progress that use them fail")
    parser.add_argument("--json", action="store_true", help="print who can approve and what is left to do as JSON, and everything else on standard error")
    request.add_arguments(parser)
    parser.add_argument("--without-sample", action="store_true", help=argparse.SUPPRESS)  # for `prove`, which plays its own runs
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    _lock_folder()
    with _output_on_stderr() if arguments.json else contextlib.nullcontext(), report.written():
        result = _install(arguments)
    if arguments.json:
        print(json.dumps(result, indent=2))


@contextlib.contextmanager
def _output_on_stderr() -> Iterator[None]:
    """Also that of the programs which the installer starts."""
    sys.stdout.flush()
    original = os.dup(1)
    os.dup2(2, 1)
    try:
        with contextlib.redirect_stdout(sys.stderr):
            yield
    finally:
        os.dup2(original, 1)
        os.close(original)


def _lock_folder() -> None:
    WORK.mkdir(parents=True, exist_ok=True)
    try:  # until the process ends: the release and the command line there are those of one installation
        fcntl.flock(os.open(WORK, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise DeployError("another `plangate-install` is running in this directory: wait for it to finish") from None


def _install(arguments: argparse.Namespace) -> dict[str, Any]:
    if requested := request.parse(arguments):
        return new_root.install(Account.of(load(arguments.settings).region, arguments.pause), arguments.settings, requested, arguments.yes)
    if not arguments.settings.exists() or are_begun(arguments.settings):
        _write_settings(arguments)
    else:
        _add_workspaces(arguments)
        _offer_tools(arguments)
    settings = load(arguments.settings)
    report.about["region"] = settings.region
    options = Options(arguments.settings, arguments.release, arguments.yes, arguments.unchecked, arguments.retire_runners, sample=not arguments.without_sample)
    return install(Account.of(settings.region, arguments.pause), settings, options)


def _write_settings(arguments: argparse.Namespace) -> None:
    """Asks for the first settings."""
    processor = processors.of_release(arguments.release)
    dist.require(arguments.release, processor)
    processors.require_command_line(arguments.release)
    if here := checkout.find() if sys.stdin.isatty() else None:
        dist.provide_program(arguments.release, processor)

    answers = Answers(arguments.settings)
    begun = read(arguments.settings) if arguments.settings.exists() else {}
    save(questions.settings(answers.ask, begun, here), arguments.settings)
    answers.forget()
    say(f"\nwrote {arguments.settings}. Keep this file: it contains no secrets, and every upgrade needs it")


def _add_workspaces(arguments: argparse.Namespace) -> None:
    """Adds the root modules of the checkout, if its repository is new in the settings and has no workspace. Unasked, states mean side-by-side mode."""
    settings = load(arguments.settings)
    listed = workspaces.of_settings(settings)
    new = [name.lower() for name, entry in settings.repositories.items() if not entry and not repositories.workspaces_of(name, listed)]
    here = checkout.find(settings.repositories) if new else None
    if not here or here.repository.lower() not in new:
        return
    _provide_program(arguments.release or settings.release or None)

    written, answers = read(arguments.settings), Answers(arguments.settings)
    if sys.stdin.isatty() and not arguments.yes:
        written = questions.repository(answers.ask, here, written)
        answers.forget()
    else:
        written = here.add_workspaces(written, "beside" if checkout.has_s3_states(here.root_modules(written)) else "yes")
    if written is None:
        raise DeployError(f"nothing was changed. Remove {here.repository} from `repositories` in {arguments.settings}, or give it a workspace")
    save(parse(written, str(arguments.settings)), arguments.settings)


def _offer_tools(arguments: argparse.Namespace) -> None:
    """Asks for the tools image, if a root module of the checkout runs a program and the settings leave that open."""
    settings = load(arguments.settings)
    is_open = sys.stdin.isatty() and not arguments.yes and not {"tools", "base", "programs"} & settings.image.keys()
    here = checkout.find(settings.repositories) if is_open else None
    if not here:
        return
    _provide_program(arguments.release or settings.release or None)

    if with_programs := here.with_programs(settings.workspaces):
        written, answers = read(arguments.settings), Answers(arguments.settings)
        written["image"] = written.get("image", {}) | questions.tools(answers.ask, with_programs)
        answers.forget()
        save(parse(written, str(arguments.settings)), arguments.settings)


def _provide_program(source: str | None) -> None:
    dist.require(source, processors.of_release(source))
    dist.provide_program(source, processors.of_release(source))


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.install")))
