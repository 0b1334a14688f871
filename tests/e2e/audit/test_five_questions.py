"""A day with an accepted risk and a control that was off for one run. The evidence and the manual's queries, which need no plangate, both show them."""

import json
import re
import types

import pytest

from auditor import Auditor
from gate import gate_of_its_own
from local.stack import ROOT
from test_quarter import past_second, shell

pytestmark = pytest.mark.xdist_group("five-questions")  # it is played once
REASON = "<b>the sale has ended</b>"
SECTION = (ROOT / "docs/reference/audit-queries.md").read_text().split("\n## Audit without plangate\n")[1].split("\n## ")[0]
DOWNLOAD, *QUESTIONS = re.findall(r"```sh\n(.*?)```", SECTION, re.S)


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("five-questions") as world:
        yield world
        world.scan_for_secrets()


@pytest.fixture(scope="module")
def day(world, tmp_path_factory):
    shop = world.workspace(tmp_path_factory.mktemp("day") / "shop", grants={"alice": ("read", "propose", "approve", "destroy"), "bob": ("read", "approve")})
    shop.change(distinct_approver=False)
    own = shop.waiting()
    own.approve(by="alice")
    own.ended_well("applied")
    shop.change(distinct_approver=True)
    past_second()

    risky = shop.propose("--destroy").wait("awaiting_approval")
    world.person("bob").cli("approve", risky.id, "--yes", "--reason", REASON)
    risky.ended_well("applied")
    auditor = Auditor(world)
    auditor.archived()
    return types.SimpleNamespace(shop=shop, own=own, risky=risky, auditor=auditor)


def answers(day, folder, questions, download=DOWNLOAD, first_day="2020-01-01"):
    script = f"cd {folder}\n{download}" + "echo ---\n".join(questions)
    output = shell(day.auditor, script, GATE=day.shop.world.outputs["Table"], FROM=first_day, TO="2999-12-31")
    return [[line.split("\t") for line in part.splitlines()] for part in output.split("---\n")]


def test_the_queries_answer_each_question(day, tmp_path):
    own, risky = f"run/{day.own.id}", f"run/{day.risky.id}"
    changes, approvals, grants, risks, controls = answers(day, tmp_path, QUESTIONS)
    assert [row[1:] for row in changes] == [[own, "applied"], [risky, "applied"]]
    assert [row[:3] for row in approvals] == [[own, "alice", "alice"], [risky, "alice", "bob"]]
    assert all(decided <= applied for *_, decided, applied in approvals)
    assert {json.loads(row[3])["person"] for row in grants} == {"alice", "bob"}
    assert {(row[0], row[-1]) for row in risks} == {(risky, f"bob: {REASON}")} and any("destroy-requested" in row[2] for row in risks)
    assert [json.loads(row[3])["distinct_approver"] for row in controls if row[2] == day.shop.id] == [True, False, True]


def test_a_later_period_has_only_what_still_holds(day, tmp_path):
    changes, approvals, grants, risks, controls = answers(day, tmp_path, QUESTIONS, first_day="2999-01-01")
    assert changes == approvals == risks == [] and len(grants) == 2
    assert [json.loads(row[3])["distinct_approver"] for row in controls if row[2] == day.shop.id] == [True]


def test_the_first_answer_notices_a_changed_event(day, tmp_path):
    download = DOWNLOAD.replace("\n", f"\nsed -i s/alice/carol/ archive/run/*/{day.own.id}/0000000001.json\n", 1)
    assert [f"broken: run/{day.own.id} 2"] in answers(day, tmp_path, QUESTIONS[:1], download)[0]


def test_the_evidence_has_the_headlines_and_the_events_have_none(day, tmp_path):
    day.auditor.cli("evidence", tmp_path / "day", "--sample", 1, "--seed", "a")
    exceptions = day.auditor.cli("report", tmp_path / "day", offline=True).json["exceptions"]
    assert [(each["kind"], each.get("run") or each["runs"]) for each in exceptions] == [
        ("accepted-findings", day.risky.id), ("self-approval", day.own.id), ("relaxed-control", [day.own.id])]

    judgement = json.loads((tmp_path / f"day/projections/{day.shop.id}/{day.risky.id}.judgement.json").read_text())
    headline = max(judgement["effects"][0]["headline"].split("`"), key=len)
    assert headline in (tmp_path / "day/index.html").read_text()
    assert not any(headline.encode() in event for *_, event in day.auditor.events())
