"""No modules of a crate import each other in a circle, and neither do its top-level folders.

A module is a file of a crate's `src` or of a folder in it; a folder below that is a detail of the file with its name. Tests may import anything.
"""

import graphlib
import pathlib
import re
import subprocess
from collections.abc import Iterator

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[1]
MANIFESTS = subprocess.check_output(["git", "ls-files", "*/Cargo.toml"], cwd=ROOT, text=True).split()
CRATES = [crate for crate in (manifest.removesuffix("/Cargo.toml") for manifest in MANIFESTS) if (ROOT / crate / "src").is_dir()]

Module = tuple[str, ...]


def paths(tree: str) -> Iterator[list[str]]:
    """The paths that `use <tree>` imports."""
    head, brace, rest = tree.partition("{")
    if not brace:
        yield re.split(r"\s*::\s*", head.split(" as ")[0].strip())
        return
    prefix = [part.strip() for part in head.split("::") if part.strip()]
    depth, branch = 0, ""
    for character in rest.rstrip()[:-1] + ",":
        if character == "," and depth == 0:
            if branch.strip():
                yield from (prefix + path for path in paths(branch))
            branch = ""
            continue
        depth += {"{": 1, "}": -1}.get(character, 0)
        branch += character


def imports(source: str) -> Iterator[list[str]]:
    source = re.sub(r"//.*|pub\(in [\w:]+\)", "", source.split("\n#[cfg(test)]\nmod tests {")[0])
    for tree in re.findall(r"\buse\s+([^;]+);", source):
        yield from paths(tree)
    for path in re.findall(r"\b(?:crate|super)(?:::\w+)+", re.sub(r"\buse\s+[^;]+;", "", source)):
        yield path.split("::")


def graph(src: pathlib.Path) -> dict[Module, set[Module]]:
    """The modules of a crate, each with those that it imports."""
    files = {}
    for file in src.rglob("*.rs"):
        module = file.relative_to(src).with_suffix("").parts
        if not any(part == "tests" or part.endswith("_tests") for part in module) and module not in [("lib",), ("main",)]:
            files[module[:-1] if module[-1] == "mod" else module] = file
    found: dict[Module, set[Module]] = {module[:2]: set() for module in files}
    for module, file in files.items():
        for path in imports(file.read_text()):
            at: Module = () if path[0] == "crate" else module
            for part in path[path[0] == "crate":]:
                if part == "super":
                    at = at[:-1]
                elif at + (part,) in files:
                    at += (part,)
                elif part != "self":
                    break
            if at and at[:2] != module[:2]:
                found[module[:2]].add(at[:2])
    return found


def circle(modules: dict[Module, set[Module]]) -> list[str]:
    try:
        graphlib.TopologicalSorter(modules).prepare()
    except graphlib.CycleError as error:
        # The sorter lists each module before those that import it.
        return ["::".join(module) for module in reversed(error.args[1])]
    return []


@pytest.mark.parametrize("crate", CRATES)
def test_no_modules_import_each_other_in_a_circle(crate):
    modules = graph(ROOT / crate / "src")
    folders: dict[Module, set[Module]] = {}
    for module, imported in modules.items():
        folders.setdefault(module[:1], set()).update(other[:1] for other in imported if other[0] != module[0])
    assert circle(modules) == []
    assert circle(folders) == []


def test_a_circle_is_found(tmp_path):
    (tmp_path / "b").mkdir()
    for name, text in {"a": "use crate::b::{self, c::C};", "b": "mod c;", "b/c": "fn f() { super::super::a::f() }"}.items():
        (tmp_path / f"{name}.rs").write_text(text)
    assert set(circle(graph(tmp_path))) == {"a", "b::c"}
