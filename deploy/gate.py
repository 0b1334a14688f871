"""The change set that brings the control plane to a release.

Within one format, runs in flight go on: the revisions of the runner that they name stay allowed, and an update that would take a function from under them
is refused.
"""

import contextlib
import dataclasses

from . import changes, new_installation, release_bucket, stored_format
from .account import Account, say
from .in_flight import InFlight
from .release import Release
from .settings import Settings

# The settings file of an older release can have them until its upgrade has ended.
RETIRED_PARAMETERS = (stored_format.NAME, "OldestClient", "SharedRolePaths", "OlderWorkspaceStacks")


@dataclasses.dataclass
class Deployment:
    """One gate, to be brought to one release."""

    account: Account
    settings: Settings
    release: Release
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
        """The runs in flight of the gate as it stands; None if it was never complete, or if an upgrade ends them."""
        told = changes.outputs(found) if found else {}
        if not told or stored_format.is_older(changes.parameters(found)):
            return None
        return InFlight.find(self.account.client("stepfunctions"), [told["MachinePlanOnlyArn"], told["MachineApplicableArn"]])

    def parameters(self, found, earlier):
        """The parameters of the stack: those of the settings, and the deployment's own; `earlier` are the revisions of the runner to allow still."""
        stands = changes.parameters(found) if found else {}
        nowhere = f"{self.account.number}.dkr.ecr.{self.account.region}.amazonaws.com/{self.settings.repository}:none"
        given = {"RunnerImage": stands.get("RunnerImage") or nowhere}
        given |= {name: value for name, value in self.settings.parameters.items() if name not in RETIRED_PARAMETERS}
        given["RunnerEngines"] = ",".join(f"{engine['name']} {engine['version']}" for engine in self.settings.image.get("engines", []))
        has_slack = bool(self.has_slack or self.settings.slack or given.get("SlackBotTokenParameter"))
        for name, value in new_installation.switches(has_slack, given).items():
            given.setdefault(name, stands.get(name, new_installation.BEFORE_UPGRADE[name]) if stands else value)
        if stands.get("SlackBotTokenParameter"):
            # Until release 0.3, its default limited a route that anybody can call.
            given.setdefault("SlackConcurrency", stands["SlackConcurrency"])
        return {**given, "GateName": self.settings.stack, "CodeBucket": self.bucket, "CodePrefix": self.release.prefix,
                stored_format.NAME: str(stored_format.CURRENT),
                "Architecture": self.release.manifest["architecture"], "EarlierTaskDefinitions": ",".join(sorted(earlier))}

    def change_set(self, found, flying):
        """Makes the change set of this release. Allowed besides the runner's new revision are those that the runs of `flying` name."""
        cloudformation, url = self.account.client("cloudformation"), self.account.url(self.bucket, f"{self.release.prefix}/gate.yaml")
        def make(earlier):
            return changes.make(cloudformation, self.settings.stack, url, self.parameters(found, earlier), self.settings.gate_tags, self.account.pause)
        if flying is None:
            return make(set())
        now = changes.outputs(found)["TaskDefinition"]
        # A revision that was retired stays so, even if an execution still names it.
        named = flying.task_definitions() & set(changes.parameters(found).get("EarlierTaskDefinitions", "").split(","))
        made = make(named)
        if made.before["RunnerImage"].endswith(":none") or not any(change["LogicalResourceId"] == "TaskDefinition" for change in made.lost()):
            return made
        # The present one is replaced. Runs that begin until the last moment name it.
        changes.discard(cloudformation, made)
        return make(named | {now})

    def objections(self, change_set, flying):
        """What an update would take from runs in flight, and what it would take from everybody: reasons not to carry it out."""
        lost = [f"{change['LogicalResourceId']} ({change['ResourceType']}) would be replaced: the replacement would start without the existing data"
                for change in change_set.lost() if change.get("PolicyAction") in ("ReplaceAndRetain", "Retain") and change["ResourceType"] in KEEPERS]
        return [*lost, *flying.loses(change_set)] if flying else lost


# What holds what the gate remembers. Another one in its place would be empty.
KEEPERS = ("AWS::DynamoDB::Table", "AWS::S3::Bucket")
# The routes with settings of their own, which a parameter or an older release takes away.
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
