"""The inputs that a page shows, for tests that use them, and excerpts of long output."""

import re
import textwrap

from local.generate.examples import PLACE
from local.stack import ROOT


def blocks(page: str, language: str) -> list[str]:
    """The blocks of a language that are written by hand in a page below docs."""
    text = PLACE.sub("", (ROOT / "docs" / page).read_text())
    return [textwrap.dedent(block) for block in re.findall(rf"^ *```{language}\n(.*?)^ *```", text, re.S | re.M)]


def excerpt(transcript: str, *patterns: str) -> str:
    """The command, and the lines of its output that begin with a pattern. `…` stands for the others."""
    command, *lines = [line for line in transcript.splitlines() if line]
    assert all(any(re.match(pattern, line) for line in lines) for pattern in patterns), transcript
    kept = "".join(f"{line}\n" if any(re.match(pattern, line) for pattern in patterns) else "…\n" for line in lines)
    return f"{command}\n" + re.sub("(…\n)+", "…\n", kept)
