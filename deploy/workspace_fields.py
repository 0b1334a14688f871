"""The fields of a workspace's document, as `deploy.json` gives them."""

import json
from typing import Any

from .places import PAGES

SCHEMA = "docs/schemas/workspace.v1.json"
# The settings decide these alone: once a line is removed, the field has its default again.
OWNED = ("engine", "policy", "plan_expiry_seconds", "secrets", "slack", "reads", "output_readers", "plan_reads", "pull_requests", "automatic_approval",
         "reviewer", "warning_model")
# A state does not move, so only the first document gets this.
INITIAL = ("engine_workspace",)
# The installer takes these from the workspace's key in the settings, and from its stack.
DERIVED = ("name", "plan_role", "apply_role", "sealed_bucket", "sealed_key")
# All others stay as they are while the settings omit them. The settings are read before there is a CLI, so this reads the schema that the CLI publishes.
OPTIONAL = tuple(field for field in json.loads((PAGES / SCHEMA).read_text())["properties"] if field not in OWNED + INITIAL + DERIVED)
FIELDS = OWNED + OPTIONAL + INITIAL
MERGED = ("parameters", "variables")
ID_PLACEHOLDER = "${workspace_id}"
# A merge before the evening can still be approved the next morning.
PULL_REQUEST_EXPIRY_SECONDS = 24 * 3600
# With `on-merge`, a plan waits for its review without the lock. No installation allows more.
ON_MERGE_EXPIRY_SECONDS = 7 * 24 * 3600
# The fields of `pull_requests` that are on in a new workspace. They let more be approved, so the control plane never assumes them.
MERGE_RULES = ("propose_on_merge", "reviewer_may_merge", "reviewer_may_merge_bots")
# The value of `pull_requests.apply` that new workspaces get.
ON_MERGE = "on-merge"


def with_defaults(defaults: dict[str, Any], own: dict[str, Any]) -> dict[str, Any]:
    """A workspace's own value replaces the default. Only `parameters` and `variables` are merged by name."""
    merged = {field: defaults[field] | own[field] for field in MERGED if isinstance(defaults.get(field), dict) and isinstance(own.get(field), dict)}
    return {field: value for field, value in (defaults | own | merged).items() if value is not None or field in OPTIONAL}


def with_id(told: dict[str, Any], identity: str) -> dict[str, Any]:
    """Fills in the id, which names of roles and secrets contain, and which a workspace gets only at its installation."""
    return dict(json.loads(json.dumps(told).replace(ID_PLACEHOLDER, identity)))


def given(told: dict[str, Any]) -> dict[str, Any]:
    """The fields that have a value."""
    return {field: told[field] for field in FIELDS if told.get(field) is not None}


def differs(field: str, given_value: Any, stored: Any) -> bool:
    """Whether a document contradicts the settings. The installer and the control plane add to `pull_requests`."""
    if field == "pull_requests" and given_value and stored:
        return any((stored.get(rule) or None) != (value or None) for rule, value in given_value.items())
    return bool((stored or None) != (given_value or None))


def allows_on_merge(spec: dict[str, Any]) -> bool:
    """Whether the settings have pull requests, and ask for nothing that `apply: on-merge` replaces."""
    rules = spec.get("pull_requests") or {}
    if "apply" in rules:
        return bool(rules["apply"] == ON_MERGE)
    return bool(rules and rules.get("propose_on_merge", True))


def for_new_workspace(spec: dict[str, Any], is_signed: bool, longest_expiry: int) -> dict[str, Any]:
    """Adds what a new workspace gets unless the settings say otherwise."""
    if not spec.get("pull_requests"):
        return spec

    rules: dict[str, Any] = dict.fromkeys(MERGE_RULES, True)
    seconds = PULL_REQUEST_EXPIRY_SECONDS
    if allows_on_merge(spec):
        del rules["propose_on_merge"]
        rules["apply"], seconds = ON_MERGE, ON_MERGE_EXPIRY_SECONDS
    expiry = {} if is_signed else {"plan_expiry_seconds": min(seconds, longest_expiry)}
    return expiry | spec | {"pull_requests": rules | spec["pull_requests"]}


def keeping_merge_rule(fields: dict[str, Any], stored: dict[str, Any], installed: dict[str, Any] | None = None) -> dict[str, Any]:
    """`ON_MERGE` and the `MERGE_RULES` stay while the settings omit them, because the installer may have written them. `installed` are the last settings."""
    if not fields.get("pull_requests"):
        return fields

    present, written = stored.get("pull_requests") or {}, (installed or {}).get("pull_requests") or {}
    kept: dict[str, Any] = {rule: True for rule in MERGE_RULES if present.get(rule)}
    # Whoever has written the line `apply` or `propose_on_merge` turns it off by removing it.
    if present.get("apply") == ON_MERGE:
        stays = allows_on_merge(fields) and ("apply" in fields["pull_requests"] or "apply" not in written)
        # In another mode, merges go on proposing their applies.
        kept |= {"apply": ON_MERGE} if stays else {"propose_on_merge": True}
    if "propose_on_merge" in written:
        kept.pop("propose_on_merge", None)
    return fields | {"pull_requests": kept | fields["pull_requests"]}
