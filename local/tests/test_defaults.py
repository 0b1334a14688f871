"""`make up` and `make demo` have the settings of an installation with the default answers, and announce each difference."""

import json
import re
from types import SimpleNamespace
from unittest import mock

import pytest

from deploy import gate, onboard, settings
from deploy.account import Account
from deploy.install import questions
from deploy.install.answers import Answers
from deploy.release import Release
from deploy.template import Template
from local import defaults, demo, deploy, play, workspaces
from local.stack import ACCOUNT, REGION, ROOT

WORKSPACE = "ws-0123456789abcdef"
ENGINE = deploy.Engine("opentofu", "1.12.6", "/bin/tofu", "")
# Names, URLs and secrets, which differ between any two installations.
OWN = re.compile(r"GateName|Code\w+|Runner\w+|Architecture|AdministratorRoleArn|\w+Parameter|\w+Url|GitHubAppId|GitHubHost"
                 r"|WorkspaceId|ExchangeBucket|DocumentKeyArn|name|engine|secrets")


class Outputs(dict):
    def __missing__(self, name):
        return name


def effective(template, parameters):
    """With the template's defaults."""
    return Template((ROOT / "infra" / template).read_text(), parameters, ACCOUNT, REGION, "aws").values


@pytest.fixture
def installed(tmp_path, monkeypatch):
    """What the installer deploys and stores after Enter, by its own code. The result depends on the `pull_requests` that `repo init` writes."""
    account = mock.MagicMock(region=REGION, number=ACCOUNT, partition="aws", caller={"Arn": f"arn:aws:sts::{ACCOUNT}:assumed-role/alice/alice"})
    account.client().get_policy = lambda PolicyArn: {"Policy": {"Arn": PolicyArn.replace(ACCOUNT, "aws")}}
    answers = {"AWS region": REGION}
    written = {"engine": {"name": ENGINE.name, "version": ENGINE.version}, "policy": "default", "pull_requests": {"repository": "github.com/acme/shop"}}
    with monkeypatch.context() as patch:
        patch.setattr(Account, "of", lambda *_: account)
        patch.setattr("sys.stdin", SimpleNamespace(isatty=lambda: True))
        patch.setattr("builtins.input", lambda prompt: next((answer for question, answer in answers.items() if question in prompt), ""))
        patch.setattr(questions.changes, "describe", lambda *_: None)
        patch.setattr(questions.network, "obstacle", lambda _: None)
        patch.setattr(questions.first_people, "ask_for", lambda *_, **__: {})
        told = questions.settings(Answers(tmp_path / "deploy.json").ask, {"workspaces": {"shop": written}})
    told.slack["channel"] = defaults.CHANNEL
    (release := tmp_path / "release").mkdir()
    (release / "gate.yaml").symlink_to(ROOT / "infra/gate.yaml")
    (release / "manifest.json").touch()
    parameters = gate.Deployment(account, told, Release(release, {"version": "1", "architecture": "x86_64"})).parameters(None, set())

    def like(repository):
        stored = {}
        administrator = SimpleNamespace(ask=lambda kind, verb, *_, stdin=None, **__: stored.update({kind: json.loads(stdin)["spec"]}) if stdin else None)
        entry = told.workspace("shop")
        entry["pull_requests"] = entry["pull_requests"] | {"repository": repository} if repository else None
        stack = {"Parameters": [{"ParameterKey": name, "ParameterValue": value} for name, value in parameters.items()]}
        with mock.patch.object(onboard, "complete", return_value=stack), mock.patch.object(onboard.receipt_keys, "store"):
            onboard.register(account, told, administrator, "shop", WORKSPACE, entry, Outputs(), quiet=True)
        return stored | {"gate.yaml": effective("gate.yaml", parameters), "workspace.yaml": effective("workspace.yaml", entry["parameters"])}

    return like


