"""What is left to do after the installer has run."""

import dataclasses
import os
import pathlib
import shlex

# For people. `--json` has all of them.
MAX_SHOWN_COMMANDS = 10


@dataclasses.dataclass(frozen=True)
class ToDo:
    """One thing, with the commands that do it. Scripts rely on `code`."""

    code: str
    text: str
    commands: tuple[str, ...] = ()


def with_settings(command: str, path: pathlib.Path, *arguments: str) -> str:
    """A command that reads the settings at `path`, for the working directory."""
    shown = os.path.relpath(path)
    return " ".join([command, *map(shlex.quote, [*(["--settings", shown] if shown != "deploy.json" else []), *arguments])])


def show(items: list[ToDo]) -> list[str]:
    """The numbered list."""
    lines = ["", "Left to do:"] if items else []
    for number, item in enumerate(items, 1):
        lines.append(f"{number:>3}. {item.text}{':' if item.commands else '.'}")
        lines += [f"     {command}" for command in item.commands[:MAX_SHOWN_COMMANDS]]
        if len(item.commands) > MAX_SHOWN_COMMANDS:
            lines.append(f"     and {len(item.commands) - MAX_SHOWN_COMMANDS} more, which --json lists")
    return lines
