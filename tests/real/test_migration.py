"""Migrations that need the real AWS provider or OpenTofu, in the sandbox of `make up`."""

import json
import os
import re
import subprocess

from local import play
from local.deploy import find_engine
from local.stack import REGION
from tests.real.newcomer import FAILED, WAITS

GROUP = 'resource "aws_cloudwatch_log_group" "{0}" {{\n  name = "/migration/{0}"\n  retention_in_days = 30\n}}\n'.format
ENCRYPTED = """terraform {
  backend "s3" {
    bucket         = "encrypted-states"
    key            = "vault.tfstate"
    region         = "%s"
    use_path_style = true
  }
  encryption {
    key_provider "pbkdf2" "own" { passphrase = "correct horse battery staple" }
    method "aes_gcm" "own" { keys = key_provider.pbkdf2.own }
    state { method = method.aes_gcm.own }
  }
}
resource "terraform_data" "one" { input = "first" }
"""


def by_hand(newcomer, folder, command, **variables):
    environment = {"PATH": os.defpath, "HOME": str(folder.parent), "ENGINE": str(find_engine().path), "AWS_EC2_METADATA_DISABLED": "true",
                   **newcomer.stack.environment(), **variables}
    return subprocess.run(f"$ENGINE {command}", shell=True, cwd=folder, env=environment, capture_output=True, text=True, timeout=300)


def change_workspace(name, **fields):
    gate = play.running()
    document = play.plangate(gate, "workspace", "get", name)["document"]
    play.plangate(gate, "workspace", "put", "-", stdin=json.dumps({**document, "spec": document["spec"] | fields}))


def test_a_root_that_got_its_region_from_the_pipeline_creates_nothing_in_another_one_unseen(newcomer, tmp_path):
    (folder := tmp_path / "logs").mkdir()
    (folder / "main.tf").write_text('provider "aws" {}\n' + GROUP("first"))
    done = by_hand(newcomer, folder, f"init -plugin-dir={newcomer.mirror} && $ENGINE apply -auto-approve", AWS_REGION="us-west-2")
    assert done.returncode == 0, done.stderr
    newcomer.add(folder)
    newcomer.plangate("administrator", "state", "adopt", "logs", folder / "terraform.tfstate")
    (folder / "second.tf").write_text(GROUP("second"))

    def findings(run):
        return [each.get("attribute") or each.get("path") for each in newcomer.record(run)["guardrails"]["findings"] if each["reason"] == "provider-changed"]

    change_workspace("logs", default_region="none")  # as in an installation: only the sandbox has a default
    assert "`default_region`" in newcomer.record(newcomer.propose(folder, "--plan-only", expect=FAILED))["failure"]["detail"]
    change_workspace("logs", default_region=REGION)
    assert findings(newcomer.propose(folder, "--plan-only", expect=0)) == [f"default region {REGION}"]

    change_workspace("logs", default_region="us-west-2")
    run = newcomer.propose(folder)
    assert findings(run) == []
    newcomer.approve(run)
    groups = newcomer.stack.session().client("logs", region_name="us-west-2").describe_log_groups(logGroupNamePrefix="/migration/")["logGroups"]
    assert sorted(each["logGroupName"] for each in groups) == ["/migration/first", "/migration/second"]


def test_an_encrypted_state_is_copied_as_it_is_and_its_old_copy_is_retired(newcomer, tmp_path):
    (folder := tmp_path / "vault").mkdir()
    (folder / "main.tf").write_text(ENCRYPTED % REGION)
    (tmp_path / "plangate.yaml").write_text("folders:\n  vault: vault\n")
    subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
    newcomer.stack.client("s3").create_bucket(Bucket="encrypted-states", CreateBucketConfiguration={"LocationConstraint": REGION})
    done = by_hand(newcomer, folder, "init && $ENGINE apply -auto-approve")
    assert done.returncode == 0, done.stderr
    newcomer.add(folder)
    play.put(play.running(), "grant", "administrator-proposes", {"person": "administrator", "workspaces": ["*"], "actions": ["read", "propose"]})

    newcomer.plangate("administrator", "repo", "adopt", "--verify", "--no-wait", "--interval", "0.2", folder=tmp_path, expect=WAITS)
    newcomer.approve(re.findall(r"plangate approve (run-\w+)", newcomer.printed[-1][1].decode())[0])
    newcomer.plangate("administrator", "repo", "retire", "--yes", folder=tmp_path)
    assert by_hand(newcomer, folder, "plan").returncode == 1
