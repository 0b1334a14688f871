"""Runs each manual step that `repo adopt`, `repo retire` and `repo leave` print, with the real engine and the AWS CLI."""

import http.server
import json
import threading

import pytest

from gate import gate_of_its_own
from local.stack import ACCOUNT, ROOT
from present_tool import Team
from test_migration_accidents import VERIFY, approve, init, names, own_state, propose, resource, verify

pytestmark = pytest.mark.xdist_group("migration-by-hand")  # one gate for all


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("migration-by-hand") as world:
        yield world


@pytest.fixture
def team(world, tmp_path, monkeypatch):
    made = Team(world, tmp_path, monkeypatch)
    (programs := tmp_path / "bin").mkdir()
    for name in ("tofu", "terraform"):
        (programs / name).symlink_to(world.gate.engine.path)
    (programs / "aws").symlink_to(ROOT / ".venv/bin/aws")
    made.programs = programs
    return made


@pytest.fixture
def http_backend():
    """A backend of the kind that plangate cannot write to. Returns its block and its content."""
    stored = {}

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200 if stored else 404)
            self.end_headers()
            self.wfile.write(stored.get("state", b""))

        def do_POST(self):
            stored["state"] = self.rfile.read(int(self.headers["Content-Length"]))
            self.send_response(200)
            self.end_headers()

        def log_message(self, *arguments):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f'terraform {{\n  backend "http" {{\n    address = "http://127.0.0.1:{server.server_port}/state"\n  }}\n}}\n', stored
        server.shutdown()


def steps(team, command, expect):
    outcome, = team.types(command, by="carol", expect=expect).json["workspaces"]
    return outcome["steps"]


def take(team, step, expect=0):
    return team.types(f"PATH={team.programs}:$PATH HOME={team.folder}; {step['command']}", by="carol", expect=expect)


def follow(team, all_steps, by_hand=lambda: None):
    """Types each command. `by_hand` stands for what is done with the storage's own tools."""
    for step in all_steps:
        if "command" in step:
            take(team, step)
        elif "storage" in step["what"]:
            by_hand()


def add_break_glass_profile(team, workspace):
    """A session of the role, as nora gets it with her MFA device."""
    role = f"arn:aws:iam::{ACCOUNT}:role/plangate/break-glass/{workspace}-break-glass"
    code = team.with_mfa("").split()[1]
    assume = f"aws sts assume-role --role-arn {role} --role-session-name nora --serial-number {team.device.serial} --token-code {code} --profile nora"
    keys = take(team, {"command": assume}).json["Credentials"]
    with open(team.folder / "aws", "a") as file:
        file.write(f"[profile PROFILE]\naws_access_key_id = {keys['AccessKeyId']}\naws_secret_access_key = {keys['SecretAccessKey']}\n"
                   f"aws_session_token = {keys['SessionToken']}\n")


def there_and_back(team, name, old_tool, retire_by_hand=lambda: None, leave_by_hand=lambda: None):
    """Retires and leaves by the printed steps, with a change of plangate in between."""
    ids = init(team)
    verify(team)
    follow(team, steps(team, "plangate --json repo retire", expect=3), retire_by_hand)
    assert old_tool("plan") == 1
    team.types("plangate repo retire", by="carol")

    team.write({f"{name}/two.tf": resource("two")})
    approve(team, propose(team, name)["id"])
    add_break_glass_profile(team, ids[name])
    follow(team, steps(team, "plangate --json repo leave", expect=3), leave_by_hand)
    assert old_tool("plan -detailed-exitcode") == 0 and not (team.folder / f"{ids[name]}.tfstate").exists()
    assert propose(team, name, expect=4)["failure"]["reason"] == "state-not-adopted"

    team.write({f"{name}/three.tf": resource("three")})
    assert old_tool("apply -auto-approve") == 0
    team.types("plangate repo leave", by="carol")
    verify(team, team.with_mfa(f"{VERIFY} --replace"))
    assert names(own_state(team, ids[name])) == ["one", "three", "two"]


def in_checkout(team, name):
    def old_tool(command):
        return take(team, {"command": f"cd {name} && tofu init >&2 && tofu {command}"}, expect=None).code

    assert old_tool("apply -auto-approve") == 0
    return old_tool


