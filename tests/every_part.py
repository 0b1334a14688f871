"""Runs commands at the same time, and ends with the failed tests of all of them, and with where the time went.

The tests of the stack often wait, and other tests use that time. The output of the last command is shown as it comes.

    python -m tests.every_part "make test-rust" "make test-stack"

With --sequential, they run one after the other, also after a failure.
"""

import dataclasses
import os
import re
import shlex
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from tests import processor_time

# A failed test as cargo test, cargo nextest and pytest name it.
FAILED = re.compile(r"^(?:test (.+) \.\.\. FAILED| +(?:FAIL|TIMEOUT|SIG[A-Z]+) \[.*?\] (?:\(.*?\) )?(.+)|(?:FAILED|ERROR) (.+))$")
# The time of a test under pytest and cargo nextest. cargo test has one only for all tests of a program.
TIMES = [
    re.compile(r"^(?P<seconds>[\d.]+)s (?:call|setup|teardown) +(?P<name>.+)$", re.MULTILINE),
    re.compile(r"^ +PASS \[ *(?P<seconds>[\d.]+)s\] (?:\(.*?\) )?(?P<name>.+)$", re.MULTILINE),
    re.compile(r"^ +Running [^\n]*/(?P<name>\w+)-[0-9a-f]+\)$.*?^test result: [^\n]* finished in (?P<seconds>[\d.]+)s$", re.MULTILINE | re.DOTALL),
]
SLOWEST = 10


@dataclasses.dataclass
class Result:
    """How a command has ended."""

    command: str
    code: int
    seconds: float
    output: str


def failures(output: str) -> list[str]:
    """The failed tests that the output of a test runner names, each once."""
    found = (FAILED.match(line.rstrip()) for line in output.splitlines())
    return list(dict.fromkeys(next(filter(None, match.groups())) for match in found if match))


def slowest(output: str) -> list[tuple[float, str]]:
    """The slowest tests that the output of test runners names, with their seconds."""
    found = [(float(match["seconds"]), match["name"]) for pattern in TIMES for match in pattern.finditer(output)]
    return sorted(found, reverse=True)[:SLOWEST]


def run(command: str, live: bool) -> Result:
    """Runs a command. Shows its output as it comes, or whole at its end."""
    output = b""
    started = time.monotonic()
    with subprocess.Popen(shlex.split(command), stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        assert process.stdout is not None
        while part := os.read(process.stdout.fileno(), 65536):
            output += part
            if live:
                show(part)
    if not live:
        show(b"\n" + output)
    return Result(command, process.returncode, time.monotonic() - started, output.decode(errors="replace"))


def show(output: bytes) -> None:
    """Writes the output of a command."""
    sys.stdout.buffer.write(output)
    sys.stdout.buffer.flush()


def print_times(results: list[Result], kinds: dict[str, float]) -> None:
    """Prints the slowest tests, and the processor time of each kind of program."""
    if tests := slowest("\n".join(result.output for result in results)):
        print("\nslowest tests")
        for seconds, name in tests:
            print(f"{seconds:7.0f} s  {name}")
    print("\nprocessor time")
    for kind, seconds in {**kinds, "all": sum(kinds.values())}.items():
        print(f"{seconds:7.0f} s  {kind}")


def main(commands: list[str], together: bool = True) -> int:
    """Runs all commands and returns the exit code of the whole."""
    if not commands:
        sys.exit(__doc__)
    for command in commands:
        if not command.strip() or not shutil.which(shlex.split(command)[0]):
            sys.exit(f"error: `{command}` names no program")
    live = [not together or command == commands[-1] for command in commands]
    with processor_time.measured() as meter, ThreadPoolExecutor(len(commands) if together else 1) as pool:
        results = list(pool.map(run, commands, live))
    print_times(results, meter.seconds())
    print()
    for result in results:
        verdict = "passed" if result.code == 0 else f"FAILED with exit code {result.code}"
        print(f"{result.seconds:7.0f} s  {result.command}: {verdict}")
        for test in failures(result.output):
            print(f"    {test}")
    return int(any(result.code for result in results))


if __name__ == "__main__":
    sys.exit(main([argument for argument in sys.argv[1:] if argument != "--sequential"], together="--sequential" not in sys.argv))
