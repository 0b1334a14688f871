"""What a new installation gets from the answers and from the release, and what the installer says about it."""

import json
from types import SimpleNamespace
from unittest import mock

import pytest

from ci.install import DownloadError
from deploy import DeployError, workspace_access
from deploy.account import Account
from deploy.install import __main__ as command
from deploy.install import defaults, mistakes, processors, questions, steps, workspaces
from deploy.install.answers import Answers
from deploy.release import ROOT, digest
from deploy.settings import parse, parser_for_make
from deploy.template import Template
from local import play
from test_preflight import NUMBER, REGION, NoSuchEntity
from test_tutorial_installation import account

ENGINE = {"name": "opentofu", "version": "1.12.6"}
PLAIN = {"engine": ENGINE, "policy": "default"}
POWER_USER, OWN = "arn:aws:iam::aws:policy/PowerUserAccess", f"arn:aws:iam::{NUMBER}:policy/own"


@pytest.fixture
def answered(tmp_path, monkeypatch):
    """The settings after these answers, by a part of their questions. Other questions get Enter."""
    def policy(PolicyArn):
        return {"Policy": {"Arn": PolicyArn}} if PolicyArn.endswith("Access") and "::aws:" in PolicyArn else NoSuchEntity({"Error": {}}, "GetPolicy")

    def run(answers, written=None, here=None):
        left = [*answers, ("AWS region", REGION), ("the administrators", "alice=alice bob=bob")]

        run.asked = []

        def typed(prompt):
            run.asked.append(prompt)
            found = next((each for each in left if each[0] in prompt), None)
            return left.pop(left.index(found))[1] if found else ""

        monkeypatch.setattr("builtins.input", typed)
        given = Answers(tmp_path / "deploy.json")
        settings = questions.settings(given.ask, written or {}, here)
        given.forget()
        assert left == []
        return settings

    empty = account({"iam.get_policy": policy, "iam.list_roles": {"Roles": [{"RoleName": "alice"}, {"RoleName": "bob"}]}})
    monkeypatch.setattr(Account, "of", lambda *_: empty)
    monkeypatch.setattr("sys.stdin", SimpleNamespace(isatty=lambda: True))
    return run


PRODUCTION = ("trial or", "production")


def test_a_trial_is_offered_the_policies_of_the_sandbox_and_production_gets_nothing_by_default(answered):
    trial, production = answered([]), answered([PRODUCTION])
    assert trial.workspace("shop")["parameters"] == {"PlanPolicyArns": play.READ_ONLY, "ApplyPolicyArns": play.ADMINISTRATOR}
    assert production.workspace("shop")["parameters"] == {"PlanPolicyArns": play.READ_ONLY, "ApplyPolicyArns": ""}
    assert trial.image == {"engines": [ENGINE]} and not {"AlarmEmail", "AlarmTopicArn"} & set(trial.parameters)


@pytest.mark.parametrize("state", [None, "s3://states/a.tfstate", "no checkout"])
def test_a_trial_has_at_most_eight_questions_with_its_confirmation_and_assumes_nothing_wide(answered, state):
    here = mock.Mock(repository="github.com/acme/shop", origin="https://github.com")
    here.root_modules.return_value = [{"folder": name, "name": name, "state": state} for name in "ab"]
    here.add_workspaces.return_value = {"workspaces": {name: dict(PLAIN) for name in "ab"}}
    settings = answered([("IAM policy", "none")], here=None if state == "no checkout" else here)
    assert len(answered.asked) + 1 <= 8

    assert not any(value == "ENABLED" for value in settings.parameters.values()) and not settings.image_has_libraries
    for name in settings.workspaces:
        assert settings.workspace(name) == {**PLAIN, "parameters": {"PlanPolicyArns": play.READ_ONLY, "ApplyPolicyArns": ""}}
    assert len(defaults.show(settings)) == 10
    if state != "no checkout":
        assert here.add_workspaces.call_args.args[1] == bool(state), "side by side if there are states"
        assert settings.repositories == {"github.com/acme/shop": {}} and settings.people["bob"]["github"] == "bob"


