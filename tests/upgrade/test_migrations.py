"""Migrations that release 0.5 has left at each stage continue after the upgrade."""

import os

import pytest

from local import deploy
from local.stack import Stack
from present_tool import ADMINISTRATOR, Team
from tests.upgrade import history
from tests.upgrade.installation import TODAY, Installation

pytestmark = pytest.mark.skipif("0.5" not in history.SELECTED, reason="only release 0.5 has these commands")
VERIFY = "plangate --json repo adopt --verify --no-wait --interval 0.2"


def resource(name):
    return f'resource "terraform_data" "{name}" {{}}\n'


def init(team, options):
    team.types(f"plangate repo init --settings {team.settings} --adopter {team.world.person('carol').arn} --apply-policy {ADMINISTRATOR} {options}")
    team.installs()


def verify(team, command):
    runs = [each["run"] for each in team.types(command, by="carol", expect=8).json["workspaces"]]
    team.types(f"plangate approve {' '.join(runs)} --yes --watch --interval 0.2", by="bob")


def propose(team, name, expect):
    team.write({f"{name}/more.tf": resource("more")})
    return team.types(f"plangate --json propose {name} --watch --interval 0.2", by="alice", expect=expect).json["run"]


@pytest.mark.stack
def test_the_status_is_derived_and_nothing_that_worked_is_blocked(tmp_path, monkeypatch):
    with Stack.start(f"migrations-{os.getpid()}") as stack:
        installation = Installation(stack, tmp_path, "0.5")
        with installation.programs_of("0.5"):
            team = Team(installation.world, tmp_path, monkeypatch)
            for name in ("done", "stale", "gone", "trial"):
                team.write({f"{name}/main.tf": team.backend(name) + resource("one")})
                team.applies(name)
            init(team, "trial --beside")
            team.plans("trial")
            init(team, "--end-beside")
            verify(team, f"{VERIFY} done stale gone")
            team.types("plangate repo retire done gone --yes", by="carol")
            team.types(team.with_mfa("plangate repo leave gone --yes"), by="carol")
        for name in ("stale", "gone"):
            team.write({f"{name}/late.tf": resource("late")})
            team.applies(name)

        installation.deploy(TODAY)
        team.program = deploy.binary("plangate", "dev")
        problems = team.types("plangate --json status", by="carol").json["problems"]
        assert {each["name"]: each["state"] for each in problems} == {"gone": "left", "trial": "awaiting-state"}

        team.types(f"plangate approve {propose(team, 'done', 8)['id']} --yes --watch --interval 0.2", by="bob")
        team.types("plangate unfreeze gone --reason 'by mistake'", by="carol")
        for name in ("gone", "trial"):
            assert propose(team, name, 4)["failure"]["reason"] == "apply-not-started"
            (team.top / name / "more.tf").unlink()

        verify(team, team.with_mfa(f"{VERIFY} --replace stale gone trial"))
        assert {each["status"] for each in team.types("plangate --json repo retire --yes", by="carol").json["workspaces"]} == {"retired"}
        assert team.types("plangate --json status", by="carol").json["problems"] == []
