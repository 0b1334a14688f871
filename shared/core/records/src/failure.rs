//! The reasons for which a run can fail, with stable codes.

use plangate_base::coded_enum;
use schemars::JsonSchema;

coded_enum! {
    /// What lies behind a failure, if that is not an error in the configuration.
    #[derive(JsonSchema)]
    #[schemars(rename = "common.v1.failure_cause")]
    pub enum FailureCause => &'static str {
        /// plangate stopped the apply after the workspace's `apply_minutes`.
        TimeLimit = "time-limit" =>
            "plangate stopped this apply at its time limit, so raise `apply_minutes` in the workspace settings. AWS may \
             still be creating or changing the unfinished resources: wait until they are ready. The next plan replaces a \
             resource whose creation was stopped, unless you keep it (docs/guides/state-surgery.md#keep-a-tainted-resource)",
        /// Fargate or an administrator stopped the runner's task.
        TaskStopped = "task-stopped" =>
            "the runner's task was stopped, which is no error in the configuration. After an apply, wait for what AWS \
             may still be changing, and check whether the next plan replaces a resource that you want to keep \
             (docs/guides/state-surgery.md#keep-a-tainted-resource). Then propose again",
        /// A process of the runner crashed or was killed, often for lack of memory.
        OutOfMemory = "out-of-memory" =>
            "the runner's task has probably run out of memory: raise `task_size` in the workspace settings, then propose again",
        /// AWS denied a call to one of the workspace's roles. The failure's `denied` has the action.
        PermissionDenied = "permission-denied" =>
            "if the call is intended, give the role the permission (docs/guides/permissions.md), then propose again",
        /// AWS refused to create a resource, because one with its name exists. The failure can also have `denied` calls.
        NameTaken = "name-taken" => "import the resource that exists with an `import` block, or give the new one another name",
        /// Another process held the state lock for as long as the apply waits.
        StateLocked = "state-locked" =>
            "if its holder has ended, remove the state lock (docs/operate/state-lock.md), then apply again",
        /// AWS credentials expired during the run.
        CredentialsExpired = "credentials-expired" =>
            "look in the log for the reason why the credentials were not renewed, then propose again",
        /// A newer version of a provider has written the state, and the configuration's version cannot read it.
        ProviderTooOld = "provider-too-old" =>
            "use the newer provider version in the configuration and its lock file. To roll back, revert the commit but \
             keep the newer provider, and propose that",
        /// The state has resources of a provider block that the configuration no longer has.
        ProviderRemoved = "provider-removed" =>
            "put that provider block back, with its module, until its resources are destroyed or forgotten \
             (docs/guides/forget-resources.md#forget-a-module-that-has-its-own-provider-block)",
        /// A resource could not be refreshed.
        RefreshFailed = "refresh-failed" =>
            "let plans reach the resource again, or forget it if it is gone for good. To forget it, replace its block with a \
             `removed` block, and change nothing else (docs/guides/forget-resources.md#forget-a-resource-that-cannot-be-refreshed)",
        /// The configuration's `required_version` excludes the workspace's engine.
        EngineExcluded = "engine-excluded" =>
            "have an administrator add that version to `image.engines` in `deploy.json`, and set it as the workspace's \
             `engine`. Then run `plangate-install`, and plan again (docs/guides/workspaces.md#upgrade-opentofu-or-terraform)",
        /// The checksum in the backend's lock table does not match the state.
        StateChecksum = "state-checksum" =>
            "restore the newest state, or delete its checksum from the lock table. No change of the files helps \
             (docs/guides/change-the-backend.md#if-the-state-is-missing)",
        /// The object in the state's place is no state, for example because it was truncated.
        StateInvalid = "state-invalid" =>
            "restore the state from the bucket's versions. No change of the files helps \
             (docs/guides/change-the-backend.md#if-the-state-is-missing)",
        /// The runner refused the plan, or the plan exceeds one of its limits.
        Refused = "refused" => "plangate's runner refused this plan: change what the message names, and propose the result",
    }
}

impl FailureCause {
    /// What a person should do next.
    pub const fn next_step(self) -> &'static str {
        self.value()
    }

    /// Whether proposing the same files again can help. After the time limit, it would destroy what was half created.
    #[must_use]
    pub const fn allows_repeating(self) -> bool {
        !matches!(
            self,
            Self::TimeLimit | Self::NameTaken | Self::ProviderTooOld | Self::ProviderRemoved | Self::Refused
        )
    }

    /// Whether a provider was cut off while it may have waited for AWS, which then goes on without it.
    pub const fn leaves_work_running(self) -> bool {
        matches!(self, Self::TimeLimit | Self::TaskStopped | Self::OutOfMemory | Self::CredentialsExpired)
    }
}

