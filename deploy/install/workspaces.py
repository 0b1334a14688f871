"""All workspaces of a control plane: those of the settings, those that only have a stack, and those that a team has written with a profile."""

import concurrent.futures
import dataclasses
import json
from collections.abc import Callable
from typing import Any

from .. import DeployError, beside, changes, errors, onboard, plan_reads, readers, receipt_keys, stack_parameters, template, workspace_fields
from ..account import Account, say
from ..journal import Journal
from ..release import Release
from ..settings import Settings
from . import in_place

AT_A_TIME = 8
# The fields of a document from which parameters of its stack follow.
STACK_FIELDS = ("aws_roles", "backend", "environment", "estate", "manages_gate", "plan_reads", "reviewer")


@dataclasses.dataclass
class Workspace:
    """One workspace, as far as it exists."""

    name: str
    # Its settings. Only `parameters`, if the settings do not name it.
    told: dict[str, Any]
    identity: str = ""
    document: dict[str, Any] = dataclasses.field(default_factory=dict)
    has_stack: bool = False
    change_set: changes.ChangeSet | None = None
    outputs: dict[str, str] = dataclasses.field(default_factory=dict)

    @property
    def spec(self) -> dict[str, Any]:
        """Its fields, as the control plane has them or is about to get them."""
        return self.document.get("spec") or workspace_fields.given(self.told)

    @property
    def is_being_renamed(self) -> bool:
        """Whether its document still has the previous name."""
        return bool(self.document) and self.document["spec"].get("name", "") == self.told.get("renamed_from") != self.name

    @property
    def aliases(self) -> set[str]:
        """How others refer to it. Teams choose the names of workspaces outside of the settings."""
        return {self.identity, self.name if "engine" in self.told else ""} - {""}


def find(account: Account, settings: Settings, release: Release, stored: list[dict[str, Any]]) -> tuple[list[Workspace], list[Workspace]]:
    """The workspaces of a complete control plane: those that the installer manages, and those that it skips. `stored` are all documents."""
    documents = {each["id"]: each for each in stored}
    declared = template.declared(release.folder / "workspace.yaml") - {"GateName", "ManagesGate"}
    found, skipped = [], []
    for tags, stack in onboard.stacks(account.client("cloudformation"), settings.stack):
        if stack["StackStatus"] != "DELETE_COMPLETE":
            document, name = documents.pop(tags[onboard.ID], {}), tags[onboard.NAME]
            kept = {"parameters": {key: value for key, value in changes.parameters(stack).items() if key in declared}}
            told = settings.workspace(name) if name in settings.workspaces else settings.profiles.get(_profile(document)) or kept
            found.append(Workspace(name, told, tags[onboard.ID], document, True, outputs=changes.outputs(stack)))
    named = {each.name for each in found}
    buckets = {each["Name"] for page in account.client("s3").get_paginator("list_buckets").paginate() for each in page["Buckets"]} if documents else set()
    for identity, document in documents.items():
        name, bucket = document["spec"]["name"], f"plangate-{identity}-{account.number}"
        # A team chooses the name, so the name must not bring the rights that the settings give to another workspace.
        if _profile(document) and document["spec"]["sealed_bucket"] == bucket and bucket not in buckets and name not in {*named, *settings.workspaces}:
            found.append(Workspace(name, settings.profiles.get(_profile(document), {}), identity, document))
        else:
            skipped.append(Workspace(name, {}, identity, document))
        named.add(name)
    return sorted([*found, *(each for each in of_settings(settings) if each.name not in named)], key=lambda each: each.name), skipped


def report_skipped(skipped: list[Workspace]) -> None:
    """Says why the installer leaves these workspaces alone."""
    for each in skipped:
        say(f"note: the workspace `{each.name}` ({each.identity}) is skipped: `plangate-install` did not create its stack, or another workspace has the same "
            "name")


def of_settings(settings: Settings) -> list[Workspace]:
    """The workspaces of the settings, as if none existed."""
    return [Workspace(name, settings.workspace(name)) for name in settings.workspaces]


def live_states(workspace: Workspace, workspaces: list[Workspace]) -> list[dict[str, str]]:
    """The states in the team's own buckets that its plans read."""
    others = {alias: each.spec for each in workspaces for alias in each.aliases} if beside.shared_state(workspace.spec) else {}
    return beside.live_states(workspace.aliases, workspace.spec, others)


