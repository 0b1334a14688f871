"""The bots of the settings get a principal with their account, and nothing else."""

from unittest import mock

import pytest

import test_ci_roles
from deploy import DeployError
from deploy.install import bots, forges, logins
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
    bots.write(settings, plangate, journal)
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
    ({"bots": {"carol": {"github": "renovate[bot]"}}}, "already knows a person")])
def test_a_bot_is_nobody_else(github, told, refusal):
    github.account("bob")
    plangate = mock.Mock(**{"ask.return_value": {"document": {"spec": {"person": "carol"}}}})
    with pytest.raises(DeployError, match=refusal):
        install(github, plangate, Journal(entries={}), **told)
    assert not plangate.change.called
