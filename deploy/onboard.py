"""The stack and the document of one workspace, and the CLI with which the installer writes documents.

The workspace's id is made up once and kept in a tag of its stack, which is found by the workspace's name.
"""

import contextlib
import copy
import json
import os
import re
import subprocess
import time
from typing import Any

import botocore.credentials

from . import (
    DeployError,
    approvers,
    calls,
    causes,
    changes,
    control_planes,
    errors,
    new_installation,
    receipt_keys,
    stack_parameters,
    workspace_fields,
)
from .account import Account, say
from .release import Release
from .settings import Settings

GATE, NAME, ID = "plangate:gate", "plangate:name", "plangate:id"
# Refusals of a document that somebody else has to change: an administrator with a principal, or whoever keeps its folder.
ELSEWHERE = ("distinct-approver-required", "owned-elsewhere")
# The exit code for a change that waits for a second person.
WAITS = 8


class CommandFailed(DeployError):
    """The command line has failed. `answer` is the JSON that it has printed."""

    def __init__(self, text: str, printed: str) -> None:
        super().__init__(text)
        try:
            self.answer = json.loads(printed)
        except ValueError:
            self.answer = {}

    @property
    def change(self) -> str | None:
        """The change that waits for a second person."""
        return self.answer.get("change")

    @property
    def reason(self) -> str | None:
        """Why the gate has refused."""
        return self.answer.get("error", {}).get("reason")


def stacks(cloudformation, gate):
    """The stacks of a gate's workspaces, as they stand: those that bear its tag and a workspace's."""
    for page in cloudformation.get_paginator("describe_stacks").paginate():
        for found in page["Stacks"]:
            tags = {tag["Key"]: tag["Value"] for tag in found.get("Tags", [])}
            if tags.get(GATE) == gate and ID in tags:
                yield tags, found


def document(identity, name, told, outputs, region):
    """The workspace as the gate is told of it, of the settings and of the stack's outputs."""
    secrets = [{"variable": each["variable"], "parameter": f"{outputs['SecretPrefix']}{each['parameter']}"} for each in told.get("secrets", [])]
    spec = {"name": name, **workspace_fields.given(told),
            "state": {"bucket": outputs["StateBucket"], "key": outputs["StateKey"], "region": region, **(told.get("state") or {})},
            "plan_role": outputs["PlanRoleArn"], "apply_role": outputs["ApplyRoleArn"],
            "sealed_bucket": outputs["StateBucket"], "sealed_key": outputs["SealedKeyArn"], "secrets": secrets}
    return {"id": identity, "namespace": told.get("namespace", name), "owner": told.get("owner", "platform"), "spec": spec}


def role_of_user(account: Account, settings: Settings) -> str | None:
    """The ARN of the role by which plangate knows the caller, if that is an IAM user among the `people`."""
    kind, _, path = account.caller["Arn"].split(":", 5)[5].partition("/")
    for person in settings.people.values() if kind == "user" else []:
        if person.get("user", "").lower() == path.rpartition("/")[2].lower():
            return f"arn:{account.partition}:iam::{account.number}:role/{person['role']}"
    return None


def _use_session(environment: dict[str, str], assumed: dict[str, Any]) -> None:
    given = assumed["Credentials"]
    environment.update(AWS_ACCESS_KEY_ID=given["AccessKeyId"], AWS_SECRET_ACCESS_KEY=given["SecretAccessKey"], AWS_SESSION_TOKEN=given["SessionToken"])
    environment.pop("AWS_PROFILE", None)


