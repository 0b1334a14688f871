"""`make up`, `make workspace` and `make down`, as a newcomer uses them."""

import collections.abc
import json
import os
import pathlib
import re
import subprocess
import sys

import pytest

from local import github_beside, play
from local.deploy import find_engine
from local.stack import ROOT, STATE
from tests.manual.browser import approve_in_slack, fetch, showing
from tests.page import chromium

NAME = f"play-{os.getpid()}"


@pytest.fixture(autouse=True, scope="module")
def secrets_stay_where_they_belong() -> None:
    """This stack is not the one that the other tests search for their secrets."""


@pytest.fixture
def stack(monkeypatch: pytest.MonkeyPatch) -> collections.abc.Iterator[None]:
    """The name of a stack beside that of a developer, for somebody with an AWS profile."""
    monkeypatch.setattr(play, "NAME", NAME)
    monkeypatch.setenv("AWS_PROFILE", "work")
    yield
    if found := play.loaded():
        found.stop()
    assert not (STATE / NAME).exists()


def shell(person: str, command: str) -> subprocess.CompletedProcess[str]:
    """Runs a command as a person, in a shell like that of a newcomer."""
    environment = subprocess.run(
        [sys.executable, "-c", "import sys; from local import play; play.NAME, person = sys.argv[1:]; play.speak_as(person)", NAME, person],
        cwd=ROOT, capture_output=True, text=True, check=True).stdout
    return subprocess.run(["bash", "-c", f"{environment}\n{command}"], cwd=ROOT, capture_output=True, text=True)


def test_a_newcomer_starts_plangate_and_adds_a_workspace(stack: None, capsys: pytest.CaptureFixture[str]) -> None:
    play.up()
    started = capsys.readouterr().out
    play.up()
    assert capsys.readouterr().out == started, "the second time, it prints the same commands"

    play.add_workspace("network")
    assert "plangate propose DIRECTORY --workspace network" in capsys.readouterr().out
    with pytest.raises(play.StackError, match="a workspace `network` already exists"):
        play.add_workspace("network")

    endpoints = "import boto3; print({boto3.client(name).meta.endpoint_url for name in ('dynamodb', 's3', 'ssm', 'sts')})"
    stays = shell("administrator", f'{sys.executable} -c "{endpoints}"')
    assert stays.stdout.startswith("{'http://127.0.0.1:") and stays.stdout.count("http") == 1, f"no command calls AWS: {stays}"

    proposed = shell("alice", "plangate propose examples/environments/environments/staging --workspace network --watch --interval 0.2")
    assert proposed.returncode == 8, proposed.stderr
    approved = shell("bob", f"plangate approve {proposed.stdout.split()[0]} --yes --watch --interval 0.2")
    assert approved.returncode == 0, approved.stderr
    verified = shell("auditor", "plangate audit verify && plangate audit report")
    assert verified.returncode == 0 and '"approved","bob"' in verified.stdout, verified
    assert "/sign-in?link=" in shell("auditor", "plangate console --print").stdout


def test_a_newcomer_adopts_a_state_and_has_a_weaker_policy_reviewed(stack: None, tmp_path: pathlib.Path) -> None:
    play.up()
    play.require_review()
    play.add_workspace("legacy")
    state = tmp_path / "terraform.tfstate"
    (tmp_path / "main.tf").write_text('resource "terraform_data" "old" {}\n')
    subprocess.run([find_engine().path, "apply", "-auto-approve"], cwd=tmp_path, env={"CHECKPOINT_DISABLE": "1"}, capture_output=True, check=True)
    adopted = shell("administrator", f"plangate state adopt legacy {state}")
    assert adopted.returncode == 0, adopted.stderr
    planned = shell("alice", f"cd {tmp_path} && plangate propose . --workspace legacy --plan-only --watch --interval 0.2")
    assert planned.returncode == 0 and "no_changes" in planned.stdout + planned.stderr, planned
    # Both still work when a workspace is protected.
    play.require_review()
    play.add_workspace("network")

    weaker, = re.findall(r"^(sed .+)$", (ROOT / "docs/guides/getting-started.md").read_text(), re.M)
    waiting = shell("alice", weaker)
    assert waiting.returncode == 8, waiting
    change = re.search(r"chg-\w+", waiting.stdout + waiting.stderr)[0]
    assert shell("alice", f"plangate config accept {change} --yes").returncode == 3
    assert "total: 10" in shell("bob", "plangate policy get default").stdout
    accepted = shell("bob", f"plangate config accept {change} --yes")
    assert accepted.returncode == 0, accepted
    assert "total: 50" in shell("bob", "plangate policy get default").stdout


