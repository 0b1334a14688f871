"""A part of `make bench-growth`: time and memory of the commands of an auditor for exports of two sizes, held against bounds."""

import hashlib
import json
import os
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Mapping

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = ROOT / "target/debug/plangate"
SIZES = (1_000, 10_000)
EVENTS, WORKSPACES = 10, 1_000
# How much more than the number of runs the time may grow, and how much the memory in all.
MOST_TIME, MOST_MEMORY = 2.0, 3.0
DIGITS = "0123456789abcdefghjkmnpqrstvwxyz"
AT = "2026-11-30T05:00:00Z"
MILLISECONDS = 1_796_014_800_000
# The arguments behind the folder. The two reports list every run.
COMMANDS = {"verify": [], "report": [], "report --resource": ["aws_instance.web"], "access": []}


def identity(kind: str, number: int, length: int) -> str:
    """An id in the form of the control plane."""
    return f"{kind}-" + "".join(DIGITS[number >> (5 * place) & 31] for place in reversed(range(length)))


def digest(text: str) -> str:
    """The digest of a text."""
    return f"sha256:{hashlib.sha256(text.encode()).hexdigest()}"


def canonical(value: object) -> str:
    """Compact JSON with sorted keys."""
    return json.dumps(value, sort_keys=True, separators=(",", ":"))