def test_a_repository_that_is_declined_stays_untouched(answered):
    here = mock.Mock(**{"root_modules.return_value": [{"folder": "a", "name": "a", "state": None}]})
    settings = answered([("Connect this", "no"), ("issuer", "https://id.example/.well-known/openid-configuration")], here=here)
    assert not (settings.repositories or here.add_workspaces.called or "github" in settings.people["bob"])
    assert settings.parameters["ConsoleIssuer"] == "https://id.example"


def test_enter_after_a_misspelt_policy_does_not_give_the_widest(answered):
    assert answered([("IAM policy", "PowerUser")]).workspace("shop")["parameters"]["ApplyPolicyArns"] == ""


@pytest.mark.parametrize(("typed", "ends"), [
    (["none"], []), (["Shop/*, api-key"], ["Shop/*", "api-key-??????"]),
    ([f"arn:aws:secretsmanager:{REGION}:{NUMBER}:secret:a", "*/key", "${aws:username}", "a"], ["a-??????"])])
def test_secrets_are_named_by_their_names(answered, typed, ends):
    found = answered([PRODUCTION, *(("Secrets that", each) for each in typed)]).workspace("shop")["parameters"].get("PlanSecretArns", "")
    assert found == ",".join(f"arn:aws:secretsmanager:*:{NUMBER}:secret:{end}" for end in ends)


def test_reviewed_plans_are_offered_and_off_by_default(answered):
    assert answered([PRODUCTION, ("Rule sets", "basic")]).workspace("shop")["reviewer"] == {"binding": "rules", "sets": ["basic"]}
    assert answered([PRODUCTION, ("Rule sets", "basic"), ("were reviewed", "yes")]).workspace("shop")["reviewer"]["reviewed_plans"]


def test_several_workspaces_share_the_answers_and_keep_what_they_have(answered):
    narrow = {"ApplyPolicyArns": OWN, "PlanSecretArns": ""}
    written = {"workspaces": {"a": dict(PLAIN), "b": dict(PLAIN), "narrow": {**PLAIN, "parameters": dict(narrow)}}}
    settings = answered([PRODUCTION, ("IAM policy", "PowerUserAccess"), ("Rule sets", "basic")], written)
    assert settings.workspaces["a"] == PLAIN and settings.workspace("a")["automatic_approval"]
    assert settings.workspace("b")["parameters"]["ApplyPolicyArns"] == POWER_USER
    assert narrow.items() <= settings.workspace("narrow")["parameters"].items()


def test_settings_that_exist_get_no_questions_and_their_plans_no_secrets(tmp_path, monkeypatch):
    parameters = {"PlanPolicyArns": play.READ_ONLY, "ApplyPolicyArns": POWER_USER}
    path = tmp_path / "deploy.json"
    path.write_text(json.dumps({"region": REGION, "stack": "gate", "trial": True, "parameters": {}, "workspaces": {"a": {**PLAIN, "parameters": parameters}}}))
    monkeypatch.setattr("sys.argv", ["install", str(path)])
    monkeypatch.setattr(command, "WORK", tmp_path)
    monkeypatch.setattr(Account, "of", mock.Mock())
    with mock.patch.object(command, "install") as install:
        command.main(parser_for_make("deploy.install"))
    assert install.call_args.args[1].workspace("a")["parameters"] == parameters
    assert "PlanSecretsPolicy" not in Template((ROOT / "infra/workspace.yaml").read_text(), parameters, NUMBER, REGION, "aws").resources


@pytest.mark.parametrize(("trial", "secret", "warned"), [(False, "*", True), (False, "shop/*", False), (True, "*", False)])
def test_production_is_warned_of_plans_that_read_every_secret(trial, secret, warned):
    settings = parse({"region": REGION, "stack": "gate", "parameters": {}, "trial": trial})
    shop = workspaces.Workspace("shop", {"parameters": workspace_access.role_parameters("aws", NUMBER, POWER_USER, [secret])})
    found = mistakes.find(mock.Mock(**{"client.return_value.exceptions.NoSuchEntityException": KeyError}), settings, mock.Mock(entries={}), [shop], [])
    assert [("every secret" in text, stops) for text, stops in found] == [(True, False)] * warned


