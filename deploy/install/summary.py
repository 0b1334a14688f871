"""The end of `plangate-install`: who can approve where, and what is left to do. Each advised command fits this installation and the person who reads it."""

import dataclasses
import os
import shlex
from collections.abc import Iterator
from typing import Any

from .. import beside, calls, errors, kept_states, onboard, workspace_access
from ..account import Account, say
from ..new_installation import REVIEW_LINKS
from ..places import ENVIRONMENT
from ..prove.results import NOT_TRIED
from ..try_out.steps import NAME as SAMPLE_WORKSPACE
from . import administrator, backend_grants, checkout, missing_settings, missing_values, people, repositories, to_do, workspaces
from .approval_places import Access, Survey
from .checkout import Checkout
from .first_plan_report import FirstPlans
from .installation import Installation
from .progress import some_of
from .to_do import ToDo
from .workspaces import Workspace

SERVICES = {"Slack": "nobody can approve there", "GitHub": "pull requests get no plan", "GitLab": "merge requests get no plan",
            "single sign-on": "nobody can sign in that way"}


@dataclasses.dataclass
class Summary:
    """What is known at the end."""

    one: Installation
    stack: dict[str, str]
    access: Access
    # The workspaces that exist, without that of the sample run.
    workspaces: list[Workspace]
    # The person who runs the installer, if plangate knows them.
    reader: str | None
    # The checkout of a connected repository, if the installer runs in one.
    here: Checkout | None
    # The stage of each workspace that is being migrated, by name.
    migrations: dict[str, str | None]
    is_new: bool
    # The names of the workspaces that await a state which their bucket does not have.
    without_old_state: frozenset[str] = frozenset()
    # The names of the workspaces that have not applied in their `backend` yet.
    unproven: frozenset[str] = frozenset()
    # The connected repositories of which no CI job has signed in.
    untried: tuple[str, ...] = ()

    @classmethod
    def read(cls, one: Installation, stack: dict[str, str], is_new: bool) -> Summary:
        """Asks the installation."""
        caller, migrations = one.administrator(), {}
        documents = [each for each in caller.ask("workspace", "list")["documents"] if each["spec"]["name"] != SAMPLE_WORKSPACE]
        told = {each.identity: each.told for each in one.workspaces}
        listed = [Workspace(each["spec"]["name"], told.get(each["id"], {}), each["id"], each) for each in documents]
        try:
            reader = caller.ask("whoami", as_deployer=True).get("person")
        except onboard.CommandFailed:  # the identity that deploys need not be allowed to call the API
            reader = None

        awaiting, unproven = set(), set()

        def read_stage(workspace: Workspace) -> None:
            document = caller.ask("workspace", "get", workspace.identity)["document"]
            migrations[workspace.name] = document.get("migration")
            if document.get("migration") == "awaiting-state":
                awaiting.add(workspace.name)
            elif workspace.spec.get("backend") and not (document.get("known") or {}).get("current"):
                unproven.add(workspace.name)
                if caller.ask("state", "leave", workspace.identity, "--dry-run").get("undecided"):
                    awaiting.add(workspace.name)

        workspaces.each_of([each for each in listed if each.spec.get("backend") or (not each.spec.get("beside") and _may_migrate(each))], read_stage)
        missing = frozenset(each.name for each in listed if each.name in awaiting and _lacks_old_state(one.account, each))
        here = checkout.find(one.settings.repositories) if one.settings.repositories else None
        is_connected = here and here.repository.lower() in map(str.lower, one.settings.repositories)
        return cls(one, stack, Access.read(one.account, caller, stack, documents), listed, reader, here if is_connected else None, migrations, is_new, missing,
                   frozenset(unproven), _untried(one, caller))

    def survey(self) -> Survey:
        """Who can approve where."""
        return Survey.of(self.access, [each.document for each in self.workspaces], self.one.settings.slack.get("channel"))

    def to_do(self, survey: Survey, planned: FirstPlans) -> list[ToDo]:
        """What is left, in the order in which to do it."""
        grants = list(self._grants())
        # The files are committed after the values are stored, or the first plan would fail.
        items = [*self._unfinished(), *self._approvers(survey), *self._values(planned), *grants, *self._migration(), *planned.to_do(grants),
                 *self.one.to_do, *self._first_use()]
        return [*self._load_cli(items), *items]

    def _command(self, command: str = "plangate-install", *arguments: str) -> str:
        return to_do.with_settings(command, self.one.path, *arguments)

    def _may(self, actions: set[str], several: list[Workspace]) -> bool:
        """Whether the reader has these permissions in all of these workspaces."""
        return bool(self.reader) and all(actions <= self.access.actions(each.document).get(self.reader or "", set()) for each in several)

    def _load_cli(self, items: list[ToDo]) -> Iterator[ToDo]:
        if not (self.is_new or any(command.startswith("plangate") for item in items for command in item.commands)):
            return
        if role := onboard.role_of_user(self.one.account, self.one.settings):
            yield ToDo("add-profile", "plangate identifies you by an IAM role. Add this to ~/.aws/config, and set AWS_PROFILE=plangate for `plangate`, but "
                       "not for the installer", tuple(line.strip() for line in people.profile(role).splitlines()))
        if os.environ.get("PLANGATE_API") != self.stack["ApiUrl"]:
            yield ToDo("load-cli", "Put the CLI on your PATH", (f". {shlex.quote('./' + os.path.relpath(ENVIRONMENT))}",))

    def _unfinished(self) -> Iterator[ToDo]:
        """What the installer could not complete."""
        if held := list(dict.fromkeys(self.one.held_changes)):
            yield ToDo("accept-changes", "Ask a second administrator to run this command, and then run the installer again",
                       (f"plangate config accept {' '.join(held)}",))
        for name, consequence in SERVICES.items():
            if name in self.one.waiting:
                yield ToDo(f"connect-{name.lower().replace(' ', '-')}", f"Connect {name}, in a terminal. Until then, {consequence}", (self._command(),))
        if not held and (others := [name for name in self.one.waiting if name not in SERVICES and name not in self.one.files_to_edit]):
            yield ToDo("resume", f"Fix what the output above says about {some_of(others)}, and continue", (self._command(),))

    def _approvers(self, survey: Survey) -> Iterator[ToDo]:
        """How more people get a place to approve."""
        nowhere, path = survey.limited_to(), os.path.relpath(self.one.path)
        signs_in = self.stack.get("ConsoleIssuer") and self.access.is_enabled("Console", "ConsoleDecisions")
        # A large plan cannot be approved in its pull request.
        if signs_in and (unlinked := [name for name in survey.limited_to("pull-request") if not self.access.accounts(name, "oidc")]):
            yield ToDo("link-sign-in", f"Ask {some_of(unlinked)} to sign in at {self.stack['ConsoleUrl']}, and to tell you the code that the console shows. "
                       "An administrator then links each code", tuple(f"plangate people link CODE {shlex.quote(name)}" for name in unlinked))
            return
        needs_two = [each for each in self.workspaces if each.name in survey.understaffed and each.spec.get("distinct_approver", True)]
        if survey.two_can_approve or (self.workspaces and not needs_two) or {"Slack", "single sign-on"} & set(self.one.waiting) or self.one.held_changes:
            return

        if any(each.identity in self.access.signers for each in needs_two):
            way = "Signed approvals need an IAM role, and a key in the workspace's approver list (docs/guides/signed-approvals.md)"
        elif not nowhere:
            way = f"Add a person with the action `approve` under `people` in {path} (docs/guides/people.md)"
        elif self.access.has_slack:
            way = f"Under `people` in {path}, give {some_of(nowhere)} `slack` with their email address, or an IAM `role` (docs/guides/people.md)"
        else:
            way = f"In {path}, set up Slack (docs/guides/slack.md), or give {some_of(nowhere)} an IAM `role` (docs/guides/people.md)"
        yield ToDo("add-approver", f"Let two people approve. {way}. Then run the installer again")

    def _values(self, planned: FirstPlans) -> Iterator[ToDo]:
        """What the first plans would fail for."""
        report = self.here.check() if self.here else {}
        missing = missing_values.unstored(self.one.account, self.workspaces)
        missing += missing_values.undeclared(report, self.here.top, self.workspaces) if self.here else []
        yield from missing_values.to_do(self.one.path, [*missing, *planned.missing])
        yield from missing_settings.to_do(report, self.one.settings, self.workspaces)
        if report.get("problems"):
            yield ToDo("fix-configuration", "Fix the problems that keep root modules from being planned. This command lists them", ("plangate repo check",))

    def _grants(self) -> Iterator[backend_grants.Grant]:
        """What the owners of buckets, keys and tables have to allow. Only an apply shows that they have."""
        due = [each for each in self.workspaces if beside.shared_state(each.spec) and (each.name in self.unproven or each.name in self.one.with_new_roles)]
        return backend_grants.to_do(self.one.account, due, self.workspaces)

    def _migration(self) -> Iterator[ToDo]:
        """The next step of the workspaces that await a state, or have copied one."""
        def at(*stages: str) -> list[Workspace]:
            return [each for each in self.workspaces if self.migrations.get(each.name) in stages and each.name not in self.without_old_state]

        def names(several: list[Workspace]) -> str:
            return some_of([each.name for each in several])

        moving = at("awaiting-state", "adopted", "verified")
        if lacking := [each for each in moving if not workspace_access.decides_break_glass(each.told.get("parameters", {}))]:
            yield ToDo("set-break-glass", f"To be able to move the states of {names(lacking)} back, set {workspace_access.PERMISSION_SET} or "
                       f"{workspace_access.PRINCIPALS} in their `parameters` (docs/operate/break-glass.md#create-the-break-glass-role), and run the "
                       "installer again")

        place = "" if self.here else ", in the checkout of their repository"
        if empty := [each for each in self.workspaces if each.name in self.without_old_state]:
            who = "let" if self._may({"administer", "read"}, empty) else "ask an administrator to let"
            yield ToDo("start-empty", f"There is no state at the location of {names(empty)}. If that is the wrong location, correct it "
                       f"(docs/guides/repo-init.md#correct-a-location). If they were never applied, {who} them start empty{place}",
                       ("plangate repo adopt --empty",))
        if waiting := at("awaiting-state", "adopted"):
            commands = ["plangate repo adopt --verify"]
            if not all(map(_has_adopter, waiting)):
                commands[:0] = [self._command("plangate repo init", "--adopter", administrator.deployer(self.one.account)), self._command()]
            who = "copy" if self._may({"administer", "read", "propose"}, waiting) else "ask an administrator who can also propose to copy"
            yield ToDo("adopt-states", f"Stop your current tool from applying, and {who} the states of {names(waiting)} into plangate{place}", tuple(commands))
        elif verified := at("verified"):
            yield ToDo("retire-states", f"Retire the old states of {names(verified)}, so that your previous tool cannot apply{place}",
                       ("plangate repo retire",))

    def _first_use(self) -> Iterator[ToDo]:
        """How the installation gets to its first apply."""
        observing = [each for each in self.workspaces if each.spec.get("beside")]
        connected = [each for name in self.one.settings.repositories for each in repositories.workspaces_of(name, self.workspaces)]
        if observing and self.here:
            arguments = ["--keep-state"]
            if not all(each.told.get("parameters", {}).get("ApplyPolicyArns") for each in observing):
                suggested = workspace_access.aws_policy(self.one.account.partition, workspace_access.SUGGESTED_POLICY)
                arguments += ["--apply-policy", suggested if self.one.settings.trial else "POLICY-ARN"]
            yield ToDo("end-side-by-side", f"Later, when plangate is to apply, end side-by-side mode. The states stay where they are ({kept_states.GUIDE})",
                       (self._command("plangate repo init", *arguments), self._command()))
        if not self.is_new:
            return

        usable = [each for each in self.workspaces if each not in (*observing, *connected) and not self.migrations.get(each.name)
                  and not (each.spec.get("pull_requests") or {}).get("only") and self._may({"propose"}, [each])]
        if usable:
            yield ToDo("propose", "Propose a first change, with the directory of a root module",
                       (f"plangate propose DIRECTORY --workspace {shlex.quote(usable[0].name)} --watch",))

    def notes(self, survey: Survey) -> Iterator[str]:
        """What could be better, and what is not in the list because nothing depends on it."""
        for name in self.untried:
            yield f"no CI job of {name} has signed in yet, so that is untried. `plangate status` says so until one has"
        if any("slack-card" in each.places for each in survey.approvers) and REVIEW_LINKS in self.stack and REVIEW_LINKS not in self.one.settings.parameters:
            needed = REVIEW_LINKS if self.access.is_enabled("Console") else f"Console and {REVIEW_LINKS}"
            yield f"to approve plans of any size from Slack, set {needed} to ENABLED under `parameters` (docs/guides/slack.md#cards-and-buttons)"


