//! What a card says about the plan of a pull request that its merge applies.

use plangate_base::display::inert;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;

/// Whether the run has ended only because its plan or its files are out of date. That is neither good nor bad news.
pub(crate) fn is_set_aside(run: &Run) -> bool {
    let was_cut_short =
        run.awaits_merge() && run.status == Status::Canceled && run.withdrawn_before_merge_by().is_none();
    was_cut_short || run.outdated().is_some() || run.was_replaced()
}

/// Whether the policy has ended the run before its merge.
pub(crate) fn is_forbidden(run: &Run) -> bool {
    run.awaits_merge() && run.status == Status::Planned && run.forbidden_by().is_some()
}

/// The status and its cause, where those of an ordinary run would mislead.
pub(crate) fn status(run: &Run) -> Option<(&'static str, String)> {
    let because = |cause: Outdated| format!(", because {}", cause.clause());
    let is_undecided =
        run.status <= Status::AwaitingApproval && run.status != Status::Queued && run.awaited().is_empty();
    let planned_again = run.pull_request().and_then(|source| source.outdated);

    Some(match (run.outdated(), planned_again) {
        _ if run.was_replaced() => {
            let reason = run.cancel.as_ref().and_then(|cancel| cancel.reason.as_deref());
            ("replaced", reason.map(|reason| format!(": {}", inert(reason))).unwrap_or_default())
        }
        (Some(Outdated::Expired), _) if run.awaits_merge() => ("plan expired", String::new()),
        (Some(cause), _) => ("plan not used", because(cause)),
        (None, Some(cause)) if is_undecided => ("planning again", because(cause)),
        _ if run.is_ready_for_merge() => ("planned", String::new()),
        _ if is_forbidden(run) => ("forbidden by the policy", String::new()),
        _ if run.has_merged_plan() && is_undecided => ("checking the merged plan", String::new()),
        _ => return None,
    })
}
