"""The steps of `plangate-install`. Each looks at what exists, so the command continues after an interruption."""

import collections
import dataclasses
import os
import pathlib
import sys
import time
from collections.abc import Iterator
from typing import Any

from .. import (
    DeployError,
    changes,
    citations,
    control_planes,
    costs,
    dist,
    gate,
    image,
    onboard,
    record_format,
    stack_parameters,
    workspace_access,
    workspace_fields,
)
from ..account import Account, agreed, say
from ..container import ecr, engines
from ..journal import Journal
from ..places import ENVIRONMENT
from ..preflight import checks, uploads
from ..release import Release
from ..settings import Settings, save
from ..template import Template
from ..try_out.steps import NeedsSecondPerson, try_out
from . import administrator, environment, memory, mistakes, people, processors, slack, workspaces
from .workspaces import Workspace

SAMPLE = "sample-run-is-due"
COSTS = "docs/operate/monitoring.md#what-it-costs"


@dataclasses.dataclass(frozen=True)
class Options:
    """What the command line says."""

    path: pathlib.Path
    release: str | None
    yes: bool
    raise_format: bool
    unchecked: bool
    retire_runners: bool = False
    sample: bool = True


def step(title: str) -> None:
    """Shows the progress."""
    citations.forget()
    say(f"\n== {time.strftime('%H:%M')} {title}")


def _report(found: dict[str, bool], path: pathlib.Path, unchecked: bool) -> None:
    """Prints mistakes, and ends the command if one of them stops it."""
    for text, stops in found.items():
        say(f"{'problem' if stops else 'warning'}: {text}")
    if any(found.values()) and not unchecked:
        raise DeployError(f"nothing was changed. Fix the problems above in {path}, and run the command again")


