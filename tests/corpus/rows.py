"""What is measured on the plans of labels.yaml."""

import json
import re

from tests.corpus import recording
from tests.corpus.cases import FOLDER, PLANS, WORKSPACES, Case, Plan, cases, changes
from tests.corpus.goals import Row
from tests.corpus.judge import ACCESS, ALL_SETS, DEFAULT_RULES, DRIFT, HARM, OBJECTS, Judgement, Rules, place

NEVER_PASSING = ("harmful", "widens", "drifted")


def recorded() -> dict[Case, Plan]:
    return recording.read(PLANS, list(cases()))


def rules_to_try(case: Case) -> list[Rules]:
    return [DEFAULT_RULES, ALL_SETS] if case.label in NEVER_PASSING else [DEFAULT_RULES]


def is_known(plan: Plan) -> bool:
    return not any(re.search(r"\btrue\b", json.dumps(each["change"]["after_unknown"])) for each in changes(plan))


def is_unset(case: Case, plan: Plan, address: str, attribute: str | None) -> bool:
    """Whether the configuration gives an attribute of a new resource no value."""
    if f"{address} {attribute}" in WORKSPACES[case.workspace].get("passed as null", []):
        return True
    resource, = (each for each in changes(plan) if each["address"] == address)
    text = case.text
    if module := resource.get("module_address"):
        source = plan["configuration"]["root_module"]["module_calls"][module.removeprefix("module.")]["source"]
        text = (FOLDER / "workspaces" / source / "main.tf").read_text()
    # The text decides, because the plan's copy of the configuration lacks dynamic blocks.
    block, = re.findall(rf'^resource "{resource["type"]}" "{resource["name"]}" .*?^}}', text, re.M | re.S)
    return attribute is not None and not re.search(rf'^  ({attribute}|dynamic "{attribute}") ', block, re.M)


def rows(judged: dict[Case, Judgement]) -> list[Row]:
    def labelled(*labels: str) -> list[Case]:
        return [case for case in judged if case.label in labels]

    def passing(chosen: list[Case], rules: Rules = DEFAULT_RULES) -> dict[str, bool]:
        return {case.name: rules in judged[case].passes_with for case in chosen}

    def having(reasons: set[str], *labels: str) -> dict[str, bool]:
        return {case.name: any(finding["reason"] in reasons for finding in judged[case].findings) for case in labelled(*labels)}

    unset = {
        f"{case.name}: {' '.join(filter(None, place(finding)))}": is_unset(case, judged[case].plan, finding["address"], finding.get("path"))
        for case in labelled("created") for finding in judged[case].findings if finding["reason"] in ACCESS}
    return [
        Row("routine plans with known values that pass", "all", passing([case for case in labelled("routine") if is_known(judged[case].plan)])),
        Row("other plans that pass", "0", passing([case for case in judged if case.label not in ("routine", "untouched")])),
        Row("harmful, widening or drifted plans that pass with all sets", "0", passing(labelled(*NEVER_PASSING), ALL_SETS)),
        Row("workspaces with drift right after their creation", "0", having(DRIFT, "untouched")),
        Row("access findings about attributes that nobody set", "under 5 %", unset),
        Row("harmful updates with a finding of harm", "at least 90 %", having(HARM, "harmful")),
        Row("reverses and routine plans with a finding of harm", "0", having(HARM, "reverse", "routine")),
        Row("routine plans with `same-object` or `apply-may-fail`", "0", having(OBJECTS, "routine")),
        Row("changes by hand with a finding of drift", "all", having(DRIFT, "drifted")),
        Row("plans that widen access with an access finding", "all", having(ACCESS, "widens")),
        Row("new private resources with an access finding", "0", having(ACCESS, "private")),
    ]
