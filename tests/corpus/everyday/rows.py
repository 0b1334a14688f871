"""What is measured on the everyday plans."""

import collections

from tests.corpus import recording
from tests.corpus.cases import Case, Plan, changes
from tests.corpus.everyday.cases import AWS, OTHERS, cases, recording_of
from tests.corpus.everyday.wording import about, is_specific, quoted, says_what_happens
from tests.corpus.goals import Row
from tests.corpus.judge import ALL_SETS, HARM, OBJECTS, Judgement


def recorded() -> dict[Case, Plan]:
    return recording.read(recording_of(AWS), list(cases(AWS))) | recording.read(recording_of(OTHERS), list(cases(OTHERS)))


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
    harmless = [case for group in (AWS, OTHERS) for case in cases(group) if case.label in ("routine", "harmless")]
    false_harm = {case.name: any(finding["reason"] in HARM for finding in judged[case].findings) for case in harmless}
    foreseen = {case.name: any(finding["reason"] in OBJECTS for finding in judged[case].findings) for case in harmless}
    return [
        Row("routine changes that pass with all three sets", "at least 70 %", passing(judged, AWS, "routine")),
        Row("other changes that pass with all three sets", "0", others),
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
