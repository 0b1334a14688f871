"""Modules and providers from a private registry, with a real engine."""

import dataclasses
import hashlib
import json
import os
import secrets
import subprocess

import pytest

from local.deploy import binary, find_engine
from mischief import configure_provider, executable
from private_registry import VERSION, Registry


@pytest.fixture
def registry(world, mirror):
    """The registry, and within the test an engine in the runner's image that trusts its certificate."""
    program, = mirror.rglob("terraform-provider-sample_v*")
    folder = world.stack.directory / "registry"
    folder.mkdir(exist_ok=True)
    with Registry(folder, f"token-{secrets.token_hex(16)}", program).running() as registry:
        # An image has the certificates of the machine that made it. Here, only a variable adds one.
        script = folder / "engine.sh"
        executable(script, f'#!/bin/sh\nSSL_CERT_FILE={registry.certificate} exec {world.gate.engine.path} "$@"\n')
        digest = hashlib.sha256(script.read_bytes()).hexdigest()
        with world.runner(engines=[dataclasses.replace(world.gate.engine, path=str(script), sha256=digest)]):
            yield registry


def test_modules_and_providers_of_a_private_registry_need_its_token(world, workspace, registry):
    shop = workspace()
    shop.configure(f"""
terraform {{
  required_providers {{
    sample = {{
      source  = "{registry.host}/acme/sample"
      version = "{VERSION}"
    }}
  }}
}}
module "queue" {{
  source  = "{registry.host}/acme/queue/local"
  version = "{VERSION}"
}}
resource "sample_thing" "one" {{
  name = "one"
}}
""")
    engine = find_engine().path
    own = {"SSL_CERT_FILE": str(registry.certificate), f"TF_TOKEN_{registry.host}": registry.token, "PLANGATE_ENGINE": engine, "CHECKPOINT_DISABLE": "1"}

    def propose(**environment):
        command = [str(binary("plangate", "dev")), "--json", "propose", str(shop.folder), "--workspace", shop.id]
        return subprocess.run(command, env={**world.person("alice").environment, **environment}, capture_output=True, text=True, timeout=60)

    # As everybody does first: it writes the lock file.
    subprocess.run([engine, "init"], cwd=shop.folder, env={"PATH": "/usr/bin:/bin", "HOME": "/nonexistent", **own}, capture_output=True, check=True)
    refused = propose(**{name: value for name, value in own.items() if not name.startswith("TF_TOKEN_")})
    assert refused.returncode != 0 and "401" in refused.stdout + refused.stderr, refused

    # The proposer's token fetches the module. The provider is the runner's to install, with the token of the workspace.
    run = shop.run(json.loads(propose(**own).stdout)["run"]["id"])
    assert (run.end(), run.failure) == ("failed", "init-failed")
    parameter = world.gate.secret(shop.outputs, "registry", registry.token)
    credentials = [{"host": registry.host, "parameter": parameter}]
    shop.change(providers={"credentials": credentials})
    run = shop.run(json.loads(propose(**own).stdout)["run"]["id"]).wait("awaiting_approval")
    run.approve()
    run.ended_well("applied")
    assert {one["address"] for one in run.projection()["resources"]} == {"module.queue.terraform_data.queue", "sample_thing.one"}

    assert not any(registry.token in line for line in run.log("plan"))


def test_a_provider_is_downloaded_once_and_an_apply_needs_no_registry(world, workspace, registry):
    shop = workspace()
    provider = f"""
terraform {{
  required_providers {{
    sample = {{ source = "{registry.host}/acme/sample" }}
  }}
}}
resource "sample_thing" "one" {{
  name = "one"
}}
"""
    shop.configure(provider)
    own = {"SSL_CERT_FILE": str(registry.certificate), f"TF_TOKEN_{registry.host}": registry.token, "CHECKPOINT_DISABLE": "1"}
    subprocess.run([find_engine().path, "init"], cwd=shop.folder, env={"PATH": os.defpath, "HOME": "/nonexistent", **own}, capture_output=True, check=True)
    parameter = world.gate.secret(shop.outputs, "registry", registry.token)
    shop.change(providers={"credentials": [{"host": registry.host, "parameter": parameter}]})

    run = shop.waiting()
    assert registry.served
    assert any("acme/sample 0.1.0: from its registry, " in line for line in run.log("plan"))
    registry.served.clear()
    registry.is_down = True
    run.approve()
    run.ended_well("applied")
    assert any("acme/sample 0.1.0: from the workspace's bucket, " in line for line in run.log("apply"))
    shop.propose().ended_well("no_changes")
    assert registry.served == []

    # What stands there instead is refused, and the next plan replaces it.
    bucket = shop.outputs["StateBucket"]
    key, = world.keys("providers/", bucket)
    good = world.object(key, bucket)
    world.stack.client("s3").put_object(Bucket=bucket, Key=key, Body=good[:-100])
    registry.is_down = False
    run = shop.propose()
    run.ended_well("no_changes")
    assert any("acme/sample 0.1.0: the cached package is not used: " in line for line in run.log("plan"))
    assert registry.served
    assert world.object(key, bucket) == good


def test_a_private_mirror_replaces_the_registry(world, workspace, registry, mirror):
    shop = workspace()
    configure_provider(shop, mirror, 'resource "sample_thing" "one" {\n  name = "one"\n}')
    parameter = world.gate.secret(shop.outputs, "registry", registry.token)
    shop.change(providers={"credentials": [{"host": registry.host, "parameter": parameter}], "network_mirror": f"https://{registry.host}/mirror/"})
    run = shop.applied()
    assert any(path.startswith("/mirror/") for path in registry.served)
    assert not any(path.startswith("/providers/") for path in registry.served)
    registry.served.clear()
    shop.propose().ended_well("no_changes")
    assert registry.served == []
    assert not any(registry.token in line for line in run.log("plan"))
