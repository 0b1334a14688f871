"""`plangate-install`: all steps of an installation in their order."""

import dataclasses
import pathlib
import sys
import time
from typing import Any

from .. import DeployError, calls, changes, citations, control_planes, dist, image, migrated_states, onboard, prices, stored_format, wheel
from ..account import Account, agreed, say
from ..container import engines
from ..journal import Journal
from ..preflight import checks, uploads
from ..prove.results import NOT_TRIED
from ..settings import Settings, read, save
from ..try_out import controls
from ..try_out.steps import NAME as SAMPLE_WORKSPACE
from ..try_out.steps import NeedsSecondPerson, try_out
from . import (
    administrator,
    app_probe,
    bots,
    checkout,
    ci_warnings,
    environment,
    first_plans,
    github,
    github_trial,
    logins,
    mistakes,
    new_roots,
    people,
    processors,
    renames,
    report,
    repositories,
    retired_settings,
    sign_in,
    signer_roles,
    slack,
    summary,
    unanswered_bots,
    upgrade,
    upgrade_checks,
    upgrade_reads,
    workflows,
    workspaces,
)
from .first_plan_report import FirstPlans
from .installation import SAMPLE, Installation, confirm
from .progress import some_of, step
from .to_do import ToDo


@dataclasses.dataclass(frozen=True)
class Options:
    """What the command line says."""

    path: pathlib.Path
    release: str | None
    yes: bool
    unchecked: bool
    retire_runners: bool = False
    sample: bool = True


def _report(found: dict[str, bool], path: pathlib.Path, unchecked: bool) -> None:
    """Prints mistakes, and ends the command if one of them stops it."""
    for text, stops in found.items():
        say(f"{'problem' if stops else 'warning'}: {text}")
    if any(found.values()) and not unchecked:
        raise DeployError(f"nothing was changed. Fix the problems above in {path}, and run the command again")


def _name_mistakes(one: Installation, unchecked: bool) -> None:
    """Prints what will not work as the settings say."""
    policies = [each["id"] for each in one.documents("policy")] if one.stack() else []
    _report(dict(mistakes.find(one.account, one.settings, one.journal, one.workspaces, policies)), one.path, unchecked)


def _sample_run(one: Installation, options: Options) -> None:
    """It stays due after a fault. One that needs a second person does not, or it would stop every later installation."""
    try:
        faults = try_out(one.account, one.settings, one.release, dist.PROGRAM, None, one.settings.slack.get("channel"), yes=True, in_installer=True,
                         awaits_press=not options.yes and sys.stdin.isatty())
    except NeedsSecondPerson as error:
        say(f"note: the sample run was skipped, because {error}")
    else:
        one.to_do += [ToDo("reach-registry", f"The sample run could not download a provider. {each.advice}") for each in faults]
    one.journal.write({SAMPLE: None})


def _restore_sample_control(one: Installation) -> None:
    """The sample runs of releases before 0.8, and one that was killed, have left it relaxed."""
    for workspace in one.workspaces:
        if workspace.name == SAMPLE_WORKSPACE and workspace.name not in one.settings.workspaces and controls.is_relaxed(workspace.document):
            controls.restore(one.administrator(), workspace.identity)
            say(f"restored `distinct_approver` in the workspace `{SAMPLE_WORKSPACE}`, which a sample run had turned off")


def _connect_repositories(one: Installation, options: Options) -> None:
    names = [*one.settings.repositories, *repositories.removed(one.settings, one.journal)]
    if not names:
        return
    calls.begin("ci-roles")
    stack = one.stack()

    def read_as_app(name: str) -> dict[str, Any] | None:
        """The trial of GitHub has said why this fails."""
        try:
            return app_probe.repository(one.account, one.settings.stack, name) if stack.get(github.APP) else None
        except app_probe.ProbeError:
            return None

    def agrees(question: str) -> bool:
        return not options.yes and sys.stdin.isatty() and agreed(question, "yes")

    connector = repositories.Connector(one.account, one.settings, one.administrator(), one.journal, one.release, stack["ApiId"], one.workspaces,
                                       read_as_app, agrees)
    one.waiting = [each for each in one.waiting if each not in names] + connector.connect_all()
    one.to_do += [each for each in connector.to_do if each not in one.to_do]
    one.save()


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


