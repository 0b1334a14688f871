"""docs/operate/costs.md has the monthly costs that `make bench-run` prints, as far as they do not depend on its measurements."""

import json
import re

import pytest

from local.stack import ROOT
from tests.bench import month


@pytest.mark.parametrize(("column", "workspaces"), [(0, 10), (1, 100)])
def test_the_page_has_the_costs_of_a_month(column: int, workspaces: int) -> None:
    prices = {name: told["dollars"] for name, told in json.loads((ROOT / "tests/bench/prices.json").read_text())["prices"].items()}
    page = (ROOT / "docs/operate/costs.md").read_text()
    table = re.search(r"^\| a month, .+\n\|[-|]+\n((?:\|.+\n)+)", page, re.M)
    assert table
    costs = {part.strip("*"): float(row[column].strip("*")) for part, *row in re.findall(r"^\| (.+?) \| (\S+) \| (\S+) \|$", table[1], re.M)}
    calculated = month.parts(workspaces, 0, 0, prices)
    for part in ("keys", "alarms", "metrics, at most", "schedules"):
        # One more metric or alarm does not outdate the page.
        assert costs[part] == pytest.approx(calculated[part], rel=0.05, abs=0.01), part
    assert costs.pop("all") == pytest.approx(sum(costs.values()), abs=0.5)
