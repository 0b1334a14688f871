//! The reasons for which a run can fail, with stable codes.

use plangate_base::coded_enum;
use schemars::JsonSchema;

/// How the detail of a failure says that somebody has stopped the task. This is a part of the protocol with runners of every release,
/// not wording: a stop depends on it.
pub const TASK_STOPPED: &str = "the task was stopped";

coded_enum! {
    /// Why a run failed. The record, the API and notifications contain the code (`R2`, `R52`).
    #[derive(JsonSchema)]
    #[schemars(rename = "common.v1.failure_reason")]
    pub enum FailureReason => &'static str {
        /// The bundle is missing, or its bytes do not match its digest (`R4`).
        BundleInvalid = "bundle-invalid" => "propose again, because the upload was incomplete or was altered",
        /// The bundle was refused while it was unpacked or checked: an invalid path, a link, its size, or a forbidden file.
        BundleRefused = "bundle-refused" => "fix the reported problem in the directory, then propose again",
        /// The dependency lock file is missing or incomplete, or differs from that of the plan (`R11`).
        LockFileInvalid = "lock-file-invalid" => "run the command in the error message, then commit the lock file",
        /// The bundle does not contain the source of a module.
        ModuleNotCaptured = "module-not-captured" => "propose with the CLI, which captures remote modules",
        /// The runner does not have the pinned version of the engine (`R10`).
        EngineVersionMismatch = "engine-version-mismatch" => "set the workspace's engine version to one that the runner has",
        /// The configuration initialises another backend than the workspace's.
        BackendMismatch = "backend-mismatch" => "remove the backend override from the configuration",
        /// The runner has another identity than its order names (`R16`).
        IdentityMismatch = "identity-mismatch" => "check the workspace's roles, and whether a task was started by hand",
        /// The work order is missing, expired, meant for another task, or not signed with a known key.
        OrderInvalid = "order-invalid" => "propose again; if it recurs, compare the runner's verification key with the signing key of the control plane",
        /// The work order was signed with a key of plangate that has been retired since.
        OrderKeyRetired = "order-key-retired" => "propose again, because the signing key for work orders was rotated",
        /// The workspace's role cannot read a secret parameter (`R21`), or gets no identity token.
        SecretUnavailable = "secret-unavailable" => "update the workspace's roles with `plangate-install`, and check that the parameter exists",
        /// The workspace's role cannot assume the role of the same phase in the target account (`R16`).
        EstateUnavailable = "estate-unavailable" => "check `estate` and `aws_roles` in the workspace document, run `plangate-install`, and let each role trust the workspace, as infra/estate.yaml does",
        /// `init` failed.
        InitFailed = "init-failed" => "read the plan log",
        /// The engine failed to plan, or the plan document reports an error.
        PlanErrored = "plan-errored" => "read the plan log",
        /// The plan phase exceeded its time limit.
        PlanTimedOut = "plan-timed-out" => "make the plan smaller, or set a higher `plan_minutes` in the workspace document",
        /// The state changed while the plan was made.
        StateMovedDuringPlan = "state-moved-during-plan" => "propose again when nothing else is writing to this state",
        /// The configuration reads outputs that another workspace has not published.
        OutputsUnavailable = "outputs-unavailable" => "fix the output name or apply the other workspace, then propose again",
        /// The configuration uses an output that is withheld, or of a workspace that it may not read.
        OutputWithheld = "output-withheld" => "see the error message; the other workspace must list this one as a reader, and secrets belong in Parameter Store",
        /// The outputs of another workspace differ from those that the plan got, or an apply is changing them.
        OutputsChanged = "outputs-changed" => "see the error message, and propose again when the other workspace has published its outputs",
        /// A run that had to be applied before this one has ended otherwise.
        EarlierRunFailed = "earlier-run-failed" => "apply the change in the upstream workspace first",
        /// The plan task ended without a receipt.
        PlanTaskFailed = "plan-task-failed" => "read the plan log; propose again",
        /// The receipt is invalid.
        ReceiptInvalid = "receipt-invalid" => "report this to your plangate operators: the receipt is not from the runner, or the runner and control plane versions differ",
        /// The plan document cannot be read.
        PlanUnparseable = "plan-unparseable" => "report this to your plangate operators: the engine wrote unreadable plan JSON",
        /// The format of the plan document is not supported.
        PlanFormatUnsupported = "plan-format-unsupported" => "use an engine version whose plan format is 1.x",
        /// The plan document and the exit code contradict each other.
        PlanInconsistent = "plan-inconsistent" => "report this to your plangate operators: the plan JSON does not belong to this plan",
        /// A stored object differs from the recorded one.
        ObjectReplaced = "object-replaced" => "find out which identity wrote to the bucket, and propose again",
        /// The state has changed since the plan was made (`R12`).
        StateIdentityMismatch = "state-identity-mismatch" => "propose again: the state has changed since this plan was made",
        /// The state has no lock, or another one than the run was to remove.
        StateLockChanged = "state-lock-changed" => "nothing was removed; if the state is locked again, find out whether its new holder is still running",
        /// The projection of the artifact at apply differs from the approved one.
        ProjectionMismatch = "projection-mismatch" => "find out which identity replaced the plan JSON, and propose again",
        /// The plan expired after it was approved (`R13`).
        PlanExpired = "plan-expired" => "propose again",
        /// An approver has lost the right to approve, the identity, or the required group.
        ApprovalsLapsed = "approvals-lapsed" => "propose again, and ask the approvers that `plangate show` lists",
        /// Too few people may approve the run.
        NoApprover = "no-approver" => "let another person propose, or ask an administrator to change the grants, the group or the signers; then propose again",
        /// The plan destroys every resource, and its proposer lacks the right `destroy`.
        DestroyNotPermitted = "destroy-not-permitted" => "check that this is the right directory; if so, someone with the `destroy` permission must propose it",
        /// An entry of the policy's `forbid` matches the plan. No approval overrides it.
        PolicyForbidden = "policy-forbidden" => "change the configuration, or ask the policy's owner to change the rule",
        /// A pull request was applied in the workspace, and is not merged yet.
        WorkspaceReserved = "workspace-reserved" => "merge that pull request or comment `/plangate unlock` on it, then propose again",
        /// The workspace's list of approvers is invalid or cannot be read.
        ApproversInvalid = "approvers-invalid" => "run `plangate approvers show`, and fix the version of the approver list named in the error; if Parameter Store did not respond, propose again",
        /// The workspace requires signed approvals. The run has too few of them, or its plan file was not made from the signed
        /// configuration.
        ApprovalNotSigned = "approval-not-signed" => "propose again, and approve with `plangate approve`, which signs with your SSH key",
        /// The kind of the run does not allow an apply (`R7`).
        KindMismatch = "kind-mismatch" => "find out which identity changed the record",
        /// The run does not hold the lock of its workspace, or holds it with another fence (`R3`).
        LockLost = "lock-lost" => "propose again",
        /// Another process holds the claim, so it has applied this plan or will apply it, or has excluded an apply.
        ClaimTaken = "claim-taken" => "check the other task of this run",
        /// The engine started to apply the plan and failed.
        ApplyErrored = "apply-errored" => "read the apply log, and propose the remaining changes or the previous configuration; the plan may be partially applied",
        /// The apply task ended before it took the claim, so nothing was applied.
        ApplyNotStarted = "apply-not-started" => "read the apply log, and propose again; nothing was changed",
        /// The apply task took the claim and left no result, so it is unknown what was applied.
        ApplyOutcomeUnknown = "apply-outcome-unknown" => "the workspace is quarantined; `plangate workspace get` shows the evidence, and the steps that lift the quarantine",
        /// The execution of the run was stopped from outside.
        ExecutionAborted = "execution-aborted" => "propose again",
        /// The control plane failed.
        GateError = "gate-error" => "report the run ID to your plangate operators, who can find it in the function's log",
    }
}

impl FailureReason {
    /// What a person should do next.
    #[must_use]
    pub const fn next_step(self) -> &'static str {
        self.value()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_failure_is_stored_as_its_code_and_has_a_next_step() {
        for reason in FailureReason::ALL {
            assert_eq!(serde_json::to_string(reason).unwrap(), format!("\"{}\"", reason.code()));
            assert!(!reason.next_step().is_empty());
        }
    }
}
