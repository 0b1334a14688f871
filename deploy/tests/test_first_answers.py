"""What a new installation gets from the answers and from the release, and what the installer says about it."""

import json
from types import SimpleNamespace
from unittest import mock

import pytest

from ci.install import DownloadError
from deploy import DeployError, new_installation, workspace_access
from deploy.account import Account
from deploy.install import __main__ as command
from deploy.install import defaults, mistakes, processors, questions, steps, workspaces
from deploy.install.answers import Answers
from deploy.install.checkout import Checkout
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
        if not any("Where do" in question for question, _ in answers):
            left += [(f"address of {name}", f"{name}@example.com") for name in ("alice", "bob")]

        run.asked = []

        def typed(prompt):
            run.asked.append(prompt)
            assert len(run.asked) < 30, "a question does not accept Enter"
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


def checkout_with(top, state, repository="github.com/acme/shop", ssh_host=None, runs_program=""):
    """A checkout in which `repo init` finds the root modules `a` and `b`."""
    class Found(Checkout):
        def init(self, settings, *options):
            beside = {"beside": {"bucket": "states", "key": "a.tfstate", "region": REGION}} if "--beside" in options else {}
            report = {"workspaces": [{"folder": name, "name": name, "state": state} for name in "ab"], "notes": [], "left_out": []}
            return report, {"workspaces": {name: {**PLAIN, **beside, "pull_requests": {"repository": repository}} for name in "ab"}}

        def check(self):
            return {"folders": [{"folder": name, "workspaces": [{"workspace": name}]} for name in "abc"],
                    "roots": [{"folder": name, "obstacles": [{"code": "program" if name in runs_program else "values"}]} for name in "abc"]}

        def git(self, *_):
            return ""

    return Found(top, repository, f"https://{repository.partition('/')[0]}", ssh_host)


@pytest.mark.parametrize(("state", "questions"), [(None, 11), ("s3://states/a.tfstate", 10), ("no checkout", 10)])
def test_a_trial_has_few_questions_and_assumes_nothing_wide(answered, tmp_path, state, questions):
    is_beside = (state or "").startswith("s3")
    settings = answered([] if is_beside else [("IAM policy", "none")], here=None if state == "no checkout" else checkout_with(tmp_path, state))
    assert len(answered.asked) == questions

    assert [name for name, value in settings.parameters.items() if value == "ENABLED"] == ["PullRequestDecisions"] * (state != "no checkout")
    assert not settings.image_has_libraries and not settings.bots
    for name in settings.workspaces:
        # Without the key, `repo init --end-beside --apply-policy` can add it.
        assert settings.workspace(name)["parameters"] == {"PlanPolicyArns": play.READ_ONLY, **({} if is_beside else {"ApplyPolicyArns": ""})}
        assert ("beside" in settings.workspace(name)) == is_beside
    if state != "no checkout":
        assert settings.repositories == {"github.com/acme/shop": {}} and settings.people["bob"]["github"] == "bob"


@pytest.mark.parametrize("kind", [[], [PRODUCTION]])
def test_people_approve_in_slack_by_default(answered, kind):
    settings = answered(kind)
    assert settings.slack == {"channel": "#changes"} and [each["slack"] for each in settings.people.values()] == ["alice@example.com", "bob@example.com"]
    assert not any(name.startswith("Console") for name in settings.parameters)
    assert sum("Where do" in each or "console" in each or "issuer" in each for each in answered.asked) == 1


def test_the_default_parameters_are_those_of_the_default_answers(answered, tmp_path):
    parameters = answered([], here=checkout_with(tmp_path, None)).parameters
    del parameters["RunnerRepository"]
    assert new_installation.switches(True, parameters) | parameters == new_installation.default_parameters()


@pytest.mark.parametrize("typed", ["sso", "SSO", "single sign-on"])
def test_single_sign_on_gets_an_issuer_and_the_buttons_of_the_console(answered, typed):
    settings = answered([("Where do", typed), ("issuer", ""), ("issuer", "https://id.example/.well-known/openid-configuration")])
    console = {name: value for name, value in settings.parameters.items() if name.startswith("Console")}
    assert console == {"ConsoleIssuer": "https://id.example", "ConsoleDecisions": "ENABLED", "ConsoleActions": "ENABLED"} and not settings.slack


def test_the_cli_needs_neither_slack_nor_the_console(answered):
    settings = answered([("Where do", "cli")])
    assert not settings.slack and not any(name.startswith("Console") for name in settings.parameters) and "slack" not in settings.people["bob"]


