"""The crates keep their import order, share one build of their dependencies, and switch off only empty test targets."""

import json
import pathlib
import re
import subprocess

import pytest

from local.lint.features import resolve_features
from local.lint.sources import SEPARATE_PACKAGES

ROOT = pathlib.Path(__file__).resolve().parents[1]
# Each may import those before it.
LAYERS = ["support", "core", "clients", "deciding", "interfaces", "inputs", "control-plane"]
CORE = ["base", "hcl", "findings", "catalog", "plan", "secrets", "predictions", "redacted-plan", "policy", "records", "policy-checks", "auto-approval"]
ARCHITECTURE = ROOT / "docs/develop/architecture.md"


@pytest.fixture(scope="module")
def packages():
    listed = subprocess.run(["cargo", "metadata", "--no-deps", "--offline", "--format-version", "1"], cwd=ROOT, capture_output=True, check=True)
    return json.loads(listed.stdout)["packages"]


@pytest.fixture(scope="module")
def imports(packages):
    """The crates of plangate that each crate imports, also for its tests."""
    return {
        package["name"].removeprefix("plangate-"): {each["name"].removeprefix("plangate-") for each in package["dependencies"] if "path" in each}
        for package in packages}


@pytest.mark.parametrize("crate", CORE)
def test_a_crate_of_the_core_imports_only_those_below_it(imports, crate):
    assert imports[crate] <= {*CORE[:CORE.index(crate)], "workspace-hack", "test-inputs"}


def test_a_crate_imports_no_higher_layer(packages):
    def layer(directory):
        top, *below = pathlib.Path(directory).relative_to(ROOT).parts
        return LAYERS.index(below[0]) if top == "shared" else len(LAYERS)

    upward = [(package["name"], each["name"]) for package in packages for each in package["dependencies"]
              if "path" in each and each["kind"] != "dev" and layer(each["path"]) > layer(package["manifest_path"])]
    assert upward == []
    assert sorted(CORE) == sorted(path.name for path in (ROOT / "shared/core").iterdir())


