"""`make test` goes on after a failure and lists the failed tests of all parts at its end."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests import processor_time

ROOT = Path(__file__).resolve().parents[1]
RUST = "test queue::keeps_order ... FAILED\ntest result: FAILED. 1 passed; 1 failed"
PYTHON = "FAILED tests/test_one.py::test_one - AssertionError\nERROR tests/test_two.py"


def run(*parts):
    done = subprocess.run([sys.executable, "-m", "tests.every_part", *parts], cwd=ROOT, capture_output=True, text=True, timeout=60)
    return done.returncode, done.stdout


def part(path, text, code):
    path.write_text(f"cat <<'END'\n{text}\nEND\nexit {code}\n")
    return f"sh {path}"


def test_a_failure_in_the_first_part_does_not_keep_the_second_from_running(tmp_path):
    code, output = run(part(tmp_path / "rust", RUST, 101), part(tmp_path / "python", PYTHON, 1))
    assert code == 1
    lines = [re.sub(r"^ +\d+ s  ", "", line) for line in output.partition("rust: FAILED with exit code 101\n")[2].split("\n")]
    assert lines == [
        "    queue::keeps_order", f"sh {tmp_path}/python: FAILED with exit code 1",
        "    tests/test_one.py::test_one - AssertionError", "    tests/test_two.py", ""]


def test_parts_that_pass_are_a_success(tmp_path):
    code, output = run(part(tmp_path / "rust", "test queue::keeps_order ... ok", 0), "true")
    assert (code, "FAILED" in output) == (0, False)


def test_parts_run_at_the_same_time(tmp_path):
    # Each waits until the other has begun.
    def meeting(own, other):
        return part(tmp_path / f"{own}.sh", "", f"$(touch {tmp_path}/{own}; until [ -e {tmp_path}/{other} ]; do sleep 0.02; done; echo 0)")

    assert run(meeting("one", "two"), meeting("two", "one"))[0] == 0


def test_the_slowest_tests_of_all_runners_are_listed_together(tmp_path):
    rust = "     Running tests/cli/main.rs (target/debug/build/cli/9d/out/cli-9d)\ntest a ... ok\ntest result: ok. 1 passed; 0 failed; finished in 7.10s"
    python = "9.20s call     tests/test_one.py::test_slow\n2.00s setup    tests/test_one.py::test_quick"
    output = run(part(tmp_path / "rust", rust, 0), part(tmp_path / "python", python, 0))[1]
    listed = output.partition("slowest tests\n")[2].partition("\n\n")[0]
    assert listed.split() == ["9", "s", "tests/test_one.py::test_slow", "7", "s", "cli", "2", "s", "tests/test_one.py::test_quick"]


@pytest.mark.parametrize(("command", "kind"), [
    ("/home/alice/.rustup/toolchains/stable/bin/rustc --crate-name runner", processor_time.COMPILER),
    (".venv/bin/python -m local.launcher", processor_time.EMULATOR),
    ("/clone/target/debug/build/plangate-runner/0123/out/runner-0123 ", processor_time.RUST_TESTS),
    ("/clone/.plangate/e2e/programs/plangate-functions api", processor_time.PROGRAMS),
    ("/usr/local/bin/terraform plan", processor_time.ENGINE),
    (".terraform/providers/terraform-provider-aws_v6.46.0 ", processor_time.ENGINE),
    (".venv/bin/python -m pytest tests", processor_time.PYTHON_TESTS),
    ("git log", processor_time.OTHERS)])
def test_a_command_has_its_kind(command, kind):
    assert processor_time.kind_of(command) == kind


def test_the_time_of_a_process_counts_once_whether_or_not_a_sample_has_seen_it():
    make, pytest_, emulator, runner = (1, 0), (2, 0), (3, 0), (4, 0)
    meter = processor_time.Meter(1)
    meter.running = {make}
    # pytest and the emulator have ended after the same sample, in which pytest had not got the emulator's time yet.
    meter.seen = {
        make: processor_time.Process(processor_time.OTHERS, None, 1, 10 + 20 + 5 + 3),
        pytest_: processor_time.Process(processor_time.PYTHON_TESTS, make, 10, 0),
        emulator: processor_time.Process(processor_time.EMULATOR, pytest_, 20, 5 + 3),
        runner: processor_time.Process(processor_time.PROGRAMS, emulator, 5, 3)}
    assert meter.seconds() == {
        processor_time.EMULATOR: 20, processor_time.PYTHON_TESTS: 10, processor_time.PROGRAMS: 5, processor_time.ENGINE: 3, processor_time.OTHERS: 1}


@pytest.mark.parametrize("parts", [[], [""], ["echo begun", "no-such-program"]])
def test_nothing_runs_unless_each_part_names_a_program(parts):
    assert run(*parts) == (1, "")


def test_sequential_parts_keep_their_order_and_continue_after_a_failure(tmp_path):
    code, output = run("--sequential", f"sh -c 'sleep 0.2; touch {tmp_path}/first; exit 3'", f"rm {tmp_path}/first")
    assert code == 1 and "FAILED with exit code 3" in output and f"rm {tmp_path}/first: passed" in output
