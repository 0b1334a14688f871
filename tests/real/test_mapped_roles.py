"""Unchanged configurations with profiles and `assume_role` blocks, in two accounts."""

import json

import pytest

from deploy import stack_parameters
from local import play
from local.stack import ACCOUNT, ROOT, SECOND_ACCOUNT
from tests.real.newcomer import FAILED

# What the configuration names, and people assume by hand. No role of the workspace may.
NAMED = f"arn:aws:iam::{SECOND_ACCOUNT}:role/administrator"
SESSION_SECONDS = 24

PROFILES = """
variable "project" {
  default = "shop"
}
provider "aws" {
  region  = "eu-central-1"
  profile = "${var.project}-dev"
}
provider "aws" {
  alias   = "there"
  region  = "eu-central-1"
  profile = "${var.project}-prod"
}
"""
ROLES = """
variable "accounts" {
  default   = { there = "444455556666" }
  sensitive = true
}
provider "aws" {
  alias  = "there"
  region = "eu-central-1"
  assume_role {
    role_arn     = format("arn:aws:iam::%s:role/administrator", var.accounts["there"])
    session_name = "by-hand"
  }
}
provider "aws" {
  region = "eu-central-1"
  dynamic "assume_role" {
    for_each = toset(["arn:aws:iam::111122223333:role/by-hand"])
    iterator = role
    content {
      role_arn = role.value
    }
  }
}
"""
RESOURCES = """
resource "aws_cloudwatch_log_group" "here" {
  name = "NAME-here"
}
resource "terraform_data" "slow" {
  provisioner "local-exec" {
    command = "sleep SECONDS"
  }
}
resource "aws_cloudwatch_log_group" "there" {
  provider   = aws.there
  name       = "NAME-there"
  depends_on = [terraform_data.slow]
}
"""
# As CDK for Terraform writes it. The role of the last block counts, and its profile does not exist.
IN_JSON = {
    "provider": {"aws": [{"alias": "json", "profile": "absent", "assume_role": [{"role_arn": f"{NAMED}-hub"}, {"role_arn": NAMED, "duration": "1h"}]}]},
    "data": {"aws_caller_identity": {"json": {"provider": "aws.json"}}},
    "output": {"caller": {"value": "arn:aws:iam::111122223333:role/${split(\"/\", data.aws_caller_identity.json.arn)[1]}"}},
}
WRITE = """
data "aws_kms_ciphertext" "write" {
  provider  = aws.there
  key_id    = "%s"
  plaintext = "text"
}
"""


def with_roles(newcomer, folder, entries):
    """Adds the workspace, with the roles of infra/estate.yaml in the second account. `entries` makes its `aws_roles` of them."""
    newcomer.add(folder)
    gate, there = play.running(), newcomer.stack.second_account()
    document = play.plangate(gate, "workspace", "get", folder.name)["document"]
    made = newcomer.stack.deploy(ROOT / "infra/estate.yaml", f"estate-{folder.name}", {
        "WorkspaceId": document["id"], "GateAccountId": ACCOUNT, "GateName": gate.name, "PlanPolicyArns": play.READ_ONLY, "ApplyPolicyArns": play.ADMINISTRATOR,
    }, session=there)
    document["spec"]["aws_roles"] = entries({"plan_role": made["PlanRoleArn"], "apply_role": made["ApplyRoleArn"]})
    play.plangate(gate, "workspace", "put", "-", stdin=json.dumps(document))
    gate.workspace(document["id"], [play.READ_ONLY], [play.ADMINISTRATOR], **stack_parameters.credentials(document["spec"]))
    return f"{document['id']}-apply"


@pytest.mark.parametrize(("name", "providers", "entries", "seconds"), [
    ("profiles", PROFILES, lambda roles: [{"profile": "shop-dev"}, {"profile": "shop-prod", **roles}], 0),
    # This apply takes longer than its first session.
    ("roles", ROLES, lambda roles: [{"role": f"arn:aws:iam::{ACCOUNT}:role/by-hand"}, {"role": NAMED, **roles}], SESSION_SECONDS),
], ids=["profiles", "roles"])
def test_a_configuration_is_applied_in_two_accounts_and_its_plans_cannot_write(newcomer, tmp_path, name, providers, entries, seconds):
    folder, there = tmp_path / name, newcomer.stack.second_account()
    folder.mkdir()
    (folder / "main.tf").write_text(providers + RESOURCES.replace("NAME", name).replace("SECONDS", str(seconds)))
    apply_role = with_roles(newcomer, folder, entries)
    if seconds:
        (folder / "more.tf.json").write_text(json.dumps(IN_JSON))
        there.client("iam").tag_role(RoleName=apply_role, Tags=[{"Key": "local-session-seconds", "Value": str(seconds)}])
    run = newcomer.propose(folder)
    shown = newcomer.plangate("bob", "show", run)
    assert ("an unknown role" if seconds else f"{SECOND_ACCOUNT} as role/plangate/estate/apply/{apply_role}") in shown, shown
    assert not seconds or f'caller = "arn:aws:iam::111122223333:role/{apply_role.removesuffix("apply")}plan"' in shown, shown
    preflight = "has an unknown role" if seconds else f"read the permissions of arn:aws:iam::{SECOND_ACCOUNT}:"
    assert preflight in newcomer.plangate("alice", "log", run)
    newcomer.approve(run)
    (folder / "more.tf.json").unlink(missing_ok=True)
    for account, expected in ((newcomer.stack, "here"), (there, "there")):
        assert [group["logGroupName"] for group in account.client("logs").describe_log_groups(logGroupNamePrefix=name)["logGroups"]] == [f"{name}-{expected}"]

    (folder / "write.tf").write_text(WRITE % there.client("kms").create_key()["KeyMetadata"]["Arn"])
    run = newcomer.propose(folder, expect=FAILED)
    assert "AWS denied kms:Encrypt" in newcomer.record(run)["failure"]["detail"]
    assert f"assumed-role/{apply_role.removesuffix('apply')}plan/{run} is not authorized" in newcomer.plangate("alice", "log", run)
