"""Resolves the GitHub and GitLab logins of people and bots to numeric ids. A login can pass to somebody else, so each is resolved only once."""

import urllib.parse
from collections.abc import Iterator
from typing import Any

from .. import DeployError
from ..journal import Journal
from ..settings import Settings
from . import forges
from .checkout import printable
from .forges import Forge, ForgeError


def resolve(settings: Settings, journal: Journal) -> list[str]:
    """Adds the ids to the settings. Returns whose account each new login is."""
    lines = []
    for name, forge, account in _accounts(settings):
        login = account["login"]
        # The journal also knows it if the file with the id was never committed.
        known = journal.entries.get(_key(forge, login))
        if known is None or account.get("id", known) != known:
            known, owner = _look_up(forge, name, login, is_bot=name in settings.bots)
            if account.get("id", known) != known:
                raise DeployError(f"nothing was changed: on {forge.title}, `{login}` is the account {known}, but the entry of {name} has the ID "
                                  f'{account["id"]}. If {name} has a new login, correct `login`. To use the account {known} instead, set `id` to it')
            lines.append(f"{name} is the {forge.title} account `{login}`: {owner}, {_page(forge, login)}, ID {known}")
        (settings.people | settings.bots)[name][forge.kind] = {"login": login, "id": known}

    owners: dict[tuple[str, int], str] = {}
    for name, person in (settings.people | settings.bots).items():
        for kind in (kind for kind in forges.KINDS if kind in person):
            if (first := owners.setdefault((kind, person[kind]["id"]), name)) != name:
                raise DeployError(f"nothing was changed: {first} and {name} have the same {forges.KINDS[kind]} account. An account belongs to one person")
    return lines


def remember(settings: Settings, journal: Journal) -> None:
    """Keeps the ids that were confirmed, also after their people have left."""
    journal.write({_key(forge, account["login"]): account["id"] for _, forge, account in _accounts(settings)})


def _accounts(settings: Settings) -> Iterator[tuple[str, Forge, dict[str, Any]]]:
    """Each account with a login, and its person or bot."""
    for name, person in (settings.people | settings.bots).items():
        for kind in forges.KINDS:
            account = {"login": person[kind]} if isinstance(person.get(kind), str) else person.get(kind, {})
            if "login" in account:
                yield name, forges.of_kind(settings, kind), account


def _page(forge: Forge, login: str) -> str:
    return f"{forge.web}/apps/{login.removesuffix('[bot]')}" if login.endswith("[bot]") else f"{forge.web}/{login}"


def _key(forge: Forge, login: str) -> str:
    return f"login/{forge.host}/{login.lower()}"


def _look_up(forge: Forge, person: str, login: str, is_bot: bool) -> tuple[int, str]:
    """The id of an account, and the name in its profile."""
    quoted, types = urllib.parse.quote(login), ("User", "Bot") if is_bot else ("User",)
    try:
        found = forge.call(f"/users/{quoted}" if forge.kind == "github" else f"/users?username={quoted}", forge.own_token())
    except ForgeError as error:
        if error.status != 404:
            raise DeployError(f"the login `{login}` cannot be looked up: {error}. Set {forge.token_variable} to a valid token, or write "
                              f'`"{forge.kind}": {{"id": NUMBER}}` in the entry of {person}') from None
        found = []

    for account in found if isinstance(found, list) else [found]:
        if account.get("login", account.get("username", "")).lower() == login.lower() and account.get("type", "User") in types:
            # Anybody can put escape sequences into their profile.
            return int(account["id"]), printable(account.get("name") or "no name")
    raise DeployError(f"{forge.title} shows no {'bot' if is_bot else 'person'} with the login `{login}`: correct the entry of {person} in the settings file. "
                      f"For an account that is not public, set {forge.token_variable}")
