//! The errors of the steps and actions. The state machine matches their names.

use plangate_api::ErrorCode;
use plangate_base::untrusted::UntrustedError;
use plangate_records::run::lifecycle::{Status, TransitionError};
use serde::{Deserialize, Serialize};

use crate::ports::objects::ObjectError;
use crate::ports::store::StoreError;
use crate::ports::workflow::WorkflowError;

/// The refusal of a valid request.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, thiserror::Error)]
#[serde(deny_unknown_fields)]
#[error("{message}")]
pub struct Refusal {
    /// The stable reason.
    pub reason: ErrorCode,
    /// One line for people, without the suggested next step.
    pub message: String,
    /// Further fields, which depend on the reason.
    pub details: serde_json::Value,
}

impl Refusal {
    /// A refusal without details.
    pub fn new(reason: ErrorCode, message: impl Into<String>) -> Self {
        Self { reason, message: message.into(), details: serde_json::Value::Null }
    }

    /// The same refusal with details.
    #[must_use]
    pub fn with(mut self, details: serde_json::Value) -> Self {
        self.details = details;
        self
    }
}

/// Why a step failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A call of the table failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A call of the bucket failed.
    #[error(transparent)]
    Objects(#[from] ObjectError),
    /// A call of another AWS service failed.
    #[error(transparent)]
    Workflow(#[from] WorkflowError),
    /// Other processes changed the same items, at every attempt.
    #[error("every attempt conflicted with a concurrent write to the same DynamoDB items")]
    Contended,
    /// The stored data has not been migrated to this release yet.
    #[error("plangate is being upgraded")]
    Upgrading,
    /// A task was asked to stop and is still running.
    #[error("a task of the run has not stopped yet")]
    StillRunning,
    /// The plan task has left no receipt.
    #[error("the plan task did not report a result (it wrote no receipt)")]
    NoReceipt,
    /// A stored record is invalid.
    #[error("the record of {what} is invalid: {error}")]
    RecordInvalid {
        /// The kind of record.
        what: &'static str,
        /// What is wrong with it.
        error: String,
    },
    /// The run does not exist.
    #[error("the run does not exist")]
    NoSuchRun,
    /// The run has a status in which this step does not begin.
    #[error("the run is `{status}`, and this step does not start in that status")]
    NotReady {
        /// The status.
        status: Status,
    },
    /// The run has ended.
    #[error("the run has already finished with the status `{status}`")]
    Ended {
        /// The terminal status.
        status: Status,
    },
    /// The run has not been admitted yet.
    #[error("the run has not been admitted from the queue yet")]
    NotAdmitted,
    /// A merge has proposed the run with the plan of its pull request, so no plan is ordered.
    #[error("the run already has its plan")]
    AlreadyPlanned,
    /// There is no decision on the run yet.
    #[error("the run is not approved")]
    NotApproved,
    /// Too few people may approve the run.
    #[error("too few people are allowed to approve the run")]
    NoApprover,
    /// The task of the apply has ended without the claim, and the run is approved again.
    #[error("the apply was stopped before it changed anything")]
    Recalled,
    /// The task that was started ahead has taken the apply order, so no other one is started.
    #[error("the runner task that was started in advance has already taken the work order")]
    TakenAhead,
    /// The run is approved, and its apply may not begin yet. The state machine knows this by its first cause, a freeze.
    #[error("the apply must wait for a freeze, the hours of applies, the check before it, or GitHub or GitLab")]
    Frozen,
    /// The run's status does not allow the new one.
    #[error(transparent)]
    Transition(#[from] TransitionError),
    /// A request was refused.
    #[error(transparent)]
    Refused(#[from] Refusal),
}

impl Error {
    /// The error of a step that does not begin in this status.
    pub(crate) const fn not_ready(status: Status) -> Self {
        if status.is_terminal() { Self::Ended { status } } else { Self::NotReady { status } }
    }

    /// The name by which the state machine knows the error.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Store(StoreError::Corrupt(_)) | Self::RecordInvalid { .. } => "RecordInvalid",
            Self::Store(_)
            | Self::Objects(ObjectError::Unavailable { .. })
            | Self::Workflow(_)
            | Self::Contended
            | Self::Upgrading => "Unavailable",
            Self::Objects(ObjectError::TooLarge { .. }) => "ObjectTooLarge",
            Self::StillRunning => "StillRunning",
            Self::NoReceipt => "NoReceipt",
            Self::NoSuchRun => "NoSuchRun",
            Self::NotReady { .. } => "NotReady",
            Self::Ended { .. } => "Ended",
            Self::NotAdmitted => "NotAdmitted",
            Self::AlreadyPlanned => "AlreadyPlanned",
            Self::NotApproved => "NotApproved",
            Self::NoApprover => "NoApprover",
            Self::Recalled => "Recalled",
            Self::TakenAhead => "TakenAhead",
            Self::Frozen => "Frozen",
            Self::Transition(_) => "TransitionRefused",
            Self::Refused(_) => "Refused",
        }
    }

    /// Whether the state machine expects this error, and waits or ends the run. It is then no failure.
    pub const fn is_expected_wait(&self) -> bool {
        matches!(
            self,
            Self::NotAdmitted
                | Self::AlreadyPlanned
                | Self::NotApproved
                | Self::NoApprover
                | Self::Recalled
                | Self::TakenAhead
                | Self::Frozen
                | Self::StillRunning
                | Self::NoReceipt
                | Self::Ended { .. }
        )
    }

    /// Whether an item of the table is corrupt. Retries do not help: somebody has to repair it.
    pub const fn is_unreadable(&self) -> bool {
        matches!(self, Self::Store(StoreError::Corrupt(_)) | Self::RecordInvalid { .. })
    }
}

impl From<UntrustedError> for Error {
    fn from(error: UntrustedError) -> Self {
        Self::RecordInvalid { what: "an event", error: error.to_string() }
    }
}
