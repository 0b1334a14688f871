//! The workspaces in which a merge will propose its apply by itself, and only waits for others. It only computes.

use plangate_base::ids::WorkspaceId;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_records::pull_request::status::Outcome;

use crate::situation::{Situation, is_planning};

impl Situation {
    /// Notes them after the merge has proposed what it can. Nobody has to comment there.
    pub(crate) fn note_turns(&mut self, record: &PullRequestRecord) {
        // The runs of a merge begin together.
        let has_open_plan = self.newest.keys().filter_map(|one| self.newest_run(one)).any(is_planning);
        let is_coming = |workspace: &WorkspaceId| {
            self.survey.ahead.contains_key(workspace)
                || self.awaited_in_batch(workspace).is_some()
                || self.included_in(workspace).is_some()
                || matches!(self.outcome(workspace), Outcome::Expected)
        };
        let waits = |workspace: &&WorkspaceId| {
            let is_left_to_merge = !record.proposed.contains(workspace)
                && self.is_own_to_propose(workspace)
                && self.proposes_on_merge(workspace)
                && self.newest_run(workspace).is_some_and(|run| run.is_preview() && run.options.is_default());
            is_left_to_merge
                && self.is_unapplied(workspace)
                && self.obstacles(workspace).is_empty()
                && (has_open_plan || self.workspaces_before(workspace).iter().any(is_coming))
        };
        self.survey.awaits_turn = self.newest.keys().filter(waits).cloned().collect();
    }
}
