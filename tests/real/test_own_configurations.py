"""What else a newcomer meets after `make up` and `make workspace`."""

import datetime
import shutil
import socket

import pytest

from local.stack import ROOT
from tests.real.newcomer import FAILED


def workspace(newcomer, folder, text):
    folder.mkdir()
    (folder / "main.tf").write_text(text)
    newcomer.add(folder)
    return folder


def test_the_example_of_a_function_is_applied(newcomer, tmp_path):
    folder = shutil.copytree(ROOT / "examples/function", tmp_path / "function", ignore=shutil.ignore_patterns(".terraform*", "build"))
    newcomer.add(folder)
    newcomer.approve(newcomer.propose(folder))
    assert newcomer.stack.client("lambda").get_function_configuration(FunctionName="orders-reminder")["Handler"] == "reminder.handle"


ZIP = """
data "archive_file" "code" {
  type        = "zip"
  source_dir  = "${path.module}/src"
  output_path = "${path.module}/../build/app.zip"
}
resource "terraform_data" "code" {
  input = ["${basename(dirname(path.cwd))}/${basename(path.cwd)}", filemd5(data.archive_file.code.output_path), terraform.workspace]
}
"""


def test_a_folder_without_a_lock_file_keeps_its_path_in_every_clone(newcomer, tmp_path):
    top = tmp_path / "payments"
    top.mkdir()
    (top / "plangate.yaml").touch()
    folder = workspace(newcomer, top / "infra", ZIP)
    (folder / "src").mkdir()
    (folder / "src/app.py").write_text("pass")
    before = sorted(top.rglob("*"))
    run = newcomer.propose(folder)
    shown = newcomer.printed[-1][1].decode()
    assert all(part in shown for part in ('"payments/infra"', "hashicorp/archive ", "engine_workspace")), shown
    assert "provider-version-unlocked" in str(newcomer.record(run)["guardrails"])
    newcomer.approve(run)
    assert {"infra/src/app.py", "infra/.terraform.lock.hcl"} < set(newcomer.plangate("alice", "bundle", folder, "--list").split())
    assert sorted(top.rglob("*")) == before
    (folder / "terraform.tfvars").write_text("undeclared = 1")
    assert newcomer.record(newcomer.propose(top.rename(tmp_path / "clone") / "infra", expect=0))["status"] == "no_changes"
    assert b"warnings: 1 from OpenTofu/Terraform" in newcomer.printed[-2][1]


def test_a_plan_may_only_read_and_a_denied_one_names_the_parameter(newcomer, tmp_path):
    key = newcomer.stack.client("kms").create_key()["KeyMetadata"]["Arn"]
    folder = workspace(newcomer, tmp_path / "denied", f'data "aws_kms_ciphertext" "text" {{\n  key_id = "{key}"\n  plaintext = "text"\n}}\n')
    detail = newcomer.record(newcomer.propose(folder, expect=FAILED))["failure"]["detail"]
    assert "data.aws_kms_ciphertext.text" in detail and "AWS denied kms:Encrypt" in detail and "PlanPolicyArns" in detail


def test_what_the_engine_starts_has_instance_metadata_switched_off(newcomer, tmp_path):
    text = 'resource "terraform_data" "check" {\n  provisioner "local-exec" {\n    command = "test x$AWS_EC2_METADATA_DISABLED = xtrue"\n  }\n}\n'
    newcomer.approve(newcomer.propose(workspace(newcomer, tmp_path / "metadata", text)))


ROLES = """
variable "account" {
  default = "444455556666"
}
variable "hidden" {
  default   = "arn:aws:iam::777788889999:role/hidden"
  sensitive = true
}
provider "aws" {
  region = "eu-west-1"
  dynamic "assume_role" {
    for_each = terraform.applying ? ["deploy"] : ["reader"]
    content {
      role_arn = "arn:aws:iam::${var.account}:role/${assume_role.value}"
    }
  }
}
provider "aws" {
  alias  = "hidden"
  region = "eu-central-1"
  assume_role {
    role_arn = var.hidden
  }
}
resource "terraform_data" "one" {}
"""


def test_the_approver_is_told_the_role_of_the_apply_unless_it_is_a_secret(newcomer, tmp_path):
    run = newcomer.propose(workspace(newcomer, tmp_path / "roles", ROLES))
    shown, record = newcomer.plangate("bob", "show", run), newcomer.record(run)
    assert "444455556666 as role/deploy in eu-west-1 (aws)" in shown
    assert "an unknown account as an unknown role in eu-central-1 (aws.hidden)" in shown
    assert [finding["reason"] for finding in record["guardrails"]["findings"]] == ["provider-role-unconfirmed"] * 2 + ["provider-version-unlocked"]
    assert "777788889999" not in shown + str(record)


ELSEWHERE = """
provider "aws" {
  region      = "eu-central-1"
  max_retries = 1
  endpoints {
    sqs = "http://plain.localhost:PORT"
    kms = "https://tls.localhost:PORT"
  }
}
data "aws_sqs_queues" "all" {}
data "aws_kms_alias" "one" {
  name = "alias/one"
}
"""


def test_the_provider_reaches_no_other_endpoint(newcomer, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        run = newcomer.propose(workspace(newcomer, tmp_path / "elsewhere", ELSEWHERE.replace("PORT", str(port))), expect=FAILED)
        assert newcomer.refused_hosts() == {f"plain.localhost:{port}", f"tls.localhost:{port}"}
        assert "providers reach only the emulator" in newcomer.plangate("alice", "log", run)
        other.setblocking(False)
        with pytest.raises(BlockingIOError):
            other.accept()


def test_a_plan_with_a_token_of_eks_expires_with_it(newcomer, tmp_path):
    text = 'provider "aws" { region = "eu-central-1" }\ndata "aws_eks_cluster_auth" "shop" { name = "shop" }\nresource "terraform_data" "a" {}\n'
    run = newcomer.propose(workspace(newcomer, tmp_path / "cluster", text))
    shown = newcomer.printed[-1][1].decode()
    assert "with the token of aws_eks_cluster_auth" in shown and "k8s-aws-v1" not in shown, shown
    plan = newcomer.record(run)["plan"]
    lifetime = datetime.datetime.fromisoformat(plan["expires_at"]) - datetime.datetime.fromisoformat(plan["received_at"])
    assert datetime.timedelta(0) < lifetime < datetime.timedelta(minutes=15)
    newcomer.approve(run)
