"""Copies the schemas that the API refers to into its description, because generators of clients read only one file."""

import re
from typing import Any

# The keyword with the address of a copy's original.
SOURCE = "x-source"


def name_of(address: str, schema: dict[str, Any]) -> str:
    """`schemas/run.v1.json#/$defs/plan` is `RunV1Plan`. A variant is named after its tag."""
    file, _, pointer = address.removeprefix("schemas/").partition("#")
    whole, is_variant, _ = pointer.partition("/oneOf/")
    steps = [step for step in whole.split("/") if step not in ("$defs", "properties", "items")]
    return joined(file.removesuffix(".json"), *steps, tag_of(schema) if is_variant else "")


def tag_of(variant: dict[str, Any]) -> str:
    """Without a tag, it is the first required field."""
    tags = [field["const"] for field in variant["properties"].values() if isinstance(field.get("const"), str)]
    return str((tags or variant["required"])[0])


def joined(*parts: str) -> str:
    return "".join(word[:1].upper() + word[1:] for word in re.split("[-_. ]", " ".join(parts)))


def name_variants(components: dict[str, Any]) -> None:
    """Names those variants of the API's own schemas that contain another object, which openapi-python-client would drop."""
    for name, schema in list(components.items()):
        for place, variant in enumerate(schema.get("oneOf", [])):
            if any("properties" in field for field in variant.get("properties", {}).values()):
                components[own := joined(name, tag_of(variant))] = variant
                schema["oneOf"][place] = {"$ref": f"#/components/schemas/{own}"}


def for_generators(schema: dict[str, Any]) -> dict[str, Any]:
    """The same meaning in another notation: openapi-python-client skips a list without `items`, and writes invalid code for other constants than strings."""
    if schema.get("type") == "array" and "prefixItems" not in schema:
        return {"items": {}} | schema
    if isinstance(constant := schema.get("const"), int):
        kind = "boolean" if isinstance(constant, bool) else "integer"
        return {key: value for key, value in schema.items() if key != "const"} | {"type": kind, "enum": [constant]}
    return schema


def with_copies(api: dict[str, Any], schemas: dict[str, Any]) -> dict[str, Any]:
    """`schemas` has the files of docs/schemas by their names."""
    copies: dict[str, Any] = {}

    def copy(address: str) -> str:
        file, _, pointer = address.removeprefix("schemas/").partition("#")
        schema = schemas[file]
        for step in pointer.split("/")[1:]:
            schema = schema[int(step) if isinstance(schema, list) else step]
        name = name_of(address, schema)
        if name not in copies:
            schema = {key: value for key, value in schema.items() if key not in ("$schema", "$id", "$defs")}
            if "oneOf" in schema and "properties" not in schema:
                # openapi-python-client drops a variant without a name if it contains another object.
                schema["oneOf"] = [{"$ref": f"#{pointer}/oneOf/{place}"} if "properties" in each else each for place, each in enumerate(schema["oneOf"])]
            # Before its parts, which can refer to it.
            copies[name] = {SOURCE: address}
            copies[name] |= rewritten(schema, file)
        if copies[name][SOURCE] != address or name in api["components"]["schemas"]:
            raise ValueError(f"two schemas would be called {name}")
        return f"#/components/schemas/{name}"

    def rewritten(value: Any, file: str) -> Any:
        if isinstance(value, list):
            return [rewritten(item, file) for item in value]
        if not isinstance(value, dict):
            return value
        fields = {key: rewritten(item, file) for key, item in value.items()}
        if isinstance(reference := value.get("$ref"), str) and not reference.startswith("#/components/"):
            address = file + reference if reference.startswith("#") else reference.removeprefix("schemas/")
            fields["$ref"] = copy(f"schemas/{address.removesuffix('#')}")
        return for_generators(fields)

    result: dict[str, Any] = rewritten(api, "")
    name_variants(result["components"]["schemas"])
    result["components"]["schemas"] |= copies
    return result