def _untried(one: Installation, caller: onboard.Administrator) -> tuple[str, ...]:
    """As `plangate status` finds them. The report has a step for that."""
    connected = [name for name in one.settings.repositories if repositories.connection(one.journal, name)]
    if not connected:
        return ()
    texts = [each["text"] for each in caller.ask("status").get("untried", [])]
    untried = tuple(name for name in connected if any(name.lower() in text.split() for text in texts))
    calls.begin("ci-job")
    calls.steps[-1].shortfall = (NOT_TRIED, "No CI job has signed in yet.") if untried else None
    calls.begin("summary")
    return untried


def _may_migrate(workspace: Workspace) -> bool:
    return "old_state" in workspace.spec or "beside" in workspace.told or _has_adopter(workspace)


def _lacks_old_state(account: Account, workspace: Workspace) -> bool:
    """Only an answer of S3 counts. This chooses the advice, and the advised command checks again."""
    state = beside.shared_state(workspace.spec)
    scheme, _, path = (f"s3://{kept_states.path(state)}" if state else workspace.spec.get("old_state", "")).partition("://")
    bucket, _, key = path.partition("/")
    if scheme != "s3":
        return False
    try:
        listed = account.client("s3").list_objects_v2(Bucket=bucket, Prefix=key, MaxKeys=1)
    except errors.AWS:
        return False
    return all(each["Key"] != key for each in listed.get("Contents", []))


