"""The one line that each step of the installer prints."""

import time

from .. import citations
from ..account import say


def step(title: str) -> None:
    """Says what begins now."""
    citations.forget()
    say(f"== {time.strftime('%H:%M')} {title}")


def some_of(names: list[str], limit: int = 8) -> str:
    """The first names, and how many more there are."""
    return ", ".join(names[:limit]) + (f" and {len(names) - limit} more" if len(names) > limit else "")
