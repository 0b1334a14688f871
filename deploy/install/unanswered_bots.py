"""Asks whether a stored bot writes what a person asks for. Only an administrator knows that, so the installer never assumes an answer."""

import os
import pathlib
import shlex
from collections.abc import Iterator
from typing import Any

from ..account import say
from ..onboard import Administrator
from ..settings import Settings
from . import bots, documents, to_do
from .bots import WRITES_ON_REQUEST
from .to_do import ToDo

GUIDE = "docs/guides/bots.md"


def find(administrator: Administrator, settings: Settings) -> list[dict[str, Any]]:
    """The principals without an answer. An answer in the settings counts, even if a second administrator has yet to accept it."""
    def is_in_settings(principal: dict[str, Any]) -> bool:
        return WRITES_ON_REQUEST in settings.bots.get(principal["id"], {})

    return [each for each in administrator.ask("principal", "list")["documents"] if bots.is_unanswered(each["spec"]) and not is_in_settings(each)]


def ask(administrator: Administrator, settings: Settings, principals: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Puts each answer into the settings, or into the principal of a bot that they do not list. Returns the principals that stay unanswered."""
    left = []
    for principal in principals:
        # Only `plangate config apply` can change a document that has a source.
        answer = None if principal.get("source") else _read_answer(principal)
        if answer is None:
            left.append(principal)
        elif principal["id"] in settings.bots:
            settings.bots[principal["id"]][WRITES_ON_REQUEST] = answer
        else:
            documents.put(administrator, "principal", principal["id"], {WRITES_ON_REQUEST: answer})
    return left


def _question(principal: dict[str, Any]) -> str:
    return f"Can a person ask the bot `{principal['spec']['person']}` to write a change, as with a coding agent?"


def _read_answer(principal: dict[str, Any]) -> bool | None:
    say(f"{_question(principal)} If so, its pull requests need two approvers, and are never auto-approved ({GUIDE}).")
    answers = {"yes": True, "y": True, "no": False, "n": False, "": None}
    while True:
        if (answer := input("Type yes or no, or press Enter to answer later: ").strip().lower()) in answers:
            return answers[answer]


def left_to_do(settings: Settings, path: pathlib.Path, principals: list[dict[str, Any]]) -> Iterator[ToDo]:
    """The question about each bot, with the way to answer it."""
    for principal in principals:
        name, entry = principal["id"], settings.bots.get(principal["id"])
        if principal.get("source"):
            way, commands = f"`{WRITES_ON_REQUEST}: true` or `false` to its principal in your configuration directory", []
        elif entry:
            way = f'`"{WRITES_ON_REQUEST}": true` or `false` to its entry under `bots` in {os.path.relpath(path)}, and run the installer again'
            commands = [to_do.with_settings("plangate-install", path)]
        else:
            way, commands = f"`{WRITES_ON_REQUEST}: true` or `false` to its principal", [f"plangate principal edit {shlex.quote(name)}"]
        yield ToDo("answer-for-bot", f"{_question(principal)} Until you answer, its pull requests need two approvers. Add {way}", tuple(commands))
