"""CloudFormation: a resource exists only while its condition holds.

AWS: a condition can use Fn::Join, and a change set adds or removes a resource whose condition changes. The emulator takes a joined list as never
empty, and its change sets list resources whatever their conditions.
"""

from typing import Any

from ministack.services.cloudformation import changesets, engine, handlers, stacks

_evaluate = engine._evaluate_conditions
_resolve_for_diff = changesets._resolve_props_for_diff


def install() -> None:
    """Puts the supplement in place."""
    for module in (changesets, engine, handlers, stacks):
        module._evaluate_conditions = evaluate
    changesets._resolve_props_for_diff = resolve_for_diff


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
    return _resolve_for_diff({**template, "Resources": present}, parameters, *stack)
