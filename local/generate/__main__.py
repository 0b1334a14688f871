"""Writes all generated files. With --check, it names those that are out of date, and changes nothing."""

import argparse
import json
import os
import pathlib
import subprocess
import sys

from deploy.template import read
from infra.render import render
from local.generate import code_pages, deploy_schema, examples, fields, json_text, self_contained, template_pages
from local.generate.markdown import MARK

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = pathlib.Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "debug/plangate"
# Projections have a reader and a writer of their own, so no type describes them.
BY_HAND = {"docs/schemas/projection.v1.json", "docs/schemas/projection.v2.json"}


def generated() -> dict[str, str]:
    """The text of each generated file, by its path."""
    code = json.loads(subprocess.run([PROGRAM, "generate-reference"], stdout=subprocess.PIPE, check=True).stdout)
    schemas, gate = code["files"], render()
    api = schemas.pop("openapi.json")
    by_hand = {pathlib.PurePath(name).name: json.loads((ROOT / name).read_text()) for name in BY_HAND}
    templates = {"gate.yaml": read(gate)} | {name: read((ROOT / "infra" / name).read_text()) for name in template_pages.TITLES if name != "gate.yaml"}
    return {f"docs/schemas/{name}": json_text.dumps(schema) for name, schema in schemas.items()} | {
        "docs/schemas/deploy.v1.json": json_text.dumps(deploy_schema.schema(schemas)),
        "infra/gate.yaml": gate,
        "docs/openapi.json": json_text.dumps(self_contained.with_copies(api, schemas | by_hand)),
        "docs/metrics.json": json_text.dumps(code["metrics"]),
        "docs/reference/commands.md": code_pages.commands(code["command"]),
        "docs/reference/fields.md": fields.fields(schemas),
        "docs/reference/metrics.md": code_pages.metrics(code["metrics"]),
        "docs/reference/parameters.md": template_pages.parameters(templates),
        "docs/reference/reasons.md": code_pages.reasons(code),
        "docs/reference/roles.md": template_pages.roles(templates),
        "docs/reference/routes.md": code_pages.routes(api, schemas),
        "docs/reference/waiting.md": code_pages.waiting(code["waiting"]),
    }


def update(root: pathlib.Path, files: dict[str, str], check: bool) -> list[str]:
    """Returns what is still wrong afterwards. Unchanged files are not touched, so nothing is compiled again."""
    marked = [path for path in root.glob("docs/reference/*.md") if MARK in path.read_text()]
    present = {path.relative_to(root).as_posix() for path in [*root.glob("docs/schemas/*.json"), *marked]}
    problems = [f"{name} has no source: delete or move it" for name in sorted(present - files.keys() - BY_HAND)]
    for name, text in files.items():
        path = root / name
        if path.exists() and path.read_bytes() == text.encode():
            continue
        if check:
            problems.append(f"{name} differs from its source: run `make generate`")
        else:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(text.encode())
            print(f"wrote {name}")
    return problems


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="only compare")
    arguments = parser.parse_args()
    pages, problems = examples.pages(ROOT)
    sys.exit("\n".join(update(ROOT, generated() | pages, arguments.check) + problems) or None)
