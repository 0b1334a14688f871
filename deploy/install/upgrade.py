"""What an installation does in addition if the release has a newer format: it freezes, migrates, and lifts its freeze (docs/operate/upgrade.md).

The journal has an entry from before the freeze until after its end, so that any machine can continue after an interruption.
"""

import concurrent.futures
import contextlib
import secrets
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from .. import DeployError, calls, changes, errors, gate, stored_format
from ..account import Account, say
from ..in_flight import InFlight
from ..journal import Journal
from ..settings import Settings
from . import administrator
from .direct_api import ApiError, DirectApi
from .installation import Installation, confirm
from .progress import some_of, step
from .workspaces import AT_A_TIME

# Its fields: `freeze` is the unique reason of the installer's freeze, and `automatic` lists the workspaces that had `automatic_approval`. Until the
# migration begins, `previous` has the parameters of the stack to go back to.
ENTRY = "upgrade"
MAX_WAIT_SECONDS = 6 * 3600
WAITING = ("proposed", "queued", "planning", "evaluating", "reviewing", "awaiting_approval", "approved")
INTERRUPTED = "docs/operate/upgrade.md#if-the-upgrade-is-interrupted"


def show(one: Installation) -> list[str]:
    """The lines of the preview, with the approvals that will lapse."""
    stack = one.stack()
    if not stored_format.is_older(stack):
        return ["- the freeze of the interrupted upgrade, unless somebody else has set it"] if ENTRY in one.journal.entries else []

    api, names = DirectApi.of(one.account, stack), {each.identity: each.name for each in one.workspaces}
    waiting = [run for run in _runs(api, _in_flight(one.account, stack).runs) if run["status"] in WAITING]
    lines = [f"upgrade of the stored data from format {stored_format.of_stack(stack)} to {stored_format.CURRENT} "
             "(docs/operate/upgrade.md#what-happens-during-an-upgrade):",
             "  all workspaces are frozen, running applies finish, and plangate is unavailable during the update",
             "  plans are denied the account's data, except what their states and main branches read, which the upgrade writes into `plan_reads`",
             "  once the migration has begun, you cannot install an older release"]
    lines += [f"  runs that wait are ended and planned again: {len(waiting)} at the moment"] if waiting else []
    for run in waiting:
        if approvers := _approvers(run):
            lines.append(f"  ! the approval of {run['id']} in {names.get(run['workspace'], run['workspace'])} lapses: {', '.join(approvers)}")
    return lines


def freeze(one: Installation) -> None:
    """Returns when the previous release is frozen and applies nothing. Its steps would fail during the update."""
    stack = one.stack()
    if not stored_format.is_older(stack):
        return
    calls.begin("freeze")
    step("freezing all workspaces")
    reason = one.journal.entries.get(ENTRY, {}).get("freeze") or f"upgrade by plangate-install, {secrets.token_hex(4)}"
    previous = changes.parameters(changes.describe(one.cloudformation, one.settings.stack))
    automatic = [each.identity for each in one.workspaces if each.document and each.spec.get("automatic_approval")]
    # First, so that the freeze is known as ours however this ends.
    one.journal.write({ENTRY: {"freeze": reason, "automatic": automatic, "previous": previous}})

    deadline = time.monotonic() + MAX_WAIT_SECONDS
    while True:
        # Again after each wait, because somebody may have lifted it. The request also completes a freeze that was interrupted.
        api = DirectApi.of(one.account, stack)
        _change_freeze(api, "/v1/freeze", reason, unless="already-frozen")
        if not (applying := _applying(api, _lock_holders(api))):
            break
        step(f"waiting for the applies of {some_of(applying)}")
        while applying:
            if time.monotonic() > deadline:
                raise DeployError(f"the upgrade has not begun, because {some_of(applying)} still applies after {MAX_WAIT_SECONDS // 3600} hours. Run the "
                                  "command again when that has ended")
            time.sleep(2 * one.account.pause)
            applying = _applying(DirectApi.of(one.account, stack), applying)
    calls.begin("image-and-update")


