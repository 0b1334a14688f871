"""Connects the repositories of the settings: the roles of their CI jobs, and the CLI that those download."""

import dataclasses
import json
import pathlib
import tempfile
from collections.abc import Callable
from typing import Any

from .. import archives, calls, causes, errors, release_bucket
from ..account import Account, say
from ..journal import Journal
from ..onboard import Administrator, CommandFailed
from ..places import ROOT
from ..prove.results import NOT_HELD
from ..release import Release
from ..settings import Settings
from . import ci_roles, forges, github, gitlab, subjects
from .ci_roles import AUDIENCE, TOOLS_KEY, Job
from .forges import Forge, ForgeError
from .progress import step
from .to_do import ToDo
from .workspaces import Workspace

JOURNAL_PREFIX, TOOLS_ENTRY, ROLES_ENTRY = "repository/", "ci-release", "ci-branch-roles"
OWN_RUNNERS = "Its jobs then need runners with IAM roles of their own (docs/reference/custom-ci-jobs.md#use-a-server-that-aws-cannot-reach)"


def workspaces_of(name: str, workspaces: list[Workspace]) -> list[Workspace]:
    """The workspaces that the settings give to a repository. A team must not get a grant changed by editing a document."""
    return [each for each in workspaces if repository_of(each) == name.lower()]


def repository_of(workspace: Workspace) -> str:
    """The repository to which the settings give a workspace, in lower case. Empty if there is none."""
    text = str((workspace.told.get("pull_requests") or {}).get("repository", ""))
    return text.removeprefix("https://").rstrip("/").removesuffix(".git").lower()


def branch_of(settings: Settings, workspace: Workspace) -> str | None:
    """The branch whose merges a workspace applies, if the settings know it."""
    entry: dict[str, Any] = next((entry for name, entry in settings.repositories.items() if name.lower() == repository_of(workspace)), {})
    return _branch_of(workspace, entry) or None


def connection(journal: Journal, name: str) -> dict[str, Any]:
    """What the roles and the grants of a repository were last given. Empty before it has a role."""
    return dict(journal.entries.get(JOURNAL_PREFIX + name, {}))


def removed(settings: Settings, journal: Journal) -> list[str]:
    """The connected repositories that have left the settings."""
    connected = [key.removeprefix(JOURNAL_PREFIX) for key in journal.entries if key.startswith(JOURNAL_PREFIX)]
    return [name for name in connected if name not in settings.repositories]


def show(account: Account, settings: Settings, journal: Journal, workspaces: list[Workspace]) -> list[str]:
    """What `Connector.connect_all` will do."""
    lines = [f"- the CI roles and the grants of {name}" for name in removed(settings, journal) if name.lower() not in map(str.lower, settings.repositories)]
    for name in settings.repositories:
        before, wanted = connection(journal, name), _wanted(settings, journal, name, workspaces)
        if wanted == before:
            continue
        forge = forges.of_repository(settings, name)
        issuer, own, sign = forge.issuer, workspaces_of(name, workspaces), "~" if before else "+"
        lines.append(f"repository {name}:")
        if not before and (refused := ci_roles.refusal(account, issuer)):
            lines.append(f"  ! the account seems to forbid the OIDC provider {issuer}. Then these roles and the CI job are left out, and the rest is "
                         f"installed. {ci_roles.way_out(refused)}")
        elif not before and AUDIENCE not in (audiences := ci_roles.audiences(account, issuer) or []):
            lines.append(f"  + the audience {AUDIENCE} in the OIDC provider {issuer}" if audiences else f"  + the OIDC provider {issuer}")
            if not audiences and forge.is_private():
                lines.append(f"  ! {forge.host} has a private address. Unless AWS can reach it, no CI job can sign in with OIDC, and these roles are left out. "
                             f"{OWN_RUNNERS}")
        trusted = f" ({wanted['subject']})" if "subject" in wanted else ""
        lines.append(f"  {sign} the IAM role {Job(name).role(settings)}, which only this repository's CI jobs can assume{trusted}")
        lines.append(f"  {sign} its grant to read and plan pull requests in: {', '.join(each.name for each in own) or '-'}")
        lost = [each.name for each in workspaces if each.identity in before.get("workspaces", []) and each.identity not in wanted["workspaces"]]
        lines += [f"  - its grant in: {', '.join(lost)}, whose `pull_requests.repository` is another one now"] if lost else []

        present = before.get("branch_roles", {})
        for branch in wanted["branch_roles"]:
            names = ", ".join(each.name for each in own if _branch_of(each, wanted) == branch) or "-"
            lines.append(f"  {'~' if branch in present else '+'} an IAM role for the jobs of {f'the branch {branch}' if branch else 'the default branch'}, "
                         f"with a grant to read, and to upload merges to: {names}")
        lines += [f"  - the IAM role for the jobs of the branch {branch}" for branch in present if branch not in wanted["branches"]]
        lines += [] if before else ["  + the CI job, in the checkout. Nothing is committed"]
    return lines


