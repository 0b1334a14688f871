"""Accidents during a migration, with the real engine. The CLI's tests explore all their orders in memory."""

import json
import re

import pytest

from deploy import DeployError
from gate import gate_of_its_own, wait_until
from local.stack import ACCOUNT, REGION
from present_tool import ADMINISTRATOR, Team

pytestmark = pytest.mark.xdist_group("migration-accidents")  # one gate for all
VERIFY = "plangate --json repo adopt --verify --no-wait --interval 0.2"


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("migration-accidents") as world:
        yield world
        world.scan_for_secrets()


@pytest.fixture
def team(world, tmp_path, monkeypatch):
    return Team(world, tmp_path, monkeypatch)


def resource(name):
    return f'resource "terraform_data" "{name}" {{}}\n'


def init(team, *options):
    team.types(f"plangate repo init --settings {team.settings} --adopter {team.world.person('carol').arn} --apply-policy {ADMINISTRATOR} {' '.join(options)}")
    return team.installs()


def approve(team, run):
    team.types(f"plangate approve {run} --yes --watch --interval 0.2", by="bob")


def verify(team, command=VERIFY):
    for each in team.types(command, by="carol", expect=8).json["workspaces"]:
        if "run" in each:
            approve(team, each["run"])


def propose(team, name, expect=8):
    return team.types(f"plangate --json propose {name} --watch --interval 0.2", by="alice", expect=expect).json["run"]


def problems(team, name):
    return [each for each in team.types("plangate --json status", by="carol").json["problems"] if each["name"] == name]


def names(state):
    return sorted(each["name"] for each in json.loads(state)["resources"])


def own_state(team, workspace):
    return team.world.object("state/terraform.tfstate", f"plangate-{workspace}-{ACCOUNT}")


@pytest.mark.parametrize("name, lock", [("with-file", "use_lockfile = true"), ("with-table", 'dynamodb_table = "TABLE"')])
def test_a_state_is_not_adopted_while_the_old_tool_applies(team, name, lock):
    team.write({f"{name}/main.tf": team.backend(name, lock.replace("TABLE", team.table)) + resource("one")})
    team.applies(name)
    ids = init(team)

    # The apply itself runs the command, and so holds the lock.
    terminal = team._terminal("carol", {})["env"]
    (team.folder / "environment").write_text("".join(f"export {key}='{value}'\n" for key, value in terminal.items()))
    command = f". {team.folder}/environment; cd {team.top}; plangate repo adopt 2>{team.folder}/said; test $? = 1"
    team.write({f"{name}/late.tf": f'resource "terraform_data" "late" {{\n  provisioner "local-exec" {{ command = "{command}" }}\n}}\n'})
    team.applies(name)
    assert "is locked" in (team.folder / "said").read_text() and own_state(team, ids[name]) is None


def test_a_late_apply_of_the_old_tool_is_noticed_copied_again_and_retired(world, team):
    team.write({"stale/main.tf": team.backend("stale") + resource("one")})
    team.applies("stale")
    ids = init(team)

    with team.starts(VERIFY.replace(" --no-wait", ""), by="carol") as waiting:
        wait_until(lambda: "awaiting_approval" in world.open_runs().values(), "the verifying run")
        team.write({"stale/late.tf": resource("late")})
        team.applies("stale")
        approve(team, next(iter(world.open_runs())))
        assert [each["status"] for each in json.loads(waiting.communicate()[0])["workspaces"]] == ["failed"]

    advised = re.search(r"run `plangate (repo adopt .*?)`", team.types("plangate repo retire --yes", by="carol", expect=1).err)[1]
    verify(team, team.with_mfa(f"plangate --json {advised} --no-wait --interval 0.2"))
    assert [each["state"] for each in problems(team, "stale")] == ["verified"]
    team.types("plangate repo retire --yes", by="carol")
    assert names(own_state(team, ids["stale"])) == ["late", "one"] and problems(team, "stale") == []


