"""The check before an apply compares what the unknown and the ever-changing values of a plan are made of."""

import json
import secrets

import pytest

import mischief
import test_on_merge as shared
from gate import wait_until
from pull_requests import TeamRepository
from test_on_merge import JOB_GRANTS, RULES, ages, check_of
from test_pull_requests import APPROVER, AUTHOR

pytestmark = pytest.mark.xdist_group("check-inputs")
world, branch_role = shared.world, shared.branch_role

# The files stand for parameters in which deploy jobs publish the images of two services.
SERVICE = """
data "sample_program" "image" {
  for_each = { web = "WEB_FILE", api = "API_FILE" }
  command  = "cat ${each.value}"
}

locals {
  images = { for name, image in data.sample_program.image : name => image.result }
}

resource "terraform_data" "queue" {}

resource "terraform_data" "task" {
  for_each = toset(["web"])
  input    = "${local.images[each.key]} ${BESIDE}"
}
"""


@pytest.mark.parametrize("beside", ["terraform_data.queue.id", "plantimestamp()"])
@pytest.mark.parametrize("deployed", ["web", "api"])
def test_an_image_that_was_replaced_after_the_plan_is_not_applied(world, tmp_path, mirror, beside, deployed):
    name = secrets.token_hex(4)
    workspace = TeamRepository(world, world.github, f"shop-{name}", tmp_path / "team", JOB_GRANTS, RULES, ("test",)).workspaces["test"]
    images, own = {service: mischief.Post(world, f"{service}-{name}").path for service in ("web", "api")}, mischief.own_mirror(world, mirror)
    for service, file in images.items():
        file.write_text(f"{service}:1")
        file.chmod(0o644)
    text = SERVICE.replace("WEB_FILE", str(images["web"])).replace("API_FILE", str(images["api"])).replace("BESIDE", beside)
    mischief.configure_provider(workspace, own, text)

    with world.runner(provider_mirror=own):
        run = workspace.waiting(by=AUTHOR)
        ages(run)
        images[deployed].write_text(f"{deployed}:2")
        run.approve(APPROVER)
        run.end()
        check_of(run)
        if deployed == "web":
            mischief.nothing_applied(run)
            assert all(part in run.record["cancel"]["reason"] for part in ("terraform_data.task", "data.sample_program.image.result"))
            run = workspace.run(wait_until(lambda: run.record.get("renewed_as"), "the fresh run")).wait("awaiting_approval")
            run.approve(APPROVER)
        run.ended_well("applied")

    task, = (one for one in json.loads(workspace.state()[0])["resources"] if one["name"] == "task")
    assert task["instances"][0]["attributes"]["input"]["value"].split()[0] == ("web:2" if deployed == "web" else "web:1")
