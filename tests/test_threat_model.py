"""docs/operate/threat-model.md and tests/attacks.md: every row says how an attack ends, and each test that tests/attacks.json names for it exists."""

import json
import pathlib
import re

ROOT = pathlib.Path(__file__).parents[1]
MODEL = (ROOT / "docs/operate/threat-model.md").read_text()
ATTACKS = (ROOT / "tests/attacks.md").read_text()
SHOWN = json.loads((ROOT / "tests/attacks.json").read_text())
NAMED = [name for attacks in SHOWN.values() for tests in attacks.values() for name in tests]


def test_every_attack_has_its_end_and_a_test_that_shows_it():
    sections = re.findall(r"^### (A compromised control plane)$(.*?)(?=^##)", MODEL, re.M | re.S)
    sections += re.findall(r"^## (.+?)$(.*?)(?=^##|\Z)", ATTACKS, re.M | re.S)
    assert len(sections) == 18
    rows = {title: re.findall(r"^\| (?!attack |an attacker has )([^|]+)(?: \| [^|]+)+ \|$", section, re.M) for title, section in sections}
    assert rows == {title: list(attacks) for title, attacks in SHOWN.items()}, "a row lacks a test, or a test its row"
    assert all(tests for attacks in SHOWN.values() for tests in attacks.values())
    lines = [line for _, section in sections for line in section.splitlines() if line.startswith("| ") and not line.startswith(("| attack ", "| an attacker has "))]
    assert len(lines) == sum(map(len, rows.values())), "a row has no end"


def test_every_named_test_exists():
    assert len(NAMED) > 100
    for name in NAMED:
        path, _, test = name.partition("::")
        text = (ROOT / path).read_text()
        assert re.search(rf"^\s*(?:async )?(?:fn|def) {test}\(", text, re.M), f"the threat model names {name}"
