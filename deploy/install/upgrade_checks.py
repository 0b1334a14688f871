"""What stops an upgrade before its first write: roles and policies that only their owner can change (docs/operate/upgrade.md#if-an-update-is-refused)."""

import contextlib
import fnmatch
import re
from collections.abc import Iterator
from typing import Any

from .. import DeployError, approvers, calls, errors, stored_format
from ..account import Account, say
from ..preflight import access
from ..settings import Settings
from . import administrator, ci_roles, repositories, roles, workspaces
from .ci_roles import Job
from .ci_warnings import STEPS
from .installation import Installation
from .renames import SAMPLE_WORKSPACE
from .workspaces import Workspace

PHASES = ("plan", "apply")
OLDER_ROLES = "docs/operate/upgrade.md#roles-of-older-workspaces"


def require(one: Installation) -> None:
    """Names everything that stands in the way at once."""
    stack = one.stack()
    if not stored_format.is_older(stack):
        return
    calls.begin("upgrade-checks")
    administrator.permit(one.account, one.settings, stack["ApiId"])
    managed, skipped = workspaces.find(one.account, one.settings, one.release, one.documents("workspace"))
    found = [*_missing_permissions(one.account, one.settings), *_old_image(one, stack), *_moving_roles(one.account, one.settings, managed),
             *_foreign_roles(one.account, one.settings, stack, managed, skipped), *_open_ci_roles(one, [*managed, *skipped])]
    for text in found:
        say(f"problem: {text}")
    if found:
        raise DeployError("nothing was changed. Fix the problems above, and run the command again (docs/operate/upgrade.md#if-an-update-is-refused)")


def _missing_permissions(account: Account, settings: Settings) -> Iterator[str]:
    """Without the migration, the updated control plane would stay unavailable."""
    with contextlib.suppress(*errors.AWS):  # whoever may not look learns it later
        source = access.deployer(account, None)
        for function in ("configure", "sweep"):
            arn = f"arn:{account.partition}:lambda:{account.region}:{account.number}:function:{settings.stack}-{function}"
            # IAM evaluates the conditions of an organization's policies without saying which values it lacked.
            if source and any(not access.simulated(each).policy for each in access.denied(account, source, ["lambda:InvokeFunction"], arn)):
                yield f"{source} needs the permission lambda:InvokeFunction on {arn}"


def _old_image(one: Installation, stack: dict[str, str]) -> Iterator[str]:
    if not one.engines and one.settings.parameters["RunnerImage"] == stack["RunnerImage"]:
        yield ("the parameter RunnerImage still names the image of the installed release, whose runner cannot run the new one. Name an image of the new "
               "release, or list your engines in `image.engines`")


def _is_shared(arn: str) -> bool:
    """Whether a role is in the IAM paths of release 0.1, which every installation in the account could use."""
    return bool(re.search(r":role/plangate/(plan|apply)/ws-[^/]*$", arn))


def _moving_roles(account: Account, settings: Settings, managed: list[Workspace]) -> Iterator[str]:
    """The update of these stacks replaces their roles. `GateName` in the settings says that the administrator knows that."""
    for each in managed:
        old = [each.outputs.get(f"{phase.capitalize()}RoleArn", "") for phase in PHASES]
        is_confirmed = any(told.get("parameters", {}).get("GateName") for told in (each.told, settings.workspace_defaults))
        if not each.document or not any(map(_is_shared, old)) or is_confirmed or each.name == SAMPLE_WORKSPACE:
            continue
        path = f"arn:{account.partition}:iam::{account.number}:role/plangate"
        new = [f"{path}/{phase}/{settings.stack}/{settings.stack}-{each.identity}-{phase}" for phase in PHASES]
        yield "\n".join([
            f"the IAM roles of the workspace `{each.name}` are in paths that every installation in the account can use. The upgrade replaces them:",
            *(f"    {before} -> {after}" for before, after in zip(old, new, strict=True)),
            "  Afterwards, put the new ARNs in:", *(f"    {policy}" for policy in _policies(each, old, managed)),
            f'  To go on, add "GateName": "{settings.stack}" to the `parameters` of the workspace, or of `workspace_defaults`. Freeze the workspace if its '
            f"runs need these policies ({OLDER_ROLES})"])


def _policies(workspace: Workspace, old: list[str], managed: list[Workspace]) -> Iterator[str]:
    """The places that can name the roles of a workspace."""
    spec = workspace.spec
    if estate := spec.get("estate"):
        yield f"the trust policies of {estate['plan_role']} and {estate['apply_role']}: update their stack of estate.yaml, with the parameter GateName"
    for arn in dict.fromkeys(entry[f"{phase}_role"] for entry in spec.get("aws_roles", []) for phase in PHASES if f"{phase}_role" in entry):
        yield f"the trust policy of {arn}"
    for bucket in dict.fromkeys(spec[field]["bucket"] for field in ("backend", "beside") if spec.get(field)):
        yield f"the policies of the bucket {bucket} and of its KMS key"
    for other in managed:
        for name, value in other.told.get("parameters", {}).items():
            if any(arn in value for arn in old):
                yield f"the parameter {name} of the workspace `{other.name}`"
    if profile := workspace.document.get("profile"):
        yield f"the workspace profile `{profile['profile']}`"
    if workspace.document.get("source"):
        yield "the workspace's file in your configuration directory"
    yield "every other policy that names them, such as the trust policy of a role that a provider assumes"


