"""The steps that bring a control plane and its workspaces to the settings.

Each step looks at what exists, so a command continues after an interruption.
"""

import collections
import dataclasses
import pathlib
from collections.abc import Callable, Iterator
from typing import Any

from .. import (
    DeployError,
    beside,
    calls,
    changes,
    control_planes,
    costs,
    dist,
    gate,
    image,
    onboard,
    optional_parts,
    stack_parameters,
    stored_format,
    workspace_access,
    workspace_fields,
)
from ..account import Account, agreed, say
from ..container import ecr
from ..journal import Journal
from ..release import Release
from ..settings import Settings, save
from ..template import Template
from . import administrator, bots, defaults, github, gitlab, memory, people, renames, repositories, retired_settings, sign_in, slack, workspaces
from .direct_api import DirectApi
from .progress import step
from .to_do import ToDo
from .workspaces import Workspace

SAMPLE = "sample-run-is-due"
COSTS = "docs/operate/costs.md#what-it-costs"


def confirm(yes: bool) -> None:
    """Ends the command unless the person agrees to the changes that were shown."""
    if not (yes or agreed("\nApply these changes?", "yes")):
        raise DeployError("nothing was changed")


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
    # Those of `waiting` that are files of the checkout.
    files_to_edit: list[str] = dataclasses.field(default_factory=list)
    # The ids of the changes that wait for a second administrator.
    held_changes: list[str] = dataclasses.field(default_factory=list)
    # What the steps have left for a person.
    to_do: list[ToDo] = dataclasses.field(default_factory=list)
    # The names of the workspaces whose roles have followed a changed field.
    with_new_roles: list[str] = dataclasses.field(default_factory=list)
    # The runs in flight that the person was told about.
    named_runs: list[str] = dataclasses.field(default_factory=list)
    # The settings from before Slack was left out of them.
    postponed_slack: Settings | None = None
    # For the sample run: its one workspace, whose existing document stays as it is, and another CLI or API.
    only: str | None = None
    program: pathlib.Path | str | None = None
    api: str | None = None
    is_quiet: bool = False

    @property
    def chosen(self) -> list[Workspace]:
        """The workspaces to deploy."""
        return [each for each in self.workspaces if self.only in (None, each.name)]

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
        caller = onboard.Administrator(self.account, stack["AdministratorRoleArn"], self.api or stack["ApiUrl"], self.program or dist.PROGRAM, self.settings)
        caller.waiting = self.held_changes
        return caller

    def documents(self, kind: str) -> list[dict[str, Any]]:
        """All documents of a kind, also before an upgrade."""
        if stored_format.is_older(stack := self.stack()):
            return DirectApi.of(self.account, stack).documents(kind)
        return list(self.administrator().ask(kind, "list")["documents"])

    def runner_image(self, push: bool) -> dict[str, str]:
        """The parameter with the image for the present keys. Settings without engines name an image of their own."""
        if not self.engines:
            return {}
        written = image.write(self.account, self.settings, self.release, self.stack(), self.engines)
        return {"RunnerImage": (ecr.push if push else ecr.name)(self.account, self.settings, written)}

    def change_set(self, parameters: dict[str, str]) -> changes.ChangeSet:
        """The change of the control plane, unless it takes something away."""
        settings = dataclasses.replace(self.settings, parameters=self.settings.parameters | sign_in.held_back(self.settings) | parameters)
        deployment = gate.Deployment(self.account, settings, self.release, has_slack=bool(self.settings.parameters.get(slack.TOKEN)))
        found = changes.describe(self.cloudformation, settings.stack)
        deployment.upload()
        # After a key was compromised, runs in flight must not keep their image.
        flying = None if self.retire_runners else deployment.in_flight(found)
        change_set = deployment.change_set(found, flying)
        self.refuse(change_set, deployment.objections(change_set, flying))
        if flying and flying.runs and flying.runs != self.named_runs:
            self.named_runs = flying.runs
            say(f"{len(flying.runs)} runs are in progress and will continue: {', '.join(flying.runs[:5])}{' and more' if len(flying.runs) > 5 else ''}")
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

    def prepare(self, workspace: Workspace, stack: dict[str, str]) -> changes.ChangeSet:
        """Makes the change set of a workspace."""
        change_set = onboard.stack_change(self.account, self.settings, self.release, stack, self.planes, workspace.name, workspace.identity,
                                          workspace_fields.with_id(workspace.told, workspace.identity), workspace.document.get("spec", {}),
                                          workspaces.live_states(workspace, self.workspaces))
        self.refuse(change_set, [])
        workspace.change_set = change_set
        return change_set

    def discard_change_sets(self) -> None:
        """Takes back those of the workspaces."""
        for workspace in self.workspaces:
            if workspace.change_set:
                changes.discard(self.cloudformation, workspace.change_set)
                workspace.change_set = None

    def find_workspaces(self, asks: bool) -> list[Workspace]:
        """Reads the workspaces, and recognizes the renamed ones. Returns those that the installer skips."""
        found, skipped = workspaces.find(self.account, self.settings, self.release, self.documents("workspace"))
        self.workspaces = renames.apply(self.settings, self.journal, found, asks, self.only)
        workspaces.fill_in_ids(self.workspaces)
        return skipped

    def control_plane_changes(self) -> tuple[list[str], dict[str, str]]:
        """What an update would do, and the parameters that it would set."""
        change_set = self.change_set(self.runner_image(push=False))
        # It is made again later, for the runs that are in flight then.
        changes.discard(self.cloudformation, change_set)
        return [f"control plane {self.settings.stack}:", *changes.show(change_set)] if change_set.pending else [], change_set.parameters

    def preview(self, asks: bool, sample: bool = True) -> list[str]:
        """What the installation would do. The change sets of workspaces are kept for it."""
        account, settings, stack, lines = self.account, self.settings, self.stack(), []
        if administrator.is_missing(account, settings):
            lines.append(f"+ the role {administrator.name(settings)}, which {administrator.deployer(account)} can assume")
        if stack:
            shown, parameters = self.control_plane_changes()
            lines += shown
            administrator.permit(account, settings, stack["ApiId"])
            workspaces.report_skipped(self.find_workspaces(asks))
            self.planes = control_planes.find(account, settings.stack)
            workspaces.each_of([each for each in self.workspaces if each.has_stack], lambda each: self.prepare(each, stack | parameters))
        else:
            template = self.template("gate.yaml", settings.parameters)
            days = str(template.values["ArchiveDays"])
            services = collections.Counter(each["Type"].split("::")[1] for each in template.resources.values())
            lines += [f"control plane {settings.stack}:", "  + resources: " + ", ".join(f"{count} {name}" for name, count in services.most_common()),
                      f"  + an audit archive in which no event can be deleted for {'one day' if days == '1' else f'{days} days'}",
                      f"  + a bucket for releases, and the runner image in the ECR repository {settings.repository}"]
            self.workspaces = workspaces.of_settings(settings)
        lines += workspaces.show(settings, self.journal, self.workspaces)
        lines += slack.show(account, settings, stack.get("GateKeyArn", ""))
        lines += [*github.show(account, settings), *gitlab.show(settings, self.journal), *sign_in.show(settings)]
        lines += repositories.show(account, settings, self.journal, self.workspaces)
        lines += [people.show(settings, self.journal, name) for name in people.changed(settings, self.journal)]
        lines += bots.show(settings, self.journal)
        lines += retired_settings.show(settings)
        lines += ["+ a sample run in the workspace try-out"] if sample and (not stack or SAMPLE in self.journal.entries) else []
        return lines + ([] if stack else defaults.show(settings)) + self.cost(is_new=not stack)

    def template(self, name: str, parameters: dict[str, str]) -> Template:
        """A template of the release, as it would be deployed in this account."""
        return Template((self.release.folder / name).read_text(), parameters, self.account.number, self.account.region, self.account.partition)

    def new_templates(self, is_new: bool) -> list[Template]:
        """Those of the stacks that will be created. That of a new control plane comes first."""
        added = [self.template("workspace.yaml", stack_parameters.for_counting(each.spec, each.told)) for each in self.workspaces if not each.has_stack]
        if not is_new:
            return added
        # The last one is that of try-out.
        return [self.template("gate.yaml", costs.NEW_INSTALLATION | self.settings.parameters), *added, self.template("workspace.yaml", {})]

    def cost(self, is_new: bool) -> list[str]:
        """What the new stacks cost without runs."""
        added = self.new_templates(is_new)
        if is_new:
            return [f"cost: about {sum(costs.idle(added[0], added[1:]).values()):.0f} US dollars a month while idle, at list prices ({COSTS})"]
        return [f"cost: about {costs.keys(added):.0f} USD more a month, for the KMS keys of new workspaces ({COSTS})"] if added else []

    def create(self) -> dict[str, str]:
        """Creates the stack, without the optional parts that the account refuses, and with less memory if it demands that. Returns the outputs."""
        try:
            # Slack's secrets need the key of this stack.
            return gate.carry_out(self.account, self.change_set({slack.SIGNING: "", slack.TOKEN: ""}))
        except DeployError as error:
            refused, limit = optional_parts.refused(str(error), self.settings.parameters), memory.limit(error)
            if not refused and limit in (None, self.settings.parameters.get(memory.PARAMETER)):
                raise
        if refused:
            self.settings.parameters.update(dict.fromkeys(refused, "DISABLED"))
            save(self.settings, self.path)
            for name in refused:
                say(f"warning: the account refuses {optional_parts.PARTS[name][0]}, so that part is left out. To add it, remove {name} from {self.path}")
            return self.create()
        self.settings.parameters[memory.PARAMETER] = str(limit)
        save(self.settings, self.path)
        say(f"warning: Lambda limits function memory in this account, so plangate's functions get at most {limit} MB. Large plans can fail. Ask AWS Support to "
            f"raise the limit to 3008 MB, then remove {memory.PARAMETER} from {self.path}")
        return self.create()

    def control_plane(self, before_update: Callable[[], None] = lambda: None) -> None:
        """Creates the stack if there is none, connects the services, and updates it."""
        account, settings = self.account, self.settings
        if administrator.is_missing(account, settings):
            administrator.create(account, settings)
        if not self.stack():
            step("creating the control plane, which takes several minutes")
            self.journal.write({SAMPLE: True})
            outputs = self.create()
            administrator.permit(account, settings, outputs["ApiId"])
            stored_format.migrate(account.client("lambda"), outputs)
        if slack.show(account, settings, key := self.stack()["GateKeyArn"]):
            calls.begin("slack")
            step("connecting Slack")
            if not slack.connect(account, settings, self.administrator(), key):
                self.postpone_slack()
            self.save()
        self.connect_services()
        self.update(before_update)
        github.import_key(account, settings, self.stack())
        # The installer builds the image, so one that the settings still name would only mislead.
        if self.engines and self.settings.parameters.pop("RunnerImage", None):
            self.save()

    def update(self, before: Callable[[], None] = lambda: None) -> None:
        """The image contains keys of the stack, so a stack with new keys is deployed twice. `before` runs once the image is pushed."""
        calls.begin("image-and-update")
        keys = None
        while keys != (keys := self.stack()["OrderKeys"]):
            pushed = self.runner_image(push=True)
            before()
            if (change_set := self.change_set(pushed)).pending:
                step("updating the control plane")
            gate.carry_out(self.account, change_set)

    def connect_services(self) -> None:
        """They need the URLs and the key of the stack, and add parameters for its next update."""
        account, settings, stack, before = self.account, self.settings, self.stack(), dict(self.settings.parameters)
        services = [("GitHub", github.show(account, settings), lambda: github.connect(account, settings, stack)),
                    ("GitLab", gitlab.show(settings, self.journal), lambda: gitlab.connect(account, settings, self.journal, stack)),
                    ("single sign-on", sign_in.show(settings), lambda: sign_in.connect(account, settings, stack))]
        for name, changes_to_make, connect in services:
            if changes_to_make:
                calls.begin(name.lower().replace(" ", "-"))
                step(f"connecting {name}")
                self.waiting += [] if connect() else [name]
                self.save()
        if settings.parameters != before:
            self.discard_change_sets()  # they do not deny the new secrets

    def save(self) -> None:
        """Writes the settings, with a Slack setup that was postponed."""
        save(slack.put_back(self.settings, self.postponed_slack) if self.postponed_slack else self.settings, self.path)

    def postpone_slack(self) -> None:
        """Goes on without Slack. A connection that exists stays."""
        self.waiting.append("Slack")
        if not self.stack().get(slack.TOKEN):
            self.postponed_slack, self.settings = self.settings, slack.left_out(self.settings)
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
            if len(self.chosen) > workspaces.AT_A_TIME:
                print(f"  {len(done)} of {len(self.chosen)}: {workspace.name}\n", end="", flush=True)  # one write, because threads share the output

        done: list[Workspace] = []
        failure = None
        try:
            workspaces.each_of(self.chosen, deploy_and_count)
        except DeployError as error:
            failure = error
        caller = self.administrator()
        workspaces.fill_in_ids(self.workspaces)
        # A correction frees its location for a new workspace.
        for workspace in sorted(done, key=lambda each: not each.document):
            if self.only:
                workspaces.register_once(self.account, self.settings, caller, workspace, self.is_quiet)
            else:
                workspaces.register(self.account, self.settings, caller, self.journal, workspace)
        if caller.waiting:
            say("\nA second administrator must accept these changes. Afterwards, run the installer again to update the workspaces' IAM roles:\n"
                f"  plangate config accept {' '.join(caller.waiting)}")
        if failure:
            raise failure
        if outdated := [each for each in workspaces.reload(caller, self.workspaces) if self.only in (None, each.name)]:
            say(f"updating the IAM roles of {', '.join(each.name for each in outdated)}")
            workspaces.each_of(outdated, deploy)
            self.with_new_roles += [each.name for each in outdated]

    def notes(self, stack: dict[str, str]) -> Iterator[str]:
        """What works, and is easily overlooked."""
        for each in self.workspaces:
            if each.has_stack and not each.document and (each.identity in self.journal.entries or each.name not in self.settings.workspaces):
                yield f"the workspace `{each.name}` no longer exists, but its IAM roles do. To remove them: plangate-install remove-workspace {each.name}"
        applying = [each for each in map(self.settings.workspace, self.settings.workspaces) if not beside.shared_state(each)]
        if any(not workspace_access.decides_break_glass(each.get("parameters", {})) for each in applying):
            yield ("some workspaces have no break-glass access, so nobody can apply them manually if plangate is unavailable "
                   "(docs/operate/break-glass.md)")
        if not (self.settings.trial or stack.get("AlarmEmail") or stack.get("AlarmTopicArn")):
            yield ("alarms notify nobody, not even the alarm for tampering with the audit log. Set the parameter AlarmEmail or AlarmTopicArn "
                   "(docs/operate/monitoring.md)")
