"""The guide's workflows for GitHub and its policy check for Atlantis, with OpenTofu, Terraform and Terragrunt."""

import json
import os
import re
import shutil
import subprocess
import sys

import pytest
import yaml

from ci.install import write_program
from tests.e2e.actions import ROOT, Runner, expand, recipe, recipes
from tests.e2e.pipelines import Forge
from tests.programs import review_binary

SECRET = "planted-walnut-kettle"
KEY = "0123456789abcdef" * 4
MODULE = """
variable "token" { sensitive = true }
variable "env" { default = "dev" }
variable "nodes" { default = 2 }
variable "broken" { default = "" }

resource "random_string" "old" {
  length = 4
  number = false
}
resource "terraform_data" "size" {
  input = var.env == var.broken ? tonumber(upper(nonsensitive(var.token))) : var.nodes
}
check "capacity" {
  assert {
    condition     = var.nodes >= 3
    error_message = "Production needs at least three nodes, not ${var.nodes}."
  }
}
check "token" {
  assert {
    condition     = var.nodes >= 3
    error_message = "It starts with ${nonsensitive(upper(substr(var.token, 0, 14)))}."
  }
}
"""


@pytest.fixture
def forge():
    with Forge("") as fake:
        yield fake


@pytest.fixture(params=["ENGINE", "TERRAFORM"])
def new_runner(request, tmp_path, forge):
    """The recipes say `tofu`, which is each engine in turn."""
    mirror = os.environ.get("PLANGATE_PROVIDER_MIRROR") or pytest.skip("PLANGATE_PROVIDER_MIRROR is not set: use `make test-real`")
    write_program(tmp_path / "bin/plangate-review", review_binary())
    for name, variable in [("tofu", request.param), ("terragrunt", "TERRAGRUNT")]:
        (tmp_path / "bin" / name).symlink_to(os.environ[f"PLANGATE_{variable}"])
    (tmp_path / "repo").mkdir()
    (tmp_path / "repo/review-policy.yaml").write_text(recipes("Apply routine plans without waiting")[0])
    environment = {"PATH": f"{tmp_path}/bin:{os.path.dirname(sys.executable)}:{os.defpath}", "HOME": str(tmp_path), "TG_TF_PATH": "tofu",
                   "CHECKPOINT_DISABLE": "1", "TF_VAR_token": SECRET, "TF_CLI_ARGS_init": f"-plugin-dir={mirror}"}
    return lambda **variables: Runner(tmp_path / "repo", forge, environment | variables, tmp_path / "store")


def shell(runner, script):
    return subprocess.run(["sh", "-ec", script], cwd=runner.workspace, env=runner.environment, capture_output=True, text=True, check=False)


def has_secret(text):
    return SECRET[:14] in text.lower()


def test_three_environments_of_which_one_fails_keep_three_right_comments(new_runner, forge, tmp_path):
    (tmp_path / "repo/main.tf").write_text(MODULE)
    job = recipe("GitHub Actions")["jobs"]["review"]

    for forge.head, broken in [("a" * 40, "staging"), ("b" * 40, "prod")]:
        for env, nodes in [("dev", "3"), ("staging", "2"), ("prod", "1")]:
            runner = new_runner(TF_VAR_env=env, TF_VAR_nodes=nodes, TF_VAR_broken=broken)
            assert runner.job(job, {"matrix": {"env": env}}).code == (env == broken), runner.log
            assert not has_secret(runner.log + runner.summary.read_text())
            assert env != broken or has_secret((runner.workspace / "plan.log").read_text())

            comment, = (one["body"] for one in forge.comments if f"`env={env}`" in one["body"])
            assert forge.head[:12] in comment and not has_secret(comment)
            assert ("planning failed" in comment, "2 to add" in comment) == (env == broken, env != broken)
            assert ("main.tf:12" in comment) == (env == broken)
            assert re.search(r"Deprecated.*main\.tf:9", comment, re.IGNORECASE)
            assert (f"three nodes, not {nodes}." in comment) == (env not in ("dev", broken))
        assert len(forge.comments) == 3


