"""The IAM statement that a denied plan lacks, and where it belongs."""

import dataclasses
import enum
import hashlib
import json
import os
import shlex
from collections.abc import Iterator
from typing import Any

from .. import beside, causes, kept_states, plan_reads
from .installation import Installation
from .plan_results import Denial, Result
from .progress import some_of
from .to_do import ToDo
from .workspaces import Workspace

GUIDE = "docs/guides/permissions.md"
PLACEHOLDER = "RESOURCE-ARN"
OF_RESOURCES = ("resource-based policy", "role trust policy")


class Place(enum.StrEnum):
    """Where a permission has to be given. Scripts rely on the values."""

    PLAN_POLICIES = "PlanPolicyArns"
    PLAN_SECRETS = "PlanSecretArns"
    PLAN_READS = plan_reads.FIELD
    OTHER_ROLE = "other-role"
    RESOURCE_POLICY = "resource-policy"
    # A Deny, a boundary or a policy of the organization, against which no further policy of the role helps.
    LIMITING_POLICY = "limiting-policy"


@dataclasses.dataclass(frozen=True)
class Fix:
    """A denial with its remedy. `role` is the ARN of the role that needs the permission."""

    denial: Denial
    place: Place
    role: str

    @classmethod
    def of(cls, denial: Denial, workspace: Workspace) -> Fix:
        """Decides by the kind of policy that AWS has named."""
        role = _denied_role(denial, workspace)
        is_identity_based = denial.policy in (None, "identity-based policy")
        # Such a Deny is plangate's own. S3 names no policy for a HEAD request.
        if plan_reads.cures(denial.action) and is_identity_based and not _is_excepted(denial, workspace):
            place = Place.PLAN_READS
        elif denial.explicit or not (is_identity_based or denial.policy in OF_RESOURCES):
            place = Place.LIMITING_POLICY
        elif denial.policy in OF_RESOURCES or (plan_reads.cures(denial.action) and not denial.policy):
            place = Place.RESOURCE_POLICY
        elif role != workspace.spec["plan_role"]:
            place = Place.OTHER_ROLE
        else:
            place = Place.PLAN_SECRETS if denial.action == "secretsmanager:GetSecretValue" else Place.PLAN_POLICIES
        return cls(denial, place, role)

    @property
    def statement(self) -> dict[str, Any]:
        """What allows the call."""
        action, resource = self.denial.action, self.denial.resource or PLACEHOLDER
        if self.place != Place.RESOURCE_POLICY:
            return {"Effect": "Allow", "Action": action, "Resource": resource}
        _, partition, _, _, account, _ = self.role.split(":", 5)
        # A role as the principal would lose its access when it is replaced. The policy of a key means the key by `*`, and a trust policy has no resource.
        scope = {} if self.denial.policy == "role trust policy" else {"Resource": "*" if action.startswith("kms:") else resource}
        return {"Effect": "Allow", "Principal": {"AWS": f"arn:{partition}:iam::{account}:root"}, "Action": action, **scope,
                "Condition": {"ArnLike": {"aws:PrincipalArn": self.role}}}

    def fields(self) -> dict[str, Any]:
        """For `--json`."""
        return dataclasses.asdict(self.denial) | {"role": self.role, "place": self.place, "statement": self.statement}


def _is_excepted(denial: Denial, workspace: Workspace) -> bool:
    """Whether the plan role's own policies allow the read already, so that the owner of the resource has to."""
    state, partition = beside.shared_state(workspace.spec) or {}, workspace.spec["plan_role"].split(":")[1]
    own = [f"arn:{partition}:s3:::{kept_states.path(state)}{suffix}" for suffix in ("", ".tflock") if state]
    return plan_reads.includes([*own, *filter(None, [state.get("dynamodb_table")]), *workspace.spec.get(plan_reads.FIELD, [])], denial.resource or "")


def _denied_role(denial: Denial, workspace: Workspace) -> str:
    """Its ARN. That of a session lacks the path, so an unknown role gets a pattern."""
    def account_and_name(arn: str) -> tuple[str, str]:
        return arn.split(":")[4], arn.rpartition("/")[2]

    own = workspace.spec["plan_role"]
    of_providers = (workspace.spec.get("estate") or {}).get("plan_role", own)
    if not denial.role:
        return str(own if _is_excepted(denial, workspace) else of_providers)
    account, name = account_and_name(denial.role)
    known = [each for each in (own, of_providers) if account_and_name(each) == (account, name)]
    return str(known[0]) if known else f"arn:{own.split(':')[1]}:iam::{account}:role/*{name}"


