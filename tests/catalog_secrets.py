"""Writes the catalog's list of the arguments that providers mark as sensitive or write-only."""

import pathlib
from collections.abc import Iterator

from tests.catalog import Json

FILE = pathlib.Path(__file__).parents[1] / "shared/core/catalog/secret_arguments.txt"
PREFIXES = {"resource_schemas": "", "data_source_schemas": "data.", "ephemeral_resource_schemas": "ephemeral."}


def secret_paths(block: Json) -> Iterator[str]:
    for name, attribute in block.get("attributes", {}).items():
        if not (attribute.get("optional") or attribute.get("required")):
            continue
        if attribute.get("sensitive") or attribute.get("write_only"):
            yield name
        else:
            yield from (f"{name}.{path}" for path in secret_paths(attribute.get("nested_type", {})))
    for name, nested in block.get("block_types", {}).items():
        yield from (f"{name}.{path}" for path in secret_paths(nested["block"]))


def render(providers: list[Json]) -> str:
    """One line for each type that has such arguments: its name, and their paths."""
    types = {
        prefix + kind: sorted(secret_paths(schema["block"]))
        for provider in providers for section, prefix in PREFIXES.items() for kind, schema in provider.get(section, {}).items()}
    return "".join(f"{kind} {' '.join(paths)}\n" for kind, paths in sorted(types.items()) if paths)