@pytest.fixture
def sandbox(tmp_path, monkeypatch):
    """A sandbox that only notes what is deployed and stored in it."""
    noted = {}

    def deploy_template(template, _, parameters):
        noted[template.name] = effective(template.name, parameters)
        return Outputs(ApiId="api")

    def cli(*arguments, stdin=None):
        if arguments[1:2] == ("put",):
            noted[arguments[0]] = json.loads(stdin or (tmp_path / arguments[2]).read_text())["spec"]
        return {"id": WORKSPACE, "documents": []}

    stack = mock.MagicMock(directory=tmp_path, deploy=deploy_template)
    fake = mock.MagicMock(api="http://fake/api", host="github.com", page="", users={"alice": 1, "bob": 2})
    fake.account.return_value.id = 1
    for name, result in {"upload_release": None, "build_image": None, "confined_engine": ENGINE, "find_engine": ENGINE, "make_person": "role",
                         "binary": "plangate"}.items():
        monkeypatch.setattr(deploy, name, mock.Mock(return_value=result))
    monkeypatch.setattr(deploy.stored_format, "migrate", mock.Mock())
    monkeypatch.setattr(deploy.Gate, "github_secrets", mock.Mock())
    monkeypatch.setattr(play, "Stack", mock.Mock(start=lambda *_, **__: stack, load=lambda _: stack))
    monkeypatch.setattr(play, "beside", lambda *_: fake)
    monkeypatch.setattr(play, "plangate", lambda _, *arguments, **more: cli(*arguments, **more))
    monkeypatch.setattr(play, "running", lambda: deploy.Gate(stack, "plangate", Outputs(), ENGINE, "role"))
    monkeypatch.setattr(play.github_beside, "remote", lambda _: ROOT)
    monkeypatch.setattr(play.github_beside, "assign", mock.Mock())
    monkeypatch.setattr(demo.Person, "asks", lambda _, *arguments: cli(*arguments))
    monkeypatch.setattr(demo.recorded, "replaying", lambda _, engine: engine)
    monkeypatch.setattr(demo, "Search", mock.Mock())
    return SimpleNamespace(noted=noted, stack=stack, fake=fake)


def differences(sandbox, installed):
    """The names of the settings that differ."""
    theirs = installed(sandbox.noted["workspace"].get("pull_requests", {}).get("repository"))
    assert set(theirs) == {"gate.yaml", "workspace.yaml", "policy", "workspace"}
    return {name for part, values in theirs.items() for name in {*values, *sandbox.noted[part]}
            if values.get(name) != sandbox.noted[part].get(name) and not OWN.fullmatch(name)}


def announced(screen):
    return {name for line in re.findall(r"^ +- .+$", screen, re.M) for name in re.findall(r"`(\w+)`", line)}


def test_make_up_announces_exactly_what_it_adds(sandbox, installed, tmp_path, capsys):
    play.up()
    screen = capsys.readouterr().out
    assert differences(sandbox, installed) == {"ConsoleDecisions", "ConsoleActions"}, "the rest of the stack and of `shop` has only defaults"

    found = set()
    for has_pull_requests in (False, True):
        play.add_workspace("network", has_pull_requests)
        found |= differences(sandbox, installed)
    assert sandbox.noted["workspace"]["pull_requests"].items() >= {"apply": "on-merge", "decide": True}.items()

    # The sandbox's `plangate-install`, which runs the installer's own code with these settings.
    (tmp_path / "deploy.json").write_text(json.dumps({"workspaces": {"app": {"engine": {"name": "opentofu", "version": "1.12.6"}, "policy": "default"}}}))
    with mock.patch.object(workspaces.engines, "provide"):
        told: settings.Settings = workspaces._for_sandbox(play.running(), tmp_path / "deploy.json")
    sandbox.noted["workspace.yaml"] = effective("workspace.yaml", told.workspace("app")["parameters"])
    assert found | differences(sandbox, installed) == announced(screen)


def test_make_demo_announces_exactly_what_it_adds(sandbox, installed, tmp_path, capsys):
    demo.Story(demo.Narrator(), sandbox.stack, tmp_path, "dev", sandbox.fake, sandbox.fake).install()
    screen = capsys.readouterr().out
    assert differences(sandbox, installed) == announced(screen)


def test_the_settings_of_the_tests_would_be_noticed(sandbox, installed, monkeypatch):
    monkeypatch.setattr(defaults, "PARAMETERS", {})
    monkeypatch.setattr(defaults, "CONSOLE_BUTTONS", {})
    play.up()
    assert {"ConsoleDecisions", "ConsoleActions"} <= differences(sandbox, installed)
