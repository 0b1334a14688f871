//! The audit event of approvals that a person has taken back by stopping their run.

use plangate_records::audit::EventKind;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};

/// Returns the event and its actor, if the end of `run` revokes an approval.
pub(super) fn event<'r>(run: &'r Run, ended_by: &'r Actor) -> Option<(&'r Actor, EventKind)> {
    // plangate and the job of a pull request cancel the plans that a push has replaced.
    let job = run.on_merge.as_ref().map(|on_merge| &on_merge.uploaded_by);
    let request = run.cancel.as_ref().or(run.interruption());
    let request = request.filter(|request| request.by.person().is_some_and(|person| Some(person) != job));

    let actor = match (run.status, run.failure.as_ref().map(|failure| failure.reason)) {
        (_, Some(FailureReason::ApprovalRevoked)) => request.map_or(ended_by, |request| &request.by),
        (Status::Canceled, _) | (_, Some(FailureReason::ApplyNotStarted)) => &request?.by,
        _ => return None,
    };
    let approvals = Vec::from_iter(run.approvals().map(|one| &one.decision).chain(&run.decision).cloned());
    let note = request.and_then(|request| request.reason.clone());
    (!approvals.is_empty()).then_some((actor, EventKind::ApprovalRevoked { approvals, note }))
}
