"""The command `plangate-install`: without a step, it installs or upgrades."""

import argparse
import pathlib
import sys

from . import destroy, errors, github_app, secret
from .install import __main__ as install
from .install import removal, workspace_removal
from .prove import __main__ as prove
from .try_out import __main__ as try_out

STEPS = {
    "secret": (secret.main, "store a secret of a workspace"),
    "github-app": (github_app.main, "register the GitHub App, or import its private key"),
    "try-out": (try_out.main, "play a sample run"),
    "prove": (prove.main, "try each assumption about AWS with a trial, and remove it"),
    "remove-workspace": (workspace_removal.main, "remove the roles of a deleted workspace; its state, key and audit stay"),
    "uninstall": (removal.main, "remove a trial with all its data"),
    "destroy": (destroy.main, "delete the stacks; state, audit and keys stay"),
}


def main() -> None:
    """The first argument can name a step."""
    if len(sys.argv) > 1 and sys.argv[1] in STEPS:
        name = sys.argv.pop(1)
        run, description = STEPS[name]
        parser = argparse.ArgumentParser(prog=f"plangate-install {name}", description=description)
    else:
        run = install.main
        steps = "".join(f"\n  {name:<18}{description}" for name, (_, description) in STEPS.items())
        parser = argparse.ArgumentParser(prog="plangate-install", description="Installs plangate, or brings it to the settings and a release.",
                                         epilog=f"further steps, as the first argument:{steps}", formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--settings", type=pathlib.Path, default="deploy.json", metavar="FILE", help="default: deploy.json")
    errors.reported(lambda: run(parser))
