"""A week beside the plain engine, a migration with an interruption, and the way back."""

import json
import re
import subprocess

import pytest
from botocore.exceptions import ClientError

from attackers import stolen
from gate import gate_of_its_own, wait_until
from local.stack import ACCOUNT
from present_tool import ADMINISTRATOR, Team

NETWORK = """
variable "password" { default = "" }
resource "terraform_data" "vpc" { input = "vpc-first" }
resource "terraform_data" "database" {
  triggers_replace = sensitive(var.password)
  lifecycle { ignore_changes = all }
}
output "vpc" { value = terraform_data.vpc.output }
output "password" {
  value     = terraform_data.database.triggers_replace
  sensitive = true
}
"""
APP = 'resource "terraform_data" "app" { input = data.terraform_remote_state.network.outputs.vpc }\n'
LEAK = 'resource "terraform_data" "leak" { input = "x${data.terraform_remote_state.%s.outputs.password}" }\n'


@pytest.fixture
def world():
    """The names of workspaces come from the directories, and a second person reviews the configuration."""
    with gate_of_its_own("beside") as world:
        yield world
        world.scan_for_secrets()


@pytest.fixture
def team(world, tmp_path, monkeypatch):
    made = Team(world, tmp_path, monkeypatch)
    world.gate.update(ConfigurationReview="ENABLED")
    return made


def statuses(answer):
    return {each["workspace"]: each["status"] for each in answer.json["workspaces"]}


def assert_same_plan(team, folder, *addresses):
    """plangate plans what the engine plans, and writes nothing to the team's backend."""
    expected, before = team.engine_plan(folder), team.stored()
    run = team.plans(folder)
    assert team.changes_of(run) == expected and list(expected) == list(addresses)
    assert team.stored() == before
    return run


def play_the_week(world, team, ids):
    assert_same_plan(team, "network")
    team.edit("network/main.tf", "vpc-first", "vpc-second")
    assert_same_plan(team, "network", "terraform_data.vpc")
    team.applies("network")
    assert_same_plan(team, "network")
    run = assert_same_plan(team, "app", "terraform_data.app")
    assert "plangate only plans" in team.types(f"plangate show {run['id']}", by="alice").out
    team.applies("app")
    assert "changed-outside-gate" not in [event["what"]["type"] for each in ids.values() for event in world.chain(f"ws/{each}")]

    # The engine itself would show the password, because the data source loses its mark.
    team.write({"app/leak.tf": LEAK % "network"})
    assert team.plans("app", expect=4)["failure"]["reason"] == "output-withheld"
    # The present tool has copied it into the reader's state, unmarked. The plan that corrects this would show it as the old value.
    team.applies("app")
    team.write({"app/leak.tf": 'resource "terraform_data" "leak" { input = "/app/password" }\n'})
    assert_same_plan(team, "app", "terraform_data.leak")
    (team.top / "app/leak.tf").unlink()
    team.applies("app")
    # A block that `reads` does not map asks with the plan role, which is denied other states.
    team.write({"app/leak.tf": team.reader("other") + LEAK % "other"})
    team.s3.put_object(Bucket=team.bucket, Key="other.tfstate", Body=team.object("network.tfstate")[0])
    run = team.plans("app", expect=4)
    assert [denial["action"] for denial in run["failure"]["denied"]] == ["s3:GetObject"]
    team.write({"app/leak.tf": 'resource "terraform_data" "hook" {\n  provisioner "local-exec" { command = "true" }\n}\n'})
    assert_same_plan(team, "app", "terraform_data.hook")
    (team.top / "app/leak.tf").unlink()

    before = team.stored()
    for command in ("propose network", "repo adopt network", "state unlock network 0b7f"):
        refused = team.types(f"plangate {command}", by="carol", expect=None)
        assert refused.code != 0 and "is in side-by-side mode" in refused.err, refused
    assert_roles_only_read(world, team, ids["network"])
    assert team.stored() == before

    report = team.types("plangate --json repo report", by="alice").json
    assert (report["plans"], report["with_changes"], report["no_changes"], list(report["failures"])) == (8, 4, 2, ["output-withheld", "plan-errored"])
    assert list(report["findings"]) == ["program-execution"]
    text = team.types("plangate repo report", by="alice").out
    assert "8 plans: 4 with changes, 2 without, 2 failed" in text
    judgement = team.types(f"plangate --json show {report['findings']['program-execution'][0]}", by="alice").json["run"]["judgement"]
    assert judgement["effects"][0]["headline"] in text and "program-execution" not in text


