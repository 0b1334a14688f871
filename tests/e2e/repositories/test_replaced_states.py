"""States that were replaced, or that an apply could not save. Each test follows the commands that plangate prints."""

import contextlib
import json
import re
import uuid

import pytest

from attackers import stolen
from gate import gate_of_its_own
from in_place import ONE, KeepingTeam, findings
from local.stack import ACCOUNT

pytestmark = pytest.mark.xdist_group("replaced-states")
REFUSED = "state-not-accepted"
TWO = 'resource "terraform_data" "two" { input = "new" }\noutput "two" { value = terraform_data.two.id }\n'
OTHER = 'resource "terraform_data" "other" { input = "unrelated" }\n'
ENCRYPTION = """terraform {
  encryption {
    key_provider "pbkdf2" "team" {
      passphrase = "a passphrase of the test"
      iterations = 200000
    }
    method "aes_gcm" "team" { keys = key_provider.pbkdf2.team }
    state { method = method.aes_gcm.team }
  }
}
"""


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("replaced-states") as world:
        yield world
        world.scan_for_secrets()


@pytest.fixture
def team(world, tmp_path, monkeypatch):
    return KeepingTeam(world, tmp_path, monkeypatch)


def command(text, flag):
    return re.search(rf"plangate workspace acknowledge \S+ {flag} sha256:\w+ --note TEXT", text)[0]


def refused(team, name):
    """The failure of a plan, which must be about its state."""
    failure = team.plans(name, expect=4)["failure"]
    assert failure["reason"] == REFUSED, failure
    return failure


def puts(team, name, content):
    team.s3.put_object(Bucket=team.bucket, Key=f"{name}.tfstate", Body=content, ServerSideEncryption="aws:kms", SSEKMSKeyId=team.key)


