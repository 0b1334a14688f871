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


def sections(guide: str, within: str | None = None) -> dict[str, list[Block]]:
    """The fenced blocks of a guide or of one of its sections, by the heading above them."""
    found, text = {}, (ROOT / "docs/guides" / guide).read_text()
    parts = text.split(f"\n## {within}\n")[1].split("\n## ")[0].split("\n### ") if within else text.split("\n## ")
    for section in parts[1:]:
        blocks = re.findall(r"^ *```(\w+)\n(.*?)^ *```", section, re.S | re.M)
        found[section.splitlines()[0]] = [Block(language, textwrap.dedent(text)) for language, text in blocks]
    return found
