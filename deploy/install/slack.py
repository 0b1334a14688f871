"""Connects Slack: a link that creates the app, two secrets under the control plane's key, and the ids of team, channel and people."""

import dataclasses
import functools
import json
import re
import sys
import urllib.parse
import urllib.request
from typing import Any

from ci import install as downloads

from .. import DeployError, calls, causes, secret
from ..account import Account, say
from ..onboard import Administrator
from ..settings import Settings
from .checkout import printable

SIGNING, TOKEN = "SlackSigningSecretParameter", "SlackBotTokenParameter"
ADDRESS, CHANNEL_FORM = r"[^@\s,<>]+@[^@\s,<>]+", r"#?[\w.-]+"
USER_FORM = f"{ADDRESS}|[UW](?=.*[0-9])[A-Z0-9]{{2,}}"
# With these, the installer finds people by their addresses, also those who are added later.
LOOKUP_SCOPES = ["users:read", "users:read.email"]
ADVICE = {
    "invalid_auth": "Paste the Bot User OAuth Token",
    "not_in_channel": "Invite the app with `/invite @plangate`",
    "channel_not_found": "Invite the app with `/invite @plangate`, or write the channel's ID into `slack.channel` in the settings file",
    "users_not_found": "Correct the email address under `people` in the settings file",
    "missing_scope": "Add the scopes users:read and users:read.email to the app under OAuth & Permissions, and reinstall it",
}


class Refused(DeployError):
    """Slack has refused something that a person can correct. `cause` says what."""

    def __init__(self, cause: str, advice: str, code: str | None = None) -> None:
        super().__init__(f"{cause}. {advice}. Then run the command again to resume")
        self.cause, self.code = cause, code


def channel(typed: str) -> str:
    """An id stays as it is. Slack's names have no capitals."""
    return typed if re.fullmatch("[CG](?=.*[0-9])[A-Z0-9]+", typed) else f"#{typed.lstrip('#').lower()}"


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
        with calls.timed(f"slack:{method}"), urllib.request.urlopen(request, timeout=30, context=downloads.tls()) as response:
            answer = json.load(response)
    except (OSError, ValueError) as error:
        raise DeployError(f"{url} did not respond ({causes.fault(error) or type(error).__name__}). Run the command again to resume") from None
    if not answer.get("ok"):
        calls.note(causes.of_answer(f"slack:{method}", str(answer.get("error")), "", None))
        about, advice = next(iter(arguments.values()), "the token"), ADVICE.get(answer.get("error"), "See docs/guides/slack.md#cards-and-buttons")
        raise Refused(f"Slack returned the error `{answer.get('error')}` for {about}", advice, answer.get("error"))
    return answer


def _user(settings: Settings, token: str, address: str) -> Any:
    """The user with an address. Anybody can enter another person's address, so it counts only if it is confirmed."""
    user = _call(settings, token, "users.lookupByEmail", email=address)["user"]
    doubts = {"has not confirmed this address": user.get("is_email_confirmed") is False, "is deactivated": user.get("deleted"), "is a bot": user.get("is_bot")}
    for doubt, holds in doubts.items():
        if holds:
            raise Refused(f"The Slack user with the email address {address} {doubt}", "Enter the person's Slack member ID under `people` in the settings file")
    return user


def _link(settings: Settings, token: str, name: str) -> str | None:
    """Replaces a person's address by their id, and returns who that is. At a terminal, a wrong address can be corrected or left out."""
    person = settings.people[name]
    while "@" in person.get("slack", ""):
        try:
            user = _user(settings, token, person["slack"])
        except Refused as refused:
            if refused.code not in (None, "users_not_found") or not sys.stdin.isatty():
                raise
            say(f"  {refused.cause}")
            if answer := _corrected(f"Email address or member ID of {name} in Slack, or Enter to go on without it", USER_FORM):
                person["slack"] = answer
            else:
                del person["slack"]
            continue

        person["slack"] = user["id"]
        # In an Enterprise Grid, a person can belong to another team than the app.
        if user["team_id"] != settings.slack["team"]:
            person["slack_team"] = user["team_id"]
        else:
            person.pop("slack_team", None)
        return f"{name} is {printable(user.get('real_name') or user.get('name') or user['id'])}"
    return None


def _greet(settings: Settings, token: str, name: str) -> str:
    """Returns the id of a channel. Only posting finds it by its name without a scope to list all channels."""
    while True:
        try:
            return str(_call(settings, token, "chat.postMessage", channel=name, text="plangate will ask for approvals here.")["channel"])
        except Refused as refused:
            if refused.code not in ("not_in_channel", "channel_not_found") or not sys.stdin.isatty():
                raise
            say(f"  {refused.cause}")
            name = channel(_corrected(f"Send `/invite @plangate` in {name} and press Enter, or name another channel", CHANNEL_FORM) or name)


def _corrected(question: str, pattern: str) -> str:
    while not re.fullmatch(f"|{pattern}", answer := input(f"{question}: ").strip()):
        say("  that is not valid")
    return answer


def _addresses(settings: Settings) -> list[str]:
    """The people who have an address instead of an id."""
    return [name for name, person in settings.people.items() if "@" in person.get("slack", "")]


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


def show(account: Account, settings: Settings, key: str) -> list[str]:
    """What `connect` will do."""
    if _unprotected(account, settings, key):
        return ["+ the Slack integration, with its secrets encrypted with this installation's KMS key"]
    return ["~ the Slack IDs in the settings file, which are looked up by email address or channel name"] if _lacks_ids(settings) else []


def connect(account: Account, settings: Settings, administrator: Administrator, key: str) -> bool:
    """Asks for the secrets that are missing, and replaces names in the settings by ids. Returns False if the person postpones it."""
    def stored(name: str) -> str:
        return str(account.client("ssm").get_parameter(Name=name, WithDecryption=True)["Parameter"]["Value"])

    unprotected = _unprotected(account, settings, key)
    if not all(unprotected.values()):
        manifest = administrator.ask("slack", "manifest")
        manifest["oauth_config"]["scopes"]["bot"] += LOOKUP_SCOPES
        say("Create the Slack app with this link, install it to your Slack workspace, and send `/invite @plangate` in the channel:\n"
            f"https://api.slack.com/apps?new_app=1&manifest_json={urllib.parse.quote(json.dumps(manifest, separators=(',', ':')), safe='')}\n"
            "Then paste its two secrets, or Enter to do this later")
    # Both are stored at the end, so that after a mistake both are asked for again.
    values = {}
    for name, exists in unprotected.items():
        if exists:
            value = stored(name)
            say(f"the secret {name} was not encrypted with this installation's KMS key, so others may have read it: rotate it in Slack "
                "(docs/guides/slack.md#cards-and-buttons)")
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
        if linked := [who for name in _addresses(settings) if (who := _link(settings, token, name))]:
            say(f"  in Slack, {'; '.join(linked)}")
        greet = functools.cache(lambda name: _greet(settings, token, name))
        for place in _named_channels(settings):
            place["channel"] = greet(place["channel"])
    return True
