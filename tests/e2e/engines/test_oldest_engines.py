"""The engines that have no lock file plan side by side, and apply in a backend with a lock table."""

import json
import os

import pytest

from deploy import engine_check
from gate import World
from in_place import ONE, KeepingTeam
from local import deploy, tools
from local.stack import Stack

pytestmark = pytest.mark.skipif(not all(each.exists() for each in tools.OLDEST_ENGINES), reason="the engines are not installed: use `make test-real`")


@pytest.fixture(scope="module", params=tools.OLDEST_ENGINES, ids=lambda path: path.name)
def world(request):
    with Stack.start(f"oldest-{os.getpid()}") as stack:
        yield World(stack, deploy.deploy_gate(stack, engine=deploy.quick_engine(stack, engine=deploy.describe_engine(request.param))))


def test_it_plans_side_by_side_and_applies_with_a_lock_table(world, tmp_path, monkeypatch):
    engine, team = world.gate.engine, KeepingTeam(world, tmp_path, monkeypatch)
    assert engine.version.startswith("1.9.") and engine_check.check(engine.path, engine.name, engine.version) == 8
    pin = 'terraform { required_version = "~> 1.9.0" }\n'
    team.write({"locked/main.tf": team.backend("locked", f'dynamodb_table = "{team.table}"') + pin + ONE,
                "unlocked/main.tf": team.backend("unlocked", "") + pin + ONE})
    for name in ("locked", "unlocked"):
        team.applies(name)
    team.init("--beside")
    team.install_workspaces()
    assert [team.plans(name)["status"] for name in ("locked", "unlocked")] == ["no_changes"] * 2

    assert "must be 1.10 or later" in team.init("--keep-state --no-lock", expect=3).out
    assert json.loads(team.settings.read_text())["workspaces"]["unlocked"]["beside"]
    team.install_workspaces()
    team.takes_turns("locked", "locked.tfstate")
    assert team.has_right_checksum("locked.tfstate")
