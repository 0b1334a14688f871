"""The command `plangate-install`: without a step, it installs or upgrades."""

import argparse
import pathlib
import sys

from . import calls, destroy, dist, errors, github_app, secret
from .install import __main__ as install
from .install import removal, workspace_removal
from .prove import __main__ as prove
from .try_out import __main__ as try_out

STEPS = {
    "secret": (secret.main, "store a secret variable for one or more workspaces"),
    "github-app": (github_app.main, "register the GitHub App, or import its private key"),
    "try-out": (try_out.main, "test the installation with a sample run"),
    "prove": (prove.main, "test plangate's assumptions about AWS in a temporary installation"),
    "remove-workspace": (workspace_removal.main, "remove a deleted workspace's IAM roles; keeps its state, KMS key and audit log"),
    "uninstall": (removal.main, "delete a trial installation with all its data"),
    "destroy": (destroy.main, "delete the CloudFormation stacks; keeps the state, audit log and KMS keys"),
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
        parser = argparse.ArgumentParser(prog="plangate-install",
                                         description="Installs plangate in an AWS account, or updates it\nto match the settings file and a release.",
                                         epilog=f"other commands, given as the first argument:{steps}", formatter_class=argparse.RawDescriptionHelpFormatter)
        parser.add_argument("--version", action="version", version=f"plangate-install {dist.installer_version()}")
    parser.add_argument("--settings", type=pathlib.Path, default="deploy.json", metavar="FILE", help="the settings file (default: deploy.json)")
    calls.add_option(parser)
    errors.reported(lambda: run(parser))