def assert_roles_only_read(world, team, workspace):
    spec = world.admin.cli("workspace", "get", workspace).json["document"]["spec"]
    for role in (spec["plan_role"], spec["apply_role"]):
        # The denials hold whatever somebody attaches.
        policy = {"RoleName": role.rpartition("/")[2], "PolicyName": "wide"}
        wide = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}
        world.stack.client("iam").put_role_policy(**policy, PolicyDocument=json.dumps(wide))
        session = stolen(world, role)
        calls = [("s3", "put_object", {"Bucket": team.bucket, "Key": key, "Body": b""}) for key in ("network.tfstate", "network.tfstate.tflock")]
        calls += [("s3", "delete_object", {"Bucket": team.bucket, "Key": "network.tfstate"}),
                  ("dynamodb", "put_item", {"TableName": team.table, "Item": {"LockID": {"S": "x"}}})]
        calls += [("sqs", "create_queue", {"QueueName": "applied"})] if role == spec["apply_role"] else []
        for service, operation, arguments in calls:
            with pytest.raises(ClientError, match="AccessDenied"):
                getattr(session.client(service), operation)(**arguments)
        world.stack.client("iam").delete_role_policy(**policy)


def end_the_trial(world, team, capsys):
    team.runs(f"plangate repo init --settings {team.settings} --end-beside --adopter {world.person('carol').arn} --apply-policy {ADMINISTRATOR}")
    capsys.readouterr()
    team.installs()
    accept = re.findall(r"(?m)^  (plangate config accept .*)", capsys.readouterr().out)[-1]
    assert "is in side-by-side mode" in team.types("plangate repo adopt", by="carol", expect=1).err
    team.runs(f"{accept} --yes", by="bob")
    team.installs()


def approve_together(team, output):
    team.runs(re.findall(r"plangate approve run-.*", output)[-1] + " --yes", by="bob")


def waiting_runs(world):
    return sorted(run for run, status in world.open_runs().items() if status == "awaiting_approval")


def migrate(world, team, ids):
    verify = "plangate --json repo adopt --verify --interval 0.2"
    assert "migrated state is not verified yet" in team.types("plangate repo retire --yes", by="carol", expect=1).err

    with team.starts(verify, by="carol"):
        wait_until(world.open_runs, "the first verifying run, while whose plan the command is killed")
    resumed = team.types(f"{verify} --no-wait", by="carol", expect=8)
    first = waiting_runs(world)
    assert statuses(resumed) == {"app": "waiting", "network": "waiting"} and len(world.open_runs()) == 1
    team.types(f"{verify} --no-wait", by="carol", expect=8)
    assert list(world.open_runs()) == first

    # Somebody has not heard of the migration.
    team.write({"network/late.tf": 'resource "terraform_data" "late" {}\n'})
    team.applies("network")
    assert "is different from or newer than" in team.types(f"{verify} --no-wait", by="carol", expect=1).err
    assert "cannot assume" in team.types(f"{verify} --no-wait --replace", by="carol", expect=1).err
    replaced = team.types(team.with_mfa(f"{verify} --no-wait --replace"), by="carol", expect=8)
    assert world.item(f"RUN#{first[0]}", "RUN")[0]["status"] == "canceled"
    versions = team.s3.list_object_versions(Bucket=f"plangate-{ids['network']}-{ACCOUNT}", Prefix="state/terraform.tfstate")["Versions"]
    assert len(versions) == 2
    approve_together(team, replaced.err)

    # A verifying run with changes waits, and is left out of the command for the others.
    team.write({"app/more.tf": 'resource "terraform_data" "more" {}\n'})
    with_changes = team.types(f"{verify} --no-wait", by="carol", expect=8)
    assert statuses(with_changes) == {"app": "waiting", "network": "complete"}
    assert "CHANGES" in with_changes.err and "plangate approve" not in with_changes.err
    team.types(f"plangate approve {waiting_runs(world)[0]} --yes", by="bob")
    assert set(statuses(team.types(verify, by="carol")).values()) == {"complete"}


def retire(team):
    originals = {name: team.object(f"{name}.tfstate") for name in ("network", "app")}
    assert "use --yes" in team.types("plangate repo retire", by="carol", expect=2).err

    # One state is locked, and the other has changed since its copy.
    lock = {"TableName": team.table, "Item": {"LockID": {"S": f"{team.bucket}/app.tfstate"}, "Info": {"S": '{"ID":"atlantis"}'}}}
    team.dynamodb.put_item(**lock)
    encrypted = {"Bucket": team.bucket, "Key": "network.tfstate", "ServerSideEncryption": "aws:kms", "SSEKMSKeyId": team.key}
    team.s3.put_object(**encrypted, Body=json.dumps({**json.loads(originals["network"][0]), "serial": 99}))
    refused = team.types("plangate repo retire --yes", by="carol", expect=1)
    assert "is locked" in refused.err and "is different from or newer than" in refused.err
    assert team.object("app.tfstate") == originals["app"]
    team.dynamodb.delete_item(TableName=team.table, Key={"LockID": lock["Item"]["LockID"]})
    team.s3.put_object(**encrypted, Body=originals["network"][0])

    team.write({"reports/main.tf": team.backend("reports") + team.reader("network")})
    assert "reports reads `network`" in team.types("plangate repo retire --yes", by="carol").err
    assert "2 retired" in team.types("plangate repo retire --yes", by="carol").out
    for name, original in originals.items():
        marker, key = team.object(f"{name}.tfstate")
        assert key == team.key and team.object(json.loads(marker)["backup"]) == original == (original[0], team.key)
    for folder, command in (("network", "output"), ("network", "apply -auto-approve"), ("app", "plan"), ("reports", "plan")):
        failed = team.engine(folder, f"{command} -no-color")
        assert failed.returncode == 1 and "9999" in failed.stderr, failed


