"""The page of the fields that people write, from their schemas."""

import json
from collections.abc import Iterator
from typing import Any

from local.generate.markdown import codes, page, prose, table

Schema = dict[str, Any]
KINDS = ["workspace", "policy", "grant", "principal", "group", "profile", "repository"]
TYPES = {"array": "list", "integer": "number"}
BOUNDS = [("minimum", "maximum", ""), ("minLength", "maxLength", " characters"), ("minItems", "maxItems", " items")]


def fields(schemas: dict[str, Schema]) -> str:
    blocks = ["This page lists every field of workspace settings, policies, other configuration documents and `plangate.yaml`. An unknown field is an error.",
              "In a field's path, `[]` stands for each item of a list, and `*` for each key of a map. A nested field that is marked as required is required "
              "only if its parent is present. A name in parentheses, such as (`bedrock`), is the `binding` that the field belongs to.",
              "A default holds for a document that omits the field. The installer [writes other values](../guides/pull-requests.md#choose-what-a-merge-does) "
              "into a new workspace, such as `pull_requests.apply: on-merge`."]
    for kind in KINDS:
        file = f"{kind}.v1.json"
        blocks += [f"## {kind.title()}", prose(schemas[file]["description"]) + f" The JSON Schema [{file}](../schemas/{file}) has the exact validation rules."]
        blocks.append(table(["field", "type", "default", "description"], dict.fromkeys(rows(schemas, file, schemas[file], ""))))
    return page("Configuration fields", "the Rust types and their comments", *blocks)


def alternatives(schemas: dict[str, Schema], file: str, schema: Schema) -> list[tuple[str, Schema]]:
    """The forms of a value other than null, each with the file that describes it."""
    if "$ref" in schema:
        other, _, name = schema["$ref"].removeprefix("schemas/").partition("#/$defs/")
        file = other or file
        return alternatives(schemas, file, schemas[file]["$defs"][name] if name else schemas[file])
    if "type" not in schema and (choices := schema.get("anyOf") or schema.get("oneOf")):
        return [form for choice in choices for form in alternatives(schemas, file, choice)]
    return [] if schema.get("type") == "null" else [(file, schema)]


def rows(schemas: dict[str, Schema], file: str, schema: Schema, path: str, variant: str = "") -> Iterator[tuple[str, ...]]:
    """The fields below a value. `variant` names the alternative to which they belong."""
    if "properties" in schema and any("$ref" in each for each in schema.get("anyOf", [])):  # it narrows the form of another field, which has the rows
        return
    forms = alternatives(schemas, file, schema)
    for place, form in forms:
        if "items" in form and "additionalProperties" in form:  # any value, which is recursive
            continue
        properties = form.get("properties", {})
        tag = next((name for name, field in properties.items() if "const" in field and len(forms) > 1), None)
        only = f" (`{properties[tag]['const']}`)" if tag else variant
        required = form.get("required", [])
        for name in dict.fromkeys([*required, *properties]):
            field, below = properties[name], f"{path}.{name}".lstrip(".")
            default = "required" if name in required else f"`{json.dumps(field['default'])}`" if "default" in field else ""
            yield f"`{below}`{'' if name == tag else only}", value(schemas, place, field), default, (form if name == tag else field).get("description", "")
            yield from rows(schemas, place, field, below, only)
        for keyword, suffix in (("items", "[]"), ("additionalProperties", ".*")):
            if form.get(keyword):
                yield from rows(schemas, place, form[keyword], path + suffix, only)


def value(schemas: dict[str, Schema], file: str, schema: Schema) -> str:
    """The type and the range of a value, in words."""
    return " or ".join(dict.fromkeys(in_words(schemas, place, form) for place, form in alternatives(schemas, file, schema)))


def in_words(schemas: dict[str, Schema], file: str, form: Schema) -> str:
    if "const" in form or "enum" in form:
        listed = form.get("enum") or [form["const"]]
        return codes(listed) if len(listed) < 10 else "code"
    name = form.get("type", "any value")
    name = name[0] if isinstance(name, list) else name
    words = str(form.get("format") or TYPES.get(name, name))
    for least, most, unit in BOUNDS:
        if form.get(most, 2**31) < 2**31:
            words += f" ({form.get(least, 'up')} to {form[most]}{unit})"
    return f"{words} of {value(schemas, file, form['items'])}" if name == "array" and "items" in form else words
