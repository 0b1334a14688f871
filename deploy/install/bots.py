"""The bots of the settings, which open pull requests. Each gets a principal with its GitHub or GitLab account, and no permission."""

import copy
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
WRITES_ON_REQUEST = "writes_on_request"
# Dependabot and Renovate.
DEPENDENCY_BOT_NAME = "(dependabot|renovate)(|bot|-bot|-github|-gitlab)"
DEPENDENCY_BOT_ACCOUNTS = (("github.com", 49699333), ("github.com", 29139614))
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
        "(docs/guides/bots.md#let-the-reviewer-merge).")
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


def is_unanswered(spec: dict[str, Any]) -> bool:
    """Whether a principal is a bot of which plangate does not know if it writes on request. It agrees with `PrincipalSpec::is_unanswered_bot`."""
    if not spec.get("bot") or spec.get(WRITES_ON_REQUEST) is not None or re.fullmatch(DEPENDENCY_BOT_NAME, spec["person"]):
        return False
    return any((account["host"].lower(), account["user"]) not in DEPENDENCY_BOT_ACCOUNTS for account in spec.get("forge", []))


def _fields(settings: Settings, journal: Journal, name: str, is_new: bool) -> dict[str, Any]:
    """The fields to set in a bot's principal."""
    entry = settings.bots[name]
    forge = [{"host": forges.of_kind(settings, kind).host, "user": account["id"]} for kind, account in entry.items() if kind in forges.KINDS]
    fields = {"person": name, "bot": True, "forge": forge}
    answer = entry.get(WRITES_ON_REQUEST)
    if answer is None:
        return fields | {WRITES_ON_REQUEST: True} if is_new and is_unanswered(fields) else fields
    # An administrator can have changed the stored answer since the installer wrote it.
    is_written = not is_new and answer == journal.entries.get(JOURNAL_PREFIX + name, {}).get(WRITES_ON_REQUEST)
    return fields if is_written else fields | {WRITES_ON_REQUEST: answer}


def changed(settings: Settings, journal: Journal) -> list[str]:
    """Which were removed from the settings, changed or added. In this order, because an account belongs to one principal."""
    known = sorted((key.removeprefix(JOURNAL_PREFIX) for key in journal.entries if key.startswith(JOURNAL_PREFIX)), key=lambda name: name in settings.bots)
    return [name for name in dict.fromkeys([*known, *settings.bots]) if settings.bots.get(name) != journal.entries.get(JOURNAL_PREFIX + name)]


def show(settings: Settings, journal: Journal) -> list[str]:
    """What `write` will do."""
    lines = []
    for name in changed(settings, journal):
        if name not in settings.bots:
            lines.append(f"- the bot {name}")
            continue
        is_new = JOURNAL_PREFIX + name not in journal.entries
        parts = [f"{kind} {account.get('login', 'account')} (ID {account['id']})" for kind, account in settings.bots[name].items() if kind in forges.KINDS]
        if (answer := _fields(settings, journal, name, is_new).get(WRITES_ON_REQUEST)) is not None:
            parts.append(f"its pull requests {'need' if answer else 'do not need'} two approvers (`{WRITES_ON_REQUEST}`)")
        lines.append(f"{'+' if is_new else '~'} the bot {name}, without permissions: {'; '.join(parts)}")
    return lines


def write(settings: Settings, administrator: Administrator, journal: Journal, names: list[str]) -> None:
    """Writes or deletes the principals of these changed bots."""
    for name in names:
        # A copy, or the journal would already have an answer that is added to the settings later.
        bot, found = copy.copy(settings.bots.get(name)), administrator.ask("principal", "get", name, missing=True)
        is_person = bool(found) and not found["document"]["spec"].get("bot")
        if bot and is_person:
            raise DeployError(f"plangate already knows a person as `{name}`: choose another name under `bots` in the settings file")

        if bot:
            is_done = documents.put(administrator, "principal", name, _fields(settings, journal, name, is_new=not found))
        else:
            is_done = is_person or documents.delete(administrator, "principal", name)
        # A second administrator can accept it without another run of the installer, so a later removal from the settings must find it.
        journal.write({JOURNAL_PREFIX + name: bot if is_done else {}})
