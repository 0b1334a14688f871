"""Units that the real Terragrunt has applied move in with their states."""

import json
import os

import pytest

from gate import gate_of_its_own
from in_place import KeepingTeam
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


def test_units_keep_their_states_and_terragrunt_goes_on_working(world, tmp_path, monkeypatch):
    team = KeepingTeam(world, tmp_path, monkeypatch)
    team.variables["PLANGATE_TERRAGRUNT"] = TERRAGRUNT
    settings = f'encrypt = true\n    kms_key_id = "{team.key}"\n    dynamodb_table = run_cmd("echo", "{team.table}")\n    use_path_style'
    reader = NETWORK.replace('inputs = { below = "vpc" }', 'dependency "base" { config_path = "../base" }\ninputs = { below = dependency.base.outputs.value }')
    files = {"root.hcl": ROOT.replace("use_path_style", settings), "base/terragrunt.hcl": NETWORK, "top/terragrunt.hcl": reader,
             "modules/layer/main.tf": LAYER + 'output "value" { value = terraform_data.one.output }\n'}
    team.write({name: text.replace("BUCKET", team.bucket).replace("REGION", REGION) for name, text in files.items()})

    def terragrunt(unit, command):
        team.before(unit, f"cp {team.top}/{unit}/terragrunt.hcl . && TG_TF_PATH=$ENGINE {TERRAGRUNT} run --non-interactive -- {command}")

    for unit in ("base", "top"):
        terragrunt(unit, "apply -auto-approve")
    team.keeps_states()
    assert team.kept("base")["dynamodb_table"].endswith(f":table/{team.table}")

    team.edit("base/terragrunt.hcl", '"vpc"', '"by-terragrunt"')
    terragrunt("base", "apply -auto-approve")
    team.plangate_applies("top")
    terragrunt("top", "plan -detailed-exitcode")

    team.edit("base/terragrunt.hcl", '"by-terragrunt"', '"by-plangate"')
    for unit in ("base", "top"):
        team.plangate_applies(unit)
        terragrunt(unit, "plan -detailed-exitcode")
        assert team.has_right_checksum(f"{unit}/terraform.tfstate") and team.object(f"{unit}/terraform.tfstate")[1] == team.key
