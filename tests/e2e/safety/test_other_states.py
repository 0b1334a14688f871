"""Staging and production keep their states in one bucket. A plan of staging reads only what its settings name."""

import json

import pytest

from gate import gate_of_its_own
from in_place import ONE, KeepingTeam

pytestmark = pytest.mark.xdist_group("plan-reads-of-runs")
FAILED = 4


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("plan-reads") as world:
        yield world


def test_a_plan_of_staging_reads_the_states_that_its_main_branch_names_and_not_productions(world, tmp_path, monkeypatch):
    team = KeepingTeam(world, tmp_path, monkeypatch)
    uses = 'output "all" { value = [data.terraform_remote_state.network.outputs.name, data.terraform_remote_state.dns.outputs.name] }\n'
    team.write({f"{name}/main.tf": f'{team.backend(name)}{ONE}output "name" {{ value = "{name}" }}\n' for name in ("network", "production", "dns")})
    team.write({"staging/main.tf": team.backend("staging") + ONE + team.reader("network") + team.reader("dns") + uses})
    for name in ("network", "production", "dns", "staging"):
        team.applies(name)

    # Another tool goes on managing `dns`.
    team.keeps_states("network production staging")
    assert json.loads(team.settings.read_text())["workspaces"]["staging"]["plan_reads"] == [f"arn:aws:s3:::{team.bucket}/dns.tfstate"]
    assert team.plans("staging")["status"] == "no_changes"

    team.write({"staging/more.tf": team.reader("production")})
    failure = team.plans("staging", expect=FAILED)["failure"]
    assert "`plan_reads`" in failure["detail"] and failure["denied"][0]["action"] == "s3:GetObject", failure

    # Without the line, the exception ends.
    (team.top / "staging/more.tf").unlink()
    workspaces = json.loads(team.settings.read_text())["workspaces"]
    entry, = workspaces["staging"].pop("plan_reads")
    team.configure(workspaces=workspaces)
    team.install_workspaces()
    failure = team.plans("staging", expect=FAILED)["failure"]
    assert entry in failure["detail"] and [each["resource"] for each in failure["denied"]] == [entry], failure
