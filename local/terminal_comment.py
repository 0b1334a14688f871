"""Draws a pull request comment for a terminal, as far as GitHub shows it without a click."""

import re
import textwrap

WIDTH = 116


def without_folds(markdown: str) -> str:
    """The comment without its folds and its hidden marker."""
    visible = re.sub(r"(?s)<details.*?</details>|<!--.*?-->", "", markdown)
    return re.sub(r"\n{3,}", "\n\n", visible).strip()


def draw(title: str, markdown: str, has_color: bool) -> list[str]:
    """The lines of a frame around the comment, without its footer."""
    text = re.sub(r"\[([^\]]+)\]\([^)]+\)", r"\1", without_folds(markdown))
    text = re.sub(r"(?m)^(<sub>|```|\|---).*\n?", "", text)
    text = re.sub(r"(?m)^#+ (.*)", r"**\1**", text)
    text = re.sub(r"\\(.)|`", lambda found: found[1] or "", text)

    bold = "\x1b[1m\\1\x1b[0m" if has_color else r"\1"
    lines = [re.sub(r"\*\*(.+?)\*\*", bold, line.rstrip()) for line in text.strip().splitlines()]
    return frame(title, lines)


def frame(title: str, lines: list[str]) -> list[str]:
    """Leaves out empty lines. It is open on the right, because terminals disagree about the width of an emoji."""
    wrapped = [part for line in lines for part in textwrap.wrap(line, WIDTH, subsequent_indent="   ")]
    return [f"┌─ {title}", *(f"│ {line}" for line in wrapped), "└─"]
