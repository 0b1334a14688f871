"""The pages of parameters and of the rights of each role, from the CloudFormation templates."""

import json
from collections.abc import Iterator
from typing import Any

from local.generate.markdown import codes, page, prose, table

Json = dict[str, Any]
Conditions = tuple[str, ...]
TITLES = {"gate.yaml": "Control plane", "workspace.yaml": "Workspace", "estate.yaml": "Target account", "witness-copy.yaml": "Audit checkpoint copies",
          "agent.yaml": "Coding agent"}
COLUMNS = ["statement", "actions", "resources", "conditions"]


def parameters(templates: dict[str, Json]) -> str:
    blocks = [prose("This page lists the parameters of plangate's CloudFormation templates. "
                    "docs/operate/network.md explains where to set them. "
                    "`plangate-install` fills in the values that it can derive from the release or from another stack.")]
    for file, template in templates.items():
        rows = []
        for name, each in template["Parameters"].items():
            default = "required" if "Default" not in each else "empty" if each["Default"] == "" else f"`{each['Default']}`"
            values = [f"{word} {each[key]}." for key, word in (("MinValue", "At least"), ("MaxValue", "At most")) if key in each]
            values += [f"Values: {codes(each['AllowedValues'])}."] if "AllowedValues" in each else []
            rows.append((f"`{name}`", default, " ".join([each.get("Description", ""), *values])))
        blocks += [f"## {TITLES[file]}", f"`infra/{file}`", table(["parameter", "default", "meaning"], rows)]
    return page("CloudFormation parameters", "the templates in infra", *blocks)


def roles(templates: dict[str, Json]) -> str:
    blocks = [prose("""This page lists every IAM policy statement in plangate's CloudFormation templates. A role has the permissions of its own statements
        and of its attached policies. The resource policies of keys, buckets, topics and functions are listed after the roles, and can allow or deny more.
        In a role's table, a statement "for" a principal is the trust policy, which says who can assume the role. `${Name}` refers to a parameter or a
        resource of the template, and "if" marks something that exists only under a template condition. docs/operate/threat-model.md explains what an
        attacker could do with each role.""")]
    for file, template in templates.items():
        resources = template["Resources"]
        blocks += [f"## {TITLES[file]}", f"`infra/{file}`"]
        for name in sorted(resources, key=lambda name: (resources[name]["Type"] != "AWS::IAM::Role", resources[name]["Type"], name)):
            if rows := list(statement_rows(policies(resources[name]))):
                blocks += [f"### {name}", summary(name, resources), table(COLUMNS, rows)]
    return page("IAM permissions of each role", "the templates in infra", *blocks)


def policies(resource: Json) -> Json:
    """The properties of a resource. The permission of a function is a statement in another spelling."""
    properties: Json = resource.get("Properties", {})
    if resource["Type"] != "AWS::Lambda::Permission":
        return properties
    rest = dict(properties)
    return {"Effect": "Allow", "Principal": rest.pop("Principal"), "Action": rest.pop("Action"), "Resource": rest.pop("FunctionName"), "Condition": rest}


def summary(name: str, resources: Json) -> str:
    resource = resources[name]
    attached = texts(resource["Properties"].get("ManagedPolicyArns", []))
    for other, policy in resources.items():
        holders = branches(policy.get("Properties", {}).get("Roles", []), (policy["Condition"],) if "Condition" in policy else ())
        attached += [f"`${{{other}}}`" + note(when) for role, when in holders if role == {"Ref": name}]
    exists = note((resource["Condition"],) if "Condition" in resource else ())
    lists = {"Attached policies": attached, "Permissions boundary": texts(resource["Properties"].get("PermissionsBoundary", []))}
    return f"`{resource['Type']}`{exists}." + "".join(f" {label}: {', '.join(names)}." for label, names in lists.items() if names)


def statement_rows(value: Any, conditions: Conditions = ()) -> Iterator[tuple[str, ...]]:
    """The statements anywhere in a value, so that no kind of policy is overlooked."""
    for each, when in branches(value, conditions):
        if isinstance(each, dict) and "Effect" in each:
            principals = with_exceptions(each, "Principal")
            label = f"{'**Deny** ' if each['Effect'] == 'Deny' else ''}{each.get('Sid', '')}{note(when)}{f' for {principals}' if principals else ''}"
            yield label, with_exceptions(each, "Action"), with_exceptions(each, "Resource"), "<br>".join(texts(each.get("Condition", [])))
        elif isinstance(each, dict):
            yield from statement_rows(list(each.values()), when)


def with_exceptions(statement: Json, key: str) -> str:
    return ("all except " if f"Not{key}" in statement else "") + ", ".join(texts(statement.get(key, statement.get(f"Not{key}", []))))


def branches(value: Any, when: Conditions = ()) -> Iterator[tuple[Any, Conditions]]:
    """The members of a value or a list, each with the conditions under which it exists."""
    match value:
        case list():
            for member in value:
                yield from branches(member, when)
        case {"Fn::If": [condition, then, otherwise]}:
            yield from branches(then, (*when, condition))
            yield from branches(otherwise, (*when, f"not {condition}"))
        case _ if value != {"Ref": "AWS::NoValue"}:
            yield value, when


def texts(value: Any) -> list[str]:
    return [text(each) + note(when) for each, when in branches(value)]


def text(value: Any) -> str:
    match value:
        case {"Ref": name}:
            return f"`${{{name}}}`"
        case {"Fn::GetAtt": parts}:
            return f"`${{{'.'.join(parts)}}}`"
        case {"Fn::Sub": str(pattern)}:
            return "`" + pattern.replace("${AWS::Partition}", "aws").replace("${AWS::Region}", "REGION").replace("${AWS::AccountId}", "ACCOUNT") + "`"
        case {"Fn::Select": [0, {"Fn::Split": ["-", {"Ref": "ExchangeBucket"}]}]}:
            return "`GATE`"
        case {"Fn::Split": [",", joined]}:
            return text(joined)
        case {"Fn::Join": [",", joined]}:
            return ", ".join(texts(joined))
        case {"Fn::Sub": [pattern, {"Gate": _}]}:
            return text({"Fn::Sub": pattern.replace("${Gate}", "GATE")})
        case {"Fn::Sub": [pattern, variables]}:
            return f"{text({'Fn::Sub': pattern})} with {text(variables)}"
        case dict() if not any(key.startswith("Fn::") for key in value):
            return "<br>".join(f"{key} {line}" for key, inner in value.items() for line in ", ".join(texts(inner)).split("<br>"))
    return f"`{value if isinstance(value, str) else json.dumps(value)}`"


def note(when: Conditions) -> str:
    return f" (if {' and '.join(when)})" if when else ""
