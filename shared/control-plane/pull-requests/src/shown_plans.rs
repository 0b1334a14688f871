//! Keeps the record of what the comment has shown to reviewers, where a review can stand for an approval.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::pull_requests::shown_plans::ShownPlans;
use plangate_records::automated_review::reviewed_plan::Doubt;
use plangate_records::pull_request::requirements::Stage;

use crate::situation::Situation;
use crate::survey::{ReconcileError, Surveyor};

/// Begins the record for a commit that is seen for the first time. Of any other, plans may have been missed.
pub(crate) fn begin(record: &mut PullRequestRecord, situation: &Situation) {
    let head = &situation.facts.head;
    if situation.stage() != Stage::Open || record.newest.as_ref().is_some_and(|newest| newest.commit == *head) {
        return;
    }
    let workspaces = situation.workspaces.iter().filter(|(_, spec)| spec.trusts_reviews());
    let mut workspaces = workspaces.map(|(id, _)| id.clone()).peekable();
    if workspaces.peek().is_some() || record.shown_plans.is_some() {
        record.shown_plans = Some(ShownPlans::begin(record.shown_plans.take(), head, workspaces));
    }
}

/// Notes the plans that have appeared since the last time.
pub(crate) async fn update(
    surveyor: &Surveyor<'_>,
    record: &mut PullRequestRecord,
    situation: &mut Situation,
) -> Result<(), ReconcileError> {
    if let Some(shown) = record.shown_plans.as_mut().filter(|shown| shown.commit == situation.facts.head) {
        surveyor.note_plans(situation, shown).await?;
    }
    situation.survey.shown_plans.clone_from(&record.shown_plans);
    Ok(())
}

/// Looks for someone else's edit, which the next text of plangate would conceal.
pub(crate) async fn notice_edit(surveyor: &Surveyor<'_>, record: &mut PullRequestRecord) -> Result<(), ReconcileError> {
    let (Some(comment), Some(shown)) = (record.comment, &mut record.shown_plans) else { return Ok(()) };
    if shown.undoubted().next().is_none() {
        return Ok(());
    }

    // A read can be one write behind, and either answer lasts. Missing an edit is harmless only while no review can count.
    let first = surveyor.has_foreign_edit(comment).await?;
    let is_harmless = first == Some(false) && shown.undoubted().all(|(_, plan)| plan.since.is_none());
    // Whether a missing comment is deleted shows when it is written.
    if !is_harmless && surveyor.has_foreign_edit(comment).await? == Some(true) {
        doubt_all(shown);
    }
    Ok(())
}

/// Notes that the comment was gone, so nobody knows what it has shown.
pub(crate) fn note_deletion(record: &mut PullRequestRecord) {
    record.shown_plans.iter_mut().for_each(doubt_all);
}

fn doubt_all(shown: &mut ShownPlans) {
    shown.undoubted().for_each(|(_, plan)| plan.doubt = Some(Doubt::CommentEdited));
}

/// Notes that the comment shows the plans of these `whole` runs, since it was written `at`.
pub(crate) fn note_written(record: &mut PullRequestRecord, situation: &Situation, whole: &[RunId], at: Timestamp) {
    let shown = record.shown_plans.as_mut().filter(|shown| shown.commit == *situation.facts.newest_commit());
    let (Some(shown), Stage::Open) = (shown, situation.stage()) else { return };
    for (workspace, plan) in shown.undoubted().filter(|(_, plan)| plan.run.is_some() && plan.since.is_none()) {
        if let Some(run) = situation.newest_run(workspace).filter(|run| run.has_preview()) {
            plan.is_cut = !whole.contains(&run.id);
            plan.since = (!plan.is_cut).then_some(at);
        }
    }
}
