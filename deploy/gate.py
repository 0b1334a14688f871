"""Deploys the control plane, or updates it to another release: `make deploy`.

    python -m deploy.gate SETTINGS [--release FOLDER] [--yes]

Checks the account first (deploy/preflight). Uploads the release under a prefix of its own, makes a change set, shows it, asks, carries it out. Runs in flight go on: the revisions of the
runner that they name stay allowed, and an update that would take something else from under them is refused (docs/operate/upgrade.md).
"""

import argparse
import contextlib
import dataclasses
import pathlib
import sys

from . import DeployError, changes, errors, record_format, release_bucket
from .account import Account, agreed, say
from .in_flight import InFlight
from .onboard import NAME, stacks
from .package import OUT
from .preflight import checks, uploads
from .release import Release
from .settings import Settings, load


@dataclasses.dataclass
class Deployment:
    """One gate, to be brought to one release."""

    account: Account
    settings: Settings
    release: Release
    keep_format: bool = False

    @property
    def bucket(self):
        """The bucket of the releases."""
        return self.account.code_bucket(self.settings.stack)

    def upload(self):
        """Puts the release where CloudFormation reads it; gives how many files were not there yet."""
        bucket, prefix = self.bucket, self.release.prefix
        release_bucket.tag(self.account.client("s3"), bucket, self.settings.gate_tags)
        # The programs for people and for the image are no part of what CloudFormation reads. The manifest is last: with it the release is whole.
        names = [name for name in sorted(self.release.manifest["files"]) if name.endswith((".zip", ".json", ".yaml"))]
        return sum(self.account.upload(bucket, f"{prefix}/{name}", self.release.folder / name) for name in (*names, "manifest.json"))

    def in_flight(self, found):
        """The runs in flight of the gate as it stands; None if it was never complete. Then it has no outputs, no runs and no earlier runner."""
        told = changes.outputs(found) if found else {}
        if not told:
            return None
        return InFlight.find(self.account.client("stepfunctions"), [told["MachinePlanOnlyArn"], told["MachineApplicableArn"]])

    def parameters(self, found, earlier):
        """The parameters of the stack: those of the settings, and the deployment's own; `earlier` are the revisions of the runner to allow still."""
        stands = changes.parameters(found) if found else {}
        nowhere = f"{self.account.number}.dkr.ecr.{self.account.region}.amazonaws.com/{self.settings.repository}:none"
        given = {"RunnerImage": stands.get("RunnerImage") or nowhere, **self.settings.parameters}
        # An earlier release, to which a gate goes back, does not have all parameters.
        template = (self.release.folder / "gate.yaml").read_text()
        if "\n  RunnerEngines:" in template:
            given["RunnerEngines"] = ",".join(f"{engine['name']} {engine['version']}" for engine in self.settings.image.get("engines", []))
        given = {**record_format.parameters(stands, self.release, self.keep_format), **given}
        if "\n  SharedRolePaths:" in template:
            # Workspaces of an earlier release have roles in the shared paths; a new control plane has no such workspace.
            given.setdefault("SharedRolePaths", stands.get("SharedRolePaths", "ENABLED") if stands else "DISABLED")
        if "\n  Console:" in template:
            # An upgrade opens no route that anybody can call.
            given.setdefault("Console", stands.get("Console", "DISABLED") if stands else "ENABLED")
        if "\n  ConsoleErrors:" in template:
            # An upgrade shows no text of a log in a new place.
            given.setdefault("ConsoleErrors", stands.get("ConsoleErrors", "DISABLED") if stands else "ENABLED")
        if "\n  CondenseWidePullRequests:" in template:
            # A branch protection may require the status of a workspace.
            given.setdefault("CondenseWidePullRequests", stands.get("CondenseWidePullRequests", "DISABLED") if stands else "ENABLED")
        if stands.get("SlackBotTokenParameter"):
            # Until release 0.3, its default limited a route that anybody can call.
            given.setdefault("SlackConcurrency", stands["SlackConcurrency"])
        return {**given, "GateName": self.settings.stack, "CodeBucket": self.bucket, "CodePrefix": self.release.prefix,
                "Architecture": self.release.manifest["architecture"], "EarlierTaskDefinitions": ",".join(sorted(earlier))}

    def change_set(self, found, flying, retire=False):
        """Makes the change set of this release. Allowed besides the runner's new revision are those that runs name, unless all are to be retired."""
        cloudformation, url = self.account.client("cloudformation"), self.account.url(self.bucket, f"{self.release.prefix}/gate.yaml")
        def make(earlier):
            return changes.make(cloudformation, self.settings.stack, url, self.parameters(found, earlier), self.settings.gate_tags, self.account.pause)
        if retire or flying is None:
            return make(set())
        now, named = changes.outputs(found)["TaskDefinition"], flying.task_definitions()
        made = make(named - {now})
        if made.before["RunnerImage"].endswith(":none") or not any(change["LogicalResourceId"] == "TaskDefinition" for change in made.lost()):
            return made
        # The present one is replaced. Runs that begin until the last moment name it.
        changes.discard(cloudformation, made)
        return make(named | {now})

    def left_behind(self, change_set):
        """The workspaces that still have roles in the shared paths, if this update forbids these."""
        forbids = change_set.parameters.get("SharedRolePaths") == "DISABLED" != change_set.before.get("SharedRolePaths")
        if change_set.creates or not forbids:
            return []
        return [f"runs of the workspace `{tags.get(NAME)}` would fail, because its IAM roles are still in the shared IAM paths. Move the roles first "
                "(docs/operate/upgrade.md#roles-of-older-workspaces)"
                for tags, stack in stacks(self.account.client("cloudformation"), self.settings.stack) if not changes.parameters(stack).get("GateName")]

    def objections(self, change_set, flying, retire):
        """What an update would take from runs in flight, and what it would take from everybody: reasons not to carry it out."""
        lost = [f"{change['LogicalResourceId']} ({change['ResourceType']}) would be replaced: the replacement would start without the existing data"
                for change in change_set.lost() if change.get("PolicyAction") in ("ReplaceAndRetain", "Retain") and change["ResourceType"] in KEEPERS]
        lost += self.left_behind(change_set)
        if not flying:
            return lost
        definition = (self.release.folder / "run.asl.json").read_text()
        stranded = [f"the runner task definition {revision} would no longer be allowed" for revision in sorted(flying.task_definitions())] if retire else []
        return [*lost, *flying.lacks(definition), *flying.loses(change_set), *stranded]


