"""Which reviews approve the plan that a merge applies: with both clients, real git histories and real CI jobs. The rules themselves are tested in memory."""

import json
import pathlib
import secrets
from typing import Any

import pytest

import test_on_merge as shared
from gate import Run, wait_until
from mischief import task_held, untouched
from pull_requests import TeamRepository
from test_job_roles import BRANCH, findings
from test_merges import resource
from test_on_merge import FIRST_FINDINGS, JOB_GRANTS, merges_the_reviewed_plan, opens, repository, reviews
from test_pull_requests import APPROVER, AUTHOR, REVIEWER

pytestmark = pytest.mark.xdist_group("one-decision")
world, secrets_stay_where_they_belong, branch_role = shared.world, shared.secrets_stay_where_they_belong, shared.branch_role
AS_INSTALLED = {"apply": "on-merge", "decide": True, "reviewer_may_merge": True, "reviewer_may_merge_bots": True}
NEEDS_A_REVIEW = "reviews the latest commit"


@pytest.fixture(scope="module")
def shop(world: Any, branch_role: None, tmp_path_factory: pytest.TempPathFactory) -> TeamRepository:
    """The tests share it, and each leaves its change applied."""
    return repository(world, world.github, tmp_path_factory.mktemp("one-decision"), AS_INSTALLED)


def plans(shop: TeamRepository, change: Any, address: str, environment: str = "test") -> Run:
    """Runs the job, and waits until the comment shows its plan, which changes `address`."""
    planned, = (one for one in shop.pipeline.plans(change)["workspaces"] if one["affected"])
    run = shop.workspaces[environment].run(planned["run"])
    shop.comment(change, run.id, f"{address} will be")
    return run


def has_status(shop: TeamRepository, change: Any, state: str) -> None:
    """Waits for the status of all workspaces together."""
    shop.forge.server.wait(lambda: shop.status(change) == state, f"the status `{state}` in {change.url}")


def counts_reviews(run: Run, count: int = 1) -> None:
    wait_until(lambda: len(run.record["on_merge"].get("reviews", [])) == count, f"{count} reviews in {run.id}")


def waits_after_the_merge(shop: TeamRepository, change: Any, run: Run, merger: str = AUTHOR) -> None:
    """Merges, and requires that nothing is applied until one more person has approved."""
    with untouched(run.workspace):
        shop.merges_and_plans_once(merger, change, role=BRANCH)
        wait_until(lambda: run.record["on_merge"].get("evaluated_at") or run.record.get("ended_at"), "the evaluation after the merge")
        assert not run.wait("awaiting_approval").record.get("decision"), run.story()
    run.world.person(APPROVER).cli("approve", run.id, "--yes")
    run.ended_well("applied")
    assert run.record["decision"]["by"]["person"] == APPROVER


def test_planning_a_commit_again_keeps_its_run_and_the_approvals(shop: TeamRepository) -> None:
    change, run = opens(shop, "again", resource("app", "again"))
    has_status(shop, change, "waiting")
    reviews(shop, change)
    counts_reviews(run)
    has_status(shop, change, "passed")

    for plan_again in (lambda: shop.pipeline.plans(change), lambda: shop.forge.comment(change, AUTHOR, "/plangate plan")):
        runs = len(shop.runs("test"))
        plan_again()
        repeated = shop.newest("test", runs + 1).ended_well("planned")
        assert repeated.record["on_merge"]["earlier"] == {"run": run.id, "comparison": "same"}
        assert run.status == "awaiting_approval"
        shop.comment(change, run.id, f"Approved by {REVIEWER}")
        has_status(shop, change, "passed")
    merges_the_reviewed_plan(shop, change, run, REVIEWER)


@pytest.mark.parametrize("service", ["github", "gitlab"])
def test_late_reads_neither_void_a_review_nor_let_an_early_one_count(world: Any, shop: TeamRepository, tmp_path: pathlib.Path, service: str) -> None:
    shop = shop if service == "github" else repository(world, world.gitlab, tmp_path, AS_INSTALLED)
    forge = shop.forge
    with forge.late_reads.on():
        # The first reads do not find the new comment.
        change = forge.open(shop.repository, AUTHOR, "new-comment", resource("queue", "v1"))
        run = plans(shop, change, "terraform_data.queue")
        reviews(shop, change)
        counts_reviews(run)
        merges_the_reviewed_plan(shop, change, run, REVIEWER)

        change, _ = opens(shop, "early-review", resource("topic", "v1"))
        forge.push(shop.repository, AUTHOR, resource("unseen", "v1"), change.branch)
        with task_held(world, "plan") as post:
            run = run.workspace.run(shop.pipeline.plans(change, "--no-wait")["workspaces"][0]["run"])
            post.reached()
            assert "terraform_data.unseen" not in shop.comment(change, change.head[:7])
            # Without a webhook, no edit comes between the review and the plan. So a late read gives a time before the review.
            with forge.webhooks.lost():
                reviews(shop, change)
            post.open()
            run.wait("awaiting_approval")
        assert f"Approved by {REVIEWER}" not in shop.comment(change, run.id, "terraform_data.unseen")
        waits_after_the_merge(shop, change, run)


