"""Validates `deploy.json` with its published schema, which `local/generate/deploy_schema.py` writes."""

import functools
import json
from typing import Any

from . import DeployError
from .places import PAGES

PATH = "docs/schemas/deploy.v1.json"
STACK = "[a-z][a-z0-9]{1,15}"
NAME = "[a-z][a-z0-9-]{0,39}"
REGION = "[a-z]{2,4}(-[a-z]+)+-[0-9]"
LOGIN = r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,254}"
BOT_LOGIN = rf"{LOGIN}(\[bot\])?"
TYPE_NAMES = {"string": "a string", "object": "a JSON object", "array": "a list", "integer": "a number", "boolean": "true or false"}


@functools.cache
def _schema() -> Any:
    return json.loads((PAGES / PATH).read_text())


def actions() -> list[str]:
    """The permissions that a person can have."""
    return list(_schema()["$defs"]["action"]["enum"])


def rule_sets() -> list[str]:
    """The built-in rule sets."""
    return list(_schema()["$defs"]["rule_set"]["enum"])


def validate(settings: Any, where: str) -> None:
    """Raises a DeployError for the outermost violation."""
    import jsonschema  # slow to import, and most programs that import this module read no settings

    errors = jsonschema.Draft202012Validator(_schema()).iter_errors(settings)
    # A misspelt field explains a missing one.
    if error := min(errors, key=lambda each: (len(each.absolute_path), each.validator == "required", each.validator != "not"), default=None):
        raise DeployError(_describe(error, where))


def _describe(error: Any, where: str) -> str:
    """The library's own messages repeat whole values, which can be long or secret."""
    path = [step for step in error.absolute_path if isinstance(step, str)]
    place, parent = (f"{where}: {'.'.join(steps)}" if steps else where for steps in (path, path[:-1]))
    is_item = bool(path) and isinstance(error.absolute_path[-1], int)
    subject = f"{parent}: {'an entry of ' * is_item}`{path[-1]}`" if path else where

    if error.validator == "additionalProperties":
        allowed = error.schema["properties"]
        return f"{place}: unknown fields: {', '.join(sorted(error.instance.keys() - allowed))}. The allowed fields are {', '.join(allowed)}"
    if error.validator == "required":
        return f"{place}: `{next(name for name in error.validator_value if name not in error.instance)}` is missing"
    if error.validator == "enum":
        return f"{parent}: `{error.instance}` is not a known {error.schema['title']}; choose from {', '.join(error.validator_value)}"
    if "propertyNames" in error.schema_path:
        return f"{place}: `{error.instance}` {error.schema['errorMessage']}"
    if "errorMessage" in error.schema:
        return f"{subject} {error.schema['errorMessage']}"
    types = error.validator_value if isinstance(error.validator_value, list) else [error.validator_value]
    return f"{subject} has the wrong type: it must be {' or '.join(TYPE_NAMES[each] for each in types if each != 'null')} (docs/operate/settings.md#settings)"
