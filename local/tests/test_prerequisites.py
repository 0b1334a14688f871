"""prerequisites.sh names what a machine lacks, before anything is compiled."""

import os
import pathlib
import shutil
import subprocess
import sys

import pytest

from local.stack import ROOT

TOOLS = ("cut", "dirname", "head", "sed", "sort")
# Python, after a line that makes it another one.
PYTHON = f"""exec '{sys.executable}' -c "import sys; {{}}; exec(sys.argv[1])" "$2" """
COMPLETE = {"rustc": "echo 'rustc 1.100.0 (0 2026-01-01)'", "cargo": "", "cc": "", "git": "", "python3": PYTHON.format("pass"),
            "tofu": "echo 'OpenTofu v1.10.0'"}


def missing(folder: pathlib.Path, programs: dict[str, str], *arguments: str, **environment: str) -> str:
    """What the script says on a machine with these programs alone. It fails exactly if it says something."""
    for name in TOOLS:
        (folder / name).symlink_to(os.path.realpath(shutil.which(name) or name))
    for name, script in programs.items():
        (folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (folder / name).chmod(0o755)
    done = subprocess.run([ROOT / "local/prerequisites.sh", *arguments], env={"PATH": str(folder), **environment}, capture_output=True, text=True, timeout=60)
    assert (done.stdout, done.returncode) == ("", int(bool(done.stderr))), done
    return done.stderr


def test_it_is_silent_on_a_complete_machine(tmp_path):
    assert missing(tmp_path, COMPLETE) == ""


def test_it_names_everything_that_an_empty_machine_lacks(tmp_path):
    said = missing(tmp_path, {})
    assert [line.split()[1] for line in said.splitlines() if line.startswith("missing:")] == ["Python", "Rust", "a", "git"], said


@pytest.mark.parametrize(("target", "absent"), [("demo", "git"), ("demo", "cc"), ("test", "curl"), ("test", "jq"), ("test", "ssh-keygen")])
def test_make_names_a_missing_program_before_anything_compiles(tmp_path, target, absent):
    programs = COMPLETE | {"curl": "", "jq": "", "ssh-keygen": "", "cargo": "echo compiling; exit 1"}
    assert missing(tmp_path, programs, "tests") == ""
    (tmp_path / absent).unlink()
    done = subprocess.run([shutil.which("make"), target], cwd=ROOT, env={"PATH": str(tmp_path)}, capture_output=True, text=True, timeout=60)
    assert (done.returncode, done.stdout, done.stderr.count("missing:")) == (2, "", 1) and absent in done.stderr, done


@pytest.mark.parametrize(("version", "is_refused"), [("1.10.0", False), ("1.9.1", True)])
def test_the_sandbox_of_a_release_needs_an_engine_and_no_compiler(tmp_path, version, is_refused):
    assert bool(missing(tmp_path, {"python3": COMPLETE["python3"], "git": "", "tofu": f"echo 'OpenTofu v{version}'"}, "engine")) == is_refused


def test_it_installs_an_engine_if_there_is_none_and_fails_if_that_fails(tmp_path):
    python = f'[ "$1" = -c ] || {{ echo "$@" >&2; exit 1; }}\n{COMPLETE["python3"]}'
    programs = {name: script for name, script in COMPLETE.items() if name != "tofu"}
    assert missing(tmp_path, {**programs, "python3": python}).endswith("local/tools.py engine\n")


@pytest.mark.parametrize(("program", "script", "words"), [
    ("rustc", "echo 'rustc 1.63.0'", ["(rustc is 1.63.0)", "rustup update stable"]),
    ("python3", PYTHON.format("sys.version_info = (3, 13, 2)"), ["Python 3.14 or newer (python3 is 3.13.2)", "PLANGATE_PYTHON"]),
    ("python3", PYTHON.format("sys.modules['ensurepip'] = None"), ["venv", f"apt-get install python3.{sys.version_info[1]}-venv"]),
    ("tofu", "echo 'OpenTofu v1.9.1'; echo 'on linux_amd64'", ["1.10 or newer (", "/tofu is 1.9.1)", "https://opentofu.org"]),
    ("cc", "exit 1", ["build-essential"]),
    ("tofu", "exit 1", ["/tofu is neither OpenTofu nor Terraform"]),
])
def test_it_names_the_version_that_is_too_old_and_what_to_do(tmp_path, program, script, words):
    said = missing(tmp_path, {**COMPLETE, program: script})
    assert said.count("missing:") == 1 and all(word in said for word in words), said


@pytest.mark.parametrize(("programs", "setting", "found"), [
    ({"tofu": "echo 'OpenTofu v1.11.2'", "terraform": "echo 'Terraform v1.5.7'"}, {}, ""),
    ({"tofu": "echo 'OpenTofu v1.11.2'", "terraform": "echo 'Terraform v1.5.7'"}, {"PLANGATE_ENGINE": "terraform"}, "(terraform is 1.5.7)"),
    ({"tofu": "echo 'OpenTofu v1.11.2'"}, {"PLANGATE_ENGINE": "terraform"}, "in PLANGATE_ENGINE, `terraform`"),
])
def test_it_checks_the_engine_that_is_used(tmp_path, programs, setting, found):
    said = missing(tmp_path, {**COMPLETE, **programs}, **setting)
    assert found in said and bool(said) == bool(found), said
