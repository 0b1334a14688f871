"""A repository moves in: `repo init`, `make install`, `repo adopt`, and the steps that it prints."""

import json

import pytest

from deploy import settings
from deploy.install import questions
from deploy.install.answers import Answers
from gate import gate_of_its_own
from local.stack import ACCOUNT, REGION
from moving_in import Move

pytestmark = pytest.mark.xdist_group("moving-in")  # one gate for all
NETWORK = """terraform {
  backend "s3" {
    OLD
    key = "network.tfstate"
  }
}
resource "terraform_data" "vpc" {
  count = 4
  input = "vpc-${terraform.workspace}"
  lifecycle {
    precondition {
      condition     = terraform.workspace != "default"
      error_message = "Choose a workspace."
    }
  }
}
resource "terraform_data" "password" {
  triggers_replace = sensitive(var.password)
  lifecycle { ignore_changes = all }
}
variable "password" { default = "" }
output "vpc" { value = terraform_data.vpc[0].output }
"""
APP = """terraform {
  backend "s3" {}
}
data "terraform_remote_state" "network" {
  backend   = "s3"
  workspace = "live"
  config = {
    OLD
    key = "network.tfstate"
  }
}
resource "terraform_data" "app" { input = data.terraform_remote_state.network.outputs.vpc }
"""
# No registry is at hand for its provider.
QUEUE = {"version": 4, "terraform_version": "1.5.7", "serial": 3, "lineage": "queue", "outputs": {}, "resources": [
    {"mode": "managed", "type": "aws_sqs_queue", "name": "one", "provider": 'provider["registry.terraform.io/hashicorp/aws"]',
     "instances": [{"schema_version": 0, "attributes": {"id": "orders"}}]}]}


@pytest.fixture(scope="module")
def world():
    """The names of workspaces come from the folders, so other tests could have them."""
    with gate_of_its_own("moving-in") as world:
        yield world


@pytest.fixture
def move(world, tmp_path, monkeypatch):
    return Move(world, tmp_path, monkeypatch)


def backend(move):
    return f'bucket = "{move.bucket}"\nregion = "{REGION}"\nuse_path_style = true\n'


def statuses(answer):
    return {each["workspace"]: each["status"] for each in answer.json["workspaces"]}


def test_layers_move_in_from_their_backend_and_their_first_plans_change_nothing(world, move):
    old, ids = backend(move), {}
    move.write({"network/main.tf": NETWORK.replace("OLD", old), "app/main.tf": APP.replace("OLD", old), "app/app.s3.tfbackend": f'{old}key = "app.tfstate"\n'})
    secret = move.plant(ids, "network-live")
    move.before("network", "$ENGINE init && $ENGINE workspace new live && $ENGINE apply -auto-approve", TF_VAR_password=secret)
    move.before("app", "$ENGINE init -backend-config=app.s3.tfbackend && $ENGINE apply -auto-approve")
    move.types(f"plangate repo init --settings {move.settings} --adopter {world.admin.arn} --engine-workspace live --engine-workspace never")
    ids |= move.installs()
    before = move.untouched()

    # As if it had been interrupted after the first folder. `never` has no state, and the engine must not create one.
    first = move.types("plangate --json repo adopt network", expect=1, TF_LOG="trace", TF_LOG_PATH=f"{move.folder}/scratch/log")
    assert statuses(first) == {"network-live": "adopted", "network-never": "failed"}, first
    assert f"there is no state at `s3://{move.bucket}/env:/never/network.tfstate`" in first.err
    second = move.types("plangate repo adopt", expect=1)
    assert "1 adopted, 1 already had a state, 1 failed" in second.out and move.untouched() == before
    adopted = json.loads(world.object("state/live/terraform.tfstate", f"plangate-{ids['network-live']}-{ACCOUNT}"))
    original = json.loads(before[1]["env:/live/network.tfstate"])
    assert all(adopted[field] == original[field] for field in ("lineage", "serial", "resources")) and secret[:16] in str(adopted)

    # From here on, `app` can only get the outputs from plangate.
    world.stack.client("s3").delete_object(Bucket=move.bucket, Key="env:/live/network.tfstate")
    assert move.completes(second.out) == ["network-live", "app"]
    assert "changed-outside-gate" not in [event["what"]["type"] for event in world.chain(f"ws/{ids['network-live']}")]
    assert statuses(move.types("plangate --json repo adopt", expect=1)) == {"app": "complete", "network-live": "complete", "network-never": "failed"}
    world.stack.client("s3").put_object(Bucket=move.bucket, Key="app.tfstate", Body=json.dumps({**QUEUE, "serial": 0}))
    assert "is different from or newer than" in move.types("plangate repo adopt app", expect=1).err
    world.scan_for_secrets()


