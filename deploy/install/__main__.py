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
    parser.add_argument("--release", help="the URL or directory of a release, or a checkout to build (default: `release` in the settings file)")
    parser.add_argument("--yes", action="store_true", help="do not ask for confirmation; keeps the record format, so that you can still downgrade")
    parser.add_argument("--raise-format", action="store_true", help="upgrade the format of stored records without asking; afterwards you cannot downgrade")
    parser.add_argument("--unchecked", action="store_true", help="skip the preflight checks, and install despite problems in the settings file")
    parser.add_argument("--retire-runners", action="store_true", help="disallow earlier runner images; runs in progress that use them fail")
    parser.add_argument("--without-sample", action="store_true", help=argparse.SUPPRESS)  # for `prove`, which plays its own runs
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    WORK.mkdir(parents=True, exist_ok=True)
    try:  # until the process ends: the release and the command line there are those of one installation
        fcntl.flock(os.open(WORK, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise DeployError("another `plangate-install` is running in this directory: wait for it to finish") from None
    if not arguments.settings.exists() or are_begun(arguments.settings):
        dist.require(arguments.release, processors.of_release(arguments.release))
        processors.require_command_line(arguments.release)
        answers = Answers(arguments.settings)
        begun = read(arguments.settings) if arguments.settings.exists() else {}
        save(questions.settings(answers.ask, begun), arguments.settings)
        answers.forget()
        say(f"\nwrote {arguments.settings}. Keep this file: it contains no secrets, and every upgrade needs it")
    settings = load(arguments.settings)
    options = Options(arguments.settings, arguments.release, arguments.yes, arguments.raise_format, arguments.unchecked, arguments.retire_runners,
                      sample=not arguments.without_sample)
    install(Account.of(settings.region, arguments.pause), settings, options)


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.install")))
