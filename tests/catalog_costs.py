"""Lists the attributes that the price rules of the catalog read, so that the provider's schema can judge them."""

import re
from collections.abc import Iterator
from typing import Any

import yaml

from local.stack import ROOT


def _terms(rule: dict[str, Any]) -> Iterator[str]:
    values = rule.get("values", {})
    for value in values.values():
        yield from value["from"]
    used = list(rule.get("by_use", {}))
    for line in rule["lines"]:
        used += [*line.get("if", {}), *line.get("quantity", []), *line.get("above", []), *line.get("sized_by", []),
                 *re.findall("{(.*?)}", line.get("price", "")), line.get("each", ".")]
    yield from (factor for term in used for factor in str(term).split(" * ") if factor not in values and re.match("[a-z]", factor))


def attributes() -> Iterator[tuple[str, str]]:
    """Each type with a path in it, such as `.scaling_config.desired_size`."""
    rules = yaml.safe_load((ROOT / "shared/core/catalog/costs.yaml").read_text())["priced"]
    for kind, rule in rules.items():
        for term in _terms(rule) if " " not in kind else ():
            own, *hops = term.removeprefix("count(").removesuffix(")").split(">")
            yield kind, f".{own.removesuffix('.*')}"
            yield from ((hop.partition(".")[0], f".{hop.partition('.')[2]}") for hop in hops)