def test_two_commands_at_the_same_time_share_their_runs(world, team):
    team.write({"twice/main.tf": team.backend("twice") + resource("one")})
    team.applies("twice")
    init(team)
    with team.starts(VERIFY, by="carol") as first, team.starts(VERIFY, by="carol") as second:
        runs = {json.loads(each.communicate(timeout=120)[0])["workspaces"][0]["run"] for each in (first, second)}
    assert list(world.open_runs()) == list(runs)
    approve(team, runs.pop())


def test_after_a_trial_nothing_is_created_again_unless_an_administrator_says_so(team):
    team.write({"monitoring/main.tf": team.backend("monitoring") + resource("one")})
    team.applies("monitoring")
    init(team, "--beside")
    init(team, "--end-beside")

    failure = propose(team, "monitoring", expect=4)["failure"]
    assert failure["reason"] == "state-not-adopted" and f"s3://{team.bucket}/monitoring.tfstate" in failure["detail"]
    assert "awaiting-state" in [each["state"] for each in problems(team, "monitoring")]
    team.types("plangate state adopt monitoring --empty", by="alice", expect=3)
    team.types("plangate state adopt monitoring --empty", by="carol")
    approve(team, propose(team, "monitoring")["id"])
    assert [each["status"] for each in team.types(VERIFY, by="carol", expect=1).json["workspaces"]] == ["failed"]


def test_no_accident_creates_everything_again_or_loses_the_only_copy(world, team):
    team.write({"network/main.tf": team.backend("network") + resource("one")})
    team.applies("network")
    ids = init(team)
    assert propose(team, "network", expect=4)["failure"]["reason"] == "state-not-adopted"
    team.types("plangate repo adopt --empty", by="carol", expect=1)
    verify(team)

    (team.top / "network").rename(team.top / "net")
    before = team.settings.read_text()
    team.types(f"plangate repo init net --settings {team.settings}", expect=3)
    assert team.settings.read_text() == before
    team.write({"plangate.yaml": "folders:\n  net: network\n"})
    team.types("plangate repo retire --yes", by="carol")

    assert "plangate repo leave" in team.types("plangate workspace delete network --yes", by="carol", expect=3).err
    assert team.types("plangate --json state leave network --dry-run").json["only_copy"], "the uninstaller's question"
    beside = {"bucket": team.bucket, "key": "network.tfstate", "region": REGION}
    team.configure(workspaces={"network": json.loads(before)["workspaces"]["network"] | {"beside": beside}})
    with pytest.raises(DeployError, match="plangate repo leave"):
        team.installs()

    team.types(team.with_mfa("plangate repo leave --yes"), by="carol")
    team.types("plangate workspace delete network --yes", by="carol")
    assert team.engine_plan("net") == {} and names(own_state(team, ids["network"])) == ["one"]


def test_a_workspace_starts_empty_only_if_s3_has_no_state(world, team):
    roots = {name: team.backend(name) for name in ("fresh", "denied", "ghost", "unpushed")}
    roots |= {"no-bucket": team.backend("x").replace(team.bucket, f"{team.bucket}-gone"), "plain": 'provider "terraform" {}\n'}
    team.write({f"{name}/main.tf": text + resource("one") for name, text in roots.items()} | {"unpushed/terraform.tfstate": "{}"})
    assert team.engine("ghost", "workspace new production && $ENGINE apply -auto-approve").returncode == 0
    init(team)

    denied = {"Effect": "Deny", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{team.bucket}/denied.tfstate"}
    policy = {"RoleName": "carol", "PolicyName": "no-reading"}
    world.stack.client("iam").put_role_policy(**policy, PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [denied]}))
    started = team.types("plangate --json repo adopt --empty", by="carol").json["workspaces"]
    team.types("plangate repo adopt denied --empty", by="carol", expect=1)
    world.stack.client("iam").delete_role_policy(**policy)

    assert [each["workspace"] for each in started if each["status"] == "complete"] == ["fresh"]
    assert {name for name in roots if problems(team, name)} == {"denied", "ghost", "unpushed", "no-bucket"}
    team.types("plangate repo adopt fresh plain --verify", by="carol")
    approve(team, propose(team, "fresh")["id"])


