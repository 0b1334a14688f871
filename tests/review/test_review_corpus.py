"""On plans of the real providers, `plangate review` agrees with the guardrails, and its SARIF with the published schema."""

import json
import subprocess

import jsonschema
import pytest

from local import tools
from local.deploy import binary
from tests.corpus import rows
from tests.corpus.everyday import rows as everyday_rows
from tests.corpus.judge import plangate, write_case

# A run raises this by comparing with its last apply.
OF_HISTORY = "provider-role-unconfirmed"


def without_origins(projection):
    """Unlike a run and a review, `project` does not know that an unknown value comes from a `dynamic` block."""
    for resource in projection["resources"]:
        resource["attributes"] = {path: value for path, value in resource["attributes"].items() if not path.endswith(" (made from)")}
    return projection


# All plans take minutes with a debug build, so `make test` checks a sample.
@pytest.mark.parametrize("step", [20, pytest.param(1, marks=pytest.mark.deep)])
@pytest.mark.slow
def test_findings_and_redaction_equal_those_of_the_guardrails(step, tmp_path):
    for index, (case, plan) in enumerate(list((rows.recorded() | everyday_rows.recorded()).items())[::step]):
        file = str(write_case(tmp_path / str(index), case, plan))
        review, = plangate("review", file)["plans"]

        assert review["records"] == [finding for finding in plangate("guard", file)["findings"] if finding["reason"] != OF_HISTORY], case.name
        assert without_origins(review["projection"]) == without_origins(plangate("project", file, "--format", "2")), case.name


def test_sarif_is_valid_and_points_at_the_changed_block(tmp_path):
    (case, plan), = ((case, plan) for case, plan in rows.recorded().items() if case.what == "database on the internet" and case.label != "reverse")
    write_case(tmp_path, case, plan)
    (tmp_path / "without configuration.json").write_text(json.dumps(plan))
    (tmp_path / "empty.json").touch()
    sarif = json.loads(subprocess.run([binary("plangate", "dev"), "review", "--sarif", "."], cwd=tmp_path, capture_output=True, check=False).stdout)

    tools.install_descriptions()
    jsonschema.validate(sarif, json.loads((tools.DESCRIPTIONS / "sarif.json").read_text()), format_checker=jsonschema.FormatChecker())
    run, = sarif["runs"]
    located, bare = (result["locations"][0]["physicalLocation"] for result in run["results"])
    lines = (tmp_path / located["artifactLocation"]["uri"]).read_text().splitlines()
    assert "0.0.0.0/0" in "\n".join(lines[located["region"]["startLine"] - 1:]).partition("\n}")[0]
    assert bare["artifactLocation"]["uri"] == "without%20configuration.json"
    assert not run["invocations"][0]["executionSuccessful"]
