"""Configurations with real providers, unchanged from plan to apply. `PLANGATE_PROVIDER_MIRROR` names a mirror that has them (docs/develop/suites.md)."""

import os
import pathlib
import subprocess

import pytest

from local.deploy import confined_engine, find_engine

PROVIDERS = ("archive", "random", "time", "tls")
REGISTRIES = {"opentofu": "registry.opentofu.org", "terraform": "registry.terraform.io"}

# The provisioner reads the package in the apply, as aws_lambda_function does.
CONFIGURATION = """
terraform {
  required_providers {
    archive = { source = "hashicorp/archive" }
    random  = { source = "hashicorp/random" }
    time    = { source = "hashicorp/time" }
    tls     = { source = "hashicorp/tls" }
  }
}
data "archive_file" "function" {
  type                    = "zip"
  source_content          = "exports.handler = async () => 'ok'"
  source_content_filename = "index.js"
  output_path             = "${path.module}/function.zip"
}
resource "terraform_data" "function" {
  triggers_replace = data.archive_file.function.output_sha256
  provisioner "local-exec" {
    command = "test -s ${data.archive_file.function.output_path}"
  }
}
resource "random_password" "database" {
  length = 24
}
resource "terraform_data" "database" {
  input = random_password.database.result
}
resource "tls_private_key" "key" {
  algorithm = "ED25519"
}
resource "time_rotating" "key" {
  rotation_days = 30
}
ephemeral "random_password" "session" {
  length = 24
}
"""


@pytest.fixture
def mirror() -> pathlib.Path:
    """The mirror. A test is skipped, and listed, if it lacks a provider."""
    named = os.environ.get("PLANGATE_PROVIDER_MIRROR")
    if not named:
        pytest.skip("PLANGATE_PROVIDER_MIRROR names no mirror of real providers")
    folder = pathlib.Path(named).resolve() / REGISTRIES[find_engine().name] / "hashicorp"
    if missing := [name for name in PROVIDERS if not (folder / name).is_dir()]:
        pytest.skip(f"{folder} lacks {', '.join(missing)}")
    return pathlib.Path(named).resolve()


def test_a_packaged_function_a_password_a_key_and_a_rotation_are_applied_as_planned(world, workspace, mirror, tmp_path):
    (tmp_path / "main.tf").write_text(CONFIGURATION)
    lock = [find_engine().path, "providers", "lock", f"-fs-mirror={mirror}"]
    subprocess.run(lock, cwd=tmp_path, env={"PATH": os.defpath, "HOME": str(tmp_path), "CHECKPOINT_DISABLE": "1"}, capture_output=True, check=True)
    shop = workspace()
    shop.configure(CONFIGURATION)
    shop.configure((tmp_path / ".terraform.lock.hcl").read_text(), ".terraform.lock.hcl")
    with world.runner(engines=[confined_engine(world.stack)], provider_mirror=mirror):
        run = shop.waiting()
        run.approve()
        run.ended_well("applied")
        assert run.record["plan"]["lock_file"] != "none"
        again = shop.propose()
        again.ended_well("no_changes")
    assert world.person("alice").cli("log", run.id, "apply").out.count("its schema is recorded for later runs") == len(PROVIDERS)
    log = world.person("alice").cli("log", again.id).out
    assert "show with recorded schemas ended with exit code 0" in log and "plangate: show ended" not in log
