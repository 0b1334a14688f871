"""One story with a current Terraform: `const` variables that the workspace sets, and an ephemeral resource of a real provider."""

import json
import os

import pytest

from gate import gate_of_its_own
from local import deploy
from people import Person

TERRAFORM, MIRROR = os.environ.get("PLANGATE_TERRAFORM"), os.environ.get("PLANGATE_PROVIDER_MIRROR")
pytestmark = pytest.mark.skipif(not (TERRAFORM and MIRROR), reason="PLANGATE_TERRAFORM is not set: use `make test-real`")

CONFIGURATION = """
terraform { required_version = ">= 1.15" }
variable "stage" {
  type    = string
  const   = true
  default = "test"
}
variable "size" {
  type  = number
  const = true
}
module "queue" {
  source = "./stages/${var.stage}"
  size   = var.size
}
ephemeral "random_password" "session" { length = 24 }
resource "terraform_data" "login" {
  provisioner "local-exec" {
    command     = "test $${#PASSWORD} = 24"
    environment = { PASSWORD = ephemeral.random_password.session.result }
  }
}
"""
STAGE = 'variable "size" {}\nresource "terraform_data" "queue" { input = "%s-${var.size}" }\n'


@pytest.fixture
def world(monkeypatch):
    monkeypatch.setenv("PLANGATE_ENGINE", TERRAFORM)
    usual, programs = Person.environment.fget, {"PLANGATE_ENGINE": TERRAFORM, "PLANGATE_PROVIDER_MIRROR": MIRROR}
    monkeypatch.setattr(Person, "environment", property(lambda person: {**usual(person), **programs}))
    with gate_of_its_own("terraform") as world, world.runner(provider_mirror=MIRROR):
        yield world
        world.scan_for_secrets()


def queue(shop):
    (found,) = [each for each in json.loads(shop.state()[0])["resources"] if each["name"] == "queue"]
    return found["instances"][0]["attributes"]["input"]["value"]


def test_const_variables_and_an_ephemeral_resource_from_the_plan_to_the_next_one(world, tmp_path):
    assert deploy.find_engine().version.startswith("1.15.")
    for stage in ("test", "live"):
        (tmp_path / "shop/stages" / stage).mkdir(parents=True)
        (tmp_path / "shop/stages" / stage / "main.tf").write_text(STAGE % stage)
    (tmp_path / "shop/main.tf").write_text(CONFIGURATION)
    shop = world.workspace(tmp_path / "shop", spec={"secrets": [], "variables": {"stage": "live", "size": 2}})

    run = shop.waiting()
    assert "ephemeral.random_password.session" in json.dumps(run.projection()), "Terraform's own document does not have it"
    run.approve()
    run.ended_well("applied")
    assert queue(shop) == "live-2" and b"random_password" not in shop.state()[0].replace(b"ephemeral.random_password", b"")

    shop.change(variables={"stage": "live", "size": 3})
    shop.applied().settled()
    assert queue(shop) == "live-3"
    shop.propose("--refresh-only").ended_well("no_changes")
