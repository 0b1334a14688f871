"""`plangate-install remove-workspace`, and the commands that it prints, with the real AWS CLI."""

import dataclasses
import json
import os
import pathlib
import subprocess
import sys

import pytest

from deploy import DeployError, changes, dist, onboard, state_download
from deploy.account import Account
from deploy.install import workspace_removal
from deploy.settings import parse
from local import deploy
from local.stack import REGION, ROOT, refused
from test_estates import Estate

EVERYTHING = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}


def tag(world, shop):
    """As the installer tags the stack of a workspace."""
    name = f"{world.gate.name}-{shop.id}"
    parameters = changes.parameters(changes.describe(world.stack.client("cloudformation"), name))
    tags = {onboard.GATE: world.gate.name, onboard.NAME: shop.name, onboard.ID: shop.id}
    world.stack.deploy(ROOT / "infra/workspace.yaml", name, {**parameters, "ArtifactDays": "30"}, tags=tags)
    return name


@pytest.fixture
def deployer(world, monkeypatch):
    monkeypatch.setattr(dist, "any_program", lambda: deploy.binary("plangate", "dev"))
    return world.stack.user(f"deployer-{world.workspaces}", EVERYTHING)


def remove(world, deployer, shop, confirm=None, **more):
    settings = dataclasses.replace(parse({"region": REGION, "stack": world.gate.name, "parameters": {}}), **more)
    workspace_removal.remove_workspace(Account(deployer, 0.1), settings, shop.name, confirm or shop.name)


@pytest.mark.parametrize("in_target_account", [False, True])
def test_the_roles_go_and_the_printed_commands_read_the_state(world, workspace, deployer, tmp_path, capsys, in_target_account):
    shop, variables = workspace(), {"PATH": f"{pathlib.Path(sys.executable).parent}:{os.defpath}", "HOME": str(tmp_path), "AWS_EC2_METADATA_DISABLED": "true"}
    bucket = shop.bucket
    if in_target_account:
        estate = Estate(shop, SealedKeyArn=shop.outputs["SealedKeyArn"])
        bucket, keys = estate.outputs["StateBucket"], estate.root.get_credentials()
        shop.change(state={"bucket": bucket, "key": shop.state_key, "region": REGION})
        (tmp_path / ".aws").mkdir()
        (tmp_path / ".aws/credentials").write_text(
            f"[{state_download.TARGET_PROFILE}]\naws_access_key_id = {keys.access_key}\naws_secret_access_key = {keys.secret_key}\n"
            f"aws_session_token = {keys.token}\n")
    run, stack = shop.applied(), tag(world, shop)
    world.admin.cli("workspace", "delete", shop.id, "--yes")

    remove(world, deployer, shop)
    assert changes.describe(deployer.client("cloudformation"), stack) is None
    assert refused(deployer.client("s3").get_object, Bucket=bucket, Key=shop.state_key)
    assert json.loads(world.admin.cli("audit", run.id).out)["verified"]

    steps = capsys.readouterr().out.partition("read it later:\n")[2].rpartition("\ndeleted ")[0].replace("sleep 15", "")
    subprocess.run(["sh", "-ec", steps], cwd=tmp_path, env=variables | world.stack.environment(deployer), check=True)
    state = tmp_path / f"{shop.id}.tfstate"
    assert json.loads(state.read_text())["resources"] and state.stat().st_mode & 0o077 == 0
    roles = [role["RoleName"] for page in deployer.client("iam").get_paginator("list_roles").paginate() for role in page["Roles"]]
    assert [name for name in roles if shop.id in name] == []


def test_a_stack_that_is_needed_or_not_confirmed_stays(world, workspace, deployer):
    def stays(reason, **options):
        with pytest.raises(DeployError, match=reason):
            remove(world, deployer, shop, **options)
        assert changes.describe(deployer.client("cloudformation"), stack)

    shop = workspace()
    stack, other = tag(world, shop), workspace(template={"StateReaderArns": shop.outputs["PlanRoleArn"]})
    stays("still exists. Delete it first")
    world.admin.cli("workspace", "delete", shop.id, "--yes")
    stays("would create the workspace again", workspaces={shop.name: {}})
    stays("nothing was deleted", confirm="yes")
    tag(world, other)
    stays("in StateReaderArns")
