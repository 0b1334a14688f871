"""A gate on high passes the ordinary merges of real teams, and stops the grave ones for a reason. Failures name no merge, since one half is held out."""

import json
import pathlib
import subprocess

import pytest
import yaml

from local.deploy import binary
from tests.corpus.merges import table
from tests.corpus.merges.cases import HALVES, Merge, recorded
from tests.lookups.account import SECTION, answered

pytestmark = pytest.mark.slow

Results = dict[Merge, table.Result]


@pytest.fixture(scope="module", params=HALVES)
def results(request: pytest.FixtureRequest) -> Results:
    return table.results(request.param)


@pytest.mark.xfail(strict=True, reason="a replaced instance or service is high or critical, although its owner may know it to be harmless")
def test_nine_of_ten_ordinary_merges_pass(results: Results) -> None:
    passes = [result.passes for merge, result in results.items() if merge.label == "ordinary"]
    if not passes or 10 * sum(passes) < 9 * len(passes):
        pytest.fail(f"{sum(passes)} of {len(passes)} ordinary merges pass", pytrace=False)


def test_as_many_ordinary_merges_pass_as_the_manual_says(results: Results) -> None:
    passes = [result.passes for merge, result in results.items() if merge.label == "ordinary"]
    assert (sum(passes), len(passes)) in {(19, 23), (11, 18)}, "update docs/reference/accuracy.md"


def test_each_grave_merge_has_a_high_or_critical_finding(results: Results) -> None:
    found = [result.is_high for merge, result in results.items() if merge.label == "grave"]
    if not found or not all(found):
        pytest.fail(f"{sum(found)} of {len(found)} grave merges have a high or critical finding", pytrace=False)


def test_lookups_add_no_finding_if_the_account_has_what_the_merges_name() -> None:
    outside = yaml.safe_load(pathlib.Path(__file__).with_name("account.yaml").read_text())
    everywhere = [entry | {"region": region} for entry in outside for region in ("eu-central-1", "eu-west-1", "eu-west-2", "us-east-1", "us-west-2")]

    def records(plan: dict[str, object]) -> object:
        done = subprocess.run([binary("plangate", "dev"), "review", "-", "--json"], input=json.dumps(plan), capture_output=True, text=True)
        return json.loads(done.stdout)["plans"][0]["records"]

    plans = [plan for plan in (answered(plan, everywhere) for plan in recorded().values()) if plan[SECTION]]
    assert len(plans) > 20
    assert sum(records(plan) != records(plan | {SECTION: {}}) for plan in plans) == 0
    assert any(records(answered(plan, [])) != records(plan) for plan in plans)
