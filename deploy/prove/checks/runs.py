"""Runs that need no provider."""

from ...try_out.steps import ENDED, WAITING
from .. import samples
from ..results import NotHeld
from ..trial import Trial
from ..trial_settings import PLAIN, WIDE

# Without its event, the schedule of `sweep` wakes an execution within 300 seconds.
WAKE_SECONDS = 30


def approved(trial: Trial) -> str:
    """The first run. Other checks look at what it has left."""
    with trial.runs(PLAIN) as one:
        applied = one.applied(one.run(samples.write(one.folder, samples.change())))
        if empty := [phase for phase in ("plan", "apply") if not one.log(applied["id"], phase)]:
            raise NotHeld(f"the {empty[0]} log is empty")
    trial.run = applied["id"]
    return "planned with a secret, approved, signed and applied"


def wake_up(trial: Trial) -> str:
    """Both times are AWS's."""
    prefix = f"receipts/{trial.identity(PLAIN)}/{trial.run}/"
    receipts = trial.pages("s3", "list_objects_v2", "Contents", Bucket=trial.gate["ExchangeBucket"], Prefix=prefix)
    written = {each["Key"].removeprefix(prefix): each["LastModified"] for each in receipts}
    left = {each["stateExitedEventDetails"]["name"]: each["timestamp"] for each in trial.history(trial.run) if "stateExitedEventDetails" in each}
    plan, apply = ((left[state] - written[f"{state.lower()}.json"]).total_seconds() for state in ("Plan", "Apply"))
    told = f"resumed {plan:.0f} s after the runner reported the plan, and {apply:.0f} s after it reported the apply"
    if max(plan, apply) > WAKE_SECONDS:
        raise NotHeld(told)
    return told


def automatic(trial: Trial) -> str:
    """The rule set `basic` accepts an update of `terraform_data`."""
    with trial.runs(PLAIN, automatic_approval=True, reviewer={"binding": "rules"}) as one:
        found = one.run(samples.write(one.folder, samples.change()))
        if found["status"] == WAITING:
            raise NotHeld(f"the run requires manual approval. The automated review: {found.get('review')}")
        one.expect(found, "applied")
    return "auto-approved and applied"


def outputs(trial: Trial) -> str:
    """The first run has published one."""
    reads = [{"workspace": trial.identity(PLAIN), "remote_state": samples.REMOTE_STATE}]
    with trial.runs(PLAIN, output_readers=[trial.identity(WIDE)]), trial.runs(WIDE, reads=reads) as one:
        one.expect(one.run(samples.write(one.folder, samples.reader(trial.account.region)), "--plan-only"), "planned")
    return "the plan of another workspace read the output"


def drift(trial: Trial) -> str:
    """`drift` proposes a run only if it hears of the end of the execution, or at its schedule."""
    def confirming() -> list[str]:
        runs = one.administrator.ask("runs", "--workspace", one.identity)["runs"]
        return [each["id"] for each in runs if each.get("origin") == "drift"]

    with trial.runs(PLAIN, confirm_applies=True) as one:
        one.applied(one.run(samples.write(one.folder, samples.change())))
        one.last = trial.until(confirming, 120, "a run that confirms the apply")[0]
        one.expect(one.wait(one.last, ENDED), "no_changes")
    return "a second plan has confirmed the apply"