coded_enum! {
    /// Why a run failed. The run's record, the API and notifications contain the code.
    #[derive(JsonSchema)]
    #[schemars(rename = "common.v1.failure_reason")]
    pub enum FailureReason => &'static str {
        /// The uploaded configuration is missing, or does not match its digest.
        BundleInvalid = "bundle-invalid" => "propose again, because the upload was incomplete or was altered",
        /// The runner refused the uploaded configuration, because of an invalid path, a link, its size, or a forbidden
        /// file.
        BundleRefused = "bundle-refused" => "fix the reported problem in the directory, then propose again",
        /// `.terraform.lock.hcl` is missing or incomplete, or differs from the lock file that the plan was made with.
        LockFileInvalid = "lock-file-invalid" => "run the command in the error message, then commit the lock file",
        /// The uploaded configuration does not contain the source of a module that it calls.
        ModuleNotCaptured = "module-not-captured" => "propose with the CLI, which includes remote modules in the upload",
        /// The runner does not have the OpenTofu or Terraform version that the workspace specifies.
        EngineVersionMismatch = "engine-version-mismatch" => "set the workspace's `engine.version` to a version that the runner image has",
        /// The configuration initializes a different backend from the workspace's.
        BackendMismatch = "backend-mismatch" => "remove the backend override from the configuration",
        /// The workspace's `backend` does not fit the configuration or the branch: they have no lock in common, or name different
        /// states. Nothing was applied.
        BackendChanged = "backend-changed" =>
            "update the branch, or ask an administrator to run `plangate repo init DIRECTORY` and `plangate-install`; nothing was changed",
        /// The runner task was started with a different IAM identity from the workspace's role for that phase.
        IdentityMismatch = "identity-mismatch" => "check the workspace's roles, and whether a task was started by hand",
        /// The runner's instructions (its work order) are missing, expired, meant for another task, or not signed with
        /// a known key.
        OrderInvalid = "order-invalid" => "propose again; if it recurs, compare the runner's verification key with the signing key of the control plane",
        /// The runner's instructions (its work order) were signed with a key that has since been retired.
        OrderKeyRetired = "order-key-retired" => "propose again, because the signing key for work orders was rotated",
        /// The workspace's role cannot read a secret from Parameter Store, or cannot get an OIDC identity token.
        SecretUnavailable = "secret-unavailable" => "update the workspace's roles with `plangate-install`, and check that the parameter exists",
        /// The workspace's plan or apply role cannot assume the corresponding role in the target account.
        EstateUnavailable = "estate-unavailable" =>
            "check `estate` and `aws_roles` in the workspace settings, run `plangate-install`, and make each target \
             role trust the workspace's role, as infra/estate.yaml does",
        /// `tofu init` or `terraform init` failed.
        InitFailed = "init-failed" =>
            "read the plan log. If the error is in the configuration, fix it and propose the corrected files. Retry \
             with the same files only if the cause was temporary or has been fixed elsewhere",
        /// `tofu plan` or `terraform plan` failed, or the plan JSON reports an error.
        PlanErrored = "plan-errored" =>
            "read the plan log. If the error is in the configuration, fix it and propose the corrected files. Retry \
             with the same files only if the cause was temporary or has been fixed elsewhere",
        /// The plan exceeded its time limit.
        PlanTimedOut = "plan-timed-out" => "make the plan smaller, or raise `plan_minutes` in the workspace settings",
        /// The state changed while the plan was running.
        StateMovedDuringPlan = "state-moved-during-plan" => "propose again when nothing else is writing to this state",
        /// The configuration reads outputs that another workspace has not published.
        OutputsUnavailable = "outputs-unavailable" => "fix the output name or apply the other workspace, then propose again",
        /// The configuration uses another workspace's output that is not shared (for example, a sensitive output), or
        /// reads a workspace that it is not allowed to read.
        OutputWithheld = "output-withheld" =>
            "see the error message; the other workspace must list this workspace in `output_readers`, and secrets \
             must be passed through Parameter Store",
        /// Another workspace's outputs have changed since the plan read them, or an apply is changing them now.
        OutputsChanged = "outputs-changed" => "see the error message, and propose again when the other workspace has published its outputs",
        /// A run in an upstream workspace had to be applied before this run, and it was not.
        EarlierRunFailed = "earlier-run-failed" => "apply the change in the upstream workspace first",
        /// The plan task stopped without reporting a result.
        PlanTaskFailed = "plan-task-failed" => "read the plan log; propose again",
        /// The runner's report of a plan or apply (its receipt) is invalid.
        ReceiptInvalid = "receipt-invalid" => "report this to your plangate operators: the receipt is not from the runner, or the runner and control plane versions differ",
        /// plangate cannot parse the plan JSON.
        PlanUnparseable = "plan-unparseable" => "report this to your plangate operators: OpenTofu/Terraform wrote unreadable plan JSON",
        /// plangate does not support the `format_version` of the plan JSON.
        PlanFormatUnsupported = "plan-format-unsupported" => "use an OpenTofu or Terraform version whose plan JSON has format 1.x",
        /// The plan JSON contradicts the exit code of `plan`.
        PlanInconsistent = "plan-inconsistent" => "report this to your plangate operators: the plan JSON does not belong to this plan",
        /// One of the run's files in S3 differs from the version that plangate recorded.
        ObjectReplaced = "object-replaced" => "find out which identity wrote to the run's files in S3, and propose again",
        /// The state has changed since the plan was made.
        StateIdentityMismatch = "state-identity-mismatch" => "propose again: the state has changed since this plan was made",
        /// The state lock that the run was to remove is gone, or a different lock has replaced it.
        StateLockChanged = "state-lock-changed" =>
            "no lock was removed; if the state is locked again, find out whether the process that holds the new lock \
             is still running",
        /// Before applying, the runner redacted the plan file again, and the result differs from the plan that was
        /// approved.
        ProjectionMismatch = "projection-mismatch" => "find out which identity replaced the plan JSON, and propose again",
        /// The plan was approved, but expired before the apply started.
        PlanExpired = "plan-expired" => "propose again",
        /// Before the apply started, an approver lost the `approve` permission, the identity that they approved with,
        /// or membership in a required group.
        ApprovalsLapsed = "approvals-lapsed" => "propose again, and ask the approvers that `plangate show` lists",
        /// Too few people are allowed to approve the run.
        NoApprover = "no-approver" =>
            "have someone else propose the run, or ask an administrator to change the grants, the required group or \
             the list of signers; then propose again. For a merge that every approver is behind, merge a revert instead",
        /// The plan destroys every resource, and its proposer does not have the `destroy` permission.
        DestroyNotPermitted = "destroy-not-permitted" => "check that this is the right directory; if so, someone with the `destroy` permission must propose it",
        /// The plan matches a `forbid` entry in the policy. No approval can override that.
        PolicyForbidden = "policy-forbidden" => "change the configuration, or ask the policy's owner to change the rule",
        /// The workspace is reserved for a pull request that was applied but is not merged yet.
        WorkspaceReserved = "workspace-reserved" => "merge that pull request or comment `/plangate unlock` on it, then propose again",
        /// plangate does not have the workspace's live state: it is not adopted yet, or the workspace has left. See
        /// docs/guides/migrating.md#migration-status.
        StateNotAdopted = "state-not-adopted" =>
            "an administrator must run `plangate repo adopt --verify` in the repository, with `--replace` if the workspace has left; then propose again",
        /// The workspace's own S3 backend has no state, and the workspace was not started empty. See
        /// docs/guides/change-the-backend.md#if-the-state-is-missing.
        StateMissing = "state-missing" =>
            "restore the state, or correct its location with `plangate repo init DIRECTORY`; if the root module is new, an administrator runs `plangate repo adopt DIRECTORY --empty`",
        /// The state is older than the recorded one, has another lineage, lacks what an apply could not save, or is a sealed state that
        /// is gone. See docs/operate/recovery.md#restore-or-accept-a-state.
        StateNotAccepted = "state-not-accepted" =>
            "restore the right state, or have an administrator accept this one with the command that `plangate workspace get` prints",
        /// The workspace's list of people who can sign approvals is invalid or cannot be read.
        ApproversInvalid = "approvers-invalid" => "run `plangate approvers show`, and fix the version of the approver list named in the error; if Parameter Store did not respond, propose again",
        /// The workspace requires signed approvals, and the run has too few, or its plan file was not made from the
        /// configuration that was signed.
        ApprovalNotSigned = "approval-not-signed" => "nothing was applied; propose again, and approve with `plangate approve`, which signs with your SSH key. An error about the plan file means that the runner could not match the plan to the signed configuration: if that recurs, report it to your plangate operators",
        /// A signer has revoked the run's signed approvals.
        ApprovalRevoked = "approval-revoked" => "nothing was applied; if the change is still wanted, propose it again",
        /// The plan file of a pull request was not made from the merged files and the current secrets.
        PlanFileMismatch = "plan-file-mismatch" => "nothing was applied, and a new run plans the merge again. If no secret was rotated, report this to your plangate operators",
        /// An apply was about to start for a run that is recorded as plan-only.
        KindMismatch = "kind-mismatch" => "find out which identity changed the run's record in DynamoDB",
        /// The run no longer holds its workspace's lock, or the lock has been granted again since the run took it.
        LockLost = "lock-lost" => "propose again",
        /// A plan can be applied only once, and another process has already claimed this apply: another task, or
        /// plangate itself to prevent the apply.
        ClaimTaken = "claim-taken" => "check whether another task of this run has applied the plan",
        /// `tofu apply` or `terraform apply` started and failed.
        ApplyErrored = "apply-errored" => "read the apply log, and propose a fix or the remaining changes; the plan may be partially applied",
        /// The apply task stopped before it started applying, so nothing was changed.
        ApplyNotStarted = "apply-not-started" => "read the apply log, and propose again; nothing was changed",
        /// The apply task was cleared to apply and then reported no result, so it is unknown what was applied.
        ApplyOutcomeUnknown = "apply-outcome-unknown" =>
            "the workspace is quarantined, which blocks further applies; `plangate workspace get` shows the evidence, \
             and the steps that lift the quarantine",
        /// The run's Step Functions execution was stopped outside plangate.
        ExecutionAborted = "execution-aborted" => "propose again",
        /// plangate had an internal error.
        GateError = "gate-error" => "report the run ID to your plangate operators, who can find it in the function's log",
    }
}

impl FailureReason {
    /// What a person should do next.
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
