//! For which target branch and commit the plans of a pull request were made. They count for no other. It only computes.

use plangate_api::{PullRequestReport, Step, StepCode};
use plangate_base::time::Timestamp;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_git_hosts::PullRequestFacts;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::{SeenCommit, SeenTargets};
use plangate_records::run::Run;

/// Why the plans of the pipeline do not count.
#[derive(Debug, Clone)]
pub(crate) enum ReportMismatch {
    /// They were made for this other target, so their bundles can have its files.
    Target(String),
    /// They were made before the merge, which has rebased the commits.
    Commit,
}

impl ReportMismatch {
    /// Compares the pull request with the report about its newest commit.
    pub(crate) fn find(
        report: &PullRequestReport,
        facts: &PullRequestFacts,
        record: &PullRequestRecord,
    ) -> Option<Self> {
        // A commit that the merge has made belongs to the target.
        if report.commit != facts.head || report.push.is_some() {
            return None;
        }
        if facts.is_merge_unknown {
            return Some(Self::Commit);
        }
        let target = report.target.as_ref().or(seen_targets(record, facts).map(|targets| &targets.first))?;
        (target != facts.base_branch()).then(|| Self::Target(target.clone()))
    }

    pub(crate) fn to_step(&self, facts: &PullRequestFacts) -> Step {
        match self {
            Self::Target(other) => Step::new(StepCode::RunJob, "push a commit, unless a job has started since.")
                .with_detail(format!(
                    "The plans were made for {}, but the target branch is now {}.",
                    listed(&[other]),
                    listed(&[facts.base_branch()])
                )),
            Self::Commit => Step::new(
                StepCode::MergeOther,
                "merge a later pull request, whose apply includes this one.",
            )
            .with_detail(format!(
                "plangate cannot identify the merge commit on {}, and the earlier plans may be missing other merges.",
                listed(&[&facts.target_branch])
            )),
        }
    }
}

/// Whether the same commit had another target at the last reconciliation.
pub(crate) fn has_new_target(record: &PullRequestRecord, facts: &PullRequestFacts) -> bool {
    seen_targets(record, facts).is_some_and(|targets| targets.last != facts.base_branch())
}

/// Whether an apply was proposed for another target.
pub(crate) fn is_for_other_target(run: &Run, facts: &PullRequestFacts) -> bool {
    run.pull_request().is_some_and(|source| source.branch != facts.target_branch)
}

/// What the record remembers of the newest commit after this reconciliation.
pub(crate) fn seen(record: &PullRequestRecord, facts: &PullRequestFacts, now: Timestamp) -> SeenCommit {
    let (commit, last) = (facts.newest_commit().clone(), facts.base_branch().to_owned());
    let known = record.newest.as_ref().filter(|newest| newest.commit == commit);
    let first = known.and_then(|known| known.targets.as_ref()).map_or(&last, |targets| &targets.first).clone();
    SeenCommit { commit, since: known.map_or(now, |known| known.since), targets: Some(SeenTargets { first, last }) }
}

/// The targets that were seen with the last commit of the pull request itself.
fn seen_targets<'a>(record: &'a PullRequestRecord, facts: &PullRequestFacts) -> Option<&'a SeenTargets> {
    record.newest.as_ref().filter(|newest| newest.commit == facts.head)?.targets.as_ref()
}
