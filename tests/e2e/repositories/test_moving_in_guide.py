"""Plays docs/guides/migrating.md, and then docs/guides/layers.md with the workspaces that have moved in."""

import re
import shutil

import pytest

from gate import gate_of_its_own
from moving_in import Move
from tests.manual.examples import Examples
from tests.manual.terminal import Terminal

NETWORK = """# network/main.tf
terraform {
  backend "s3" {
    bucket = "acme-states"
    key    = "network.tfstate"
    region = "eu-central-1"
  }
}

resource "terraform_data" "vpc" {
  input = "vpc-0a1b"
}

output "vpc_id" {
  value = terraform_data.vpc.input
}
"""
APP = """# app/main.tf
terraform {
  backend "s3" {
    bucket = "acme-states"
    key    = "app.tfstate"
    region = "eu-central-1"
  }
}

data "terraform_remote_state" "network" {
  backend = "s3"
  config  = { bucket = "acme-states", key = "network.tfstate", region = "eu-central-1" }
}

resource "terraform_data" "app" {
  input = data.terraform_remote_state.network.outputs.vpc_id
}
"""


@pytest.fixture(scope="module")
def world():
    """The names of workspaces come from the folders, so other tests could have them."""
    with gate_of_its_own("moving-in-guide") as world:
        yield world


def terminal(move, person):
    variables = {**move.world.stack.environment(person.session), "PLANGATE_API": move.world.gate.api, **move.variables}
    return Terminal(move.top, variables)


def in_order(printed):
    """The states are handled at the same time, and each is reported when it is done. A backup is named after the digest of its state."""
    return re.sub(r"backup-\w+", "backup-5f2c9e81b7a4", re.sub(r"(?m)^(network: .*\n)(app: .*\n)", r"\2\1", printed))


def test_two_layers_move_in_and_are_changed_in_their_order(world, tmp_path, monkeypatch):
    move = Move(world, tmp_path, monkeypatch, "acme-states")
    administrator, alice = terminal(move, world.admin), terminal(move, world.person("alice"))
    shutil.rmtree(move.top / ".git")
    move.write({"network/main.tf": NETWORK, "app/main.tf": APP})
    for folder in ("network", "app"):
        move.before(folder, "$ENGINE init && $ENGINE apply -auto-approve")
    alice.commit("Begin")

    with Examples("moving-in") as examples:
        examples.given("app", "hcl", APP)
        printed = administrator.run(f"plangate repo init --settings ../deploy.json --adopter {world.admin.arn}")
        examples.console("init", re.sub(r"Engine: \w+ \S+", "Engine: OpenTofu 1.11.5", printed))
        alice.commit("Move into plangate")
        ids = move.installs()
        world.grant("administrator", list(ids.values()), ["read", "propose"])
        adopted = administrator.run("plangate repo adopt --verify --no-wait", expect=8)
        examples.console("adopt", in_order(adopted))
        for layer in ("network", "app"):
            move.types(f"{re.search('plangate approve .*', adopted)[0]} --yes --watch --interval 0.2", by="bob")
            adopted = move.types("plangate repo adopt --verify --no-wait --interval 0.2", expect=8 if layer == "network" else 0).err
        examples.console("retire", in_order(administrator.run("plangate repo retire --yes")))

    world.grant("alice", list(ids.values()), ["read-outputs"])
    with Examples("layers") as examples:
        examples.console("output", alice.run("plangate output network"))
        alice.output("git switch --create larger")
        move.write({"network/main.tf": NETWORK.replace("0a1b", "2c3d"), "app/main.tf": APP + '\nresource "terraform_data" "worker" {}\n'})
        alice.commit("Move to a larger network")
        proposed = alice.run("plangate repo propose --target main", expect=8)
        examples.console("order", proposed)
    alice.output(f"plangate cancel {re.search(r'run-[0-9a-z]+', proposed)[0]} --reason 'only an example'")
