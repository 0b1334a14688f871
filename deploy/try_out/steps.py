"""The sample run, step by step. Each step shows that some parts of the deployment work, or says which one does not."""

import contextlib
import dataclasses
import json
import pathlib
import secrets
import tempfile
import time
from typing import Any

from .. import DeployError, calls, changes, errors
from ..account import Account, say
from ..causes import Cause
from ..onboard import ELSEWHERE, Administrator, CommandFailed, complete
from ..preflight.findings import ERRORS
from ..release import Release
from ..settings import Settings
from . import controls, diagnosis, logs, sample
from .diagnosis import Fault
from .workspace import take_in

NAME = "try-out"
ACTIONS = ["read", "read-logs", "propose", "destroy", "approve"]
REASON = "the workspace is only for `plangate-install try-out`"
TITLE = "Test of the installation"
WAITING, ENDED = "awaiting_approval", ("no_changes", "planned", "applied", "rejected", "expired", "failed", "canceled")
# A task that cannot reach AWS stops after some minutes.
SECONDS, SLACK_SECONDS = 1800, 60


class Stopped(Exception):
    """A part does not work, so the following steps are impossible."""

    def __init__(self, fault: Fault) -> None:
        super().__init__(fault.what)
        self.fault = fault


class NeedsSecondPerson(DeployError):
    """With `ConfigurationReview`, the rights for a sample run wait for another administrator once anything was applied, also a sample."""


