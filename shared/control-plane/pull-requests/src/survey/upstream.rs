//! Lists the changes that upstream workspaces must have before an apply of the pull request is auto-approved.

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;
use plangate_control::pull_requests::records::{self, PullRequestRecord};
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::upstream_changes::{self, UpstreamChange};
use plangate_git_hosts::PullRequestFacts;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;

use super::{ReconcileError, Surveyor, has_no_changes};
use crate::situation::Situation;

impl Surveyor<'_> {
    /// Records them for the pending apply of a workspace, or else for the one that is about to be proposed.
    pub(crate) async fn record_upstream_changes(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<(), ReconcileError> {
        let mut upstream = Vec::new();
        for one in situation.workspaces_before(workspace) {
            let can_apply = one != *workspace && situation.workspaces.contains_key(&one) && !situation.is_beside(&one);
            if can_apply && self.is_for_branch_of(situation, &one).await? {
                upstream.push(one);
            }
        }
        if upstream.is_empty() {
            return Ok(());
        }
        let mut changes = Vec::new();
        if situation.is_in_files() {
            changes.extend(upstream.iter().filter_map(|one| own_change(situation, one)));
        }

        // At a merge without changes the workspace matched the branch, so nothing older is left to apply.
        let applies = ApplyHistory::load(self.store, workspace).await?;
        let landings = self.included_landings(situation, workspace, &applies).await?.list;
        let merges = landings.into_iter().take_while(|one| !one.has_no_changes).filter_map(|one| one.pull_request);
        for other in merges.filter(|other| other.number != situation.facts.number) {
            let record = records::find(self.store, &self.sibling(other.number)).await?;
            if record.reverted.contains_key(workspace) {
                continue;
            }
            for one in &upstream {
                let change = self.change_of_other(situation, one, &record, &other).await?;
                changes.extend(change.filter(|change| !changes.contains(change)));
            }
        }

        let commit = situation.pending_apply(workspace).and_then(Run::commit).unwrap_or(situation.commit());
        Ok(upstream_changes::record(self.store, workspace, commit, changes, situation.now).await?)
    }

    /// What `upstream` must have of an earlier merge that the apply brings.
    async fn change_of_other(
        &mut self,
        situation: &Situation,
        upstream: &WorkspaceId,
        record: &PullRequestRecord,
        other: &PullRequestFacts,
    ) -> Result<Option<UpstreamChange>, ReconcileError> {
        let name = situation.name(upstream).to_owned();
        if record.reverted.contains_key(upstream) {
            return Ok(Some(UpstreamChange { name, run: None, is_in_applied_commit: false }));
        }
        let id = match record.runs.get(upstream) {
            Some(run) => Some(run.clone()),
            None => match self.reported(other, upstream).await? {
                Some(ReportedResult::Planned { run }) => Some(run),
                Some(ReportedResult::Unaffected {}) | None => return Ok(None),
                Some(_) => None,
            },
        };
        let run = self.run(id.as_ref()).await?;
        if run.as_ref().is_some_and(has_no_changes) && !record.unapplied.contains_key(upstream) {
            return Ok(None);
        }

        let applies = ApplyHistory::load(self.store, upstream).await?;
        let is_remembered =
            run.is_some_and(|run| run.has_succeeded() && applies.newest_first().any(|id| *id == run.id));
        let current = self.run(applies.current.as_ref()).await?;
        let is_in_applied_commit = !is_remembered && self.has_applied(current.as_ref(), other).await?;

        // The job of a merge can fail. Then the plan of a later merge is all that shows the change.
        Ok((id.is_some() || !is_in_applied_commit && !situation.will_apply(upstream)).then_some(UpstreamChange {
            name,
            run: id,
            is_in_applied_commit,
        }))
    }
}

/// What `upstream` must have of this pull request.
fn own_change(situation: &Situation, upstream: &WorkspaceId) -> Option<UpstreamChange> {
    let run = situation.newest_run(upstream);
    let (run, is_in_applied_commit) = match situation.outcome(upstream) {
        Outcome::Unaffected | Outcome::Unassigned => return None,
        _ if run.is_some_and(has_no_changes) && !situation.is_unapplied(upstream) => return None,
        Outcome::Reverted(_) => (None, false),
        Outcome::AppliedWith(applied) => (run.or(Some(applied)), true),
        _ => (run, false),
    };
    let name = situation.name(upstream).to_owned();
    Some(UpstreamChange { name, run: run.map(|run| run.id.clone()), is_in_applied_commit })
}
