"""The installer's plans of the main branch, with the real engine and the roles that it has just created."""

import json
import os
import pty
import shlex
import subprocess
from unittest import mock

import pytest

from auditor import Auditor
from deploy import settings
from deploy.install import first_plans, main_plans
from gate import gate_of_its_own
from in_place import ONE, KeepingTeam, findings
from local import workspaces
from local.search import written
from present_tool import ADMINISTRATOR
from test_side_by_side import APP, LEAK, NETWORK

pytestmark = pytest.mark.xdist_group("first-plans")
OUTPUT = 'output "one" { value = terraform_data.one.output }\n'
SECRET = 'variable "password" { sensitive = true }\nresource "terraform_data" "database" { triggers_replace = var.password }\n'


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("first-plans") as world:
        yield world
        world.scan_for_secrets()


class InstallingTeam(KeepingTeam):
    def pushes(self, files: dict[str, str]) -> str:
        """Returns the commit."""
        self.write(files)
        if not (self.top / ".git/HEAD").exists():
            self.git("init -qb main && git init -q --bare ../remote && git remote add origin ../remote")
        self.git(f"add {shlex.join(files)} && git commit -qm Change && git push -q origin main")
        return self.git("rev-parse HEAD")

    def git(self, command: str) -> str:
        names = {f"GIT_{who}_{what}": "carol@example.com" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}
        return subprocess.check_output(f"git {command}", shell=True, cwd=self.top, env=os.environ | names, text=True).strip()

    def runs_installer(self) -> tuple[dict[str, dict], dict[str, tuple[str, ...]]]:
        """As with `--yes`. Returns the results by workspace, and the commands by the code of what is left to do."""
        planned = first_plans.run(workspaces.deploy_workspaces(settings.load(self.settings), self.settings), asks=False)
        return {each["workspace"]: each for each in planned.fields()}, {each.code: each.commands for each in planned.to_do()}

    def confirms(self, command: str) -> None:
        ours, theirs = pty.openpty()
        os.write(ours, b"y\n")
        done = subprocess.run(command, **self._terminal("bob", {"TERM": "xterm"}) | {"stdin": theirs}, stderr=theirs, timeout=60)
        assert done.returncode == 0, os.read(ours, 65536).decode()
        os.close(ours)
        os.close(theirs)


@pytest.fixture
def team(world, tmp_path, monkeypatch):
    made = InstallingTeam(world, tmp_path, monkeypatch)
    monkeypatch.chdir(made.top)
    monkeypatch.setenv("PLANGATE_ENGINE", world.gate.engine.path)
    return made


def outcomes(results):
    return {name: (each["outcome"], each["code"], each["baseline"]) for name, each in results.items()}


def test_each_result_is_reported_and_only_what_is_left_is_planned_again(world, team, capsys):
    ids = {}
    password = team.plant(ids, "vault")
    files = {f"{name}/main.tf": team.backend(name) + ONE for name in ("edited", "broken", "fresh")}
    files |= {"network/main.tf": team.backend("network") + ONE + OUTPUT, "vault/main.tf": team.backend("vault") + SECRET,
              "app/main.tf": team.backend("app") + team.reader("network") + ONE.replace('"first"', "data.terraform_remote_state.network.outputs.one")}
    team.pushes(files)
    for name in ("network", "app", "edited", "broken"):
        team.applies(name)
    team.applies("vault", TF_VAR_password=password)
    team.init("--keep-state --apply-policy", ADMINISTRATOR)
    commit = team.pushes({"edited/main.tf": files["edited/main.tf"].replace("first", "second"),
                          "broken/main.tf": files["broken/main.tf"].replace("input", "unknown")})

    # Neither another branch nor the working tree is planned.
    team.write({"network/more.tf": 'resource "terraform_data" "committed" {}\n'})
    team.git("switch -qc other && git add network && git commit -qm More")
    team.write({"app/more.tf": 'resource "terraform_data" "uncommitted" {}\n'})
    before = team.untouched()[0], team.stored()
    results, to_do = team.runs_installer()
    ids |= {name: each["id"] for name, each in results.items()}
    assert outcomes(results) == {
        "network": ("no-changes", None, "unconfirmed"), "app": ("no-changes", None, "unconfirmed"), "edited": ("changes", None, "has-changes"),
        "broken": ("failed", "plan-errored", None), "vault": ("not-planned", "missing-secret", None), "fresh": ("not-planned", "state-missing", None)}
    assert results["edited"]["changes"][0] == {"action": "update", "address": "terraform_data.one", "attributes": ("input", "output")}
    assert "Unsupported argument" in results["broken"]["cause"] and {each["commit"] for each in results.values() if each["run"]} == {commit}
    assert list(to_do) == ["fix-failed-plan", "review-changes", "confirm-baseline", "plan-again"]
    assert (team.untouched()[0], team.stored()) == before

    team.confirms(*to_do["confirm-baseline"])
    team.types("plangate repo adopt fresh --empty", by="carol")
    team.git("switch -q main")
    team.pushes({name: files[name] for name in ("edited/main.tf", "broken/main.tf")})
    team.configure(workspaces=(listed := json.loads(team.settings.read_text())["workspaces"])
                   | {"vault": listed["vault"] | {"secrets": [{"variable": "password", "parameter": "password"}]}})
    vault = next(each for each in workspaces.deploy_workspaces(settings.load(team.settings), team.settings).workspaces if each.name == "vault")
    world.stack.client("ssm").put_parameter(Name=vault.spec["secrets"][0]["parameter"], Value=password, Type="SecureString", KeyId=vault.spec["sealed_key"])
    results, to_do = team.runs_installer()
    assert outcomes(results) == dict.fromkeys(("edited", "broken", "vault"), ("no-changes", None, "unconfirmed")) | {"fresh": ("changes", None, None)}
    assert list(to_do) == ["confirm-baseline"] and results["fresh"]["is_new"]

    team.confirms(*to_do["confirm-baseline"])
    assert team.runs_installer() == ({}, {})
    printed = capsys.readouterr().out
    print(printed)
    assert not any(form in printed.encode() for form in written(password))