def migrate(one: Installation) -> None:
    """Migrates the stored data of a stack that has the new release."""
    calls.begin("migration")
    step("migrating the stored data")
    # First: after any write of the migration, the previous release must not come back.
    if entry := one.journal.entries.get(ENTRY):
        one.journal.write({ENTRY: {field: value for field, value in entry.items() if field != "previous"}})

    def report(documents: int, runs: int) -> None:
        if documents or runs:
            say(f"  documents rewritten: {documents}, runs ended: {runs}")

    stored_format.migrate(one.account.client("lambda"), one.stack(), report)


def resume(one: Installation, yes: bool) -> None:
    """Migrates if the last command has not got that far. Nothing else can be read before."""
    stack = one.stack()
    if not stack or stored_format.is_older(stack):
        return
    calls.begin("resume")
    administrator.permit(one.account, one.settings, stack["ApiId"])
    if not _awaits_migration(DirectApi.of(one.account, stack)):
        return

    say(f"plangate is unavailable until its stored data is migrated, after which you cannot install an older release ({INTERRUPTED})")
    # A release that corrects the migration has to get there.
    lines = one.control_plane_changes()[0] if stack["CodePrefix"] != one.release.prefix else []
    for line in lines:
        say(line)
    confirm(yes or not (lines or "previous" in one.journal.entries.get(ENTRY, {})))
    if lines:
        one.update()
    migrate(one)


def follow_migration(one: Installation) -> None:
    """Where the migration has turned auto-approval off, the settings must not turn it on again."""
    before = one.journal.entries.get(ENTRY, {}).get("automatic", [])
    for each in one.workspaces:
        if each.identity in before and each.told.get("automatic_approval") and not each.spec.get("automatic_approval"):
            one.settings.workspaces[each.name]["automatic_approval"] = False
            each.told = each.told | {"automatic_approval": False}
            one.save()
            say(f"warning: `automatic_approval` of `{each.name}` is now false, also in {one.path}, because its rules call a function that used to fail. Try "
                "them with `plangate reviewer try` before you turn it on again")


def finish(one: Installation) -> None:
    """Lifts the installer's freeze, and starts the runs that the migration has proposed."""
    if ENTRY not in one.journal.entries:
        return
    calls.begin("unfreeze")
    stack = one.stack()
    _lift(one.account, stack, one.journal)
    one.account.client("lambda").invoke(FunctionName=stack["SweepFunctionArn"], InvocationType="Event", Payload="{}")
    one.journal.write({ENTRY: None})


@contextlib.contextmanager
def unfrozen_after_refusal(one: Installation) -> Iterator[None]:
    """If the block fails while the previous release is intact, that goes on working."""
    try:
        yield
    except (DeployError, OSError, *errors.AWS):
        with contextlib.suppress(DeployError, *errors.AWS):  # the first error is the one to report
            found = changes.describe(one.cloudformation, one.settings.stack) or {}
            if ENTRY in one.journal.entries and found["StackStatus"].endswith("_COMPLETE") and stored_format.is_older(stack := one.stack()):
                _lift(one.account, stack, one.journal)
                one.journal.write({ENTRY: None})
            elif ENTRY in one.journal.entries:
                say(f"All workspaces stay frozen until the upgrade has ended. Fix the error below, and run the command again ({INTERRUPTED})")
        raise