class Administrator:
    """The command line, under the role of the gate's administrator: whoever deploys need not be one."""

    def __init__(self, account, role, api, program, settings=None):
        self.program, self.api, self.environment, self.arn = str(program), api, dict(os.environ), account.caller["Arn"]
        # The ids of its changes that wait for a second person.
        self.waiting = []
        # Those of the role, unless the caller has it already.
        self.credentials = None
        # assumed-role/NAME/SESSION is a session of role/[PATH/]NAME
        if account.caller["Arn"].split(":")[5].split("/")[:2] != ["assumed-role", role.rsplit("/", 1)[-1]]:
            sts = account.client("sts")
            try:
                assumed = sts.assume_role(RoleArn=role, RoleSessionName="plangate-onboard")
            except sts.exceptions.ClientError as error:
                if causes.of_error(error).policy not in (None, "role trust policy", "identity-based policy"):
                    raise
                raise DeployError(f"{account.caller['Arn']} is not allowed to assume plangate's administrator role {role}: {errors.told(error)}. In that "
                                  "role's trust policy, allow your role or user sts:AssumeRole and sts:SetSourceIdentity "
                                  "(docs/reference/installer.md#administrator-role)") from None
            self.arn = assumed["AssumedRoleUser"]["Arn"]
            self.credentials = botocore.credentials.Credentials(*(assumed["Credentials"][name] for name in ("AccessKeyId", "SecretAccessKey", "SessionToken")))
            _use_session(self.environment, assumed)
        self.environment.update(PLANGATE_API=api, AWS_REGION=account.region)
        self.own = {**os.environ, "PLANGATE_API": api, "AWS_REGION": account.region}
        if settings and (own_role := role_of_user(account, settings)):
            with contextlib.suppress(*errors.AWS):  # the first installation creates it later
                _use_session(self.own, account.client("sts").assume_role(RoleArn=own_role, RoleSessionName="plangate-install"))

    def of_deployer(self) -> "Administrator":
        """The same command line, under the identity of whoever deploys."""
        other = copy.copy(self)
        other.environment = self.own
        return other

    def ask(self, *arguments, stdin=None, missing=False, as_deployer=False):
        """What a command answers; None, if `missing` says so, where the gate knows nothing of that name."""
        environment = self.own if as_deployer else self.environment
        began = time.monotonic()
        done = subprocess.run([self.program, "--json", *arguments], env=environment, input=stdin, capture_output=True, text=True, check=False)
        if done.returncode and arguments[1:2] in (("put",), ("delete",)) and f'"{ELSEWHERE[0]}"' in done.stdout:
            # Only a person can ask for a change that a second one has to accept. Whoever deploys is often one of the administrators.
            asked = subprocess.run(done.args, env=self.own, input=stdin, capture_output=True, text=True, check=False)
            done = asked if asked.returncode in (0, WAITS) else done
        calls.note_command(arguments[0], done, time.monotonic() - began)
        if done.returncode == 0:
            return json.loads(done.stdout)
        if missing and '"not-found"' in done.stdout:
            return None
        raise CommandFailed(f"`plangate {' '.join(arguments)}` failed: {done.stderr.strip()}", done.stdout)

    def change(self, what: str, *arguments: str, document: dict[str, Any] | None = None) -> bool:
        """Writes or deletes a document. If that is up to somebody else, it says so and returns False."""
        try:
            self.ask(*arguments, stdin=json.dumps(document))
        except CommandFailed as failed:
            if failed.change:
                say(f"{what}: a second administrator must accept this change: plangate config accept {failed.change}")
                self.waiting.append(failed.change)
            elif failed.reason in ELSEWHERE:
                say(f"{what}: not saved. {failed.answer['error']['message']}")
            else:
                raise
            return False
        return True

    def set_fields(self, identity: str, fields: dict[str, Any]) -> bool:
        """Changes fields of a workspace, also of one from a profile. None removes one. Returns as `change` does."""
        found = self.ask("workspace", "get", identity)["document"]
        profile = found.get("profile")
        spec = {"profile": profile["profile"], **profile["set"]} if profile else found["spec"]
        changed = {**{name: found[name] for name in ("id", "namespace", "owner", "etag")},
                   "spec": {name: value for name, value in (spec | fields).items() if name not in fields or value is not None}}
        return self.change(f"{json.dumps(fields)} for the workspace `{found['spec']['name']}`", "workspace", "put", "-", document=changed)

    def lines(self, *arguments):
        """The lines of JSON that a command prints; none if it fails."""
        done = subprocess.run([self.program, "--json", *arguments], env=self.environment, capture_output=True, text=True, check=False)
        return [json.loads(line) for line in done.stdout.splitlines()] if done.returncode == 0 else []


def create_default_policy(administrator, workspace):
    """Creates the policy `default` with the default rules if the workspace names it and the gate has none. Other policies are written by people."""
    if workspace["spec"]["policy"] != "default" or administrator.ask("policy", "get", "default", missing=True) is not None:
        return
    spec = new_installation.default_policy()
    policy = {"id": "default", "namespace": workspace["namespace"], "owner": workspace["owner"], "spec": spec}
    administrator.ask("policy", "put", "-", "--etag", "none", stdin=json.dumps(policy))
    say("created the policy `default` with the default rules (docs/guides/policies.md)")


def gate_name(settings, told):
    """The parameter that puts the workspace's roles into the gate's path."""
    if (named := told.get("parameters", {}).get("GateName")) and named != settings.stack:
        raise DeployError(f"the workspace's parameter GateName is `{named}`, but this installation is `{settings.stack}`, and cannot use the IAM roles of "
                          "another installation")
    return settings.stack