def test_the_preview_names_the_defaults_that_the_installation_gets(answered, tmp_path):
    def named(settings):
        return {line.rpartition("`")[0].rpartition("`")[2] for line in defaults.show(settings)[1:]}

    settings = answered([], here=checkout_with(tmp_path, None))
    assert {"pull_requests.apply", "SlackReviewLinks"} <= named(settings) and "slack" not in named(settings)
    assert "pull_requests.decide" in named(answered([("approver's review", "no")], here=checkout_with(tmp_path, None))) - named(settings)
    settings.workspaces["a"]["pull_requests"]["propose_on_merge"] = False
    settings.parameters["Console"] = "DISABLED"
    assert not {"pull_requests.apply", "SlackReviewLinks"} & named(settings)


@pytest.mark.parametrize(("repository", "files", "typed", "bots"), [
    ("github.com/acme/shop", [".github/dependabot.yml", "renovate.json5"], [],
     {"dependabot": {"github": "dependabot[bot]"}, "renovate": {"github": "renovate[bot]"}}),
    ("github.com/acme/shop", [".github/dependabot.yml"], [("Dependency bots", "none")], {}),
    ("github.com/acme/shop", [], [("Dependency bots", "Renovate")], {"renovate": {"github": "renovate[bot]"}}),
    ("gitlab.com/acme/shop", [".gitlab/renovate.json"], [("login of renovate", "@acme-updates")], {"renovate": {"gitlab": "acme-updates"}}),
    ("gitlab.com/acme/shop", [".renovaterc"], [], {})])
def test_the_bots_of_the_repository_are_offered(answered, tmp_path, repository, files, typed, bots):
    for file in files:
        (tmp_path / file).parent.mkdir(exist_ok=True)
        (tmp_path / file).touch()
    assert answered(typed, here=checkout_with(tmp_path, None, repository)).bots == bots


@pytest.mark.parametrize(("host", "ssh_host", "typed", "server", "parameters"), [
    ("github.com-work", "github.com-work", [("URL of the server", "github.com")], "github.com", {}),
    ("github.acme.example", None, [("Software of", "")], "github.acme.example",
     {"GitHubHost": "github.acme.example", "GitHubApiUrl": "https://github.acme.example/api/v3"}),
    ("ssh.acme.example", "ssh.acme.example", [("URL of the server", "https://git.acme.example:8443/"), ("Software of", "gitlab")], "git.acme.example",
     {"GitLabUrl": "https://git.acme.example:8443"})])
def test_an_unknown_host_is_confirmed(answered, tmp_path, monkeypatch, host, ssh_host, typed, server, parameters):
    monkeypatch.delenv("GITHUB_API_URL", raising=False)
    settings = answered(typed, here=checkout_with(tmp_path, None, f"{host}/acme/shop", ssh_host))
    assert list(settings.repositories) == [settings.workspace("a")["pull_requests"]["repository"]] == [f"{server}/acme/shop"]
    assert {name: value for name, value in settings.parameters.items() if name.startswith("Git")} == parameters


def test_a_repository_that_is_declined_stays_untouched(answered):
    here = mock.Mock(**{"root_modules.return_value": [{"folder": "a", "name": "a", "state": None}], "git.return_value": ""})
    settings = answered([("Connect this", "no")], here=here)
    assert not (settings.repositories or here.add_workspaces.called or "github" in settings.people["bob"])


def test_enter_after_a_misspelt_policy_does_not_give_the_widest(answered):
    assert answered([("IAM policy", "PowerUser")]).workspace("shop")["parameters"]["ApplyPolicyArns"] == ""


@pytest.mark.parametrize(("typed", "ends"), [
    (["none"], []), (["Shop/*, api-key"], ["Shop/*", "api-key-??????"]),
    ([f"arn:aws:secretsmanager:{REGION}:{NUMBER}:secret:a", "*/key", "${aws:username}", "a"], ["a-??????"])])
def test_secrets_are_named_by_their_names(answered, typed, ends):
    found = answered([PRODUCTION, *(("Secrets that", each) for each in typed)]).workspace("shop")["parameters"].get("PlanSecretArns", "")
    assert found == ",".join(f"arn:aws:secretsmanager:*:{NUMBER}:secret:{end}" for end in ends)


def trusted(settings):
    """Whether the installation takes decisions in pull requests, and the workspaces that do."""
    deciding = [name for name in settings.workspaces if settings.workspace(name)["pull_requests"].get("decide")]
    return settings.parameters.get("PullRequestDecisions") == "ENABLED", deciding


