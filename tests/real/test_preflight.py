"""The real provider, with IAM enforced, judges the permission preflight."""

import json
import re
import shutil

from local import play
from local.stack import ROOT
from tests.permissions import table
from tests.real.newcomer import FAILED

INDEPENDENT = ROOT / "tests/permissions/independent.tf"
ROLE_AND_LOGS = """
resource "aws_cloudwatch_log_group" "orders" {
  name = "orders"
}
resource "aws_iam_role" "orders" {
  assume_role_policy = jsonencode({ Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }] })
}
"""


def set_policies(folder, plan, apply):
    gate = play.running()
    gate.workspace(play.plangate(gate, "workspace", "get", folder.name)["document"]["id"], plan, apply)


def predicted(newcomer, run):
    outcome = newcomer.record(run)["guardrails"]
    assert outcome["findings_total"] == len(outcome["findings"])
    return {(finding["address"], finding["path"].split()[0]) for finding in outcome["findings"] if finding["reason"] == "apply-may-fail"}


def test_every_predicted_denial_happens_and_nearly_every_denial_is_predicted(newcomer, tmp_path):
    folder = tmp_path / "denials"
    folder.mkdir()
    shutil.copy(INDEPENDENT, folder)
    types = re.findall(r'^resource "(\w+)"', INDEPENDENT.read_text(), re.M)
    removed = [create for name, create, *_ in table.read_rows(table.ACTIONS) if name in types]
    policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "NotAction": removed, "Resource": "*"}]}
    arn = newcomer.stack.client("iam").create_policy(PolicyName="no-creations", PolicyDocument=json.dumps(policy))["Policy"]["Arn"]
    newcomer.add(folder)
    set_policies(folder, [play.READ_ONLY], [arn])

    run = newcomer.propose(folder)
    actions = {action for _, action in predicted(newcomer, run)}
    newcomer.plangate("bob", "approve", run, "--yes", "--watch", expect=FAILED)
    denied = set(re.findall(r"not authorized to perform: ([\w-]+:\w+)", " ".join(newcomer.plangate("alice", "log", run).split())))

    print(f"{len(actions)} of {len(denied)} denials were predicted, for {len(types)} types")
    assert actions <= denied
    assert len(denied) >= 30 and len(actions) >= 0.9 * len(denied), denied - actions


def test_a_power_user_is_warned_and_a_sufficient_or_unreadable_role_is_not(newcomer, tmp_path):
    folder = tmp_path / "power-user"
    folder.mkdir()
    (folder / "main.tf").write_text(ROLE_AND_LOGS)
    newcomer.add(folder)
    power_user = ["arn:aws:iam::aws:policy/PowerUserAccess"]

    def plan():
        return newcomer.propose(folder, "--plan-only", expect=0)

    assert predicted(newcomer, plan()) == set()

    set_policies(folder, [play.READ_ONLY], power_user)
    run = plan()
    shown = " ".join(newcomer.plangate("bob", "show", run).split())
    assert predicted(newcomer, run) == {("aws_iam_role.orders", "iam:CreateRole")}
    assert "The apply role cannot call `iam:CreateRole`, which `aws_iam_role.orders` needs" in shown and "ApplyPolicyArns" in shown

    set_policies(folder, [], power_user)
    run = plan()
    assert predicted(newcomer, run) == set()
    assert "permissions not checked" in newcomer.plangate("alice", "log", run)
