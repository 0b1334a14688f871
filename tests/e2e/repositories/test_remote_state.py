"""`terraform_remote_state`: a workspace reads the outputs of another one only if that one permits it."""

import contextlib
import json
import secrets
import subprocess

from console import Visit
from local.deploy import binary
from local.slack import CHANNEL
from local.stack import REGION


def reads(workspace):
    """A configuration that passes on an output of this workspace."""
    config = f'bucket = "{workspace.bucket}"\n    key = "{workspace.state_key}"\n    region = "{REGION}"'
    return f"""data "terraform_remote_state" "network" {{
  backend = "s3"
  config = {{
    {config}
  }}
}}
output "vpc" {{
  value = data.terraform_remote_state.network.outputs.vpc
}}
"""


def test_the_outputs_of_another_workspace_are_read_only_with_its_permission(workspace):
    reader = workspace()
    network = workspace(template={"StateReaderArns": f"{reader.outputs['PlanRoleArn']},{reader.outputs['ApplyRoleArn']}"})
    network.configure('output "vpc" {\n  value = "vpc-1"\n}\n')
    network.applied().settled()
    reader.configure(reads(network))
    run = reader.propose("--plan-only")
    assert run.end() == "planned", run.story()

    reader.configure(reads(workspace()))
    refused = reader.propose("--plan-only")
    assert (refused.end(), refused.failure) == ("failed", "plan-errored")
    detail = refused.record["failure"]["detail"]
    assert "terraform_remote_state" in detail and "StateReaderArns" in detail and "Parameter Store" in detail


def comment_of(run):
    """The run as a pull request shows it."""
    world = run.workspace.world
    text = subprocess.check_output([binary("plangate", "dev"), "show", run.id, "--markdown"], env=world.person("bob").environment, text=True)
    world.heard("the comment", text)
    return text


def foreign_state(world, outputs, sensitive):
    """Stores a state that no workspace has. Returns its bucket."""
    bucket, s3 = "acme-platform-states", world.stack.client("s3")
    with contextlib.suppress(s3.exceptions.BucketAlreadyOwnedByYou):
        s3.create_bucket(Bucket=bucket, CreateBucketConfiguration={"LocationConstraint": REGION})
    entries = {name: {"value": value, "type": "string", "sensitive": name in sensitive} for name, value in outputs.items()}
    state = {"version": 4, "terraform_version": "1.10.0", "serial": 1, "lineage": "platform", "outputs": entries, "resources": []}
    s3.put_object(Bucket=bucket, Key="env:/live/platform.tfstate", Body=json.dumps(state))
    return bucket


def test_sensitive_outputs_of_another_state_are_redacted_when_they_come_change_fail_and_go(world, workspace):
    policies = dict.fromkeys(("PlanPolicyArns", "ApplyPolicyArns"), "arn:aws:iam::aws:policy/ReadOnlyAccess")
    app = workspace(template=policies | {"PlanReadArns": "arn:aws:s3:::acme-platform-states/env:/live/platform.tfstate"}, spec={"slack": {"channel": CHANNEL}})
    first, second = (f"Cobalt-Asp-{secrets.token_hex(4)}" for _ in range(2))
    bucket = foreign_state(world, {"redis_auth": first, "cluster": "cluster-blue"}, {"redis_auth"})
    app.configure(f"""data "terraform_remote_state" "platform" {{
  backend   = "s3"
  workspace = "live"
  config    = {{ bucket = "{bucket}", key = "platform.tfstate", region = "{REGION}" }}
}}
locals {{ outputs = data.terraform_remote_state.platform.outputs }}
resource "terraform_data" "app" {{
  input = {{ REDIS = local.outputs.redis_auth, LOUD = upper(local.outputs.redis_auth), CLUSTER = local.outputs.cluster }}
}}
output "redis" {{ value = local.outputs.redis_auth }}
output "cluster" {{ value = local.outputs.cluster }}
""")
    visit = Visit(world.person("bob"))

    def shown(run, *more):
        text = str([comment_of(run), visit.page(f"/runs/{run.id}"), run.log("plan"), *more])
        assert first.lower() not in text.lower() and second.lower() not in text.lower()
        return text

    def apply():
        run = app.waiting()
        message = world.slack.about(run.id)
        run.approve()
        return shown(run.wait("applied").settled(), message, run.log("apply"))

    text = apply()
    assert "cluster-blue" in text and "data.terraform_remote_state.platform.outputs.redis_auth" in text
    assert "outputs: 1 published, 1 withheld" in text

    foreign_state(world, {"redis_auth": second, "cluster": "cluster-green"}, {"redis_auth"})
    assert '"cluster-blue" -> "cluster-green"' in apply()

    app.configure('output "broken" { value = file(local.outputs.redis_auth) }\n', "broken.tf")
    assert "broken.tf" in shown(app.propose().wait("failed").settled())

    app.configure("", "broken.tf")
    app.configure('resource "terraform_data" "app" {}\n')
    apply()

    for secret, places in world.search.places([first, second]).items():
        assert [place for place in places if not app.may_hold_secrets(place) and not place.startswith(f"s3://{bucket}/")] == [], secret


def test_a_workspace_secret_in_an_output_of_a_whole_state_stays_redacted(workspace):
    reader = workspace()
    network = workspace(template={"StateReaderArns": reader.outputs["PlanRoleArn"]})
    secret = f"planted{secrets.token_hex(8)}"
    ssm = network.world.stack.client("ssm")
    ssm.put_parameter(Name=network.parameter, Type="SecureString", KeyId=network.spec["sealed_key"], Overwrite=True, Value=secret)
    network.configure('variable "database_password" {}\noutput "vpc" { value = "x${var.database_password}" }\n')
    network.applied().settled()
    reader.configure(reads(network))
    run = reader.propose("--plan-only").wait("planned")
    assert run.record["redactions"][0]["reason"]["cause"] == "remote-output"
    assert secret not in json.dumps(run.projection())
