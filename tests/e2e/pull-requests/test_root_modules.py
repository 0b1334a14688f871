"""A team adds and removes root modules by pull requests, and types the commands that the comments print."""

import argparse
import json
import re
import secrets
import subprocess

import pytest

import guides
import test_job_roles as roles
import test_pull_requests as shared
from deploy import DeployError, settings
from deploy.install.new_root import request
from gate import wait_until
from in_place import ONE, KeepingTeam
from local import workspaces
from present_tool import ADMINISTRATOR
from pull_requests import PIPELINE, Pipeline, TeamRepository
from test_job_roles import BRANCH
from test_pull_requests import AUTHOR, REVIEWER

pytestmark = pytest.mark.xdist_group("root-modules")
world, branch_role = shared.world, roles.branch_role


class Shop(TeamRepository):
    """Its one root module keeps its state. `team` has the administrator's checkout of the main branch."""

    def __init__(self, world, team):
        self.world, self.forge, self.team, self.name = world, world.github, team, f"shop-{secrets.token_hex(4)}"
        self.files = {"roots/old/main.tf": team.backend("old") + ONE, "plangate.yaml": f"folders:\n  roots/*: {self.name}-*\n"}
        team.write(self.files)
        team.applies("roots/old")
        team.init("--keep-state --apply-policy", ADMINISTRATOR)
        written = json.loads(team.settings.read_text())["workspaces"]
        written[f"{self.name}-old"]["pull_requests"] = {"repository": f"{self.forge.host}/acme/{self.name}"}
        team.configure(workspaces=written)
        team.install_workspaces()

        for person, actions in ((PIPELINE, ["plan-pull-request"]), (BRANCH, ["report-push"]), (AUTHOR, ["propose", "destroy"]), (REVIEWER, ["approve"])):
            world.grant(person, ["*"], ["read", *actions])
        self.repository, self.pipeline = self.forge.create(f"acme/{self.name}", self.files), Pipeline(world, team.folder)

    def commands(self, pull, *parts):
        return re.findall(r"^ +(plangate.*)$", self.comment(pull, *parts), re.MULTILINE)

    def installs(self, command):
        """A real shell splits the command."""
        words = subprocess.check_output(["sh", "-c", f"printf '%s\\0' {command}"], text=True).split("\0")[:-1]
        parser = argparse.ArgumentParser()
        request.add_arguments(parser)
        assert words[0] == "plangate-install"
        return workspaces.add_roots(settings.load(self.team.settings), self.team.settings, request.parse(parser.parse_args(words[1:])), yes=True)

    def planned(self, pull, **options):
        """Runs the job, and returns its runs."""
        results = self.pipeline.plans(pull, **options)["workspaces"]
        return [self.team.record({"id": each["run"]}) for each in results if each["affected"]]


@pytest.fixture
def shop(world, branch_role, tmp_path, monkeypatch):
    return Shop(world, KeepingTeam(world, tmp_path, monkeypatch))


def test_new_root_modules_are_planned_after_one_command_and_applied_by_their_merge(shop):
    team, key = shop.team, "it's a `key`"
    files = {"roots/kept/main.tf": team.backend(key, f'dynamodb_table = "{team.table}"') + ONE, "-a $(b)/main.tf": ONE,
             "plangate.yaml": shop.files["plangate.yaml"] + f"  '-a $(b)': {shop.name}-sealed\n"}
    pull = shop.forge.open(shop.repository, AUTHOR, "new", files)
    shop.pipeline.plans(pull, expect=2)
    command, = shop.commands(pull, "Blocked", "--new-root")
    assert shop.installs(command) == shop.installs(command)

    runs = shop.planned(pull)
    assert [(run["status"], run["projection"]["counts"]["create"]) for run in runs] == [("awaiting_approval", 1)] * 2
    assert "**Warning:** The preview" not in shop.comment(pull, *(run["id"] for run in runs))
    shop.forge.review(pull, REVIEWER)
    shop.merges_and_plans_once(AUTHOR, pull, role=BRANCH)
    # The first apply in a team's backend needs a person, also if it creates the state.
    for run, findings in zip(runs, (["commit-unreviewed"], ["commit-unreviewed", "state-written-outside"]), strict=True):
        wait_until(lambda run=run: team.record(run)["on_merge"].get("evaluated_at"), "the evaluation after the merge")
        assert [each["reason"] for each in team.record(run)["guardrails"]["findings"]] == findings
        assert team.approves(run)["status"] == "applied"
    assert json.loads(team.object(f"{key}.tfstate")[0])["resources"] and team.has_right_checksum(f"{key}.tfstate")
    with pytest.raises(DeployError):
        shop.installs(command)


