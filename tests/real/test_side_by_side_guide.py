"""The rehearsal of a migration in docs/guides/sandbox-migration.md, with the real AWS provider."""

import json
import os
import shlex
import subprocess
import sys

from local import play
from local.deploy import find_engine
from local.stack import ROOT
from tests.manual.pages import blocks

# The provider reads a bucket's tags from a host of its own, which only the sandbox's proxy resolves.
NETWORK = """
terraform {
  backend "s3" {
    bucket = "acme-states"
    key    = "network.tfstate"
    region = "eu-central-1"
  }
}
resource "aws_s3_bucket" "logs" {
  bucket = "acme-logs"
  tags   = { team = "platform" }
}
"""


def test_plans_read_the_state_that_was_applied_by_hand(newcomer, tmp_path):
    clone, settings = tmp_path / "infrastructure", tmp_path / "deploy.json"
    (clone / "network").mkdir(parents=True)
    (clone / "network/main.tf").write_text(NETWORK)
    subprocess.run(["git", "init", "-q", clone], check=True)
    newcomer.stack.client("s3").create_bucket(Bucket="acme-states", CreateBucketConfiguration={"LocationConstraint": "eu-central-1"})

    by_hand, = (block for block in blocks("start/try-it-locally.md", "sh") if "tofu -chdir=network apply" in block)
    by_hand = by_hand[by_hand.index("tofu "):]
    by_hand = by_hand.replace("tofu ", f"{shlex.quote(str(find_engine().path))} ")
    options = {"TF_CLI_ARGS_init": f"-plugin-dir={newcomer.mirror}", "TF_CLI_ARGS_apply": "-auto-approve", "CHECKPOINT_DISABLE": "1"}
    applied = subprocess.run(["sh", "-ec", f"{newcomer.shells['administrator']}\n{by_hand}"], cwd=clone, capture_output=True, text=True, timeout=600,
                             env={"PATH": os.defpath, "HOME": str(tmp_path), **options})
    assert applied.returncode == 0, applied.stdout + applied.stderr

    newcomer.plangate("administrator", "repo", "init", "--beside", "--settings", str(settings), "--default-region", "eu-central-1", folder=clone)
    assert json.loads(settings.read_text())["workspaces"]["network"]["beside"]["bucket"] == "acme-states"
    created = subprocess.check_output([sys.executable, "-m", "local.workspaces", "--settings", settings], cwd=ROOT, text=True,
                                    env=os.environ | {"PLANGATE_STACK": play.NAME})
    assert "`shop`" not in created

    run = newcomer.plangate("alice", "propose", "network", "--plan-only", "--watch", folder=clone).split()[0]
    assert newcomer.record(run)["status"] == "no_changes"
