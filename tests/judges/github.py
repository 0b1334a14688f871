"""Requests, answers and webhooks, judged by GitHub's published OpenAPI descriptions and its GraphQL schema."""

import functools
import json
import re
from collections.abc import Iterator
from typing import Any

import graphql
import jsonschema_rs

from local import tools
from local.traffic import GitHubCall, GitHubWebhook

JSON = dict[str, Any]
# With these, the stand-in itself says that a request is wrong.
MALFORMED = (400, 422)


def of_call(call: GitHubCall) -> list[str]:
    """What is wrong with a request or its answer."""
    if (call.method, call.path) == ("POST", "/graphql"):
        return [f"GraphQL: {each}" for each in _of_query(call)]
    # Where a renamed repository redirects to. The description has only the names.
    path = re.sub(r"^/repositories/\d+", "/repos/owner/name", call.path)
    api = _description("openapi")
    template = api.template(call.method.lower(), path)
    if template is None:
        return [f"{call.method} {call.path}: no such operation"]
    operation = api.document["paths"][template][call.method.lower()]
    found = [] if call.status in MALFORMED else [f"request: {each}" for each in _of_request(api, operation, call)]
    found += [f"answer {call.status}: {each}" for each in _of_answer(api, operation, call)]
    return [f"{call.method} {template}: {each}" for each in found]


def of_webhook(webhook: GitHubWebhook) -> list[str]:
    """What is wrong with a webhook."""
    hooks, body = _description("openapi-webhooks"), json.loads(webhook.body)
    headers = {name.lower(): value for name, value in webhook.headers.items()}
    name = f"{headers['x-github-event']}-{body['action']}".replace("_", "-")
    if name not in hooks.document["webhooks"]:
        return [f"webhook {name}: no such event"]
    operation = hooks.document["webhooks"][name]["post"]
    found = [f"the header {each['name']} is missing" for each in operation["parameters"] if each.get("required") and each["name"].lower() not in headers]
    found += hooks.objections(operation["requestBody"]["content"]["application/json"]["schema"], body)
    return [f"webhook {name}: {each}" for each in found]


def _of_request(api: Description, operation: JSON, call: GitHubCall) -> Iterator[str]:
    parameters = {each["name"]: each for each in map(api.resolve, operation.get("parameters", [])) if each["in"] == "query"}
    yield from (f"the parameter `{name}` is missing" for name, each in parameters.items() if each.get("required") and name not in call.query)
    for name, text in call.query.items():
        if name not in parameters:
            yield f"no parameter `{name}`"
            continue
        schema = parameters[name]["schema"]
        value = int(text) if api.resolve(schema).get("type") == "integer" and text.isdigit() else text
        yield from (f"`{name}`: {each}" for each in api.objections(schema, value))
    body = operation.get("requestBody")
    if body is None:
        yield from ["it takes no body"] if call.body is not None else []
    elif call.body is not None or body.get("required"):
        yield from api.objections(body["content"]["application/json"]["schema"], call.body)


def _of_answer(api: Description, operation: JSON, call: GitHubCall) -> list[str]:
    described = api.resolve(operation["responses"].get(str(call.status), {}))
    if schema := described.get("content", {}).get("application/json", {}).get("schema"):
        return api.objections(schema, json.loads(call.answer))
    # Limits, redirects and refusals of any operation are described once, in prose.
    return ["no such status"] if call.status < 300 and not described else []


def _of_query(call: GitHubCall) -> list[str]:
    """The query must be valid, and executing it over the answer must give that answer."""
    try:
        query = graphql.parse(call.body["query"])
    except graphql.GraphQLError as error:
        return [error.message]
    if errors := graphql.validate(_graphql_schema(), query):
        return [error.message for error in errors]
    if call.status != 200:
        return []
    data = json.loads(call.answer)["data"]
    result = graphql.execute_sync(
        _graphql_schema(), query, data, variable_values=call.body.get("variables"), field_resolver=_answered_field, type_resolver=_asked_type)
    return [error.message for error in result.errors or []] or ([] if result.data == data else [f"the answer {data} is not {result.data}"])


def _answered_field(parent: JSON, info: graphql.GraphQLResolveInfo, **_arguments: Any) -> Any:
    """An answer has a field under its alias, if the query gives it one."""
    return parent.get(info.path.key)