@dataclasses.dataclass
class TryOut:
    """The workspace `try-out` of a control plane, and what was found out with it."""

    account: Account
    outputs: dict[str, str]
    engine: dict[str, str]
    administrator: Administrator
    identity: str
    folder: pathlib.Path
    faults: int = 0
    last: str | None = None
    # Whether the caller proposes and approves, and not the administrator role.
    as_caller: bool = False
    # Whether it prints only what does not work.
    is_quiet: bool = False
    # Whether a person is there to press a button in Slack.
    awaits_press: bool = False
    began: float = dataclasses.field(default_factory=time.time)

    def works(self, part: str, what: str) -> None:
        """Reports a part that works."""
        if not self.is_quiet:
            say(f"  ok      {part}: {what}")

    def fails(self, fault: Fault) -> None:
        """Reports a part that does not work."""
        self.faults += 1
        calls.note(Cause(f"run:{fault.part}", "Failed"))
        for cause in logs.failed_calls(self.account, self.outputs["GateName"], self.began):
            calls.note(cause)
            # The run knows only that a step has failed. Its own advice would be a guess.
            fault = Fault(fault.part, f"{fault.what}\n          {cause}", errors.advice(cause) if cause.policy in errors.DENIALS else fault.advice)
        say(f"  FAILED  {fault.part}: {fault.what}\n          => {fault.advice}")

    # -- runs -----------------------------------------------------------------------------------------------------

    @property
    def player(self) -> Administrator:
        """The command line for runs."""
        return self.administrator.of_deployer() if self.as_caller else self.administrator

    def run(self, folder: pathlib.Path, *arguments: str) -> dict[str, Any]:
        """Proposes a folder. Returns the run when it waits for approval or has ended."""
        try:
            proposed = self.player.ask("propose", str(folder), "--workspace", self.identity, *arguments)["run"]
        except CommandFailed as failed:
            if failed.reason != "upload-refused":
                raise
            role = f"arn:{self.account.partition}:iam::{self.account.number}:role/plangate/control/{self.outputs['GateName']}-api"
            raise Stopped(diagnosis.refused_upload(failed.answer["error"]["message"], role)) from None
        self.last = proposed["id"]
        if not self.is_quiet:
            say(f"          run {self.last}")
        return self.wait(proposed["id"], (WAITING, *ENDED))

    def wait(self, run: str, statuses: tuple[str, ...]) -> dict[str, Any]:
        """Waits until a run has one of these statuses."""
        deadline = time.monotonic() + SECONDS
        while (found := self.player.ask("show", run, "--no-projection")["run"])["status"] not in statuses:
            if time.monotonic() > deadline:
                raise Stopped(Fault("run", f"the run {run} has been {found['status']} for {SECONDS // 60} minutes", "See docs/operate/monitoring.md"))
            time.sleep(self.account.pause / 2)
        return found

    def expect(self, found: dict[str, Any], status: str) -> dict[str, Any]:
        """Stops with the part that is at fault if a run does not have this status."""
        if found["status"] != status:
            calls.note(Cause("run:status", (found.get("failure") or {}).get("reason") or found["status"]))
            raise Stopped(diagnosis.find(found, self.log(found["id"], "apply") or self.log(found["id"], "plan")))
        return found

    def applied(self, found: dict[str, Any]) -> dict[str, Any]:
        """Approves a run that waits, and expects that it is applied."""
        self.expect(found, WAITING)
        self.player.ask("approve", found["id"], "--yes", "--reason", REASON)
        return self.expect(self.wait(found["id"], ENDED), "applied")

    def log(self, run: str, phase: str) -> list[str]:
        """The lines of a log. The list is empty if there is no log."""
        return [line for page in self.player.lines("log", run, phase) for line in page["lines"]]

    # -- steps ----------------------------------------------------------------------------------------------------

    def caller_has_rights(self) -> bool:
        """Whether the caller is a person whose grants suffice for the sample run."""
        try:
            caller = self.administrator.ask("whoami", as_deployer=True)
        except CommandFailed:  # the identity that deploys need not be allowed to call the API
            return False
        grants = [each for each in caller["grants"] if {"*", self.identity} & set(each.get("workspaces", [])) or NAME in each.get("namespaces", [])]
        return not caller["bot"] and set(ACTIONS) <= {action for each in grants for action in each["actions"]}

    def permit(self) -> None:
        """Lets the administrator propose and approve in this workspace alone, unless the caller can. A new right may need a second person."""
        self.as_caller = self.caller_has_rights()
        if self.as_caller:
            return
        role = self.account_role()
        known = self.administrator.ask("principal", "list")["documents"]
        person = next((each["spec"]["person"] for each in known for iam in each["spec"].get("iam", [])
                       if (iam["account"], iam["role"]) == (role["account"], role["role"]) and iam.get("session") in (None, role.get("session"))), None)
        if person is None:
            # The name that the administrator has without a principal, unless another principal has it.
            person = NAME if any("administrator" in (each["id"], each["spec"]["person"]) for each in known) else "administrator"
            self.put("principal", person, {"person": person, "iam": [role]})
        self.put("grant", NAME, {"person": person, "workspaces": [self.identity], "actions": ACTIONS})

    def account_role(self) -> dict[str, str]:
        """The administrator role as a principal names it. Sessions of Identity Center share a role, so their name counts too."""
        _, role, session = self.administrator.arn.split("/")
        return {"account": self.account.number, "role": role, **({"session": session} if role.startswith("AWSReservedSSO_") else {})}

    def put(self, kind: str, identity: str, spec: dict[str, Any]) -> None:
        """Writes a document, whether it exists or not."""
        found = self.administrator.ask(kind, "get", identity, missing=True)
        document = found["document"] if found else {"id": identity, "namespace": NAME, "owner": "platform"}
        if document.get("spec") == spec:
            return
        try:
            self.administrator.ask(kind, "put", "-", *([] if found else ["--etag", "none"]), stdin=json.dumps({**document, "spec": spec}))
        except CommandFailed as failed:
            if not failed.change and failed.reason != ELSEWHERE[0]:
                raise
            way = f"Ask that administrator to run `plangate config accept {failed.change}`" if failed.change else "Sign in as a person who administers plangate"
            raise NeedsSecondPerson(f"the {kind} for the sample run needs a second administrator. {way}, then run `plangate-install try-out`") from None

    def configure(self, channel: str | None) -> None:
        """Sets the engine and the channel for Slack, and lets one person propose and approve."""
        spec = self.administrator.ask("workspace", "get", self.identity)["document"]["spec"]
        spec.pop("slack", None)
        slack = {"slack": {"channel": channel}} if channel else {}
        self.put("workspace", self.identity, {**spec, "engine": self.engine, "distinct_approver": False, **slack})

    def thaw(self) -> None:
        """Lifts the freeze of an earlier sample run."""
        if self.administrator.ask("workspace", "get", self.identity)["document"].get("lock", {}).get("frozen"):
            self.administrator.ask("unfreeze", self.identity, "--reason", "plangate-install try-out")

    def freeze(self) -> None:
        """Ends a run that still waits, and lets nobody use the workspace until the next sample run."""
        if self.last:
            self.player.lines("cancel", self.last)  # refused if the run has ended
        self.administrator.ask("freeze", self.identity, "--reason", REASON)

    def withdraw(self) -> None:
        """Deletes the grant of the sample run, and the principal if `permit` has created it."""
        if self.as_caller and not self.administrator.ask("grant", "get", NAME, missing=True):
            return
        principals = self.administrator.ask("principal", "list")["documents"]
        for kind, identity in [("grant", NAME), *(("principal", each["id"]) for each in principals if each["namespace"] == NAME)]:
            # Refused if somebody has given the principal other grants.
            if not self.administrator.lines(kind, "delete", identity, "--yes"):
                say(f"  -       the {kind} `{identity}` was not deleted: see `plangate {kind} delete {identity}`")

    def message(self, run: str, channel: str) -> None:
        """Whether the request for approval is in Slack."""
        key = {"pk": {"S": f"NOTICE#{run}"}, "sk": {"S": "NOTICE"}}
        deadline = time.monotonic() + SLACK_SECONDS
        notice: dict[str, Any] = {}
        while not notice.get("posted") and time.monotonic() < deadline:
            try:
                found = self.account.client("dynamodb").get_item(TableName=self.outputs["Table"], Key=key).get("Item")
            except ERRORS as error:
                say(f"  -       Slack: not verified, because you cannot read plangate's DynamoDB table ({errors.told(error)}). Look for the run {run} in "
                    f"the channel {channel} yourself")
                return
            notice = json.loads(found["body"]["S"])["notice"] if found else {}
            time.sleep(self.account.pause / 5)
        if notice.get("posted"):
            self.works("Slack", f"the approval request is in the channel {channel}")
            if self.awaits_press and self.outputs.get("SlackReviewLinks") == "ENABLED":
                logs.await_press(self.account, self.outputs["GateName"], run)
        else:
            self.fails(Fault("Slack", f"no message about the run {run} is in the channel {channel} after {SLACK_SECONDS} seconds",
                             "Invite the app to the channel, and check the bot token. The log of the function `notify` has the reason "
                             "(docs/guides/slack.md#cards-and-buttons)"))

    def sample(self, channel: str | None) -> None:
        """Creates and destroys a resource that exists only in the state."""
        folder = sample.write_resource(self.folder / "sample")
        planned = self.expect(self.run(folder, "--message", f"{TITLE}: create a sample resource"), WAITING)
        self.works("image", f"a task started, with {self.engine['name']} {self.engine['version']}")
        self.works("network", "the runner reached S3, KMS and Parameter Store")
        if channel:
            self.message(planned["id"], channel)
        applied = self.applied(planned)
        self.works("roles", "the runner planned and applied, using the workspace's plan role and apply role")
        self.works("keys", "a secret was read, the state was encrypted, and the work order for the apply was signed and verified")
        for phase in ("plan", "apply"):
            if not self.log(applied["id"], phase):
                raise Stopped(Fault("logs", f"the {phase} log of the run {applied['id']} is empty",
                                    "See the log group /GATE/runner, and docs/operate/monitoring.md"))
        self.works("logs", f"plangate log {applied['id']} plan, plangate log {applied['id']} apply")
        self.applied(self.run(folder, "--destroy", "--message", f"{TITLE}: destroy the sample resource"))
        self.works("destroy", "the sample resource was destroyed")

    def registry(self) -> Fault | None:
        """Downloads a small provider, in a run that only plans. Returns why that fails."""
        registry = sample.REGISTRIES[self.engine["name"]]
        found = self.run(sample.write_provider(self.folder / "provider", self.engine["name"]), "--plan-only",
                         "--message", f"{TITLE}: download a provider")
        if found["status"] in ("planned", "no_changes") or sample.DOWNLOADED in (found.get("failure") or {}).get("detail", ""):
            self.works("registry", f"the runner downloaded {sample.PROVIDER} {sample.VERSION} from {registry}")
            return None
        fault = diagnosis.find(found, self.log(found["id"], "plan"))
        advice = (f"Let the runner's subnets reach {registry} and github.com by HTTPS, or configure a provider mirror "
                  "(docs/guides/providers.md#use-private-registries-and-mirrors)")
        return Fault("registry", fault.what, fault.advice if fault.part == "registry" else advice)