def test_a_reader_gets_the_public_outputs_of_a_baseline_without_a_finding_until_that_state_is_written(world, team):
    ids = {}
    team.pushes({"lower/main.tf": team.backend("lower") + NETWORK,
                 "upper/main.tf": team.backend("upper") + team.reader("lower") + APP.replace("network", "lower")})
    team.applies("lower", TF_VAR_password=team.plant(ids, "lower", "upper"))
    team.applies("upper")
    team.init("--keep-state --apply-policy", ADMINISTRATOR)
    results, to_do = team.runs_installer()
    ids |= {name: each["id"] for name, each in results.items()}
    team.confirms(*to_do["confirm-baseline"])

    team.write({"upper/leak.tf": LEAK % "lower"})
    assert team.plans("upper", expect=4)["failure"]["reason"] == "output-withheld"
    team.write({"upper/leak.tf": ONE})
    assert findings(team.plangate_applies("upper")) == []

    # The outputs stay, and no plan of that workspace has noticed the write.
    team.write({"lower/more.tf": ONE, "upper/leak.tf": ONE.replace("first", "second")})
    team.applies("lower")
    assert findings(team.plangate_applies("upper")) == ["state-written-outside"]

    auditor = Auditor(world)
    assert [chain for chain, _, event in auditor.events() if b"baseline-confirmed" in event].count(f"ws/{ids['lower']}") == 1
    auditor.verify()


def test_the_printed_statement_cures_a_denial_and_an_interrupted_plan_is_continued(world, team, monkeypatch):
    """Whoever deploys is no person of plangate, as after the installer's default answers."""
    for name, value in world.stack.environment().items():
        monkeypatch.setenv(name, value)
    commit = team.pushes({"main.tf": team.backend("top") + ONE})
    team.applies(".")
    team.init("--keep-state --apply-policy", ADMINISTRATOR)
    name, = json.loads(team.settings.read_text())["workspaces"]

    def grants():
        return [each["spec"]["actions"] for each in team.types("plangate --json grant list").json["documents"] if each["id"].startswith("installer-plans")]

    kms = world.stack.client("kms")
    open_policy = json.loads(kms.get_key_policy(KeyId=team.key, PolicyName="default")["Policy"])
    closed = [each | {"Condition": {"ArnNotLike": {"aws:PrincipalArn": "*-plan"}}} for each in open_policy["Statement"]]
    kms.put_key_policy(KeyId=team.key, PolicyName="default", Policy=json.dumps(open_policy | {"Statement": closed}))
    results, to_do = team.runs_installer()
    denial, = results[name]["denials"]
    assert (results[name]["outcome"], denial["action"], denial["resource"], denial["place"]) == ("failed", "kms:Decrypt", team.key, "resource-policy")
    assert list(to_do) == ["allow-denied-call", "plan-again"] and grants() == [["plan-pull-request"]]

    kms.put_key_policy(KeyId=team.key, PolicyName="default", Policy=json.dumps(open_policy | {"Statement": [*closed, json.loads(*to_do["allow-denied-call"])]}))
    with monkeypatch.context() as interrupted, pytest.raises(KeyboardInterrupt):
        interrupted.setattr(main_plans._Planner, "wait", mock.Mock(side_effect=KeyboardInterrupt))
        team.runs_installer()
    results, to_do = team.runs_installer()
    assert outcomes(results) == {name: ("no-changes", None, "uncommitted")} and results[name]["commit"] == commit
    assert len(team.types(f"plangate --json runs --workspace {name}").json["runs"]) == 2

    # At the top of a repository, the settings are among the planned files.
    assert to_do["plan-again"][0] == "git fetch origin" and "confirm-baseline" not in to_do
    team.pushes({"plangate.yaml": (team.top / "plangate.yaml").read_text()})
    team.confirms(*team.runs_installer()[1]["confirm-baseline"])
    assert team.runs_installer() == ({}, {}) and grants() == []

    deleted = team.types(f"plangate --json workspace delete {name} --yes", by="carol").json
    assert deleted["deletion"]["remaining_resources"] == 1, "counted by a plan, because nothing was applied"
