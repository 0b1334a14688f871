"""The checks of an engine before it gets into the image."""

import pathlib
import shlex

import pytest

from deploy import DeployError, engine_check
from local.deploy import find_engine

# What a shell script in front of the engine changes, and what the check then names.
DIFFERENCES = {
    "plan-exit-code": ('[ "$1" = plan ] && { "$engine" "$@"; exit 0; }', "`plan` with changes exits with code 0"),
    "lock-file": ('[ "$1" = init ] && [ -e .terraform.lock.hcl ] && exit 0', "`init` accepts a provider"),
    "default-of-an-ephemeral-variable": ('[ "$1" = apply ] && echo "{}" > ../again.tfvars.json', "the apply used `the default`|No value for required variable"),
    "sigterm": ('[ "$1" = apply ] && [ -e ../passed ] && { trap "" TERM; "$engine" "$@"; exit; }', "does not exit after SIGTERM"),
}


def test_the_engine_of_this_machine_passes():
    engine = find_engine()
    assert engine_check.check(engine.path, engine.name, engine.version) >= 8


@pytest.mark.parametrize(("change", "difference"), DIFFERENCES.values(), ids=DIFFERENCES)
@pytest.mark.slow
def test_an_engine_that_behaves_differently_is_refused_with_the_difference(tmp_path: pathlib.Path, monkeypatch, change, difference):
    monkeypatch.setattr(engine_check, "END_SECONDS", 5)  # an engine that ignores SIGTERM is waited for so long
    engine = find_engine()
    script = tmp_path / "engine"
    script.write_text(f'#!/bin/sh\nengine={shlex.quote(engine.path)}\n{change}\nexec "$engine" "$@"\n')
    script.chmod(0o755)
    with pytest.raises(DeployError, match=difference):
        engine_check.check(script, engine.name, engine.version)


def test_a_program_for_another_machine_is_not_checked(tmp_path: pathlib.Path):
    (tmp_path / "engine").write_bytes(b"\x7fELF\x02\x01\x01" + bytes(100))
    (tmp_path / "engine").chmod(0o755)
    assert engine_check.check(tmp_path / "engine", "opentofu", "1.12.0") == 0
