//! The reads of GitHub and GitLab can lag behind their writes. So an answer that would have a lasting effect is asked for twice.

use std::time::Duration;

use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_git_hosts::{CallError, GitHost, PullRequestFacts};

use crate::situation::Situation;

/// Reads a pull request. That there is none counts only the second time, after a `pause`.
pub(crate) async fn pull_request(
    forge: &dyn GitHost,
    number: u64,
    pause: Duration,
) -> Result<Option<PullRequestFacts>, CallError> {
    if let Some(facts) = forge.pull_request(number).await? {
        return Ok(Some(facts));
    }
    if !pause.is_zero() {
        tokio::time::sleep(pause).await;
    }
    forge.pull_request(number).await
}

/// Whether the newest commit may be one push behind: it was replaced before, or a job has just planned another one.
pub(crate) fn may_miss_push(situation: &Situation, record: &PullRequestRecord) -> bool {
    let head = &situation.facts.head;
    let has_returned = record.shown_plans.as_ref().is_some_and(|shown| shown.earlier_commits.contains(head.short()));
    let mut unconfirmed = situation.survey.unmerged.values().flatten().filter(|run| run.is_only_claimed());
    has_returned
        || unconfirmed.any(|run| !run.status.is_terminal() && run.on_merge.iter().any(|one| one.commit != *head))
}