def _begin(account: Account, settings: Settings, options: Options) -> Installation | None:
    """Checks the account, and gets release and engines. None if it has gone back to the previous release instead."""
    calls.begin("account")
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
    github.keep_app(settings, before)
    control_planes.require_own_secrets(account, settings.stack, settings.parameters, before)
    # The same address again keeps its pin.
    source = (settings.release if (options.release or "").rstrip("/") in ("", settings.release.partition("#")[0]) else options.release) or None
    processor = before.get("Architecture") or processors.of_release(source)
    dist.require(source, processor)
    journal, in_use = Journal(account, settings.stack), before.get("RunnerEngines", "").split(",")

    def check(template: pathlib.Path, definition: pathlib.Path, processor: str) -> list[dict[str, Any]]:
        """Everything that can be refused without the programs of the release. Returns the engines."""
        calls.begin("checks")
        if not options.unchecked:
            provided = ["the Slack secrets", *(["the administrator role"] if administrator.is_missing(account, settings) else [])]
            checks.require(account, sign_in.as_checked(settings, before), template, definition, provided, processor)
            # Of an existing workspace, only its document tells which settings are written.
            new = [] if before else workspaces.of_settings(settings)
            _report({text: True for text, stops in mistakes.find(account, settings, journal, new, []) if stops}, options.path, False)
            citations.forget()  # those of notes
        calls.begin("engines")
        found = engines.provide(settings.image.get("engines", []), processor, in_use)
        if found:
            image.certificates()
            image.require_contents(found, processor, settings.image.get("programs", []), settings.image_has_libraries)
        return found

    def goes_back(template: pathlib.Path, version: str) -> bool:
        if stored_format.of_template(template) >= stored_format.CURRENT:
            return False
        upgrade.go_back(account, settings, journal, version, options.yes)
        save(dataclasses.replace(settings, release=source or ""), options.path)
        return True

    if root := dist.checkout(source):
        if goes_back(root / "infra/gate.yaml", wheel.version(root)):
            return None
        programs = check(root / "infra/gate.yaml", root / "statemachine/run.asl.json", processor)
        calls.begin("release")
        step("building the release")
        release, source = dist.take(source, processor)
    else:
        calls.begin("release")
        step(f"fetching the release {source}")
        release, source = dist.take(source, processor)
        dist.require_known(release.manifest["version"])
        if goes_back(release.folder / "gate.yaml", release.manifest["version"]):
            return None
        programs = check(release.folder / "gate.yaml", release.folder / "run.asl.json", release.manifest["architecture"])
    if programs:
        image.require_runner(release.folder / "plangate-runner", release.manifest["architecture"], settings.image.get("programs", []),
                             settings.image_has_libraries)
    report.about |= {"release": release.prefix.removeprefix("releases/"), "architecture": release.manifest["architecture"],
                     "engine": next(({name: each[name] for name in ("name", "version")} for each in settings.image.get("engines", [])), None)}
    pinned = dataclasses.replace(settings, release=source or "")
    save(settings if before else pinned, options.path)  # an upgrade can still be declined
    return Installation(account, pinned, release, programs, journal, options.path, retire_runners=options.retire_runners)


def install(account: Account, settings: Settings, options: Options) -> dict[str, Any]:
    """The whole of `plangate-install`. Returns the result for `--json`."""
    if not (one := _begin(account, settings, options)):
        return {}
    upgrade.resume(one, options.yes)
    upgrade_checks.require(one)
    is_new = not one.stack()
    try:
        has_changes = _confirm(one, options, is_new)
        with upgrade.unfrozen_after_refusal(one):
            _deploy(one, options, is_new, has_changes)
            _connect(one, options)
            upgrade.finish(one)
    except DeployError:
        one.discard_change_sets()
        raise

    calls.begin("sample-run")
    _restore_sample_control(one)
    # It stays due until the first installation has got here, however often that was interrupted.
    is_new = is_new or (options.sample and SAMPLE in one.journal.entries)
    if options.sample and SAMPLE in one.journal.entries:
        step("sample run, which takes about ten minutes")
        _sample_run(one, options)
    else:
        calls.steps[-1].shortfall = (NOT_TRIED, "Only a first installation plays it.")
    calls.begin("bots-and-states")
    _answer_for_bots(one, options)
    _settle_states(one, options)
    # Last, because new people can need a second administrator once a plan has seen a state.
    upgrade_reads.settle(one)
    planned = first_plans.run(one, asks=not options.yes and sys.stdin.isatty())
    calls.begin("summary")
    return _conclude(one, is_new, planned)


def _confirm(one: Installation, options: Options, is_new: bool) -> bool:
    """Shows the changes, and ends the command unless the person agrees. Returns whether there are any."""
    calls.begin("preview")
    step(f"changes to be made by plangate {one.release.told}")
    accounts = logins.resolve(one.settings, one.journal)
    lines = one.preview(asks=not options.yes and sys.stdin.isatty(), sample=options.sample) + accounts + upgrade.show(one)
    say("\n".join(lines) or "nothing")
    _name_mistakes(one, options.unchecked)
    if not options.unchecked:
        checks.require_room(one.account, one.new_templates(is_new))
    confirm(options.yes or not lines)
    save(one.settings, options.path)
    return bool(lines)


