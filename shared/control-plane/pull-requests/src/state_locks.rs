//! The state locks that keep the changes of a pull request back, and the runs that remove them.

use plangate_base::ids::WorkspaceId;
use plangate_base::types::is_lock_id;
use plangate_control::Error;
use plangate_control::ports::store::Store;
use plangate_control::table::rows::{LockRow, RunRow};
use plangate_records::protocol::receipt::OrphanedLock;
use plangate_records::pull_request::accepted::Action;
use plangate_records::pull_request::command::{Command, Verb};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::situation::{Situation, is_open};

/// Reads the newest run that removes a state lock, in each workspace whose run has met one.
pub(crate) async fn read_removals(store: &dyn Store, situation: &mut Situation) -> Result<(), Error> {
    // A run that has lent the workspace's lock no longer looks at the state lock.
    let has_lent = |run: &Run| run.recalls.is_some() && !run.status.is_terminal();
    let has_met_lock = |workspace: &&WorkspaceId| {
        situation.seen_state_lock(workspace).is_some() || situation.shown_run(workspace).is_some_and(has_lent)
    };
    for workspace in Vec::from_iter(situation.workspaces.keys().filter(has_met_lock).cloned()) {
        let lock = LockRow::load(store, &workspace).await?.lock;
        let Some(removal) = lock.lent_to.or(lock.last_unlock) else { continue };
        situation.survey.removals.extend(RunRow::find(store, &removal).await?.map(|row| (workspace, row.run)));
    }
    Ok(())
}

impl Situation {
    /// The newest run of the pull request, and the lock that it has found.
    fn seen_state_lock(&self, workspace: &WorkspaceId) -> Option<(&Run, &OrphanedLock)> {
        if self.stage() == Stage::Closed {
            return None;
        }
        let run = self.shown_run(workspace)?;
        Some((run, run.state_lock_in_the_way()?))
    }

    /// The same, unless the lock is known to be gone.
    pub(crate) fn state_lock(&self, workspace: &WorkspaceId) -> Option<(&Run, &OrphanedLock)> {
        let (run, lock) = self.seen_state_lock(workspace)?;
        let is_removed = self.survey.removals.get(workspace).is_some_and(|removal| removal.shows_end_of(lock));
        let is_applying = self.survey.claimed.contains(&run.id);
        (!is_removed && !is_applying).then_some((run, lock))
    }

    /// The run that is to remove a state lock.
    pub(crate) fn open_removal(&self, workspace: &WorkspaceId) -> Option<&Run> {
        self.survey.removals.get(workspace).filter(|run| is_open(run))
    }

    /// The removal that a decision means. It has to name its digest, because the pull request has a run of its own.
    pub(crate) fn removal_named_by(&self, command: &Command, workspace: &WorkspaceId) -> Option<&Run> {
        let removal = self.open_removal(workspace).filter(|run| run.status == Status::AwaitingApproval)?;
        let digest = removal.digest_to_approve(removal.projection.as_ref()?.object.digest);
        command.has_digest(&digest).then_some(removal)
    }

    /// Splits the ID of a state lock off the end of `/plangate unlock WORKSPACE ID`.
    pub(crate) fn split_lock_id<'a>(&self, line: &'a str) -> (&'a str, Option<&'a str>) {
        let is_seen = |id: &str| {
            self.workspaces
                .keys()
                .filter_map(|workspace| self.seen_state_lock(workspace))
                .any(|(_, lock)| lock.id == id)
        };
        match line.rsplit_once(' ') {
            Some((rest, id)) if is_seen(id) && Command::parse(rest).is_ok_and(|one| one.verb == Verb::Unlock) => {
                (rest, Some(id))
            }
            _ => (line, None),
        }
    }

    /// What `/plangate unlock` does about a state lock, or why it cannot. `None` if the command is not about one: without an ID, it
    /// ends the pull request's own reservation first.
    pub(crate) fn unlock_state(&self, workspace: &WorkspaceId, id: Option<&str>) -> Option<Result<Action, &str>> {
        let lock = self.state_lock(workspace).map(|(_, lock)| lock).filter(|lock| id.is_none_or(|id| id == lock.id));
        if id.is_none() && self.holds(workspace) {
            return None;
        }
        if self.open_removal(workspace).is_some() {
            return Some(Err("The removal of a state lock is already proposed."));
        }
        match lock {
            Some(lock) if is_lock_id(&lock.id) => Some(Ok(Action::RemoveStateLock { lock: lock.id.clone() })),
            Some(_) => {
                Some(Err("The state lock has no ID, so only an administrator of the AWS account can remove it."))
            }
            None => id.map(|_| Err("The state does not have this lock.")),
        }
    }
}
