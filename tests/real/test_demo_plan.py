"""The plan that the README reviews and the demo replays is one of the real provider. With PLANGATE_RECORD=1, this records it again."""

import json
import os
import re

from local.stack import ROOT
from tests.real.newcomer import engine

EXAMPLE = ROOT / "examples/ledger"
CHANGED = {"aws_dynamodb_table.ledger": "hash_key", "aws_security_group.web": "ingress", "aws_cloudwatch_event_rule.settle": "schedule_expression",
           "aws_cloudwatch_log_group.web": "retention_in_days", "aws_ecs_task_definition.api": "container_definitions"}


def changes(plan):
    def value(row, side):
        # The ARN of a secret ends in random letters.
        return re.sub(r"(:secret:\w+)-\w{6}", r"\1", json.dumps(row["change"][side][CHANGED[row["address"]]]))

    changed = [row for row in plan["resource_changes"] if row["change"]["actions"] != ["no-op"]]
    return {row["address"]: (row["change"]["actions"], value(row, "before"), value(row, "after")) for row in changed}


def test_the_recorded_plan_is_what_the_provider_plans(newcomer, tmp_path):
    folder, edited = tmp_path / "ledger", (EXAMPLE / "main.tf").read_text()
    folder.mkdir()
    (folder / "main.tf").write_text(re.sub(r"= .* # was ", "= ", edited))
    newcomer.add(folder)
    newcomer.approve(newcomer.propose(folder))

    (folder / "main.tf").write_text(edited)
    plan_file = newcomer.plan_file(folder, newcomer.propose(folder))
    engine(folder, "init", "-backend=false", f"-plugin-dir={newcomer.mirror}")
    planned = json.loads(engine(folder, "show", "-json", plan_file))
    if os.environ.get("PLANGATE_RECORD") == "1":
        (EXAMPLE / "plan.json").write_text(json.dumps(planned, separators=(",", ":")) + "\n")
    assert changes(planned) == changes(json.loads((EXAMPLE / "plan.json").read_text()))
