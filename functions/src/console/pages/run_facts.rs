//! What the page of a run and its line in a list both say about it.

use plangate_base::ids::Person;
use plangate_overview::VerdictLine;
use plangate_records::run::{Choice, Run};

/// Whether the run is in progress with an approval of `person`.
pub(super) fn is_approved_by(run: &Run, person: &Person) -> bool {
    let mut decisions = run.approvals().map(|one| &one.decision).chain(&run.decision);
    !run.status.is_terminal() && decisions.any(|one| one.choice == Choice::Approve && one.by.person() == Some(person))
}

/// Whether the run has found that someone else wrote the state.
pub(super) fn has_seen_outside_write(run: &Run) -> bool {
    run.external_change().is_some() || run.change_during_apply().is_some()
}

/// A verdict is only about the plan's changes. Without findings, it would make a change from outside look routine.
pub(in crate::console) fn telling_verdict(run: &Run, verdict: VerdictLine) -> Option<VerdictLine> {
    let is_misleading = run.has_found_drift() || (has_seen_outside_write(run) && verdict.is_routine());
    (verdict.worst().is_some() || !is_misleading).then_some(verdict)
}
