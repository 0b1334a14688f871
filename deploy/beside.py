"""The states that a workspace reads in the team's own buckets, side by side or in place (docs/guides/side-by-side.md#what-plans-can-access)."""

from typing import Any

from . import DeployError

# The ARNs are twice in a managed policy, which has at most 6,144 characters.
MAX_ARNS_CHARACTERS = 2000


def shared_state(spec: dict[str, Any]) -> dict[str, Any] | None:
    """The state of a workspace, if it is in the team's own bucket."""
    return spec.get("beside") or spec.get("backend")


def live_sources(aliases: set[str], spec: dict[str, Any], others: dict[str, dict[str, Any]]) -> list[str]:
    """The workspaces with such a state that let it read their outputs. `aliases` and the keys of `others` are ids and names."""
    sources = dict.fromkeys(read["workspace"] for read in spec.get("reads", [])) if shared_state(spec) else {}
    return [each for each in sources if shared_state(others.get(each, {})) and aliases & set(others[each].get("output_readers", []))]


def live_states(aliases: set[str], spec: dict[str, Any], others: dict[str, dict[str, Any]]) -> list[dict[str, str]]:
    """Its own state, and those of its `live_sources`."""
    return [state for each in (spec, *(others[name] for name in live_sources(aliases, spec, others))) if (state := shared_state(each))]


def parameters(partition: str, states: list[dict[str, str]], taken: int = 0) -> dict[str, str]:
    """The parameters that let the plan role read these states. `taken` characters of the limit are needed for other statements."""
    objects = ",".join(sorted({f"arn:{partition}:s3:::{state['bucket']}/{state['key']}" for state in states}))
    buckets = ",".join(sorted({f"arn:{partition}:s3:::{state['bucket']}{suffix}" for state in states for suffix in ("", "/*")}))
    if len(objects) + len(buckets) > MAX_ARNS_CHARACTERS - taken:
        raise DeployError(f"the workspace's plan role would read {len(states)} state files, whose ARNs exceed the {MAX_ARNS_CHARACTERS - taken} characters "
                          "available in its IAM policy. Give this workspace a sealed state (docs/guides/migrating.md)")
    return {"BesideStateArns": objects, "BesideBucketArns": buckets}
