"""A changed output reaches its readers, and theirs, through the pull request that changes it: with the real engine, Slack and IAM enforced. The rules
themselves are tested in memory."""

import secrets

import pytest

import test_job_roles as roles
import test_pull_requests as shared
from gate import wait_until
from local.slack import CHANNEL
from local.stack import next_second
from pull_requests import Pipeline, TeamRepository
from test_job_roles import BRANCH
from test_on_merge import JOB_GRANTS
from test_pull_requests import APPROVER, AUTHOR, REVIEWER
from test_slack import APPROVE, press_as

pytestmark = pytest.mark.xdist_group("readers")
world, secrets_stay_where_they_belong, branch_role = shared.world, shared.secrets_stay_where_they_belong, roles.branch_role

NETWORK = 'resource "terraform_data" "net" {\n  input = "main"\n}\n\noutput "ranges" {\n  value = [%s]\n}\n'
READER = """data "terraform_remote_state" "below" {
  backend = "s3"
  config  = { bucket = "acme-states", key = "%s.tfstate", region = "eu-central-1" }
}

resource "terraform_data" "placed" {
  input = data.terraform_remote_state.below.outputs.ranges
}

output "ranges" {
  value = terraform_data.placed.input
}
"""


class Chain(TeamRepository):
    """`web` reads `app`, which reads `network`. Reviews approve."""

    def __init__(self, world, folder):
        self.world, self.forge, self.name, self.folder = world, world.github, f"chain-{secrets.token_hex(4)}", folder
        self.repository = self.forge.create(f"acme/{self.name}", {"plangate.yaml": f'folders:\n  "*": {self.name}-*\n'})
        self.pipeline, self.workspaces = Pipeline(world, folder), {}
        rules = {"repository": f"{self.forge.host}/acme/{self.name}", "apply": "on-merge", "decide": True}
        for layer, below in (("network", None), ("app", "network"), ("web", "app")):
            spec = {"name": f"{self.name}-{layer}", "pull_requests": rules, "secrets": [], "slack": {"channel": CHANNEL}}
            if below:
                state = {"backend": "s3", "config": {"bucket": "acme-states", "key": f"{below}.tfstate"}}
                spec["reads"] = [{"workspace": self.workspaces[below].id, "remote_state": state}]
            self.workspaces[layer] = world.workspace(folder / layer, spec=spec, grants=JOB_GRANTS)
            if below:
                self.workspaces[below].change(output_readers=[self.workspaces[layer].id])

    def waiting(self, layer):
        """The run that waits for an approval with the workspace's lock."""
        def found():
            return [run for run in self.runs(layer) if run.status == "awaiting_approval" and run.record["fence"]]
        wait_until(found, f"a run that awaits approval in {layer}")
        return found()[0]

    def card(self, pull, layer):
        """The message about a pull request in Slack, once it asks for the approval of a layer."""
        def asks(message):
            return pull.title in message.text and f"{self.name}-{layer}" in message.text and APPROVE in message.buttons
        return self.world.slack.wait(lambda: next(filter(asks, self.world.slack.messages), None), f"a button for {layer}")


def test_a_new_range_reaches_each_reader_in_the_pull_request_that_adds_it(world, branch_role, tmp_path):
    chain, github = Chain(world, tmp_path), world.github
    first = chain.opens(AUTHOR, "layers", {"network/main.tf": NETWORK % '"one"', "app/main.tf": READER % "network", "web/main.tf": READER % "app"})
    github.review(first, REVIEWER)
    chain.merges_and_plans_once(AUTHOR, first, role=BRANCH)
    for layer in chain.workspaces:
        run = chain.waiting(layer)
        world.person(APPROVER).cli("approve", run.id, "--yes")
        run.ended_well("applied")
    earlier = {layer: len(chain.runs(layer)) for layer in ("app", "web")}

    change = chain.opens(AUTHOR, "range", {"network/main.tf": NETWORK % '"one", "two"'})
    above_folds = chain.comment(change, "Readers of changed outputs").split("<details")[0]
    assert f"`{chain.name}-app`" in above_folds
    next_second()
    github.review(change, REVIEWER)
    merged, = chain.merges_and_plans_once(AUTHOR, change, role=BRANCH)

    # The review has approved the network alone.
    chain.workspaces["network"].run(merged["run"]).ended_well("applied")
    for layer in ("app", "web"):
        chain.comment(change, f"/plangate approve {chain.name}-{layer}", "Needs approval")
        run = chain.waiting(layer)
        source = run.record["provenance"]["pull_request"]
        assert (run.record["purpose"]["message"], source["commit"], source["is_side_run"]) == (change.title, first.merge_commit, True)
        world.person(AUTHOR).cli("approve", run.id, "--yes", expect=3)
        press_as(world, chain.card(change, layer), world.slack.user(REVIEWER))
        run.ended_well("applied")

    chain.has_status(change, network="passed", app="passed", web="passed")
    assert chain.name not in str(world.person(AUTHOR).cli("status").json["problems"])
    for layer, count in earlier.items():
        assert "drift" not in [run.record["origin"] for run in chain.runs(layer)[count:]]
        assert "drift-found" not in [event["what"]["type"] for event in chain.workspaces[layer].ledger()]

    # Any workspace can be planned from here.
    github.comment(change, AUTHOR, f"/plangate plan {chain.name}-web")
    wait_until(lambda: chain.runs("web")[-1].id != run.id, "the plan of web")
    assert chain.runs("web")[-1].end() == "no_changes"