def test_a_workspace_of_the_settings_gets_a_secret_is_approved_from_slack_and_keeps_its_state_when_renamed(stack: None, tmp_path: pathlib.Path) -> None:
    def install(name, arguments="", **more):
        entry = next(iter(json.loads(path.read_text())["workspaces"].values()))
        path.write_text(json.dumps({"slack": {"channel": "#changes"}, "workspaces": {name: entry | more}}))
        done = shell("administrator", f"cd {tmp_path} && printf sesame-of-the-ledger | plangate-install {arguments}")
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def propose(name):
        return shell("alice", f"plangate propose {tmp_path / 'ledger'} --workspace {name} --watch --interval 0.2")

    play.up()
    path, engine = tmp_path / "deploy.json", find_engine()
    path.write_text(json.dumps({"workspaces": {"payments": {"engine": {"name": engine.name, "version": engine.version}, "policy": "default"}}}))
    (tmp_path / "ledger").mkdir()
    (tmp_path / "ledger/main.tf").write_text('variable "key" { sensitive = true }\nresource "terraform_data" "ledger" { input = var.key }\n')
    install("payments")
    assert "sesame" not in install("payments", "secret payments key") + path.read_text()

    waiting = propose("payments")
    assert waiting.returncode == 8, waiting
    slack = json.loads((STATE / NAME / "gate.json").read_text())["slack"]
    approve_in_slack(slack, "payments")
    assert shell("bob", f"plangate watch {waiting.stdout.split()[0]} --interval 0.2").returncode == 0

    # Through the API first, and then in the file alone.
    renaming = "plangate --json workspace get payments | jq '.document | .spec.name = \"billing\"' | plangate workspace put -"
    assert shell("administrator", renaming).returncode == 0
    for name, more in (("billing", {}), ("ledger", {"renamed_from": "billing"})):
        install(name, **more)
        planned = propose(name)
        assert planned.returncode == 0 and "no_changes" in planned.stdout + planned.stderr, planned
    assert len(json.loads(shell("administrator", "plangate --json workspace list").stdout)["documents"]) == 2


def test_the_sample_data_has_runs_to_decide_and_leaves_own_plans_alone(stack: None) -> None:
    play.up(with_sample=True)
    runs = json.loads(shell("bob", "plangate --json runs").stdout)["runs"]
    assert sorted(run["status"] for run in runs) == [*["applied"] * 5, *["awaiting_approval"] * 3, "failed", *["planned"] * 2, "rejected"]
    assert runs[0]["on_merge"]["pull_request"]["number"] == 3 and "provenance" not in runs[0], "the newest one awaits its merge"
    assert "aws_dynamodb_table.ledger" in "".join(
        shell("bob", f"plangate show {run['id']}").stdout for run in runs if run["status"] == "awaiting_approval")

    own = shell("alice", "plangate propose examples/shop --workspace shop --watch --interval 0.2")
    assert own.returncode == 8 and "terraform_data.banner" in own.stdout and "ledger" not in own.stdout, own


def test_a_new_root_module_gets_its_plan_after_the_command_of_its_comment(stack: None, tmp_path: pathlib.Path) -> None:
    def types(command):
        done = shell("administrator", f"cd {tmp_path} && {command}")
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout + done.stderr

    play.up()
    engine, rules = find_engine(), {"repository": f"{github_beside.HOST}/{github_beside.REPOSITORY}"}
    workspace = {"engine": {"name": engine.name, "version": engine.version}, "policy": "default", "pull_requests": rules}
    (tmp_path / "deploy.json").write_text(json.dumps({"workspaces": {"network": workspace}}))
    types(f"plangate-install --yes && git clone -q {STATE / NAME}/github/acme+infrastructure.git clone")

    git = "git -c user.name=alice -c user.email=alice@example.com"
    for name, text in (("network/main.tf", ""), ("plangate.yaml", "folders:\n  '*': '*'\n")):
        (tmp_path / "clone" / name).parent.mkdir(exist_ok=True)
        (tmp_path / "clone" / name).write_text(text)
    types(f"cd clone && git add -A && {git} commit -qm Network && git push -q origin main && mkdir search")
    (tmp_path / "clone/search/main.tf").write_text('resource "terraform_data" "index" {}\n')
    page = re.search(r"http\S+/pull/\d+", types(f"cd clone && git switch -qc search && git add -A && {git} commit -qm Search && git push origin search"))[0]

    command, = re.findall("^ +(plangate-install .+)$", showing(f"{page}.md", "--new-root"), re.MULTILINE)
    types(f"{command} --yes")
    showing(page, "Run the job again")
    fetch(page, action="rerun", person="alice")
    assert "--new-root" not in showing(f"{page}.md", "1 to add")


@pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING)
def test_the_console_has_its_buttons_and_follows_the_parameters_of_the_settings(stack: None, tmp_path: pathlib.Path) -> None:
    def install(**parameters: str) -> subprocess.CompletedProcess[str]:
        (tmp_path / "deploy.json").write_text(json.dumps({"parameters": parameters}))
        return shell("administrator", f"cd {tmp_path} && plangate-install --yes")

    play.up()
    run = shell("alice", "plangate propose examples/shop --workspace shop --watch --interval 0.2").stdout.split()[0]
    with chromium.Chromium() as browser:
        def buttons() -> list[bool]:
            browser.open(json.loads(shell("bob", "plangate --json console").stdout)["url"])
            browser.open(f"{play.running().outputs['ConsoleUrl']}/runs/{run}")
            return browser.evaluate("['[value=approve]', 'form.cancel'].map(one => document.querySelector(one) !== null)")

        assert buttons() == [True, True]
        assert "must be ENABLED or DISABLED" in install(ConsoleActions="off").stderr
        done = install(ConsoleActions="DISABLED", ArchiveDays="7")
        assert done.returncode == 0 and "ignores `ArchiveDays`" in done.stdout, done
        assert buttons() == [True, False]

        assert install(Console="DISABLED").returncode == 0 and shell("bob", "plangate --json console").returncode != 0
        assert install(Console="ENABLED", ConsoleDecisions="DISABLED", ConsoleActions="ENABLED").returncode == 0
        assert buttons() == [False, True]
