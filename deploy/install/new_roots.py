"""Asks whether the root modules with neither a backend nor a state are new. A pipeline may add a backend, so the installer never assumes an answer."""

import shlex
from collections.abc import Iterator
from typing import Any

from ..account import say
from ..migrated_states import Holder
from ..onboard import Administrator
from ..settings import Settings
from .checkout import printable
from .progress import some_of
from .to_do import ToDo

GUIDE = "docs/guides/start-empty.md"
STARTS_EMPTY = "starts_empty"


def find(root_modules: list[dict[str, Any]], workspaces: dict[str, Any], defaults: dict[str, Any]) -> list[str]:
    """The names of those about whose state the settings say nothing. `root_modules` are from the report of `plangate repo init`."""
    def is_open(entry: dict[str, Any]) -> bool:
        return not any((defaults | entry).get(field) for field in ("backend", "beside", "old_state", STARTS_EMPTY))

    return [each["name"] for each in root_modules if each.get("without_state") and each["name"] in workspaces and is_open(workspaces[each["name"]])]


def ask(names: list[str]) -> dict[str, Any]:
    """Asks once for all. Returns what their settings get."""
    say(printable(f"These workspaces have a root module with no backend and no state here: {', '.join(names)}"))
    say(f"If a pipeline adds their backend, their states must be migrated, or an apply creates everything again ({GUIDE}).")
    answers: dict[str, dict[str, Any]] = {"y": {STARTS_EMPTY: True}, "n": {"old_state": "unknown"}, "": {}}
    while True:
        answer = input("Are all of them new, and never applied? Type yes or no, or press Enter to answer later: ").strip().lower()
        if answer in ("yes", "no", *answers):
            return answers[answer[:1]]


def start_empty(administrator: Administrator, settings: Settings, holders: dict[str, Holder]) -> None:
    """Records the answer of the settings, as an administrator."""
    for identity, holder in holders.items():
        if holder.is_undecided and settings.workspaces.get(holder.name, {}).get(STARTS_EMPTY):
            administrator.ask("state", "adopt", identity, "--empty")


def left_to_do(names: list[str]) -> Iterator[ToDo]:
    """For those that nobody has answered for."""
    if names:
        text = (f"No backend and no state were found for {printable(some_of(names))}, so the first apply has a high finding. If a pipeline keeps the state "
                f"elsewhere, migrate it ({GUIDE}). If a root module is new, say so")
        yield ToDo("confirm-new", text, tuple(f"plangate state adopt {shlex.quote(name)} --empty" for name in names))