def reload(administrator: onboard.Administrator, workspaces: list[Workspace]) -> list[Workspace]:
    """Reads the documents again. Returns the workspaces whose stacks no longer fit them."""
    def inputs(workspace: Workspace) -> list[Any]:
        fields = {field: workspace.spec.get(field) or None for field in STACK_FIELDS}
        fields["reviewer"] = stack_parameters.has_own_function(workspace.spec)
        return [fields, live_states(workspace, workspaces), plan_reads.own_state("", workspace.spec)]

    before = [inputs(each) for each in workspaces]
    documents = {each["id"]: each for each in administrator.ask("workspace", "list")["documents"]}
    for each in workspaces:
        each.document = documents.get(each.identity, each.document)
    return [each for each, former in zip(workspaces, before, strict=True) if each.outputs and inputs(each) != former]


def fill_in_ids(workspaces: list[Workspace]) -> None:
    """Replaces the names in `reads` and `output_readers`, as far as their workspaces have stacks."""
    ids = {each.name: each.identity for each in workspaces if each.outputs}
    for each in workspaces:
        each.told = readers.with_ids(workspace_fields.with_id(each.told, each.identity) if each.identity else each.told, ids)


def _profile(document: dict[str, Any]) -> str:
    return str(document.get("profile", {}).get("profile", ""))


def each_of(workspaces: list[Workspace], work: Callable[[Workspace], object]) -> None:
    """Works on several at a time. One that fails does not stop the others."""
    pool, failed = concurrent.futures.ThreadPoolExecutor(AT_A_TIME), []
    try:
        for workspace, result in [(each, pool.submit(work, each)) for each in workspaces]:
            try:
                result.result()
            except (DeployError, *errors.AWS) as error:
                failed.append(f"workspace `{workspace.name}`: {errors.message(error)}")
    finally:
        pool.shutdown(wait=False, cancel_futures=True)
    if failed:
        raise DeployError("\n".join(failed))


def recorded(settings: Settings, workspace: Workspace) -> dict[str, Any]:
    """What the journal keeps of its settings."""
    if "engine" not in workspace.told:
        return {}
    told = {"secrets": [], **({"slack": {"channel": settings.slack["channel"]}} if settings.slack else {}), **workspace.told}
    return {field: told.get(field) for field in workspace_fields.OWNED} | {field: told[field] for field in workspace_fields.OPTIONAL if field in told}


def new_fields(settings: Settings, journal: Journal, workspace: Workspace) -> dict[str, Any]:
    """What to write into an existing document: the settings that have changed, and the key that a team could not know."""
    spec, before, fields = workspace.document.get("spec"), journal.entries.get(workspace.identity), {}
    if not spec or not workspace.outputs:
        return {}
    for field, value in recorded(settings, workspace).items():
        if field in workspace_fields.OPTIONAL:
            has_changed = not before or field not in before or before[field] != value
        else:
            has_changed = before.get(field) != value if before else field not in spec
        if has_changed:
            fields[field] = value
    if workspace.is_being_renamed:
        fields["name"] = workspace.name
    if "state" in fields:
        fields["state"] = spec["state"] | (fields["state"] or {})
    if "secrets" in fields:
        fields["secrets"] = [{**each, "parameter": workspace.outputs["SecretPrefix"] + each["parameter"]} for each in fields["secrets"]]
    if _profile(workspace.document) and spec["sealed_bucket"] == workspace.outputs["StateBucket"] and ":alias/" not in spec["sealed_key"]:
        fields["sealed_key"] = workspace.outputs["SealedKeyArn"]
    return {field: value for field, value in workspace_fields.keeping_merge_rule(fields, spec, before).items()
            if (spec.get(field) or None) != (value or None)}


def is_unknown(journal: Journal, workspace: Workspace) -> bool:
    """Whether it needs its first document. One that an administrator has deleted does not come back."""
    return "engine" in workspace.told and not workspace.document and workspace.identity not in journal.entries


def _changed_fields(spec: dict[str, Any], fields: dict[str, Any]) -> list[str]:
    lines = in_place.preview(fields["backend"], is_new=not spec.get("backend")) if "backend" in fields else []
    for field, value in fields.items():
        if field == "beside" and not value:
            lines.append("  ~ side-by-side mode ends" + ("" if fields.get("backend") else ": plangate can apply once you have copied the state"))
        elif field != "backend":
            lines.append(f"  ~ {field}: {'(default)' if value is None else json.dumps(value)}")
    return lines


def _new_live_sources(workspaces: list[Workspace], fields: list[dict[str, Any]]) -> list[list[str]]:
    """For each workspace with a `backend`, the names of those whose states its apply role is about to read. `fields` are their changes."""
    names = {alias: each.name for each in workspaces for alias in each.aliases}

    def sources(specs: list[dict[str, Any]]) -> list[list[str]]:
        others = {alias: spec for each, spec in zip(workspaces, specs, strict=True) for alias in each.aliases}
        return [beside.live_sources(each.aliases, spec, others) if spec.get("backend") else [] for each, spec in zip(workspaces, specs, strict=True)]

    before = sources([each.document.get("spec", {}) for each in workspaces])
    after = sources([each.spec | {field: value or [] for field, value in own.items()} for each, own in zip(workspaces, fields, strict=True)])
    return [[names[each] for each in new if each not in old] for old, new in zip(before, after, strict=True)]