# What holds what the gate remembers. Another one in its place would be empty.
KEEPERS = ("AWS::DynamoDB::Table", "AWS::S3::Bucket")
# The routes with settings of their own, which a parameter or release 0.1 takes away.
ROUTES = {"SlackRoute": "POST /slack/interactions", "PageRoute": "GET /page/{run}", "GitHubRoute": "POST /github/events", "GitLabRoute": "POST /gitlab/events",
          "TestReviewerRoute": "POST /v1/workspaces/{workspace}/test-reviewer"}


def deploy(account, settings, release, yes=False, retire=False, anyway=False, keep_format=False):
    """The whole of `make deploy`; gives the outputs of the stack. Nothing is changed before the change set was agreed to."""
    one, cloudformation = Deployment(account, settings, release, keep_format), account.client("cloudformation")
    found = changes.describe(cloudformation, settings.stack)
    say(f"plangate {release.told}, release {release.digest[:16]}, for {release.manifest['architecture']}")
    say(f"into account {account.number}, {account.region}, as {account.caller['Arn']}")
    if found and not anyway:
        record_format.require_readable(changes.parameters(found), release)
    if found and not (yes or keep_format) and sys.stdin.isatty():
        one.keep_format = not record_format.is_raise_wanted(changes.parameters(found), release)
    put = one.upload()
    say(f"uploaded {put} files to s3://{one.bucket}/{release.prefix}/" if put else f"s3://{one.bucket}/{release.prefix}/ is already uploaded")
    flying = one.in_flight(found)
    change_set = one.change_set(found, flying, retire)
    say(f"\n{'This creates' if change_set.creates else 'This changes'} the stack `{settings.stack}`:")
    say("\n".join(changes.show(change_set)))
    if flying and flying.runs:
        say(f"\n{len(flying.runs)} runs are in progress and will continue: {', '.join(flying.runs[:5])}{' and more' if len(flying.runs) > 5 else ''}")
    if against := one.objections(change_set, flying, retire):
        say("\nthis update would break runs or leave data behind:\n" + "\n".join(f"  {line}" for line in against))
        if not anyway:
            changes.discard(cloudformation, change_set)
            raise DeployError("nothing was changed. Wait for the affected runs to finish, or cancel them. With --anyway, the update is applied and those runs "
                              "fail")
    if warning := record_format.closes(change_set.before, change_set.parameters):
        say(f"\n{warning}")
    if change_set.pending and not (yes or agreed("\nApply these changes?", "yes")):
        changes.discard(cloudformation, change_set)
        raise DeployError("nothing was changed")
    outputs = carry_out(account, change_set)
    tell(settings, change_set, outputs)
    for step in record_format.next_steps(change_set.parameters, release):
        say(f"\n{step}")
    return outputs