@dataclasses.dataclass
class Installation:
    """One control plane, and what it is brought to."""

    account: Account
    settings: Settings
    release: Release
    engines: list[dict[str, Any]]
    journal: Journal
    path: pathlib.Path
    workspaces: list[Workspace] = dataclasses.field(default_factory=list)
    planes: list[control_planes.ControlPlane] = dataclasses.field(default_factory=list)
    retire_runners: bool = False
    # What is left for the next time.
    waiting: list[str] = dataclasses.field(default_factory=list)

    @property
    def cloudformation(self) -> Any:
        """The client."""
        return self.account.client("cloudformation")

    def stack(self) -> dict[str, str]:
        """The parameters and outputs of the control plane. Empty until its stack was complete once."""
        found = changes.describe(self.cloudformation, self.settings.stack) or {}
        return changes.parameters(found) | changes.outputs(found) if found.get("Outputs") else {}

    def administrator(self) -> onboard.Administrator:
        """A new session, because one lasts only an hour."""
        stack = self.stack()
        return onboard.Administrator(self.account, stack["AdministratorRoleArn"], stack["ApiUrl"], dist.PROGRAM, self.settings)

    def runner_image(self, push: bool) -> dict[str, str]:
        """The parameter with the image for the present keys. Settings without engines name an image of their own."""
        if not self.engines:
            return {}
        written = image.write(self.account, self.settings, self.release, self.stack(), self.engines)
        return {"RunnerImage": (ecr.push if push else ecr.name)(self.account, self.settings, written)}

    def change_set(self, parameters: dict[str, str], keep_format: bool = True) -> changes.ChangeSet:
        """The change of the control plane, unless it takes something away."""
        settings = dataclasses.replace(self.settings, parameters=self.settings.parameters | parameters)
        deployment, found = gate.Deployment(self.account, settings, self.release, keep_format), changes.describe(self.cloudformation, settings.stack)
        deployment.upload()
        # After a key was compromised, runs in flight must not keep their image.
        flying = None if self.retire_runners else deployment.in_flight(found)
        change_set = deployment.change_set(found, flying)
        self.refuse(change_set, deployment.objections(change_set, flying, False))
        return change_set

    def refuse(self, change_set: changes.ChangeSet, objections: list[str]) -> None:
        """Stops for these objections, and before a table, bucket or key is replaced."""
        objections = objections or [
            f"{each['LogicalResourceId']} would be replaced" for each in change_set.lost() if each["ResourceType"] in (*gate.KEEPERS, "AWS::KMS::Key")
            and (each.get("Replacement") == "True" or (each["Action"] == "Remove" and each["LogicalResourceId"] in ("GateKey", "DocumentKey")))]
        if objections:
            changes.discard(self.cloudformation, change_set)
            raise DeployError("\n  ".join([f"the stack `{change_set.stack}` was not changed. Revert the setting that causes the following, or wait for the "
                                           "listed runs to finish:", *objections]))

    def prepare(self, workspace: Workspace, stack: dict[str, str]) -> None:
        """Makes the change set of a workspace."""
        change_set = onboard.stack_change(self.account, self.settings, self.release, stack, self.planes, workspace.name, workspace.identity,
                                          workspace_fields.with_id(workspace.told, workspace.identity), workspace.document.get("spec", {}),
                                          workspaces.live_states(workspace, self.workspaces))
        self.refuse(change_set, [])
        workspace.change_set = change_set

    def discard_change_sets(self) -> None:
        """Takes back those of the workspaces."""
        for workspace in self.workspaces:
            if workspace.change_set:
                changes.discard(self.cloudformation, workspace.change_set)
                workspace.change_set = None

    def preview(self) -> list[str]:
        """What the installation would do. The change sets of workspaces are kept for it."""
        account, settings, stack, lines = self.account, self.settings, self.stack(), []
        if administrator.is_missing(account, settings):
            lines.append(f"+ the role {administrator.name(settings)}, which {administrator.deployer(account)} can assume")
        if stack:
            record_format.require_readable(stack, self.release)
            change_set = self.change_set(self.runner_image(push=False))
            # It is made again later, for the runs that are in flight then.
            changes.discard(self.cloudformation, change_set)
            lines += [f"control plane {settings.stack}:", *changes.show(change_set)] if change_set.pending else []
            administrator.permit(account, settings, stack["ApiId"])
            self.workspaces, skipped = workspaces.find(account, settings, self.release, self.administrator())
            workspaces.report_skipped(skipped)
            workspaces.fill_in_ids(self.workspaces)
            self.planes = control_planes.find(account, settings.stack)
            workspaces.each_of([each for each in self.workspaces if each.has_stack], lambda each: self.prepare(each, stack | change_set.parameters))
        else:
            template = Template((self.release.folder / "gate.yaml").read_text(), settings.parameters, account.number, account.region, account.partition)
            services = collections.Counter(each["Type"].split("::")[1] for each in template.resources.values())
            lines += [f"control plane {settings.stack}:", "  + resources: " + ", ".join(f"{count} {name}" for name, count in services.most_common()),
                      f"  + an audit archive in which no event can be deleted for {template.values['ArchiveDays']} day(s)",
                      f"  + a bucket for releases, and the runner image in the ECR repository {settings.repository}"]
            self.workspaces = workspaces.of_settings(settings)
        lines += workspaces.show(settings, self.journal, self.workspaces)
        if slack.is_pending(account, settings, stack.get("GateKeyArn", "")):
            lines.append("+ the Slack integration, with its secrets encrypted with this installation's KMS key")
        lines += [people.show(settings, self.journal, name) for name in people.changed(settings, self.journal)]
        lines += ["+ a sample run in the workspace try-out"] if not stack or SAMPLE in self.journal.entries else []
        return lines + self.cost(is_new=not stack)

    def new_templates(self, is_new: bool) -> list[Template]:
        """Those of the stacks that will be created. That of a new control plane comes first."""
        def template(name: str, parameters: dict[str, str]) -> Template:
            return Template((self.release.folder / name).read_text(), parameters, self.account.number, self.account.region, self.account.partition)

        added = [template("workspace.yaml", stack_parameters.for_counting(each.spec, each.told)) for each in self.workspaces if not each.has_stack]
        if not is_new:
            return added
        return [template("gate.yaml", costs.NEW_INSTALLATION | self.settings.parameters), *added, template("workspace.yaml", {})]  # the last is try-out

    def cost(self, is_new: bool) -> list[str]:
        """What the new stacks cost without runs."""
        added = self.new_templates(is_new)
        if is_new:
            return [f"cost: about {sum(costs.idle(added[0], added[1:]).values()):.0f} US dollars a month while idle, at list prices ({COSTS})"]
        return [f"cost: about {costs.keys(added):.0f} USD more a month, for the KMS keys of new workspaces ({COSTS})"] if added else []

    def name_mistakes(self, unchecked: bool) -> None:
        """Prints what will not work as the settings say."""
        policies = [each["id"] for each in self.administrator().ask("policy", "list")["documents"]] if self.stack() else []
        _report(dict(mistakes.find(self.account, self.settings, self.journal, self.workspaces, policies)), self.path, unchecked)

    def create(self) -> dict[str, str]:
        """Creates the stack, with less memory for functions if the account demands it. Returns the outputs."""
        try:
            # Slack's secrets need the key of this stack.
            return gate.carry_out(self.account, self.change_set({slack.SIGNING: "", slack.TOKEN: ""}))
        except DeployError as error:
            limit = memory.limit(error)
            if limit in (None, self.settings.parameters.get(memory.PARAMETER)):
                raise
        self.settings.parameters[memory.PARAMETER] = str(limit)
        save(self.settings, self.path)
        say(f"warning: Lambda limits function memory in this account, so plangate's functions get at most {limit} MB. Large plans can fail. Ask AWS Support to "
            f"raise the limit to 3008 MB, then remove {memory.PARAMETER} from {self.path}")
        return self.create()

    def control_plane(self) -> None:
        """The image contains keys of the stack, so a new stack, and one with new keys, is deployed twice."""
        account, settings = self.account, self.settings
        if administrator.is_missing(account, settings):
            administrator.create(account, settings)
        if not self.stack():
            step("creating the control plane, which takes several minutes")
            self.journal.write({SAMPLE: True})
            outputs = self.create()
            administrator.permit(account, settings, outputs["ApiId"])
        if slack.is_pending(account, settings, key := self.stack()["GateKeyArn"]):
            step("Slack")
            if not slack.connect(account, settings, self.administrator(), key):
                self.postpone_slack()
            save(settings, self.path)
        keys = None
        while keys != (keys := self.stack()["OrderKeys"]):
            if (change_set := self.change_set(self.runner_image(push=True))).pending:
                step("updating the control plane")
            gate.carry_out(account, change_set)
        # With the image of `make image` in the settings, `make deploy` would go back to it.
        if self.engines and settings.parameters.pop("RunnerImage", None):
            self.settings.parameters.pop("RunnerImage", None)  # a copy, while Slack waits
            save(settings, self.path)

    def postpone_slack(self) -> None:
        """Goes on without Slack. A connection that exists stays."""
        self.waiting.append("Slack")
        if not self.stack().get(slack.TOKEN):
            self.settings = slack.left_out(self.settings)
            self.discard_change_sets()  # they name its secrets

    def all_workspaces(self) -> None:
        """Their stacks, several at a time, then their documents, then the stacks again whose roles follow a changed field."""
        stack, caller = self.stack(), self.administrator()
        before, self.planes = self.planes, control_planes.find(self.account, self.settings.stack)
        if before and before[0].apis != self.planes[0].apis:  # the change sets do not deny an API that the update has added
            self.discard_change_sets()

        def deploy(workspace: Workspace) -> None:
            if workspace.change_set is None:
                workspace.identity = workspace.identity or caller.ask("workspace", "new-id")["id"]
                self.prepare(workspace, stack)
            change_set, workspace.change_set = workspace.change_set, None
            workspace.outputs = changes.outputs(changes.execute(self.cloudformation, change_set, self.account.pause))

        def deploy_and_count(workspace: Workspace) -> None:
            deploy(workspace)
            done.append(workspace)
            print(f"  {len(done)} of {len(self.workspaces)}: {workspace.name}\n", end="", flush=True)  # one write, because threads share the output

        done: list[Workspace] = []
        failure = None
        try:
            workspaces.each_of(self.workspaces, deploy_and_count)
        except DeployError as error:
            failure = error
        caller = self.administrator()
        workspaces.fill_in_ids(self.workspaces)
        for workspace in done:
            try:
                workspaces.register(self.account, self.settings, caller, self.journal, workspace)
            except onboard.CommandFailed as refusal:
                # The format is raised at the end of the installation, which has to get there.
                if "records_of" not in (refusal.answer.get("error", {}).get("details") or {}):
                    raise
                say(f"`{workspace.name}` cannot be saved until the record format is upgraded: {refusal}")
                self.waiting.append(f"the workspace {workspace.name}")
        if caller.waiting:
            say("\nA second administrator must accept these changes. Afterwards, run the installer again to update the workspaces' IAM roles:\n"
                f"  plangate config accept {' '.join(caller.waiting)}")
        if failure:
            raise failure
        if outdated := workspaces.reload(caller, self.workspaces):
            say(f"updating the IAM roles of {', '.join(each.name for each in outdated)}")
            workspaces.each_of(outdated, deploy)

    def notes(self, stack: dict[str, str]) -> Iterator[str]:
        """What works, and is easily overlooked."""
        for each in self.workspaces:
            if each.has_stack and not each.document and (each.identity in self.journal.entries or each.name not in self.settings.workspaces):
                yield f"the workspace `{each.name}` no longer exists, but its IAM roles do. To remove them: plangate-install remove-workspace {each.name}"
        if any(not {workspace_access.PRINCIPALS, workspace_access.PERMISSION_SET} & set(self.settings.workspace(name).get("parameters", {}))
               for name in self.settings.workspaces):
            yield "some workspaces have no break-glass access, so nobody can apply them manually if plangate is unavailable (docs/operate/break-glass.md)"
        if not (self.settings.trial or stack.get("AlarmEmail") or stack.get("AlarmTopicArn")):
            yield ("alarms notify nobody, not even the alarm for tampering with the audit log. Set the parameter AlarmEmail or AlarmTopicArn "
                   "(docs/operate/monitoring.md)")

    def sample_run(self) -> None:
        """It stays due after a fault. One that needs a second person does not, or it would stop every later installation."""
        try:
            try_out(self.account, self.settings, self.release, dist.PROGRAM, None, self.settings.slack.get("channel"), yes=True, needs_registry=False)
        except NeedsSecondPerson as error:
            say(f"note: the sample run was skipped, because {error}")
        self.journal.write({SAMPLE: None})

    def record_format(self, options: Options) -> None:
        """Raises the format if the person agrees."""
        old, new = record_format.of_stack(self.stack()), record_format.newest(self.release)
        if old >= new:
            return
        step("record format")
        say(record_format.offer(old, new))
        if options.raise_format or (not options.yes and sys.stdin.isatty() and agreed("Upgrade the record format?", "yes")):
            gate.carry_out(self.account, self.change_set({}, keep_format=False))
        else:
            say("The record format is unchanged, so you can still downgrade. To upgrade the format later: plangate-install --raise-format")


