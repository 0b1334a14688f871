"""JSON for people: keywords in their usual order, and short values on one line."""

import json
from typing import Any

WIDTH = 160
FIRST = ["$schema", "$id", "openapi", "info", "operationId", "name", "title", "summary", "description", "$ref", "type", "required", "properties", "if", "then"]
LAST = ["metrics", "paths", "components", "$defs"]
RANK = {key: place - len(FIRST) for place, key in enumerate(FIRST)} | {key: place + 1 for place, key in enumerate(LAST)}


def dumps(value: Any) -> str:
    return layout(ordered(value), "", "") + "\n"


def ordered(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: ordered(value[key]) for key in sorted(value, key=lambda key: (RANK.get(key, 0), key))}
    return [ordered(item) for item in value] if isinstance(value, list) else value


def layout(value: Any, indent: str, label: str) -> str:
    line = indent + label + json.dumps(value)
    if len(line) < WIDTH or not isinstance(value, dict | list):
        return line
    parts = [(f"{json.dumps(key)}: ", item) for key, item in value.items()] if isinstance(value, dict) else [("", item) for item in value]
    opening, closing = ("{", "}") if isinstance(value, dict) else ("[", "]")
    return f"{indent}{label}{opening}\n" + ",\n".join(layout(item, indent + "  ", key) for key, item in parts) + f"\n{indent}{closing}"