def _has_adopter(workspace: Workspace) -> bool:
    return bool(workspace.told.get("parameters", {}).get("AdoptPrincipalArns"))


def report(summary: Summary, planned: FirstPlans, notes: list[str], warnings: list[str]) -> dict[str, Any]:
    """Prints the summary. Returns it for `--json`."""
    one, survey = summary.one, summary.survey()
    items, notes = summary.to_do(survey, planned), [*notes, *summary.notes(survey)]
    version, waiting = one.release.manifest["version"], list(dict.fromkeys(one.waiting or one.held_changes))
    waiting += [f"the plan of {some_of(planned.failed)} has failed"] if planned.failed else []

    lines = ["", f"plangate {version} is installed." + (f" Not complete yet: {', '.join(waiting)}." if waiting else "")]
    if url := summary.stack.get("ConsoleUrl"):
        issuer = summary.stack.get("ConsoleIssuer")
        way = f" People sign in with {issuer}." if issuer else " To sign in, run `plangate console`." if summary.reader else ""
        lines.append(f"The console is at {url}.{way}")
    lines += [*(f"note: {each}" for each in notes), *(f"warning: {each}" for each in warnings)]
    say("\n".join([*lines, *survey.show(), *to_do.show(items)]))

    return {"version": version, "complete": not waiting, "api_url": summary.stack["ApiUrl"], "console_url": url,
            "approvers": [dataclasses.asdict(each) for each in survey.approvers], "two_can_approve": survey.two_can_approve,
            "workspaces_without_two_approvers": survey.understaffed, "first_plans": planned.fields(),
            "to_do": [dataclasses.asdict(each) for each in items], "warnings": warnings}
