"""A merge whose apply is ordered and not claimed yet, with the real state machine, the real runner and IAM enforced."""

import contextlib

import pytest

import test_on_merge as on_merge
from gate import wait_until
from mischief import task_held
from test_job_roles import BRANCH
from test_merges import resource
from test_on_merge import ages, opens, repository, reviews
from test_pull_requests import AUTHOR

pytestmark = pytest.mark.xdist_group("waiting-apply")
world, branch_role = on_merge.world, on_merge.branch_role


@contextlib.contextmanager
def ordered_apply(world, tmp_path):
    """Its task waits before the runner starts."""
    shop = repository(world, world.github, tmp_path)
    change, run = opens(shop, "second", resource("app", "v2"))
    reviews(shop, change)
    wait_until(lambda: run.record["on_merge"].get("reviews"), "the review in the run")
    with task_held(world, "apply") as post:
        shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
        post.reached()
        before = run.workspace.state()
        yield shop, change, run
        post.open()
        wait_until(lambda: not run.tasks("apply"), "the end of the task")
        assert run.workspace.state() == before


@pytest.mark.usefixtures("branch_role")
def test_a_comment_cancels_it(world, tmp_path):
    with ordered_apply(world, tmp_path) as (shop, change, run):
        shop.forge.comment(change, AUTHOR, "/plangate cancel")
        run.wait("canceled")


@pytest.mark.usefixtures("branch_role")
def test_a_freeze_holds_it_and_it_is_applied_with_its_review(world, tmp_path):
    with ordered_apply(world, tmp_path) as (_, _, run):
        world.admin.cli("freeze", run.workspace.id, "--reason", "an incident")
    run.wait("approved")
    ages(run)
    world.admin.cli("unfreeze", run.workspace.id, "--reason", "it is over")
    run.ended_well("applied")
    assert [what for what in run.happened() if what.startswith("apply-")] == ["apply-ordered", "apply-recalled", "apply-resumed", "apply-received"]
