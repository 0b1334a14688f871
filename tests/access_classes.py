"""Adds new resource types of a provider to the access classes of the guardrails, without a class.

In a folder with a configuration that requires the provider:

    tofu init
    tofu providers schema -json >schema.json
    tofu version -json >versions.json

Then, here:

    .venv/bin/python -m tests.access_classes schema.json versions.json

Replace each `?` with a class. shared/guardrails/src/access/table/classes.rs explains the classes, and its test fails until no `?` is left. Types that a
newer version of the provider no longer has stay, because configurations may use an older version.
"""

import json
import pathlib
import sys
from typing import Any

FILES = pathlib.Path(__file__).resolve().parents[1] / "shared/guardrails/src/access/table/classes"


def merged(text: str, types: set[str], version: str) -> str:
    """The text of a file with these types too. Its first line names the provider and the newest version that it covers."""
    head, *lines = text.splitlines()
    classes = dict(line.split(" ") for line in lines)
    classes = dict.fromkeys(types, "?") | classes
    return "\n".join([f"{head.rsplit(' ', 1)[0]} {version}", *(f"{name} {classes[name]}" for name in sorted(classes))]) + "\n"


def update(files: pathlib.Path, schema: dict[str, Any], versions: dict[str, str]) -> list[str]:
    """Updates the files of the providers in the schema. Returns the types without a class."""
    found = []
    for file in sorted(files.glob("*.txt")):
        provider = file.read_text().split()[1]
        for address, content in schema["provider_schemas"].items():
            if address.split("/", 1)[1] == provider:
                types = {name for name in content["resource_schemas"] if name.startswith(f"{file.stem}_")}
                file.write_text(merged(file.read_text(), types, versions[address]))
        found += [line.split(" ")[0] for line in file.read_text().splitlines() if line.endswith(" ?")]
    return found


if __name__ == "__main__":
    schema, versions = (json.loads(pathlib.Path(path).read_text()) for path in sys.argv[1:3])
    print("\n".join(update(FILES, schema, versions["provider_selections"])) or "every type has a class")