@dataclasses.dataclass
class Connector:
    """Brings the CI roles of all repositories to the settings."""

    account: Account
    settings: Settings
    administrator: Administrator
    journal: Journal
    release: Release
    api: str
    workspaces: list[Workspace]
    # What GitHub tells the App of a repository, if it can be asked.
    read_as_app: Callable[[str], dict[str, Any] | None] = lambda _: None
    agrees: Callable[[str], bool] = lambda _: False
    to_do: list[ToDo] = dataclasses.field(default_factory=list)

    def connect_all(self) -> list[str]:
        """Returns the repositories that are not complete yet. A failure of one does not stop the others."""
        waiting = [name for name in removed(self.settings, self.journal) if not self.disconnect(name)]
        if self.settings.repositories:
            self.upload_tools({})
        for name in self.settings.repositories:
            try:
                is_complete = self.connect(name)
            except (ForgeError, CommandFailed) as error:
                say(f"  {name}: {error}")
                is_complete = False
            waiting += [] if is_complete else [name]
        return waiting

    def connect(self, name: str) -> bool:
        """Returns whether the repository is complete."""
        account, settings, journal = self.account, self.settings, self.journal
        forge, before = forges.of_repository(settings, name), connection(journal, name)
        told = self.read_as_app(name) if forge.kind == "github" else None
        if not {"subject", "branch"} <= (before | settings.repositories[name]).keys():
            described = github.of_answers(forge, name, **told) if told else _describe(account, settings, forge, name)
            settings.repositories[name] = described | settings.repositories[name]
        wanted, is_same_repository = _wanted(settings, journal, name, self.workspaces), True
        if told and told["repository"]["full_name"].lower() == forge.path_of(name).lower():
            now, is_same_repository = subjects.settle(name, wanted, subjects.of_repository(**told), self.agrees)
            wanted = {field: value for field, value in wanted.items() if field != subjects.WITH_IDS} | now
            if now["subject"] != (before | settings.repositories[name])["subject"]:
                settings.repositories[name]["subject"] = now["subject"]
        if not is_same_repository:
            self.to_do.append(ToDo("confirm-repository", f"The jobs of {name} cannot sign in. If it is the right repository, confirm that in a terminal",
                                   ("plangate-install",)))
        return (wanted == before or self._write(forge, name, before, wanted)) and is_same_repository

    def _write(self, forge: Forge, name: str, before: dict[str, Any], wanted: dict[str, Any]) -> bool:
        account, settings, journal = self.account, self.settings, self.journal
        step(f"IAM roles for the CI jobs of {name}, which trust {' and '.join(subjects.trusted(wanted))}")
        try:
            is_reached = ci_roles.provide_issuer(account, settings, forge.issuer)
        except errors.AWS as error:
            if not (cause := causes.of_error(error)).action:
                raise
            # Roles that exist had their provider, and must still follow the settings.
            if not (is_reached := bool(before)):
                say(f"  {name}: {cause}")
                calls.steps[-1].shortfall = (NOT_HELD, "The CI roles are left out.")
                self.to_do.append(ToDo("allow-oidc-provider", f"The CI roles of {name} need an OIDC provider. {ci_roles.way_out(cause)}. Then run the "
                                                              f"installer again. Or do without one. {OWN_RUNNERS}"))
                return False
        if not is_reached:
            say(f"  {name}: AWS cannot reach {forge.issuer}, so there are no roles and no job. Is the server private? {OWN_RUNNERS}")
            # For a public server, another attempt can succeed.
            return forge.is_private()

        # First, so that a removal from the settings finds whatever an interruption leaves.
        all_roles = before.get("branch_roles", {}) | wanted["branch_roles"]
        journal.write({JOURNAL_PREFIX + name: {field: value for field, value in wanted.items() if field != "workspaces"} | {"branch_roles": all_roles}})
        done = [ci_roles.remove(account, settings, self.administrator, Job(name, branch)) for branch in all_roles if branch not in wanted["branches"]]
        if not (self._write_roles(forge, name, wanted) and all(done)):
            return False

        journal.write({JOURNAL_PREFIX + name: wanted})
        return True

    def _write_roles(self, forge: Forge, name: str, wanted: dict[str, Any]) -> bool:
        account, settings, administrator, pull_requests = self.account, self.settings, self.administrator, Job(name)

        def provide(job: Job) -> bool:
            trust = ci_roles.trust_policy(account, forge, job, subjects.trusted(wanted), wanted["branches"])
            return ci_roles.provide(account, settings, administrator, job, trust, self.api)

        # An administrator may have added to what the job can read, as Terragrunt's dependencies need.
        granted = [grant["spec"]["actions"] for grant in ci_roles.stored_grants(administrator, pull_requests)]
        reading = ["read", *(action for action in ("read-logs", "read-outputs") if granted and all(action in each for each in granted))]
        # First, and whoever has yet to accept the other roles: until release 0.6, this one had `propose`.
        done = [provide(pull_requests), ci_roles.write_grants(administrator, pull_requests, ([*reading, "plan-pull-request"], wanted["workspaces"]))]
        for branch, own in wanted["branch_roles"].items():
            # A job has to read a workspace of `plangate.yaml` to see that it belongs to another branch.
            others = [each for each in wanted["workspaces"] if each not in own]
            done.append(provide(Job(name, branch)))
            done.append(ci_roles.write_grants(administrator, Job(name, branch), ([*reading, "report-push"], own), (["read"], others)))

        self.upload_tools({pull_requests.arn(account, settings): {branch: Job(name, branch).arn(account, settings) for branch in wanted["branch_roles"]}})
        return all(done)

    def disconnect(self, name: str) -> bool:
        """Returns whether the roles and the grants of a repository are gone."""
        journal = self.journal
        if respelled := [each for each in self.settings.repositories if each.lower() == name.lower()]:
            # It has the same roles, which the journal must not lose.
            journal.write({JOURNAL_PREFIX + name: None, JOURNAL_PREFIX + respelled[0]: connection(journal, respelled[0]) or connection(journal, name)})
            return True
        jobs = [Job(name), *(Job(name, branch) for branch in connection(journal, name).get("branch_roles", {}))]
        step(f"removing the IAM roles for the CI jobs of {name}")
        done = [ci_roles.remove(self.account, self.settings, self.administrator, job) for job in jobs]
        if all(done):
            journal.write({JOURNAL_PREFIX + name: None})
        return all(done)

    def upload_tools(self, branch_roles: dict[str, dict[str, str]]) -> None:
        """Uploads what the jobs download. `branch_roles` adds, for the role that a job names, the role of each branch (ci/install.py)."""
        entries = {TOOLS_ENTRY: self.release.prefix, ROLES_ENTRY: self.journal.entries.get(ROLES_ENTRY, {}) | branch_roles}
        if all(self.journal.entries.get(key) == value for key, value in entries.items()):
            return
        s3, bucket, program = self.account.client("s3"), self.account.code_bucket(self.settings.stack), self.release.folder / "plangate"
        with tempfile.TemporaryDirectory() as folder:
            roles = pathlib.Path(folder, "branch-roles.json")
            roles.write_text(json.dumps(entries[ROLES_ENTRY]))
            files = {"plangate": program, roles.name: roles, **{script: ROOT / "ci" / script for script in ("install.py", "propose.py")}}
            content = archives.write(pathlib.Path(folder), "plangate", files, programs=[program]).read_bytes()
        s3.put_object(Bucket=bucket, Key=TOOLS_KEY, Body=content, **release_bucket.encryption(s3, bucket))
        self.journal.write(entries)


