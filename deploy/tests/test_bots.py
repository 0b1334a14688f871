"""The bots of the settings get a principal with their account, and nothing else."""

import pathlib
import re
from types import SimpleNamespace
from unittest import mock

import pytest

import test_ci_roles
from deploy import DeployError
from deploy.install import bots, forges, logins, steps
from local.github import GitHub
from test_github_setup import Journal, settings_for


@pytest.fixture
def github(tmp_path, monkeypatch):
    monkeypatch.setattr(forges.Forge, "own_token", lambda _: "")
    with GitHub(tmp_path / "github") as fake:
        yield fake


def install(github, plangate, journal, **told):
    settings = settings_for(github, **told)
    logins.resolve(settings, journal)
    preview = bots.show(settings, journal)
    bots.write(settings, plangate, journal, bots.changed(settings, journal))
    return [line[0] for line in preview]


def test_a_bot_is_registered_once_and_removed_with_its_entry(github, tmp_path):
    plangate, journal, entry = test_ci_roles.Installation(tmp_path), Journal(entries={}), {"dependabot": {"github": "dependabot[bot]"}}
    assert install(github, plangate, journal, bots=entry) == ["+"]
    account = {"host": "github.com", "user": github.account("dependabot[bot]").id}
    assert [each["spec"] for each in plangate.documents.values()] == [{"person": "dependabot", "bot": True, "forge": [account]}]
    assert install(github, plangate, journal, bots=entry) == []
    assert install(github, plangate, journal) == ["-"] and plangate.documents == journal.entries == {}


def test_a_bot_that_a_second_administrator_has_accepted_meanwhile_is_removed_too(github, tmp_path):
    plangate, journal = test_ci_roles.Installation(tmp_path), Journal(entries={})
    plangate.held = {"renovate"}
    install(github, plangate, journal, bots={"renovate": {"github": "renovate[bot]"}})
    plangate.documents["principal", "renovate"] = {"id": "renovate", "spec": {"person": "renovate", "bot": True}}
    assert install(github, plangate, journal) == ["-"] and plangate.documents == {}


@pytest.mark.parametrize(("told", "refusal"), [
    ({"people": {"bob": {"github": "renovate[bot]", "actions": ["read"]}}}, "must be a login"),
    ({"people": {"bob": {"actions": ["read"]}}, "bots": {"bob": {"github": "bob"}}}, "both `people` and `bots`"),
    ({"people": {"bob": {"github": "bob", "actions": ["read"]}}, "bots": {"updates": {"github": "Bob"}}}, "same GitHub account"),
    ({"bots": {"updates": {"github": "unknown[bot]"}}}, "no bot"), ({"bots": {"updates": {}}}, "needs `github` or `gitlab`"),
    ({"bots": {"updates": {"writes_on_request": True}}}, "needs `github` or `gitlab`"),
    ({"bots": {"updates": {"github": "bob", "writes_on_request": "no"}}}, "true or false"),
    ({"bots": {"carol": {"github": "renovate[bot]"}}}, "already knows a person")])
def test_a_bot_is_nobody_else(github, told, refusal):
    github.account("bob")
    plangate = mock.Mock(**{"ask.return_value": {"document": {"spec": {"person": "carol"}}}})
    with pytest.raises(DeployError, match=refusal):
        install(github, plangate, Journal(entries={}), **told)
    assert not plangate.change.called


def entry(account=7, **more):
    return {"github": {"id": account}, **more}


def answer_of(plangate, name="coder"):
    return plangate.documents["principal", name]["spec"].get("writes_on_request")


@pytest.mark.parametrize(("name", "told", "stored"), [
    ("coder", entry(), True), ("coder", entry(writes_on_request=False), False), ("renovate-agent", entry(), True),
    ("renovate-bot", entry(), None), ("updates", entry(49699333), None), ("renovate", entry(writes_on_request=True), True)])
def test_a_new_bot_writes_on_request_unless_it_updates_dependencies(github, tmp_path, name, told, stored):
    plangate, journal = test_ci_roles.Installation(tmp_path), Journal(entries={})
    line, = bots.show(settings_for(github, bots={name: told}), journal)
    assert ("requests need two approvers" in line) == bool(stored)
    install(github, plangate, journal, bots={name: told})
    assert answer_of(plangate, name) is stored
    assert install(github, plangate, journal, bots={name: told}) == []


