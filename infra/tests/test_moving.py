"""An older workspace gets the roles of its control plane: the stack replaces the shared ones (docs/operate/upgrade.md)."""

import re

from deployed import ACCOUNT, ROOT
from local.stack import refused

WORKSPACE = "ws-3333333333333333"


def test_a_workspace_keeps_its_state_and_its_artifacts_when_its_roles_are_replaced(gate, tmp_path):
    iam = gate.stack.client("iam")

    def deploy(template):
        return gate.stack.deploy(template, WORKSPACE, {
            "WorkspaceId": WORKSPACE, "GateName": "plangate", "ExchangeBucket": gate.bucket, "DocumentKeyArn": gate.outputs["DocumentKeyArn"],
            "ApplyPolicyArns": gate.wide, "BreakGlassPrincipalArns": f"arn:aws:iam::{ACCOUNT}:root"})

    # The names and paths of release 0.1.
    current, older = ROOT / "infra/workspace.yaml", tmp_path / "workspace.yaml"
    older.write_text(re.sub(r"(/plangate/(plan|apply)/)\$\{GateName\}/", r"\1", current.read_text()).replace("${GateName}-${WorkspaceId}", "${WorkspaceId}"))
    before = deploy(older)
    assert before["PlanRoleArn"].endswith(f":role/plangate/plan/{WORKSPACE}-plan")
    state, secret = {"Bucket": before["StateBucket"], "Key": "state/terraform.tfstate"}, {"Name": f"{before['SecretPrefix']}password"}
    gate.client(f"{WORKSPACE}-apply", "s3").put_object(**state, Body=b"state")
    gate.stack.client("ssm").put_parameter(**secret, Value="x", Type="SecureString", KeyId=before["SealedKeyArn"])

    after = deploy(current)
    roles = {phase: after[f"{phase.capitalize()}RoleArn"] for phase in ("plan", "apply")}
    assert roles == {phase: f"arn:aws:iam::{ACCOUNT}:role/plangate/{phase}/plangate/plangate-{WORKSPACE}-{phase}" for phase in ("plan", "apply")}
    assert {name: value for name, value in after.items() if "Role" not in name} == {name: value for name, value in before.items() if "Role" not in name}
    there = {role["Arn"] for role in iam.list_roles(PathPrefix="/plangate/")["Roles"] if role["RoleName"].endswith((f"{WORKSPACE}-plan", f"{WORKSPACE}-apply"))}
    assert there == set(roles.values()), "the old ones are gone"
    for phase in roles:
        role = f"plangate-{WORKSPACE}-{phase}"
        assert gate.client(role, "s3").get_object(**state)["Body"].read() == b"state"
        found = gate.client(role, "ssm").get_parameters(Names=[secret["Name"]], WithDecryption=True)["Parameters"]
        assert [each["Value"] for each in found] == ["x"]
    assert not refused(gate.client(f"plangate-{WORKSPACE}-apply", "s3").put_object, **state, Body=b"next")
