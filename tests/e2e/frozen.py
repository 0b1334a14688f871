"""Holds answers and records, as they are, against what a release has published (`releases/`)."""

import functools
import json
import urllib.parse

import jsonschema_rs

import published
from gate import World
from local import stores
from local.stack import ROOT


@functools.cache
def validator(release: str, reference: str) -> jsonschema_rs.Draft202012Validator:
    """The validator of a place in the files of a release."""
    folder = ROOT / "releases" / release
    files = [(f"json-schema:///{path.relative_to(folder)}", json.loads(path.read_text())) for path in (folder / "openapi.json", *folder.glob("schemas/*"))]
    registry = jsonschema_rs.Registry(files, draft=jsonschema_rs.Draft202012)
    return jsonschema_rs.Draft202012Validator({"$ref": f"json-schema:///{reference}"}, registry=registry, validate_formats=True)


def problems(release: str, reference: str, document: object) -> list[str]:
    """What a release would not accept in a document."""
    if not (ROOT / "releases" / release / reference.partition("#")[0]).exists():
        return [f"release {release} has no {reference}"]
    return [f"{'/'.join(map(str, error.instance_path))}: {error.message[:300]}" for error in validator(release, reference).iter_errors(document)]


def of_answer(release: str, method: str, path: str, status: int, answer: object) -> list[str]:
    """The problems of an answer of the API."""
    route = published.operation(method, path)[0].replace("/", "~1")
    pointer = f"/paths/{route}/{method.lower()}/responses/{status}/content/application~1json/schema" if status < 400 else "/components/schemas/Refusal"
    return problems(release, "openapi.json#" + urllib.parse.quote(pointer), answer)


def of_records(release: str, world: World) -> list[str]:
    """The problems of all that a control plane has stored."""
    stored = published.Stored(world.outputs)
    for place, content in stores.everything(world.stack):
        stored.look(place, content)
    documents = stored.documents()
    assert {"run.v1.json", "audit-event.v1.json", "work-order.v1.json", "receipt.v1.json"} <= {schema for _, schema, _ in documents}
    return [f"{place}: {problem}" for place, schema, document in documents for problem in problems(release, f"schemas/{schema}", document)]
