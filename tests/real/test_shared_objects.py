"""Two workspaces with the real AWS provider: one has a security group, a queue and a task definition, and the other uses them."""

import json
import time

HEAD = """
terraform {
  required_providers {
    aws = { source = "hashicorp/aws", version = "~> 6.0" }
  }
}

provider "aws" {
  region = "eu-central-1"
}
"""
NETWORK = HEAD + """
resource "aws_security_group" "db" {
  name        = "db"
  description = "First"
}

resource "aws_security_group" "unused" {
  name        = "unused"
  description = "First"
}

resource "aws_sns_topic" "alerts" {
  name = "alerts"
}

resource "aws_ecs_task_definition" "app" {
  family                = "app"
  container_definitions = jsonencode([{ name = "app", image = "app:1", memory = 128 }])
}
"""
APPLICATION = HEAD + """
data "aws_security_group" "db" {
  name = "db"
}

data "aws_ecs_task_definition" "app" {
  task_definition = "app"
}

data "aws_caller_identity" "current" {}

resource "aws_iam_policy" "publish" {
  name = "publish"
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect = "Allow", Action = "sns:Publish", Resource = "arn:aws:sns:eu-central-1:${data.aws_caller_identity.current.account_id}:alerts"
  }] })
}
"""


def test_replacing_what_another_workspace_uses_is_a_finding_and_a_release_is_none(newcomer, tmp_path):
    network, application = tmp_path / "network", tmp_path / "application"
    for folder, text in ((network, NETWORK), (application, APPLICATION)):
        folder.mkdir()
        (folder / "main.tf").write_text(text)
        newcomer.add(folder)
        newcomer.approve(newcomer.propose(folder))

    def group():
        return json.loads(newcomer.plangate("bob", "state", "show", "network", "aws_security_group.db", "--json"))

    deadline = time.monotonic() + 120
    while not group()["used_in"]["names"]:
        assert time.monotonic() < deadline, "the uses were not indexed"
        time.sleep(0.5)
    assert group()["used_in"] == {"names": ["application"], "unnamed": 0} and group()["arn"].endswith(group()["id"])
    assert "approved by bob" in newcomer.plangate("bob", "state", "show", "network", "aws_security_group.db")

    (network / "main.tf").write_text(NETWORK.replace("First", "Second").replace("app:1", "app:2").replace('name = "alerts"', 'name = "alarms"'))
    run = newcomer.propose(network)
    record = newcomer.record(run)
    used = {each["address"] for each in record["guardrails"]["findings"] if each["reason"] == "service-disrupted"}
    assert used == {"aws_security_group.db", "aws_sns_topic.alerts"}
    assert [each["name"] for each in record["other_users"]] == ["application"]
    shown = " ".join(newcomer.plangate("bob", "show", run).split())
    assert "1 other workspace still uses security group `db`" in shown and "main.tf:12" in shown, shown