def test_a_new_root_module_gets_no_state_but_its_own(shop):
    team = shop.team
    pull = shop.forge.open(shop.repository, AUTHOR, "reader", {"reader/main.tf": team.backend("reader") + team.reader("old") + ONE})
    shop.pipeline.plans(pull)
    command, = shop.commands(pull, "Blocked", "--new-root", "'reader': 'reader'")

    for name in ("foreign", "deleted", "locked"):
        team.s3.put_object(Bucket=team.bucket, Key=f"{name}.tfstate" + ".tflock" * (name == "locked"), Body=b"{}")
    team.s3.delete_object(Bucket=team.bucket, Key="deleted.tfstate")
    before = team.settings.read_text()
    others = [command.replace("reader.tfstate", f"{name}.tfstate") for name in ("old", "foreign", "deleted", "locked")]
    for other in (*others, command.replace(team.bucket, "no-such-bucket"), command.replace("workspace=reader", f"workspace={shop.name}-old")):
        with pytest.raises(DeployError, match="nothing was changed"):
            shop.installs(other)
    assert team.settings.read_text() == before

    written = json.loads(before)["workspaces"]
    reading = {"backend": None, "starts_empty": True, "reads": [{"workspace": f"{shop.name}-old"}]}
    team.configure(workspaces=written | {"reader": written[f"{shop.name}-old"] | reading})
    with pytest.raises(DeployError, match="nothing was changed"):
        shop.installs(command)
    team.settings.write_text(before)

    shop.installs(command)
    shop.forge.push(shop.repository, AUTHOR, {"plangate.yaml": shop.files["plangate.yaml"] + "  'reader': 'reader'\n"}, pull.branch)
    run, = shop.planned(pull, expect=4)
    assert run["failure"]["reason"] == "plan-errored" and "terraform_remote_state" in run["failure"]["detail"]


@pytest.mark.parametrize("waits", [True, False])
def test_a_root_module_is_removed_in_the_order_of_the_comment(shop, waits):
    team, name = shop.team, f"{shop.name}-old"
    shop.installs(f"plangate-install --repository={shop.forge.host}/acme/{shop.name} --new-root directory=roots/other workspace={shop.name}-other")
    team.edit("roots/old/main.tf", "first", "second")
    team.plangate_applies("roots/old")

    shop.forge.push(shop.repository, AUTHOR, {"roots/other/main.tf": ONE}, "main")
    pull = shop.forge.open(shop.repository, AUTHOR, "remove", {"roots/old/main.tf": None})
    shop.pipeline.plans(pull, expect=2)
    destroy, delete, _ = shop.commands(pull, "Blocked", "--destroy")
    run = team.types(destroy.replace("plangate", "plangate --json", 1).replace("--to-end", "--watch"), by=AUTHOR, expect=8).json["run"]
    if waits:
        assert team.approves(run)["status"] == "applied"

    deletion = team.types(f"{delete} --yes --json", by="carol").json["deletion"]
    canceled = [] if waits else [{"run": run["id"], "status": "awaiting_approval", "destroys": True, "title": "Destroy everything"}]
    assert deletion == {"canceled_runs": canceled, "remaining_resources": 0 if waits else 1}
    shop.pipeline.plans(pull)
    assert "No changes" not in shop.comment(pull, "Ready to merge", f"resources of `{name}` may remain")


def test_a_module_with_its_own_provider_block_is_forgotten_in_two_steps(shop):
    team, (recipe,) = shop.team, guides.sections("forget-resources.md")["Forget a module that has its own provider block"]
    provider, call, main = 'provider "terraform" {}\n', 'module "old" {\n  source = "../../modules/old"\n}\n', shop.files["roots/old/main.tf"]
    team.write({"roots/old/main.tf": main + call, "modules/old/main.tf": provider + ONE})
    team.plangate_applies("roots/old")

    team.write({"roots/old/main.tf": main})
    failure = team.plans("roots/old", expect=4)["failure"]
    assert failure["cause"] == "provider-removed" and "module.old" in failure["detail"]

    emptied = re.sub("provider .*\n", provider, recipe.text).replace("aws_cloudwatch_log_group.jobs", "terraform_data.one")
    team.write({"roots/old/main.tf": main + call, "modules/old/main.tf": emptied})
    team.plangate_applies("roots/old")
    team.write({"roots/old/main.tf": main})
    assert team.plans("roots/old")["status"] == "no_changes"
