"""Where the time of a run goes: measured on the laptop stack, and calculated for AWS with what that cannot show (aws_times.json).

A run has two spans: from the proposal to the question for a person, and from the decision to the end. The stack starts a task, loads no image, and hears
of a receipt at once. On AWS each task is provisioned, pulls its image and starts; each function starts anew if it was not called for some minutes.
"""

import json
import pathlib
import statistics
import subprocess
from typing import Any

from .history import WAITS, Step

KNOWN = json.loads((pathlib.Path(__file__).parent / "aws_times.json").read_text())
ENGINE, PROVIDERS = "engine", "installation of providers (init)"


def figure(name: str) -> float:
    """A figure of AWS."""
    return float(KNOWN["figures"][name]["value"])


def of_tasks(phase: str) -> float:
    """The median of what tasks took for one of their phases."""
    return statistics.median(task[phase] for task in KNOWN["tasks"] if task[phase] is not None)


def image_bytes(programs: pathlib.Path, engine: pathlib.Path) -> int:
    """The size of the runner's image: its programs as `make image` packs them."""
    pack = ["gzip", "-4"]
    return sum(len(subprocess.run([*pack, "--stdout", str(path)], capture_output=True, check=True).stdout) for path in (programs / "plangate-runner", engine))


def measured(span: Any, steps: list[Step]) -> dict[str, float]:
    """Seconds by part of a Span, whose execution made these calls."""
    within = [step for step in steps if span.begun <= step.begun <= span.ended]
    tasks = sum(step.seconds for step in within if step.is_task)
    functions = sum(step.seconds for step in within if not step.is_task and step.state != WAITS)
    providers = span.engine.get("init", 0.0)
    engine = sum(span.engine.values()) - providers
    return {
        ENGINE: engine, PROVIDERS: providers, "runner, with transfers": tasks - engine - providers, "functions of the steps": functions,
        "requests, and waits between the steps": span.seconds - tasks - functions}


def on_aws(parts: dict[str, float], image: int, cold_seconds: float) -> dict[str, float]:
    """The same on AWS, for an image of so many bytes and functions whose cold starts take so long together."""
    return {
        **parts,
        "provisioning and start of the task": of_tasks("provisioning") + of_tasks("start"),
        "pull of the image": image / figure("pull_bytes_per_second"),
        "event of the receipt": figure("event"),
        "cold starts of functions": cold_seconds}


def start_of_task(image: int) -> float:
    """Seconds from RunTask until the program of an image of so many bytes begins."""
    return of_tasks("provisioning") + of_tasks("start") + image / figure("pull_bytes_per_second")


def own(parts: dict[str, float]) -> float:
    """The gate's own time: all but the engine. A laptop that keeps its providers does not install them again."""
    return sum(parts.values()) - parts[ENGINE]


def table(question: dict[str, float], end: dict[str, float]) -> str:
    """Both spans, part by part."""
    lines = [f"{'':40}{'to the question':>16}{'to the end':>12}   (seconds)"]
    lines += [f"{part:40}{question.get(part, 0):16.2f}{end.get(part, 0):12.2f}" for part in {**question, **end}]
    lines += [f"{'all':40}{sum(question.values()):16.2f}{sum(end.values()):12.2f}", f"{'all but the engine':40}{own(question):16.2f}{own(end):12.2f}"]
    return "\n".join(lines)
