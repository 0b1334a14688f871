"""Writes pages with the command line: of a plan document, and of a run that a small API on this machine serves."""

import contextlib
import datetime
import hashlib
import http.server
import json
import pathlib
import subprocess
import threading
from collections.abc import Iterator
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = ROOT / "target/debug/plangate"
EXAMPLES = ROOT / "docs/schemas/examples/run.v1.json"
VARIABLES = {
    "AWS_REGION": "eu-central-1", "AWS_ACCESS_KEY_ID": "example", "AWS_SECRET_ACCESS_KEY": "example", "AWS_EC2_METADATA_DISABLED": "true", "TZ": "UTC",
    "HOME": "/nonexistent"}


def plangate(*arguments: str | pathlib.Path, **variables: str) -> str:
    """The standard output of a command. `guard` and `review` end with 3 if they have findings."""
    ended = subprocess.run([PROGRAM, *arguments], env=VARIABLES | variables, capture_output=True, text=True)
    assert ended.returncode in ([0, 3] if arguments[0] in ("guard", "review") else [0]), ended.stderr
    return ended.stdout


def of_plan(plan: dict[str, Any], folder: pathlib.Path) -> pathlib.Path:
    """The page of a plan document."""
    (folder / "plan.json").write_text(json.dumps(plan))
    plangate("project", folder / "plan.json", "--html", folder / "plan.html")
    return folder / "plan.html"


def of_review(plan: dict[str, Any], folder: pathlib.Path, count: int) -> pathlib.Path:
    """The page of `plangate review` for so many copies of a plan."""
    files = [folder / f"payments-production-eu-central-{number}.json" for number in range(count)]
    for file in files:
        file.write_text(json.dumps(plan))
    plangate("review", *files, "--html", folder / f"review-{count}.html")
    return folder / f"review-{count}.html"


@contextlib.contextmanager
def served(answers: dict[str, str]) -> Iterator[str]:
    """An API with answers by the longest beginning of a path and its query."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = answers[max((path for path in answers if self.path.startswith(path)), key=len)].encode()
            self.send_response(200)
            self.send_header("content-type", "application/json")
            self.send_header("content-length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *arguments: Any) -> None:
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def of_run(plan: dict[str, Any], folder: pathlib.Path, policy: dict[str, Any] | None = None, **fields: Any) -> pathlib.Path:
    """The page of a run that waits for approval. The findings are those of `policy`."""
    (folder / "plan.json").write_text(json.dumps(plan))
    (folder / "policy.json").write_text(json.dumps({"schema": "plangate.policy.v1", **(policy or {})}))
    projection = plangate("project", folder / "plan.json", "--json", "--format", "2")
    digest = f"sha256:{hashlib.sha256(projection.encode()).hexdigest()}"
    run = json.loads(EXAMPLES.read_text())[0]
    for ended in ("review", "decision", "apply", "ended_at", "derived_from"):
        del run[ended]
    expires = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=7, minutes=52)
    run["plan"]["expires_at"] = expires.strftime("%Y-%m-%dT%H:%M:%SZ")
    run["projection"]["object"] |= {"digest": digest, "bytes": len(projection.encode())}
    run["guardrails"] = json.loads(plangate("guard", "--policy", folder / "policy.json", folder / "plan.json", "--json"))
    run |= {"status": "awaiting_approval", **fields}
    address = f"/v1/runs/{run['id']}"
    # The digest is that of the exact bytes.
    answer = f'{{"digest": "{digest}", "bytes": {len(projection.encode())}, "projection": {projection}}}'
    with served({address: json.dumps({"run": run}), f"{address}/projection": answer}) as api:
        plangate("show", run["id"], "--html", folder / "run.html", PLANGATE_API=api)
    return folder / "run.html"


def of_status(folder: pathlib.Path, count: int) -> pathlib.Path:
    """The status of so many workspaces, among them three layers with runs and problems."""
    now = datetime.datetime.now(datetime.UTC)
    example = json.loads(EXAMPLES.read_text())[0]
    ids = [f"ws-{number:016}" for number in range(count)]

    def moment(minutes: int) -> str:
        return (now + datetime.timedelta(minutes=minutes)).strftime("%Y-%m-%dT%H:%M:%SZ")

    def run(number: int, status: str, why: str, **fields: Any) -> dict[str, Any]:
        plan = example["plan"] | {"expires_at": moment(41)}
        return example | {"id": f"{example['id'][:-1]}{number}", "workspace": ids[number], "status": status, "proposed_at": moment(-19), "plan": plan,
                          "purpose": {"message": why}, **fields}

    last = {"id": example["id"], "status": "applied", "proposed_at": moment(-3000)}
    layers = [("network", {"drift": f"{example['id'][:-2]}zz"}), ("cluster", {"frozen": ["workspace"]}),
              ("payments-of-the-shop-production", {"failed_apply": example["id"]})]
    named = [*layers, *((f"service-{number}", {}) for number in range(len(layers), count))]
    workspaces = [
        {"kind": "workspace", "id": ids[number], "namespace": "shop", "owner": "o", "etag": "1", "status": {"lock": "free", "last_run": last, **status},
         "spec": {"name": name, "reads": [{"workspace": ids[number - 1]}] if number in (1, 2) else []}} for number, (name, status) in enumerate(named)]
    answers = {
        "/v1/whoami": {"identity": "arn", "person": "kim", "grants": [{"person": "kim", "workspaces": ["*"], "actions": ["read", "propose", "approve"]}]},
        "/v1/workspaces": {"documents": workspaces},
        "/v1/runs?limit=100&status=awaiting_approval": {"runs": [run(2, "awaiting_approval", "", purpose=None, provenance={"urgent": "Checkout is down"})]},
        "/v1/runs?limit=100": {"runs": [run(3, "applying", "Two more replicas")]},
        "/v1/runs?limit=50": {"runs": [run(0, "applied", "<img src=x onerror=alert(1)> Open port 443")]}}
    with served({path: json.dumps(answer) for path, answer in answers.items()}) as api:
        plangate("status", "--html", folder / "status.html", PLANGATE_API=api)
    return folder / "status.html"