@pytest.mark.parametrize(("typed", "parameter"), [("ops@example.com", "AlarmEmail"), (f"arn:aws:sns:{REGION}:{NUMBER}:Pager", "AlarmTopicArn")])
def test_alarms_and_tools_are_asked_for(answered, typed, parameter):
    settings = answered([PRODUCTION, ("for alarms", "the team"), ("for alarms", typed), ("Add bash", "yes")])
    assert {name: value for name, value in settings.parameters.items() if name.startswith("Alarm")} == {parameter: typed}
    assert settings.image["tools"] is True


def installation(listed=(), registered=(), **more):
    settings = parse({"region": REGION, "stack": "gate", "parameters": {}, **more})
    release, journal = SimpleNamespace(folder=ROOT / "infra"), SimpleNamespace(entries=dict.fromkeys(registered))
    return steps.Installation(account({}), settings, release, [], journal, None, list(listed))


@pytest.mark.parametrize(("trial", "stack", "notes"), [(False, {}, 1), (True, {}, 0), (False, {"AlarmEmail": "a@b"}, 0), (False, {"AlarmTopicArn": "a"}, 0)])
def test_production_is_told_if_alarms_reach_nobody(trial, stack, notes):
    assert ["alarms notify nobody" in each for each in installation(trial=trial).notes(stack)] == [True] * notes


def test_only_a_deleted_workspace_is_named_for_removal():
    listed = [workspaces.Workspace(name, {}, f"ws-{name}", document, has_stack=True)
              for name, document in (("deleted", {}), ("omitted", {"id": "ws-omitted"}), ("unfinished", {}), ("gone", {}))]
    one = installation(listed, ["ws-deleted", "ws-omitted"], workspaces={"deleted": PLAIN, "unfinished": PLAIN})
    assert [each.split()[-1] for each in one.notes({}) if "remove-workspace" in each] == ["deleted", "gone"]


def test_the_preview_has_the_cost_of_what_is_new():
    new, old = workspaces.Workspace("new", PLAIN), workspaces.Workspace("old", PLAIN, has_stack=True)
    signed = workspaces.Workspace("signed", {**PLAIN, "approvers": {"people": {}}})
    assert "about 13 US dollars a month" in installation([new]).cost(is_new=True)[0]
    assert "about 4 USD more" in installation([new, signed, old]).cost(is_new=False)[0]
    assert installation([old]).cost(is_new=False) == []


def published(folder, *names):
    for name in names:
        (folder / name).touch()
    (folder / "SHA256SUMS").write_text("".join(f"{digest(folder / name)}  {name}\n" for name in names))
    return str(folder)


@pytest.mark.parametrize("laptop", ["arm64", "x86_64"])
@pytest.mark.parametrize(("built", "chosen"), [(["x86_64"], "x86_64"), (["arm64"], "arm64"), (["arm64", "x86_64"], "x86_64")])
def test_the_release_decides_the_architecture(tmp_path, monkeypatch, laptop, built, chosen):
    monkeypatch.setattr("platform.machine", lambda: laptop)
    folder = published(tmp_path, *(f"plangate-0.5.0-aws-{each}.tar.gz" for each in built))
    assert [processors.of_release(each) for each in (folder, tmp_path.as_uri(), str(ROOT), None)] == [chosen, chosen, laptop, laptop]


@pytest.mark.parametrize(("files", "refusal"), [([], "no file named plangate-VERSION-aws"), (["plangate-0.5.0-aws-x86_64.tar.gz"], "aarch64.*darwin")])
def test_a_release_that_lacks_a_file_is_refused_before_the_first_question(tmp_path, monkeypatch, files, refusal):
    monkeypatch.setattr("platform.machine", lambda: "arm64")
    monkeypatch.setattr("platform.system", lambda: "Darwin")
    monkeypatch.setattr("sys.argv", ["install", str(tmp_path / "deploy.json"), "--release", published(tmp_path, *files)])
    monkeypatch.setattr(command, "WORK", tmp_path)
    with pytest.raises((DeployError, DownloadError), match=refusal):
        command.main(parser_for_make("deploy.install"))
