"""plangate applies in the team's own backend, and the team's own engine judges what it leaves there."""

import json
import re
import secrets

import pytest
from botocore.exceptions import ClientError

from attackers import stolen
from deploy import DeployError, migrated_states
from deploy.account import Account
from deploy.install import backend_grants
from deploy.install.workspaces import Workspace
from deploy.journal import Journal
from deploy.onboard import Administrator
from gate import gate_of_its_own, wait_until
from in_place import LOCK, ONE, KeepingTeam, findings
from local.stack import ACCOUNT, REGION
from mischief import Post
from present_tool import ADMINISTRATOR
from test_break_glass import Engineer
from test_side_by_side import APP, LEAK, NETWORK

pytestmark = pytest.mark.xdist_group("in-place")
OUTSIDE = "state-written-outside"


@pytest.fixture(scope="module")
def world():
    """The names of workspaces come from the directories, so each test has its own."""
    with gate_of_its_own("in-place") as world:
        yield world
        world.scan_for_secrets()


@pytest.fixture
def team(world, tmp_path, monkeypatch):
    return KeepingTeam(world, tmp_path, monkeypatch)


def held(world, name):
    """A resource whose apply lasts until the returned file exists."""
    gate = world.stack.directory / f"go-on-{name}-{secrets.token_hex(4)}"
    command = f"until [ -e {gate} ]; do sleep 0.2; done"
    return f'resource "terraform_data" "{name}" {{\n  provisioner "local-exec" {{ command = "{command}" }}\n}}\n', gate


def assert_locks_exclude_each_other(world, team, name, locks):
    key = f"{name}.tfstate"
    text, gate = held(world, "ours")
    team.write({f"{name}/ours.tf": text})
    run = team.proposes(name)
    team.types(f"plangate approve {run['id']} --yes", by="bob")
    wait_until(lambda: team.locks() == locks, "plangate's apply")
    before = team.object(key)
    assert "Error acquiring the state lock" in team.engine(name, "apply -auto-approve -no-color").stderr and team.object(key) == before
    gate.touch()
    wait_until(lambda: team.record(run)["status"] == "applied", "its end")

    text, gate = held(world, "theirs")
    team.write({f"{name}/theirs.tf": text})
    run, before = team.proposes(name), team.object(key)
    with team.engine_in_background(name, "apply -auto-approve") as theirs:
        wait_until(lambda: team.locks() == locks, "the team's apply")
        team.types(f"plangate approve {run['id']} --yes", by="bob")
        wait_until(lambda: team.record(run).get("recalls", {}).get("state_lock"), "the wait")
        assert team.object(key) == before
        gate.touch()
        assert theirs.result().returncode == 0
    wait_until(lambda: team.record(run)["status"] == "failed", "its end")
    assert team.record(run)["failure"]["reason"] == "state-identity-mismatch" and team.engine_plan(name) == {}


@pytest.mark.parametrize(("name", "chosen"), [("file", slice(1)), ("table", slice(1, 2)), ("both", slice(2))], ids=["file", "table", "both"])
def test_the_team_and_plangate_take_turns_under_the_same_locks(world, team, name, chosen):
    key = f"{name}.tfstate"
    kinds = {f"{key}.tflock": "use_lockfile = true", f"{team.bucket}/{key}": f'dynamodb_table = "{team.table}"'}
    kinds = dict([*kinds.items()][chosen])
    team.write({f"{name}/main.tf": team.backend(name, "\n".join(kinds.values())) + ONE})
    team.applies(name)
    team.keeps_states()
    assert team.kept(name).get("dynamodb_table") == (None if name == "file" else f"arn:aws:dynamodb:{REGION}:{ACCOUNT}:table/{team.table}")

    team.takes_turns(name, key)
    assert_locks_exclude_each_other(world, team, name, list(kinds))
    assert team.object(key)[1] == team.key and (name == "file" or team.has_right_checksum(key))


