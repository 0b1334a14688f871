//! The failure of a plan that must not start from the state that it has read.

use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::state_tracker::{StateRefusal, StateTracker, accept_command};
use plangate_records::run::{Run, failure};
use plangate_records::state::StateIdentity;

/// The failure of `run`, if `refusal` or its backend asks for one. `cause` is that of the runner's own failure.
pub(super) fn failure_of(
    run: &Run,
    tracker: &StateTracker,
    state: &StateIdentity,
    refusal: Option<StateRefusal>,
    cause: Option<FailureCause>,
) -> Option<PhaseFailure> {
    // A team's backend should have a state even before plangate has recorded one, because its location can be wrong.
    let is_unexpectedly_empty = *state == StateIdentity::None && !tracker.starts_empty;
    if is_unexpectedly_empty && let Some(backend) = run.kept_backend() {
        let url = backend.location().url();
        let detail = format!("there is no state at `{url}`, so this plan would create everything again");
        return Some(failure(FailureReason::StateMissing, detail));
    }

    let refusal = refusal?;
    let (found, recorded) = (describe(Some(state)), describe(tracker.expected().map(|expected| &expected.state)));
    let problem = match refusal {
        StateRefusal::Older => format!("the state ({found}) is older than the recorded one ({recorded})"),
        StateRefusal::OtherLineage => {
            format!("the state ({found}) has another lineage than the recorded one ({recorded})")
        }
        StateRefusal::Missing => "the state is gone, so this plan would create everything again".to_owned(),
        StateRefusal::Outdated => match tracker.unsaved_states().next() {
            Some(unsaved) => {
                format!("the state is outdated: it lacks what the apply of {} could not save", unsaved.run)
            }
            None => "the state is outdated: it lacks what an apply could not save".to_owned(),
        },
    };
    let cause = cause.filter(|cause| *cause == FailureCause::StateChecksum);
    let checksum = if cause.is_some() { ", and the lock table's checksum does not match it" } else { "" };
    let remedy = if refusal == StateRefusal::Outdated { "Push the unsaved state" } else { "Restore the right one" };

    let command = accept_command(&run.workspace, state);
    let detail = format!("{problem}{checksum}. {remedy}, or have an administrator accept this: `{command}`");
    Some(PhaseFailure { cause, ..failure(FailureReason::StateNotAccepted, detail) })
}

/// A lineage can be any text. Only as much as a UUID is shown, so that the command always fits into the failure.
fn describe(state: Option<&StateIdentity>) -> String {
    match state {
        Some(StateIdentity::Present { lineage, serial, .. }) => {
            let plain = lineage.chars().filter(|letter| letter.is_ascii_alphanumeric() || *letter == '-');
            format!("serial {serial}, lineage {}", plain.take(36).collect::<String>())
        }
        _ => "no state".to_owned(),
    }
}
