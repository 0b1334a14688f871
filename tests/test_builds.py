"""Which builds are incremental, and what clones share through the compiler cache."""

import os
import shutil
import subprocess

import pytest

from tests.groups import ROOT

INHERITED = ("CARGO_INCREMENTAL", "CARGO_TARGET_DIR", "MAKEFLAGS", "RUSTC_WRAPPER", "RUSTC_WORKSPACE_WRAPPER")
ENVIRONMENT = {name: value for name, value in os.environ.items() if name not in INHERITED and not name.startswith("SCCACHE_")}


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


@pytest.mark.parametrize(("target", "has_incremental_files", "setting"), [
    ("demo", False, "0"), ("up", False, "0"), ("test", False, "0"), ("build", False, "default"), ("check", False, "default"),
    ("demo", True, "0"), ("up", True, "default"), ("test", True, "default")])
def test_only_the_demo_and_what_reuses_it_turn_incremental_builds_off(tmp_path, target, has_incremental_files, setting):
    shutil.copy(ROOT / "Makefile", tmp_path)
    write(tmp_path / "bin/cargo", '#!/bin/sh\necho "${CARGO_INCREMENTAL:-default}" >setting; exit 1\n')
    for script in ("prerequisites.sh", "setup.sh"):
        write(tmp_path / "local" / script, "#!/bin/sh\n")
    (tmp_path / "target/debug/incremental" / ("plangate" if has_incremental_files else "")).mkdir(parents=True)

    subprocess.run(["make", target], cwd=tmp_path, env=ENVIRONMENT | {"PATH": f"{tmp_path}/bin:{os.environ['PATH']}"}, capture_output=True)
    assert (tmp_path / "setting").read_text().strip() == setting


@pytest.mark.parametrize(("has_incremental_files", "settings"), [(False, "0 clippy-driver"), (True, "default default")])
def test_ci_shares_an_incremental_build_that_exists(tmp_path, has_incremental_files, settings):
    write(tmp_path / ".ci/run", (ROOT / ".ci/run").read_text())
    write(tmp_path / ".ci/install", '#!/bin/sh\necho "${CARGO_INCREMENTAL:-default} ${RUSTC_WORKSPACE_WRAPPER:-default}" >setting; exit 1\n')
    write(tmp_path / "tests/groups.py", "print('safety')")
    write(tmp_path / "tests/__init__.py", "")
    (tmp_path / "target/debug/incremental" / ("plangate" if has_incremental_files else "")).mkdir(parents=True)

    subprocess.run([".ci/run"], cwd=tmp_path, env=ENVIRONMENT, capture_output=True)
    assert (tmp_path / "setting").read_text().strip() == settings


def build_clone(tmp_path, name, cache, word="one"):
    """Builds a program whose dependency includes a generated file, as serde does. Returns its output, and the cache's report."""
    dependency, clone = tmp_path / "cargo/registry/generated", tmp_path / name
    write(dependency / "Cargo.toml", '[package]\nname = "generated"\nversion = "1.0.0"\nedition = "2024"\n')
    write(dependency / "build.rs", 'fn main() { let v = |n| std::env::var(n).unwrap(); std::fs::write(v("OUT_DIR") + "/word", v("WORD")).unwrap() }')
    write(dependency / "src/lib.rs", 'pub const WORD: &str = include_str!(concat!(env!("OUT_DIR"), "/word"));')
    write(clone / "Cargo.toml", f'[package]\nname = "own"\nedition = "2024"\n[dependencies]\ngenerated.path = "{dependency}"\n')
    write(clone / "src/main.rs", 'fn main() { println!("{}", generated::WORD) }')
    shutil.copytree(ROOT / ".ci", clone / ".ci")
    (clone / "target").mkdir()
    (clone / "target/tools").symlink_to(ROOT / "target/tools")

    script = """trap '"${PLANGATE_SCCACHE:-true}" --stop-server >/dev/null' EXIT; . .ci/cache/use.sh >&2; cargo run --quiet --offline; report_compiler_cache"""
    settings = {"CARGO_HOME": str(tmp_path / "cargo"), "CARGO_INCREMENTAL": "0", "PLANGATE_COMPILER_CACHE": cache, "PLANGATE_SCCACHE": "", "WORD": word}
    output, *report = subprocess.check_output(["bash", "-euc", script], cwd=clone, env=ENVIRONMENT | settings, text=True).splitlines()
    return output, {line.split()[1]: line.split()[2] for line in report if line.startswith(("Cache hits", "Cache misses"))}


@pytest.mark.slow
def test_a_second_clone_reuses_a_dependency_unless_its_generated_code_differs(tmp_path, tmp_path_factory):
    if not (ROOT / "target/tools/sccache").exists():
        pytest.skip("the optional compiler cache is not installed")
    # The path of a socket has to be short.
    cache = str(tmp_path_factory.mktemp("c"))
    assert build_clone(tmp_path, "first", cache) == ("one", {"hits": "0", "misses": "1"})
    assert build_clone(tmp_path, "second", cache) == ("one", {"hits": "1", "misses": "0"})
    assert build_clone(tmp_path, "third", cache, word="two") == ("two", {"hits": "0", "misses": "1"})


@pytest.mark.parametrize("cache", ["off", "/dev/null/unusable"])
def test_a_build_needs_no_cache(tmp_path, cache):
    assert build_clone(tmp_path, "clone", cache) == ("one", {})