@pytest.mark.parametrize(("typed", "counts"), [
    ([], True), ([("approver's review", "no")], False), ([PRODUCTION], False), ([PRODUCTION, ("approver's review", "yes"), ("Rule sets", "basic")], True)])
def test_enter_lets_reviews_approve_only_in_a_trial(answered, tmp_path, typed, counts):
    settings = answered(typed, here=checkout_with(tmp_path, None))
    assert trusted(settings) == (counts, ["a", "b"] * counts)
    assert sum("review" in each for each in answered.asked) == 1


@pytest.mark.parametrize("rules", [{"decide": False}, {"apply": "after-merge"}])
def test_settings_that_have_decided_on_reviews_are_not_asked(answered, rules):
    settings = answered([], {"workspaces": {"a": {**PLAIN, "pull_requests": {"repository": "github.com/acme/shop", **rules}}}})
    assert trusted(settings) == (False, []) and not any("review" in each for each in answered.asked)


@pytest.mark.parametrize(("has_terminal", "result"), [(True, (True, ["b"])), (False, (False, []))])
def test_reviews_approve_in_a_further_repository_only_after_the_question(tmp_path, monkeypatch, has_terminal, result):
    path, here = tmp_path / "deploy.json", checkout_with(tmp_path, None)
    path.write_text(json.dumps({"region": REGION, "stack": "gate", "trial": True, "parameters": {}, "repositories": {here.repository: {}},
                                "workspaces": {"a": PLAIN}}))
    monkeypatch.setattr("sys.argv", ["install", str(path)])
    monkeypatch.setattr("sys.stdin", SimpleNamespace(isatty=lambda: has_terminal))
    monkeypatch.setattr("builtins.input", lambda _: "")
    monkeypatch.setattr(command.checkout, "find", lambda _: here)
    monkeypatch.setattr(command, "WORK", tmp_path)
    for owner, name in ((Account, "of"), (command, "dist"), (command, "processors"), (command, "install")):
        monkeypatch.setattr(owner, name, mock.Mock())
    command.main(parser_for_make("deploy.install"))
    assert trusted(command.install.call_args.args[1]) == result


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


@pytest.mark.parametrize("kind", [[], [PRODUCTION]])
@pytest.mark.parametrize(("runs_program", "typed", "tools"), [("b", [], True), ("b", [("Add bash", "no")], False), ("c", [], None)])
def test_tools_are_the_default_if_the_root_module_of_a_workspace_runs_a_program(answered, tmp_path, kind, runs_program, typed, tools):
    settings = answered([*kind, *typed], here=checkout_with(tmp_path, "s3://states/a.tfstate", runs_program=runs_program))
    assert settings.image.get("tools") is tools


@pytest.mark.parametrize(("yes", "typed", "tools"), [(False, [""], True), (False, ["no"], False), (True, [], None)])
def test_an_existing_installation_is_offered_the_tools_once(answered, tmp_path, monkeypatch, yes, typed, tools):
    path = tmp_path / "existing.json"
    command.save(answered([], here=checkout_with(tmp_path, "s3://states/a.tfstate")), path)
    monkeypatch.setattr(command.checkout, "find", lambda _: checkout_with(tmp_path, None, runs_program="a"))
    monkeypatch.setattr(command, "_provide_program", lambda _: None)
    monkeypatch.setattr("builtins.input", mock.Mock(side_effect=typed))
    for _ in range(2):
        command._offer_tools(SimpleNamespace(settings=path, yes=yes, release=None))
        assert command.load(path).image.get("tools") is tools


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


@pytest.mark.parametrize(("answer", "arns"), [
    ("", []),
    ("maker.model-v1:0", [f"{REGION}::foundation-model/maker.model-v1:0"]),
    ("eu.maker.model-v1:0", [f"{REGION}:{NUMBER}:inference-profile/eu.maker.model-v1:0", "*::foundation-model/maker.model-v1:0"])])
def test_a_model_warns_only_if_one_is_named(answered, answer, arns):
    settings = answered([PRODUCTION, ("IAM policy", "PowerUserAccess"), ("Bedrock model", answer)], {"workspaces": {"a": dict(PLAIN)}})
    assert settings.workspace("a").get("warning_model") == ({"binding": "bedrock", "model": answer} if answer else None)
    assert settings.parameters.get("ReviewModelArns", "") == ",".join(f"arn:aws:bedrock:{arn}" for arn in arns)