def _foreign_roles(account: Account, settings: Settings, stack: dict[str, str], managed: list[Workspace], skipped: list[Workspace]) -> Iterator[str]:
    """The workspaces whose runs would fail, because they have roles of an older release that the installer does not update."""
    redeploy = f"Deploy workspace.yaml of the new release for it, with the parameter GateName `{settings.stack}`"
    for each in [*managed, *skipped]:
        named = [each.document["spec"][f"{phase}_role"] for phase in PHASES] if each.document else []
        if shared := [arn for arn in named if _is_shared(arn) and arn not in each.outputs.values()]:
            yield (f"the workspace `{each.name}` uses {' and '.join(shared)}, which the installer did not create, in a path that plangate no longer uses. "
                   f"{redeploy}. Then put the new ARNs in the workspace's settings, and in {'; '.join(_policies(each, shared, managed))} ({OLDER_ROLES})")
    for each in skipped:
        role = each.spec["apply_role"]
        if not _is_shared(role) and approvers.has_list(account, each.identity) and not _finds_revocations(account, stack, each.identity, role):
            yield (f"the applies of the workspace `{each.name}` would fail, because {role} is not allowed to look for revoked approvals. {redeploy}, or add "
                   f"its statement FindRevocations to that role ({OLDER_ROLES})")


def _finds_revocations(account: Account, stack: dict[str, str], identity: str, role: str) -> bool:
    """By the role's own policies. Until release 0.8, the policy of the exchange bucket allowed it too."""
    with contextlib.suppress(*errors.AWS):  # whoever may not look learns it from a refused apply
        prefix = {"ContextKeyName": "s3:prefix", "ContextKeyValues": [f"orders/{identity}/run/apply.revocation.json"], "ContextKeyType": "string"}
        result, = account.client("iam").simulate_principal_policy(
            PolicySourceArn=role, ActionNames=["s3:ListBucket"], ResourceArns=[f"arn:{account.partition}:s3:::{stack['ExchangeBucket']}"],
            ContextEntries=[prefix])["EvaluationResults"]
        return bool(result["EvalDecision"] != "implicitDeny")
    return True


def _open_ci_roles(one: Installation, found: list[Workspace]) -> Iterator[str]:
    """The grants that the installer has not written, and with which the author of a pull request can get unmerged files applied."""
    jobs = [Job(name) for name in (*one.settings.repositories, *repositories.removed(one.settings, one.journal))]
    connected = [each for each in found if each.document and each.spec.get("pull_requests")]
    grants = [each for each in (one.documents("grant") if connected else [])
              if "propose" in each["spec"]["actions"] and not any(ci_roles.is_own_grant(job, each["id"]) for job in jobs)]
    members = {each["id"]: each["spec"]["members"] for each in one.documents("group")} if any(each["spec"].get("group") for each in grants) else {}
    bots = [each["spec"] for each in (one.documents("principal") if grants else []) if each["spec"].get("bot")]

    for grant in grants:
        names = {each.spec["pull_requests"]["repository"] for each in connected if _covers(grant["spec"], each.document)}
        holders = (grant["spec"].get("person"), *members.get(grant["spec"].get("group"), []))
        for role in sorted({iam["role"] for bot in bots if names and bot["person"] in holders for iam in bot.get("iam", [])}):
            trust = (roles.find(one.account, role) or {}).get("AssumeRolePolicyDocument", {})
            for name in sorted(name for name in names if _trusts_unmerged_code(trust, name)):
                yield (f"whoever can push a branch to {name} can get unmerged files applied: its job can assume the IAM role {role}, which the grant "
                       f"`{grant['id']}` lets propose applies. Limit the trust policy of {role} to the workspaces' branches, or take `propose` out of the "
                       f"grant ({STEPS})")


def _covers(grant: dict[str, Any], workspace: dict[str, Any]) -> bool:
    """The CLI resolves grants, but cannot be asked before the upgrade: it does not work with every older installation."""
    return bool({"*", workspace["id"]} & set(grant.get("workspaces", []))) or workspace.get("namespace") in grant.get("namespaces", [])


def _trusts_unmerged_code(trust: dict[str, Any], repository: str) -> bool:
    """Whether the job of a pull request, or of any branch, certainly can assume a role. For other conditions, the installer only warns at its end."""
    def listed(value: Any) -> list[Any]:
        return value if isinstance(value, list) else [value]

    path = repository.lower().partition("/")[2]
    unmerged = [f"repo:{path}:pull_request", f"repo:{path}:ref:refs/heads/any/branch", f"project_path:{path}:ref_type:branch:ref:any/branch"]
    for statement in listed(trust.get("Statement", [])):
        conditions = [(operator, key.rpartition(":")[2], value) for operator, keys in statement.get("Condition", {}).items() for key, value in keys.items()]
        subjects = [listed(value) for operator, claim, value in conditions if claim == "sub" and operator.endswith(("StringLike", "StringEquals"))]
        if statement["Effect"] != "Allow" or len(subjects) != 1 or sum(claim != "aud" for _, claim, _ in conditions) != 1:
            continue
        # GitHub can put ids behind the names.
        if any(fnmatch.fnmatchcase(job, re.sub(r"@\d+", "", pattern.lower())) for pattern in subjects[0] for job in unmerged):
            return True
    return False