def update_roles(administrator, document, outputs):
    """Writes the workspace's new roles into its document if the stack has replaced them, because the previous ones no longer exist."""
    known, spec = document["spec"], {"plan_role": outputs["PlanRoleArn"], "apply_role": outputs["ApplyRoleArn"]}
    replaced = {field: spec[field] for field, phase in (("plan_role", "plan"), ("apply_role", "apply"))
                if known[field] != spec[field] and known[field].endswith(f"{document['id']}-{phase}")}
    if not replaced:
        return
    known.update(replaced)
    roles = "".join(f"\n  {field}: {arn}" for field, arn in replaced.items())
    if profile := document.get("profile"):
        say(f"\nthe workspace has new IAM roles. Add them to the workspace profile `{profile['profile']}`, then save the workspace again:{roles}")
        return
    try:
        administrator.ask("workspace", "put", "-", stdin=json.dumps(document))
        say("\nthe workspace has new roles, which are now saved in its settings: " + ", ".join(replaced.values()))
    except CommandFailed as failed:
        if failed.change:
            say(f"\nthe workspace has new roles, and a second administrator must accept them: plangate config accept {failed.change}{roles}")
        elif failed.reason in ELSEWHERE:
            say(f"\nthe workspace has new roles. {failed.answer['error']['message']}. Update the workspace settings with them:{roles}")
        else:
            raise


def complete(account, settings):
    """The gate's stack; a DeployError unless it is complete."""
    gate = changes.describe(account.client("cloudformation"), settings.stack)
    if gate is None or not gate.get("Outputs"):
        raise DeployError(f"there is no {'complete ' if gate else ''}stack `{settings.stack}`: run `plangate-install` first")
    return gate


def stack_change(account: Account, settings: Settings, release: Release, gate: dict[str, str], planes: list[control_planes.ControlPlane], name: str,
                 identity: str, told: dict[str, Any], spec: dict[str, Any], live_states: list[dict[str, str]]) -> changes.ChangeSet:
    """The change set of a workspace's stack. `gate` has the parameters and outputs of the control plane, `spec` is that of the workspace's document."""
    cloudformation, bucket, stack = account.client("cloudformation"), account.code_bucket(settings.stack), f"{settings.stack}-{identity}"
    account.upload(bucket, f"{release.prefix}/workspace.yaml", release.folder / "workspace.yaml")
    wanted = {**receipt_keys.parameter(account, identity, told),
              **stack_parameters.boundary(name, gate, changes.describe(cloudformation, stack), told),
              **stack_parameters.derived(account, gate, planes, spec, told, live_states),
              "GateName": gate_name(settings, told), "WorkspaceId": identity,
              "ExchangeBucket": gate["ExchangeBucket"], "DocumentKeyArn": gate["DocumentKeyArn"]}
    return changes.make(cloudformation, stack, account.url(bucket, f"{release.prefix}/workspace.yaml"), wanted,
                        {**settings.gate_tags, NAME: name, ID: identity}, account.pause)


def register(account: Account, settings: Settings, administrator: Administrator, name: str, identity: str, told: dict[str, Any], outputs: dict[str, str],
             quiet: bool = False) -> dict[str, Any]:
    """Tells the control plane of a workspace whose stack is complete. Returns the document that follows from the settings."""
    receipt_keys.store(account, identity, outputs)
    written = document(identity, name, told, outputs, account.region)
    parameters = changes.parameters(complete(account, settings))
    create_default_policy(administrator, written)
    if "approvers" in told:
        approvers.write_first_list(account, administrator, identity, told["approvers"])
    there = administrator.ask("workspace", "get", identity, missing=True)
    if there is None:
        longest_expiry = int(parameters.get("LongestPlanExpirySeconds", workspace_fields.ON_MERGE_EXPIRY_SECONDS))
        written["spec"] = workspace_fields.for_new_workspace(written["spec"], "approvers" in told, longest_expiry)
        # Until Slack is connected, the settings have the channel's name and not its id.
        if re.fullmatch("[CG][A-Z0-9]+", settings.slack.get("channel", "")):
            written["spec"].setdefault("slack", {"channel": settings.slack["channel"]})
        try:
            administrator.ask("workspace", "put", "-", "--etag", "none", stdin=json.dumps(written))
            if not quiet:
                say(f"\nthe workspace `{name}` is registered")
        except CommandFailed as failed:
            if not failed.change:
                raise
            say(f"\nthe workspace `{name}` was deleted. To restore it, a second administrator must accept the change: plangate config accept {failed.change}")
    else:
        update_roles(administrator, there["document"], outputs)
        spec = there["document"]["spec"]
        other = sorted(field for field, value in written["spec"].items() if workspace_fields.differs(field, value, spec.get(field)))
        if other or not quiet:
            say(f"\nthe workspace `{name}` is already registered" + ("; these fields differ from the settings file, and were not changed: "
                                                                     f"{', '.join(other)}" if other else ""))
    return written
