"""*Update branch* with real git objects and both clients. The rules themselves are tested in memory."""

import secrets

import pytest

import test_pull_requests as shared
from local.stack import ACCOUNT
from pull_requests import PIPELINE, TeamRepository
from test_merges import apply_of, resource
from test_pull_requests import APPROVER, AUTHOR, GRANTS, REVIEWER

pytestmark = pytest.mark.xdist_group("update-branch")
world, secrets_stay_where_they_belong = shared.world, shared.secrets_stay_where_they_belong
BRANCH = "pipeline-main"


@pytest.fixture(scope="module", autouse=True)
def branch_role(world):
    world.document("principal", BRANCH, {"person": BRANCH, "bot": True, "iam": [{"account": ACCOUNT, "role": BRANCH}]})


@pytest.mark.parametrize("service", ["github", "gitlab"])
def test_who_has_only_updated_the_branch_reviews_and_approves(world, tmp_path, service):
    forge = getattr(world, service)
    grants = GRANTS | {PIPELINE: ("read", "plan-pull-request"), BRANCH: ("read", "report-push")}
    shop = TeamRepository(world, forge, f"shop-{secrets.token_hex(4)}", tmp_path / "team", grants, {"apply": "on-merge"}, ("test",))
    change = forge.open(shop.repository, AUTHOR, "app", resource("app", "v1"))
    forge.push(shop.repository, APPROVER, resource("app", "v2"), "app")
    forge.push(shop.repository, AUTHOR, resource("logs", "7 days"))
    forge.update_branch(change, REVIEWER)
    shop.pipeline.plans(change)
    forge.review(change, REVIEWER)
    shop.comment(change)

    forge.merge(change, AUTHOR)
    shop.pipeline.plans(change, role=BRANCH)
    run = apply_of(shop, change).wait("awaiting_approval")
    assert run.approve(APPROVER, expect=3).reason == "distinct-approver-required"
    # The first apply gets a finding at the merge, and the error has the digest that covers it.
    digest = run.approve(REVIEWER, expect=3).json["error"]["details"]["command"].split()[-1]
    run.approve(REVIEWER, projection=digest)
    run.ended_well("applied")
