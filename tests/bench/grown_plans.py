"""A large plan with the real provider's policies, references and many types: the first plans of the corpus, each called as a module many times."""

import itertools
import json
import re
from typing import Any

from tests.corpus import scanned
from tests.corpus.cases import Plan, changes

Module = dict[str, Any]
NAMING = {"name", "bucket", "identifier", "cluster_identifier", "function_name", "alarm_name", "dashboard_name", "replication_group_id", "creation_token"}


def with_own_names(plan: Plan, suffix: str) -> Plan:
    """Equal names would make each copy overwrite the others. Only whole values change, and the ends of ARNs."""
    values = (change["change"].get("after") or {} for change in changes(plan))
    names = {value for after in values for key, value in after.items() if key in NAMING and isinstance(value, str)}

    def renamed(value: Any) -> Any:
        match value:
            case dict():
                return {key: renamed(field) for key, field in value.items()}
            case list():
                return [renamed(element) for element in value]
            case str() if value in names or value.startswith("arn:") and re.split("[:/]", value)[-1] in names:
                return f"{value}-{suffix}"
        return value

    return plan | {"resource_changes": [each | {"change": renamed(each["change"])} for each in plan["resource_changes"]]}


def inside(call: str, module: Module) -> Module:
    return {"address": ".".join(filter(None, [call, module.get("address")])),
            "resources": [each | {"address": f"{call}.{each['address']}"} for each in module.get("resources", [])],
            "child_modules": [inside(call, child) for child in module.get("child_modules", [])]}


def document(resources: int) -> str:
    """A plan that creates at least that many resources."""
    originals = [plan for case, plan in scanned.creation_plans().items() if case.label == "created"]
    entries: list[dict[str, Any]] = []
    planned, prior, calls = [], [], {}
    for number, original in enumerate(itertools.cycle(originals)):
        if len(entries) >= resources:
            break
        plan, call = with_own_names(original, str(number)), f"module.m{number}"
        entries += [each | {"address": f"{call}.{each['address']}", "module_address": ".".join(filter(None, [call, each.get("module_address")]))}
                    for each in plan["resource_changes"]]
        planned.append(inside(call, plan["planned_values"]["root_module"]))
        prior.append(inside(call, plan.get("prior_state", {}).get("values", {}).get("root_module", {})))
        calls[f"m{number}"] = {"source": f"./m{number}", "module": plan["configuration"]["root_module"]}

    configuration = {"provider_config": originals[0]["configuration"]["provider_config"], "root_module": {"module_calls": calls}}
    return json.dumps({"format_version": "1.2", "terraform_version": originals[0]["terraform_version"],
                       "planned_values": {"root_module": {"child_modules": planned}}, "resource_changes": entries,
                       "prior_state": {"format_version": "1.0", "values": {"root_module": {"child_modules": prior}}},
                       "configuration": configuration, "errored": False}, separators=(",", ":"))