def try_out(account: Account, settings: Settings, release: Release, program: pathlib.Path | str, api: str | None = None, channel: str | None = None,
            yes: bool = False, in_installer: bool = False, awaits_press: bool = False) -> list[Fault]:
    """The whole of `plangate-install try-out`. Raises a DeployError if a part does not work.

    In the installer, it prints only failures, and returns that of the registry: an installation can have a mirror instead.
    """
    if NAME in settings.workspaces:
        raise DeployError(f"the settings file has a workspace `{NAME}`, but that name is reserved for the sample run: rename your workspace")
    stack = complete(account, settings)
    parameters, outputs = changes.parameters(stack), changes.outputs(stack)
    if parameters["RunnerImage"].endswith(":none"):
        raise DeployError("the stack has no runner image: run `plangate-install`")
    engines = [*settings.image.get("engines", []), *(settings.workspace(name)["engine"] for name in settings.workspaces)]
    if not engines:
        raise DeployError("the settings file lists no OpenTofu or Terraform version: add one to `image.engines`")
    engine = {name: engines[0][name] for name in ("name", "version")}
    workspace = {"engine": engine, "policy": "default", "owner": "platform", "secrets": [{"variable": sample.VARIABLE, "parameter": sample.VARIABLE}]}
    workspace["parameters"] = {"PermissionsBoundaryArn": parameters.get("PermissionsBoundaryArn", "")}
    alone = dataclasses.replace(settings, workspaces={NAME: workspace}, workspace_defaults={})
    identity, made, document = take_in(account, alone, release, NAME, program, api, yes, is_quiet=in_installer)
    administrator = Administrator(account, parameters["AdministratorRoleArn"], api or outputs["ApiUrl"], program, settings)
    secret = {"Name": document["spec"]["secrets"][0]["parameter"]}
    if not in_installer:
        say("\nthe sample run takes about ten minutes in AWS:")
    tolerated = []
    with tempfile.TemporaryDirectory(prefix="plangate-try-out-") as folder, contextlib.ExitStack() as cleanup:
        one = TryOut(account, parameters | outputs, engine, administrator, identity, pathlib.Path(folder), is_quiet=in_installer, awaits_press=awaits_press)
        one.permit()
        one.configure(channel)
        cleanup.callback(controls.restore, administrator, identity)
        one.thaw()
        account.client("ssm").put_parameter(**secret, Value=secrets.token_hex(16), Type="SecureString", KeyId=made["SealedKeyArn"], Overwrite=True)
        try:
            one.sample(channel)
            if (fault := one.registry()) and in_installer:
                tolerated.append(fault)
            elif fault:
                one.fails(fault)
        except Stopped as stopped:
            one.fails(stopped.fault)
        finally:
            one.freeze()
            account.client("ssm").delete_parameter(**secret)
            one.withdraw()
    if parameters.get("SlackBotTokenParameter") and not channel:
        say("  -       Slack: not tested. To send a message, add --channel C024BE91L with the ID of your channel")
    if one.faults:
        raise DeployError("the installation does not work yet. Fix the failures above, then run the command again")
    if not in_installer:
        say(f"\neverything works. The workspace `{NAME}` ({identity}) is frozen until the next sample run")
    return tolerated
