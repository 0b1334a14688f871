"""Every test belongs to a group, and `.ci/run`, make and the workflows run the right ones."""

import os
import re
import shutil
import subprocess

import pytest
import yaml

from tests import groups
from tests.groups import ROOT

EVERYTHING = {"check", "check-fuzzers", "test", "test-docs", "test-real", "test-rare"}


def test_every_test_file_belongs_to_a_group():
    files = groups.find_test_files()
    assert [file for file in files if not groups.find_group(file)] == [], "move it to tests/e2e/GROUP, or add it to tests/groups.py"
    assert set(map(groups.find_group, files)) == {*groups.GROUPS, *groups.TARGETS}


@pytest.mark.parametrize("file", ["tests/e2e/test_new.py", "tests/e2e/new/test_new.py", "tests/new/test_new.py", "ci/test_new.py"])
def test_a_file_elsewhere_has_no_group(file):
    assert groups.find_group(file) is None


def test_each_prefix_matches_a_file():
    files = groups.find_test_files()
    prefixes = [prefix for prefixes in (*groups.GROUPS.values(), groups.NEEDS_REAL_TOOLS) for prefix in prefixes]
    assert [prefix for prefix in prefixes if not any(file.startswith(prefix) for file in files)] == []


def test_all_groups_together_select_each_file_once():
    selected = groups.select(list(groups.GROUPS), real=False) + groups.select(list(groups.GROUPS), real=True)
    assert sorted(selected) == [file for file in groups.find_test_files() if groups.find_group(file) not in groups.TARGETS]


def test_each_slow_rust_test_exists_and_has_a_group():
    assert set(groups.SLOW_RUST_TESTS) <= set(groups.GROUPS)
    for name in (name for names in groups.SLOW_RUST_TESTS.values() for name in names):
        declaration = f"mod {name[:-2]};" if name.endswith("::") else f"fn {name}("
        assert subprocess.call(["git", "grep", "-qF", declaration, "--", "*.rs"], cwd=ROOT) == 0, name


def test_the_safety_tier_has_one_story_with_the_real_provider():
    assert groups.select(["safety"], real=True) == ["tests/real/test_secrets_story.py"]


@pytest.fixture
def run_ci(tmp_path):
    """Runs a copy of `.ci/run` with a fake make. Returns its exit code, and the checks and tests that it has started."""
    shutil.copytree(ROOT / ".ci", tmp_path / ".ci")
    (tmp_path / "tests").symlink_to(ROOT / "tests")
    (tmp_path / "calls").touch()
    for name, script in {".ci/install": "", "make": 'echo "$*" >>calls; case " $* " in *" $FAILING "*) exit 1; esac'}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)

    def run(*parts, failing="nothing"):
        environment = os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}", "FAILING": failing, "PLANGATE_COMPILER_CACHE": "off", "RUSTC_WRAPPER": ""}
        code = subprocess.call([tmp_path / ".ci/run", *parts], env=environment)
        return code, set(re.findall(r"\b(?:test|check).*", (tmp_path / "calls").read_text()))

    return run


@pytest.mark.parametrize(("parts", "expected"), [
    ([], {"check", "test", "test-rare TEST_GROUPS=safety", "test-real TEST_GROUPS=safety"}),
    (["all"], EVERYTHING),
    (["runs", "audit"], {"test-local TEST_GROUPS=audit runs"}),
    (["pull-requests"], {"test-local TEST_GROUPS=pull-requests", "test-real TEST_GROUPS=pull-requests"}),
    (["docs"], {"test-local TEST_GROUPS=docs", "test-docs"}),
    *(([target], {target}) for target in sorted(EVERYTHING)),
])
@pytest.mark.slow
def test_ci_runs_a_fixed_set_for_each_part(run_ci, parts, expected):
    assert run_ci(*parts) == (0, expected)


@pytest.mark.parametrize("failing", ["check", "test", "test-rare", "test-real"])
@pytest.mark.slow
def test_a_failing_part_fails_ci_and_the_others_still_run(run_ci, failing):
    code, started = run_ci(failing=failing)
    assert (code, len(started)) == (1, 4)


@pytest.mark.parametrize("part", ["", "nonsense", "check check-fuzzers"])
def test_ci_refuses_an_unknown_part(run_ci, capfd, part):
    assert run_ci("check", part) == (2, set())
    assert "there is no part" in capfd.readouterr().err


def read_jobs(workflow):
    return yaml.safe_load((ROOT / ".github/workflows" / workflow).read_text())["jobs"]


def test_the_workflow_for_changes_has_the_default_parts():
    parts = re.search(r"^DEFAULT=\((.+)\)$", (ROOT / ".ci/run").read_text(), re.MULTILINE)[1].split()
    assert read_jobs("ci.yml")["part"]["strategy"]["matrix"]["part"] == parts


def test_the_nightly_and_release_workflows_run_everything():
    assert read_jobs("searches.yml")["all"]["steps"][-1]["run"].endswith(".ci/run all")
    release = read_jobs("release.yml")
    assert release["test"]["strategy"]["matrix"]["command"] == [".ci/run all", "make test-release", "make test-fault-switches"]
    assert "test" in release["publish"]["needs"]


def make(*arguments):
    return subprocess.run(["make", "--no-print-directory", *arguments], cwd=ROOT, capture_output=True, text=True)


def test_make_help_starts_with_ten_targets_and_lists_none_twice():
    everyday, others = (re.findall(r"^  make (\S+)", section, re.MULTILINE) for section in make("help").stdout.split("\n\n"))
    assert len(everyday) == 10 and everyday[0] == "demo"
    assert "test-upgrade" in others and not set(everyday) & set(others)
