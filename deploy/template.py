"""Reads a CloudFormation template as an account will see it: which resources its conditions create, and their names."""

import copy
import functools
import pathlib
import re
from typing import Any

import yaml


class _Loader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):  # type: ignore[misc]
    """YAML with CloudFormation's short functions in their long form."""


def _function(loader: yaml.SafeLoader, tag: str, node: yaml.Node) -> dict[str, Any]:
    name = tag if tag in ("Ref", "Condition") else f"Fn::{tag}"
    if isinstance(node, yaml.MappingNode):
        return {name: loader.construct_mapping(node, deep=True)}
    if isinstance(node, yaml.SequenceNode):
        return {name: loader.construct_sequence(node, deep=True)}
    assert isinstance(node, yaml.ScalarNode)
    value = loader.construct_scalar(node)
    return {name: value.split(".", 1) if tag == "GetAtt" else value}


_Loader.add_multi_constructor("!", _function)


def read(text: str) -> dict[str, Any]:
    """A template as data."""
    return copy.deepcopy(_parsed(text))


def declared(path: pathlib.Path) -> set[str]:
    """The parameters of a template."""
    return set((_parsed(path.read_text()) or {}).get("Parameters", {}))


@functools.lru_cache(8)
def _parsed(text: str) -> dict[str, Any]:
    """Several steps of a deployment read the same large template."""
    return yaml.load(text, _Loader)


class Template:
    """A template with the values of its parameters. Parameters that are not given have their defaults."""

    def __init__(self, text: str, given: dict[str, str], account: str, region: str, partition: str) -> None:
        read_template = read(text)
        pseudo = {"AWS::AccountId": account, "AWS::Region": region, "AWS::Partition": partition}
        defaults = {name: str(each["Default"]) for name, each in read_template.get("Parameters", {}).items() if "Default" in each}
        self.values = {**pseudo, **defaults, **given}
        self.conditions = read_template.get("Conditions", {})
        self.resources = {name: each for name, each in read_template["Resources"].items() if "Condition" not in each or self.holds(each["Condition"])}

    def holds(self, condition: Any) -> bool:
        """Whether a condition is true. It is a name or an expression."""
        if isinstance(condition, str):
            return self.holds(self.conditions[condition])
        (function, argument), = condition.items()
        if function == "Condition":
            return self.holds(argument)
        if function == "Fn::Equals":
            return self.text(argument[0]) == self.text(argument[1])
        if function == "Fn::Not":
            return not self.holds(argument[0])
        if function in ("Fn::And", "Fn::Or"):
            return (all if function == "Fn::And" else any)(self.holds(each) for each in argument)
        raise ValueError(f"unknown condition: {function}")

    def text(self, value: Any) -> str | None:
        """The value of a property as text. None if it depends on a resource, so that it is known only after the deployment."""
        if not isinstance(value, dict):
            return str(value)
        (function, argument), = value.items()
        if function == "Ref":
            return self.values.get(argument)
        if function == "Fn::If":
            return self.text(argument[1] if self.holds(argument[0]) else argument[2])
        if function == "Fn::Join":  # conditions join the values of a list parameter, which are text already
            return self.text(argument[1])
        if function == "Fn::Sub" and isinstance(argument, str):
            names = re.findall(r"\$\{([^}]+)\}", argument)
            if all(name in self.values for name in names):
                return re.sub(r"\$\{([^}]+)\}", lambda found: self.values[found[1]], argument)
        return None

    def named(self, resource: str, field: str) -> str | None:
        """A property of a resource as text."""
        return self.text(self.resources[resource].get("Properties", {}).get(field, {"Ref": "AWS::NoValue"}))
