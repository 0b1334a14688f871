"""Writes docs/develop/conformance.md: python -m tests.conformance

The page contains the requirements of docs/develop/requirements.md, each with its code and its tests from tests/requirements.json.
"""

import json
import pathlib
import re
import textwrap
from typing import TypedDict

ROOT = pathlib.Path(__file__).resolve().parents[1]
PAGE = ROOT / "docs/develop/conformance.md"

INTRODUCTION = """\
# Conformance

<!-- `.venv/bin/python -m tests.conformance` writes this page from requirements.md and tests/requirements.json. -->

This page lists the code and the tests of each [requirement](requirements.md). `.ci/run all` runs these tests. Some requirements have
[deviations](requirements.md#deviations).

Another implementation can run the cases in [vectors](../../vectors/README.md).
"""


class Evidence(TypedDict):
    """Where a requirement is implemented, and which tests fail if the code violates it. The note is a remark for the page."""

    code: list[str]
    note: str
    tests: list[str]


def evidence() -> dict[str, Evidence]:
    """The evidence for each requirement."""
    found: dict[str, Evidence] = json.loads((ROOT / "tests/requirements.json").read_text())
    return found


def section(requirement: str, sentence: str, shown: Evidence) -> str:
    """The part of the page about one requirement."""
    text = f"{sentence} {shown['note']}".rstrip()
    code = "Code: " + ", ".join(f"`{path}`" for path in shown["code"])
    paragraphs = [textwrap.fill(paragraph, 160, break_long_words=False, break_on_hyphens=False) for paragraph in (text, code)]
    return "\n\n".join([f"### {requirement}", *paragraphs, "\n".join(f"- `{test}`" for test in shown["tests"])])


def render() -> str:
    """The text of the page."""
    requirements = (ROOT / "docs/develop/requirements.md").read_text().split("\n## Deviations\n")[0]
    unwrapped = re.sub(r"\n +", " ", requirements)
    shown = evidence()
    parts = [INTRODUCTION.rstrip()]
    for topic, requirement, sentence in re.findall(r"^## (.+)$|^- \*\*(R\d+)\*\* (.+)$", unwrapped, re.MULTILINE):
        parts.append(f"## {topic}" if topic else section(requirement, sentence, shown[requirement]))
    return "\n\n".join(parts) + "\n"


if __name__ == "__main__":
    PAGE.write_text(render())
