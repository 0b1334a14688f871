"""Settings that are valid and will not do what they seem to say. They are named right before the question."""

import contextlib
from collections.abc import Iterator

from .. import errors, plan_reads, workspace_access
from ..account import Account
from ..journal import Journal
from ..settings import Settings
from . import backend_grants, forges, people, repositories, roles
from .workspaces import Workspace, new_fields


def _is_missing(account: Account, operation: str, **named: str) -> bool:
    iam = account.client("iam")
    with contextlib.suppress(*errors.AWS):  # whoever may not look learns it later
        try:
            getattr(iam, operation)(**named)
        except iam.exceptions.NoSuchEntityException:
            return True
    return False


def find(account: Account, settings: Settings, journal: Journal, workspaces: list[Workspace], policies: list[str]) -> Iterator[tuple[str, bool]]:
    """Each mistake, and whether it stops the installation. `policies` are those that the control plane has."""
    engines = [{"name": each["name"], "version": each["version"]} for each in settings.image.get("engines", [])]
    if not settings.trial and settings.parameters.get("ArchiveDays") == "1":
        yield "this is a production installation, but its archived audit events can be deleted after one day: set the parameter `ArchiveDays` to 2557", False
        if settings.parameters.get("ConfigurationReview") != "ENABLED":
            yield ("this is a production installation, but one administrator can relax a control without a second administrator: set `ConfigurationReview` to "
                   "ENABLED"), False
    for name in people.changed(settings, journal):
        person = settings.people.get(name, {})
        role = person.get("role")
        if "user" in person:
            if not roles.user_arn(account, person["user"]):
                yield f"{name}: the account has no IAM user `{person['user']}`: create the user, or correct `user` under `people`", True
            if roles.find(account, role) and not roles.is_ours(account, settings, role):
                yield f"{name}: the IAM role `{role}` was not created by this installation, so other people may be able to assume it", True
        elif role and _is_missing(account, "get_role", RoleName=role):
            yield f"{name}: the account has no IAM role `{role}`: create the role, or correct `role` under `people`", True
    for name in settings.repositories:
        if workspaces and not repositories.workspaces_of(name, workspaces):
            # Together with a repository that leaves, it is a typo that would delete a working role.
            yield (f"`repositories` has {name}, but no workspace has it as `pull_requests.repository`: check its spelling",
                   bool(repositories.removed(settings, journal)))
    hosts = {forges.of_kind(settings, kind).host for kind in forges.KINDS}
    for each in workspaces:
        host, _, path = str((each.told.get("pull_requests") or {}).get("repository", "")).lower().partition("/")
        if host not in hosts and (meant := [name for name in settings.repositories if name.lower().partition("/")[2] == path]):
            yield f"{each.name}: `pull_requests.repository` has the unknown host {host}, which may be an SSH alias: write {meant[0]}", False
    attached = set()
    for each in workspaces:
        written, parameters = new_fields(settings, journal, each) if each.document else each.told, each.told.get("parameters", {})
        if engines and (engine := written.get("engine") or each.document.get("spec", {}).get("engine")) and engine not in engines and each.name != "try-out":
            yield (f"{each.name}: the workspace's runs will fail, because `image.engines` does not include {engine['name']} "
                   f"{engine['version']}"), "engine" in written
        if written.get("policy", "default") not in ("default", *policies):
            yield f"{each.name}: plangate has no policy `{written['policy']}` yet: create it with `plangate policy put`", False
        for field in ("owner", "namespace"):
            if each.document and each.told.get(field, each.document[field]) != each.document[field]:
                yield (f"{each.name}: the workspace's {field} stays `{each.document[field]}`, because the settings file sets it only at creation: see "
                       "`plangate workspace`"), False
        yield from ((problem, True) for problem in backend_grants.unusable_keys(account, each))
        yield from ((f"{each.name}: {warning}", False) for warning in workspace_access.warnings(parameters))
        if not settings.trial and workspace_access.reads_all_secrets(parameters):
            yield (f"{each.name}: the workspace's plans can read every secret in Secrets Manager before any review: list only the secrets that it manages in "
                   "`PlanSecretArns`"), False
        entries = each.told.get(plan_reads.FIELD) or []
        if why := plan_reads.problem(entries):
            yield f"{each.name}: {why}", True
        if plan_reads.PARAMETER in parameters and "engine" in each.told:
            yield f"{each.name}: the parameter {plan_reads.PARAMETER} follows from the setting `{plan_reads.FIELD}`: move its entries there", True
        others = {other.name: other.spec for other in workspaces if other is not each}
        if entries and (opened := list(plan_reads.opened_states(account.partition, entries, others))):
            yield f"{each.name}: with a `*` in `{plan_reads.FIELD}`, every plan can read the whole state of {', '.join(opened)} ({plan_reads.GUIDE})", False
        attached |= {arn.strip() for name in ("PlanPolicyArns", "ApplyPolicyArns") for arn in parameters.get(name, "").split(",")}
    yield from ((f"the IAM policy {arn} does not exist", False) for arn in sorted(attached) if arn and _is_missing(account, "get_policy", PolicyArn=arn))