def _asked_type(value: Any, info: graphql.GraphQLResolveInfo, _abstract: Any) -> str:
    """If an answer does not name the type of a node, it is the one that the query expects."""
    if "__typename" in value:
        return str(value["__typename"])
    selections = info.field_nodes[0].selection_set.selections
    return next(each.type_condition.name.value for each in selections if isinstance(each, graphql.InlineFragmentNode))


class Description:
    """An OpenAPI document."""

    def __init__(self, document: JSON) -> None:
        self.document = document
        self._validators: dict[int, Any] = {}

    def resolve(self, value: JSON) -> JSON:
        """What a reference refers to, or the value itself."""
        while "$ref" in value:
            value = functools.reduce(lambda parent, name: parent[name], value["$ref"].split("/")[1:], self.document)
        return value

    def template(self, method: str, path: str) -> str | None:
        """The path of the operation. Of several that fit, it is the one with the most fixed characters."""
        fitting = [template for template, pattern in self._patterns(method) if pattern.fullmatch(path)]
        return max(fitting, key=lambda template: len(re.sub(r"\{.*?\}", "", template)), default=None)

    @functools.cache  # noqa: B019 (the descriptions live as long as the process)
    def _patterns(self, method: str) -> list[tuple[str, re.Pattern[str]]]:
        patterns = []
        for template, operations in self.document["paths"].items():
            if method in operations:
                pattern = re.escape(template)
                for each in map(self.resolve, operations[method].get("parameters", [])):
                    text = r"\d+" if each.get("schema", {}).get("type") == "integer" else ".*" if each.get("x-multi-segment") else "[^/]+"
                    pattern = pattern.replace(re.escape(f"{{{each['name']}}}"), text)
                patterns.append((template, re.compile(pattern)))
        return patterns

    def objections(self, schema: JSON, value: Any) -> list[str]:
        """What is wrong with a value. That includes fields that the schema does not name, although it may tolerate them."""
        if id(schema) not in self._validators:
            self._validators[id(schema)] = jsonschema_rs.Draft202012Validator(self._plain(schema), validate_formats=True)
        found = [f"/{'/'.join(map(str, error.instance_path))}: {error.message[-200:]}" for error in self._validators[id(schema)].iter_errors(value)]
        return found + [f"{place}: no such field" for place in self._unknown([schema], value, "")]

    def _plain(self, schema: Any) -> Any:
        """JSON Schema without references, and without the `nullable` of OpenAPI 3.0."""
        if isinstance(schema, list):
            return [self._plain(each) for each in schema]
        if not isinstance(schema, dict):
            return schema
        schema = self.resolve(schema)
        plain = dict(schema)
        plain |= {key: self._plain(schema[key]) for key in ("items", "additionalProperties", "allOf", "anyOf", "oneOf") if key in schema}
        if "properties" in schema:
            plain["properties"] = {name: self._plain(each) for name, each in schema["properties"].items()}
        return {"if": {"type": "null"}, "else": plain} if schema.get("nullable") else plain

    def _unknown(self, schemas: list[JSON], value: Any, place: str) -> Iterator[str]:
        forms = [form for schema in schemas for form in self._forms(schema)]
        if isinstance(value, list):
            for number, each in enumerate(value):
                yield from self._unknown([form["items"] for form in forms if "items" in form], each, f"{place}/{number}")
        elif isinstance(value, dict) and any(form.get("properties") for form in forms):
            for name, each in value.items():
                if described := [form["properties"][name] for form in forms if name in form.get("properties", {})]:
                    yield from self._unknown(described, each, f"{place}/{name}") if isinstance(each, dict | list) else []
                elif not any(isinstance(form.get("additionalProperties"), dict) for form in forms):
                    yield f"{place}/{name}"

    def _forms(self, schema: JSON) -> list[JSON]:
        """A schema, its parts and its alternatives."""
        schema = self.resolve(schema)
        return [schema, *(form for key in ("allOf", "anyOf", "oneOf") for part in schema.get(key, []) for form in self._forms(part))]


def _read(package: str) -> JSON:
    tools.install_descriptions()
    return json.loads((tools.DESCRIPTIONS / f"{package}.json").read_bytes())


@functools.cache
def _description(package: str) -> Description:
    return Description(_read(package))


@functools.cache
def _graphql_schema() -> graphql.GraphQLSchema:
    return graphql.build_client_schema(_read("graphql-schema"), assume_valid=True)
