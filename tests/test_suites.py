"""Each test has a suite that runs it, and `.ci/run` lets none be skipped unseen."""

import os
import pathlib
import re
import subprocess
import sys

import pytest

from tests import suites

ROOT = pathlib.Path(__file__).resolve().parents[1]


def played(folder, source, *options, **environment):
    (folder / "test_sample.py").write_text(f"import pytest\nfrom local.stack import Stack\n{source}")
    command = [sys.executable, "-m", "pytest", "-c", ROOT / "pyproject.toml", "-p", "no:cacheprovider", folder, *options]
    # The plugins of other packages would take seconds to load.
    variables = {**os.environ, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "PYTEST_ADDOPTS": "", "NO_SKIPS": "", **environment}
    return subprocess.run(command, cwd=ROOT, env=variables, capture_output=True, text=True)


@pytest.mark.parametrize("source", [
    'def test_it(): pytest.skip("needs a printer")',
    '@pytest.mark.skipif(True, reason="needs a printer")\ndef test_it(): pass',
    'pytest.skip("needs a printer", allow_module_level=True)'])
def test_a_skip_fails_where_nothing_may_be_left_out(tmp_path, source):
    done = played(tmp_path, source, NO_SKIPS="1")
    assert done.returncode != 0 and "nothing may be left out here: needs a printer" in done.stdout


@pytest.mark.parametrize(("reason", "no_skips"), [("needs a printer", ""), (suites.EXPECTED_SKIPS[0], "1")])
def test_another_skip_prints_its_reason(tmp_path, reason, no_skips):
    done = played(tmp_path, f"def test_it(): pytest.skip({reason!r})", NO_SKIPS=no_skips)
    assert done.returncode == 0 and re.search(f"SKIPPED .*{reason}", done.stdout)


def test_a_test_gets_a_stack_only_with_the_mark(tmp_path):
    source = "@pytest.fixture\ndef world(): pass\ndef test_with_the_fixture(world): pass\ndef test_by_hand(): Stack.start('never')"
    done = played(tmp_path, source, "-m", "not stack")
    assert "1 failed, 1 deselected" in done.stdout and "needs `@pytest.mark.stack`" in done.stdout


def test_each_ignored_rust_test_names_a_target_that_runs_it():
    files = subprocess.run(["git", "grep", "-l", r"^ *#\[ignore", "--", "*.rs"], cwd=ROOT, capture_output=True, text=True, check=True).stdout.split()
    makefile = (ROOT / "Makefile").read_text()
    for file in files:
        for reason, test in re.findall(r"#\[ignore(.*)\]\n\s*(?:async )?fn (\w+)", (ROOT / file).read_text()):
            target = re.search(r"`make ([\w-]+)`", reason)
            assert target, f"{file}: {test} names no target"
            recipe = re.search(rf"^{target[1]}:.*\n((?:.+\n)+)", makefile, re.MULTILINE)[1]
            lines = [line for line in recipe.splitlines() if "ignored" in line.lower()]
            filters = re.findall(r"\w+_\w+|(?<=::)\w+(?= )", " ".join(lines))
            assert any(word in test for word in filters), f"`make {target[1]}` does not run {test}"
