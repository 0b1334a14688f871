"""docs/openapi.json: valid, with the routes of the template, and with every refusal.

That the API answers as it says is held by every story of the end-to-end tests (tests/e2e/published.py) and by tests/api/test_fuzzed.py.
"""

import json
import pathlib
import re
import sys

import jsonschema_rs
import schemathesis

ROOT = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT), str(ROOT / "tests/e2e"), str(ROOT / "infra/tests")]
from published import API, BASE, OPENAPI, answer_validator, operations, schemas  # noqa: E402
from templates import template  # noqa: E402


def test_its_routes_and_their_security_are_those_of_the_template():
    routes = {resource["Properties"]["RouteKey"]: resource["Properties"]["AuthorizationType"]
              for resource in template("gate.yaml")["Resources"].values()
              if resource["Type"] == "AWS::ApiGatewayV2::Route" and resource["Properties"]["ApiId"] != {"Ref": "ConsoleApi"}}
    used = set()
    for method, path, operation in operations():
        matching = [key for key in routes if re.fullmatch(re.sub(r"\\\{\w+\\\+\\\}", ".+", re.escape(key)).replace("ANY", "[A-Z]+"), f"{method.upper()} {path}")]
        matching = [key for key in matching if "+" not in key] or matching  # API Gateway prefers a route without a greedy part
        assert len(matching) == 1, (method, path)
        used.update(matching)
        security = operation.get("security", API["security"])
        without_iam = "link" if path.startswith("/page/") else path.split("/")[1]
        assert security == [{"sigv4" if routes[matching[0]] == "AWS_IAM" else without_iam: []}], (method, path)
    assert used == set(routes), "a route of the template has no description"


def test_it_is_valid_and_each_of_its_schemas_leads_somewhere():
    schemathesis.openapi.from_path(ROOT / "docs/openapi.json").validate()
    for method, path, operation in operations():
        for status, response in operation["responses"].items():
            assert answer_validator(method, path, status) or "$ref" not in response
        assert operation["operationId"] and operation["summary"].endswith("."), (method, path)
    assert len({operation["operationId"] for _, _, operation in operations()}) == len(operations())
    used = set(re.findall(r"#/components/schemas/(\w+)", str(API)))
    assert used == set(API["components"]["schemas"])


def test_no_schema_is_named_by_a_number():
    """Two types with one name would give `Step2`."""
    assert [name for name in API["components"]["schemas"] if re.search(r"(?<![V\d])\d", name)] == []


def test_every_refusal_belongs_to_a_route():
    described = json.dumps([API["paths"], API["components"]["responses"]])
    assert [reason for reason in schemas()["common.v1.json"]["$defs"]["refusal_reason"]["enum"] if f"`{reason}`: " not in described] == []


def test_what_is_asked_for_is_closed_and_what_is_answered_is_open():
    for name, schema in API["components"]["schemas"].items():
        closed = schema.get("additionalProperties") is False
        assert "x-source" in schema or closed == name.endswith(("Request", "Put")), name


def test_it_refers_to_no_other_file_and_declares_the_release_on_each_route_of_iam():
    assert re.findall(r'"\$ref": "([^#].*?)"', json.dumps(API)) == []
    assert API["components"]["parameters"]["Release"]["name"] == "plangate-release"
    with_header = {path for path, item in API["paths"].items() if {"$ref": "#/components/parameters/Release"} in item.get("parameters", [])}
    assert with_header == {path for path in API["paths"] if path.startswith("/v1/")}


def test_a_workspace_can_leave_its_profile():
    """As in shared/control-plane/control/src/tests/settings/configure_rights.rs."""
    published = jsonschema_rs.Registry([(OPENAPI, API), *((BASE + name, schema) for name, schema in schemas().items())], draft=jsonschema_rs.Draft202012)
    put = jsonschema_rs.Draft202012Validator({"$ref": f"{OPENAPI}#/components/schemas/WorkspacePut"}, registry=published)
    whole = json.loads((ROOT / "docs/schemas/examples/workspace.v1.json").read_text())[0]

    def accepts(spec):
        return put.is_valid({"request_id": "0123456789abcdef", "namespace": "payments", "owner": "payments-team", "spec": spec})

    assert all(map(accepts, [whole, {"profile": "standard", "name": "payments"}, {**whole, "profile": None}]))
    assert not any(map(accepts, [{"name": "payments"}, {**whole, "profile": 5}, {**whole, "profile": ""}]))