def test_a_colleagues_plan_delays_the_apply_and_costs_no_approval(world, team):
    team.write({"jobs/main.tf": team.backend("jobs", "use_lockfile = true") + ONE})
    team.applies("jobs")
    team.keeps_states()
    team.edit("jobs/main.tf", "first", "second")
    run, place = team.proposes("jobs"), {"Bucket": team.bucket, "Key": "jobs.tfstate.tflock"}
    team.s3.put_object(**place, Body=json.dumps({"ID": "4f0c", "Operation": "OperationTypePlan", "Who": "carol@laptop"}))

    team.types(f"plangate approve {run['id']} --yes", by="bob")
    wait_until(lambda: team.record(run).get("recalls", {}).get("count", 0) >= 2, "a second task to give way")
    assert "carol@laptop" in team.types(f"plangate show {run['id']}", by="bob").out
    team.s3.delete_object(**place)
    wait_until(lambda: team.record(run)["status"] == "applied", "its end")
    assert team.engine_plan("jobs") == {}


def test_an_alias_a_prefix_and_an_acl_are_kept_and_a_missing_lock_is_confirmed_once(world, team):
    alias = f"alias/{team.bucket}"
    world.stack.client("kms").create_alias(AliasName=alias, TargetKeyId=team.key)
    backend = team.backend("lax", 'acl = "bucket-owner-full-control"\nworkspace_key_prefix = "stages"').replace(team.key, alias)
    team.write({"lax/main.tf": backend + ONE})
    assert team.engine("lax", "workspace new live").returncode == 0
    team.applies("lax")
    key = "stages/live/lax.tfstate"

    assert "--no-lock" in team.init("--keep-state --engine-workspace live", expect=3).out and "workspaces" not in json.loads(team.settings.read_text())
    team.keeps_states("--engine-workspace live --no-lock")
    assert team.kept("lax-live") == {"bucket": team.bucket, "key": key, "region": REGION, "encrypt": True, "kms_key_id": team.key, "kms_alias": alias,
                                     "acl": "bucket-owner-full-control", "no_lock": True}
    team.init("lax")

    team.edit("lax/main.tf", "first", "second")
    assert "use_lockfile" in team.types("plangate propose lax --plan-only", by="alice").err
    team.plangate_applies("lax")
    assert team.engine_plan("lax") == {} and team.object(key)[1] == team.key
    assert f"{key}.tflock" in {name for name, _ in team.stored()[0]}, "plangate has taken a lock file"

    team.edit("lax/main.tf", "encrypt = true", "encrypt = true\nuse_lockfile = true")
    assert "use_lockfile" not in team.types("plangate propose lax --plan-only", by="alice").err


def test_a_write_without_a_lock_during_an_apply_is_named_and_the_next_run_needs_a_person(world, team):
    before, post = team.backend("lost", "") + ONE, Post(world, "apply")
    team.write({"lost/main.tf": before})
    team.applies("lost")
    workspace = team.keeps_states("--no-lock")["lost"]
    ours = before + f'resource "terraform_data" "cluster" {{\n  provisioner "local-exec" {{ command = "{post.wait}" }}\n}}\n'
    team.write({"lost/main.tf": ours})
    run = team.proposes("lost")
    assert "lock file" not in team.types(f"plangate --json show {run['id']}", by="bob").out

    team.types(f"plangate approve {run['id']} --yes", by="bob")
    post.reached()
    team.write({"lost/main.tf": before + 'resource "terraform_data" "hotfix" {}\n'})
    team.applies("lost")
    overwritten = team.s3.head_object(Bucket=team.bucket, Key="lost.tfstate")["VersionId"]
    post.open()
    wait_until(lambda: team.record(run)["status"] == "applied", "its end")

    event, = (each["what"] for each in world.chain(f"ws/{workspace}") if each["what"]["type"] == "changed-outside-gate")
    assert event["after"]["state"]["version_id"] == overwritten and b"hotfix" not in team.object("lost.tfstate")[0]
    team.write({"lost/main.tf": ours.replace("first", "second")})
    following = team.plangate_applies("lost")
    assert OUTSIDE in findings(following) and "outside_write" not in following["apply"]

    denial = {"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucketVersions", "Resource": f"arn:aws:s3:::{team.bucket}"}
    team.s3.put_bucket_policy(Bucket=team.bucket, Policy=json.dumps({"Version": "2012-10-17", "Statement": [denial]}))
    said = []
    for value in ("third", "fourth"):
        team.write({"lost/main.tf": ours.replace("first", value)})
        said.append(team.plangate_applies("lost")["apply"].get("outside_write"))
    team.s3.delete_bucket_policy(Bucket=team.bucket)
    assert said == [{"word": "unchecked"}, None]


