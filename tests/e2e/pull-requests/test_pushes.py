"""The report of a push finds its pull request by asking the git host, with IAM enforced. The rules themselves are tested in memory."""

import secrets
from typing import Any

import pytest

import test_job_roles as roles
import test_pull_requests as shared
from gate import wait_until
from local.forge_jobs import on_github_push
from pull_requests import TeamRepository
from test_job_roles import BRANCH
from test_merges import resource
from test_on_merge import JOB_GRANTS, RULES, merges_the_reviewed_plan, opens, repository, reviews
from test_pull_requests import AUTHOR, REVIEWER, looks

pytestmark = pytest.mark.xdist_group("pushes")
world, secrets_stay_where_they_belong, branch_role = shared.world, shared.secrets_stay_where_they_belong, roles.branch_role


def merges_unheard(world: Any, forge: Any, folder: Any) -> tuple[TeamRepository, Any]:
    """The first pull request of a new repository is merged, and neither a webhook nor a job tells plangate of it."""
    shop = TeamRepository(world, forge, f"shop-{secrets.token_hex(4)}", folder / "team", JOB_GRANTS, RULES, ("test",))
    with forge.webhooks.lost():
        change = forge.open(shop.repository, AUTHOR, "unheard", resource("app", "v1"))
        forge.merge(change, AUTHOR)
    return shop, change


def test_a_job_that_comes_before_the_webhook_of_its_merge_makes_no_plan(world: Any, tmp_path: Any) -> None:
    shop = repository(world, world.github, tmp_path)
    change, run = opens(shop, "second", resource("app", "v2"))
    reviews(shop, change)
    wait_until(lambda: run.record["on_merge"].get("reviews"), "the review in the run")
    with world.github.webhooks.late():
        merges_the_reviewed_plan(shop, change, run, REVIEWER)


@pytest.mark.parametrize("name", ["github", "gitlab"])
def test_a_merge_without_a_record_is_found_by_the_report_of_its_job(world: Any, tmp_path: Any, name: str) -> None:
    shop, change = merges_unheard(world, getattr(world, name), tmp_path)
    shop.pipeline.plans(change, "--plan-once", role=BRANCH)
    shop.comment(change, change.merge_commit[:7])


def test_the_schedule_asks_again_after_an_outage(world: Any, tmp_path: Any) -> None:
    shop, change = merges_unheard(world, world.github, tmp_path)
    name, job = f"{world.github.host}/{shop.repository.full_name}", world.stranger(BRANCH)
    report = {"push": {"repository": name, "branch": "main", "earlier": []}, "commit": change.merge_commit,
              "workspaces": [{"workspace": shop.workspaces["test"].id, "folder": "environments/test", "result": {"kind": "waiting"}}]}
    with world.github.server.trouble("down"):
        job.ask("PUT", "/v1/pull-requests", report, 200)
        wait_until(lambda: world.item(f"PULL#{name}@{change.merge_commit}", "main"), "the lookup to be left to the schedule")
        assert job.ask("PUT", "/v1/pull-requests", report, 200)["origin"] == {"kind": "pending"}
    world.github.server.refusals.clear()

    wait_until(lambda: looks(world) or job.ask("PUT", "/v1/pull-requests", report, 200)["origin"] == {"kind": "merge", "number": change.number},
               "the schedule to find the merge", pause=1)
    shop.pipeline.plans(change, "--plan-once", role=BRANCH)
    shop.comment(change, change.merge_commit[:7])


def test_a_direct_push_is_not_taken_for_the_pull_request_in_its_subject(world: Any, tmp_path: Any) -> None:
    shop, change = merges_unheard(world, world.github, tmp_path)
    commit = world.github.push(shop.repository, AUTHOR, resource("app", "v2"), message=f"Follow up (#{change.number})")
    output = shop.pipeline.runs(on_github_push(shop.repository, "main", change.merge_commit, commit, AUTHOR, tmp_path / "job"), "--plan-once", role=BRANCH)
    planned, = output["workspaces"]
    assert (output["pull_request"], planned["kind"]) == (None, "plan-only")
    assert "pull_request" not in shop.workspaces["test"].run(planned["run"]).record["purpose"]
