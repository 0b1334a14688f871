"""Each task has a /tmp of its own, and what a plan writes there reaches its apply."""

import pathlib
import tempfile
from typing import Any

import pytest

from local import own_tmp
from mischief import own_mirror, provider_lock

CONFIGURATION = """
terraform {
  required_providers {
    sample = { source = "registry.terraform.io/plangate/sample" }
  }
}
data "sample_file" "package" {
  path    = "PATH"
  content = "CONTENT"
}
resource "terraform_data" "function" {
  provisioner "local-exec" {
    command = "grep -qx CONTENT ${data.sample_file.package.path}"
  }
}
"""


def test_two_runs_and_the_machine_each_keep_their_own_file_of_one_name(world: Any, workspace: Any, mirror: pathlib.Path) -> None:
    if not own_tmp.is_possible():
        pytest.skip("needs the right to mount in a namespace")
    mirror = own_mirror(world, mirror)
    with tempfile.NamedTemporaryFile(dir=own_tmp.TMP, suffix=".zip") as file, world.runner(provider_mirror=mirror):
        of_machine = pathlib.Path(file.name)
        of_machine.write_text("unrelated")
        runs = []
        for content in ("first", "second"):
            shop = workspace()
            shop.configure(CONFIGURATION.replace("PATH", file.name).replace("CONTENT", content))
            shop.configure(provider_lock(mirror), ".terraform.lock.hcl")
            runs.append(shop.waiting())
        for run in runs:
            run.approve()
            run.ended_well("applied")
        assert of_machine.read_text() == "unrelated"