@contextlib.contextmanager
def writes_denied(team, name):
    denial = {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": f"arn:aws:s3:::{team.bucket}/{name}.tfstate"}
    team.s3.put_bucket_policy(Bucket=team.bucket, Policy=json.dumps({"Version": "2012-10-17", "Statement": [denial]}))
    yield
    team.s3.delete_bucket_policy(Bucket=team.bucket)


def fails_to_save(team, name):
    team.write({f"{name}/two.tf": TWO})
    run = team.proposes(name)
    with writes_denied(team, name):
        assert team.approves(run)["failure"]["reason"] == "apply-outcome-unknown"


def pushes(team, name, workspace):
    bucket, key = re.search(r"get-object --bucket (\S+) --key (\S+) errored", team.types(f"plangate workspace get {name}", by="carol").out).groups()
    s3 = stolen(team.world, f"arn:aws:iam::{ACCOUNT}:role/plangate/break-glass/{workspace}-break-glass").client("s3")
    copy = s3.get_object(Bucket=bucket, Key=key)["Body"].read()
    if "encrypted_data" in json.loads(copy):
        puts(team, name, copy)  # `state push` reads no encrypted file
        return
    (team.folder / "errored.tfstate").write_bytes(copy)
    pushed = team.engine(name, f"state push {team.folder}/errored.tfstate")
    assert pushed.returncode == 0, pushed.stderr


def has_only_copy(team, name):
    return team.types(f"plangate --json state leave {name} --dry-run", by="carol").json["only_copy"]


def test_an_empty_state_of_another_lineage_fails_until_its_digest_is_accepted(team):
    team.write({"emptied/main.tf": team.backend("emptied") + ONE})
    team.applies("emptied")
    team.keeps_states()
    team.plans("emptied")

    def empties():
        state = {"version": 4, "terraform_version": "1.9.0", "serial": 1, "lineage": str(uuid.uuid4()), "outputs": {}, "resources": []}
        puts(team, "emptied", json.dumps(state))
        failure = team.proposes("emptied", expect=4)["failure"]
        assert failure["reason"] == REFUSED
        return command(failure["detail"], "--accept-state")

    stale, accept = empties(), empties()
    assert accept in team.types("plangate workspace get emptied", by="carol").out
    team.types(stale, by="carol", expect=3)
    team.types(accept, by="carol")
    assert "state-written-outside" in findings(team.plangate_applies("emptied"))


def test_an_older_version_is_named_although_the_checksum_fails_first(team):
    team.write({"older/main.tf": team.backend("older", f'dynamodb_table = "{team.table}"') + ONE})
    team.applies("older")
    team.keeps_states()
    older = team.object("older.tfstate")[0]
    team.edit("older/main.tf", "first", "second")
    team.plangate_applies("older")

    puts(team, "older", older)
    failure = refused(team, "older")
    assert failure["cause"] == "state-checksum"
    team.types(command(failure["detail"], "--accept-state"), by="carol")

    failure = team.plans("older", expect=4)["failure"]
    assert (failure["reason"], failure["cause"]) == ("init-failed", "state-checksum")
    team.dynamodb.delete_item(TableName=team.table, Key={"LockID": {"S": re.search("`(.*)`", failure["detail"])[1]}})
    team.plangate_applies("older")


def test_nothing_is_applied_to_an_outdated_state_and_its_copy_stays_until_it_is_discarded(team):
    team.write({"outdated/main.tf": team.backend("outdated") + ONE})
    team.applies("outdated")
    team.keeps_states()
    fails_to_save(team, "outdated")
    look = team.plans("outdated", expect=4)
    assert look["failure"]["reason"] == REFUSED
    team.types(f"plangate workspace acknowledge outdated --run {look['id']} --note repaired", by="carol", expect=3)

    # The team's own apply has the same addresses, but other objects.
    team.applies("outdated")
    team.types(command(refused(team, "outdated")["detail"], "--accept-state"), by="carol")
    team.types(f"plangate workspace acknowledge outdated --run {team.plans('outdated')['id']} --note checked", by="carol")

    discard = command(team.types("plangate workspace delete outdated --yes", by="carol", expect=3).err, "--discard-state")
    shown = team.types("plangate workspace get outdated", by="carol").out
    assert discard in shown and "errored.tfstate" in shown
    team.types(discard, by="carol")
    team.types("plangate workspace delete outdated --yes", by="carol")


@pytest.mark.parametrize(("name", "encryption"), [("plain", ""), ("encrypted", ENCRYPTION)], ids=["plain", "encrypted"])
def test_a_pushed_state_is_recovered_also_with_a_further_apply_on_top(world, team, name, encryption):
    if encryption and world.gate.engine.name != "opentofu":
        pytest.skip("only OpenTofu encrypts states")
    team.write({f"{name}/main.tf": team.backend(name) + encryption + ONE})
    team.applies(name)
    workspace = team.keeps_states()[name]
    fails_to_save(team, name)
    refused(team, name)

    pushes(team, name, workspace)
    team.write({f"{name}/other.tf": OTHER})
    team.applies(name)
    look = team.plans(name)
    assert look["status"] == "no_changes" and not has_only_copy(team, name)
    team.types(f"plangate workspace acknowledge {name} --run {look['id']} --note pushed", by="carol")


def test_the_first_state_is_recovered_in_an_empty_backend(team):
    team.write({"first/main.tf": team.backend("first") + ONE})
    workspace = team.keeps_states()["first"]
    team.types("plangate repo adopt first --empty", by="carol")
    fails_to_save(team, "first")
    refused(team, "first")

    pushes(team, "first", workspace)
    assert team.plans("first")["status"] == "no_changes" and not has_only_copy(team, "first")


def test_a_sealed_state_is_not_rolled_back_silently(world, workspace):
    shop = workspace()
    shop.applied().settled()
    older, _ = shop.state()
    shop.edit("replicas = 2", "replicas = 5")
    shop.applied().settled()

    shop.put_state(older)
    run = shop.propose()
    run.ended_well("failed", REFUSED)
    world.admin.cli(*command(run.record["failure"]["detail"], "--accept-state").split()[1:])
    shop.applied()
