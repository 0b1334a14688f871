"""The example documents of earlier releases open in this one, and released names stay."""

import json
import pathlib

import pytest

from test_schemas import WITHOUT_READER, problems, read, text

ROOT = pathlib.Path(__file__).resolve().parents[1]
FIXTURES = ROOT / "tests/upgrade/fixtures"


@pytest.fixture(params=sorted(path.parent.name for path in FIXTURES.glob("*/examples")))
def examples(request):
    found = [(path.name, document) for path in sorted((FIXTURES / request.param / "examples").iterdir()) for document in json.loads(path.read_text())]
    assert found
    return found


def test_old_documents_are_valid_under_todays_schemas(examples):
    assert [(name, found) for name, document in examples if (found := problems(name, document))] == []


def test_todays_readers_open_old_documents(examples):
    questions = [(name, text(document)) for name, document in examples if name not in WITHOUT_READER]
    assert [(question, why) for question, why in zip(questions, read(questions), strict=True) if why] == []


def test_released_operation_ids_and_metrics_keep_their_names():
    routes = json.loads((ROOT / "docs/openapi.json").read_text())["paths"].items()
    ids = {f"{method} {route} {each['operationId']}" for route, item in routes for method, each in item.items() if method != "parameters"}
    assert set((ROOT / "tests/released_operation_ids.txt").read_text().splitlines()) <= ids

    metrics = {metric["name"] for metric in json.loads((ROOT / "docs/metrics.json").read_text())["metrics"]}
    assert set((ROOT / "tests/released_metrics.txt").read_text().split()) <= metrics
