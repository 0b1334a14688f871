"""`plangate review` and the guide's recipes with OpenTofu, Terraform and Terragrunt. PLANGATE_REVIEW names an installed `plangate-review`."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

import pytest

from ci.install import write_program
from deploy import dist, package
from tests.e2e.actions import recipe
from tests.e2e.gitlab_ci import TEAM, gitlab_ci, write_pipeline
from tests.e2e.pipelines import Forge
from tests.programs import review_binary

SECRET = "planted-walnut-kettle"
READABLE = ["a-constant", "through-a-module", "from-a-local"]


@pytest.fixture
def shell(tmp_path):
    """Runs a command in a copy of the configuration, with both engines on PATH."""
    mirror = os.environ.get("PLANGATE_PROVIDER_MIRROR") or pytest.skip("PLANGATE_PROVIDER_MIRROR is not set: use `make test-real`")
    write_program(tmp_path / "bin/plangate-review", review_binary())
    for name, variable in [("tofu", "ENGINE"), ("terraform", "TERRAFORM"), ("terragrunt", "TERRAGRUNT")]:
        (tmp_path / "bin" / name).symlink_to(os.environ[f"PLANGATE_{variable}"])
    shutil.copytree(pathlib.Path(__file__).with_name("review"), tmp_path / "app")
    environment = {"PATH": f"{tmp_path}/bin:{os.path.dirname(sys.executable)}:{os.defpath}", "HOME": str(tmp_path),
                   "CHECKPOINT_DISABLE": "1", "TF_VAR_token": SECRET, "TF_CLI_ARGS_init": f"-plugin-dir={mirror}"}

    def run(script, expect=0, **variables):
        done = subprocess.run(["sh", "-ec", script], cwd=tmp_path / "app", env=environment | variables, capture_output=True, text=True, check=False)
        assert done.returncode == expect, done.stdout + done.stderr
        return done.stdout + done.stderr
    run.environment = environment
    return run


def visible(text):
    return [part for part in [SECRET, "computed-", *READABLE] if part in text]


@pytest.mark.parametrize("engine", ["tofu", "terraform"])
def test_a_plan_file_is_reviewed_without_what_is_computed_from_a_secret(shell, tmp_path, engine):
    assert len(set(re.findall(r"computed-\w+", shell(f"{engine} init; {engine} plan -out tfplan")))) == 6
    files = set(tmp_path.rglob("*"))

    assert visible(shell("cd ..; plangate-review app/tfplan", TF_LOG="trace", TF_LOG_PATH="trace.log")) == READABLE
    assert set(tmp_path.rglob("*")) == files
    bare = shell(f"{engine} show -json tfplan | plangate-review")
    assert visible(bare) == READABLE and "`--configuration DIRECTORY` shows more" in bare
    assert visible(shell("mv digest moved; plangate-review tfplan")) == READABLE

    other = {"tofu": "terraform", "terraform": "tofu"}[engine]
    assert "not the OpenTofu or Terraform version that wrote" in shell("plangate-review tfplan", 1, PLANGATE_ENGINE=other)
    assert f"run `{engine} init`" in shell("rm -r .terraform; plangate-review tfplan", 1)


@pytest.mark.parametrize("engine", ["tofu", "terraform"])
def test_a_removed_block_is_redacted_only_if_it_depended_on_a_copy(shell, tmp_path, engine):
    main = tmp_path / "app/main.tf"
    text = main.read_text()
    main.write_text(text + 'resource "terraform_data" "other" { input = "independent-8f14e45fceea167a" }')
    shell(f"{engine} init; {engine} apply -auto-approve")
    main.write_text(text.partition("\nlocals")[0])
    assert "computed-" in shell(f"{engine} plan -out tfplan")

    for command in ("plangate-review tfplan", f"{engine} show -json tfplan | plangate-review"):
        review = shell(command)
        assert visible(review) == READABLE and "independent-8f14e45fceea167a" in review


def test_the_advice_for_an_encrypted_plan_works(shell):
    encryption = """key_provider "pbkdf2" "a" { passphrase = "a passphrase for a test" }
        method "aes_gcm" "a" { keys = key_provider.pbkdf2.a }
        plan { method = method.aes_gcm.a }"""
    shell("tofu init; tofu plan -out tfplan", TF_ENCRYPTION=encryption)

    advice = re.search(r"run `(.*)`", shell("plangate-review tfplan", 1))[1]
    assert visible(shell(advice.replace("plangate review", "plangate-review"), TF_ENCRYPTION=encryption)) == READABLE


def test_the_output_directory_of_terragrunt_is_reviewed_with_the_configuration_of_each_unit(shell, tmp_path):
    for unit in ("staging", "production"):
        (tmp_path / "live" / unit).mkdir(parents=True)
        (tmp_path / "live" / unit / "terragrunt.hcl").write_text('terraform { source = "../../app" }\n')
    shell('cd ../live; terragrunt run --all --non-interactive --json-out-dir "$PWD/plans" plan')

    review = shell("cd ../live; plangate-review plans --configuration . --json")
    assert [plan["name"] for plan in json.loads(review)["plans"]] == ["production", "staging"]
    assert visible(review) == READABLE


def test_the_gitlab_recipe_installs_the_release_and_keeps_one_note(shell, tmp_path):
    release = tmp_path / "release"
    release.mkdir()
    dist.add_review((tmp_path / "bin/plangate-review").rename(tmp_path / "built"), f"1.2.3-{package.HOST}-unknown-linux-gnu", release, [])
    dist.finish(release)
    job = recipe("GitLab")["review"] | {"stage": "apply"}
    write_pipeline(tmp_path / "app", TEAM, {"default": {"before_script": ["tofu version"]}, "review": job})

    def run_job(expect=0):
        done = gitlab_ci(tmp_path / "app", "review", variables=variables, environment=shell.environment)
        log = done.stdout + done.stderr
        assert (re.findall(r"FAIL (\d+)", log) or ["0"]) == [str(expect)], log
        return log

    with Forge("") as forge:
        variables = {"PLANGATE_RELEASE": release.as_uri(), "PLANGATE_COMMENT_TOKEN": forge.comment_token, "CI_API_V4_URL": forge.address,
                     "CI_PROJECT_ID": "34", "CI_MERGE_REQUEST_IID": "12"}
        logs = [run_job() for _ in range(2)]
        note, = forge.notes
        assert [visible(text) for text in (note["body"], *logs)] == [READABLE] * 3

        (tmp_path / "app/check.tf").write_text('check "a" {\nassert {\ncondition = local.stage == ""\nerror_message = "No."\n}\n}\n')
        variables |= {"PLANGATE_FAIL_ON": "medium", "PLANGATE_ACCEPT_FROM_DESCRIPTION": "true"}
        run_job(3)
        forge.description = "\n".join(f"plangate accept {one}: known" for one in re.findall(r"id `?([0-9a-f]{12})", note["body"]))
        run_job()

        (tmp_path / "app/error.tf").write_text('output "error" { value = tonumber(local.script) }')
        log = run_job(1)
    assert forge.notes == [note] and "error.tf:1" in note["body"] and visible(note["body"] + log) == []


@pytest.mark.parametrize("engine", ["tofu", "terraform"])
def test_what_is_computed_from_a_variable_that_only_a_module_declares_sensitive_is_redacted(shell, tmp_path, engine):
    (tmp_path / "app/digest/main.tf").write_text('variable "text" { sensitive = true }\nresource "terraform_data" "a" { input = var.text }\n')
    (tmp_path / "app/main.tf").write_text("""variable "token" {}
        module "digest" {
          source = "./digest"
          text   = var.token
        }
        resource "terraform_data" "a" {
          input            = "computed-${md5(var.token)}"
          triggers_replace = "a-constant"
        }
        """)
    assert "computed-" in shell(f"{engine} init; {engine} plan -out tfplan")
    for command in ("plangate-review tfplan", f"{engine} show -json tfplan | plangate-review"):
        assert visible(shell(command)) == ["a-constant"]
