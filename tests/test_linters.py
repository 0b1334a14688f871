"""The checks of `make check` catch a bad new file or feature, and pass a good or exempt one."""

import subprocess

import pytest

from local.lint import features, sources


def write(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def manifest(name, rest=""):
    return f'[package]\nname = "{name}"\nversion = "1.0.0"\nedition = "2024"\n{rest}'


@pytest.fixture
def repository(tmp_path):
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    return tmp_path


PLAIN = '[dependencies]\npatterns = { path = "../patterns" }\n'
UNICODE = 'patterns = { path = "../patterns", features = ["unicode"] }\n'


@pytest.mark.parametrize(("cli", "runner", "lacking"), [
    (PLAIN, PLAIN, []),
    (f"{PLAIN}[dev-dependencies]\n{UNICODE}", PLAIN, ["release", "install"]),
    (PLAIN, f"[dependencies]\n{UNICODE}", ["install"]),
])
def test_a_feature_that_a_shipped_build_lacks_needs_a_reason(tmp_path, cli, runner, lacking):
    write(tmp_path, {
        "Cargo.toml": '[workspace]\nresolver = "3"\nmembers = ["cli", "runner"]\nexclude = ["patterns"]\n',
        "cli/Cargo.toml": manifest("plangate", cli), "runner/Cargo.toml": manifest("plangate-runner", runner),
        "patterns/Cargo.toml": manifest("patterns", "[features]\nunicode = []\n"),
        **{f"{name}/src/lib.rs": "" for name in ("cli", "runner", "patterns")}})
    subprocess.run(["cargo", "generate-lockfile", "--offline"], cwd=tmp_path, check=True)
    builds = {"release": ["--workspace"], "install": ["--package", "plangate"]}

    problems = features.find_differences(tmp_path, builds, {})
    assert [problem.partition(" that ")[2] for problem in problems] == [f"{build} lacks: patterns/unicode" for build in lacking]
    with_reason = features.find_differences(tmp_path, builds, {"patterns/unicode": "only tests use it"})
    assert with_reason == ([] if lacking else ["the exception for patterns/unicode is no longer needed"])


@pytest.mark.parametrize(("source", "passes"), [("fn main() {}\n", True), ("fn main( ) {}\n", False), ("fn main() {\n    return;\n}\n", False)])
def test_rustfmt_and_clippy_judge_only_the_new_fuzzer(repository, source, passes):
    binaries = "".join(f'[[bin]]\nname = "{name}"\npath = "fuzz_targets/{name}.rs"\n' for name in ("document", "new"))
    write(repository / "tests/fuzz", {
        "Cargo.toml": manifest("fuzz", binaries), "fuzz_targets/document.rs": "fn main( ) { return; }", "fuzz_targets/new.rs": source})
    subprocess.run(["cargo", "generate-lockfile", "--offline"], cwd=repository / "tests/fuzz", check=True)
    assert sources.check_separate_package(repository, "tests/fuzz") == passes


def test_new_scripts_reach_their_linter_and_its_failure_counts(repository, monkeypatch):
    write(repository, {
        "new.sh": "", "bin/tool": "#!/usr/bin/env bash\n", "bin/other": "#!/usr/bin/env python3\n", "tests/fuzz/run.sh": "",
        "new.js": "", "new.mjs": "", "shared/interfaces/page/src/page.js": ""})
    commands = []
    monkeypatch.setattr(subprocess, "call", lambda command, cwd: commands.append(command) or 1)

    assert not sources.check_shell(repository) and not sources.check_javascript(repository)
    assert commands[0][1:] == ["bin/tool", "new.sh"] and commands[1][-3:] == ["0", "new.js", "new.mjs"]