def go_back(account: Account, settings: Settings, journal: Journal, version: str, yes: bool) -> None:
    """Handles a release with an older format: restores it if an upgrade from it was interrupted before the migration, and refuses it otherwise."""
    cloudformation = account.client("cloudformation")
    found = changes.describe(cloudformation, settings.stack) or {}
    stack, previous = changes.parameters(found) | changes.outputs(found), journal.entries.get(ENTRY, {}).get("previous")
    is_updated = bool(stack) and not stored_format.is_older(stack)
    if is_updated and not previous:
        raise DeployError(f"nothing was changed: the stored data has format {stored_format.of_stack(stack)}, which release {version} cannot read. You cannot "
                          f"downgrade: pass --release with the release of this installer ({INTERRUPTED})")
    if not stack or not previous:
        raise DeployError(f"nothing was changed: this installer does not install the older release {version}. To upgrade, pass --release with the release of "
                          f"this installer. To stay with {version}, run its own installer")
    if not previous["CodePrefix"].startswith(f"releases/{version}-"):
        raise DeployError(f"nothing was changed: you can go back only to the release that was installed before, {previous['CodePrefix']} ({INTERRUPTED})")

    say(f"The interrupted upgrade is taken back, and the control plane gets release {version} with its previous parameters.")
    confirm(yes)
    if is_updated:
        step("restoring the control plane")
        # The stack gets a new revision of the runner, and the runs that wait name the former ones.
        earlier = {"EarlierTaskDefinitions": ",".join(sorted(_in_flight(account, stack).task_definitions()))}
        url = account.url(previous["CodeBucket"], f"{previous['CodePrefix']}/gate.yaml")
        gate.carry_out(account, changes.make(cloudformation, settings.stack, url, previous | earlier, settings.gate_tags, account.pause))
    _lift(account, stack | previous, journal)
    journal.write({ENTRY: None})
    say(f"\nplangate {version} is installed. Use the installer of that release until you upgrade.")


def _in_flight(account: Account, stack: dict[str, str]) -> InFlight:
    return InFlight.find(account.client("stepfunctions"), [stack["MachinePlanOnlyArn"], stack["MachineApplicableArn"]])


def _awaits_migration(api: DirectApi) -> bool:
    try:
        api.request("/v1/gate")
    except ApiError as error:
        if not error.is_upgrading:
            raise
        return True
    return False


def _change_freeze(api: DirectApi, path: str, reason: str, unless: str) -> None:
    try:
        api.request(path, {"request_id": secrets.token_hex(16), "reason": reason})
    except ApiError as error:
        if error.reason != unless:
            raise


def _lift(account: Account, stack: dict[str, str], journal: Journal) -> None:
    api = DirectApi.of(account, stack)
    frozen = api.request("/v1/gate").get("frozen")
    if frozen and frozen["reason"] == journal.entries[ENTRY]["freeze"]:
        step("lifting the freeze")
        _change_freeze(api, "/v1/unfreeze", "the upgrade by plangate-install has ended", unless="not-frozen")
    elif frozen:
        say(f"note: all workspaces stay frozen, because {frozen['by']} has set that freeze. To lift it: plangate unfreeze --gate --reason TEXT")


def _each(read: Callable[[str], Any], identities: Iterable[str]) -> list[Any]:
    with concurrent.futures.ThreadPoolExecutor(AT_A_TIME) as pool:
        return list(pool.map(read, identities))


def _runs(api: DirectApi, identities: Iterable[str]) -> list[dict[str, Any]]:
    return _each(lambda identity: api.request(f"/v1/runs/{identity}")["run"], identities)


def _lock_holders(api: DirectApi) -> list[str]:
    """Every apply is among them. The lists of runs can lag, and an apply can outlive its execution."""
    locks = _each(lambda identity: api.request(f"/v1/workspaces/{identity}")["document"].get("lock", {}), [each["id"] for each in api.documents("workspace")])
    return [lock["run"] for lock in locks if lock.get("run")]


def _applying(api: DirectApi, identities: list[str]) -> list[str]:
    return [run["id"] for run in _runs(api, identities) if run["status"] == "applying"]


def _approvers(run: dict[str, Any]) -> list[str]:
    """The people who have approved a run that waits, or have reviewed its pull request."""
    agreements = [*(run.get("agreements") or []), *(run.get("on_merge") or {}).get("reviews", [])]
    decisions = [*(each["decision"] for each in agreements), run.get("decision")]
    return list(dict.fromkeys(each["by"]["person"] for each in decisions if each and "person" in each["by"]))
