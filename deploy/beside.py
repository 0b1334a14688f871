"""The states that a workspace reads in the team's own buckets, side by side or in place (docs/guides/side-by-side.md#what-plans-can-access)."""

from typing import Any

from . import DeployError

# The ARNs are twice in a managed policy, which has at most 6,144 characters.
MAX_ARNS_CHARACTERS = 2000
# What the policy BackendApplyPolicy has left for the values of its parameters.
BACKEND_POLICY_CHARACTERS = 4200
# How often that policy has each of them.
BACKEND_POLICY_USES = {"BesideStateArns": 3, "BesideBucketArns": 1, "BackendState": 10, "BackendTableArn": 2, "BackendKeyArn": 1, "BackendAcl": 1}
# The same for BesidePlanPolicy, which is the larger one if the states are in many buckets.
PLAN_POLICY_CHARACTERS = 4400
PLAN_POLICY_USES = {"BesideStateArns": 2, "BesideBucketArns": 3, "BackendState": 4, "BackendTableArn": 2, "BackendKeyArn": 1}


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


def parameters(partition: str, states: list[dict[str, str]], kept: dict[str, str] | None = None) -> dict[str, str]:
    """The parameters that let the plan role read these states. `kept` are those of a kept backend, which share a policy with them."""
    objects = ",".join(sorted({f"arn:{partition}:s3:::{state['bucket']}/{state['key']}" for state in states}))
    buckets = ",".join(sorted({f"arn:{partition}:s3:::{state['bucket']}{suffix}" for state in states for suffix in ("", "/*")}))
    found = {"BesideStateArns": objects, "BesideBucketArns": buckets}

    values = found | (kept or {})

    def used(policy: dict[str, int]) -> int:
        # Each entry of a list gets its quotes.
        return sum(uses * len(values.get(name, "").replace(",", '","')) for name, uses in policy.items())

    is_apply_full = bool(values.get("BackendState")) and used(BACKEND_POLICY_USES) > BACKEND_POLICY_CHARACTERS
    if len(objects) + len(buckets) > MAX_ARNS_CHARACTERS or is_apply_full or used(PLAN_POLICY_USES) > PLAN_POLICY_CHARACTERS:
        raise DeployError(f"the workspace's roles would read {len(states)} state files, whose ARNs do not fit into an IAM policy. Give this workspace a "
                          "sealed state (docs/guides/migrating.md)")
    return found
