"""Pipelines accept findings by their ids, so no change of wording may move one. Headlines fit without being cut."""

import json
import os
import pathlib
import re
import subprocess

import pytest

from local.deploy import binary
from tests.corpus.merges import cases as merges
from tests.corpus.outages import rows as outages

# Written by release 0.7. After a check has been corrected, PLANGATE_RECORD=1 writes it again.
IDS = pathlib.Path(__file__).with_name("finding_ids.txt")
pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("corpus-findings")]


def reviewed(command):
    plans = {merge.name: plan for merge, plan in merges.recorded().items()}
    plans |= {case["name"]: plan for half in outages.HALVES for case, plan in outages.recorded(half)}
    outputs = {name: subprocess.run([*command, "-", "--json"], input=json.dumps(plan), capture_output=True, text=True) for name, plan in plans.items()}
    return {name: json.loads(done.stdout)["plans"][0]["findings"] for name, done in outputs.items()}


def ids_of(findings):
    return "".join(f"{name}: {' '.join(sorted(one['id'] for one in own))}\n" for name, own in sorted(findings.items()) if own)


@pytest.fixture(scope="module")
def findings():
    return reviewed([binary("plangate", "dev"), "review"])


def test_each_finding_keeps_its_id(findings):
    if os.environ.get("PLANGATE_RECORD"):
        IDS.write_text(ids_of(findings))
    assert ids_of(findings) == IDS.read_text()


def test_a_headline_is_whole_and_has_80_characters_beside_one_name(findings):
    headlines = [one["headline"] for own in findings.values() for one in own]
    assert len(headlines) > 200
    assert [text for text in headlines if text.endswith("…") or len(text) - max(map(len, re.findall("`[^`]*`", text)), default=0) > 80] == []