def show(settings: Settings, journal: Journal, workspaces: list[Workspace]) -> list[str]:
    """What changes, with equal changes once."""
    concerned: dict[str, list[str]] = {}
    changed = [new_fields(settings, journal, each) for each in workspaces]
    for each, fields, sources in zip(workspaces, changed, _new_live_sources(workspaces, changed), strict=True):
        if each.change_set:
            lines = changes.show(each.change_set) if each.change_set.pending else []
        else:
            lines = ["  + a stack with a state bucket, a KMS key and IAM roles",
                     *(f"  parameter {key}: {value}" for key, value in each.told.get("parameters", {}).items() if value)]
        if is_unknown(journal, each):
            lines.append("  + the workspace settings")
            lines += ["  side-by-side mode: plans read your existing state, and the workspace cannot apply"] if each.told.get("beside") else []
            lines += ["  no run can be applied until the old state is copied, or the workspace is started empty"] if each.told.get("old_state") else []
            lines += in_place.preview(each.told["backend"], is_new=True) if each.told.get("backend") else []
        lines += _changed_fields(each.spec, fields)
        lines += [in_place.reader_note(sources)] if sources else []
        if each.is_being_renamed:
            lines.append(f"  renamed from `{each.told['renamed_from']}`: it keeps its ID and its state. Use the new name in plangate.yaml too")
        for line in lines:
            concerned.setdefault(line, []).append(each.name)
    groups: dict[tuple[str, ...], list[str]] = {}
    # What concerns few comes last, next to the question.
    for line, names in sorted(concerned.items(), key=lambda each: -len(each[1])):
        groups.setdefault(tuple(names), []).append(line)
    return [line for names, lines in groups.items() for line in (f"workspace{'s' * (len(names) > 1)} {', '.join(names)}:", *lines)]


def register(account: Account, settings: Settings, administrator: onboard.Administrator, journal: Journal, workspace: Workspace) -> None:
    """Brings the document of a workspace with a complete stack up to date."""
    if missing := readers.names(workspace.told):
        say(f"note: the settings of the workspace `{workspace.name}` were not saved, because they refer to `{missing[0]}`, which has no stack created by the "
            "installer. Create that workspace, or refer to it by its ID")
        return
    if is_unknown(journal, workspace) or (workspace.document and "engine" in workspace.told):
        fields = new_fields(settings, journal, workspace)
        written = not fields or administrator.set_fields(workspace.identity, fields)
        onboard.register(account, settings, administrator, workspace.name, workspace.identity, workspace.told, workspace.outputs, quiet=True)
        if written:
            journal.write({workspace.identity: recorded(settings, workspace)})
        return
    receipt_keys.store(account, workspace.identity, workspace.outputs)
    if fields := new_fields(settings, journal, workspace):
        administrator.set_fields(workspace.identity, fields)
    if workspace.document and any(workspace.spec[f"{phase}_role"] != workspace.outputs[f"{phase.capitalize()}RoleArn"] for phase in ("plan", "apply")):
        onboard.update_roles(administrator, administrator.ask("workspace", "get", workspace.identity)["document"], workspace.outputs)


def register_once(account: Account, settings: Settings, administrator: onboard.Administrator, workspace: Workspace, quiet: bool) -> None:
    """Writes the first document of a workspace, also of a deleted one. A document that exists follows only new roles."""
    onboard.register(account, settings, administrator, workspace.name, workspace.identity, workspace.told, workspace.outputs, quiet)


def behind_profiles(administrator: onboard.Administrator, workspaces: list[Workspace]) -> list[str]:
    """The workspaces that were written before their profile last changed one of its values."""
    def differs(wanted: Any, actual: Any, own: Any) -> bool:
        if isinstance(wanted, dict) and isinstance(actual, dict):
            return any(differs(value, actual.get(key), (own or {}).get(key)) for key, value in wanted.items())
        return own is None and (wanted or None) != (actual or None)

    made = [each for each in workspaces if _profile(each.document)]
    profiles = {each["id"]: json.dumps(each["spec"]["workspace"]) for each in administrator.ask("profile", "list")["documents"]} if made else {}
    return [each.name for each in made if differs(json.loads(profiles.get(_profile(each.document), "{}").replace("${workspace_id}", each.identity)),
                                                  each.document["spec"], each.document["profile"]["set"])]