def wait_for_stacks(account: Account, name: str) -> None:
    """CloudFormation goes on with what an interrupted command has begun."""
    cloudformation, shown = account.client("cloudformation"), None
    while True:
        stacks = [changes.describe(cloudformation, name), *(stack for _, stack in onboard.stacks(cloudformation, name))]
        busy = [each["StackName"] for each in stacks if each and each["StackStatus"].endswith("_IN_PROGRESS") and each["StackStatus"] != "REVIEW_IN_PROGRESS"]
        if not busy:
            return
        if shown != (shown := busy):
            say(f"waiting for {', '.join(busy)}")
        time.sleep(account.pause)


def _begin(account: Account, settings: Settings, options: Options) -> Installation:
    """Checks the account, and gets release and engines."""
    step(f"checking the account {account.number}, {account.region}, as {administrator.deployer(account)}")
    if not settings.image.get("engines") and "RunnerImage" not in settings.parameters:
        raise DeployError("the settings file lists no OpenTofu or Terraform version: add one to `image.engines`")
    account.client("ssm")  # threads can share a client, but not create one
    wait_for_stacks(account, settings.stack)
    before = changes.parameters(changes.describe(account.client("cloudformation"), settings.stack) or {})
    settings.parameters.setdefault("AdministratorRoleArn", before.get("AdministratorRoleArn") or administrator.arn(account, settings))
    if settings.trial and not before:
        settings.parameters.setdefault("ArchiveDays", "1")
    slack.name_secrets(settings, is_connected=bool(before.get(slack.TOKEN)))
    control_planes.require_own_secrets(account, settings.stack, settings.parameters, before)
    # The same address again keeps its pin.
    source = (settings.release if (options.release or "").rstrip("/") in ("", settings.release.partition("#")[0]) else options.release) or None
    processor = before.get("Architecture") or processors.of_release(source)
    dist.require(source, processor)
    journal, in_use = Journal(account, settings.stack), before.get("RunnerEngines", "").split(",")

    def check(template: pathlib.Path, definition: pathlib.Path, processor: str) -> list[dict[str, Any]]:
        """Everything that can be refused without the programs of the release. Returns the engines."""
        if not options.unchecked:
            provided = ["the Slack secrets", *(["the administrator role"] if administrator.is_missing(account, settings) else [])]
            checks.require(account, settings, template, definition, provided, processor)
            # Of an existing workspace, only its document tells which settings are written.
            new = [] if before else workspaces.of_settings(settings)
            _report({text: True for text, stops in mistakes.find(account, settings, journal, new, []) if stops}, options.path, False)
            citations.forget()  # those of notes
        found = engines.provide(settings.image.get("engines", []), processor, in_use)
        if found:
            image.certificates()
            image.require_contents(found, processor, settings.image.get("programs", []), settings.image_has_libraries)
        return found

    if root := dist.checkout(source):
        programs = check(root / "infra/gate.yaml", root / "statemachine/run.asl.json", processor)
        step("building the release")
        release, source = dist.take(source, processor)
    else:
        step(f"fetching the release {source}")
        release, source = dist.take(source, processor)
        dist.require_known(release.manifest["version"])
        programs = check(release.folder / "gate.yaml", release.folder / "run.asl.json", release.manifest["architecture"])
    if programs:
        image.require_runner(release.folder / "plangate-runner", release.manifest["architecture"], settings.image.get("programs", []),
                             settings.image_has_libraries)
    pinned = dataclasses.replace(settings, release=source or "")
    save(settings if before else pinned, options.path)  # an upgrade can still be declined
    return Installation(account, pinned, release, programs, journal, options.path, retire_runners=options.retire_runners)


