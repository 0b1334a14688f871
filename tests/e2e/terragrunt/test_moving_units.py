"""Units that the real Terragrunt has applied move in with their states."""

import json
import os

import pytest

from gate import gate_of_its_own
from local.stack import ACCOUNT, REGION
from moving_in import Move

TERRAGRUNT = os.environ.get("PLANGATE_TERRAGRUNT", "")
pytestmark = pytest.mark.skipif(not TERRAGRUNT, reason="PLANGATE_TERRAGRUNT is not set: use `make test-real`")

# Only Terragrunt can tell the bucket, and no engine knows its tags.
ROOT = """remote_state {
  backend  = "s3"
  generate = { path = "backend.tf", if_exists = "overwrite" }
  config = {
    bucket         = run_cmd("echo", "BUCKET")
    key            = "${path_relative_to_include()}/terraform.tfstate"
    region         = "REGION"
    use_path_style = true
    s3_bucket_tags = { team = "shop" }
  }
}
"""
NETWORK = 'include { path = find_in_parent_folders("root.hcl") }\nterraform { source = "../modules//layer" }\ninputs = { below = "vpc" }\n'
APP = """terraform { source = "../modules//layer" }
generate "backend" {
  path      = "backend.tf"
  if_exists = "overwrite"
  contents  = <<-EOT
    terraform {
      backend "s3" {
        bucket         = "BUCKET"
        key            = "${basename(get_terragrunt_dir())}.tfstate"
        region         = "REGION"
        use_path_style = true
      }
    }
  EOT
}
dependency "network" { config_path = "../network" }
inputs = { below = dependency.network.outputs.id }
"""
LAYER = 'variable "below" { type = string }\nresource "terraform_data" "one" { input = var.below }\noutput "id" { value = terraform_data.one.id }\n'


@pytest.fixture(scope="module")
def world():
    """The names of workspaces come from the folders, so other tests could have them."""
    with gate_of_its_own("moving-units") as world:
        yield world


def test_units_move_in_from_their_backend_and_their_first_plans_change_nothing(world, tmp_path, monkeypatch):
    move = Move(world, tmp_path, monkeypatch)
    move.variables["PLANGATE_TERRAGRUNT"] = TERRAGRUNT
    files = {"root.hcl": ROOT, "network/terragrunt.hcl": NETWORK, "app/terragrunt.hcl": APP, "modules/layer/main.tf": LAYER}
    move.write({name: text.replace("BUCKET", move.bucket).replace("REGION", REGION) for name, text in files.items()})
    for unit in ("network", "app"):
        move.before(unit, f"{TERRAGRUNT} run --non-interactive --tf-path $ENGINE -- apply -auto-approve")
    move.types(f"plangate repo init --settings {move.settings} --adopter {world.admin.arn}")
    assert set(move.installs()) == {"app", "network"}
    before = move.untouched()
    adopted = move.types("plangate repo adopt")
    assert "2 adopted" in adopted.out and move.untouched() == before
    assert move.completes(adopted.out) == ["network", "app"]


def test_a_trial_locates_a_state_whose_bucket_depends_on_the_account(world, tmp_path, monkeypatch):
    move = Move(world, tmp_path, monkeypatch)
    move.variables["PLANGATE_TERRAGRUNT"] = TERRAGRUNT
    root = ROOT.replace('run_cmd("echo", "BUCKET")', '"states-${get_aws_account_id()}"').replace("REGION", REGION)
    for account in ("staging", "prod"):
        move.write({f"{account}/root.hcl": root, f"{account}/db/terragrunt.hcl": NETWORK.replace("../modules", "../../modules")})
    move.write({"modules/layer/main.tf": LAYER})

    init = f"plangate repo init --settings {move.settings}"
    assert "once for each account's directory" in move.types(f"{init} --beside", expect=3).out
    move.types(f"{init} --beside staging")
    beside = json.loads(move.settings.read_text())["workspaces"]["staging-db"]["beside"]
    assert beside == {"bucket": f"states-{ACCOUNT}", "key": "db/terraform.tfstate", "region": REGION}

    # As if it had been located with the credentials of another account.
    move.settings.write_text(move.settings.read_text().replace(f"states-{ACCOUNT}", "states-999988887777"))
    move.types(f"{init} --beside staging")
    assert json.loads(move.settings.read_text())["workspaces"]["staging-db"]["beside"] == beside

    move.types(f"{init} --end-beside")
    move.installs()
    assert "once for each account's directory" in move.types("plangate repo adopt", expect=1).err