def test_only_a_changed_setting_changes_a_stored_answer(github, tmp_path):
    plangate, journal = test_ci_roles.Installation(tmp_path), Journal(entries={})
    install(github, plangate, journal, bots={"coder": entry(writes_on_request=False)})
    plangate.documents["principal", "coder"]["spec"]["writes_on_request"] = True
    for told, stored in [(entry(8, writes_on_request=False), True), (entry(8), True), (entry(8, writes_on_request=False), False), (entry(9), False)]:
        assert install(github, plangate, journal, bots={"coder": told}) == ["~"]
        assert answer_of(plangate) is stored


def test_the_installer_recognizes_the_same_dependency_bots_as_the_api():
    source = (pathlib.Path(__file__).parents[2] / "shared/core/records/src/settings/principal.rs").read_text()
    function = re.search(r"fn is_dependency_bot.*?\n}", source, re.DOTALL)[0]
    assert {int(number) for number in re.findall(r"\d[\d_]{7,}", function)} == {user for _, user in bots.DEPENDENCY_BOT_ACCOUNTS}
    names, suffixes = (re.findall('"(.*?)"', each) for each in re.findall(r"= \[(.*?)\]", function))
    assert f"({'|'.join(names)})({'|'.join(suffixes)})" == bots.DEPENDENCY_BOT_NAME


@pytest.fixture
def upgraded(github, tmp_path, monkeypatch):
    """An installation with bots from before `writes_on_request`, and the installer's step that asks about them."""
    plangate, journal = test_ci_roles.Installation(tmp_path), Journal(entries={})
    settings = settings_for(github, bots={"coder": entry(), "renovate": entry(8)})
    bots.write(settings, plangate, journal, list(settings.bots))
    del plangate.documents["principal", "coder"]["spec"]["writes_on_request"]
    plangate.documents["principal", "ci"] = {"id": "ci", "spec": {"person": "ci", "bot": True, "iam": [{"role": "ci"}]}}

    def finish(*answers, yes=False):
        one = SimpleNamespace(settings=settings, journal=journal, path=pathlib.Path("deploy.json"), to_do=[], waiting=[], save=mock.Mock(),
                              administrator=lambda: plangate)
        typed = mock.Mock(side_effect=answers)
        monkeypatch.setattr("sys.stdin", SimpleNamespace(isatty=lambda: True))
        monkeypatch.setattr("builtins.input", typed)
        steps._answer_for_bots(one, SimpleNamespace(yes=yes))
        assert typed.call_count == len(answers)
        return one

    return SimpleNamespace(plangate=plangate, settings=settings, finish=finish)


@pytest.mark.parametrize(("typed", "answer"), [(["yes"], True), (["perhaps", "No"], False)])
def test_an_answer_is_asked_once_and_saved(upgraded, typed, answer):
    one = upgraded.finish(*typed)
    assert one.save.called and upgraded.settings.bots["coder"]["writes_on_request"] is answer
    assert answer_of(upgraded.plangate) is answer
    assert one.to_do == one.waiting == upgraded.finish().to_do == []


@pytest.mark.parametrize(("typed", "yes"), [([], True), ([""], False)])
def test_the_installer_never_answers_for_the_administrator(upgraded, typed, yes):
    left, = upgraded.finish(*typed, yes=yes).to_do
    assert "bot `coder`" in left.text and '"writes_on_request": true' in left.text
    assert answer_of(upgraded.plangate) is None and "writes_on_request" not in upgraded.settings.bots["coder"]


def test_an_answer_in_the_settings_is_stored(upgraded):
    upgraded.settings.bots["coder"]["writes_on_request"] = False
    assert upgraded.finish(yes=True).to_do == [] and answer_of(upgraded.plangate) is False


def test_an_answer_that_waits_for_a_second_administrator_is_not_asked_again(upgraded):
    upgraded.plangate.held = {"coder"}
    assert upgraded.finish("no").waiting == upgraded.finish().waiting == ["coder"]


def test_a_bot_that_the_settings_do_not_list_stays_out_of_them(upgraded):
    for name, more in {"portal": {}, "managed": {"source": {"name": "gate"}}}.items():
        upgraded.plangate.documents["principal", name] = {"id": name, "spec": {"person": name, "bot": True, "forge": [{"host": "h", "user": 1}]}, **more}
    assert [each.commands for each in upgraded.finish(yes=True).to_do] == [("plangate-install",), ("plangate principal edit portal",), ()]
    left, = upgraded.finish("yes", "no").to_do
    assert "`managed`" in left.text and answer_of(upgraded.plangate, "portal") is False and "portal" not in upgraded.settings.bots
