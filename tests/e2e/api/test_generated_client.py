"""A standard generator reads openapi.json, and its client works with the sandbox."""

import json
import pathlib
import re
import subprocess

import pytest

import published
from local.stack import ROOT
from tests.programs import judge


@pytest.fixture(scope="module")
def client(tmp_path_factory):
    """The directory with the package `client`, and what the generator has said."""
    folder = tmp_path_factory.mktemp("generated")
    (folder / "settings.yaml").write_text("post_hooks: []\n")
    command = [judge("openapi-python-client"), "generate", "--path", ROOT / "docs/openapi.json", "--output-path", folder / "client", "--meta", "none",
               "--config", folder / "settings.yaml"]
    done = subprocess.run(command, capture_output=True, text=True, check=True)
    return folder, done.stdout + done.stderr


def test_each_operation_is_generated(client):
    folder, said = client
    modules = {path.stem.replace("_", "") for path in folder.glob("client/api/*/*.py")} - {"init"}
    assert modules == {operation["operationId"].lower() for _, _, operation in published.operations()}
    assert not re.search(r"parsing \w+ /v1/|Unable to process", said), said


def test_the_client_proposes_and_reads_a_run(client, world, workspace):
    shop, alice = workspace(), world.person("alice")
    first = shop.propose("--plan-only")
    first.end()

    script = pathlib.Path(__file__).with_name("generated_client.py")
    credentials = alice.session.get_credentials().get_frozen_credentials()
    given = {"api": world.gate.api, "workspace": shop.id, "bundle": first.record["bundle"]["digest"], "key": credentials.access_key,
             "secret": credentials.secret_key, "token": credentials.token, "region": alice.session.region_name}
    done = subprocess.run([judge("python"), script], input=json.dumps(given), env={"PYTHONPATH": str(client[0])}, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr

    run = json.loads(done.stdout)
    assert run["id"] != first.id and (run["status"], run["proposer"]["person"]) == ("planned", "alice")
    assert "verdicts" in run, "the client has sent the header of its release"