def _branch_of(workspace: Workspace, repository: dict[str, Any]) -> str:
    """Empty for the default branch, until that is looked up."""
    return str((workspace.told.get("pull_requests") or {}).get("branch") or repository.get("branch", ""))


def _wanted(settings: Settings, journal: Journal, name: str, workspaces: list[Workspace]) -> dict[str, Any]:
    """What was looked up once stays, so that a role never follows a name to another repository."""
    known = {field: value for field, value in (connection(journal, name) | settings.repositories[name]).items() if field in ("subject", "branch")}
    # It belongs to the stored subject, and not to one that somebody has written since.
    stored = connection(journal, name)
    if subjects.WITH_IDS in stored and known.get("subject") in subjects.trusted(stored):
        known[subjects.WITH_IDS] = stored[subjects.WITH_IDS]
    own = workspaces_of(name, workspaces)
    branches = sorted({_branch_of(each, known) for each in own} or {known.get("branch", "")})
    wanted = known | {"branches": branches, "workspaces": sorted(each.identity for each in own)}
    wanted["branch_roles"] = {branch: sorted(each.identity for each in own if _branch_of(each, known) == branch) for branch in branches}
    return wanted


def _describe(account: Account, settings: Settings, forge: Forge, name: str) -> dict[str, str]:
    if forge.kind == "gitlab":
        return gitlab.describe(forge, name, gitlab.stored_token(account, settings) or forge.own_token())
    try:
        described = github.describe(forge, name, forge.own_token())
    except ForgeError as error:
        advice = f". Sign in with `gh auth login`, or set {forge.token_variable} to a token that can read the repository" if error.status else ""
        raise ForgeError(f"{error}{'. Check the spelling of its name' * (error.status == 404)}{advice}") from None
    say(f"  {name}: make sure that plangate's GitHub App is installed in it")
    return described