class Chain:
    """An audit chain that is the same in the table and in the archive."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.events: list[tuple[str, str]] = []
        self.digest: str | None = None

    def add(self, what: Mapping[str, object]) -> None:
        """Appends an event."""
        event = {
            "schema": "plangate.audit-event.v1", "chain": self.name, "seq": len(self.events) + 1, "previous": self.digest, "at": AT,
            "actor": {"kind": "gate", "function": "api"}, "what": what}
        text = canonical(event)
        self.digest = digest(text)
        self.events.append((text, self.digest))

    def head(self) -> dict[str, object]:
        """The last event."""
        return {"seq": len(self.events), "digest": self.digest}

    def write(self, folder: pathlib.Path) -> str:
        """Writes the files of the chain; gives its line among the heads."""
        numbered = list(enumerate(self.events, 1))
        for store, lines in (
            ("table", [{"seq": seq, "digest": stored, "event": text} for seq, (text, stored) in numbered]),
            ("archive", [{"seq": seq, "later_versions": 0, "event": text} for seq, (text, _) in numbered]),
        ):
            (folder / store / f"{self.name}.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
        return json.dumps({"chain": self.name, "head": json.dumps(self.head())}) + "\n"


def record(chain: Chain, file: pathlib.Path) -> None:
    """Adds the events of an applied run, and writes its projection: it creates ten resources of its own, and updates a common one."""
    unknown = {"id": {"after": {"unknown": True}}}
    created = [{"actions": ["create"], "address": f"aws_instance.{file.stem}[{index}]", "attributes": unknown} for index in range(10)]
    resources = [{**each, "type": "aws_instance"} for each in (*created, {"actions": ["update"], "address": "aws_instance.web", "attributes": {}})]
    counts = {"create": len(created), "update": 1, "delete": 0, "replace": 0}
    projection = canonical({"counts": counts, "format": 2, "outputs": [], "resources": resources})
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(projection)
    shown = digest(projection)
    chain.add({"type": "run-proposed", "kind": "applicable", "bundle": shown, "proposer": {"person": "ana", "arn": "arn"}, "origin": "person"})
    chain.add({"type": "plan-projected", "projection": shown, "bytes": len(projection), "counts": counts})
    chain.add({"type": "decided", "decision": {"choice": "approve", "by": {"kind": "automatic"}, "surface": "automatic", "projection": shown, "at": AT}})
    chain.add({"type": "apply-ordered", "order": shown, "artifact": shown, "projection": shown})
    chain.add({"type": "run-ended", "status": "applied", "guardrails": "eligible"})
    while len(chain.events) < EVENTS:
        chain.add({"type": "run-annotated", "note": "x" * 1000})


def configure(gate: Chain, ledgers: list[Chain]) -> None:
    """Adds a namespace and an approver for every ten workspaces."""
    def changed(chain: Chain, kind: str, name: str, spec: Mapping[str, object], namespace: str) -> None:
        chain.add({"type": "document-changed", "document": kind, "id": name, "after": "1", "spec_after": spec, "namespace_after": namespace})

    for number, ledger in enumerate(ledgers):
        team = f"team-{number // 10}"
        changed(ledger, "workspace", ledger.name.removeprefix("ws/"), {"name": f"shop-{number}"}, team)
        if number % 10 == 0:
            changed(gate, "principal", team, {"person": team, "iam": [{"account": "111122223333", "role": team}]}, team)
            changed(gate, "grant", team, {"person": team, "namespaces": [team], "actions": ["approve"]}, team)


def export(folder: pathlib.Path, runs: int) -> None:
    """Writes an export with this many runs."""
    for store in ("table", "archive"):
        for kind in ("run", "ws"):
            (folder / store / kind).mkdir(parents=True)
    ledgers = [Chain(f"ws/{identity('ws', number, 16)}") for number in range(WORKSPACES)]
    gate = Chain("gate")
    configure(gate, ledgers)
    heads = [gate.write(folder)]
    for number in range(runs):
        run = identity("run", MILLISECONDS << 80 | number, 26)
        chain, ledger = Chain(f"run/{run}"), ledgers[number % WORKSPACES]
        ledger.add({"type": "run-opened", "run": run})
        record(chain, folder / "projections" / ledger.name.removeprefix("ws/") / f"{run}.json")
        ledger.add({"type": "run-closed", "run": run, "status": "applied", "chain": chain.head()})
        heads.append(chain.write(folder))
    heads += [ledger.write(folder) for ledger in ledgers]
    (folder / "heads.jsonl").write_text("".join(heads))
    numbers = {"table": 0, "archive": 0, "witnesses": 0}
    summary = {"schema": "plangate.audit-export.v1", "began_at": AT, "audit_table": "bench", "archive_bucket": "bench", **numbers}
    (folder / "export.json").write_text(json.dumps(summary))


def measured(folder: pathlib.Path, command: str, runs: int) -> tuple[float, float]:
    """Processor time in seconds and memory in MB of a command, which has to find no mismatch and to print all rows."""
    name, *flags = command.split()
    with tempfile.TemporaryFile() as output:
        process = subprocess.Popen([PROGRAM, "audit", name, folder, *flags, *COMMANDS[command]], stdout=output, stderr=subprocess.DEVNULL)
        _, status, used = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        output.seek(0)
        rows = sum(1 for _ in output) - 1
    if process.returncode or rows != {"report": runs, "access": WORKSPACES + WORKSPACES // 10}.get(name, rows):
        sys.exit(f"`plangate audit {command}` ended with {process.returncode} after {rows} rows")
    return used.ru_utime + used.ru_stime, used.ru_maxrss / 1024


def main() -> None:
    """Measures both sizes, and compares them."""
    found: dict[str, list[tuple[float, float]]] = {command: [] for command in COMMANDS}
    for runs in SIZES:
        with tempfile.TemporaryDirectory() as temporary:
            folder = pathlib.Path(temporary) / "export"
            export(folder, runs)
            for command, figures in found.items():
                seconds, megabytes = measured(folder, command, runs)
                figures.append((seconds, megabytes))
                print(f"audit {command:<17} {runs:>6} runs, {runs * (EVENTS + 2):>7} events: {seconds:>5.1f} s of processor time, {megabytes:>3.0f} MB")
    for command, ((small, little), (large, much)) in found.items():
        if large / small > MOST_TIME * SIZES[1] / SIZES[0] or much / little > MOST_MEMORY:
            sys.exit(f"`plangate audit {command}` grows faster than the audit")


if __name__ == "__main__":
    main()
