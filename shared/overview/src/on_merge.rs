//! The facts of a run whose plan the merge of its pull request applies.

use plangate_base::display::inert;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::{OnMerge, ReviewGap};
use plangate_records::run::{Agreement, Run};

use crate::fact::{Fact, FactKind, Weight};

pub(crate) fn fact(label: &'static str, text: String, weight: Weight) -> Fact {
    Fact::new(label, text, weight).with_kind(FactKind::Merge)
}

/// What an approval does before the merge, which approvals do not count, and why the plan is not applied.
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
    let Some(on_merge) = &run.on_merge else { return Vec::new() };
    let number = on_merge.pull_request.number;

    let approval = |text| Fact::new("approval", text, Weight::Plain).with_kind(FactKind::Approval);
    let mut facts = Vec::new();
    if run.is_ready_for_merge() {
        facts.push(approval(format!("is complete. The merge of #{number} applies this plan")));
    } else if run.collects_approvals() {
        facts.push(approval(format!(
            "applies nothing now. It counts for the merge of #{number}, which applies this plan"
        )));
    } else if run.has_merged_plan() {
        facts.push(fact("plan of", format!("#{number}. Its merge applies this same plan"), Weight::Plain));
    }
    facts.extend(uncounted(run, on_merge));
    facts.extend(on_merge.recheck.as_ref().filter(|_| run.status == Status::Approved).map(|check| {
        let text = format!("the plan is older than ten minutes, so {check} has to show the same changes first");
        fact("apply waits", text, Weight::Notice)
    }));
    facts
}

/// Why a person is asked, although one may have approved or reviewed.
fn uncounted(run: &Run, on_merge: &OnMerge) -> Option<Fact> {
    if run.status != Status::AwaitingApproval || run.is_ready_for_merge() {
        return None;
    }
    if run.has_merged_plan() && run.late_findings.is_some() {
        let text = "a finding is newer than the plan, so approvals from before it do not count";
        return Some(fact("new finding", text.to_owned(), Weight::Notice));
    }

    run.pinned.as_ref().filter(|pinned| pinned.spec.trusts_reviews())?;
    let why = on_merge.review_gap.map(ReviewGap::clause)?;
    let weight = if run.has_merged_plan() { Weight::Notice } else { Weight::Plain };
    Some(fact("review", format!("does not count as an approval, because {why}"), weight))
}

/// The name of an approver, marked if the approval is a review of the pull request.
pub(crate) fn approver(run: &Run, approval: &Agreement) -> String {
    let mut reviews = run.on_merge.iter().flat_map(|on_merge| &on_merge.reviews);
    let mark = if reviews.any(|review| review.decision == approval.decision) { " (review)" } else { "" };
    format!("{}{mark}", inert(approval.decision.by.name()))
}
