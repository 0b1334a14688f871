"""`plangate docs` prints each page and section that a message names."""

import json
import subprocess

import pytest

from local.generate.__main__ import PROGRAM
from tests.test_manual import ROOT, anchor_of


def printed(cited):
    """The text, and what the program has said about it."""
    done = subprocess.run([PROGRAM, "docs", cited, "--json"], capture_output=True, text=True)
    return json.loads(done.stdout).get("text", ""), done.stderr


def is_section(place):
    """Whether a place is a part of a page. The anchor of the title stands for the whole page."""
    page, _, anchor = place.partition("#")
    return bool(anchor) and anchor != anchor_of((ROOT / page).read_text().splitlines()[0].removeprefix("# "))


@pytest.mark.slow
def test_each_citation_gives_its_page_or_section():
    command = ["git", "grep", "-hoIP", r"(?<![\w/.-])docs/[a-z/-]+\.md(#[\w-]+)?", "--", ":!tests/upgrade/fixtures"]
    cited = set(subprocess.check_output(command, cwd=ROOT, text=True).split())
    answers = {each: printed(each) for each in cited}
    sections = {each for each in cited if is_section(each)}
    assert [each for each, (text, said) in answers.items() if not text.startswith("##" if each in sections else "# ") or "no section" in said] == []
