"""Connects Slack: a link that creates the app, two secrets under the control plane's key, and the ids of team, channel and people."""

import dataclasses
import functools
import json
import re
import urllib.parse
import urllib.request
from typing import Any

from ci import install as downloads

from .. import DeployError, secret
from ..account import Account, say
from ..onboard import Administrator
from ..settings import Settings

SIGNING, TOKEN = "SlackSigningSecretParameter", "SlackBotTokenParameter"
ADVICE = {
    "invalid_auth": "Paste the Bot User OAuth Token",
    "not_in_channel": "Invite the app with `/invite @plangate`",
    "channel_not_found": "Invite the app with `/invite @plangate`, or write the channel's ID into `slack.channel` in the settings file",
    "users_not_found": "Correct the email address under `people` in the settings file",
    "missing_scope": "Replace the email addresses under `people` in the settings file with Slack member IDs",
}


def own_names(settings: Settings) -> dict[str, str]:
    """Where the secrets are stored, unless the settings name other parameters."""
    return {SIGNING: f"/{settings.stack}-slack/signing-secret", TOKEN: f"/{settings.stack}-slack/bot-token"}


def name_secrets(settings: Settings, is_connected: bool = False) -> None:
    """Gives the secrets names, if the settings have a channel and none. Without a channel, it takes back names that were never used."""
    for parameter, name in own_names(settings).items():
        if settings.slack:
            settings.parameters.setdefault(parameter, name)
        elif not is_connected and settings.parameters.get(parameter) == name:
            del settings.parameters[parameter]


def left_out(settings: Settings) -> Settings:
    """The settings while Slack waits. They are not to be saved."""
    return dataclasses.replace(settings, slack={}, parameters=settings.parameters | {SIGNING: "", TOKEN: ""})


def put_back(settings: Settings, original: Settings) -> Settings:
    """The reverse of `left_out`, with what has changed since."""
    names = {name: original.parameters[name] for name in (SIGNING, TOKEN)}
    return dataclasses.replace(settings, slack=original.slack, parameters=settings.parameters | names)


def _call(settings: Settings, token: str, method: str, **arguments: str) -> Any:
    url = f"{settings.parameters.get('SlackApiUrl', 'https://slack.com/api')}/{method}"
    request = urllib.request.Request(url, urllib.parse.urlencode(arguments).encode(), {"Authorization": f"Bearer {token}"})
    try:
        with urllib.request.urlopen(request, timeout=30, context=downloads.tls()) as response:
            answer = json.load(response)
    except (OSError, ValueError) as error:
        raise DeployError(f"{url} did not respond ({type(error).__name__}). Run the command again to resume") from None
    if not answer.get("ok"):
        about, advice = next(iter(arguments.values()), "the token"), ADVICE.get(answer.get("error"), "See docs/guides/approving.md#in-slack")
        raise DeployError(f"Slack returned the error `{answer.get('error')}` for {about}. {advice}. Then run the command again to resume")
    return answer


def _user(settings: Settings, token: str, address: str) -> Any:
    """The user with an address. Anybody can enter another person's address, so it counts only if it is confirmed."""
    user = _call(settings, token, "users.lookupByEmail", email=address)["user"]
    doubts = {"has not confirmed this address": user.get("is_email_confirmed") is False, "is deactivated": user.get("deleted"), "is a bot": user.get("is_bot")}
    for doubt, holds in doubts.items():
        if holds:
            raise DeployError(f"The Slack user with the email address {address} {doubt}. Enter the person's Slack member ID under `people` in the settings "
                              "file. Then run the command again to resume")
    return user


def _addresses(settings: Settings) -> list[dict[str, Any]]:
    return [person for person in settings.people.values() if "@" in person.get("slack", "")]


def _named_channels(settings: Settings) -> list[dict[str, str]]:
    """The places in the settings that have a channel's name instead of its id."""
    places = [settings.slack, *(each.get("slack") or {} for each in (settings.workspace_defaults, *settings.workspaces.values()))]
    return [each for each in places if isinstance(each.get("channel"), str) and not re.fullmatch("[CG][A-Z0-9]+", each["channel"])]


def _lacks_ids(settings: Settings) -> bool:
    return bool(settings.slack and ("team" not in settings.slack or _named_channels(settings) or _addresses(settings)))


def _unprotected(account: Account, settings: Settings, key: str) -> dict[str, bool]:
    """The secrets that are not under this key, and whether each exists."""
    if not (settings.parameters.get(SIGNING) and settings.parameters.get(TOKEN)):
        return {}
    names = [settings.parameters[SIGNING], settings.parameters[TOKEN]]
    pages = account.client("ssm").get_paginator("describe_parameters").paginate(ParameterFilters=[{"Key": "Name", "Option": "Equals", "Values": names}])
    keys = {each["Name"]: each.get("KeyId") for page in pages for each in page["Parameters"]}
    return {name: name in keys for name in names if keys.get(name) not in (key, key.rpartition("/")[2])}


def is_pending(account: Account, settings: Settings, key: str) -> bool:
    """Whether `connect` has something to do."""
    return _lacks_ids(settings) or bool(_unprotected(account, settings, key))


def connect(account: Account, settings: Settings, administrator: Administrator, key: str) -> bool:
    """Asks for the secrets that are missing, and replaces names in the settings by ids. Returns False if the person postpones it."""
    def stored(name: str) -> str:
        return str(account.client("ssm").get_parameter(Name=name, WithDecryption=True)["Parameter"]["Value"])

    unprotected = _unprotected(account, settings, key)
    if not all(unprotected.values()):
        manifest = administrator.ask("slack", "manifest")
        if _addresses(settings):
            manifest["oauth_config"]["scopes"]["bot"] += ["users:read", "users:read.email"]
        say("Create the Slack app with this link, install it to your Slack workspace, and send `/invite @plangate` in the channel:\n"
            f"https://api.slack.com/apps?new_app=1&manifest_json={urllib.parse.quote(json.dumps(manifest, separators=(',', ':')), safe='')}\n"
            "To do this later, press Enter.")
    # Both are stored at the end, so that after a mistake both are asked for again.
    values = {}
    for name, exists in unprotected.items():
        if exists:
            value = stored(name)
            say(f"the secret {name} was not encrypted with this installation's KMS key, so others may have read it: rotate it in Slack "
                "(docs/guides/approving.md#in-slack)")
        elif name == settings.parameters[TOKEN]:
            value = secret.line("Bot User OAuth Token, under OAuth & Permissions", "xoxb-[!-~]+", "starts with xoxb-")
            if value:
                _call(settings, value, "auth.test")
        else:
            value = secret.line("Signing Secret, under Basic Information", "[0-9A-Za-z]{32,}", "has 32 letters and digits")
        if not value:
            return False
        values[name] = value
    for name, value in values.items():
        secret.store(account, name, value, key)
    if _lacks_ids(settings):
        token = stored(settings.parameters[TOKEN])
        settings.slack["team"] = _call(settings, token, "auth.test")["team_id"]
        for person in _addresses(settings):
            user = _user(settings, token, person["slack"])
            person["slack"] = user["id"]
            # In an Enterprise Grid, a person can belong to another team than the app.
            if user["team_id"] != settings.slack["team"]:
                person["slack_team"] = user["team_id"]
            else:
                person.pop("slack_team", None)
        greet = functools.cache(lambda name: _call(settings, token, "chat.postMessage", channel=name, text="plangate will ask for approvals here."))
        for place in _named_channels(settings):
            place["channel"] = greet(place["channel"])["channel"]
    return True
