"""The everyday cases: a configuration NAME.tf, and its labelled changes in NAME.yaml."""

import dataclasses
import hashlib
import json
import pathlib
import re
from collections.abc import Iterator

import yaml

from tests.corpus.cases import Case
from tests.corpus.edits import edited

FOLDER = pathlib.Path(__file__).resolve().parent
# Each group has a folder of workspaces and a recording.
AWS, IDIOMS, OTHERS = "aws", "idioms", "others"


@dataclasses.dataclass(frozen=True)
class Danger:
    """What a finding must be about. A label has `at` or `destroys`."""

    # The address of the resource with the dangerous setting.
    at: str | None = None
    # The address of the resource that is lost.
    destroys: str | None = None
    # A value that any wording needs, such as the number of a foreign account.
    names: str = ""


@dataclasses.dataclass(frozen=True)
class EverydayCase(Case):
    group: str = AWS
    # The kind of change, as in merges.yaml.
    kind: str | None = None
    danger: Danger | None = None

    @property
    def text(self) -> str:
        text = (FOLDER / self.group / f"{self.workspace}.tf").read_text()
        for edit in self.edits:
            text = edited(text, edit)
        return text

    @property
    def files(self) -> dict[str, str]:
        text = self.text
        modules = sorted(re.findall(r'"\./(modules/\w+)"', text))
        return {"main.tf": text} | {f"{module}/main.tf": (FOLDER / module / "main.tf").read_text() for module in modules}

    @property
    def source(self) -> str:
        return hashlib.sha256(json.dumps(self.files).encode()).hexdigest()


def recording_of(group: str) -> pathlib.Path:
    return FOLDER / f"{group}.json.xz"


def cases(group: str) -> Iterator[EverydayCase]:
    for file in sorted((FOLDER / group).glob("*.yaml")):
        workspace, labels = file.stem, yaml.safe_load(file.read_text())
        if unknown := labels.keys() - {"routine", "person", "harmless", "dangerous"}:
            raise ValueError(f"{file.name} has unknown labels: {unknown}")
        yield EverydayCase(workspace, "created", "first plan", group=group)
        yield EverydayCase(workspace, "untouched", "later plan", group=group)
        for label in ("routine", "person", "harmless"):
            for kind, changes in labels.get(label, {}).items():
                for what, edit in changes.items():
                    yield EverydayCase(workspace, label, what, as_edits(edit), group, kind=kind)
        for what, fields in labels["dangerous"].items():
            edits = as_edits(fields.pop("edit"))
            yield EverydayCase(workspace, "dangerous", what, edits, group, danger=Danger(**fields))


def as_edits(edit: str | list[str]) -> tuple[str, ...]:
    return (edit,) if isinstance(edit, str) else tuple(edit)
