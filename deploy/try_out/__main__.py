"""Applies and destroys a harmless sample in a workspace of its own, and reports which parts of the deployment work: `plangate-install try-out`.

    python -m deploy.try_out SETTINGS [--channel CHANNEL] [--yes]
"""

import argparse
import os
import pathlib

from .. import dist, errors
from ..account import Account
from ..package import OUT
from ..release import Release
from ..settings import load, parser_for_make
from .steps import try_out


def main(parser: argparse.ArgumentParser) -> None:
    """The command line. `parser` has the argument `settings`."""
    parser.add_argument("--release", type=pathlib.Path, default=OUT, help="the release directory")
    parser.add_argument("--program", type=pathlib.Path, help="the path of the `plangate` CLI (default: the binary of the release)")
    parser.add_argument("--api", default=os.environ.get("PLANGATE_API"), help="the URL of plangate's API (default: PLANGATE_API, or the stack's output ApiUrl)")
    parser.add_argument("--channel", help="the ID of a Slack channel to send the approval request to")
    parser.add_argument("--yes", action="store_true", help="create the workspace's stack without asking")
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    settings, release = load(arguments.settings), Release.load(arguments.release)
    program = arguments.program or dist.program(release)
    try_out(Account.of(settings.region, arguments.pause), settings, release, program, arguments.api, arguments.channel, arguments.yes)


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.try_out")))
