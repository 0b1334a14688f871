"""Deploying: what is packed, which engine is taken, and what is said if something is missing."""

import hashlib
import io
import json
import os
import stat
import subprocess
import zipfile

import pytest

from local import deploy, programs
from local.stack import StackError


def program(path, text):
    path.write_text(text)
    path.chmod(0o755)
    return path


def test_the_package_of_a_function_is_a_script_that_starts_it(tmp_path):
    echo = program(tmp_path / "with space", "#!/bin/sh\necho $# $1\n")
    with zipfile.ZipFile(io.BytesIO(programs.function_package([echo, "api"]))) as package:
        assert package.namelist() == ["bootstrap"]
        assert stat.S_IMODE(package.getinfo("bootstrap").external_attr >> 16) == 0o755
        bootstrap = program(tmp_path / "bootstrap", package.read("bootstrap").decode())
    assert subprocess.run([bootstrap], capture_output=True, text=True, check=True).stdout == "1 api\n"


def test_a_stack_keeps_the_program_that_it_was_given_when_another_is_built(tmp_path):
    binary = program(tmp_path / "plangate-functions", "first")
    one = programs.own_copy(binary, tmp_path / "one")
    assert one.samefile(programs.own_copy(binary, tmp_path / "another")), "no bytes are copied for each stack"
    binary.write_text("second")
    os.utime(binary, ns=(1, 1))
    assert (one.read_text(), programs.own_copy(binary, tmp_path / "later").read_text()) == ("first", "second")
    assert programs.own_copy(binary, tmp_path / "one").read_text() == "second", "deployed again"


def test_released_programs_are_used_where_they_are_named(tmp_path, monkeypatch):
    for name in ("plangate-functions", "plangate-fn-api"):
        program(tmp_path / name, name)
    monkeypatch.setenv("PLANGATE_PROGRAMS", str(tmp_path))
    assert deploy.function_command("api", "dev") == [tmp_path / "plangate-fn-api"]


@pytest.mark.parametrize(("line", "name"), [("OpenTofu v1.11.2", "opentofu"), ("Terraform v1.11.4", "terraform")])
def test_an_engine_is_described_as_the_runner_wants_it(tmp_path, monkeypatch, line, name):
    version = line.rpartition("v")[2]
    said = json.dumps({"terraform_version": version})
    binary = program(tmp_path / "engine", f"#!/bin/sh\n[ \"$2\" = -json ] && echo '{said}' || echo '{line}'\n")
    (tmp_path / "link").symlink_to(binary)
    monkeypatch.setenv("PLANGATE_ENGINE", str(tmp_path / "link"))
    assert deploy.find_engine() == deploy.Engine(name, version, str(binary), hashlib.sha256(binary.read_bytes()).hexdigest())


def test_a_missing_engine_or_binary_is_named(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.delenv("PLANGATE_ENGINE", raising=False)
    monkeypatch.setattr(deploy.tools, "ENGINE", tmp_path / "tofu")
    with pytest.raises(StackError, match="install OpenTofu"):
        deploy.find_engine()
    monkeypatch.setenv("CARGO_TARGET_DIR", str(tmp_path))
    with pytest.raises(StackError, match="cargo build --workspace --profile dev"):
        deploy.binary("plangate-functions", "dev")
