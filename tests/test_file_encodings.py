"""`repo check` accepts a file that the engine reads exactly if the engine accepts it, however it was saved."""

import gzip
import json
import os
import pathlib
import subprocess

import pytest

from local import deploy

MAIN = 'variable "name" {\n  default = ""\n}\nterraform {\n  backend "local" {}\n}\n'
# Each file has one string, in which `X` stands for its letters.
FILES = {
    "more.tf": 'locals {\n  a = "X"\n}\n',
    "more.tf.json": '{"resource": {"terraform_data": {"a": {"input": "X"}}}}\n',
    "terraform.tfvars": 'name = "X"\n',
    "terraform.tfvars.json": '{"name": "X"}\n',
    "named.tfvars": 'name = "X"\n',
    "named.json": '{"name": "X"}\n',
    "backend.tfbackend": 'path = "X"\n',
    "backend.json": '{"path": "X"}\n',
}
SAVED = {
    "UTF-8": lambda text: text.encode(),
    "CRLF": lambda text: text.replace("\n", "\r\n").encode(),
    "mark": lambda text: text.encode("utf-8-sig"),
    "two marks": lambda text: f"\ufeff{text}".encode("utf-8-sig"),
    "UTF-16": lambda text: text.encode("utf-16"),
    "UTF-16 without a mark": lambda text: text.encode("utf-16-le"),
    "Latin-1 in a string": lambda text: text.replace("X", "größe").encode("latin-1"),
    "Latin-1 in a comment": lambda text: f"# größe\n{text}".encode("latin-1"),
    "no-break spaces": lambda text: text.replace(" ", "\u00a0").encode(),
    "typographic quotes": lambda text: text.replace('"X"', "\u201cX\u201d").encode(),
    "gzip": lambda text: gzip.compress(text.encode()),
}


@pytest.mark.parametrize("saved", SAVED)
@pytest.mark.parametrize("name", FILES)
def test_a_file_is_accepted_exactly_if_the_engine_accepts_it(tmp_path: pathlib.Path, name: str, saved: str) -> None:
    var_files = [name] if name.startswith("named") else []
    backend_config = [name] if name.startswith("backend") else []
    assignment = {"workspace": "app", "var_files": var_files, "backend_config": backend_config}
    (tmp_path / "plangate.yaml").write_text(json.dumps({"folders": {".": assignment}}))
    (tmp_path / "main.tf").write_text(MAIN)
    (tmp_path / name).write_bytes(SAVED[saved](FILES[name]))

    def run(*command: str | pathlib.Path) -> subprocess.CompletedProcess[str]:
        environment = {"PATH": os.defpath, "HOME": "/nonexistent", "CHECKPOINT_DISABLE": "1"}
        return subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, errors="replace", check=False)

    ours = run(deploy.binary("plangate", "dev"), "repo", "check")
    engine = deploy.find_engine().path
    theirs = run(engine, "init", "-input=false", *(f"-backend-config={file}" for file in backend_config))
    if not theirs.returncode:
        theirs = run(engine, "plan", "-input=false", *(f"-var-file={file}" for file in var_files))

    assert ours.returncode == (3 if theirs.returncode else 0), ours.stdout + ours.stderr + theirs.stderr
    if theirs.returncode:
        assert name in ours.stdout
        assert saved not in ("mark", "UTF-16") or "UTF-8" in ours.stdout
