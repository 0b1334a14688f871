//! What a card says about the plan of a pull request that its merge applies.

use plangate_records::run::Run;
use plangate_records::run::approval_rights::ApprovalRights;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use serde_json::Value;

use crate::facts::text;

/// Whether the run has ended only because its plan is out of date. That is neither good nor bad news.
pub(crate) fn is_set_aside(run: &Run) -> bool {
    let was_cut_short =
        run.awaits_merge() && run.status == Status::Canceled && run.withdrawn_before_merge_by().is_none();
    was_cut_short || run.outdated().is_some()
}

/// Whether the policy has ended the run before its merge.
pub(crate) fn is_forbidden(run: &Run) -> bool {
    run.awaits_merge() && run.status == Status::Planned && run.forbidden_by().is_some()
}

/// The line in the heading of a card that asks for approvals before the merge.
pub(crate) fn effect_of_approval<'a>(mut runs: impl Iterator<Item = &'a Run>) -> Option<Value> {
    runs.any(Run::awaits_merge)
        .then(|| text("\nAn approval takes effect at the merge, which applies exactly this plan."))
}

/// The last line of a card whose `runs` have all their approvals.
pub(crate) fn nothing_more(runs: &[&Run]) -> Value {
    let excluding = Vec::from_iter(runs.iter().filter(|run| ApprovalRights::recorded(run).excludes_proposers()));
    let reviewer_may_merge = |run: &Run| {
        run.pinned.iter().flat_map(|pinned| &pinned.spec.pull_requests).any(|rules| rules.reviewer_may_merge)
    };
    let caveat = match excluding.iter().all(|run| reviewer_may_merge(run)) {
        _ if excluding.is_empty() => "",
        true => " The comment in the pull request says if an approver must not merge.",
        false => " An approval does not count for the person who merges.",
    };
    text(&format!(
        "\nNothing more is needed before the merge. It applies this plan, or plangate asks again here.{caveat}"
    ))
}

/// The status and its cause, where those of an ordinary run would mislead.
pub(crate) fn status(run: &Run) -> Option<(&'static str, String)> {
    let because = |cause: Outdated| format!(", because {}", cause.clause());
    let is_undecided =
        run.status <= Status::AwaitingApproval && run.status != Status::Queued && run.awaited().is_empty();
    let planned_again = run.pull_request().and_then(|source| source.outdated).filter(|_| is_undecided);

    Some(match (run.outdated(), planned_again) {
        (Some(Outdated::Expired), _) if run.awaits_merge() => {
            ("plan expired", ". Until the merge, the comment `/plangate plan` makes a new one".to_owned())
        }
        (Some(cause), _) => ("plan not used", because(cause)),
        (None, Some(cause)) => ("planning again", because(cause)),
        _ if run.is_ready_for_merge() => ("approved for the merge", String::new()),
        _ if is_forbidden(run) => ("forbidden by the policy", String::new()),
        _ if run.has_merged_plan() && is_undecided => ("checking the merged plan", String::new()),
        _ => return None,
    })
}
