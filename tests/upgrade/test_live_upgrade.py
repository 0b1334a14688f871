"""The installer upgrades a running installation of the previous release: `make test-upgrade`."""

import json
import re
import signal

import pytest

from deploy import stored_format
from deploy.install.ci_roles import TOOLS_KEY
from local.stack import PATIENCE, wait_for
from test_connect_repository import grants_of_jobs, last_proposer
from tests.upgrade.live import installed

pytestmark = pytest.mark.stack
WAITS = "waiting for the applies of"


class Work:
    """What a team has in progress when the upgrade begins."""

    def __init__(self, live):
        self.live = live
        # The first apply of a workspace has findings that a review does not cover.
        first, run = live.open("first")
        live.review(first)
        live.merge(first)
        wait_for(lambda: live.record(run)["on_merge"].get("evaluated_at"), PATIENCE, "the evaluation after the merge")
        live.approve(run)
        live.wait(run, "applied")

        self.pull, self.reviewed = live.open("reviewed")
        live.review(self.pull)
        self.waiting = live.propose("queue", "waiting")
        self.applying = live.propose("batch", "running", "hold")
        live.approve(self.applying)
        wait_for(lambda: "running" in live.applies(), PATIENCE, "the apply to begin")

    def is_carried_over(self):
        """Returns the new plan of the pull request."""
        live = self.live
        assert stored_format.of_stack(live.gate()) == stored_format.CURRENT
        assert [run["status"] for run in live.runs("batch")] == ["applied"]

        fresh = live.wait(live.wait(self.waiting, "canceled")["renewed_as"], "awaiting_approval")
        assert [run["id"] for run in live.runs("queue")] == [fresh["id"], self.waiting]
        assert fresh["proposer"] == live.record(self.waiting)["proposer"]

        assert live.record(self.reviewed)["status"] == "canceled"
        plan = wait_for(lambda: next((run["id"] for run in live.runs("shop") if run["id"] > self.reviewed and run["kind"] == "applicable"), None), PATIENCE,
                        "the new plan", pause=0.5)
        live.shows(self.pull, plan)
        assert not live.wait(plan, "awaiting_approval").get("agreements")
        assert live.applies() == ["first", "running"]
        return plan

    def ends_with(self, plan):
        live = self.live
        record = live.wait(plan, "applied")
        assert record["decision"]["by"]["person"] == "bob"
        assert [run["status"] for run in live.runs("shop") if run["kind"] == "applicable"] == ["applied", "canceled", "applied"]
        assert live.applies() == ["first", "running", "reviewed"]


def test_the_apply_ends_once_and_the_pull_request_is_applied_after_a_new_review(tmp_path):
    with installed(tmp_path) as live:
        work, s3 = Work(live), live.stack.client("s3")
        tools = {"Bucket": live.gate()["CodeBucket"], "Key": TOOLS_KEY}
        previous_tools = s3.get_object(**tools)["Body"].read()

        screen = live.upgrade([(WAITS, live.let_applies_end)])
        assert work.reviewed in screen.partition(WAITS)[0], "it lists the approval that will lapse"
        plan = work.is_carried_over()

        # The job keeps the previous CLI and scripts, like a pipeline that pins them.
        s3.put_object(**tools, Body=previous_tools)
        live.review(work.pull)
        live.merge(work.pull)
        work.ends_with(plan)

        run = live.propose("batch", "later")
        assert re.search('"running".+"later"', live.previous_cli("show", run))
        live.approve(run)
        live.wait(run, "applied")


def test_it_holds_when_the_installer_is_killed_in_each_stage(tmp_path):
    with installed(tmp_path) as live:
        work = Work(live)
        for stage in ("freezing all workspaces", WAITS):
            live.upgrade([(stage, live.kill_installer)], expect=-signal.SIGKILL)
        live.let_applies_end()
        for stage in ("updating the control plane", "migrating the stored data", "workspaces: ", "lifting the freeze"):
            live.upgrade([(stage, live.kill_installer)], expect=-signal.SIGKILL)
        live.upgrade()
        plan = work.is_carried_over()

        # The review of the old plan lets the pull request be merged, and approves nothing.
        live.merge(work.pull)
        wait_for(lambda: live.record(plan)["on_merge"].get("evaluated_at"), PATIENCE, "the evaluation after the merge")
        assert (live.record(plan)["status"], live.record(plan).get("decision")) == ("awaiting_approval", None)
        live.approve(plan)
        work.ends_with(plan)


def test_the_previous_release_can_be_installed_again_until_the_migration(tmp_path):
    with installed(tmp_path) as live:
        run, before = live.propose("queue", "waiting"), live.gate()
        policy = live.stack.directory / "organization-policy"

        def stop_before_the_migration(_screen):
            """The installer notes in its journal that the migration begins."""
            statement = {"Effect": "Deny", "Action": "s3:PutObject", "Resource": f"arn:aws:s3:::{before['CodeBucket']}/journal.json"}
            policy.write_text(json.dumps({"Version": "2012-10-17", "Statement": [statement]}))

        live.upgrade([("updating the control plane", stop_before_the_migration)], expect=1)
        assert stored_format.of_stack(live.gate()) == stored_format.CURRENT
        policy.unlink()

        live.upgrade(release=live.previous)
        assert all(live.gate()[name] == before[name] for name in ("CodePrefix", "RecordFormat", "RunnerImage"))
        live.approve(run)
        live.wait(run, "applied")

        live.upgrade()
        upgraded = live.gate()
        live.upgrade(release=live.previous, expect=1)
        assert live.gate() == upgraded and stored_format.of_stack(upgraded) == stored_format.CURRENT


def test_an_unattended_upgrade_from_format_6_ends_with_the_newest_format_and_separate_roles(tmp_path):
    with installed(tmp_path, record_format=6) as live:
        assert [actions for actions, _ in grants_of_jobs(live.clone)] == [["read", "propose"]]
        run = live.propose("queue", "waiting")

        live.upgrade()
        assert stored_format.of_stack(live.gate()) == stored_format.CURRENT
        assert [actions for actions, _ in grants_of_jobs(live.clone)] == [["read", "plan-pull-request"], ["read", "report-push"]]
        assert live.clone.plangate(f"audit {run}")["verified"]

        # The committed job is still the old one, and finds the role of its branch.
        pull, _ = live.open("first")
        live.merge(pull)
        assert "ci-shop-main-" in last_proposer(live.clone, "shop")
