"""For each file of tests, the stack of `make up` with the providers of PLANGATE_PROVIDER_MIRROR."""

import json
import os
import pathlib
import shlex

import pytest

from local import own_tmp, play
from tests.real.newcomer import Newcomer, engine


@pytest.fixture(scope="session")
def mirror(tmp_path_factory):
    """A mirror of scripts that start the real providers. Engine and runner would otherwise hash a gigabyte four times in each phase."""
    named = os.environ.get("PLANGATE_PROVIDER_MIRROR") or pytest.skip("PLANGATE_PROVIDER_MIRROR is not set: use `make test-real`")
    folder, scripts = tmp_path_factory.mktemp("providers"), tmp_path_factory.mktemp("mirror")
    required = {name: {"source": f"hashicorp/{name}"} for name in ("archive", "aws", "cloudinit", "random", "tls")}
    (folder / "main.tf.json").write_text(json.dumps({"terraform": {"required_providers": required}}))
    engine(folder, "init", f"-plugin-dir={pathlib.Path(named).resolve()}")  # it unpacks what is packed
    installed = folder / ".terraform/providers"
    for program in installed.glob("*/*/*/*/*/terraform-provider-*"):
        script = scripts / program.relative_to(installed)
        script.parent.mkdir(parents=True)
        script.write_text(f'#!/bin/sh\nexec {shlex.quote(str(program))} "$@"\n')
        script.chmod(0o755)
    return scripts


@pytest.fixture(scope="module")
def newcomer(mirror):
    real_mirror = os.environ["PLANGATE_PROVIDER_MIRROR"]
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(play, "NAME", f"real-{os.getpid()}-with-a-path-as-long-as-in-a-deep-clone")
        patch.setenv("PLANGATE_PROVIDER_MIRROR", str(mirror))
        play.up()
        with play.loaded() as stack:
            own_tmp.provide(stack.directory, [real_mirror])
            yield Newcomer(stack, mirror)
