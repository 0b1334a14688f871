"""The real provider, with IAM enforced, judges the permission preflight."""

import json
import re
import shutil

from local import play
from local.stack import ROOT
from tests.permissions import denials, table
from tests.real.newcomer import FAILED, engine

INDEPENDENT = ROOT / "tests/permissions/independent.tf"
ROLE_AND_LOGS = """
resource "aws_cloudwatch_log_group" "orders" {
  name = "orders"
}
resource "aws_iam_role" "orders" {
  assume_role_policy = jsonencode({ Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }] })
}
"""


def set_policies(folder, plan, apply, **parameters):
    gate = play.running()
    gate.workspace(play.plangate(gate, "workspace", "get", folder.name)["document"]["id"], plan, apply, **parameters)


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
    assert re.search(r"permissions +not checked", newcomer.plangate("bob", "show", run))


def test_updates_and_passed_roles_are_predicted_for_five_kinds_of_role(newcomer, tmp_path):
    folder, iam = tmp_path / "updates", newcomer.stack.client("iam")
    folder.mkdir()
    iam.create_role(RoleName="app", AssumeRolePolicyDocument=denials.TRUST)
    iam.create_instance_profile(InstanceProfileName="app")
    iam.add_role_to_instance_profile(InstanceProfileName="app", RoleName="app")
    newcomer.stack.client("ec2").create_launch_template(LaunchTemplateName="app", LaunchTemplateData={"ImageId": "ami-12c6146b", "InstanceType": "t3.micro"})
    reads = ("arn:aws:dynamodb:eu-central-1:*:table/orders", "arn:aws:s3:::denials-files/*")
    newcomer.add(folder, reads=reads)
    resources = denials.EXISTING
    (folder / "main.tf.json").write_text(denials.to_json(resources))
    newcomer.approve(newcomer.propose(folder))

    all_predicted, all_denied = [], []
    for name, case in denials.CASES.items():
        document = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Resource": "*", **statement} for statement in case.statements]}
        arn = iam.create_policy(PolicyName=name.replace(" ", "-"), PolicyDocument=json.dumps(document))["Policy"]["Arn"]
        set_policies(folder, [play.READ_ONLY], [play.READ_ONLY, arn], PlanReadArns=",".join(reads))
        (folder / "main.tf.json").write_text(denials.to_json(denials.configuration(resources, case.denied | case.allowed)))
        run = newcomer.propose(folder)
        addresses = {address for address, _ in predicted(newcomer, run)}

        newcomer.plangate("bob", "approve", run, "--yes", "--watch", expect=FAILED)
        log = newcomer.plangate("alice", "log", run, "apply")
        begun, done = (set(re.findall(rf"^(\S+): (?:{events})", log, re.M)) for events in ("Creating|Modifying|Destroying", r"\w+ complete"))
        errors = [" ".join(error.split()) for error in re.split(r"^\W*Error: ", log, flags=re.M)[1:]]
        assert begun - done == set(case.denied) and done >= set(case.allowed), log
        assert len(errors) == len(case.denied) and all("not authorized" in error for error in errors), log
        assert addresses <= set(case.denied), name
        assert newcomer.record(run)["failure"]["cause"] == "permission-denied"

        all_predicted += addresses
        all_denied += case.denied
        resources = denials.configuration(resources, case.allowed)

    print(f"{len(all_predicted)} of {len(all_denied)} denied changes were predicted; missed: {sorted(set(all_denied) - set(all_predicted))}")
    assert len(all_denied) == 26 and len(all_predicted) >= 22


def test_the_provider_has_every_attribute_that_passes_a_role(newcomer, tmp_path):
    (tmp_path / "main.tf").write_text('provider "aws" {}\n')
    engine(tmp_path, "init", f"-plugin-dir={newcomer.mirror}")
    schemas, = json.loads(engine(tmp_path, "providers", "schema", "-json"))["provider_schemas"].values()

    for resource_type, *paths in table.read_rows(table.ACTIONS.with_name("roles.txt")):
        for path in paths:
            block, (*parents, name) = schemas["resource_schemas"][resource_type]["block"], path.split("[0].")
            for parent in parents:
                block = block["block_types"][parent]["block"]
            assert block["attributes"][name]["type"] == "string", path
