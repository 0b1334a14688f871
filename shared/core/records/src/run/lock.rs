//! The lock of a workspace. Only the run that holds it may be applied (`R3`).

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::schema;
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::untrusted;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::run::freeze::Frozen;

schema_tag!(pub LockSchema = "plangate.lock.v1");

/// The state of a lock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "state", rename_all = "lowercase", deny_unknown_fields)]
pub enum LockState {
    /// No run holds the lock. Runs wait for it only during a freeze, or until the queue is processed after one.
    #[serde(deserialize_with = "untrusted::no_fields")]
    Free,
    /// A run holds the lock.
    Held {
        /// The run.
        run: RunId,
    },
    /// The result of an apply is unknown. No run can be applied until a person has checked the infrastructure.
    Quarantined {
        /// The run.
        run: RunId,
        /// The time at which the apply ended.
        since: Timestamp,
    },
}

/// The lock of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "lock.v1", title = "A workspace's lock")]
pub struct Lock {
    /// Always `plangate.lock.v1`.
    pub schema: LockSchema,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The state of the lock.
    pub lock: LockState,
    /// The run that uses the lock while its holder waits for the state lock that this run removes. Both have the same fence.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub lent_to: Option<RunId>,
    /// The newest run that was proposed to remove a state lock.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_unlock: Option<RunId>,
    /// The fencing token, which increases each time the lock is granted. A run's work orders contain its token, so
    /// those of an earlier lock holder are invalid.
    pub fence: u64,
    /// The last position in the queue that was assigned.
    pub tail: u64,
    /// The version of the installation-wide freeze for which this lock was last updated. An interrupted freeze uses it
    /// to skip locks that are already done.
    #[serde(default)]
    #[schemars(skip_serializing_if = "schema::may_be_absent")]
    pub gate_freeze: u64,
    /// The freeze of the workspace, if there is one. It does not depend on the state of the lock.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub frozen: Option<Frozen>,
}

impl Lock {
    /// The lock of a workspace that never had a run.
    pub const fn fresh(workspace: WorkspaceId) -> Self {
        Self {
            schema: LockSchema::V1,
            workspace,
            lock: LockState::Free,
            lent_to: None,
            last_unlock: None,
            fence: 0,
            tail: 0,
            gate_freeze: 0,
            frozen: None,
        }
    }

    /// Grants the lock to `run` and returns the new fence.
    pub fn grant(&mut self, run: &RunId) -> u64 {
        self.fence += 1;
        self.lent_to = None;
        self.lock = LockState::Held { run: run.clone() };
        self.fence
    }

    /// Whether `run` holds the lock with `fence`, or has borrowed it.
    pub fn held_by(&self, run: &RunId, fence: u64) -> bool {
        let LockState::Held { run: holder } = &self.lock else { return false };
        self.fence == fence && (holder == run || self.lent_to.as_ref() == Some(run))
    }

    /// Whether `run` holds the lock and has lent it, so that it must not be applied now.
    pub fn is_lent_by(&self, run: &RunId) -> bool {
        self.lent_to.is_some() && matches!(&self.lock, LockState::Held { run: holder } if holder == run)
    }
}
