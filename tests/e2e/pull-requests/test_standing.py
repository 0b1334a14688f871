"""A merge that fails halfway, with the real engine and IAM enforced: no check uses older files, and a rollback says that the branch differs."""

import pytest

import test_job_roles as roles
import test_pull_requests as shared
from gate import wait_until
from test_job_roles import BRANCH
from test_on_merge import opens, repository, reviews
from test_pull_requests import APPROVER, AUTHOR, REVIEWER

pytestmark = pytest.mark.xdist_group("standing")
world, secrets_stay_where_they_belong, branch_role = shared.world, shared.secrets_stay_where_they_belong, roles.branch_role
FILE = "environments/test/orders.tf"
FAILS_HALFWAY = """
resource "terraform_data" "table" {
  input = "orders"
}

resource "terraform_data" "index" {
  input = terraform_data.table.output

  provisioner "local-exec" {
    command = "exit 1"
  }
}
"""


def test_a_failed_merge_is_behind_and_its_rollback_ahead_until_the_revert(world, branch_role, tmp_path):
    shop = repository(world, world.github, tmp_path, {"apply": "on-merge"})
    workspace, author = shop.workspaces["test"], world.person(AUTHOR)

    def standing():
        found = author.cli("workspace", "get", workspace.id).json["document"]["standing"]
        return found["state"], found.get("cause"), found.get("pull_request")

    assert standing() == ("up-to-date", None, None)
    change, failed = opens(shop, "orders", {FILE: FAILS_HALFWAY})
    reviews(shop, change)
    shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
    wait_until(lambda: failed.record["on_merge"].get("evaluated_at"), "the evaluation after the merge")
    world.person(APPROVER).cli("approve", failed.id, "--yes")
    failed.ended_well("failed", "apply-errored")
    merge = failed.record["provenance"]["pull_request"]["id"]
    assert standing() == ("behind", "failed-apply", merge)

    check = author.cli("drift", "check", workspace.id, "--watch").json["run"]
    # It plans what the merge has left undone, which is no drift.
    assert (check["bundle"]["digest"], check["status"], check["drift"]["word"]) == (failed.record["bundle"]["digest"], "planned", "nothing")
    assert author.cli("drift", "undo", workspace.id, expect=3).json["error"]["reason"] == "invalid-request"

    proposed = author.cli("rollback", workspace.id)
    assert "main differs" in proposed.err
    rollback = workspace.run(proposed.json["run"]["id"]).wait("awaiting_approval")
    rollback.approve(APPROVER)
    rollback.ended_well("applied")
    assert standing() == ("ahead", "rollback", merge)

    revert = shop.opens(AUTHOR, "revert", {FILE: "# No orders yet.\n"})
    shop.forge.review(revert, REVIEWER)
    shop.merges_and_plans_once(AUTHOR, revert, role=BRANCH)
    wait_until(lambda: standing() == ("up-to-date", None, None), "the plan of the revert")
