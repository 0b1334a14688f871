"""The crates of the core keep their order."""

import json
import pathlib
import subprocess

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[1]
# Each may import those before it.
CORE = ["base", "plan", "guardrails", "records", "overview"]


@pytest.fixture(scope="module")
def imports():
    """The crates of plangate that each crate imports, also for its tests."""
    listed = subprocess.run(["cargo", "metadata", "--no-deps", "--offline", "--format-version", "1"], cwd=ROOT, capture_output=True, check=True)
    return {
        package["name"].removeprefix("plangate-"): {each["name"].removeprefix("plangate-") for each in package["dependencies"] if "path" in each}
        for package in json.loads(listed.stdout)["packages"]}


@pytest.mark.parametrize("crate", CORE)
def test_a_crate_of_the_core_imports_only_those_below_it(imports, crate):
    assert imports[crate] <= {*CORE[:CORE.index(crate)], "features", "test-inputs"}


def test_the_guardrails_cannot_import_the_reviewer(imports):
    reached, waiting = set(), ["guardrails"]
    while waiting:
        new = imports[waiting.pop()] - reached
        reached |= new
        waiting += new
    assert (ROOT / "shared/records/src/review.rs").is_file()
    assert "plan" in reached and not reached & {"records", "reviewer"}
