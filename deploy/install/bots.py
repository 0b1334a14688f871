"""The bots of the settings, which open pull requests. Each gets a principal with its GitHub or GitLab account, and no permission."""

import pathlib
import re
from typing import Any

from .. import DeployError
from ..account import say
from ..journal import Journal
from ..onboard import Administrator
from ..settings import Settings
from ..settings_schema import BOT_LOGIN
from . import documents, forges
from .answers import Ask
from .checkout import Checkout

JOURNAL_PREFIX = "bot/"
# Where each looks for its configuration in a repository.
CONFIGURATIONS = {
    "dependabot": [f"{folder}/dependabot.{suffix}" for folder in (".github", ".gitlab") for suffix in ("yml", "yaml")],
    "renovate": [".renovaterc", *(f"{name}.{suffix}" for name in ("renovate", ".github/renovate", ".gitlab/renovate", ".renovaterc")
                                  for suffix in ("json", "jsonc", "json5"))]}


def configured(top: pathlib.Path) -> list[str]:
    """The bots whose configuration is in a checkout."""
    return [name for name, files in CONFIGURATIONS.items() if any((top / file).is_file() for file in files)]


def ask_for(ask: Ask, here: Checkout, kind: str) -> dict[str, Any]:
    """The entries for `bots`."""
    say("If a dependency bot is registered, the person who reviews its update can also merge and approve it "
        "(docs/guides/pull-requests.md#let-a-bot-merge-updates).")
    one = f"({'|'.join(CONFIGURATIONS)})"
    answer = ask("Dependency bots to register: dependabot, renovate, or none", f"|{one}(( and |[ ,]+){one})*", "enter one or both names, or none",
                 " ".join(configured(here.top)))

    bots: dict[str, Any] = {}
    for name in (name for name in CONFIGURATIONS if name in re.split("[ ,]+", answer)):
        # Elsewhere a team runs the bot itself, under an account of its choice.
        is_hosted = kind == "github" and (name == "dependabot" or here.host == "github.com")
        login = f"{name}[bot]" if is_hosted else ask(f"{forges.KINDS[kind]} login of {name}, or none", f"|@?{BOT_LOGIN}", "enter the login of its account")
        bots |= {name: {kind: login.removeprefix("@")}} if login else {}
    return bots


def changed(settings: Settings, journal: Journal) -> list[str]:
    """Which were removed from the settings, changed or added. In this order, because an account belongs to one principal."""
    known = sorted((key.removeprefix(JOURNAL_PREFIX) for key in journal.entries if key.startswith(JOURNAL_PREFIX)), key=lambda name: name in settings.bots)
    return [name for name in dict.fromkeys([*known, *settings.bots]) if settings.bots.get(name) != journal.entries.get(JOURNAL_PREFIX + name)]


def show(settings: Settings, journal: Journal) -> list[str]:
    """What `write` will do."""
    lines = []
    for name in changed(settings, journal):
        accounts = [f"{kind} {account.get('login', 'account')} (ID {account['id']})" for kind, account in settings.bots.get(name, {}).items()]
        sign = "~" if JOURNAL_PREFIX + name in journal.entries else "+"
        lines.append(f"{sign} the bot {name}, without permissions: {'; '.join(accounts)}" if accounts else f"- the bot {name}")
    return lines


def write(settings: Settings, administrator: Administrator, journal: Journal) -> None:
    """Writes or deletes their principals."""
    for name in changed(settings, journal):
        bot, found = settings.bots.get(name), administrator.ask("principal", "get", name, missing=True)
        is_person = bool(found) and not found["document"]["spec"].get("bot")
        if bot and is_person:
            raise DeployError(f"plangate already knows a person as `{name}`: choose another name under `bots` in the settings file")

        if bot:
            forge = [{"host": forges.of_kind(settings, kind).host, "user": account["id"]} for kind, account in bot.items()]
            is_done = documents.put(administrator, "principal", name, {"person": name, "bot": True, "forge": forge})
        else:
            is_done = is_person or documents.delete(administrator, "principal", name)
        # A second administrator can accept it without another run of the installer, so a later removal from the settings must find it.
        journal.write({JOURNAL_PREFIX + name: bot if is_done else {}})
