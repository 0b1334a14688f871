//! Compares a further plan of a pull request's commit with the one before it. If they are the same, the earlier run stays, so no
//! approval has to move.

use plangate_findings::{Detail, FindingRecord};
use plangate_plan::comparison::has_changes_of;
use plangate_plan::document::PlanDocument;
use plangate_records::run::Run;
use plangate_records::run::on_merge::{EarlierPlan, PlanComparison};

use super::merged_plan::outdated;
use crate::context::StepContext;
use crate::documents::workspace;
use crate::error::Error;
use crate::steps::project::intact_document;
use crate::table::rows::RunRow;

/// How the evaluated `run` relates to the run that planned its commit before. `None` if there is none to compare with.
pub(super) async fn compare(context: &StepContext<'_>, run: &Run) -> Result<Option<EarlierPlan>, Error> {
    let StepContext { store, objects, .. } = *context;
    let Some(named) = run.on_merge.as_ref().and_then(|on_merge| on_merge.earlier.as_ref()) else { return Ok(None) };
    let mut earlier = RunRow::load(store, &named.run).await?.run;
    if let Some(kept) = earlier.kept_run().cloned() {
        earlier = RunRow::load(store, &kept).await?.run;
    }
    if !earlier.has_preview() {
        return Ok(None);
    }
    let (Some(old), Some(new)) = (intact_document(objects, &earlier).await?, intact_document(objects, run).await?)
    else {
        return Ok(None);
    };
    let (Ok(old), Ok(new)) = (PlanDocument::parse_untrusted(&old), PlanDocument::parse_untrusted(&new)) else {
        return Ok(None);
    };

    let comparison = if !has_changes_of(&old, &new) || has_new_finding(run, &earlier) {
        PlanComparison::AddsSomething
    } else if has_changes_of(&new, &old) && can_stand_for(context, &earlier, run).await? {
        PlanComparison::Same
    } else {
        PlanComparison::AddsNothing
    };
    Ok(Some(EarlierPlan { run: earlier.id, comparison: Some(comparison) }))
}

fn has_new_finding(run: &Run, earlier: &Run) -> bool {
    let critical = |run: &Run| run.severities.map(|severities| severities.critical).unwrap_or_default();
    run.findings().iter().any(|finding| !earlier.findings().contains(finding))
        || run.unrecorded_findings() > earlier.unrecorded_findings()
        || critical(run) > critical(earlier)
}

/// Whether the merge could still apply `earlier` wherever it could apply `run`.
async fn can_stand_for(context: &StepContext<'_>, earlier: &Run, run: &Run) -> Result<bool, Error> {
    let (Some(old), Some(new)) = (&earlier.on_merge, &run.on_merge) else { return Ok(false) };
    let state = |run: &Run| run.plan.as_ref().map(|plan| plan.state.clone());
    // After the end of a pause or a stop, planning again is the way to make a review count.
    let loses_reviews = old.review_gap.is_some() && new.review_gap.is_none() && !earlier.has_enough_approvals();
    let is_alike = earlier.bundle.digest == run.bundle.digest
        && old.uploaded_by == new.uploaded_by
        && state(earlier) == state(run)
        && earlier.approvers() == run.approvers();
    // The earlier run would go on asking for a permission that has been given.
    let is_mended = |finding: &FindingRecord| {
        matches!(finding.detail(), Some(Detail::MissingPermission(_))) && !run.findings().contains(finding)
    };
    // What a plan has seen of a state lock is not worth an approval.
    let has_other_lock =
        earlier.approvals().next().is_none() && earlier.state_lock_in_the_way() != run.state_lock_in_the_way();
    let is_stale = loses_reviews || has_other_lock || earlier.findings().iter().any(is_mended);
    if !earlier.collects_approvals() || !is_alike || is_stale || run.forbidden_by().is_some() {
        return Ok(false);
    }

    let (_, spec) = workspace(context.store, &run.workspace).await?;
    Ok(outdated(context, earlier, &spec).await?.is_none())
}
