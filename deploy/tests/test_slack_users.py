"""`make install` finds the Slack users of the people in the settings."""

from unittest import mock

import pytest

from deploy import DeployError, settings
from deploy.install import people, slack
from local.slack import CHANNEL, TEAM, Slack


def connected(address="bob@example.com", channel=CHANNEL, **profile):
    """The settings after bob's address was looked up."""
    with Slack() as chat:
        chat.profiles["bob"] = profile
        found = settings.Settings("eu-central-1", "plangate", {"SlackApiUrl": chat.api}, {}, {}, {}, slack={"channel": channel},
                                  people={"bob": {"slack": address, "actions": ["approve"]}})
        slack.name_secrets(found)
        account = mock.Mock()
        stored = [{"Name": found.parameters[name], "KeyId": "key"} for name in (slack.SIGNING, slack.TOKEN)]
        account.client().get_paginator().paginate.return_value = [{"Parameters": stored}]
        account.client().get_parameter.return_value = {"Parameter": {"Value": chat.token}}
        slack.connect(account, found, mock.Mock(), "key")
        return found


@pytest.mark.parametrize(("profile", "reason"), [
    ({"is_email_confirmed": False}, "not confirmed"), ({"deleted": True}, "deactivated"), ({"is_bot": True}, "bot")])
def test_a_user_who_may_be_somebody_else_is_refused(profile, reason):
    with pytest.raises(DeployError, match=f"bob@example.com .*{reason}.*member ID"):
        connected(**profile)


@pytest.mark.parametrize(("typed", "user"), [(["bob", "bob@wrong.example", "bob@example.com"], Slack.user("bob")), (["U024BE7LH"], "U024BE7LH"), ([""], None)])
def test_at_a_terminal_an_unknown_address_and_a_wrong_channel_can_be_corrected(monkeypatch, typed, user):
    monkeypatch.setattr("sys.stdin", mock.Mock(isatty=lambda: True))
    with mock.patch("builtins.input", side_effect=[*typed, "", "Changes"]):
        found = connected("bob@elsewhere.example", "#chagnes")
    assert (found.people["bob"].get("slack"), found.slack["channel"]) == (user, CHANNEL)


def test_the_administrator_sees_whom_an_address_belongs_to(capsys):
    connected(real_name="Bob \x1b[2KBuilder")
    assert "bob is Bob ?[2KBuilder" in capsys.readouterr().out


@pytest.mark.parametrize("channel", [{}, {"channel": "#changes"}, {"channel": CHANNEL, "team": TEAM}])
def test_an_address_that_was_not_looked_up_is_no_slack_account(channel):
    found = settings.Settings("eu-central-1", "plangate", {}, {}, {}, {}, slack=channel, people={"bob": {"slack": "bob@example.com", "actions": ["approve"]}})
    with mock.patch.object(people.documents, "put") as put:
        people._write(mock.Mock(), found, mock.Mock(ask=lambda *_, **__: None), "bob", "api", {})
    assert [each.args[1] for each in put.call_args_list] == ["grant"]


@pytest.mark.parametrize("team", [TEAM, "T0OTHERTEAM"])
def test_a_principal_has_the_team_of_its_user(team, tmp_path):
    settings.save(connected(team_id=team), tmp_path / "deploy.json")
    with mock.patch.object(people.documents, "put") as put:
        people._write(mock.Mock(), settings.load(tmp_path / "deploy.json"), mock.Mock(ask=lambda *_, **__: None), "bob", "api", {})
    assert put.call_args_list[0].args[3]["slack"] == [{"team": team, "user": Slack.user("bob")}]


@pytest.mark.parametrize(("is_connected", "token", "kept"), [(False, None, 0), (True, None, 2), (False, "/slack/token", 1)])
def test_removing_the_channel_takes_back_only_unused_names_of_the_installer(is_connected, token, kept):
    found = settings.Settings("eu-central-1", "plangate", {slack.TOKEN: token} if token else {}, {}, {}, {}, slack={"channel": "#changes"})
    slack.name_secrets(found)
    found.slack.clear()
    slack.name_secrets(found, is_connected)
    assert len(found.parameters) == kept
