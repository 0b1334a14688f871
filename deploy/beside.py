"""The states that a workspace reads in place while another tool applies them (docs/guides/migrating.md#side-by-side-mode)."""

from typing import Any

from . import DeployError

# The ARNs are twice in a managed policy, which has at most 6,144 characters.
MAX_ARNS_CHARACTERS = 2000


def live_states(aliases: set[str], spec: dict[str, Any], others: dict[str, dict[str, Any]]) -> list[dict[str, str]]:
    """Its own state, and those of the workspaces that let it read their outputs. `aliases` and the keys of `others` are ids and names."""
    if not spec.get("beside"):
        return []
    sources = [others.get(read["workspace"], {}) for read in spec.get("reads", [])]
    return [spec["beside"], *(each["beside"] for each in sources if each.get("beside") and aliases & set(each.get("output_readers", [])))]


def parameters(partition: str, states: list[dict[str, str]]) -> dict[str, str]:
    """The parameters that let the plan role read these states, and take all permissions from the other roles."""
    objects = ",".join(sorted({f"arn:{partition}:s3:::{state['bucket']}/{state['key']}" for state in states}))
    buckets = ",".join(sorted({f"arn:{partition}:s3:::{state['bucket']}{suffix}" for state in states for suffix in ("", "/*")}))
    if len(objects) + len(buckets) > MAX_ARNS_CHARACTERS:
        raise DeployError(f"the workspace's plan role would read {len(states)} state files, whose ARNs exceed the {MAX_ARNS_CHARACTERS} characters available "
                          "in its IAM policy. Leave this workspace out of side-by-side mode")
    return {"BesideStateArns": objects, "BesideBucketArns": buckets}
