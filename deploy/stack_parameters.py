"""The parameters of a workspace's stack that follow from the control plane and the workspace's document."""

import dataclasses
import re
from collections.abc import Sequence
from typing import Any

from . import DeployError, beside, changes, control_planes, kept_states, plan_reads, workspace_fields
from .account import Account, say
from .control_planes import ControlPlane

# The reviewers that run in a function of the workspace.
OWN_FUNCTION = ("anthropic", "openai-compatible")
# CloudFormation takes no longer parameter.
LONGEST = 4096
BOUNDARY = "PermissionsBoundaryArn"


def has_own_function(spec: dict[str, Any]) -> bool:
    return any((spec.get(field) or {}).get("binding") in OWN_FUNCTION for field in ("reviewer", "warning_model"))


def state_key(spec: dict[str, Any], told: dict[str, Any]) -> dict[str, str]:
    """The parameter with the key of the state. A document decides, because a state does not move when the settings change."""
    if key := ((spec or told).get("state") or {}).get("key"):
        # In a policy, other characters can stand for more than one object.
        return {"StateKey": key} if re.fullmatch("state/[A-Za-z0-9_./-]+", key) else {}
    return {"StateKey": f"state/{told['engine_workspace']}/terraform.tfstate"} if "engine_workspace" in told else {}


def boundary(name: str, gate: dict[str, str], stack: dict[str, Any] | None, told: dict[str, Any]) -> dict[str, str]:
    """The boundary of the control plane, unless the settings decide. An existing workspace without one only gets a warning: its applies could fail."""
    if BOUNDARY in told.get("parameters", {}) or not gate.get(BOUNDARY):
        return {}
    if stack and not changes.parameters(stack).get(BOUNDARY):
        say(f"warning: the IAM roles of the workspace `{name}` have no permissions boundary, although plangate's own roles do. Set {BOUNDARY} in the "
            "workspace's `parameters`; an empty string means no boundary")
        return {}
    return {BOUNDARY: gate[BOUNDARY]}


def credentials(spec: dict[str, Any]) -> dict[str, str]:
    """The parameters that let the roles of a workspace get what its `aws_roles` and `environment` name."""
    def roles(field: str) -> str:
        arns = {entry[field] for entry in spec.get("aws_roles", []) if field in entry}
        if len(",".join(arns)) > LONGEST:  # roles in many accounts mostly have one name
            arns = {re.sub(r"::\d{12}:", "::*:", arn) for arn in arns}
        # A comma would end the entry.
        return ",".join(sorted(arn.replace(",", "?") for arn in arns))

    audiences = {entry[field] for entry in spec.get("environment", []) for field in ("identity_token", "identity_token_file") if field in entry}
    return {"MappedPlanRoleArns": roles("plan_role"), "MappedApplyRoleArns": roles("apply_role"), "IdentityTokenAudiences": ",".join(sorted(audiences))}


def for_counting(spec: dict[str, Any], told: dict[str, Any]) -> dict[str, str]:
    """Parameters with which the template has the resources that `derived` will give it. They need no control plane."""
    estate = spec.get("estate") or {}
    return {**credentials(spec), **kept_states.parameters(spec),
            "EstatePlanRoleArn": estate.get("plan_role", ""), "EstateApplyRoleArn": estate.get("apply_role", ""),
            "BesideStateArns": "some" if beside.shared_state(spec) else "", "SignReceipts": "ENABLED" if "approvers" in told else "DISABLED",
            "ReviewerCodePrefix": "some" if has_own_function(spec) else "", **told.get("parameters", {})}


def derived(account: Account, gate: dict[str, str], planes: list[ControlPlane], spec: dict[str, Any],
            told: dict[str, Any], live_states: Sequence[dict[str, str]] = ()) -> dict[str, str]:
    """The parameters in `told`, the settings of a workspace, with those that nobody should have to copy. `spec` is empty for a new workspace."""
    given = told.get("parameters", {})
    found = given | state_key(spec, told)
    # Once there is a document, the roles follow it, so a change of the settings reaches them only after a second person has accepted it.
    spec = spec or workspace_fields.given(told)
    kept = kept_states.parameters(spec)
    found |= kept | beside.parameters(account.partition, list(live_states), kept) | plan_reads.parameters(account.partition, spec)
    if estate := spec.get("estate"):
        found = {"EstatePlanRoleArn": estate["plan_role"], "EstateApplyRoleArn": estate["apply_role"]} | found
    found.setdefault("ManagesGate", "ENABLED" if spec.get("manages_gate") else "DISABLED")
    own = dataclasses.replace(planes[0], parameters=gate)  # with the parameters that an update is about to set
    found |= control_planes.denials(account, [own, *planes[1:]], found["ManagesGate"] == "ENABLED")
    for name, value in credentials(spec).items():
        if len(found.setdefault(name, value)) > LONGEST:
            raise DeployError(f"the parameter {name} would be longer than {LONGEST} characters: set it yourself in the workspace's `parameters`, using `*` "
                              "wildcards to shorten the list")
    if given.get("ReviewerCodePrefix") or has_own_function(spec):
        found.update(ReviewerCodeBucket=gate["CodeBucket"], ReviewerCodePrefix=gate["CodePrefix"], ReviewerArchitecture=gate["Architecture"])
    return found
