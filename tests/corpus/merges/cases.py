"""The labelled merges, their configurations and their recorded plans."""

import dataclasses
import functools
import hashlib
import json
import pathlib
import re

import yaml

from tests.corpus import recording
from tests.corpus.cases import Plan, write_files
from tests.corpus.edits import edited

FOLDER = pathlib.Path(__file__).resolve().parent
CONFIGURATIONS = FOLDER / "configurations"
PLANS = FOLDER / "plans.json.xz"
HALVES = ("open", "held-out")


@dataclasses.dataclass(frozen=True)
class Merge:
    repository: str = ""
    commit: str = ""
    half: str = ""
    label: str = ""
    reason: str = ""
    # `engine`, `by-hand` or `no`.
    planned: str = "engine"
    workspace: str = ""
    # `default tag added` changes the provider's settings: see tests/corpus/estate.py.
    what: str = ""
    # By path: a list of edits, or the whole text.
    edits: dict[str, list[str] | str] = dataclasses.field(default_factory=dict, compare=False)

    @property
    def name(self) -> str:
        return f"{self.repository.partition('/')[0]}/{self.commit}"

    def read(self, path: str) -> str:
        edits = self.edits.get(path, [])
        if isinstance(edits, str):
            return edits
        folder = CONFIGURATIONS / self.workspace if path == "main.tf" else CONFIGURATIONS
        return functools.reduce(edited, edits, (folder / path).read_text())

    @property
    def text(self) -> str:
        return self.read("main.tf")

    @property
    def files(self) -> dict[str, str]:
        """The configuration after the merge, with the modules and templates that it uses."""
        files: dict[str, str] = {}
        wanted = ["main.tf"]
        while wanted:
            path = wanted.pop()
            text = files[path] = self.read(path)
            wanted += [f"modules/{name}/main.tf" for name in re.findall(r'source += "(?:\./modules|\.\.)/(\w+)"', text)]
            wanted += re.findall(r"templates/[\w.]+", text)
            wanted += [path.replace("main.tf", name) for name in re.findall(r"path\.module}/(\w+\.json\.tpl)", text)]
        return files

    @property
    def source(self) -> str:
        """A digest of both configurations, which shows that a recording is outdated."""
        return hashlib.sha256(json.dumps([Merge(workspace=self.workspace).files, self.files], sort_keys=True).encode()).hexdigest()


def merges() -> list[Merge]:
    listed = yaml.safe_load((FOLDER / "merges.yaml").read_text())
    return [Merge(repository, **entry) for repository, entries in listed.items() for entry in entries]


def recorded() -> dict[Merge, Plan]:
    return recording.read(PLANS, [merge for merge in merges() if merge.planned != "no"])


def write_case(folder: pathlib.Path, merge: Merge, plan: Plan) -> pathlib.Path:
    """Writes the plan last, so that no planned file is newer than it."""
    write_files(folder, merge.files | {"plan.json": json.dumps(plan)})
    return folder / "plan.json"
