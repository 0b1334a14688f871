"""The change set that brings the control plane to a release.

Runs in flight go on: the revisions of the runner that they name stay allowed, and an update that would take something else from under them is refused
(docs/operate/upgrade.md).
"""

import contextlib
import dataclasses
import runpy

from . import changes, new_installation, record_format, release_bucket, template
from .account import Account, say
from .in_flight import InFlight
from .onboard import NAME, stacks
from .release import Release
from .settings import Settings


@dataclasses.dataclass
class Deployment:
    """One gate, to be brought to one release."""

    account: Account
    settings: Settings
    release: Release
    keep_format: bool = False
    # For a first deployment, whose parameters leave Slack out until there is a key for its secrets.
    has_slack: bool = False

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
        declared = template.declared(self.release.folder / "gate.yaml")
        if "RunnerEngines" in declared:
            given["RunnerEngines"] = ",".join(f"{engine['name']} {engine['version']}" for engine in self.settings.image.get("engines", []))
        given = {**record_format.parameters(stands, self.release, self.keep_format), **given}
        has_slack = bool(self.has_slack or self.settings.slack or given.get("SlackBotTokenParameter"))
        for name, value in new_installation.switches(has_slack, given).items():
            if name in declared:
                given.setdefault(name, stands.get(name, new_installation.BEFORE_UPGRADE[name]) if stands else value)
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


def carry_out(account: Account, change_set: changes.ChangeSet) -> dict[str, str]:
    """Executes a change set of the control plane, with what CloudFormation leaves undone. Returns the outputs."""
    cloudformation = account.client("cloudformation")
    # ECS makes its role with the first cluster of an account, and refuses that cluster, since it cannot take the role yet.
    if change_set.creates and account.service_role("ecs.amazonaws.com"):
        say("created the service-linked role for ECS, which this account did not have")
    outputs = changes.outputs(changes.execute(cloudformation, change_set, account.pause))
    # The settings of a removed route stay in the stage, and would fail its next update.
    for route in (ROUTES[each["LogicalResourceId"]] for each in change_set.changes if each["Action"] == "Remove" and each["LogicalResourceId"] in ROUTES):
        gateway = account.client("apigatewayv2")
        with contextlib.suppress(gateway.exceptions.NotFoundException):
            gateway.delete_route_settings(ApiId=outputs["ApiId"], StageName="$default", RouteKey=route)
    return outputs


if __name__ == "__main__":
    runpy.run_module("deploy.install.control_plane_only", run_name="__main__")  # the name under which releases have documented it
