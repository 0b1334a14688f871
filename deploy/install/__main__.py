"""The command line of `plangate-install`."""

import argparse
import fcntl
import os

from .. import DeployError, dist, errors
from ..account import Account, say
from ..places import WORK
from ..settings import are_begun, load, parser_for_make, read, save
from . import processors, questions
from .answers import Answers
from .steps import Options, install


def main(parser: argparse.ArgumentParser) -> None:
    """Asks for the settings if there are none, and installs."""
    parser.add_argument("--release", help="the address or folder of a release, or a checkout to build; default: that of the settings")
    parser.add_argument("--yes", action="store_true", help="do not ask; the way back to the release before stays open")
    parser.add_argument("--raise-format", action="store_true", help="close the way back without asking")
    parser.add_argument("--unchecked", action="store_true", help="install even if the checks find a problem")
    parser.add_argument("--retire-runners", action="store_true", help="allow no earlier image of the runner, so runs in flight fail")
    parser.add_argument("--without-sample", action="store_true", help=argparse.SUPPRESS)  # for `prove`, which plays its own runs
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    WORK.mkdir(parents=True, exist_ok=True)
    try:  # until the process ends: the release and the command line there are those of one installation
        fcntl.flock(os.open(WORK, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise DeployError("another installation runs in this folder: wait for it") from None
    if not arguments.settings.exists() or are_begun(arguments.settings):
        dist.require(arguments.release, processors.of_release(arguments.release))
        processors.require_command_line(arguments.release)
        answers = Answers(arguments.settings)
        begun = read(arguments.settings) if arguments.settings.exists() else {}
        save(questions.settings(answers.ask, begun), arguments.settings)
        answers.forget()
        say(f"\nwrote {arguments.settings}. Keep it: it has no secrets, and each upgrade needs it")
    settings = load(arguments.settings)
    options = Options(arguments.settings, arguments.release, arguments.yes, arguments.raise_format, arguments.unchecked, arguments.retire_runners,
                      sample=not arguments.without_sample)
    install(Account.of(settings.region, arguments.pause), settings, options)


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.install")))
