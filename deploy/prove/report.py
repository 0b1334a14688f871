"""The report. It has only the fields that are named here, and each text from AWS passes `scrub`."""

import json
import os
import pathlib
import re

from . import trial_settings
from .results import HELD, SCHEMA, Result
from .trial import Trial

LONGEST = 800
# In this order: a pattern, and what stands in its place. ARNs come before them.
HIDDEN = (
    (r"\w+://[^\s\"'`)]+", "URL"),
    (r"(?i)\b(x-amz-[\w-]+|signature|credential|token)=[^\s\"']+", "SIGNATURE"),
    (r"(assumed-role|federated-user)/[^\s\"']+", "SESSION"),
    (r"\b(AKIA|ASIA|AROA|AIDA)[A-Z0-9]{12,}(:[^\s\"']+)?", "KEY"),
    (r"[\w.+=,-]+@[\w.-]+", "ADDRESS"),
    (r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "ID"),
    (r"\b(vpc|subnet|sg|eni|vpce|igw|nat)-[0-9a-f]{8,}|\b[op]-[0-9a-z]{8,}", "ID"),
    (r"\b[0-9a-z]{10}(?=\.execute-api\.)", "ID"),
    # Secrets, tokens and encoded messages. Names of actions and errors have no digit.
    (r"(?=[A-Za-z+/=]*\d)[A-Za-z0-9+/=]{32,}[\w+/=-]*|[\w+/=-]{100,}", "TEXT"),
    (r"\d{12,}|\b\d{4}-\d{4}-\d{4}\b", "ACCOUNT"),
    (r"\b\d{1,3}(\.\d{1,3}){3}\b", "IP"),
)
CODE = r"\b(?:AccessDenied\w*|Unauthorized[A-Z]\w+|(?:[A-Z][a-z]+)+Exception|(?:[A-Z][a-z]+){2,}Error)\b|(?<=An error occurred \()[A-Za-z.]+(?=\))"


def private(trial: Trial) -> list[str]:
    """What is known not to belong in a report, and has no form by which `scrub` could find it."""
    names = trial.account.caller["Arn"].split(":", 5)[5].split("/")[1:]
    credentials = [os.environ.get(name, "") for name in ("AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")]
    return [trial.secret, *credentials, str(trial.folder), str(pathlib.Path.home()), *names]


def scrub(text: str, trial: str, words: list[str]) -> str:
    """One line of limited length, without `words`. Of an ARN, it keeps the service, and the resource only if that is the trial's or AWS's."""
    def arn(found: re.Match[str]) -> str:
        service, account, resource = found.groups()
        resource = re.sub("(assumed-role/[^/]+)/.*", r"\1", resource).replace("assumed-role/", "role/")
        is_own = account == "aws" or trial in resource or re.search("plangate[/-]ws-", resource)
        return f"{service}:{resource if is_own else 'RESOURCE'}"

    text = re.sub(r"arn:[\w-]+:([\w-]+):[\w*-]*:([\w*]*):([^\s\"'`)]+)", arn, text)
    for word in sorted((each for each in words if len(each) > 1), key=len, reverse=True):
        # A short name can be a part of any word.
        text = re.sub(re.escape(word) if len(word) > 15 else rf"(?<!\w){re.escape(word)}(?!\w)", "NAME", text)
    for pattern, replacement in HIDDEN:
        text = re.sub(pattern, replacement, text)
    line = " ".join("".join(each if each.isprintable() else " " for each in text).split())
    return line if len(line) <= LONGEST else f"{line[:LONGEST]}..."


def _entry(result: Result) -> dict[str, object]:
    code = re.search(CODE, result.detail) if result.outcome != HELD else None
    return {"name": result.name, "result": result.outcome, "seconds": result.seconds, "code": code[0] if code else None, "detail": result.detail,
            "advice": result.advice or None}


def write(trial: Trial) -> pathlib.Path:
    """The results are scrubbed already."""
    settings, path = trial.settings, trial.folder / "report.json"
    parameters = settings.parameters | trial.gate
    # The prefix is releases/VERSION-DIGEST.
    release = trial.gate.get("CodePrefix", "").removeprefix("releases/")
    report = {
        "schema": SCHEMA, "release": release or None, "architecture": trial.gate.get("Architecture"), "region": settings.region,
        "emulator": trial.is_emulated, "engine": settings.workspaces[trial_settings.PLAIN]["engine"],
        "parameters": {name: settings.parameters.get(name, parameters[name]) for name in trial_settings.CHOICES if name in parameters},
        "also_set": [name for name in trial_settings.REFERENCES if parameters.get(name)],
        "assumptions": [_entry(each) for each in trial.results.values()]}
    path.write_text(json.dumps(report, indent=2) + "\n")
    return path
