"""The module around estate.yaml, with the guide's configuration, both engines and the real provider. The target account is the emulator's second."""

import json
import os
import shutil
import subprocess

import pytest

from deploy import template
from local.stack import ACCOUNT, REGION, ROOT, SECOND_ACCOUNT, Stack
from tests.manual.pages import blocks

ENGINES = {"opentofu": os.environ.get("PLANGATE_ENGINE"), "terraform": os.environ.get("PLANGATE_TERRAFORM")}
pytestmark = [pytest.mark.stack, pytest.mark.skipif(not all(ENGINES.values()), reason="PLANGATE_TERRAFORM is not set: use `make test-real`")]
WORKSPACES = {"shop": "ws-0123456789abcdef", "network": "ws-fedcba9876543210", "elsewhere": "ws-0000000000000000"}
OUTPUT = 'output "estates" { value = { for name, one in module.plangate : name => one.estate } }\n'


@pytest.fixture(autouse=True, scope="module")
def secrets_stay_where_they_belong():
    """No control plane runs here."""


@pytest.mark.parametrize("engine", ENGINES)
def test_for_each_gives_each_workspace_its_roles(engine, tmp_path):
    configuration, = (block for block in blocks("operate/accounts.md", "hcl") if 'module "plangate"' in block)
    shutil.copytree(ROOT / "infra/target-account", tmp_path / "modules/target-account")
    (tmp_path / "main.tf").write_text(configuration + OUTPUT)
    (tmp_path / "workspaces.json").write_text(json.dumps({"documents": [{"id": identity, "spec": {"name": name}} for name, identity in WORKSPACES.items()]}))

    with Stack.start(f"module-{os.getpid()}") as stack:
        target = stack.second_account()
        iam, cloudformation = target.client("iam"), target.client("cloudformation")
        statement = {"Effect": "Allow", "Action": "sqs:*", "Resource": "*"}
        for name in ("shop", "network"):
            iam.create_policy(PolicyName=f"{name}-infrastructure", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))

        def run(*arguments):
            environment = {"PATH": os.defpath, "HOME": str(tmp_path), "CHECKPOINT_DISABLE": "1", "AWS_REGION": REGION, **stack.environment(target)}
            done = subprocess.run([ENGINES[engine], *arguments], cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=300)
            assert done.returncode == 0, done.stdout + done.stderr
            return done.stdout

        run("init", f"-plugin-dir={os.environ['PLANGATE_PROVIDER_MIRROR']}")
        run("fmt", "-check", "-diff", "modules/target-account")
        run("apply", "-auto-approve")
        estates = json.loads(run("output", "-json", "estates"))
        assert sorted(estates) == ["network", "shop"]
        for name, estate in estates.items():
            identity = WORKSPACES[name]
            assert estate["plan_role"] == f"arn:aws:iam::{SECOND_ACCOUNT}:role/plangate/estate/plan/{identity}-plan"
            trust = iam.get_role(RoleName=f"{identity}-apply")["Role"]["AssumeRolePolicyDocument"]["Statement"][0]
            assert trust["Principal"] == {"AWS": f"arn:aws:iam::{ACCOUNT}:role/plangate/apply/plangate/plangate-{identity}-apply"}
            attached = {phase: [each["PolicyName"] for each in iam.list_attached_role_policies(RoleName=f"{identity}-{phase}")["AttachedPolicies"]]
                        for phase in ("plan", "apply")}
            assert attached == {"plan": ["ReadOnlyAccess"], "apply": [f"{name}-infrastructure"]}

        passed = json.loads(run("show", "-json"))["values"]["root_module"]["child_modules"][0]["resources"][0]["values"]["parameters"]
        assert passed.keys() == template.declared(ROOT / "infra/estate.yaml")
        run("plan", "-detailed-exitcode")
        run("destroy", "-auto-approve")
        assert not [each for each in cloudformation.describe_stacks()["Stacks"] if each["StackStatus"] != "DELETE_COMPLETE"]