def test_each_workspace_is_reported_and_no_error_shows_a_credential(world, move):
    block = 'terraform {{\n  backend "s3" {{\n' + backend(move) + 'key = "{}"\n{}\n  }}\n}}\n'
    local = {**QUEUE, "resources": [{"mode": "managed", "type": "terraform_data", "name": "one", "provider": 'provider["terraform.io/builtin/terraform"]',
                                     "instances": [{"schema_version": 0, "attributes": {"id": "one"}}]}]}
    move.write({"queue/main.tf": block.format("queue", ""), "file/main.tf": "", "file/terraform.tfstate": json.dumps(local),
                # Only the engine can use a backend with `insecure`.
                "broken/main.tf": block.format("broken", 'insecure = false\nmax_retries = "hunter2-of-the-backend"')})
    world.stack.client("s3").put_object(Bucket=move.bucket, Key="queue", Body=json.dumps(QUEUE))
    move.types(f"plangate repo init --settings {move.settings} --adopter {world.admin.arn}")
    move.installs()
    answer = move.types("plangate --json repo adopt", expect=1)
    assert statuses(answer) == {"broken": "failed", "file": "adopted", "queue": "adopted"}, answer
    assert "a number is required" in answer.err and "hunter2" not in answer.out + answer.err

    # Somebody applies with the old backend after a plan has read the adopted state.
    move.types("plangate propose file --plan-only --watch --interval 0.2", by="alice")
    assert statuses(move.types("plangate --json repo adopt file")) == {"file": "present"}
    move.write({"file/terraform.tfstate": json.dumps({**local, "serial": 4})})
    assert "is different from or newer than" in move.types("plangate repo adopt file", expect=1).err

    move.write({"broken/main.tf": block.format("queue", "")})
    assert "`broken`, `queue` would share the state" in move.types("plangate repo adopt broken", expect=1).err


def test_make_install_completes_the_settings_that_init_has_begun(world, move, monkeypatch):
    move.settings.unlink()
    move.write({"main.tf": APP.replace("OLD", backend(move)).replace('backend "s3" {}', "")})
    move.types(f"plangate repo init --settings {move.settings} --adopter {world.admin.arn}")
    assert settings.are_begun(move.settings)
    answers = iter([REGION, "trial", "PowerUserAccess", "cli", "alice=alice bob=bob"])
    monkeypatch.setattr("sys.stdin.isatty", lambda: True)
    monkeypatch.setattr("builtins.input", lambda question: next(answers))
    settings.save(questions.settings(Answers(move.settings).ask, settings.read(move.settings)), move.settings)
    told, engine = settings.load(move.settings), {"name": world.gate.engine.name, "version": world.gate.engine.version}
    policies = {"PlanPolicyArns": "arn:aws:iam::aws:policy/ReadOnlyAccess", "ApplyPolicyArns": "arn:aws:iam::aws:policy/PowerUserAccess"}
    assert told.workspaces == {"infra": {"engine": engine, "policy": "default", "plan_reads": [f"arn:aws:s3:::{move.bucket}/env:/live/network.tfstate"],
                                         "parameters": {**policies, "AdoptPrincipalArns": world.admin.arn}}}
    assert told.image == {"engines": [engine]}
