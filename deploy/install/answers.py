"""Asks at the terminal, and keeps the answers, so that they are the defaults after an interruption."""

import json
import pathlib
import re
from collections.abc import Callable

from .. import citations
from ..account import say

# For a question that can stay open. Enter alone would take the earlier answer.
NONE = ("n", "no", "none")
# The signature of `Answers.ask`.
Ask = Callable[..., str]


class Answers:
    """The answers by question, in a file beside the settings."""

    def __init__(self, settings: pathlib.Path) -> None:
        self.path = settings.with_name(f"{settings.name}.answers")
        try:
            self.earlier: dict[str, str] = json.loads(self.path.read_text())
        except (FileNotFoundError, ValueError):
            self.earlier = {}
        # A question comes again because its answer was refused, so that is no default then.
        self.defaults = dict(self.earlier)

    def ask(self, question: str, pattern: str, form: str, default: str = "") -> str:
        """Asks until the answer fits, as it is or in lower case."""
        default = self.defaults.pop(question, default)
        prompt = f"{question} [{default}]: " if default else f"{question}: "
        while True:
            answer = " ".join(input(prompt).split()) or default
            if answer.lower() in NONE and re.fullmatch(pattern, ""):
                answer = ""
            for spelling in (answer, answer.lower()):
                if re.fullmatch(pattern, spelling):
                    self.earlier[question] = spelling
                    self.path.write_text(json.dumps(self.earlier))
                    citations.forget()
                    return spelling
            say(f"  {form}")

    def forget(self) -> None:
        """For when the settings have them."""
        self.path.unlink(missing_ok=True)
