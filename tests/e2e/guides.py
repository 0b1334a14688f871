"""The blocks of code in a guide, for tests that play it."""

import dataclasses
import re
import shlex
import textwrap

from local.stack import ROOT


@dataclasses.dataclass
class Block:
    language: str
    text: str

    def commands(self) -> list[list[str]]:
        """The words of each command of a shell block."""
        lines = [shlex.split(line, comments=True) for line in self.text.replace("\\\n", "").splitlines()]
        return [words for words in lines if words]


def sections(*guides: str) -> dict[str, list[Block]]:
    """The fenced blocks of some guides, by the heading above them."""
    found = {}
    for section in (part for guide in guides for part in (ROOT / "docs/guides" / guide).read_text().split("\n## ")[1:]):
        blocks = re.findall(r"^ *```(\w+)\n(.*?)^ *```", section, re.S | re.M)
        found[section.splitlines()[0]] = [Block(language, textwrap.dedent(text)) for language, text in blocks]
    return found
