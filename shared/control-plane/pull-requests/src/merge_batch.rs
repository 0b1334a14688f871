//! Which of the pull requests that one push has merged, as a merge queue does, applies which workspace. It only computes.

use std::collections::BTreeSet;

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;

use crate::situation::{MergeBatch, Situation};

impl MergeBatch {
    /// Whether the pull request `number` is in the batch, and known to bring nothing into a workspace.
    pub(crate) fn leaves_alone(&self, number: u64, workspace: &WorkspaceId) -> bool {
        self.merges.contains(&number) && self.owners.get(workspace).is_some_and(|owner| *owner != number)
    }
}

impl Situation {
    /// Takes the workspaces of other merges out of the report. Those that its own ones come after stay, so that it waits for them.
    pub(crate) fn join_batch(&mut self, batch: MergeBatch) {
        self.survey.batch = Some(batch);
        let own = self.workspaces.keys().filter(|id| self.is_affected(id) && self.proposer_in_batch(id).is_none());
        let awaited: BTreeSet<WorkspaceId> = own.flat_map(|id| self.workspaces_before(id)).collect();

        let (Some(report), Some(batch)) = (&mut self.report, &self.survey.batch) else { return };
        for reported in &mut report.workspaces {
            if batch.leaves_alone(self.facts.number, &reported.workspace) && !awaited.contains(&reported.workspace) {
                reported.result = ReportedResult::Unaffected {};
            }
        }
    }

    /// The other pull request of the batch that proposes the apply of a workspace.
    pub(crate) fn proposer_in_batch(&self, workspace: &WorkspaceId) -> Option<u64> {
        let batch = self.survey.batch.as_ref()?;
        let proposer = batch.owners.get(workspace).copied().unwrap_or(batch.last);
        (proposer != self.facts.number).then_some(proposer)
    }

    /// The same, while that is what this pull request waits for.
    pub(crate) fn awaited_in_batch(&self, workspace: &WorkspaceId) -> Option<u64> {
        let has_no_apply = self.newest_run(workspace).is_none_or(|run| run.is_preview());
        if has_no_apply && self.applies_on_merge(workspace) { self.proposer_in_batch(workspace) } else { None }
    }

    /// Whether it is for this merge to propose the apply of a workspace. Without a batch, the last merge of a push applies all.
    pub(crate) fn is_own_to_propose(&self, workspace: &WorkspaceId) -> bool {
        match &self.survey.batch {
            Some(_) => self.proposer_in_batch(workspace).is_none(),
            None => self.facts.merged_as.as_ref() == Some(self.commit()),
        }
    }
}
