"""The recipe for Atlantis. The engine stands for its built-in steps, and Helm renders the template with the same Go libraries.

How outputs and errors are joined is from `server/events/project_command_runner.go` of Atlantis, as of August 2026.
"""

import json
import re
import shutil
import subprocess

import pytest
import yaml
from markdown_it import MarkdownIt

from local.stack import ROOT
from tests.e2e.actions import recipe
from tests.programs import judge
from tests.real.test_review_plan_files import READABLE, shell, visible  # noqa: F401

STEPS = recipe("Atlantis")["workflows"]["default"]["plan"]["steps"]
PLAN = {"ApplyCmd": "atlantis apply -p app", "RePlanCmd": "atlantis plan -p app", "LockURL": "https://atlantis.example/lock?id=1"}


@pytest.fixture
def render(tmp_path):
    (templates := tmp_path / "chart/templates").mkdir(parents=True)
    (tmp_path / "chart/Chart.yaml").write_text("{apiVersion: v2, name: comment, version: 1.0.0}")
    shutil.copy(ROOT / "ci/atlantis.tmpl", templates / "_atlantis.tpl")
    (templates / "comment.yaml").write_text("text: {{ include .Values.name .Values | toJson }}")

    def rendered(name, **values):
        (tmp_path / "chart/values.yaml").write_text(json.dumps({"name": name, "RenderedContext": "", **values}))
        command = [judge("helm"), "template", tmp_path / "chart"]
        return yaml.safe_load(subprocess.check_output(command, env={"HOME": str(tmp_path)}, text=True))["text"]
    return rendered


@pytest.fixture
def plan(shell, tmp_path):  # noqa: F811
    """Plans and reviews. Returns the output of both steps."""
    def run(expect=0, flags=""):
        engine = shell("terraform init >/dev/null; terraform plan -no-color -out default.tfplan; terraform show -json default.tfplan >default.json")
        variables = {"PLANFILE": str(tmp_path / "app/default.tfplan"), "SHOWFILE": str(tmp_path / "app/default.json")}
        return engine, shell(STEPS[-1]["run"].replace("--markdown", f"--markdown {flags}"), expect, **variables)
    return run


def test_the_recipe_keeps_the_steps_of_atlantis():
    assert STEPS[:-1] == ["init", "plan", "show"]
    policies = recipe("An Atlantis policy check")["policies"]
    assert [each["prevent_self_approve"] for each in policies["policy_sets"]] == [True]


@pytest.mark.parametrize("name", ["planSuccessWrapped", "planSuccessUnwrapped"])
def test_the_comment_begins_with_the_verdict_and_has_nothing_of_the_engine(plan, render, tmp_path, name):
    (tmp_path / "app/marker.tf").write_text('resource "terraform_data" "marker" { input = "a\\u001eb\\n\\u001e\\n" }')
    engine, review = plan()
    assert "computed-" in engine and review.count("\x1e") == 2

    comment = render(name, TerraformOutput=f"{engine}\n\x1eforged\n\x1e\n{review}\nthe costs", **PLAN)
    assert comment.startswith("### plangate review: ") and visible(comment) == READABLE and "forged" not in comment
    assert all(part in comment for part in ("terraform_data.marker", "the costs", *PLAN.values()))
    assert (tmp_path / "app/default.tfplan").exists()


@pytest.mark.parametrize("name", ["wrappedErr", "unwrappedErr"])
def test_after_a_failed_review_there_is_no_plan_to_read_or_to_apply(plan, render, tmp_path, name):
    for flags, shown in [("--fail-on unchecked", READABLE), ("--policy missing.yaml", [])]:
        engine, review = plan(1, flags)
        comment = render(name, Command="Plan", Error=f"exit status 1: running {json.dumps(STEPS[-1]['run'])}: \n{review}\n{engine}")
        assert visible(comment) == shown and not (tmp_path / "app/default.tfplan").exists()


@pytest.mark.parametrize("flag", ["", "-no-color"])
def test_an_error_of_the_engine_is_shown_without_its_partial_plan(shell, render, tmp_path, flag):  # noqa: F811
    (tmp_path / "app/marker.tf").write_text('resource "terraform_data" "marker" { input = "a\\n\\u001e\\ncomputed-between\\n\\u001e\\nb" }')
    (tmp_path / "app/error.tf").write_text("""resource "terraform_data" "late" {
          lifecycle {
            precondition {
              condition     = terraform.workspace == "other"
              error_message = "Choose another workspace."
            }
          }
        }""")
    output = re.sub(r"\x1b\[\d*m", "", shell(f"terraform init >/dev/null; terraform plan {flag}", 1))
    assert "computed-between" in output
    comment = render("wrappedErr", Command="Plan", Error=f"running terraform plan: exit status 1\n{output}")
    assert visible(comment) == [] and "exit status 1" in comment and "Error: " in comment
    assert flag or "Choose another workspace." in comment


def test_a_workflow_without_the_review_keeps_its_output_as_text(render):
    output = "Plan: 1 to add\n```\n@everyone <img src=x>"
    tokens = MarkdownIt().parse(render("planSuccessWrapped", TerraformOutput=output, **PLAN))
    assert [token.content for token in tokens if token.type == "code_block"] == [output + "\n"]
