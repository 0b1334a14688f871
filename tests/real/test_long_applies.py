"""Applies that outlast their first credentials, or their time limit."""

import json
import re

from local import play
from local.launcher.roles import SECONDS_TAG
from tests.real.newcomer import FAILED

SESSION_SECONDS = 20
OUTLASTING = f"""
provider "aws" {{ region = "eu-central-1" }}
resource "aws_cloudwatch_log_group" "before" {{
  name = "long-before"
}}
resource "terraform_data" "wait" {{
  depends_on = [aws_cloudwatch_log_group.before]
  provisioner "local-exec" {{
    command = "sleep {2 * SESSION_SECONDS + 5}"
  }}
}}
resource "aws_cloudwatch_log_group" "after" {{
  name       = "long-after"
  depends_on = [terraform_data.wait]
}}
"""
# The provider waits about 25 seconds for each queue.
QUEUE = """
resource "aws_sqs_queue" "number_%d" {
  name       = "long-%d"
  depends_on = [%s]
  timeouts { create = "2h" }
}
"""


def test_the_credentials_of_the_runner_the_backend_and_the_provider_are_renewed(newcomer, tmp_path):
    folder = tmp_path / "outlasting"
    folder.mkdir()
    (folder / "main.tf").write_text(OUTLASTING)
    newcomer.add(folder)
    role = play.plangate(play.running(), "workspace", "get", folder.name)["document"]["spec"]["apply_role"]
    newcomer.stack.client("iam").tag_role(RoleName=role.rsplit("/", 1)[-1], Tags=[{"Key": SECONDS_TAG, "Value": str(SESSION_SECONDS)}])

    run = newcomer.propose(folder)
    newcomer.approve(run)

    record = newcomer.record(run)
    assert "apply_warnings" not in record and record["apply"]["log"] and record["apply"]["state_after"] != record["apply"]["state_before"]
    assert len(newcomer.stack.client("logs").describe_log_groups(logGroupNamePrefix="long-")["logGroups"]) == 2


def test_the_time_limit_is_named_before_the_approval_and_after_the_failure(newcomer, tmp_path):
    folder = tmp_path / "limited"
    folder.mkdir()
    (folder / "main.tf").write_text("".join(QUEUE % (number, number, f"aws_sqs_queue.number_{number - 1}" if number else "") for number in range(5)))
    newcomer.add(folder)
    document = play.plangate(play.running(), "workspace", "get", folder.name)["document"]
    document["spec"]["apply_minutes"] = 1
    play.plangate(play.running(), "workspace", "put", "-", stdin=json.dumps(document))

    run = newcomer.propose(folder)
    assert "apply_minutes" in newcomer.plangate("bob", "show", run)
    printed = newcomer.plangate("bob", "approve", run, "--yes", "--watch", expect=FAILED).split("apply-errored")[-1]

    print(printed)
    record = json.loads(newcomer.plangate("alice", "show", run, "--json"))["run"]
    assert (record["failure"]["cause"], record.get("next_steps")) == ("time-limit", None)
    assert "apply_minutes" in printed and "#keep-a-tainted-resource" in printed and "--again" not in printed
    assert re.search(r"in progress in AWS: aws_sqs_queue\.number_\d$", newcomer.plangate("alice", "show", run), re.M)
