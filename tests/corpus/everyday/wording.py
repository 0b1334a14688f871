"""Whether findings say what happens. The test is the same for any wording; README.md has its limits."""

import re
from typing import Any

from tests.corpus.everyday.cases import Danger
from tests.corpus.judge import ACCESS, HARM, Judgement

# The sentences that fit any resource, such as "An unknown or redacted value may widen access".
GENERIC = re.compile(r"unknown or redacted|cannot (determine|assess)|^(Access may be widened|and \d+ more)$", re.I)
DESTROYED = {"protected-resource-deleted", "protected-resource-replaced"}


def is_specific(finding: dict[str, Any]) -> bool:
    """Without `text`, `guard` prints the general meaning of the reason. A text joins the effects at one place with `; `."""
    return "text" in finding and any(not GENERIC.search(effect) for effect in finding["text"].split("; "))


def about(judgement: Judgement, address: str | None) -> list[dict[str, Any]]:
    """The findings of access or harm of one resource."""
    return [finding for finding in judgement.findings if finding.get("address") == address and finding["reason"] in ACCESS | HARM]


def says_what_happens(judgement: Judgement, danger: Danger) -> bool:
    if danger.destroys:
        return any(finding["reason"] in DESTROYED and finding.get("address") == danger.destroys for finding in judgement.findings)
    return any(is_specific(finding) and danger.names in finding["text"] for finding in about(judgement, danger.at))


def quoted(findings: list[dict[str, Any]]) -> str:
    return " / ".join(finding.get("text", finding["reason"]) for finding in findings) or "no finding"
