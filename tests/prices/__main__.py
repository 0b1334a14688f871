"""`make test-prices`: compares plangate's estimates with Infracost's. docs/develop/testing.md#cost-estimates describes the data."""

import collections
import csv
import json
import pathlib
import subprocess
import sys
import tempfile
from typing import Any

from tests.prices import labels

REGION = "us-east-1"
MIN_PRICED, MIN_CLOSE, TOLERANCE = 0.90, 0.95, 0.02
NO_PRICE = "the price file lacks `"


def rows(path: pathlib.Path) -> list[dict[str, str]]:
    """The rows of a CSV file."""
    with path.open(newline="") as file:
        return list(csv.DictReader(file))


def expected_amounts(data: pathlib.Path) -> dict[str, float]:
    """Infracost's fixed monthly cost of each resource for which it was told nothing beyond the configuration."""
    amounts: dict[str, float] = collections.defaultdict(float)
    for row in rows(data / "estimates.csv"):
        if row["has_usage_entry"] == "0" and row["depends_on_use"] == "0" and row["usd_a_month"]:
            usd = float(row["usd_a_month"])
            # plangate says that it leaves extended support out. That of EKS replaces the usual price, and costs six times as much.
            amounts[row["address"]] += usd / 6 if "(extended support)" in row["component"] else 0 if "Extended support" in row["component"] else usd
    return amounts


def estimated_items(data: pathlib.Path, program: str) -> dict[str, dict[str, Any]]:
    """The items of `plangate review`, by address."""
    # Infracost counts the volumes of MSK brokers as usage, so they are left out on both sides.
    prices = labels.FROM_README | {"msk-storage": "0"}
    for row in rows(data / "prices.csv"):
        if row["region"] == REGION and (key := labels.key_of(row["file"], row["label"])):
            prices[key] = row["usd"]

    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump({"schema": "plangate.prices.v1", "downloaded_at": "2025-06-01T00:00:00Z", "regions": {REGION: prices}}, file)
        file.flush()
        done = subprocess.run([program, "review", "--json", "--prices", file.name, data / "plan.json"], stdout=subprocess.PIPE, check=False)
    return {item["address"]: item for item in json.loads(done.stdout)["plans"][0]["cost"]["items"]}


def main(data: pathlib.Path, program: str) -> bool:
    """Prints each difference, and returns whether the targets are met."""
    expected, items = expected_amounts(data), estimated_items(data, program)
    results: collections.Counter[str] = collections.Counter()
    for address, theirs in expected.items():
        item = items.get(address, {})
        ours, gap = item.get("monthly_usd") or 0, item.get("not_priced")
        if gap:
            result = "no price in the data" if gap.startswith(NO_PRICE) else "not priced"
        else:
            result = "close" if abs(ours - theirs) <= TOLERANCE * theirs else "different"
        results[result] += 1
        if result != "close":
            print(f"{result}: {address}: Infracost {theirs:.2f}, plangate {gap or f'{ours:.2f}'}")

    priced = results["close"] + results["different"]
    comparable = priced + results["not priced"]
    print(f"\n{len(expected)} resources, of which the data has the prices of {comparable}")
    print(f"priced: {priced} ({priced / comparable:.1%}; the target is {MIN_PRICED:.0%})")
    print(f"within {TOLERANCE:.0%}: {results['close']} ({results['close'] / priced:.1%}; the target is {MIN_CLOSE:.0%})")
    return priced >= MIN_PRICED * comparable and results["close"] >= MIN_CLOSE * priced


if __name__ == "__main__":
    sys.exit(0 if main(pathlib.Path(sys.argv[1]), sys.argv[2]) else 1)
