//! The cancels and rejections of a pull request that wait for its merge, or for the report of what the merge affects.

use std::collections::BTreeSet;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_records::run::Actor;
use serde::{Deserialize, Serialize};

/// They share an item with the pull request's record. None can be dropped, because a force push can bring its commit back.
const MAX_CANCELS: usize = 100;
const MAX_CANCELED_WORKSPACES: usize = 5_000;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct HeldCancel {
    commit: CommitId,
    by: Actor,
    workspaces: BTreeSet<WorkspaceId>,
    /// The run, if it was rejected and not canceled.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    rejected: Option<RunId>,
}

/// Who has canceled which commit in which workspaces.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldCancels(Vec<HeldCancel>);

impl HeldCancels {
    /// Who has canceled `commit` in `workspace`, if anybody.
    pub fn by(&self, commit: &CommitId, workspace: &WorkspaceId) -> Option<&Actor> {
        self.find(commit, workspace).map(|one| &one.by)
    }

    /// The run by whose rejection that has happened, if so.
    pub fn rejected_run(&self, commit: &CommitId, workspace: &WorkspaceId) -> Option<&RunId> {
        self.find(commit, workspace)?.rejected.as_ref()
    }

    fn find(&self, commit: &CommitId, workspace: &WorkspaceId) -> Option<&HeldCancel> {
        self.0.iter().find(|one| one.commit == *commit && one.workspaces.contains(workspace))
    }

    /// Adds a cancel, or the rejection of a run. Returns `false` if there is no room for it.
    pub fn hold(
        &mut self,
        commit: &CommitId,
        by: &Actor,
        mut workspaces: BTreeSet<WorkspaceId>,
        rejected: Option<RunId>,
    ) -> bool {
        workspaces.retain(|workspace| self.by(commit, workspace).is_none());
        if workspaces.is_empty() {
            return true;
        }
        let held: usize = self.0.iter().map(|one| one.workspaces.len()).sum();
        let has_room = self.0.len() < MAX_CANCELS && held + workspaces.len() <= MAX_CANCELED_WORKSPACES;
        self.0.extend(has_room.then(|| HeldCancel { commit: commit.clone(), by: by.clone(), workspaces, rejected }));
        has_room
    }

    /// Forgets the cancels in a workspace, where the merge has been withdrawn.
    pub fn release(&mut self, workspace: &WorkspaceId) {
        self.0.retain_mut(|one| {
            one.workspaces.remove(workspace);
            !one.workspaces.is_empty()
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn further_cancels_are_refused_and_push_out_none() {
        let commit = |number: usize| format!("{number:040}").parse::<CommitId>().unwrap();
        let workspace = WorkspaceId::new([1; 10]);
        let mut cancels = HeldCancels::default();
        let mut hold = |number| cancels.hold(&commit(number), &Actor::Automatic, [workspace.clone()].into(), None);

        assert!((0..MAX_CANCELS).all(&mut hold));
        assert!(!hold(MAX_CANCELS) && hold(0));
        assert!(cancels.by(&commit(0), &workspace).is_some());
    }
}