def test_a_side_by_side_plan_says_that_its_state_is_missing_or_another_one(team):
    team.write({f"{name}/main.tf": team.backend(name) + resource("one") for name in ("seen", "absent")})
    team.applies("seen")
    init(team, "--beside")
    missing = f"s3://{team.bucket}/absent.tfstate"
    assert missing in team.types(f"plangate show {team.plans('absent')['id']}", by="alice").out

    team.edit("seen/main.tf", "seen.tfstate", "other.tfstate")
    refused = team.types("plangate propose seen --plan-only", by="alice", expect=3).err
    assert all(f"s3://{team.bucket}/{name}.tfstate" in refused for name in ("seen", "other"))
    init(team, "seen", "--beside")
    assert list(team.changes_of(team.plans("seen"))) == ["terraform_data.one"]


def test_a_team_that_has_left_gets_no_apply_after_an_unfreeze_and_can_come_back(world, team):
    allowed = f'use_lockfile = true\nallowed_account_ids = ["{ACCOUNT}"]'
    team.write({"data/main.tf": team.backend("data", allowed) + resource("one")})
    team.applies("data")
    ids = init(team)
    verify(team)

    team.edit("data/main.tf", ACCOUNT, "999988887777")
    assert "exclude your AWS account" in team.types("plangate repo retire --yes", by="carol", expect=1).err
    team.edit("data/main.tf", "999988887777", ACCOUNT)
    team.types("plangate repo retire --yes", by="carol")
    team.write({"data/two.tf": resource("two")})
    approve(team, propose(team, "data")["id"])

    team.write({"data/three.tf": resource("three")})
    waiting = propose(team, "data")["id"]
    team.types("plangate freeze data --reason 'year-end change freeze'", by="carol")
    team.types(team.with_mfa("plangate repo leave --yes"), by="carol")
    assert "has left" in team.types("plangate unfreeze data --reason 'freeze is over'", by="carol").err
    assert world.item(f"RUN#{waiting}", "RUN")[0]["status"] == "canceled"
    assert propose(team, "data", expect=4)["failure"]["reason"] == "state-not-adopted"
    assert [(each["state"], each["next"]) for each in problems(team, "data")] == [("left", [])]

    team.applies("data")
    team.types(VERIFY, by="carol", expect=1)
    verify(team, team.with_mfa(f"{VERIFY} --replace"))
    team.types("plangate repo retire --yes", by="carol")
    assert names(own_state(team, ids["data"])) == ["one", "three", "two"]


def test_states_of_other_engine_workspaces_are_named_and_an_empty_default_one_is_skipped(world, team):
    team.write({"regions/main.tf": team.backend("regions") + resource("one"), "spare/main.tf": team.backend("spare") + resource("one")})
    team.applies("regions")
    for folder in ("regions", "spare"):
        assert team.engine(folder, "workspace new production && $ENGINE apply -auto-approve").returncode == 0
    team.types(f"plangate repo init spare --settings {team.settings} --engine-workspace default --engine-workspace production")
    init(team)

    def left_behind(answer):
        return [each["state"] for each in answer.json["left_behind"]["states"]]

    forgotten = [f"s3://{team.bucket}/env:/production/regions.tfstate"]
    adopted = team.types("plangate --json repo adopt", by="carol")
    statuses = {each["workspace"]: each["status"] for each in adopted.json["workspaces"]}
    assert statuses == {"regions": "adopted", "spare": "skipped", "spare-production": "adopted"}
    assert left_behind(adopted) == forgotten
    verify(team)
    assert left_behind(team.types("plangate --json repo retire --yes", by="carol")) == forgotten

    denied = {"Effect": "Deny", "Action": "s3:ListBucket", "Resource": f"arn:aws:s3:::{team.bucket}"}
    policy = {"RoleName": "carol", "PolicyName": "no-listing"}
    world.stack.client("iam").put_role_policy(**policy, PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [denied]}))
    unlisted = team.types("plangate --json repo retire regions --yes", by="carol").json["left_behind"]
    world.stack.client("iam").delete_role_policy(**policy)
    assert list(unlisted["not_checked"].values()) == [["regions"]]

    team.types(f"{adopted.json['left_behind']['states'][0]['command']} --settings {team.settings}")
    init(team)
    assert left_behind(team.types("plangate --json repo adopt", by="carol")) == []