def test_a_plan_takes_no_lock_and_is_read_once_and_a_leg_without_changes_only_updates_its_comment(new_runner, forge, tmp_path):
    engine = (tmp_path / "bin/tofu").resolve()
    (tmp_path / "bin/tofu").unlink()
    write_program(tmp_path / "bin/tofu", f'#!/bin/sh\necho "$*" >>{tmp_path}/calls\nexec {engine} "$@"\n'.encode())
    job = recipe("GitHub Actions")["jobs"]["review"]
    job["steps"][3]["with"]["sarif"] = "out.sarif"

    seen = []
    for text in ("locals {}", 'output "a" { value = 1 }', "locals {}"):
        (tmp_path / "repo/main.tf").write_text(text)
        (tmp_path / "calls").write_text("")
        runner = new_runner()
        assert runner.job(job).code == 0 and runner.summary.read_text(), runner.log
        calls = (tmp_path / "calls").read_text()
        assert (len(re.findall(r"\bshow\b", calls)), calls.count("-lock=false")) == (1, 1)
        assert json.loads((tmp_path / "repo/out.sarif").read_text())["runs"]
        seen.append([comment["body"] for comment in forge.comments])
    assert [len(each) for each in seen] == [0, 1, 1] and seen[1] != seen[2]


def test_every_unit_of_terragrunt_is_reviewed_under_its_name(new_runner, forge, tmp_path):
    (tmp_path / "repo/module").mkdir()
    (tmp_path / "repo/module/main.tf").write_text(MODULE)
    for unit in ("app", "net"):
        (tmp_path / "repo" / unit).mkdir()
        (tmp_path / "repo" / unit / "terragrunt.hcl").write_text(f'terraform {{ source = "../module" }}\ninputs = {{ env = "{unit}" }}\n')
    job = recipe("GitHub Actions")["jobs"]["review"]
    job["steps"][2]["run"] = re.search(r"plan with `(find .*?)`", (ROOT / "docs/guides/review-on-github.md").read_text())[1]
    job["steps"][3]["with"]["plans"] = "."

    runner = new_runner()
    assert runner.job(job).code == 0, runner.log
    comment = forge.comments[0]["body"]
    assert re.findall(r"^\| `(.*?)`", comment, re.MULTILINE) == ["app", "net"] and "three nodes, not 2." in comment

    def names(script):
        return [plan["name"] for plan in json.loads(shell(runner, f"{script} --json").stdout)["plans"]]

    assert names("plangate-review $(find . -name tfplan | sort)") == ["app", "net"]
    for redirection in ("", "2>&1"):
        assert names(f"terragrunt run --all -- show -json tfplan >all.txt {redirection}; plangate-review all.txt") == ["all.txt #1", "all.txt #2"]
    assert len(names('find . -name tfplan -delete; terragrunt run --all --json-out-dir "$PWD/plans" plan >/dev/null; plangate-review .')) == 2

    failing = new_runner(TF_VAR_broken="net")
    assert failing.job(job).code == 1 and "planning failed" in forge.comments[0]["body"]
    assert not has_secret(runner.log + failing.log + comment + forge.comments[0]["body"])


def terragrunt_job(command):
    job = recipe("GitHub Actions")["jobs"]["review"]
    job["steps"][2]["run"], job["steps"][3]["with"]["plans"] = command, "."
    return job


def write_unit(directory, settings, text):
    directory.mkdir(exist_ok=True)
    (directory / "terragrunt.hcl").write_text(settings)
    (directory / "main.tf").write_text(text)


def test_a_failed_unit_is_named_and_the_others_are_reviewed_without_its_old_plan(new_runner, forge, tmp_path):
    sized = 'variable "size" {\n validation {\n condition = var.size != "medium"\n error_message = "Choose small or large."\n }\n}\n'
    texts = {unit: sized + f'resource "terraform_data" "in_{unit}" {{}}\n' for unit in ("dev", "prod", "staging")}
    for unit, text in texts.items():
        write_unit(tmp_path / "repo" / unit, 'inputs = { size = "small" }', text)
    job = terragrunt_job("terragrunt run --all -- plan -json -out tfplan >plan.log")
    assert new_runner().job(job).code == 0

    # The first fails in `init`, which is in no log. The second writes no plan file, and the third an incomplete one.
    for size, more, explanation in [("small", 'module "a" { source = "./none" }', ""), ("small", 'output "a" { value = var.zone }', '"zone"'),
                                    ("medium", "", "Choose small or large.")]:
        write_unit(tmp_path / "repo/staging", f'inputs = {{ size = "{size}" }}', texts["staging"] + more)
        assert new_runner().job(job).code == 1
        comment = forge.comments[0]["body"]
        assert re.findall(r"^\| `(.*?)`", comment, re.MULTILINE) == ["dev", "prod"]
        assert "`staging`" in comment and explanation in comment and "in_staging" not in comment, comment


