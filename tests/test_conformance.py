"""The ledger in tests/requirements.json: every requirement has its row, and what a row names exists. docs/develop/conformance.md is made from it."""

import pathlib
import re

from tests import conformance

ROOT = pathlib.Path(__file__).parents[1]
ROWS = conformance.evidence()


def test_every_requirement_has_its_row():
    assert list(ROWS) == [f"R{number}" for number in range(1, 57)]


def test_every_place_exists():
    for number, row in ROWS.items():
        assert row["code"], f"{number} says nowhere where it lives"
        for path in row["code"]:
            assert (ROOT / path).is_file(), f"{number} names {path}"


def test_every_test_exists():
    for number, row in ROWS.items():
        assert row["tests"], f"{number} has no test"
        for name in row["tests"]:
            path, _, test = name.partition("::")
            text = (ROOT / path).read_text()
            assert re.search(rf"^\s*(?:async )?(?:fn|def) {test}\(", text, re.M), f"{number} names {name}"


def test_the_page_has_every_requirement_and_is_up_to_date():
    page = conformance.render()
    assert re.findall(r"^### (R\d+)$", page, re.M) == list(ROWS)
    assert conformance.PAGE.read_text() == page, "run `.venv/bin/python -m tests.conformance`"


def test_a_requirement_of_several_lines_is_quoted_to_its_end():
    rules = re.findall(r"^- \*\*R\d+\*\* (.+?)(?=\n\S|\n\n)", (ROOT / "docs/develop/requirements.md").read_text(), re.M | re.S)
    page = " ".join(conformance.render().split())
    assert len(rules) == len(ROWS) and [rule for rule in rules if " ".join(rule.split()) not in page] == []


def test_the_allow_list_has_every_section_that_the_parser_reads():
    table = (ROOT / "docs/develop/requirements.md").read_text().partition("## The allow-list")[2].partition("\n## ")[0]
    source = "".join(path.read_text() for path in (ROOT / "shared/core/plan/src").rglob("*.rs"))
    top_level = (ROOT / "shared/core/plan/src/document.rs").read_text().partition("#[cfg(test)]\nmod tests {")[0]
    additions = re.search(r"const ADDITIONS[^=]*=\s*\[(.*?)\]", source, re.S)[1]
    read = {*re.findall(r'_SECTION: &str = "(\w+)"', source), *re.findall(r'^ +"(\w+)" =>', top_level, re.M), *re.findall(r'"(\w+)"', additions)}
    assert {"plangate_plan", "prior_state", "resource_drift"} <= read
    assert [name for name in sorted(read) if not re.search(rf"`{name}[`\[]", table)] == []
