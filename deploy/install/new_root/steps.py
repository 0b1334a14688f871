"""Creates the workspaces of new root modules, and changes nothing else. Nothing here reads the files of a checkout, which can be the pull request's."""

import json
import pathlib
from collections.abc import Iterator
from typing import Any

from ... import DeployError, beside, changes, dist, onboard, settings
from ...account import Account, say
from ...journal import Journal
from .. import backend_grants, renames, repositories, to_do, workspaces
from ..checkout import Checkout, printable
from ..installation import Installation, confirm
from ..new_roots import STARTS_EMPTY
from ..workspaces import Workspace
from . import entry, location
from .request import NewRoot, Request


def install(account: Account, path: pathlib.Path, request: Request, yes: bool) -> dict[str, Any]:
    """The whole command, with the release that is installed. Returns the result for `--json`."""
    told = settings.load(path)
    journal, gate = Journal(account, told.stack), changes.parameters(onboard.complete(account, told))
    name = next((each for each in told.repositories if each.lower() == request.repository.lower()), None)
    require_merged_settings(path, repositories.connection(journal, name or "").get("branches", []))

    release, _ = dist.take(told.release or None, gate["Architecture"])
    if release.prefix != gate["CodePrefix"]:
        raise DeployError(f"nothing was changed: the release in {path} is not the one that is installed. Run `plangate-install` first")
    one = Installation(account, told, release, [], journal, path)
    everyone = add(one, request, yes)

    is_connected = name and repositories.Connector(account, told, one.administrator(), journal, release, one.stack()["ApiId"], everyone).connect(name)
    if not is_connected:
        text = "The CI job cannot plan there yet. Run this command again once the changes above are accepted" if name else \
            "The installer does not manage this repository's CI roles. Add the workspace to their grants (docs/guides/job-roles.md)"
        one.to_do.insert(0, to_do.ToDo("grant-ci-job", text))
    say("\n".join(to_do.show(one.to_do)))
    return {"workspaces": {each.name: each.identity for each in one.workspaces}, "to_do": [vars(each) for each in one.to_do]}


def require_merged_settings(path: pathlib.Path, branches: list[str]) -> None:
    """The settings name the release that runs here, and the defaults of the new roles. `branches` are those that workspaces track."""
    trusted = ["origin/HEAD", *(f"refs/{place}/{branch}" for branch in ("main", "master", *branches) for place in ("heads", "remotes/origin"))]
    here = Checkout(path.absolute().parent, "", "")
    if here.git("rev-list", "--ignore-missing", "--max-count=1", "HEAD", "--not", *trusted, "--", path.name):
        raise DeployError(f"nothing was changed: the branch that is checked out has changed {path}. Switch to the target branch of the pull request")


def add(one: Installation, request: Request, yes: bool) -> list[Workspace]:
    """Shows the new workspaces, asks, and creates them. They become `one.workspaces`. Returns all that have a stack."""
    found, skipped = workspaces.find(one.account, one.settings, one.release, one.documents("workspace"))
    entries = _entries(one, request, [*found, *skipped])

    one.settings.workspaces.update(entries)
    begun = {each.name: each for each in found if each.has_stack}
    one.workspaces = [begun.get(name) or Workspace(name, one.settings.workspace(name)) for name in entries]
    if problems := [problem for each in one.workspaces for problem in backend_grants.unusable_keys(one.account, each)]:
        raise DeployError(f"nothing was changed: {problems[0]}")
    for line in _preview(one, request, found):
        say(printable(line))
    confirm(yes)
    # The question can have been open for long.
    for root in request.roots:
        location.require_empty(one.account, root)

    _save(one.path, entries)
    one.all_workspaces()
    if renames.LISTED in one.journal.entries:
        one.journal.write({renames.LISTED: sorted({*one.journal.entries[renames.LISTED], *entries})})
    if waiting := [each.name for each in one.workspaces if not each.document]:
        raise DeployError(f"the workspace `{waiting[0]}` is not registered yet: run this command again once the change above is accepted")
    for each in one.workspaces:
        if each.told.get(STARTS_EMPTY):
            one.administrator().ask("state", "adopt", each.identity, "--empty")

    everyone = [*(each for each in begun.values() if each.name not in entries), *one.workspaces]
    one.to_do += backend_grants.to_do(one.account, [each for each in one.workspaces if beside.shared_state(each.spec)], everyone)
    one.to_do += [to_do.ToDo("run-job", "Take the next step in the pull request's comment, which starts its plan"),
                  to_do.ToDo("commit-settings", f"Commit {one.path} to the target branch")]
    return everyone


