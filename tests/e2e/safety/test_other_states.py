"""Staging and production keep their states in one bucket. A plan of staging reads only what its settings name."""

import json

import pytest

from deploy import settings
from deploy.account import Account
from deploy.install import upgrade, upgrade_reads
from deploy.install.installation import Installation
from deploy.journal import Journal
from gate import gate_of_its_own
from in_place import ONE, KeepingTeam
from local import workspaces as local_workspaces
from local.stack import REGION
from present_tool import ADMINISTRATOR

pytestmark = pytest.mark.xdist_group("plan-reads-of-runs")
FAILED = 4


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("plan-reads") as world:
        yield world


def backend(team, name):
    """Without a customer managed key, which would keep plans out by itself."""
    return f'terraform {{\n  backend "s3" {{\n{team.location(name)}use_lockfile = true\n  }}\n}}\n'


def test_a_plan_of_staging_reads_the_states_that_its_main_branch_names_and_not_productions(world, tmp_path, monkeypatch):
    team = KeepingTeam(world, tmp_path, monkeypatch)
    uses = 'output "all" { value = [data.terraform_remote_state.network.outputs.name, data.terraform_remote_state.dns.outputs.name] }\n'
    team.write({f"{name}/main.tf": f'{backend(team, name)}{ONE}output "name" {{ value = "{name}" }}\n' for name in ("network", "production", "dns")})
    team.write({"staging/main.tf": backend(team, "staging") + ONE + team.reader("network") + team.reader("dns") + uses})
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


def test_an_upgrade_lists_what_the_main_branch_and_a_sealed_state_read_and_keeps_the_denial(world, tmp_path, monkeypatch, capsys):
    team = KeepingTeam(world, tmp_path, monkeypatch)
    for name in ("named", "computed", "secret"):
        team.write({f"theirs/{name}/main.tf": backend(team, name) + 'output "next" { value = "computed" }\n'})
        team.applies(f"theirs/{name}")
    computed = team.reader("computed").replace('"computed.tfstate"', '"${data.terraform_remote_state.named.outputs.next}.tfstate"')
    team.write({"old/main.tf": ONE + team.reader("named") + computed, "plain/main.tf": ONE, "unmerged/main.tf": ONE})
    team.init("old plain unmerged --apply-policy", ADMINISTRATOR)

    def set_reads(**fields):
        workspaces = json.loads(team.settings.read_text())["workspaces"]
        team.configure(workspaces={name: {key: value for key, value in each.items() if key != "plan_reads"} | fields for name, each in workspaces.items()})
        team.install_workspaces()

    # As before the upgrade.
    set_reads(plan_reads=["*"])
    team.types("plangate state adopt old --empty --yes", by="carol", expect=None)
    team.plangate_applies("old")
    git = "git -c user.name=Ana -c user.email=ana@example.com"
    team.types(f"{git} init -qb main && {git} add old plain plangate.yaml && {git} commit -qm Begin && {git} checkout -qb next", by="carol")
    team.write({"old/more.tf": team.reader("secret")})
    team.types(f"{git} add old && {git} commit -qm 'Read more'", by="carol")
    set_reads()

    monkeypatch.chdir(team.top)
    told, account = settings.load(team.settings), Account.of(REGION, 0.1)
    with local_workspaces._release() as release:
        one = Installation(account, told, release, [], Journal(account, told.stack), team.settings)
        one.find_workspaces(asks=False)
        one.workspaces = [each for each in one.workspaces if each.name in told.workspaces]
        one.journal.write({upgrade.ENTRY: {"freeze": "none"}})
        upgrade_reads.fill(one)
        one.all_workspaces()
        one.journal.write({upgrade.ENTRY: None})
        upgrade_reads.settle(one)

    entries = [f"arn:aws:s3:::{team.bucket}/{name}.tfstate" for name in ("named", "computed")]
    written, said = json.loads(team.settings.read_text())["workspaces"], capsys.readouterr().out
    assert [written[name].get("plan_reads") for name in ("old", "plain", "unmerged")] == [entries, None, None]
    assert all(entry in said for entry in entries) and upgrade_reads.DUE not in one.journal.entries
    assert [(each.code, "unmerged" in each.text, "old" in each.text) for each in one.to_do] == [("list-plan-reads", True, False)]

    assert "`plan_reads`" in team.plans("old", expect=FAILED)["failure"]["detail"]
    (team.top / "old/more.tf").unlink()
    assert team.plans("old")["status"] == "no_changes"
