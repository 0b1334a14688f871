"""What the engine's own plan does not print is in no comment, Slack message or page."""

import json
import shutil
import urllib.request

from tests.real.newcomer import engine

PLANTED = ["plantedindrift", "plantedintag", "plantedinrule", "plantedinattribute", "plantedinmap", "plantedinresource", "plantedinvariable"]
CONFIGURATION = """
variable "unused" {}
variable "stage" {}

resource "aws_cloudwatch_event_rule" "ignored" {
  name                = "ignored"
  schedule_expression = "rate(1 day)"
  lifecycle { ignore_changes = [description] }
}
resource "aws_cloudwatch_event_rule" "changed" {
  name                = "changed"
  description         = "plantedinattribute"
  schedule_expression = "rate(1 day)"
  tags                = { Stage = var.stage, Note = "plantedinmap", Pipeline = "none" }
  lifecycle { ignore_changes = [tags["Pipeline"]] }
}
resource "aws_cloudwatch_event_rule" "unchanged" {
  name                = "unchanged"
  description         = "plantedinresource"
  schedule_expression = "rate(1 day)"
}
resource "aws_security_group" "web" { name = "web" }
resource "random_id" "cookie" { byte_length = 24 }
"""


def test_planted_values_are_only_where_the_engine_prints_them(newcomer, tmp_path):
    (folder := tmp_path / "unprinted").mkdir()
    (folder / "main.tf").write_text(CONFIGURATION)
    initialised = shutil.copytree(folder, tmp_path / "initialised")
    engine(initialised, "init", f"-plugin-dir={newcomer.mirror}")
    newcomer.add(folder)
    newcomer.approve(newcomer.propose(folder, "--var", "stage=first", "--var", "unused=plantedinvariable"))

    events, ec2 = newcomer.stack.client("events"), newcomer.stack.client("ec2")
    events.put_rule(Name="ignored", ScheduleExpression="rate(1 day)", Description="plantedindrift")
    events.tag_resource(ResourceARN=events.describe_rule(Name="changed")["Arn"], Tags=[{"Key": "Pipeline", "Value": "plantedintag"}])
    ssh = {"IpProtocol": "tcp", "FromPort": 22, "ToPort": 22, "IpRanges": [{"CidrIp": "0.0.0.0/0", "Description": "plantedinrule"}]}
    group, = ec2.describe_security_groups(Filters=[{"Name": "group-name", "Values": ["web"]}])["SecurityGroups"]
    ec2.authorize_security_group_ingress(GroupId=group["GroupId"], IpPermissions=[ssh])

    def slack():
        with urllib.request.urlopen(json.loads((newcomer.stack.directory / "gate.json").read_text())["slack"]) as page:
            return page.read().decode()

    # The first plan has printed what it creates.
    earlier = slack()
    options = ("--var", "stage=second", "--var", "unused=plantedinvariable")
    run = newcomer.propose(folder, *options)
    plan = engine(initialised, "show", "-json", newcomer.plan_file(folder, run))
    (initialised / "plan.json").write_text(plan)
    generated, = (one["change"]["after"]["id"] for one in json.loads(plan)["resource_changes"] if one["type"] == "random_id")
    assert all(value in plan for value in PLANTED)

    for command in (("show", run), ("review", initialised / "plan.json")):
        newcomer.plangate("bob", *command, "--html", tmp_path / "page.html")
        for text in (newcomer.plangate("bob", *command), newcomer.plangate("bob", *command, "--markdown"), (tmp_path / "page.html").read_text()):
            assert [value for value in [*PLANTED, generated] if value in text] == [], text
            assert all(shown in text for shown in ("second", "Pipeline", "Port 22")), text
    log = newcomer.plangate("bob", "log", run, "plan")
    assert "random_id.cookie" in log and generated not in log + newcomer.plangate("bob", "state", "show", folder.name, "random_id.cookie")

    newcomer.approve(run)
    later = slack()
    assert "Port 22" in later and "Port 22" not in earlier, "the search covers the card of the second plan"
    assert [value for value in [*PLANTED, generated] if later.count(value) > earlier.count(value)] == []

    events.put_rule(Name="ignored", ScheduleExpression="rate(1 day)", Description="to be accepted")
    assert "to be accepted" in newcomer.plangate("bob", "show", newcomer.propose(folder, "--refresh-only", *options))
