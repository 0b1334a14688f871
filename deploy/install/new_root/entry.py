"""The settings of a new root module's workspace. Only its name and its backend come from the pull request."""

import json
import pathlib
import sys
import tempfile
from typing import Any

from ... import DeployError, backend_keys, workspace_access
from ...settings import Settings
from ..checkout import Checkout, printable
from ..new_roots import STARTS_EMPTY
from . import location
from .request import NewRoot

# It gets these if the repository's workspaces agree on them. None lets a plan read anything.
SHARED_FIELDS = ("engine", "policy", "owner", "namespace", "default_region", "slack", "approvers", "distinct_approver", "known_proposer",
                 "plan_expiry_seconds", "drift_hours")
SHARED_PARAMETERS = (workspace_access.PRINCIPALS, workspace_access.PERMISSION_SET, "PermissionsBoundaryArn")
# It gets none of these, not even from `workspace_defaults`.
READING_FIELDS = ("reads", "secrets", "plan_reads")
READING_PARAMETERS = ("PlanSecretArns",)

Told = dict[str, Any]


def shared(values: list[Told]) -> Told:
    """The items that all have."""
    return {name: value for name, value in values[0].items() if all(each.get(name) == value for each in values)}


def apply_policy(siblings: list[Told]) -> str:
    """That of the repository's workspaces which apply. If they differ, a person chooses."""
    known = sorted({each.get("parameters", {}).get("ApplyPolicyArns", "") for each in siblings if not each.get("beside")})
    if len(known) <= 1:
        return "".join(known)
    choice = f"the repository's workspaces have different IAM policies for applies: {'; '.join(filter(None, known))}"
    if sys.stdin.isatty() and (answer := input(f"Choose one for the new workspace, because {choice}\nARN: ").strip()):
        return answer
    raise DeployError(f"nothing was changed: {choice}. Add --apply-policy ARN")


def plan_policy(siblings: list[Told], partition: str) -> str:
    """The installer's default, unless the repository's workspaces have replaced it by one of their own."""
    default = workspace_access.aws_policy(partition, "ReadOnlyAccess")
    own = shared([each.get("parameters", {}) for each in siblings]).get("PlanPolicyArns", default)
    return default if default in map(str.strip, own.split(",")) else str(own)


def make(settings: Settings, siblings: list[Told], root: NewRoot, policies: dict[str, str]) -> Told:
    """`siblings` are the settings of the repository's other workspaces, with the defaults. `policies` are parameters."""
    common, defaults = shared(siblings), settings.workspace_defaults
    fields = {"engine": defaults.get("engine", siblings[0]["engine"]), "policy": defaults.get("policy", "default")}
    fields |= {name: common[name] for name in SHARED_FIELDS if name in common}
    fields["pull_requests"] = {"repository": siblings[0]["pull_requests"]["repository"]} | shared([each["pull_requests"] for each in siblings])
    fields |= {name: [] for name in READING_FIELDS if defaults.get(name)}

    given = defaults.get("parameters", {})
    parameters = {name: value for name, value in shared([each.get("parameters", {}) for each in siblings]).items() if name in SHARED_PARAMETERS}
    parameters |= policies | dict.fromkeys(READING_PARAMETERS, "")
    parameters = {name: value for name, value in parameters.items() if value != given.get(name, "")}

    own = {name: value for name, value in fields.items() if value != defaults.get(name)}
    return own | _state(siblings, root, _resolve(settings, fields["engine"], root)) | ({"parameters": parameters} if parameters else {})


def _state(siblings: list[Told], root: NewRoot, kept: Told) -> Told:
    """Its state is side by side, sealed or kept, like those of the others. `kept` has the fields that keep it."""
    if all(each.get("beside") for each in siblings):
        if not kept:
            raise DeployError(printable(f"nothing was changed: the repository is in side-by-side mode, which needs an S3 backend in {root.directory}"))
        return {"beside": {name: root.backend[name] for name in ("bucket", "key", "region")}}
    seals = any(str(each.get("old_state")).startswith("s3://") for each in siblings) and not any(each.get("backend") for each in siblings)
    return ({"old_state": root.url} if kept and seals else kept) | {STARTS_EMPTY: True}


def _resolve(settings: Settings, engine: Told, root: NewRoot) -> Told:
    """The backend and its keys, as `plangate repo init` resolves them. That command reads a directory which has nothing but the arguments."""
    if not root.backend:
        return {}
    with tempfile.TemporaryDirectory() as name:
        top = pathlib.Path(name)
        (top / ".git").mkdir()
        (top / "root").mkdir()
        (top / "root/main.tf").write_text('terraform {\n  backend "s3" {}\n}\n')
        assignment = {"workspace": "root", "backend_config": [f"{setting}={value}" for setting, value in root.backend.items()]}
        (top / "plangate.yaml").write_text(json.dumps({"folders": {"root": assignment}}, ensure_ascii=False), encoding="utf-8")
        # No run has used the location yet, so none can take a lock that the backend does not name.
        report, written = Checkout(top, "", "").init({"region": settings.region, "image": {"engines": [engine]}}, "--keep-state", "--no-lock")

    kept = {name: value for name, value in written.get("workspaces", {}).get("root", {}).items() if name in ("backend", backend_keys.SETTING)}
    if location.urls(kept) == {root.url}:
        return kept
    causes = "; ".join(each["message"] for each in report["left_out"]) or "its location is not exactly the one that was checked"
    raise DeployError(printable(f"nothing was changed: the backend of {root.directory} cannot be used: {causes}"))