def carry_out(account: Account, change_set: changes.ChangeSet) -> dict[str, str]:
    """Executes a change set of the control plane, with what CloudFormation leaves undone. Returns the outputs."""
    cloudformation = account.client("cloudformation")
    # ECS makes its role with the first cluster of an account, and refuses that cluster, since it cannot take the role yet.
    if change_set.creates and account.service_role("ecs.amazonaws.com"):
        say("\ncreated the service-linked role for ECS, which this account did not have")
    outputs = changes.outputs(changes.execute(cloudformation, change_set, account.pause))
    # The settings of a removed route stay in the stage, and would fail its next update.
    for route in (ROUTES[each["LogicalResourceId"]] for each in change_set.changes if each["Action"] == "Remove" and each["LogicalResourceId"] in ROUTES):
        gateway = account.client("apigatewayv2")
        with contextlib.suppress(gateway.exceptions.NotFoundException):
            gateway.delete_route_settings(ApiId=outputs["ApiId"], StageName="$default", RouteKey=route)
    return outputs


def tell(settings, change_set, outputs):
    """What there is now, and what comes next."""
    say(f"\nthe stack `{settings.stack}` is up to date" + ("" if change_set.pending else "; nothing had to change") + ":")
    for name in ("ApiUrl", "Table", "AuditTable", "ExchangeBucket", "ArchiveBucket", "TaskDefinition"):
        say(f"  {name}: {outputs[name]}")
    if change_set.parameters.get("RunnerImage", "").endswith(":none"):
        say("\nnext: run `make image PUSH=1`, set `parameters.RunnerImage` to the image that it prints, and run `make deploy` again. Until then, no run can "
            "start.")
    else:
        say(f"\nnext: run `make onboard NAME=...` for each workspace. To use the CLI, set PLANGATE_API={outputs['ApiUrl']}")


def main():
    """The command line."""
    parser = argparse.ArgumentParser(prog="python -m deploy.gate", description=__doc__.splitlines()[0])
    parser.add_argument("settings", type=pathlib.Path)
    parser.add_argument("--release", type=pathlib.Path, default=OUT, help="the release directory")
    parser.add_argument("--yes", action="store_true", help="apply the change set without asking for confirmation")
    parser.add_argument("--retire-runners", action="store_true", help="disallow earlier task definitions of the runner, even if runs in progress use them "
                                                                      "(docs/operate/key-rotation.md)")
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
    errors.reported(main)
