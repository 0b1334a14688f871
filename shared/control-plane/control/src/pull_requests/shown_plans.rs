//! What plangate's comment has shown of the newest commit of a pull request, where a review can stand for an approval.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_records::automated_review::reviewed_plan::Doubt;
use serde::{Deserialize, Serialize};

/// The plans of one commit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShownPlans {
    /// The commit.
    pub commit: CommitId,
    /// The beginnings of the commits before it. One that comes back has had plans that are forgotten.
    pub earlier_commits: BTreeSet<String>,
    /// The workspaces in which a review could approve when the commit was first seen.
    pub workspaces: BTreeMap<WorkspaceId, ShownPlan>,
}

/// The plans of that commit in one workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShownPlan {
    /// The last run with a plan. All have the same plan, unless there is a doubt.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// When the comment first showed the whole plan, by the clock of the forge, which also dates the reviews.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub since: Option<Timestamp>,
    /// Whether the comment had no room for it so far.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_cut: bool,
    /// Why no review of this commit can count. Only a new commit ends it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub doubt: Option<Doubt>,
}

impl ShownPlans {
    /// The record for a commit that follows those of `before`.
    pub fn begin(before: Option<Self>, commit: &CommitId, workspaces: impl Iterator<Item = WorkspaceId>) -> Self {
        let mut earlier_commits = BTreeSet::new();
        if let Some(before) = before {
            earlier_commits = before.earlier_commits;
            earlier_commits.insert(before.commit.short().to_owned());
        }
        let is_new = !earlier_commits.contains(commit.short());
        let workspaces =
            if is_new { workspaces.map(|id| (id, ShownPlan::default())).collect() } else { BTreeMap::new() };
        Self { commit: commit.clone(), earlier_commits, workspaces }
    }

    /// The plans for which a review can still count.
    pub fn undoubted(&mut self) -> impl Iterator<Item = (&WorkspaceId, &mut ShownPlan)> {
        self.workspaces.iter_mut().filter(|(_, plan)| plan.doubt.is_none())
    }
}
