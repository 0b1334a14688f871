"""The role of a coding agent: which routes it can call, and that no other policy gives it more."""

import fnmatch
import json
import re
from typing import Any

from deployed import ACCOUNT, ROOT, Gate
from local.stack import refused
from templates import arns, statements, template

TEMPLATE = template("agent.yaml")


def test_the_role_calls_no_route_that_changes_anything_but_its_proposals() -> None:
    (_, allowed), = statements(TEMPLATE)
    (_, denied), = statements(TEMPLATE, "Deny")
    assert (denied["Action"], denied["NotResource"]) == ("*", allowed["Resource"])

    patterns = [arn.partition("${ApiId}/$default/")[2] for arn in arns(allowed["Resource"])]
    paths = json.loads((ROOT / "docs/openapi.json").read_text())["paths"]
    routes = [method.upper() + re.sub(r"\{\w+\}", "ID", path) for path, methods in paths.items() for method in methods]
    reached = {route for route in routes if any(fnmatch.fnmatchcase(route, pattern) for pattern in patterns)}
    assert {route for route in reached if not route.startswith("GET/")} == {"POST/v1/bundles", "POST/v1/runs", "POST/v1/runs/ID/cancel"}


def test_an_attached_policy_or_the_trust_of_another_role_gives_it_nothing(gate: Gate) -> None:
    iam = gate.stack.client("iam")
    parameters = {"ApiId": gate.outputs["ApiId"], "PrincipalArns": f"arn:aws:iam::{ACCOUNT}:root"}
    role = gate.stack.deploy(ROOT / "infra/agent.yaml", "coding-agent", parameters)["RoleArn"]
    trust = {"Effect": "Allow", "Principal": {"AWS": role}, "Action": "sts:AssumeRole"}
    trusting = iam.create_role(RoleName="trusts-the-agent", AssumeRolePolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [trust]}))
    everything = {"Effect": "Allow", "Action": "*", "Resource": "*"}
    iam.put_role_policy(RoleName="coding-agent", PolicyName="mistake", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [everything]}))
    agent: Any = gate.stack.session_for_role(role, "test")

    def refusals() -> list[bool]:
        return [
            refused(agent.client("s3").get_object, Bucket="code", Key="release/run.asl.json"),
            refused(agent.client("iam").list_roles),
            refused(agent.client("sts").assume_role, RoleArn=trusting["Role"]["Arn"], RoleSessionName="agent"),
        ]

    assert refusals() == [True] * 3
    iam.delete_role_policy(RoleName="coding-agent", PolicyName="propose")
    assert refusals() == [False] * 3, "the template's denial has refused them"