def install(account: Account, settings: Settings, options: Options) -> None:
    """The whole of `plangate-install`."""
    one = _begin(account, settings, options)
    step(f"changes to be made by plangate {one.release.told}")
    try:
        lines = one.preview()
        say("\n".join(lines) or "nothing")
        one.name_mistakes(options.unchecked)
        is_new = not one.stack()
        if not options.unchecked:
            checks.require_room(account, one.new_templates(is_new))
        if lines and not (options.yes or agreed("\nApply these changes?", "yes")):
            raise DeployError("nothing was changed")
        save(one.settings, options.path)
        if is_new and not options.unchecked:
            uploads.require(account, settings.stack)
        if lines:
            one.control_plane()
        step("workspaces")
        one.all_workspaces()
    except DeployError:
        one.discard_change_sets()
        raise
    stack = one.stack()
    environment.write(account.region, stack)
    # Before the first apply, new people need no second administrator.
    if people.changed(one.settings, one.journal):
        step("people")
        people.write(account, one.settings, one.administrator(), one.journal, stack["ApiId"])
        one.waiting += people.changed(one.settings, one.journal)
    if options.sample and SAMPLE in one.journal.entries:
        step("sample run")
        one.sample_run()
    one.record_format(options)
    behind = workspaces.behind_profiles(one.administrator(), one.workspaces)
    step(f"plangate {one.release.manifest['version']} is installed")
    if behind:
        say(f"note: these workspaces differ from their workspace profile, and get its current values the next time that they are saved: {', '.join(behind)}")
    for note in one.notes(stack):
        say(f"note: {note}")
    say("To use plangate, sign in with your own IAM role and run:\n"
        f"  . ./{os.path.relpath(ENVIRONMENT)}\n  plangate propose DIRECTORY --workspace NAME --watch\n"
        "  plangate audit verify")
    if role := onboard.role_of_user(account, settings):
        say(f"plangate identifies you by an IAM role. Set AWS_PROFILE=plangate when you use the CLI, and add this to ~/.aws/config:\n{people.profile(role)}")
    if "ConsoleUrl" in stack:
        say(f"The console is at {stack['ConsoleUrl']}. `plangate console` signs you in.")
    if one.waiting:
        say(f"\nNot complete yet: {', '.join(one.waiting)}. The output above says what is missing. A change that a second administrator accepts takes effect "
            "immediately.\nFor anything else, run the command again")