def _deploy(one: Installation, options: Options, is_new: bool, has_changes: bool) -> None:
    """The stacks of the control plane and the workspaces. Until the migration only the first has changed, so the previous release can come back."""
    calls.begin("control-plane")
    is_upgrade = stored_format.is_older(one.stack())
    if is_new and not options.unchecked:
        uploads.require(one.account, one.settings.stack)
    logins.remember(one.settings, one.journal)
    if has_changes:
        one.control_plane(before_update=lambda: upgrade.freeze(one))
    if is_upgrade:
        upgrade.migrate(one)

    calls.begin("workspaces")
    if retired_settings.remove(one.settings, one.journal) or is_upgrade:
        one.save()
        # The preview has read settings and documents that have changed since.
        one.discard_change_sets()
        one.find_workspaces(asks=False)
    upgrade.follow_migration(one)
    step(f"workspaces: {some_of([each.name for each in one.workspaces]) or 'none'}")
    upgrade_reads.fill(one)
    first_plans.mark_due(one)
    one.all_workspaces()
    renames.remember(one.settings, one.journal)


def _connect(one: Installation, options: Options) -> None:
    """Prices, people and repositories."""
    stack = one.stack()
    environment.write(one.account.region, stack)
    calls.begin("prices")
    _store_prices(one, stack)
    calls.begin("people")
    _write_people(one, stack)
    github_trial.try_github(one)
    _connect_repositories(one, options)


def _store_prices(one: Installation, stack: dict[str, str]) -> None:
    """Nothing else depends on them, so a failure does not stop the installation."""
    regions = prices.regions_of(one.account, one.settings)
    if why := prices.refresh(one.account, stack["ExchangeBucket"], one.program or dist.PROGRAM, regions):
        say(f"note: no new prices were stored, so cost estimates are missing or old: {why}")
        calls.steps[-1].shortfall = (NOT_TRIED, "No prices were stored. Only cost estimates need them.")


def _write_people(one: Installation, stack: dict[str, str]) -> None:
    """Before the first apply, new people and bots need no second administrator."""
    def changed() -> list[str]:
        return [*people.changed(one.settings, one.journal), *bots.changed(one.settings, one.journal)]

    if names := changed():
        changed_bots = bots.changed(one.settings, one.journal)
        step(f"people and bots: {some_of(names)}" if changed_bots else f"people: {some_of(names)}")
        people.write(one.account, one.settings, one.administrator(), one.journal, stack["ApiId"])
        bots.write(one.settings, one.administrator(), one.journal, changed_bots)
        one.waiting += changed()


def _answer_for_bots(one: Installation, options: Options) -> None:
    """Asks which bots write on request, and stores the answers."""
    caller = one.administrator()
    unanswered = unanswered_bots.find(caller, one.settings)
    if unanswered and not options.yes and sys.stdin.isatty():
        unanswered = unanswered_bots.ask(caller, one.settings, unanswered)
        one.save()
    one.to_do += unanswered_bots.left_to_do(one.settings, one.path, unanswered)

    def due() -> list[str]:
        # Writing a bot that already waits would ask the second administrator twice.
        return [name for name in bots.changed(one.settings, one.journal) if name not in one.waiting]

    if names := due():
        step(f"bots: {some_of(names)}")
        bots.write(one.settings, caller, one.journal, names)
        one.waiting += due()


def _settle_states(one: Installation, options: Options) -> None:
    """Records the migrated states, and asks about the root modules in which none was found."""
    caller = one.administrator()
    holders = migrated_states.ask(caller)
    migrated_states.record(one.journal, holders)

    undecided = {each.name: identity for identity, each in holders.items() if each.is_undecided and each.name in one.settings.workspaces}
    try:
        roots = checkout.root_modules_here(read(one.path)) if undecided else []
    except DeployError:  # `plangate repo check` names what cannot be read
        roots = []
    names = new_roots.find(roots, {name: one.settings.workspaces[name] for name in undecided}, one.settings.workspace_defaults)

    if names and not options.yes and sys.stdin.isatty() and (answer := new_roots.ask(names)):
        for name in names:
            one.settings.workspaces[name].update(answer)
            if answer.get("old_state"):
                caller.set_fields(undecided[name], answer)
        one.save()
        names = []
    new_roots.start_empty(caller, one.settings, holders)
    one.to_do += new_roots.left_to_do(names)


def _conclude(one: Installation, is_new: bool, planned: FirstPlans) -> dict[str, Any]:
    """Writes the CI job, and says where the installation stands."""
    account, settings, stack, caller = one.account, one.settings, one.stack(), one.administrator()
    protected = ci_warnings.protection(account, settings, one.journal)
    one.files_to_edit, items = workflows.write(account, settings, one.journal, one.release, stack, one.workspaces, one.path, protected)
    one.waiting += one.files_to_edit
    one.to_do += items

    notes = list(one.notes(stack))
    if behind := workspaces.behind_profiles(caller, one.workspaces):
        notes.insert(0, f"these workspaces differ from their workspace profile, and get its current values the next time that they are saved: "
                        f"{', '.join(behind)}")
    warnings = [*ci_warnings.about_branches(settings, protected), *ci_warnings.about_grants(caller, settings, one.journal, one.workspaces)]
    result = summary.Summary.read(one, stack, is_new)
    one.to_do += signer_roles.provide(account, settings, result.access)
    return summary.report(result, planned, notes, list(dict.fromkeys(warnings)))