def test_the_buckets_own_key_stays_and_a_state_without_versions_is_copied_before_each_apply(world, team):
    team.bucket += "-plain"
    team.s3.create_bucket(Bucket=team.bucket, CreateBucketConfiguration={"LocationConstraint": REGION})
    default = {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": team.key}}
    team.s3.put_bucket_encryption(Bucket=team.bucket, ServerSideEncryptionConfiguration={"Rules": [default]})
    team.write({"plain/main.tf": f'terraform {{\n  backend "s3" {{\n{team.location("plain")}use_lockfile = true\n  }}\n}}\n' + ONE})
    team.applies("plain")

    assert "keeps no versions" in team.init("--keep-state --dry-run").out
    workspace = team.keeps_states()["plain"]
    assert team.kept("plain")["kms_key_id"] == team.key
    team.takes_turns("plain", "plain.tfstate")

    before = team.object("plain.tfstate")[0]
    team.edit("plain/main.tf", "turn-3", "last")
    run = team.plangate_applies("plain")
    s3 = stolen(world, f"arn:aws:iam::{ACCOUNT}:role/plangate/break-glass/{workspace}-break-glass").client("s3")
    assert s3.get_object(Bucket=f"plangate-{workspace}-{ACCOUNT}", Key=f"sealed/{run['id']}/before.tfstate")["Body"].read() == before


def test_the_printed_statements_open_a_bucket_of_another_account(world, team):
    other = world.stack.second_account()
    credentials, team.s3, team.bucket = world.stack.environment(other), other.client("s3"), f"{team.bucket}-far"
    team.s3.create_bucket(Bucket=team.bucket, CreateBucketConfiguration={"LocationConstraint": REGION})
    team.write({"far/main.tf": f'terraform {{\n  backend "s3" {{\n{team.location("far")}use_lockfile = true\n  }}\n}}\n' + ONE})
    team.applies("far", **credentials)
    team.types(f"plangate repo init --settings {team.settings} --keep-state", by="carol", **credentials)
    document = world.admin.cli("workspace", "get", team.install_workspaces()["far"]).json["document"]
    assert team.plans("far", expect=4)["failure"]["reason"] == "init-failed"

    far = [Workspace("far", {}, document["id"], document)]
    grant, = backend_grants.to_do(Account.of(REGION), far, far)
    team.s3.put_bucket_policy(Bucket=team.bucket, Policy=f'{{"Version": "2012-10-17", "Statement": [{grant.commands[0]}]}}')
    team.edit("far/main.tf", "first", "second")
    assert "outside_write" not in team.plangate_applies("far")["apply"]
    assert team.engine("far", "plan -detailed-exitcode", **credentials).returncode == 0


def test_a_backend_of_another_account_is_refused_with_the_aws_managed_key_and_opened_with_its_own(world, team):
    other = world.stack.second_account()
    credentials, team.s3, team.bucket = world.stack.environment(other), other.client("s3"), f"{team.bucket}-keyed"
    kms, dynamodb = other.client("kms"), other.client("dynamodb")
    state_key, table_key = (kms.create_key()["KeyMetadata"]["Arn"] for _ in range(2))
    team.s3.create_bucket(Bucket=team.bucket, CreateBucketConfiguration={"LocationConstraint": REGION})
    team.s3.put_bucket_encryption(Bucket=team.bucket, ServerSideEncryptionConfiguration={"Rules": [
        {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": state_key}, "BucketKeyEnabled": True}]})
    table = dynamodb.create_table(
        TableName=team.bucket, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "LockID", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "LockID", "AttributeType": "S"}], SSESpecification={"Enabled": True})["TableDescription"]["TableArn"]
    team.write({"keyed/main.tf": f'terraform {{\n  backend "s3" {{\n{team.location("keyed")}dynamodb_table = "{team.bucket}"\n  }}\n}}\n' + ONE})
    team.applies("keyed", **credentials)
    assert "S3 Bucket Key" in team.types(f"plangate repo init --settings {team.settings} --keep-state", by="carol", **credentials).out
    with pytest.raises(DeployError, match=f"{table} has the AWS managed key"):
        team.install_workspaces()

    dynamodb.update_table(TableName=table, SSESpecification={"Enabled": True, "SSEType": "KMS", "KMSMasterKeyId": table_key})
    team.types(f"plangate repo init --settings {team.settings} --keep-state keyed", by="carol", **credentials)
    told = json.loads(team.settings.read_text())["workspaces"]["keyed"]
    assert told["backend_keys"] == {"state": {"arn": state_key, "aws_managed": False, "bucket_key": True}, "table": {"arn": table_key, "aws_managed": False}}
    document = world.admin.cli("workspace", "get", team.install_workspaces()["keyed"]).json["document"]
    keyed = [Workspace("keyed", told, document["id"], document)]
    printed = {each.text.split()[0]: json.loads(f"[{each.commands[0]}]") for each in backend_grants.to_do(Account.of(REGION), keyed, keyed)}

    def policy(arn, *present):
        return json.dumps({"Version": "2012-10-17", "Statement": [*present, *printed.pop(arn)]})

    team.s3.put_bucket_policy(Bucket=team.bucket, Policy=policy(f"arn:aws:s3:::{team.bucket}"))
    dynamodb.put_resource_policy(ResourceArn=table, Policy=policy(table))
    for key in (state_key, table_key):
        team.plans("keyed", expect=4)
        kms.put_key_policy(KeyId=key, Policy=policy(key, *json.loads(kms.get_key_policy(KeyId=key)["Policy"])["Statement"]))
    team.edit("keyed/main.tf", "first", "second")
    team.plangate_applies("keyed")
    assert not printed and team.engine("keyed", "plan -detailed-exitcode", **credentials).returncode == 0


def test_nothing_is_assumed_about_the_state(world, team):
    team.write({"strict/main.tf": team.backend("strict") + ONE})
    assert "repo adopt strict --empty" in team.init("--keep-state --apply-policy", ADMINISTRATOR).out
    team.install_workspaces()
    assert team.plans("strict", expect=4)["failure"]["reason"] == "state-missing"
    team.types("plangate repo adopt --empty", by="carol")
    assert OUTSIDE in findings(team.plangate_applies("strict")) and team.object("strict.tfstate")[1] == team.key

    other_key = world.stack.client("kms").create_key()["KeyMetadata"]["Arn"]
    table = f'dynamodb_table = "{team.table}"'
    for old, new in (("strict.tfstate", "moved.tfstate"), (team.key, other_key)):
        team.edit("strict/main.tf", old, new)
        assert "plangate repo init DIRECTORY" in team.types("plangate propose strict", by="alice", expect=3).err
        team.edit("strict/main.tf", new, old)

    for lock in (table, "#"):
        team.edit("strict/main.tf", "use_lockfile = true", lock)
        team.edit("strict/main.tf", "first", "second")
        assert "locks-changed" in findings(team.plans("strict"))
        assert team.proposes("strict", expect=4)["failure"]["reason"] == "backend-changed"
        team.write({"strict/main.tf": team.backend("strict") + ONE})

    # The advised commands take in a second lock.
    team.edit("strict/main.tf", "use_lockfile = true", f"use_lockfile = true\n{table}")
    team.init("strict")
    team.install_workspaces()
    team.edit("strict/main.tf", "first", "second")
    team.plangate_applies("strict")
    assert team.has_right_checksum("strict.tfstate")

    state = team.object("strict.tfstate")[0]
    team.s3.put_object(Bucket=team.bucket, Key="strict.tfstate", Body=state, ServerSideEncryption="aws:kms", SSEKMSKeyId=other_key)
    assert "would change the state's key" in team.proposes("strict", expect=4)["failure"]["detail"]
    assert "would change the state's key" in team.init("strict", expect=3).out

    team.s3.delete_object(Bucket=team.bucket, Key="strict.tfstate")
    assert team.plans("strict", expect=4)["failure"]["reason"] == "state-missing"
    team.dynamodb.delete_item(TableName=team.table, Key={"LockID": {"S": f"{team.bucket}/strict.tfstate-md5"}})
    assert team.plans("strict", expect=4)["failure"]["reason"] == "state-missing"


def test_a_reader_gets_the_published_outputs_or_else_the_live_ones_and_a_person(world, team):
    ids = {}
    team.write({"network/main.tf": team.backend("network") + NETWORK, "app/main.tf": team.backend("app") + team.reader("network") + APP})
    team.applies("network", TF_VAR_password=team.plant(ids, "network", "app"))
    team.applies("app")
    ids |= team.keeps_states()

    def change(value):
        text = (team.top / "network/main.tf").read_text()
        team.write({"network/main.tf": re.sub(r"vpc-\w+", value, text)})

    def input_of_app():
        return json.loads(team.object("app.tfstate")[0])["resources"][-1]["instances"][0]["attributes"]["input"]["value"]

    # The source has never published.
    change("vpc-second")
    team.applies("network")
    assert team.plangate_applies("app")["plan"]["reads"][0]["live"] and input_of_app() == "vpc-second"
    team.write({"app/leak.tf": LEAK % "network"})
    assert team.plans("app", expect=4)["failure"]["reason"] == "output-withheld"
    (team.top / "app/leak.tf").unlink()

    change("vpc-third")
    team.plangate_applies("network")
    published = team.proposes("app")
    assert OUTSIDE not in findings(published) and "live" not in published["plan"]["reads"][0]

    # Nothing in plangate has noticed this write when the apply begins.
    change("vpc-fourth")
    team.applies("network")
    assert team.approves(published)["failure"]["reason"] == "outputs-changed" and input_of_app() == "vpc-second"
    live = team.proposes("app")
    assert OUTSIDE in findings(live)
    change("vpc-fifth")
    team.applies("network")
    assert team.approves(live)["failure"]["reason"] == "outputs-changed"
    team.plangate_applies("app")
    assert input_of_app() == "vpc-fifth" and team.engine_plan("app") == {}


def test_a_secret_that_an_apply_leaves_unmarked_in_the_teams_bucket_is_not_shown_to_its_readers(world, team):
    ids, unencrypted = {}, 'terraform {\n  backend "s3" {\n%suse_lockfile = true\n  }\n}\n'
    source = 'variable "token" { default = "" }\nresource "terraform_data" "one" { input = var.token }\noutput "plain" { value = terraform_data.one.output }\n'
    team.write({"issuer/main.tf": unencrypted % team.location("issuer") + source, "user/main.tf": unencrypted % team.location("user") + ONE})
    for name in ("issuer", "user"):
        team.applies(name)
    team.init("--keep-state --apply-policy", ADMINISTRATOR)
    settings = json.loads(team.settings.read_text())
    settings["workspaces"]["issuer"]["secrets"] = [{"variable": "token", "parameter": "token"}]
    settings["workspaces"]["user"]["plan_reads"] = [f"arn:aws:s3:::{team.bucket}/issuer.tfstate"]
    team.configure(**settings)
    ids |= team.install_workspaces()
    secret = team.plant(ids, "issuer", "user")
    world.stack.client("ssm").put_parameter(Name=f"/plangate/{ids['issuer']}/token", Value=secret, Type="SecureString", KeyId=f"alias/plangate/{ids['issuer']}")
    team.plangate_applies("issuer")
    assert json.loads(team.object("issuer.tfstate")[0])["outputs"]["plain"] == {"value": secret, "type": "string"}

    # No entry in `reads` maps the block, so the plan role reads the state itself.
    team.write({"user/copy.tf": team.reader("issuer") + 'resource "terraform_data" "copy" { input = data.terraform_remote_state.issuer.outputs.plain }\n'})
    shown = team.types(f"plangate show {team.plans('user')['id']}", by="alice").out
    assert "terraform_data.copy" in shown and "input = (sensitive value)" in shown
    world.scan_for_secrets()


def test_plans_cannot_write_and_applies_get_one_state(world, team):
    team.write({f"{name}/main.tf": team.backend(name, f'dynamodb_table = "{team.table}"') + ONE for name in ("narrow", "other")})
    for name in ("narrow", "other"):
        team.applies(name)
    team.init("--keep-state narrow")
    spec = world.admin.cli("workspace", "get", team.install_workspaces()["narrow"]).json["document"]["spec"]
    team.edit("narrow/main.tf", "first", "second")
    team.plangate_applies("narrow")

    def assert_denied(role, calls):
        for service, operation, arguments in calls:
            with pytest.raises(ClientError, match="AccessDenied"):
                getattr(stolen(world, role).client(service), operation)(**arguments)

    def writes(name):
        return [("s3", "put_object", {"Bucket": team.bucket, "Key": f"{name}.tfstate{end}", "Body": b""}) for end in ("", ".tflock")]

    delete = ("s3", "delete_object", {"Bucket": team.bucket, "Key": "narrow.tfstate"})
    assert_denied(spec["apply_role"], [*writes("other"), delete, ("s3", "get_object", {"Bucket": team.bucket, "Key": "other.tfstate"})])
    for role in (spec["plan_role"], spec["apply_role"]):
        world.stack.client("iam").attach_role_policy(RoleName=role.rpartition("/")[2], PolicyArn=ADMINISTRATOR)
    lock = ("dynamodb", "put_item", {"TableName": team.table, "Item": {"LockID": {"S": f"{team.bucket}/narrow.tfstate"}}})
    assert_denied(spec["plan_role"], [*writes("narrow"), delete, lock])
    assert_denied(spec["apply_role"], [delete])


def test_a_lock_is_removed_drift_is_found_and_the_glass_is_broken(world, team):
    engineer = Engineer(world, "olga")
    team.configure(workspace_defaults={"parameters": {"BreakGlassPrincipalArns": engineer.arn}})
    team.write({"ops/main.tf": team.backend("ops", f'use_lockfile = true\ndynamodb_table = "{team.table}"') + ONE})
    team.applies("ops")
    workspace = team.keeps_states()["ops"]
    team.edit("ops/main.tf", "first", "second")
    team.plangate_applies("ops")

    team.s3.put_object(Bucket=team.bucket, Key="ops.tfstate.tflock", Body=LOCK, ServerSideEncryption="aws:kms", SSEKMSKeyId=team.key)
    team.dynamodb.put_item(TableName=team.table, Item={"LockID": {"S": f"{team.bucket}/ops.tfstate"}, "Info": {"S": LOCK}})
    unlocking = team.types("plangate --json state unlock ops 0b7f --watch --interval 0.2", by="carol", expect=8).json["run"]
    assert team.approves(unlocking)["status"] == "applied" and team.locks() == []

    check = "plangate --json drift check ops --watch --interval 0.2"
    assert team.types(check, by="carol").json["run"]["status"] == "no_changes"
    assert team.engine("ops", "state rm terraform_data.one").returncode == 0
    assert team.types(check, by="carol", expect=None).json["run"]["drift"] == {"word": "found"}
    assert "changed-outside-gate" in [event["what"]["type"] for event in world.chain(f"ws/{workspace}")]

    script = engineer.prints(workspace, "--account", ACCOUNT, "--region", REGION, "--mfa-serial", engineer.device.serial)
    code, said = engineer.runs(script, engineer.code(), "", workspace)
    assert code == 0, said
    assert team.engine_plan("ops") == {} and team.has_right_checksum("ops.tfstate") and team.object("ops.tfstate")[1] == team.key


def test_a_state_that_an_apply_could_not_save_is_the_only_copy_until_it_is_pushed(world, team):
    team.write({"unsaved/main.tf": team.backend("unsaved") + ONE})
    team.applies("unsaved")
    workspace = team.keeps_states()["unsaved"]
    team.edit("unsaved/main.tf", "first", "second")
    denial = {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": f"arn:aws:s3:::{team.bucket}/unsaved.tfstate"}
    team.s3.put_bucket_policy(Bucket=team.bucket, Policy=json.dumps({"Version": "2012-10-17", "Statement": [denial]}))
    run = team.approves(team.proposes("unsaved"))
    team.s3.delete_bucket_policy(Bucket=team.bucket)
    assert run["failure"]["reason"] == "apply-outcome-unknown"

    def has_only_copy():
        return team.types("plangate --json state leave unsaved --dry-run", by="carol").json["only_copy"]

    assert has_only_copy() and "recover-a-state" in team.types("plangate workspace delete unsaved --yes", by="carol", expect=3).err
    # What `uninstall` finds, with a control plane that responds and without one.
    account = Account.of(REGION)
    with pytest.raises(DeployError, match="recover-a-state"):
        migrated_states.refuse_only_copies(migrated_states.ask(Administrator(account, world.gate.administrator, world.gate.api, team.program)))
    assert list(migrated_states.not_given_back(account, Journal(account, world.gate.name), None, [workspace])) == [workspace]

    bucket, key = re.search(r"get-object --bucket (\S+) --key (\S+) errored", team.types("plangate workspace get unsaved", by="carol").out).groups()
    assert migrated_states.unsaved_key(account, world.gate.name, workspace) == key
    role = f"arn:aws:iam::{ACCOUNT}:role/plangate/break-glass/{workspace}-break-glass"
    (team.folder / "errored.tfstate").write_bytes(stolen(world, role).client("s3").get_object(Bucket=bucket, Key=key)["Body"].read())
    assert team.engine("unsaved", f"state push {team.folder}/errored.tfstate").returncode == 0

    look = team.plans("unsaved")
    team.types(f"plangate workspace acknowledge unsaved --run {look['id']} --note pushed", by="carol")
    assert look["status"] == "no_changes" and not has_only_copy()
    before = team.stored()
    team.types("plangate workspace delete unsaved --yes", by="carol")
    assert team.stored() == before


def test_only_retiring_after_an_adoption_replaces_the_state(world, team):
    team.write({"later/main.tf": team.backend("later") + ONE})
    team.applies("later")
    team.keeps_states()
    team.edit("later/main.tf", "first", "second")
    team.plangate_applies("later")

    before = team.stored()
    for command in ("adopt", "retire --yes", "leave --yes"):
        assert "keeps its state" in team.types(f"plangate repo {command}", by="carol").err
    team.init("--seal-state --adopter", world.person("carol").arn)
    team.install_workspaces()
    verify = "plangate repo adopt --verify --interval 0.2"
    team.types(re.findall(r"plangate approve run-.*", team.types(f"{verify} --no-wait", by="carol", expect=8).err)[-1] + " --yes", by="bob")
    assert "1 verified" in team.types(verify, by="carol").out and team.stored() == before
    assert "1 retired" in team.types("plangate repo retire --yes", by="carol").out
    assert "is retired" in team.init("--keep-state later", expect=3).out

    team.types(team.with_mfa("plangate repo leave --yes"), by="carol")
    team.keeps_states("later")
    team.edit("later/main.tf", "second", "third")
    team.plangate_applies("later")
    assert team.engine_plan("later") == {}
