//! The facts of a run whose plan the merge of its pull request applies.

use plangate_base::display::inert;
use plangate_records::run::{Agreement, Run};

use crate::fact::{Fact, FactKind, Weight};

pub(crate) fn fact(label: &'static str, text: String, weight: Weight) -> Fact {
    Fact::new(label, text, weight).with_kind(FactKind::Merge)
}

/// What an approval does before the merge, and why the plan is not applied.
pub(crate) fn facts(run: &Run) -> Vec<Fact> {
    if let Some(why) = run.why_outdated() {
        let fresh = run.fresh_run().map(|fresh| format!(". {fresh} plans the change again")).unwrap_or_default();
        return vec![fact("not applied", format!("because {}{fresh}", inert(why)), Weight::Plain)];
    }
    if let Some(kept) = run.kept_run() {
        return vec![fact("same as", format!("{kept}, which keeps its approvals"), Weight::Plain)];
    }
    if let Some(approved) = run.checked_run() {
        return vec![fact("checks", format!("whether the plan of {approved} still holds"), Weight::Plain)];
    }
    if let Some(check) = run.pending_check() {
        let text = format!("the cloud can have changed since the plan, so {check} has to show the same changes first");
        return vec![fact("apply waits", text, Weight::Notice)];
    }
    let Some(on_merge) = &run.on_merge else { return Vec::new() };
    let number = on_merge.pull_request.number;

    let approval = |text| Fact::new("approval", text, Weight::Plain).with_kind(FactKind::Approval);
    let mut facts = Vec::new();
    if run.collects_approvals() && !run.is_ready_for_merge() {
        facts.push(approval(format!(
            "applies nothing now. It counts for the merge of #{number}, which applies this plan"
        )));
    }
    facts
}

/// The name of an approver, marked if the approval is a review of the pull request.
pub(crate) fn approver(run: &Run, approval: &Agreement) -> String {
    let mut reviews = run.on_merge.iter().flat_map(|on_merge| &on_merge.reviews);
    let mark = if reviews.any(|review| review.decision == approval.decision) { " (review)" } else { "" };
    format!("{}{mark}", inert(approval.decision.by.name()))
}
