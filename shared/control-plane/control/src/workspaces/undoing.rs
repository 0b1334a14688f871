//! Whether a plan may undo what a workspace has and its branch lacks. It only decides the advice: the plan has its findings anyway.

use plangate_api::{AheadCause, Standing};
use plangate_findings::{Detail, FindingCode, FindingRecord};
use plangate_records::run::Run;
use plangate_records::run::on_merge::Outdated;

use crate::error::Error;
use crate::ports::objects::Objects;
use crate::ports::store::Store;
use crate::table::rows::RunRow;
use crate::workspaces::plan_comparison::{keeps, undoes};
use crate::workspaces::standing;

/// The standing of the workspace of `plan`, if that is ahead, and the plan may end this by undoing the difference.
pub async fn find(store: &dyn Store, objects: &dyn Objects, plan: &Run) -> Result<Option<Standing>, Error> {
    // Most plans need no request.
    if !plan.findings().iter().any(is_about_undoing) {
        return Ok(None);
    }
    let standing = standing::find(store, &plan.workspace).await?;
    let Some(Standing::Ahead { cause, pull_request, run, .. }) = &standing else { return Ok(None) };
    let origin = RunRow::load(store, run).await?.run;

    let may_undo = match cause {
        AheadCause::OutsideWrite => may_undo_write(objects, &origin, plan).await,
        // A pull request may change what it has applied itself.
        AheadCause::Unmerged if pull_request.is_some() && *pull_request == plan.pull_request_id() => false,
        AheadCause::Unmerged | AheadCause::Urgent | AheadCause::Rollback => undoes(objects, &origin, plan).await,
    };
    Ok(if may_undo { standing } else { None })
}

fn is_about_undoing(finding: &FindingRecord) -> bool {
    match FindingCode::of_code(&finding.reason) {
        Some(FindingCode::StateWrittenOutside) => matches!(finding.detail(), Some(Detail::Cause(_))),
        code => matches!(code, Some(FindingCode::Rollback | FindingCode::StoppedChange | FindingCode::WorkspacePaused)),
    }
}

/// plangate does not know what an outside write has changed. `noticed_by` is the first plan of that state.
async fn may_undo_write(objects: &dyn Objects, noticed_by: &Run, plan: &Run) -> bool {
    // The branch's own plan undoes the write. One that drops a part of it has brought the write into the files.
    let is_of_branch = noticed_by.pull_request().is_some_and(|source| source.merged)
        || noticed_by.checked_run().is_some()
        || noticed_by.looks_for_drift();
    if is_of_branch && keeps(objects, noticed_by, plan).await == Some(false) {
        return false;
    }

    // Files from before the write can also create again what it has deleted.
    let predates_write = plan.pull_request().is_some_and(|source| source.outdated == Some(Outdated::OtherState));
    predates_write || plan.change_counts().is_none_or(|counts| counts.change + counts.destroy > 0)
}