def leave(world, team, ids):
    team.edit("network/main.tf", "vpc-second", "vpc-third")
    team.write({"network/slow.tf": 'resource "terraform_data" "slow" {\n  provisioner "local-exec" {\n'
                                   f'    command = "until [ -e {world.stack.directory}/go-on ]; do sleep 0.2; done"\n  }}\n}}\n'})
    run = team.types("plangate --json propose network --watch --interval 0.2", by="alice", expect=8).json["run"]["id"]
    team.types(f"plangate approve {run} --yes", by="bob")
    wait_until(lambda: world.open_runs().get(run) == "applying" and world.object("state/terraform.tfstate.tflock", f"plangate-{ids['network']}-{ACCOUNT}"),
               "the apply")

    # Only the marker is ever overwritten.
    marker, foreign = team.object("app.tfstate")[0], b'{"version": 4, "serial": 1, "lineage": "another", "resources": []}'
    encrypted = {"Bucket": team.bucket, "Key": "app.tfstate", "ServerSideEncryption": "aws:kms", "SSEKMSKeyId": team.key}
    team.s3.put_object(**encrypted, Body=foreign)
    with team.starts(team.with_mfa("plangate --json repo leave --yes --interval 0.2"), by="carol", stderr=subprocess.PIPE) as leaving:
        assert any("waiting for the apply" in line for line in leaving.stderr)
        (world.stack.directory / "go-on").touch()
        results = {each["workspace"]: each["status"] for each in json.loads(leaving.communicate()[0])["workspaces"]}
    assert results == {"app": "failed", "network": "returned"} and team.object("app.tfstate")[0] == foreign

    team.s3.put_object(**encrypted, Body=marker)
    assert "2 given back" in team.types(team.with_mfa("plangate repo leave --yes"), by="carol").out
    assert {team.object(f"{name}.tfstate")[1] for name in ids} == {team.key}
    assert team.engine_plan("network") == {}
    assert team.engine_plan("app") == {"terraform_data.app": (["update"], "vpc-third")}
    team.applies("app")
    assert "has left" in team.types("plangate repo retire app --yes", by="carol", expect=1).err


def test_a_team_tries_plangate_beside_its_tool_migrates_and_leaves(world, team, capsys):
    ids = {}
    team.write({"network/main.tf": team.backend("network") + NETWORK,
                "app/main.tf": team.backend("app", f'dynamodb_table = "{team.table}"') + team.reader("network") + APP})
    team.applies("network", TF_VAR_password=team.plant(ids, "network", "app"))
    team.applies("app")
    team.runs(f"plangate repo init --beside --settings {team.settings}")
    assert "trial" not in json.loads(team.settings.read_text())
    ids |= team.installs()

    play_the_week(world, team, ids)
    end_the_trial(world, team, capsys)
    migrate(world, team, ids)
    retire(team)
    leave(world, team, ids)


@pytest.mark.deep
def test_sixty_roots_take_at_most_ten_commands_in_and_three_out(world, team, capsys):
    names = ["base", *(f"shared{number}" for number in range(9)), *(f"app{number}" for number in range(50))]
    for number, name in enumerate(names):
        source = None if number == 0 else "base" if number < 10 else f"shared{number % 9}"
        value = f"data.terraform_remote_state.{source}.outputs.name" if source else '"base"'
        team.write({f"{name}/main.tf": team.backend(name) + (team.reader(source) if source else "")
                    + f'resource "terraform_data" "one" {{ input = {value} }}\noutput "name" {{ value = terraform_data.one.output }}\n'})
        team.applies(name)

    team.runs(f"plangate repo init --settings {team.settings} --adopter {world.person('carol').arn} --apply-policy {ADMINISTRATOR}")
    team.runs("plangate repo check")
    team.installs()
    team.commands.append(verify := "plangate repo adopt --verify")
    with team.starts(verify, by="carol", stderr=subprocess.PIPE) as verifying:
        for line in verifying.stderr:
            if "plangate approve" in line:
                approve_together(team, line)
        assert "60 verified" in verifying.communicate()[0]
    assert "60 retired" in team.runs("plangate repo retire --yes").out
    inward = len(team.commands)
    assert "60 given back" in team.runs(team.with_mfa("plangate repo leave --yes")).out

    assert all(team.engine_plan(name) == {} for name in names[::10])
    with capsys.disabled():
        print(f"\n{inward} commands in, {len(team.commands) - inward} out")
    assert inward <= 10 and len(team.commands) - inward <= 3
