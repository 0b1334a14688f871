"""Existing infrastructure: a state that an engine made elsewhere becomes the first state of a workspace, and the first plan changes nothing."""

import contextlib
import json
import subprocess

import pytest
from botocore.exceptions import ClientError

from local import deploy
from local.stack import ACCOUNT
from people import Answer

CONFIGURATION = 'resource "terraform_data" "existing" {\n  input = "made before plangate"\n}\noutput "name" {\n  value = terraform_data.existing.output\n}\n'
KEYS = ["state/terraform.tfstate", "state/production/terraform.tfstate"]


@pytest.fixture
def existing(world, tmp_path):
    """The state that an engine made with a local backend."""
    folder = tmp_path / "elsewhere"
    folder.mkdir()
    (folder / "main.tf").write_text(CONFIGURATION)
    for command in (["init"], ["apply", "-auto-approve"]):
        subprocess.run([world.gate.engine.path, *command], cwd=folder, check=True, capture_output=True, env={"PATH": "/usr/bin:/bin", "HOME": str(folder)})
    return folder / "terraform.tfstate"


@contextlib.contextmanager
def may_adopt(world, role):
    """AWS accepts the trust policy alone, because it names the role. The emulator also asks for this."""
    iam = world.stack.client("iam")
    allowed = {"Effect": "Allow", "Action": "sts:AssumeRole", "Resource": f"arn:aws:iam::{ACCOUNT}:role/plangate/adopt/*"}
    iam.put_role_policy(RoleName=role, PolicyName="adopt", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [allowed]}))
    yield
    iam.delete_role_policy(RoleName=role, PolicyName="adopt")


@pytest.fixture
def shop(world, workspace, request):
    """A workspace into which the administrator can bring a state. Its parameter is the key of that state."""
    with may_adopt(world, world.gate.administrator.rsplit("/", 1)[-1]):
        yield workspace(template={"AdoptPrincipalArns": world.gate.administrator, "StateKey": getattr(request, "param", KEYS[0])})


def adopts(world, workspace, file, by=None, expect=0):
    """Runs `plangate state adopt` with the addresses of all services, because the command writes the state itself."""
    person = by or world.admin
    environment = {**world.stack.environment(person.session), **person.environment}
    command = [str(deploy.binary("plangate", "dev")), "--json", "state", "adopt", workspace.id, str(file)]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=120)
    world.heard("plangate state adopt", done.stdout + done.stderr)
    assert done.returncode == expect, done.stderr
    return Answer(done.returncode, done.stdout, done.stderr)


def notes(person, run):
    """What `plangate watch` advises at the end of a run."""
    command = [str(deploy.binary("plangate", "dev")), "watch", run.id]
    return subprocess.run(command, env=person.environment, capture_output=True, text=True, timeout=120, check=True).stderr


@pytest.mark.story
def test_an_existing_state_is_adopted_once_and_the_first_plan_changes_nothing(world, shop, existing):
    shop.configure(CONFIGURATION)
    assert adopts(world, shop, existing, by=world.person("alice"), expect=3).reason == "not-permitted"
    assert shop.state() is None

    before = json.loads(existing.read_text())
    # As PowerShell saves redirected output.
    existing.write_text(existing.read_text(), encoding="utf-16")
    adopted = adopts(world, shop, existing).json
    assert (adopted["serial"], adopted["lineage"], adopted["resources"]) == (before["serial"], before["lineage"], 1)
    content, version = shop.state()
    assert (json.loads(content), version) == (before, adopted["version_id"])

    look = shop.propose("--plan-only")
    assert look.end() == "no_changes", look.story()
    kinds = [event["what"]["type"] for event in shop.ledger()]
    assert kinds.count("state-adopted") == 1 and "changed-outside-gate" not in kinds
    assert adopts(world, shop, existing, expect=3).reason == "not-adoptable"

    alice = world.person("alice")
    assert f"--again {look.id} --make-current" in notes(alice, look)
    current = shop.run(alice.cli("propose", "--again", look.id, "--make-current").json["run"]["id"]).wait("awaiting_approval")
    world.person("bob").cli("approve", current.id, "--yes")
    current.ended_well("applied")
    assert alice.cli("workspace", "get", shop.id).json["document"]["known"]["current"]["run"] == current.id
    assert "--make-current" not in notes(alice, look)
    world.grant("alice", [shop.id], ["read-outputs"])
    assert alice.cli("output", shop.id, "name").json == "made before plangate"
    shop.configure("terraform {}\n")
    shop.propose().ended_well("failed", "destroy-not-permitted")


def test_a_state_that_plangate_has_not_seen_yet_is_not_replaced(world, shop, existing):
    version = shop.put_state(b'{"version": 4, "serial": 1, "lineage": "other", "resources": []}')
    assert adopts(world, shop, existing, expect=1).reason == "state-not-written"
    assert shop.state()[1] == version


@pytest.mark.parametrize("shop", KEYS, indirect=True)
def test_the_role_that_adopts_can_neither_read_nor_replace_a_state(world, shop):
    shop.put_state(b"{}")
    role = f"arn:aws:iam::{ACCOUNT}:role/plangate/adopt/{shop.id}-adopt"
    keys = world.admin.session.client("sts").assume_role(RoleArn=role, RoleSessionName="test")["Credentials"]
    s3 = world.stack.session(keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"]).client("s3")
    place = {"Bucket": shop.bucket, "Key": shop.state_key}
    for call in (lambda: s3.get_object(**place), lambda: s3.put_object(**place, Body=b"x"), lambda: s3.delete_object(**place),
                 lambda: s3.put_object(Bucket=shop.bucket, Key=next(key for key in KEYS if key != shop.state_key), Body=b"x", IfNoneMatch="*")):
        with pytest.raises(ClientError, match="AccessDenied"):
            call()


def test_readers_of_a_state_with_an_engine_workspace_get_only_this_object(world, workspace):
    alice = world.person("alice")
    shop = workspace(template={"StateReaderArns": alice.arn, "StateKey": KEYS[1]})
    for key in (*KEYS, f"{KEYS[1]}.tflock"):
        world.stack.client("s3").put_object(Bucket=shop.bucket, Key=key, Body=b"{}")
    s3 = alice.session.client("s3")
    assert s3.get_object(Bucket=shop.bucket, Key=KEYS[1])["Body"].read() == b"{}"
    for key in (KEYS[0], f"{KEYS[1]}.tflock"):
        with pytest.raises(ClientError, match="AccessDenied"):
            s3.get_object(Bucket=shop.bucket, Key=key)


@pytest.mark.parametrize("shop", KEYS[1:], indirect=True)
def test_only_an_engine_workspace_begins_with_an_empty_state(world, shop, tmp_path):
    (empty := tmp_path / "empty.tfstate").write_text('{"version": 4, "terraform_version": "1.0.0", "serial": 1, "lineage": "production", "resources": []}')
    assert "nothing to adopt" in adopts(world, shop, empty, expect=1).err
    shop.change(engine_workspace="production")
    adopts(world, shop, empty)
    assert shop.propose("--plan-only").end() == "planned"