def fixes(result: Result, workspace: Workspace) -> list[Fix]:
    """One for each denial of a plan."""
    return [Fix.of(each, workspace) for each in result.denials]


def to_do(one: Installation, denied: list[tuple[Workspace, list[Fix]]]) -> Iterator[ToDo]:
    """Workspaces that need the same share an entry."""
    groups: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for workspace, needed in denied:
        for place in dict.fromkeys(each.place for each in needed):
            for advice in _advice(one, workspace, place, [each for each in needed if each.place == place]):
                groups.setdefault(advice, []).append(workspace.name)

    for (text, commands), names in groups.items():
        unnamed = f". AWS has not named the resource: put its ARN in place of {PLACEHOLDER}" * any(PLACEHOLDER in each for each in commands)
        yield ToDo("allow-denied-call", f"For {some_of(names, len(names))}, {text}{unnamed}", commands)


def _advice(one: Installation, workspace: Workspace, place: Place, needed: list[Fix]) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Each text with its commands."""
    where = f"under the workspace's `parameters` in {os.path.relpath(one.path)}"

    def extended(added: list[str]) -> str:
        """The whole value, because it replaces that of `workspace_defaults`."""
        present = [each.strip() for each in workspace.told.get("parameters", {}).get(place, "").split(",") if each.strip()]
        return f'"{place}": {json.dumps(",".join(dict.fromkeys([*present, *added])))}'

    if place == Place.PLAN_POLICIES:
        document = json.dumps({"Version": "2012-10-17", "Statement": sorted((each.statement for each in needed), key=json.dumps)}, separators=(",", ":"))
        name = f"{one.settings.stack}-plans-{hashlib.sha256(document.encode()).hexdigest()[:8]}"
        value = extended([f"arn:{one.account.partition}:iam::{one.account.number}:policy/{name}"])
        yield (f"create this IAM policy, and set it {where}. Applies need the same permission ({GUIDE}#give-plans-more-permissions)",
               (f"aws iam create-policy --policy-name {name} --policy-document {shlex.quote(document)}", value))
    elif place == Place.PLAN_SECRETS:
        yield (f"set this {where}. Everyone who can propose a run can then read the secret ({GUIDE}#give-plans-more-permissions)",
               (extended([each.denial.resource or PLACEHOLDER for each in needed]),))
    elif place == Place.PLAN_READS:
        resources = [each.denial.resource or PLACEHOLDER for each in needed]
        consequence = f"Everyone who can propose a run can then read that data ({plan_reads.GUIDE})"
        if all(each.role == workspace.spec["plan_role"] for each in needed):
            entries = list(dict.fromkeys([*workspace.spec.get(place, []), *resources]))
            yield f"set this in the workspace's entry in {os.path.relpath(one.path)}. {consequence}", (f'"{place}": {json.dumps(entries)}',)
        else:
            yield f"add this to `PlanReadArns` or `plan_reads` of the roles in the target account. {consequence}", tuple(resources)
    else:
        yield from ((_elsewhere(each), (json.dumps(each.statement),)) for each in needed)


def _elsewhere(fix: Fix) -> str:
    denial = fix.denial
    if fix.place == Place.OTHER_ROLE:
        return f"add this statement to a policy of the role {fix.role.replace('/*', '/')} (docs/operate/accounts.md)"
    if fix.place == Place.RESOURCE_POLICY:
        kind = "trust policy" if denial.policy == "role trust policy" else "key policy" if denial.action.startswith("kms:") else "policy"
        return f"add this statement to the {kind} of {denial.resource or 'the resource'}. The apply role needs the same"

    who = "ask the administrators of your AWS organization to " * (denial.policy in causes.OF_ORGANIZATION)
    policy = f"the {denial.policy or 'policy'} that has denied the call"
    return f"{who}exempt this from the Deny in {policy}, because no Allow overrides it" if denial.explicit else f"{who}add this statement to {policy}"
