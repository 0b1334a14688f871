"""The plan role is not the team's role: what the real provider makes of that does not reach an apply."""

import json

from tests.real.newcomer import FAILED

FUNCTION = """
data "archive_file" "code" {
  type                    = "zip"
  source_content          = "def handle(event, context): pass"
  source_content_filename = "app.py"
  output_path             = "${path.module}/code.zip"
}
resource "aws_lambda_function" "keyed" {
  function_name = "denials-keyed"
  role          = "ROLE"
  runtime       = "python3.13"
  handler       = "app.handle"
  filename      = data.archive_file.code.output_path
  kms_key_arn   = "KEY"
  lifecycle {
    ignore_changes = [environment]
  }
}
"""

GRANT = """
data "aws_caller_identity" "me" {}
data "aws_iam_session_context" "me" {
  arn = data.aws_caller_identity.me.arn
}
locals {
  trusted = TRUSTED
}
data "aws_iam_policy_document" "trust" {
  statement {
    actions = ["sts:AssumeRole"]
    principals {
      type        = "AWS"
      identifiers = [local.trusted]
    }
  }
}
resource "aws_iam_role" "admin" {
  name               = "denials-admin"
  assume_role_policy = data.aws_iam_policy_document.trust.json
  tags               = { By = data.aws_iam_session_context.me.issuer_name }
}
"""


def test_a_plan_fails_while_it_cannot_decrypt_variables_that_its_state_does_not_have(newcomer, tmp_path):
    stack = newcomer.stack
    key = stack.client("kms").create_key()["KeyMetadata"]["Arn"]
    trust = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"Service": "lambda.amazonaws.com"}, "Action": "sts:AssumeRole"}]}
    role = stack.client("iam").create_role(RoleName="denials-keyed", AssumeRolePolicyDocument=json.dumps(trust))["Role"]["Arn"]
    folder = tmp_path / "keyed"
    folder.mkdir()
    (folder / "main.tf").write_text(FUNCTION.replace("ROLE", role).replace("KEY", key))
    newcomer.add(folder)
    newcomer.approve(newcomer.propose(folder))
    assert newcomer.record(newcomer.propose(folder, "--plan-only", expect=0))["status"] == "no_changes"

    stack.client("lambda").update_function_configuration(FunctionName="denials-keyed", Environment={"Variables": {"RELEASE": "v42"}})
    failure = newcomer.record(newcomer.propose(folder, expect=FAILED))["failure"]
    denial, = failure["denied"]
    assert (denial["action"], denial["resource"], denial["policy"]) == ("kms:Decrypt", key, "identity-based policy"), failure

    allowed = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": denial["action"], "Resource": key}]}
    stack.client("iam").put_role_policy(RoleName=denial["role"].rpartition("/")[2], PolicyName="key", PolicyDocument=json.dumps(allowed))
    assert newcomer.record(newcomer.propose(folder, "--plan-only", expect=0))["status"] == "no_changes"


def test_only_a_grant_through_the_callers_arn_fails(newcomer, tmp_path):
    def trust(expression):
        (folder / "main.tf").write_text(GRANT.replace("TRUSTED", expression))

    folder = tmp_path / "caller"
    folder.mkdir()
    newcomer.add(folder)
    for expression in ("data.aws_caller_identity.me.arn", "data.aws_iam_session_context.me.issuer_arn"):
        trust(expression)
        run = newcomer.record(newcomer.propose(folder, expect=FAILED))
        assert (run["failure"]["reason"], run["guardrails"]["forbid"][0]["address"]) == ("policy-forbidden", "aws_iam_role.admin"), run["failure"]

    roles = newcomer.stack.client("iam").list_roles(PathPrefix="/plangate/plan/")["Roles"]
    plan_role, = (role["Arn"] for role in roles if role["RoleName"].endswith(f"{run['workspace']}-plan"))
    for expression, has_finding in ((f'"{plan_role}"', True), ('"arn:aws:iam::${data.aws_caller_identity.me.account_id}:root"', False)):
        trust(expression)
        outcome = newcomer.record(newcomer.propose(folder, "--plan-only", expect=0))["guardrails"]
        assert ("plan-role-granted" in json.dumps(outcome["findings"]), outcome.get("forbid", [])) == (has_finding, []), outcome
