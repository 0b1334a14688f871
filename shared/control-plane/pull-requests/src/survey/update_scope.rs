//! The pull requests in which an update of the branch is not authorship: those that concern only workspaces with `apply: on-merge`.

use std::collections::BTreeSet;

use plangate_api::{PullRequestReport, ReportedResult};
use plangate_base::ids::WorkspaceId;
use plangate_git_hosts::PullRequestFacts;

use crate::situation::Situation;

pub(super) struct UpdateScope {
    branch: String,
    workspaces: BTreeSet<WorkspaceId>,
}

impl UpdateScope {
    /// A pull request has the same authors in all workspaces. So none gets a proof if this one concerns a workspace in another mode.
    pub(super) fn new(situation: &Situation) -> Option<Self> {
        let workspaces =
            BTreeSet::from_iter(situation.workspaces.keys().filter(|id| situation.applies_on_merge(id)).cloned());
        let mut concerned =
            affected(situation.report.as_ref()).chain(situation.runs.values().map(|run| &run.workspace));
        let applies = !workspaces.is_empty() && concerned.all(|id| workspaces.contains(id));
        applies.then(|| Self { branch: situation.facts.target_branch.clone(), workspaces })
    }

    /// Whether a pull request leads from a branch of the repository directly to the target of the one that is reconciled.
    pub(super) fn has_branches_of(&self, facts: &PullRequestFacts) -> bool {
        facts.target_branch == self.branch && !facts.is_from_fork && facts.stacked_on.is_none()
    }

    pub(super) fn has_workspaces_of(&self, report: Option<&PullRequestReport>) -> bool {
        affected(report).next().is_some() && affected(report).all(|id| self.workspaces.contains(id))
    }
}

fn affected(report: Option<&PullRequestReport>) -> impl Iterator<Item = &WorkspaceId> {
    let reported = report.into_iter().flat_map(|report| &report.workspaces);
    reported.filter(|one| !matches!(one.result, ReportedResult::Unaffected {})).map(|one| &one.workspace)
}
