"""Runs the tests that depend on the engine with each engine of this machine: `make test-deep` does so.

    python -m tests.engines

Engines are `terraform` and `tofu` from PATH, and the programs that `PLANGATE_ENGINES` names, separated by colons.
"""

import os
import shutil
import sys

from local.deploy import Engine, describe_engine

from .every_part import main as run_all

WANTED = ("terraform", "opentofu 1.11", "opentofu 1.12")
SUITES = (
    "cargo test --locked --workspace --test runner",
    ".venv/bin/python -m pytest -n 2 --dist loadgroup tests/e2e/runs/test_story.py tests/e2e/runs/test_refusals.py"
    " tests/e2e/recovery/test_break_glass.py tests/e2e/engines/test_providers.py deploy/tests/test_engine_check.py",
)


def installed() -> list[Engine]:
    """The engines of this machine, one for each version."""
    named = os.environ.get("PLANGATE_ENGINES", "").split(":")
    programs = [program for name in ("terraform", "tofu", *named) if name and (program := shutil.which(name))]
    engines = {(engine.name, engine.version): engine for engine in map(describe_engine, programs)}
    return list(engines.values())


def missing(engines: list[Engine]) -> list[str]:
    """The engines that should be tested and are not installed."""
    labels = [f"{engine.name} {engine.version}" for engine in engines]
    return [wanted for wanted in WANTED if not any(label.startswith(wanted) for label in labels)]


def main() -> int:
    """Runs all suites with all engines. Returns the exit code."""
    engines = installed()
    commands = [f"env PLANGATE_ENGINE={engine.path} {suite}" for engine in engines for suite in SUITES]
    code = run_all(commands, together=False)
    for name in missing(engines):
        print(f"not tested, because it is not installed: {name} (PLANGATE_ENGINES names programs that are not on PATH)")
    return code


if __name__ == "__main__":
    sys.exit(main())
