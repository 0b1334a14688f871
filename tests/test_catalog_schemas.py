"""The comparison of the catalog with a schema finds mistakes, with their file and line. tests/real/test_catalog.py has the real schemas."""

import pathlib

import pytest

from tests import catalog
from tests.catalog_schemas import Judge

QUEUE = {"block": {"attributes": {"name": {"type": "string"}}, "block_types": {"redrive": {"block": {"attributes": {"count": {"type": "number"}}}}}}}
JUDGE = Judge({"aws_queue": QUEUE, "aws_line": QUEUE, "aws_topic": {"block": {}}})


def problems(directory: pathlib.Path, file: str, text: str) -> list[str]:
    (directory / "aws").mkdir()
    (directory / "aws" / file).write_text(text)
    return [problem.removeprefix(f"{directory}/aws/") for problem in JUDGE.problems(catalog.read(directory))]


@pytest.mark.parametrize("field", [
    "name: {attributes: [WORD]}",
    "access_rules: {attributes: {WORD: exact}}",
    'access_sentences: [{text: "Gives[ {name,WORD}]"}]',
    "unset_with: {name: [WORD]}",
    "policy_size: {attribute: WORD}",
    "harms: [{change: zero, paths: [name, .WORD]}]",
    "deletion: {skipped_by: WORD}",
    "deletion: {remains: [{if: {WORD: set}}]}",
])
@pytest.mark.parametrize(("word", "expected"), [("redrive.count", []), ("redrive.cuont", ["queue.yaml:3: there is no attribute redrive.cuont"])])
def test_a_misspelled_attribute_fails_with_its_file_and_line(tmp_path: pathlib.Path, field: str, word: str, expected: list[str]) -> None:
    assert problems(tmp_path, "queue.yaml", f"aws_queue:\n  access: none\n  {field.replace('WORD', word)}\n") == expected


@pytest.mark.parametrize(("file", "text", "count"), [
    ("a.yaml", "aws_qeue: {access: none}", 1),
    ("a.yaml", "aws_old: {not_in_schema: former}", 0),
    ("a.yaml", "aws_queue: {not_in_schema: former}", 1),
    ("a.yaml", "aws_queue: {aliases: [aws_line]}", 0),
    ("a.yaml", "aws_queue: {aliases: [aws_topic]}", 1),
    ("a.yaml", "aws_queue: {harms: [{keys: [replicaCount]}]}", 0),
    ("a.yaml", "aws_queue: {unset: [old], former_attributes: [old]}", 0),
    ("a.yaml", "aws_queue: {unset: [name], former_attributes: [name]}", 1),
    ("_provider.yaml", "harms: [{paths: [count]}]", 0),
    ("_provider.yaml", "harms: [{paths: [.count]}]", 1),
    ("_provider.yaml", "harms: [{types: [aws_top*], paths: [count]}]", 1),
    ("_provider.yaml", "harms: [{types: [aws_nothing_*], change: deleted}]", 1),
])
def test_only_what_is_marked_may_be_missing(tmp_path: pathlib.Path, file: str, text: str, count: int) -> None:
    assert [problem.partition(" ")[0] for problem in problems(tmp_path, file, text)] == [f"{file}:1:"] * count


def test_the_types_without_a_class_are_listed(tmp_path: pathlib.Path) -> None:
    problems(tmp_path, "a.yaml", "aws_queue: {aliases: [aws_line], access: none}\naws_topic: {noun: topic}")
    assert JUDGE.without_class(catalog.read(tmp_path), "aws") == ["aws_topic"]
