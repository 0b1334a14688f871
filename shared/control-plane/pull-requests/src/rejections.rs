//! The rejection that holds for a pull request in a workspace. It outlasts its run: later plans of the commit, and the merge.

use plangate_base::ids::WorkspaceId;
use plangate_control::Error;
use plangate_control::ports::store::Store;
use plangate_control::table::rows::RunRow;
use plangate_control::workspaces::pauses::PauseCause;
use plangate_control::workspaces::stops::Stops;
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;

use crate::situation::Situation;

/// Reads the rejected runs that are no longer the newest ones. It needs the pauses.
pub(crate) async fn read(store: &dyn Store, id: &PullRequestId, situation: &mut Situation) -> Result<(), Error> {
    let head = &situation.facts.head;
    let concerned: Vec<&WorkspaceId> = situation
        .workspaces
        .keys()
        .filter(|workspace| situation.lacks_apply(workspace))
        .filter(|workspace| situation.is_unapplied(workspace) || situation.survey.pauses.contains_key(*workspace))
        .collect();
    let stops = if situation.stage() == Stage::Merged { Stops::load_all(store, &concerned).await? } else { Vec::new() };

    let mut found = Vec::new();
    for workspace in situation.workspaces.keys() {
        let held = situation.survey.cancels.rejected_run(head, workspace);
        let paused = situation.withdrawal_in_pause(workspace).and_then(PauseCause::rejected_run);
        let stopped = concerned.iter().zip(&stops).find(|(one, _)| **one == workspace);
        let stopped = stopped.and_then(|(_, stops)| stops.rejected_runs(id).next());
        let Some(run) = held.or(paused).or(stopped) else { continue };
        let Some(RunRow { run, .. }) = RunRow::find(store, run).await? else { continue };

        // Where applies come before the merge, a push can have corrected the rejected commit.
        let is_of_other_commit = run.pull_request().is_some_and(|source| !source.merged && source.commit != *head);
        if !is_of_other_commit && !run.is_side_run() {
            found.push((workspace.clone(), run));
        }
    }
    situation.survey.rejected = found.into_iter().collect();
    Ok(())
}

impl Situation {
    /// The rejected run of the newest commit, unless somebody has proposed its apply after all.
    pub(crate) fn rejection(&self, workspace: &WorkspaceId) -> Option<&Run> {
        let newest = self.newest_run(workspace).filter(|run| run.rejected_by().is_some());
        let rejected = match newest {
            Some(run) => run,
            None if self.lacks_apply(workspace) => self.earlier_rejection(workspace)?,
            None => return None,
        };
        self.is_unapplied(workspace).then_some(rejected)
    }

    /// The same, whatever has been proposed since.
    pub(crate) fn earlier_rejection(&self, workspace: &WorkspaceId) -> Option<&Run> {
        let listed = self.runs_for_merge(workspace).find(|run| run.awaits_merge() && run.rejected_by().is_some());
        self.survey.rejected.get(workspace).or(listed)
    }

    /// Whether the newest run says nothing about an apply: it is a preview, or plangate itself has canceled it.
    fn lacks_apply(&self, workspace: &WorkspaceId) -> bool {
        let is_void = |run: &Run| run.cancel.as_ref().is_some_and(|cancel| cancel.by.person().is_none());
        self.newest_run(workspace).is_none_or(|run| run.is_preview() || is_void(run))
    }
}
