//! Locks on the state. A plan finds that of another process, so an approver knows that an apply would wait for it. An apply
//! can leave one behind, and a run with the option `unlock` removes it.

use plangate_base::display::shell_word;
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_base::types::is_lock_id;

use crate::failure::{FailureCause, FailureReason};
use crate::protocol::receipt::OrphanedLock;
use crate::run::Run;
use crate::run::lifecycle::Status;
use crate::run::state_tracker::StateComparison;
use crate::settings::backend::KeptBackend;
use crate::settings::workspace::StateLocation;

/// Separates the operation from its owner.
const BY: &str = " by ";

impl OrphanedLock {
    /// Adds the owner to the operation: `OperationTypeApply by ana@laptop`. Stored runs have it in this form.
    #[must_use]
    pub fn owned_by(mut self, owner: &str) -> Self {
        if !owner.is_empty() {
            self.operation = format!("{}{BY}{owner}", self.operation);
        }
        self
    }

    /// The user and the machine that hold the lock, if they are known.
    pub fn owner(&self) -> Option<&str> {
        self.operation.split_once(BY).map(|(_, owner)| owner)
    }

    /// Who holds the lock, for what, and since when. The text is not escaped.
    pub fn holder(&self) -> String {
        format!("{} since {}", self.operation, self.created)
    }

    /// The command that removes the lock. One without a usable id is left to the account's administrator.
    pub fn remove_command(
        &self,
        workspace: &WorkspaceId,
        state: &StateLocation,
        backend: Option<&KeptBackend>,
    ) -> String {
        if is_lock_id(&self.id) {
            return format!("plangate state unlock {workspace} {} --watch", self.id);
        }
        match backend.filter(|backend| !backend.takes_lock_file()).and_then(|backend| backend.dynamodb_table.as_ref()) {
            Some(table) => {
                let key = serde_json::json!({ "LockID": { "S": state.lock_item() } }).to_string();
                format!("aws dynamodb delete-item --table-name {} --key {}", shell_word(table), shell_word(&key))
            }
            None => {
                format!("aws s3api delete-object --bucket {} --key {}", state.bucket, shell_word(&state.lock_key()))
            }
        }
    }

    /// The time at which the lock was taken, if the engine wrote one.
    pub fn since(&self) -> Option<Timestamp> {
        // Engines write fractions of a second too.
        let seconds = self.created.strip_suffix('Z')?.get(..19)?;
        format!("{seconds}Z").parse().ok()
    }
}

impl Run {
    /// The lock that another process held on the state when the plan was made. `None` if the run is not going to be applied.
    pub fn held_state_lock(&self) -> Option<&OrphanedLock> {
        let undecided = !self.is_preview() && !self.status.is_terminal() && self.apply.is_none();
        let plan = self.plan.as_ref()?;
        if undecided && !self.unlocks() { plan.state_lock.orphan.as_ref() } else { None }
    }

    /// The lock that a run found which has ended with its plan. `None` if an apply of plangate may have held it, because nobody must remove that.
    pub fn found_state_lock(&self) -> Option<&OrphanedLock> {
        let has_ended = matches!(self.status, Status::Planned | Status::NoChanges);
        if has_ended { self.foreign_lock_of_plan() } else { None }
    }

    fn foreign_lock_of_plan(&self) -> Option<&OrphanedLock> {
        let is_alone = self.compared.as_ref().is_some_and(|compared| *compared != StateComparison::Unclear);
        if is_alone { self.plan.as_ref()?.state_lock.orphan.as_ref() } else { None }
    }

    /// The last lock that the run has seen, if it keeps its change from being applied. It is never that of a running apply of plangate.
    pub fn state_lock_in_the_way(&self) -> Option<&OrphanedLock> {
        let awaited = self.recalls.as_ref().and_then(|recalls| recalls.state_lock.as_ref()).map(|wait| &wait.lock);
        match &self.failure {
            _ if self.unlocks() => None,
            // The quarantine comes first.
            Some(failure) if failure.reason == FailureReason::ApplyOutcomeUnknown => None,
            Some(failure) if failure.cause == Some(FailureCause::StateLocked) => {
                self.remaining_state_lock().or(awaited)
            }
            Some(_) => self.remaining_state_lock(),
            None if self.status.is_terminal() && self.status != Status::Planned => None,
            None => awaited.or(self.foreign_lock_of_plan()),
        }
    }

    /// Whether the end of this run shows that the state no longer has `lock`.
    pub fn shows_end_of(&self, lock: &OrphanedLock) -> bool {
        let was_gone = self.failure.as_ref().is_some_and(|failure| failure.reason == FailureReason::StateLockChanged);
        (self.status == Status::Applied || was_gone) && self.options.unlock.as_ref() == Some(&lock.id)
    }

    /// The lock that remained on the state when the run's apply had ended.
    pub fn remaining_state_lock(&self) -> Option<&OrphanedLock> {
        self.apply.as_ref()?.state_lock.as_ref()?.orphan.as_ref()
    }

    /// Whether the run only removes a lock from the state. It has no configuration, so it counts for nothing that follows an apply.
    pub const fn unlocks(&self) -> bool {
        self.options.unlock.is_some()
    }

    /// The lock that the run removes, as its plan has found it.
    pub fn state_lock_to_remove(&self) -> Option<&OrphanedLock> {
        if self.unlocks() { self.plan.as_ref()?.state_lock.orphan.as_ref() } else { None }
    }

    /// The command that removes `lock` from the state of the run's workspace.
    pub fn remove_lock_command(&self, lock: &OrphanedLock) -> Option<String> {
        let spec = &self.pinned.as_ref()?.spec;
        Some(lock.remove_command(&self.workspace, &spec.applied_state(), spec.backend.as_ref()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_owner_of_a_lock_is_part_of_its_operation() {
        let lock = |created: &str| OrphanedLock {
            id: "4f0c".to_owned(),
            operation: "OperationTypeApply".to_owned(),
            created: created.to_owned(),
        };
        assert_eq!(lock("").owned_by("").operation, "OperationTypeApply");
        assert_eq!((lock("").owner(), lock("").since()), (None, None));
        let owned = lock("2026-11-30T05:00:00.123456789Z").owned_by("ana by day@laptop");
        assert_eq!(owned.operation, "OperationTypeApply by ana by day@laptop");
        assert_eq!(owned.owner(), Some("ana by day@laptop"));
        assert_eq!(owned.since(), "2026-11-30T05:00:00Z".parse().ok());
    }
}