def test_the_pull_request_of_a_bot_that_writes_on_request_needs_two_people_and_either_may_merge(world: Any, shop: TeamRepository) -> None:
    forge, bot = world.github, "coding-bot"
    account = {"host": forge.host, "user": forge.account(bot).id}
    world.document("principal", bot, {"person": bot, "bot": True, "writes_on_request": True, "forge": [account]})

    def reviewed_once(name: str) -> tuple[Any, Run]:
        change = forge.open(shop.repository, bot, name, resource(name, "as the reviewer asked"))
        run = plans(shop, change, f"terraform_data.{name}")
        reviews(shop, change)
        counts_reviews(run)
        has_status(shop, change, "waiting")
        return change, run

    waits_after_the_merge(shop, *reviewed_once("alone"), merger=REVIEWER)

    change, run = reviewed_once("together")
    forge.review(change, APPROVER)
    counts_reviews(run, 2)
    has_status(shop, change, "passed")
    shop.merges_and_plans_once(APPROVER, change, role=BRANCH)
    run.ended_well("applied")


def test_a_rebase_neither_renews_a_review_nor_erases_a_rejection(world: Any, shop: TeamRepository) -> None:
    forge = world.github
    change, rejected = opens(shop, "rebased", resource("app", "rejected"))
    reviews(shop, change)
    counts_reviews(rejected)
    rejected.reject(APPROVER)
    rejected.ended_well("rejected")

    notes = forge.open(shop.repository, AUTHOR, "notes", {"README.md": "Notes\n"})
    forge.review(notes, REVIEWER)
    forge.merge(notes, AUTHOR)
    shop.pipeline.plans(notes, role=BRANCH)
    head = forge.update_branch(change, AUTHOR, rebase=True)
    assert [review.commit_id for review in change.reviews] == [head], "GitHub has moved it"

    run = plans(shop, change, "terraform_data.app")
    shop.comment(change, run.id, NEEDS_A_REVIEW)
    has_status(shop, change, "waiting")
    assert not run.record["on_merge"].get("reviews")
    stopped, = (one for one in run.record["guardrails"]["findings"] if one["reason"] == "stopped-change")
    assert APPROVER in json.dumps(stopped)

    # A new review allows the merge, but does not overrule the rejection.
    reviews(shop, change)
    waits_after_the_merge(shop, change, run)


def test_each_workspace_of_a_merge_queues_batch_applies_its_reviewed_plan(world: Any, tmp_path: pathlib.Path) -> None:
    forge, environments = world.github, ("staging", "test")
    shop = TeamRepository(world, forge, f"shop-{secrets.token_hex(4)}", tmp_path / "team", JOB_GRANTS, AS_INSTALLED, environments)
    first = shop.opens(AUTHOR, "first", {"modules/queue/more.tf": "locals {}\n"})
    forge.review(first, REVIEWER)
    shop.merges_and_plans_once(AUTHOR, first, role=BRANCH)
    for run in [shop.newest(name, 1) for name in environments]:
        wait_until(lambda run=run: run.record["on_merge"].get("evaluated_at"), "the evaluation after the merge")
        assert findings(run) == FIRST_FINDINGS
        world.person(APPROVER).cli("approve", run.id, "--yes")
        run.ended_well("applied")

    # The value in staging is redacted, and a review covers that too.
    changes, runs = [], []
    for name, value in zip(environments, ("var.database_password", '"plain"'), strict=True):
        files = {f"environments/{name}/queued.tf": f'resource "terraform_data" "in_{name}" {{ input = {value} }}\n'}
        changes.append(forge.open(shop.repository, AUTHOR, name, files))
        runs.append(plans(shop, changes[-1], f"terraform_data.in_{name}", name))
        reviews(shop, changes[-1])
        counts_reviews(runs[-1])
    reviewed = [run.record["plan"]["artifact"] for run in runs]

    forge.merge_batch(changes, AUTHOR)
    for change in changes:
        shop.comment(change, change.merge_commit[:7])
    shop.pipeline.plans(changes[-1], "--plan-once", role=BRANCH)
    for name, change, run, artifact in zip(environments, changes, runs, reviewed, strict=True):
        record = run.ended_well("applied").record
        newest = [one.id for one in shop.runs(name) if one.record["kind"] == "applicable"][-1]
        assert (record["decision"]["by"]["person"], record["plan"]["artifact"], newest) == (REVIEWER, artifact, run.id)
        comment = shop.comment(change, run.id, "✅ Applied")
        assert [each for each in environments if f"{shop.name}-{each}" in comment] == [name] and "/plangate apply" not in comment