def test_an_s3_backend_with_an_unsupported_setting_and_a_lock_table(team):
    team.write({"guarded/main.tf": team.backend("guarded", f'dynamodb_table = "{team.table}"\ninsecure = false') + resource("one")})
    there_and_back(team, "guarded", in_checkout(team, "guarded"))
    assert {team.object(f"guarded.tfstate{suffix}")[1] for suffix in ("", ".plangate-backup")} == {team.key}


def test_a_local_state(team):
    team.write({"on-disk/main.tf": resource("one"), ".gitignore": "*.tfstate*\n"})
    there_and_back(team, "on-disk", in_checkout(team, "on-disk"))


def test_another_backend(team, http_backend):
    block, stored = http_backend
    team.write({"served/main.tf": block + resource("one")})
    there_and_back(team, "served", in_checkout(team, "served"), lambda: stored.update(state=b'{"version": 9999}'), stored.clear)


def test_a_backend_that_only_the_engine_in_its_directory_can_read(team, http_backend):
    block, _ = http_backend
    address = block.split('"')[3]
    team.write({"partial/main.tf": 'terraform {\n  backend "http" {}\n}\n' + resource("one")})
    take(team, {"command": f"cd partial && tofu init -backend-config=address={address} && tofu apply -auto-approve"})
    init(team)

    follow(team, steps(team, "plangate --json repo adopt", expect=1))
    verify(team)
    assert "could not be read again" in team.types(VERIFY, by="carol").err


def test_the_steps_for_diverged_states_keep_the_resources_of_both(team):
    team.write({"both/main.tf": team.backend("both") + resource("one")})
    team.applies("both")
    ids = init(team)
    verify(team)
    team.write({"both/theirs.tf": resource("theirs")})
    team.applies("both")
    (team.top / "both/theirs.tf").unlink()
    team.write({"both/ours.tf": resource("ours")})
    approve(team, propose(team, "both")["id"])

    before = team.object("both.tfstate"), own_state(team, ids["both"])
    outcome, = team.types(team.with_mfa(f"{VERIFY} --replace"), by="carol", expect=1).json["workspaces"]
    assert (outcome["differences"]["only_in_old_state"], outcome["differences"]["only_in_plangate"]) == (["terraform_data.theirs"], ["terraform_data.ours"])
    assert (team.object("both.tfstate"), own_state(team, ids["both"])) == before

    theirs, = (each["instances"][0]["attributes"]["id"] for each in json.loads(before[0][0])["resources"] if each["name"] == "theirs")
    team.write({"both/theirs.tf": f'import {{\n  to = terraform_data.theirs\n  id = "{theirs}"\n}}\n' + resource("theirs")})
    by_hand, retire = (step["command"] for step in outcome["steps"] if "command" in step)
    verify(team, f"{by_hand} --json --no-wait --interval 0.2")
    team.types(f"{retire} --yes", by="carol")
    assert names(own_state(team, ids["both"])) == ["one", "ours", "theirs"] and theirs.encode() in own_state(team, ids["both"])
    assert team.engine("both", "plan").returncode == 1


def test_a_state_that_was_not_moved_after_state_leave_is_not_taken_for_given_back(team):
    team.write({"halfway/main.tf": team.backend("halfway") + resource("one")})
    team.applies("halfway")
    ids = init(team)
    verify(team)
    team.write({"halfway/ours.tf": resource("ours")})
    approve(team, propose(team, "halfway")["id"])
    team.types("plangate state leave halfway --moved", by="carol", expect=2)
    team.types("plangate state leave halfway", by="carol")

    (team.top / "halfway/ours.tf").unlink()
    for name in ("theirs", "more", "still_more"):
        team.write({f"halfway/{name}.tf": resource(name)})
        team.applies("halfway")
    for command in ("plangate --json repo leave --yes", f"{VERIFY} --replace"):
        outcome, = team.types(team.with_mfa(command), by="carol", expect=1).json["workspaces"]
        assert outcome["differences"]["only_in_plangate"] == ["terraform_data.ours"]
    assert names(own_state(team, ids["halfway"])) == ["one", "ours"]
