"""Values of a workspace and options of a proposal, from the documents to the state."""

import json

import pytest

CONFIGURATION = """
variable "database_password" {
  type      = string
  sensitive = true
}
variable "size" {}
variable "zones" { type = list(string) }
resource "terraform_data" "shop" {
  input = "${var.size} in ${join("+", var.zones)}"
}
"""


@pytest.mark.story
def test_a_workspace_fixes_values_and_is_destroyed_by_those_who_may(world, workspace):
    shop = workspace(spec={
        "variables": {"size": 3}, "var_files": ["values/zones.tfvars"], "apply_minutes": 90, "task_size": {"cpu": 2048, "memory": 8192}})
    shop.configure(CONFIGURATION)
    (shop.folder / "values").mkdir()
    shop.configure('zones = ["a", "b"]\n', "values/zones.tfvars")
    run = shop.propose("--var", "size=2").wait("awaiting_approval")
    run.approve()
    run.ended_well("applied")
    (made,) = json.loads(shop.state()[0])["resources"]
    assert made["instances"][0]["attributes"]["input"]["value"] == "3 in a+b"
    for phase in ("plan", "apply"):
        tasks = run.tasks(phase, "STOPPED")
        (task,) = world.stack.client("ecs").describe_tasks(cluster=world.outputs["Cluster"], tasks=tasks)["tasks"]
        assert (task["overrides"]["cpu"], task["overrides"]["memory"]) == ("2048", "8192")

    refused = shop.propose("--destroy", expect=3)
    assert refused.reason == "not-permitted"
    world.grant("alice", [shop.id], ["destroy"])
    run = shop.propose("--destroy").wait("awaiting_approval")
    assert [finding["reason"] for finding in run.record["guardrails"]["findings"]].count("destroy-requested") == 1
    run.approve()
    run.ended_well("applied")
    assert json.loads(shop.state()[0])["resources"] == []
