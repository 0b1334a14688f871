"""`make deploy`: the installer's step for the control plane alone, with a release that is built and the image that the settings name.

Unlike `plangate-install`, a second deployment of a release raises the record format, also with --yes.
"""

import argparse
import pathlib
import sys

from .. import DeployError, changes, errors, gate, record_format
from ..account import Account, say
from ..journal import Journal
from ..package import OUT
from ..preflight import checks, uploads
from ..release import Release
from ..settings import Settings, load, parser_for_make
from .installation import Installation, confirm


def deploy(account: Account, settings: Settings, release: Release, yes: bool = False, retire: bool = False, anyway: bool = False,
           keep_format: bool = False) -> dict[str, str]:
    """Returns the outputs of the stack."""
    one = Installation(account, settings, release, [], Journal(account, settings.stack), pathlib.Path(), retire_runners=retire, spares_runs=True, anyway=anyway)
    before = changes.parameters(changes.describe(one.cloudformation, settings.stack) or {})
    say(f"plangate {release.told}, release {release.digest[:16]}, for {release.manifest['architecture']}")
    say(f"into account {account.number}, {account.region}, as {account.caller['Arn']}")
    if before and not anyway:
        record_format.require_readable(before, release)
    if before and not (yes or keep_format) and sys.stdin.isatty():
        keep_format = not record_format.is_raise_wanted(before, release)

    change_set = one.change_set({}, keep_format)
    say(f"\n{'This creates' if change_set.creates else 'This changes'} the stack `{settings.stack}`:")
    say("\n".join(changes.show(change_set)))
    if warning := record_format.closes(change_set.before, change_set.parameters):
        say(f"\n{warning}")
    try:
        confirm(yes or not change_set.pending)
    except DeployError:
        changes.discard(one.cloudformation, change_set)
        raise

    outputs = gate.carry_out(account, change_set)
    _report(change_set, outputs)
    for next_step in record_format.next_steps(change_set.parameters, release):
        say(f"\n{next_step}")
    return outputs


def _report(change_set: changes.ChangeSet, outputs: dict[str, str]) -> None:
    say(f"\nthe stack `{change_set.stack}` is up to date" + ("" if change_set.pending else "; nothing had to change") + ":")
    for name in ("ApiUrl", "Table", "AuditTable", "ExchangeBucket", "ArchiveBucket", "TaskDefinition"):
        say(f"  {name}: {outputs[name]}")
    if change_set.parameters.get("RunnerImage", "").endswith(":none"):
        say("\nnext: run `make image PUSH=1`, set `parameters.RunnerImage` to the image that it prints, and run `make deploy` again. Until then, no run can "
            "start.")
    else:
        say(f"\nnext: run `make onboard NAME=...` for each workspace. To use the CLI, set PLANGATE_API={outputs['ApiUrl']}")


def main(parser: argparse.ArgumentParser) -> None:
    """The command line. `parser` has the argument `settings`."""
    parser.add_argument("--release", type=pathlib.Path, default=OUT, help="the release directory")
    parser.add_argument("--yes", action="store_true", help="apply the change set without asking for confirmation")
    parser.add_argument("--retire-runners", action="store_true",
                        help="disallow earlier task definitions of the runner (docs/operate/key-rotation.md)")
    parser.add_argument("--anyway", action="store_true", help="apply the update even if it breaks runs in progress")
    parser.add_argument("--keep-format", action="store_true", help="do not raise RecordFormat, so that you can still downgrade to the previous release")
    parser.add_argument("--unchecked", action="store_true", help="skip the preflight checks")
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()

    settings, release = load(arguments.settings), Release.load(arguments.release)
    account = Account.of(settings.region, arguments.pause)
    if not arguments.unchecked:
        checks.require(account, settings, release.folder / "gate.yaml", release.folder / "run.asl.json", architecture=release.manifest["architecture"])
        if not changes.describe(account.client("cloudformation"), settings.stack):
            uploads.require(account, settings.stack)
    deploy(account, settings, release, arguments.yes, arguments.retire_runners, arguments.anyway, arguments.keep_format)


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.gate")))
