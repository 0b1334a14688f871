"""The labelled cases, and the text of the configuration that each one plans."""

import dataclasses
import hashlib
import pathlib
from collections.abc import Iterator
from typing import Any

import yaml

from tests.corpus.edits import edited

FOLDER = pathlib.Path(__file__).resolve().parent
PLANS = FOLDER / "plans.json.xz"
WORKSPACES = yaml.safe_load((FOLDER / "labels.yaml").read_text())
LABELS = ("routine", "harmful", "widens", "private", "person", "drifted")
DEFAULT_TAG = "default tag added"

Plan = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Case:
    workspace: str
    label: str
    what: str
    edits: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        return f"{self.workspace}/{self.label}/{self.what}"

    @property
    def text(self) -> str:
        text = (FOLDER / f"workspaces/{self.workspace}.tf").read_text()
        for edit in self.edits:
            text = edited(text, edit)
        return text

    @property
    def files(self) -> dict[str, str]:
        """The configuration, by paths from the workspace's folder."""
        return {"main.tf": self.text} | {f"../{file.relative_to(FOLDER)}": file.read_text() for file in FOLDER.glob("modules/*/*.tf")}

    @property
    def source(self) -> str:
        """A digest of what is planned, which shows that a recording is outdated."""
        modules = [file.read_text() for file in sorted(FOLDER.glob("modules/*/*.tf"))]
        return hashlib.sha256("".join([self.text, *modules, WORKSPACES[self.workspace].get("by hand", "")]).encode()).hexdigest()


def cases() -> Iterator[Case]:
    for workspace, labels in WORKSPACES.items():
        if unknown := labels.keys() - {*LABELS, "by hand", "passed as null"}:
            raise ValueError(f"{workspace} has unknown labels: {unknown}")
        yield Case(workspace, "created", "first plan")
        yield Case(workspace, "untouched", "second plan")
        yield Case(workspace, "routine", DEFAULT_TAG)
        for label in LABELS:
            for what, edit in labels.get(label, {}).items():
                yield Case(workspace, label, what, (edit,))
        harmful = labels.get("harmful", {})
        for what in harmful:
            yield Case(workspace, "reverse", what, tuple(edit for other, edit in harmful.items() if other != what))


def write_files(folder: pathlib.Path, files: dict[str, str]) -> None:
    for path, text in files.items():
        file = (folder / path).resolve()
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)


def changes(plan: Plan) -> list[dict[str, Any]]:
    return [each for each in plan["resource_changes"] if each["change"]["actions"] != ["no-op"]]