def test_the_sensitive_output_of_a_dependency_is_in_no_diff_and_no_error(new_runner, forge, tmp_path):
    write_unit(tmp_path / "repo/db", "", 'variable "token" {}\noutput "login" {\n value = var.token\n sensitive = true\n}\n')
    assert shell(new_runner(), "cd db && terragrunt apply -auto-approve").returncode == 0
    settings = 'dependency "db" { config_path = "../db" }\ninputs = { all = { CACHE = dependency.db.outputs.login, RELEASE = "4.1.0" } }'

    for code, value in enumerate(["var.all", "tonumber(upper(var.all.CACHE))"]):
        write_unit(tmp_path / "repo/app", settings, f'variable "all" {{ type = map(string) }}\nresource "terraform_data" "a" {{ input = {value} }}\n')
        assert new_runner().job(terragrunt_job("terragrunt run --all -- plan -json -out tfplan >plan.log")).code == code
        comment = forge.comments[0]["body"]
        assert not has_secret(comment) and ("main.tf:2" if code else "4.1.0") in comment, comment


def test_only_a_routine_plan_skips_the_reviewers_and_only_the_reviewed_file_is_applied(new_runner, forge, tmp_path):
    jobs = recipe("A GitHub environment")["jobs"]
    (app := tmp_path / "repo/app").mkdir()
    (app / "main.tf").write_text('variable "token" { sensitive = true }\n')
    context = {"inputs.directory": "app", "secrets.PLAN_KEY": KEY}

    def plan(**changed):
        result = new_runner().job(jobs["plan"], context | changed)
        needs = context | {f"needs.plan.outputs.{name}": value for name, value in result.outputs.items()}
        return result.code, expand(jobs["apply"]["environment"], needs), needs

    for forge.protection_rules in (None, [], [{"type": "wait_timer"}], [{"type": "required_reviewers", "reviewers": []}]):
        assert plan()[0] != 0 and not (app / "tfplan").exists()
    forge.protection_rules = [{"type": "required_reviewers", "reviewers": [{"type": "User"}]}]
    assert plan(**{"secrets.PLAN_KEY": ""})[0] != 0
    assert plan()[:2] == (0, "routine")
    assert expand(jobs["apply"]["environment"], context) == "reviewed"

    (app / "more.tf").write_text('resource "terraform_data" "a" {\n  count = 11\n  input = var.token\n}\n')
    other, = (tmp_path / "store").glob("*/tfplan.enc")
    code, environment, needs = plan()
    assert (code, environment) == (0, "reviewed")
    artifact = tmp_path / "store" / f"plan-{needs['needs.plan.outputs.digest']}/tfplan.enc"
    assert artifact.read_bytes().startswith(b"Salted__")

    saved = artifact.read_bytes()
    shutil.copy(other, artifact)
    assert new_runner().job(jobs["apply"], needs).code != 0 and not (app / "terraform.tfstate").exists()
    artifact.write_bytes(saved)
    runner = new_runner()
    assert runner.job(jobs["apply"], needs).code == 0 and not has_secret(runner.log)
    assert len(json.loads((app / "terraform.tfstate").read_text())["resources"][0]["instances"]) == 11


def test_the_policy_check_of_atlantis_passes_only_a_routine_plan(new_runner, tmp_path):
    runner = new_runner(SHOWFILE=str(tmp_path / "repo/default.json"), PLANFILE=str(tmp_path / "repo/default.tfplan"))
    workflow = yaml.safe_load(recipes("An Atlantis policy check")[0])["workflows"]["default"]
    (step,), (guard, apply), outputs = workflow["policy_check"]["steps"], workflow["apply"]["steps"], []
    assert apply == "apply"

    def passes():
        """Atlantis has looked for `fail`, and later for a leading `FAIL` or a number of failures."""
        done = shell(runner, step["run"].replace("/etc/atlantis/", ""))
        signs = {bool(re.search(sign, done.stdout)) for sign in ("(?i)fail", "^FAIL", "[1-9][0-9]* failure")}
        assert done.returncode == 0 and done.stdout and len(signs) == 1
        outputs.append(done.stdout)
        return signs == {False}

    assert not passes()
    for text, is_routine in [('variable "token" {}', True), (MODULE, False), (MODULE + "resource terraform_data more {}", False)]:
        (tmp_path / "repo/main.tf").write_text(text)
        assert shell(runner, "tofu init && tofu plan -out default.tfplan && tofu show -json default.tfplan >default.json").returncode == 0
        assert shell(runner, guard["run"]).returncode == 1, "Atlantis skips the check after the error of another project"
        assert passes() == is_routine
        assert shell(runner, guard["run"]).returncode == 0
    assert outputs[-1] != outputs[-2], "a sticky approval holds for as long as the output stays the same"
