"""`terraform_remote_state`: a workspace reads the outputs of another one only if that one permits it."""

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
