//! What became of the pull request of a run that has succeeded. A rollback does not return to one that was not merged.

use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;

use crate::access::grants_of;
use crate::error::Error;
use crate::ports::store::Store;
use crate::pull_requests::records;

/// Whether a configuration has reached the target branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MergeStatus {
    /// The pull request is open or closed, or it was merged with a later configuration.
    Unmerged,
    /// It was merged.
    Merged,
    /// It was merged with an approving review by somebody other than its authors.
    Reviewed,
}

impl MergeStatus {
    /// `None` for a run that has no pull request, or has not succeeded.
    pub async fn find(store: &dyn Store, run: &Run) -> Result<Option<Self>, Error> {
        let id = match (run.status, run.pull_request()) {
            (Status::Applied, Some(source)) if source.merged => return Ok(Some(Self::Merged)),
            (Status::Applied, Some(source)) => Some(source.id.clone()),
            (Status::NoChanges, _) => run.pull_request_id(),
            _ => None,
        };
        let Some(id) = id else {
            // The job of a pull request can leave its pull request out.
            let is_unmerged = run.has_matched_without_apply() && is_preview(store, run).await?;
            return Ok(is_unmerged.then_some(Self::Unmerged));
        };

        let record = records::find(store, &id).await?;
        // Anybody can claim a pull request for a run, and an earlier push can have what the merge lacks.
        let is_last = record.runs.get(&run.workspace) == Some(&run.id);
        Ok(Some(match record.merged {
            true if run.status == Status::Applied => Self::Merged,
            true if is_last && !record.reviewers.is_empty() => Self::Reviewed,
            true if is_last => Self::Merged,
            _ => Self::Unmerged,
        }))
    }
}

/// Whether the proposer of `run` can plan only pull requests.
async fn is_preview(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    let grants = grants_of(store, &run.proposer.person, run.proposed_at).await?;
    let may = |action| grants.iter().any(|grant| grant.allows(action, Some(&run.workspace)));
    Ok(may(Action::PlanPullRequest) && !may(Action::ReportPush))
}
