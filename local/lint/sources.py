"""Runs rustfmt, clippy, ShellCheck and ESLint for `make check`. Files in exempt.txt predate their linter."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
from typing import Any

from local import tools

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
EXEMPT = {line for line in (HERE / "exempt.txt").read_text().splitlines() if not line.startswith("#")}
# Cargo workspaces of their own, which `--workspace` does not reach.
SEPARATE_PACKAGES = ("tests/fuzz", "tests/provider/plugin")


def list_files(root: pathlib.Path) -> list[str]:
    """Lists the files to lint, including uncommitted ones."""
    listed = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=root, text=True).split("\0")
    return [file for file in listed if file not in EXEMPT and (root / file).is_file()]


def is_shell_script(path: pathlib.Path) -> bool:
    with open(path, "rb") as file:
        return path.suffix in (".sh", ".bash") or re.match(rb"#!\s*/.*\b(ba|da)?sh\b", file.readline(100)) is not None


def check_shell(root: pathlib.Path) -> bool:
    scripts = [file for file in list_files(root) if is_shell_script(root / file)]
    return not scripts or subprocess.call([shutil.which("shellcheck") or tools.SHELLCHECK, *scripts], cwd=root) == 0


def check_javascript(root: pathlib.Path) -> bool:
    scripts = [file for file in list_files(root) if file.endswith((".js", ".mjs", ".cjs"))]
    eslint = [str(HERE / "node_modules/.bin/eslint"), "--config", str(HERE / "eslint.config.mjs"), "--max-warnings", "0"]
    return not scripts or subprocess.call([*eslint, *scripts], cwd=root) == 0


def read_packages(*options: str) -> list[dict[str, Any]]:
    return json.loads(subprocess.check_output(["cargo", "metadata", "--locked", "--format-version", "1", *options], cwd=ROOT))["packages"]


def compiles_cleanly(root: pathlib.Path, directory: str, arguments: list[str], **environment: str) -> bool:
    """Runs cargo and prints its diagnostics. Any warning fails, unless it is about an exempt file."""
    command = ["cargo", *arguments, "--locked", "--message-format", "json"]
    result = subprocess.run(command, cwd=root / directory, env=os.environ | environment, stdout=subprocess.PIPE, check=False)

    problems = set()
    for line in result.stdout.splitlines():
        if diagnostic := json.loads(line).get("message"):
            is_exempt = any(f"{directory}/{span['file_name']}" in EXEMPT for span in diagnostic["spans"] if span["is_primary"])
            if diagnostic["level"] != "warning" or not is_exempt:
                problems.add(diagnostic["rendered"])
    print(*sorted(problems), sep="", end="")
    return result.returncode == 0 and not problems


def check_workspace() -> bool:
    if os.environ.get("RUSTC_WORKSPACE_WRAPPER") != "clippy-driver":
        return compiles_cleanly(ROOT, ".", ["clippy", "--workspace", "--all-targets"])

    # Clippy has compiled the tests, and cargo replays its warnings. `plangate-functions` includes the source of each function.
    targets = [target for package in read_packages("--no-deps") for target in package["targets"] if not target["name"].startswith("plangate-fn-")]
    binaries = [f"--{target['kind'][0]}={target['name']}" for target in targets if target["kind"] in (["bin"], ["bench"])]
    return compiles_cleanly(ROOT, ".", ["build", "--workspace", "--lib", "--tests", "--examples", *binaries])


def find_protoc() -> str:
    """Finds the vendored compiler that the test provider's build needs."""
    package = next(package for package in read_packages("--filter-platform", "host-tuple") if package["name"].startswith("protoc-bin-vendored"))
    return str(pathlib.Path(package["manifest_path"]).with_name("bin") / "protoc")


def check_separate_package(root: pathlib.Path, directory: str) -> bool:
    sources = [file for file in list_files(root) if file.startswith(f"{directory}/") and file.endswith(".rs")]
    if not sources:
        return True

    is_formatted = subprocess.call(["rustfmt", "--edition", "2024", "--check", *sources], cwd=root) == 0
    # An error in an exempt file would keep clippy from reaching the others.
    clippy = ["clippy", "--all-targets", "--target-dir", str(root / "target/lint")]
    return compiles_cleanly(root, directory, clippy, PROTOC=find_protoc(), RUSTFLAGS="--cap-lints warn") and is_formatted


def main() -> int:
    results = [check_shell(ROOT), check_javascript(ROOT), check_workspace()]
    results += [check_separate_package(ROOT, directory) for directory in SEPARATE_PACKAGES]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