def _entries(one: Installation, request: Request, existing: list[Workspace]) -> dict[str, dict[str, Any]]:
    """The settings of the new workspaces, after all checks."""
    names = {root.workspace for root in request.roots}
    siblings = [each.told for each in repositories.workspaces_of(request.repository, workspaces.of_settings(one.settings)) if each.name not in names]
    if not siblings:
        raise DeployError(printable(f"nothing was changed: no workspace in {one.path} belongs to the repository {request.repository}"))

    claims = [(each.name, location.urls(each.told) | location.urls(each.spec)) for each in existing]
    claims += [(root.workspace, {root.url}) for root in request.roots if root.url]
    for root in request.roots:
        _require_free_name(one, root, existing)
        location.require_unclaimed(root, [claim for claim in claims if claim[0] != root.workspace])
        location.require_empty(one.account, root)

    policies = {"PlanPolicyArns": entry.plan_policy(siblings, one.account.partition), "ApplyPolicyArns": request.apply_policy or entry.apply_policy(siblings)}
    entries = {root.workspace: entry.make(one.settings, siblings, root, policies) for root in request.roots}
    # Another entry can have reads, which `plangate repo init` has taken from the pull request's files.
    if other := [name for name, own in entries.items() if one.settings.workspaces.get(name, own) != own]:
        raise DeployError(f"nothing was changed: {one.path} already has other settings for `{other[0]}`. Remove them, or assign the directory another name")
    settings.parse({"region": one.settings.region, "stack": one.settings.stack, "parameters": {}, "workspace_defaults": one.settings.workspace_defaults,
                    "workspaces": one.settings.workspaces | entries}, "the new settings")
    return entries


def _require_free_name(one: Installation, root: NewRoot, existing: list[Workspace]) -> None:
    """Only this command, after an interruption, may find its own workspace: one that is in the settings, and has no state yet."""
    same = [each for each in existing if root.workspace in (each.name, each.spec.get("name"))]
    if not same:
        return
    workspace, is_own = same[0], len(same) == 1 and root.workspace in one.settings.workspaces
    was_deleted = workspace.has_stack and not workspace.document and workspace.identity in one.journal.entries
    known = one.administrator().ask("workspace", "get", workspace.identity)["document"].get("known", {}) if is_own and workspace.document else {}
    is_elsewhere = workspace.document and location.urls(workspace.spec | {"state": None}) != {root.url} - {None}
    if not is_own or was_deleted or is_elsewhere or known.get("seen", {}).get("state", {}).get("digest") or known.get("unsettled"):
        raise DeployError(f"nothing was changed: the name `{root.workspace}` is taken by a workspace, or by the stack of a deleted one. Assign the "
                          "directory another name in plangate.yaml")


def _preview(one: Installation, request: Request, existing: list[Workspace]) -> Iterator[str]:
    buckets = {url.removeprefix("s3://").partition("/")[0] for each in existing for url in location.urls(each.told)}
    siblings = [each.told for each in repositories.workspaces_of(request.repository, existing)]
    for root, workspace in zip(request.roots, one.workspaces, strict=True):
        told = workspace.told
        yield f"workspace {root.workspace}, for the directory {root.directory} of {request.repository}:"
        if told.get("backend") or told.get("beside"):
            yield f"  state: {root.url} in {root.backend['region']}, which holds none yet"
            yield from ["  ! no other workspace has its state in this bucket. Whoever owns it can read the state"] * (root.backend["bucket"] not in buckets)
            yield from (f"  {name}: {told['backend'][name]}" for name in ("kms_key_id", "dynamodb_table") if name in told.get("backend", {}))
        else:
            unused = f"{root.url} holds none" if root.url else "The root module has no backend, so go on only if it was never applied"
            yield f"  state: sealed, in a new bucket of plangate. {unused}"
        yield "  side-by-side mode: it only plans" if told.get("beside") else "  it starts empty, so its first apply creates everything"
        yield f"  policy: {told['policy']}"
        yield from (f"  {name}: {told.get('parameters', {}).get(name) or 'none'}" for name in ("PlanPolicyArns", "ApplyPolicyArns"))
        yield "  its plans get no other state, no secret and no `plan_reads`"
        if lacking := [name for name in ("estate", "aws_roles", "environment", "approvers") if not told.get(name) and any(each.get(name) for each in siblings)]:
            yield f"  ! other workspaces of the repository have {', '.join(lacking)}, and this one has not"
    yield from one.cost(is_new=False)


def _save(path: pathlib.Path, entries: dict[str, dict[str, Any]]) -> None:
    """Adds to the file as it is written, because the sandbox runs with other settings than those."""
    written = settings.read(path)
    fresh = path.with_name(f"{path.name}.new")
    fresh.write_text(json.dumps(written | {"workspaces": written["workspaces"] | entries}, indent=2) + "\n")
    fresh.replace(path.resolve())
