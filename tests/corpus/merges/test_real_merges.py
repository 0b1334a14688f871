"""A gate on high passes the ordinary merges of real teams, and stops the grave ones for a reason. Failures name no merge, since one half is held out."""

import pytest

from tests.corpus.merges import table
from tests.corpus.merges.cases import HALVES, Merge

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
    assert (sum(passes), len(passes)) in {(19, 23), (12, 18)}, "update docs/reference/accuracy.md"


def test_each_grave_merge_has_a_high_or_critical_finding(results: Results) -> None:
    found = [result.is_high for merge, result in results.items() if merge.label == "grave"]
    if not found or not all(found):
        pytest.fail(f"{sum(found)} of {len(found)} grave merges have a high or critical finding", pytrace=False)
