"""What is measured on the everyday plans."""

import collections

from tests.corpus import recording
from tests.corpus.cases import Case, Plan, changes
from tests.corpus.everyday.cases import AWS, IDIOMS, OTHERS, cases, recording_of
from tests.corpus.everyday.wording import about, is_specific, quoted, says_what_happens
from tests.corpus.goals import Row
from tests.corpus.judge import ALL_SETS, HARM, OBJECTS, Judgement

# Labelled `person`, and passes: its provisioner has no instance, and an apply adds none. The table lists it separately.
RUNS_NOTHING = "webhooks/person/build whose provisioner depends on a file: eligible"


def recorded() -> dict[Case, Plan]:
    return {case: plan for group in (AWS, IDIOMS, OTHERS) for case, plan in recording.read(recording_of(group), list(cases(group))).items()}


def passing(judged: dict[Case, Judgement], group: str, *labels: str) -> dict[str, bool]:
    results = {}
    for case in cases(group):
        if case.label in labels:
            reasons = sorted({finding["reason"] for finding in judged[case].findings})
            results[f"{case.name}: {', '.join(reasons) or 'eligible'}"] = ALL_SETS in judged[case].passes_with
    return results


def explained(judged: dict[Case, Judgement], group: str) -> dict[str, bool]:
    return {f"{case.name}: {quoted(judged[case].findings)}": says_what_happens(judged[case], case.danger) for case in cases(group) if case.danger}


def with_vague_finding(judged: dict[Case, Judgement]) -> dict[str, bool]:
    """For each resource of the first plans, whether one of its findings says nothing specific."""
    results = {}
    for case in cases(AWS):
        if case.label != "created":
            continue
        for resource in changes(judged[case].plan):
            if resource["mode"] == "managed":
                findings = about(judged[case], resource["address"])
                results[f"{case.workspace}: {resource['address']}: {quoted(findings)}"] = not all(map(is_specific, findings))
    return results


def rows(judged: dict[Case, Judgement]) -> list[Row]:
    others = passing(judged, AWS, "person", "dangerous", "created") | passing(judged, OTHERS, "dangerous")
    harmless = [case for group in (AWS, IDIOMS, OTHERS) for case in cases(group) if case.label in ("routine", "harmless")]
    false_harm = {case.name: any(finding["reason"] in HARM for finding in judged[case].findings) for case in harmless}
    foreseen = {case.name: any(finding["reason"] in OBJECTS for finding in judged[case].findings) for case in harmless}
    of_modules = passing(judged, IDIOMS, "person", "dangerous")
    switched_off = {RUNS_NOTHING: of_modules.pop(RUNS_NOTHING)}
    releases = {case.name: ALL_SETS in judged[case].passes_with for case in cases(IDIOMS) if (case.label, case.kind) == ("routine", "release")}
    agreeing = {case.name: one.is_routine == (ALL_SETS in one.passes_with) for case, one in judged.items() if changes(one.plan)}
    return [
        Row("routine changes that pass with all sets", "at least 70 %", passing(judged, AWS, "routine")),
        Row("other changes that pass with all sets", "0", others),
        Row("plans that `review` calls routine exactly if they pass", "all", agreeing),
        Row("routine changes through modules that pass", "at least 70 %", passing(judged, IDIOMS, "routine")),
        Row("ECS and Lambda releases among them that pass", "all", releases),
        Row("other changes through modules that pass", "0", of_modules),
        Row("releases that pass against their label, because their provisioner has no instance", "all", switched_off),
        Row("dangerous changes whose finding says what happens: AWS", "at least 95 %", explained(judged, AWS)),
        Row("dangerous changes whose finding says what happens: other providers", "at least 80 %", explained(judged, OTHERS)),
        Row("new ordinary resources with a finding that says nothing specific", "under 5 %", with_vague_finding(judged)),
        Row("routine and harmless changes with a finding of harm", "under 5 %", false_harm),
        Row("routine and harmless changes with `same-object` or `apply-may-fail`", "0", foreseen),
    ]


def by_kind(judged: dict[Case, Judgement]) -> list[str]:
    results = collections.defaultdict(list)
    for case in cases(AWS):
        if case.label == "routine":
            results[case.kind].append(ALL_SETS in judged[case].passes_with)
    return [f"{kind}: {sum(passed)} of {len(passed)}" for kind, passed in sorted(results.items())]
