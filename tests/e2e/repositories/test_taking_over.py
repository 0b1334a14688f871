"""What keeps a state from being taken over in the wrong way, or given back in a bad one."""

import json
import subprocess

import pytest

from deploy import plan_reads
from gate import gate_of_its_own
from local.stack import ACCOUNT, REGION, SECOND_ACCOUNT
from present_tool import Team

pytestmark = pytest.mark.xdist_group("taking-over")  # one gate for all
RESOURCE = 'resource "terraform_data" "one" { input = "first" }\n'


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("taking-over") as world:
        yield world


@pytest.fixture
def team(world, tmp_path, monkeypatch):
    return Team(world, tmp_path, monkeypatch)


def init(team):
    team.types(f"plangate repo init --settings {team.settings} --adopter {team.world.person('carol').arn}")
    return team.installs()


def verify(team):
    asked = team.types("plangate --json repo adopt --verify --no-wait --interval 0.2", by="carol", expect=8)
    team.types(f"plangate approve {' '.join(each['run'] for each in asked.json['workspaces'])} --yes --watch --interval 0.2", by="bob")


def test_the_first_apply_does_not_encrypt_an_existing_state_under_another_key(world, team, workspace):
    team.write({"own/main.tf": team.backend("own") + RESOURCE})
    team.applies("own")
    state = {"bucket": team.bucket, "key": "own.tfstate", "region": REGION}
    shop, before = workspace(template=plan_reads.parameters("aws", {"state": state})), team.object("own.tfstate")
    wide = {"Effect": "Allow", "Action": ["s3:*", "kms:Decrypt"], "Resource": [f"arn:aws:s3:::{team.bucket}*", team.key]}
    for role in ("PlanRoleArn", "ApplyRoleArn"):
        world.stack.client("iam").put_role_policy(RoleName=shop.outputs[role].rpartition("/")[2], PolicyName="team",
                                                  PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [wide]}))
    shop.change(state=state, secrets=[])
    shop.configure(RESOURCE.replace("first", "second"))

    assert shop.propose("--plan-only").end() == "planned"
    refused = shop.propose().wait("failed")
    assert "would re-encrypt" in refused.record["failure"]["detail"] and team.object("own.tfstate") == before

    # Under the workspace's own key, an apply locks nobody out.
    team.s3.put_object(Bucket=team.bucket, Key="own.tfstate", Body=before[0], ServerSideEncryption="aws:kms", SSEKMSKeyId=shop.outputs["SealedKeyArn"])
    shop.applied()


def test_a_state_with_resources_in_an_account_that_the_workspace_does_not_reach_is_named(team):
    def state(account):
        queue = {"schema_version": 0, "attributes": {"id": "orders", "arn": f"arn:aws:sqs:{REGION}:{account}:orders"}}
        return json.dumps({"version": 4, "terraform_version": "1.5.7", "serial": 1, "lineage": account, "resources": [
            {"mode": "managed", "type": "aws_sqs_queue", "name": "a", "provider": 'provider["registry.terraform.io/hashicorp/aws"]', "instances": [queue]}]})

    for name, account in (("near", ACCOUNT), ("far", SECOND_ACCOUNT)):
        team.write({f"{name}/main.tf": team.backend(name)})
        team.s3.put_object(Bucket=team.bucket, Key=f"{name}.tfstate", Body=state(account))
    init(team)
    warnings = [line for line in team.types("plangate repo adopt", by="carol").err.splitlines() if "warning" in line]
    assert len(warnings) == 1 and "`far`" in warnings[0] and SECOND_ACCOUNT in warnings[0]


def test_other_backends_get_the_steps_and_a_quarantined_state_stays(world, team):
    team.write({"file/main.tf": RESOURCE, "bucket/main.tf": team.backend("bucket") + RESOURCE})
    for name in ("file", "bucket"):
        team.applies(name)
    team.write({"file/terraform.tfstate": (team.folder / "before/file/terraform.tfstate").read_text()})
    ids = init(team)
    verify(team)
    assert "Retire the old state manually" in team.types("plangate repo retire --yes", by="carol", expect=3).err

    run = team.types("plangate --json runs --workspace bucket", by="carol").json["runs"][0]["id"]
    world.edit(f"WS#{ids['bucket']}", "LOCK", lambda lock: lock.update(lock={"state": "quarantined", "run": run, "since": "2026-11-30T09:15:00Z"}))
    marker = team.object("bucket.tfstate")
    left = team.types(team.with_mfa("plangate repo leave --yes"), by="carol", expect=1)
    assert "Move the state back manually" in left.err and "the workspace is quarantined" in left.err and team.object("bucket.tfstate") == marker


def test_a_script_reads_a_tracked_file_outside_of_its_directory(world, team):
    script = 'resource "terraform_data" "hosts" {\n  provisioner "local-exec" { command = "sh hosts.sh" }\n}\n'
    team.write({"scripted/main.tf": team.backend("scripted") + script, "scripted/hosts.sh": "grep web-1 ../inventory/hosts.txt\n",
                "inventory/hosts.txt": "web-1\n"})
    subprocess.run("git init --quiet && git add --all", shell=True, cwd=team.top, check=True)
    init(team)
    team.types("plangate repo adopt scripted --empty", by="carol")
    proposed = team.types("plangate --json propose scripted --watch --interval 0.2", by="alice", expect=8)
    assert "no git history" in proposed.err and "included" in proposed.json["run"]["repository_files"]
    team.types(f"plangate approve {proposed.json['run']['id']} --yes --watch --interval 0.2", by="bob")

    team.write({f"inventory/{number}.txt": "" for number in range(10_001)} | {"scripted/more.tf": RESOURCE})
    subprocess.run("git add --all", shell=True, cwd=team.top, check=True)
    proposed = team.types("plangate --json propose scripted --watch --interval 0.2", by="alice", expect=8)
    assert "under `include`" in proposed.err and "too large to upload" in proposed.err
    assert "too large to upload" in " ".join(team.types(f"plangate show {proposed.json['run']['id']}", by="bob").out.split())
