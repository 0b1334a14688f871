//! The values of dimensions: classes of failures, phases, results of reviews, and reasons of refused Slack requests.

use plangate_base::coded_enum;

use crate::automated_review::{Cause, ReviewRecord};
use crate::failure::FailureReason;

coded_enum! {
    /// The party that has to act after a failure.
    pub enum Class {
        /// The proposer: the proposal or the workspace's configuration cannot be planned.
        Proposal = "proposal",
        /// The proposer: the plan expired or the state changed, so a new proposal is needed.
        Overtaken = "overtaken",
        /// The owner of the managed infrastructure: the engine could not make the change.
        Estate = "estate",
        /// The operators: a task or an execution ended too early.
        Task = "task",
        /// The operators: the control plane failed.
        Gate = "gate",
        /// The operators: something differs from the record. It may be an attack.
        Integrity = "integrity",
        /// The operators: the result of an apply is unknown, and the workspace is quarantined.
        Unknown = "unknown",
    }
}

coded_enum! {
    /// A phase of a run.
    pub enum Phase {
        /// From the plan order to the plan's receipt.
        Plan = "plan",
        /// From the plan's receipt to the result of the guardrails.
        Evaluate = "evaluate",
        /// The request to the reviewer.
        Review = "review",
        /// From the apply order to the end of the run.
        Apply = "apply",
    }
}

coded_enum! {
    /// The result of a review.
    pub enum Outcome {
        /// The run was approved automatically.
        Approved = "approved",
        /// A person decides, because the reviewer or the workspace requires it.
        Escalated = "escalated",
        /// The reviewer approved, but another condition prevented the automatic approval.
        Withheld = "withheld",
        /// The reviewer gave no valid verdict.
        NoVerdict = "no-verdict",
    }
}

coded_enum! {
    /// Why a request to the Slack endpoint was refused.
    pub enum Doubt {
        /// The signature or the timestamp is invalid.
        Signature = "signature",
        /// The request was received before.
        Replayed = "replayed",
        /// The content is invalid.
        Malformed = "malformed",
        /// The Slack user is unknown.
        Stranger = "stranger",
    }
}

impl Class {
    /// The class of a failure.
    pub const fn of(reason: FailureReason) -> Self {
        use FailureReason as F;
        match reason {
            F::BundleInvalid
            | F::BundleRefused
            | F::LockFileInvalid
            | F::ModuleNotCaptured
            | F::EngineVersionMismatch
            | F::BackendMismatch
            | F::SecretUnavailable
            | F::OutputsUnavailable
            | F::OutputWithheld
            | F::InitFailed
            | F::PlanErrored
            | F::PlanTimedOut
            | F::PlanFormatUnsupported => Self::Proposal,
            F::OrderKeyRetired
            | F::StateMovedDuringPlan
            | F::StateIdentityMismatch
            | F::StateLockChanged
            | F::BackendChanged
            | F::PlanExpired
            | F::NoApprover
            | F::DestroyNotPermitted
            | F::PolicyForbidden
            | F::WorkspaceReserved
            | F::StateNotAdopted
            | F::StateMissing
            | F::StateNotAccepted
            | F::OutputsChanged
            | F::EarlierRunFailed
            | F::ApprovalRevoked
            | F::ApprovalsLapsed => Self::Overtaken,
            F::ApplyErrored | F::EstateUnavailable | F::ApproversInvalid => Self::Estate,
            F::PlanTaskFailed | F::ApplyNotStarted | F::ExecutionAborted => Self::Task,
            F::PlanUnparseable | F::GateError => Self::Gate,
            F::IdentityMismatch
            | F::OrderInvalid
            | F::ReceiptInvalid
            | F::PlanInconsistent
            | F::ObjectReplaced
            | F::ProjectionMismatch
            | F::ApprovalNotSigned
            | F::PlanFileMismatch
            | F::KindMismatch
            | F::LockLost
            | F::ClaimTaken => Self::Integrity,
            F::ApplyOutcomeUnknown => Self::Unknown,
        }
    }
}

impl Outcome {
    /// The result of a recorded review.
    pub const fn of(review: &ReviewRecord) -> Self {
        match review.cause {
            None => Self::Approved,
            Some(Cause::AlwaysEscalate | Cause::Escalated) => Self::Escalated,
            Some(
                Cause::Frozen
                | Cause::BudgetUsed
                | Cause::Paused
                | Cause::ConfigurationChanged
                | Cause::AutomaticApprovalOff
                | Cause::PlanExpired,
            ) => Self::Withheld,
            Some(_) => Self::NoVerdict,
        }
    }
}
