"""Reads the files of shared/core/catalog. Every scalar is a text that knows its file and line."""

import dataclasses
import pathlib
from typing import Any

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[1]
DIRECTORY = ROOT / "shared/core/catalog/types"
LOADER = getattr(yaml, "CBaseLoader", yaml.BaseLoader)

Json = dict[str, Any]


class Word(str):
    """A scalar of a file."""

    place: str


@dataclasses.dataclass
class Catalog:
    # The entries, by type.
    types: dict[Word, Json]
    # The shared rules, by provider. Those of every provider have the empty name.
    shared: dict[str, Json]

    def names(self) -> set[str]:
        """All types and their aliases."""
        return {name for kind, entry in self.types.items() for name in (kind, *entry.get("aliases", []))}


def convert(node: yaml.Node, file: pathlib.Path) -> Any:
    if isinstance(node, yaml.MappingNode):
        return {convert(key, file): convert(value, file) for key, value in node.value}
    if isinstance(node, yaml.SequenceNode):
        return [convert(item, file) for item in node.value]
    word = Word(node.value)
    word.place = f"{file}:{node.start_mark.line + 1}"
    return word


def read(directory: pathlib.Path = DIRECTORY) -> Catalog:
    catalog = Catalog({}, {})
    for file in sorted(directory.rglob("*.yaml")):
        content = convert(yaml.compose(file.read_text(), LOADER), file.relative_to(ROOT) if file.is_relative_to(ROOT) else file)
        if file.name.startswith("_"):
            catalog.shared["" if file.parent == directory else file.parent.name] = content
        else:
            catalog.types |= content
    return catalog
