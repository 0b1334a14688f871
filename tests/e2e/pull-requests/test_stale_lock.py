"""A lock that a killed process has left in a team's backend is removed from the pull request, with the real engine and IAM enforced."""

import json

import pytest

import test_backend_changes as backends
import test_job_roles as roles
import test_pull_requests as shared
from gate import wait_until
from in_place import ONE
from test_backend_changes import MAIN
from test_pull_requests import APPROVER, AUTHOR

pytestmark = pytest.mark.xdist_group("stale-lock")
world, branch_role, shop = shared.world, roles.branch_role, backends.shop
LOCK = {"ID": "5e1f0c2a", "Operation": "OperationTypeApply", "Who": "nora@laptop", "Created": "2026-01-01T00:00:00Z"}
FAILS = '''
resource "terraform_data" "slow" {
  provisioner "local-exec" {
    command = "sleep 3; exit 1"
  }
}
'''


def test_the_approved_plan_is_applied_after_the_removal_and_a_log_has_no_expected_denial(world, shop):
    team, name = shop.team, f"{shop.name}-test"
    item = {"LockID": {"S": f"{team.bucket}/{shop.root}.tfstate"}, "Info": {"S": json.dumps(LOCK)}}
    team.dynamodb.put_item(TableName=team.table, Item=item)
    unlock = f"/plangate unlock {name} {LOCK['ID']}"

    change, run = backends.on_merge.opens(shop, "second", {MAIN: ONE.replace("first", "v2")}, is_reviewed=True)
    shop.comment(change, LOCK["Who"], unlock)
    shop.merges_and_plans_once(AUTHOR, change, role=roles.BRANCH)
    wait_until(lambda: run.record["on_merge"].get("evaluated_at") and run.status == "awaiting_approval", "the evaluation after the merge")
    world.person(APPROVER).cli("approve", run.id, "--yes")
    wait_until(lambda: run.record.get("recalls"), "the task to give way")
    shop.comment(change, unlock, "The approved plan is applied")

    count = len(shop.runs("test"))
    shop.forge.comment(change, AUTHOR, unlock)
    removal = shop.newest("test", count + 1).wait("awaiting_approval")
    approve = f"/plangate approve {name} {removal.digest}"
    shop.comment(change, LOCK["Who"], approve)
    assert team.locks() != []
    shop.forge.comment(change, APPROVER, approve)
    assert (removal.end(), run.end(), team.locks()) == ("applied", "applied", []), run.story()

    failing = shop.merges_for_approval("third", {MAIN: ONE.replace("first", "v2") + FAILS})
    world.person(APPROVER).cli("approve", failing.id, "--yes")
    assert failing.end() == "failed"
    world.grant(APPROVER, [shop.workspace.id], ["read-logs"])
    log = "\n".join(failing.log("apply", by=APPROVER))
    assert "local-exec" in log and "AccessDenied" not in log, log