def test_the_tree_of_the_architecture_has_every_directory_and_crate():
    tree = ARCHITECTURE.read_text().partition("```text")[2].partition("```")[0]
    drawn, path = [], []
    for indent, name in re.findall(r"^( *)([\w-]+)/", tree, re.MULTILINE):
        path[len(indent) // 2:] = [name]
        drawn.append("/".join(path))
    files = [file.split("/") for file in subprocess.check_output(["git", "ls-files"], cwd=ROOT, text=True).splitlines() if file[0] != "."]
    real = {"/".join(file[:depth]) for file in files for depth in range(1, min(len(file), 4 if file[0] == "shared" else 2))}
    assert sorted(drawn) == sorted(real | {"cli/ci", "cli/review"})
    assert [each.removeprefix("shared/") for each in drawn if each.count("/") == 1 and not each.startswith("cli/")] == LAYERS
    assert [each.removeprefix("shared/core/") for each in drawn if each.startswith("shared/core/")] == CORE


def test_the_paths_that_contributors_are_sent_to_exist():
    pages = "".join((ROOT / "docs/develop" / f"{name}.md").read_text() for name in ("architecture", "recipes", "suites", "testing", "writing"))
    paths = re.findall(r"`((?:shared|cli|functions|runner|tests|local|deploy|infra|control)/[a-z0-9_./-]+)`", pages)
    control = ROOT / "shared/control-plane/control/src"
    assert len(paths) > 100
    assert [path for path in paths if not (control / path[8:] if path.startswith("control/") else ROOT / path).exists()] == []


def test_the_policy_checks_cannot_import_the_automated_reviewer(imports):
    reached, waiting = set(), ["policy-checks"]
    while waiting:
        new = imports[waiting.pop()] - reached
        reached |= new
        waiting += new
    assert (ROOT / "shared/core/records/src/automated_review.rs").is_file()
    assert "plan" in reached and not reached & {"records", "auto-approval", "automated-reviewer"}


def test_only_crates_that_call_aws_compile_its_sdk(packages):
    with_aws = {"plangate", "plangate-aws", "plangate-faults", "plangate-functions", "plangate-runner", "plangate-test-lookups"}
    others = [f"--package={package['name']}" for package in packages if package["name"] not in with_aws]
    assert [crate for crate, _ in resolve_features(ROOT, others, "normal,build,dev") if crate.startswith("aws-")] == []


def test_the_offline_review_has_nothing_that_opens_a_connection(packages):
    def crates(*options):
        return {crate.split()[0] for crate, _ in resolve_features(ROOT, ["--package=plangate-review", *options], "normal")}

    clients = {"ureq", "rustls", "tokio"}
    assert clients <= crates() and not clients & crates("--no-default-features"), "only the feature `ci` may bring a client"
    users = subprocess.check_output(["git", "grep", "-lE", 'plangate_ci|feature = "ci"', "--", "cli/review/src"], cwd=ROOT, text=True)
    assert users.split() == ["cli/review/src/main.rs"]

    by_name, reached, waiting = {package["name"]: package for package in packages}, set(), ["plangate-review"]
    while waiting:
        reached.add(name := waiting.pop())
        waiting += {each["name"] for each in by_name[name]["dependencies"] if "path" in each and not each["kind"] and not each["optional"]} - reached
    sockets = re.compile(r"\b(TcpStream|UdpSocket|UnixStream|ToSocketAddrs)\b")
    assert [name for name in reached if sockets.search(rust_source(pathlib.Path(by_name[name]["manifest_path"]).with_name("src")))] == []


@pytest.mark.slow
def test_the_tests_of_one_package_reuse_the_dependencies_of_the_workspace(packages):
    built = resolve_features(ROOT, ["--workspace"], "normal,build,dev")
    for package in packages:
        # `make test-fault-switches` compiles this package's dev-dependencies as a release, so it has few.
        if package["name"] != "plangate-faults" and any(target["test"] for target in package["targets"]):
            different = resolve_features(ROOT, ["--package", package["name"]], "normal,build,dev") - built
            assert not different, f"{package['name']} compiles these with other features: see shared/support/workspace-hack"


def rust_source(directory):
    return "".join(file.read_text() for file in directory.rglob("*.rs") if "target" not in file.relative_to(directory).parts)


def test_cargo_runs_every_unit_test_and_doctest(packages):
    unit_test = re.compile(r"#\[(tokio::)?test\b")
    for target in (target for package in packages for target in package["targets"]):
        path = pathlib.Path(target["src_path"])
        source = rust_source(path.parent) if target["kind"] == ["lib"] else path.read_text()
        assert target["test"] or not unit_test.search(source), f"{path} has tests: remove `test = false`"
        languages = set(re.findall(r"^ *//[/!] *```(\w*)", source, re.MULTILINE)[::2])
        has_doctests = target["kind"] == ["lib"] and languages & {"", "rust", "no_run", "should_panic", "compile_fail"}
        assert target["doctest"] or not has_doctests, f"{path} has examples: remove `doctest = false`"
    for directory in SEPARATE_PACKAGES:
        assert not unit_test.search(rust_source(ROOT / directory)), f"nothing runs the tests in {directory}"


def test_one_helper_counts_the_omitted_items_of_a_list():
    found = subprocess.check_output(["git", "grep", "-lE", r"and \{\w*\} more", "--", "*.rs", ":!*/tests/*"], cwd=ROOT, text=True)
    assert found.split() == ["shared/core/base/src/display.rs"]


def test_a_condition_is_an_if_and_not_a_filter_that_ignores_its_item():
    found = subprocess.run(["git", "grep", "-nF", ".filter(|_|", "--", "*.rs"], cwd=ROOT, capture_output=True, text=True).stdout.splitlines()
    assert len(found) < 10, found


def test_the_diagram_of_the_architecture_has_the_imports_of_the_crates(packages):
    def reached(edges):
        found = set(edges)
        while new := {(one, last) for one, middle in found for other, last in edges if middle == other} - found:
            found |= new
        return found

    diagram = ARCHITECTURE.read_text().partition("```mermaid")[2].partition("```")[0]
    rows = [[part.strip().split(" & ") for part in line.split("-->")] for line in diagram.splitlines()]
    drawn = {(one, other) for row in rows for left, right in zip(row, row[1:], strict=False) for one in left for other in right}
    names = {package["name"]: pathlib.Path(package["manifest_path"]).parent.relative_to(ROOT) for package in packages}
    shown = {name: path.name for name, path in names.items() if path.parts[0] != "tests" and path.parent.name != "support"}
    real = {(shown[package["name"]], shown[each["name"]]) for package in packages for each in package["dependencies"]
            if each["kind"] is None and {package["name"], each["name"]} <= shown.keys()}
    assert reached(drawn) == reached(real)
