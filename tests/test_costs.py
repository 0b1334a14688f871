"""docs/operate/costs.md has the monthly costs that `make bench-run` prints, as far as they do not depend on its measurements."""

import json
import re

import pytest

from deploy import costs
from local.stack import ROOT
from tests.bench import month

PRICES = {name: told["dollars"] for name, told in json.loads((ROOT / "tests/bench/prices.json").read_text())["prices"].items()}


def documented(column: int) -> dict[str, float]:
    table = re.search(r"^\| a month .+\n\|[-|]+\n((?:\|.+\n)+)", (ROOT / "docs/operate/costs.md").read_text(), re.M)
    assert table
    return {part.strip("*"): float(row[column].strip("*")) for part, *row in re.findall(r"^\| (.+?) \| (\S+) \| (\S+) \| (\S+) \|$", table[1], re.M)}


@pytest.mark.parametrize(("column", "workspaces"), [(0, 1), (1, 10), (2, 100)])
def test_the_page_has_the_costs_of_a_month(column: int, workspaces: int) -> None:
    found, calculated = documented(column), month.parts(workspaces, 0, 0, PRICES)
    for part in ("keys", "alarms", "metrics", "schedules", *(("metrics of runs", "backfill of the audit") if column else ())):
        # One more metric or alarm does not outdate the page.
        assert found[part] == pytest.approx(calculated[part], rel=0.05, abs=0.01), part
    assert found.pop("all") == pytest.approx(sum(found.values()), abs=0.5)


def test_the_readme_and_the_installer_agree_with_the_page() -> None:
    quoted = re.search(r"about (\d+) dollars a month idle, and about (\d+) with", (ROOT / "README.md").read_text())
    assert quoted and [float(each) for each in quoted.groups()] == [documented(column)["all"] for column in (0, 1)]
    assert [PRICES[f"{name}_month"] for name in ("key", "alarm", "metric")] == [costs.KEY, costs.ALARM, costs.METRIC]
