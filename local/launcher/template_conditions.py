"""CloudFormation: a resource exists only while its condition holds.

AWS: a condition can use Fn::Join, and a change set adds or removes a resource whose condition changes. The emulator takes a joined list as never
empty, and its change sets list resources whatever their conditions. They also take every Fn::GetAtt as empty, and so miss a condition that switches
from one attribute to another. And they say that any change of a bucket, a key or a policy may replace it.
"""

from typing import Any

from ministack.services.cloudformation import changesets, engine, handlers, stacks

REPLACING_PROPERTIES = {"AWS::S3::Bucket": ["BucketName"], "AWS::S3::BucketPolicy": ["Bucket"], "AWS::KMS::Key": [], "AWS::KMS::Alias": ["AliasName"],
                        "AWS::IAM::Policy": []}

_evaluate = engine._evaluate_conditions
_resolve_for_diff = changesets._resolve_props_for_diff
_property_recreation = stacks._property_recreation


def install() -> None:
    """Puts the supplement in place."""
    for module in (changesets, engine, handlers, stacks):
        module._evaluate_conditions = evaluate
    changesets._resolve_props_for_diff = resolve_for_diff
    stacks._property_recreation = property_recreation


def property_recreation(resource_type: str, name: str) -> Any:
    """Whether a change of this property replaces the resource."""
    if resource_type in REPLACING_PROPERTIES:
        return "Always" if name in REPLACING_PROPERTIES[resource_type] else "Never"
    return _property_recreation(resource_type, name)


def evaluate(template: dict[str, Any], parameters: dict[str, Any]) -> Any:
    """The emulator's result for the conditions, with their lists joined."""
    def joined(value: Any) -> Any:
        match value:
            case {"Fn::Join": [separator, {"Ref": name}]}:
                return separator.join(item.strip() for item in parameters[name]["Value"].split(","))
            case dict():
                return {key: joined(inner) for key, inner in value.items()}
            case list():
                return [joined(inner) for inner in value]
        return value

    return _evaluate({"Conditions": joined(template.get("Conditions", {}))}, parameters)


def resolve_for_diff(template: dict[str, Any], parameters: dict[str, Any], *stack: str) -> Any:
    """The resources that a change set compares."""
    if not template:
        return {}
    holds = evaluate(template, parameters)
    present = {name: resource for name, resource in template.get("Resources", {}).items() if holds.get(resource.get("Condition"), True)}
    return _resolve_for_diff({**template, "Resources": _name_attributes(present)}, parameters, *stack)


def _name_attributes(value: Any) -> Any:
    """Replaces each Fn::GetAtt with a text that differs between attributes."""
    match value:
        case {"Fn::GetAtt": str(attribute)}:
            return attribute
        case {"Fn::GetAtt": parts}:
            return {"Fn::Join": [".", parts]}
        case dict():
            return {key: _name_attributes(inner) for key, inner in value.items()}
        case list():
            return [_name_attributes(inner) for inner in value]
    return value
