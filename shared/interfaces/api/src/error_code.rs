//! The reasons for which the API refuses a request, and the form of a refusal.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

plangate_base::coded_enum! {
    /// Why an API request failed. The codes are stable, so clients can match on them.
    #[derive(JsonSchema)]
    #[schemars(rename = "common.v1.refusal_reason")]
    pub enum ErrorCode => (u16, &'static str) {
        /// The request does not match its schema.
        InvalidRequest = "invalid-request" => (400, "fix the request and retry"),
        /// A field in a configuration document (workspace settings, policy, grant, principal, group or profile) is
        /// invalid.
        InvalidDocument = "invalid-document" => (400, "fix the invalid field and retry"),
        /// The caller is unknown or does not have the permission, or the resource does not exist. The API reveals only
        /// whether the caller is unknown.
        NotPermitted = "not-permitted" => (403, "ask an administrator of the workspace for the permission"),
        /// Someone else must approve, for example because the caller proposed the run.
        DistinctApproverRequired = "distinct-approver-required" => (403, "ask someone else who is allowed to approve"),
        /// A plan-only run cannot be approved or rejected.
        RunPlanOnly = "run-plan-only" => (409, "propose a run that is not plan-only"),
        /// The requested run, workspace or other resource does not exist.
        NotFound = "not-found" => (404, "check the id"),
        /// An administrator has purged the redacted plan and the logs of the run.
        Purged = "purged" => (404, "the run's audit events have the reason"),
        /// The API has no such route.
        NoSuchRoute = "no-such-route" => (404, "see the list of routes"),
        /// The configuration document was changed or deleted after the caller read it, or the caller tried to create
        /// one that already exists.
        EtagMismatch = "etag-mismatch" => (412, "fetch the latest version of the document and retry the change"),
        /// The `request_id` was already used for a different request.
        RequestIdReused = "request-id-reused" => (409, "use a new request id"),
        /// Another workspace already uses the same name, state or role, or another principal the same identity.
        NotUnique = "not-unique" => (409, "use a name, a state and roles that no other workspace uses"),
        /// The configuration document refers to another one, such as a policy, that does not exist.
        MissingReference = "missing-reference" => (409, "create the referenced document first"),
        /// The configuration document is managed by another source, such as a directory that is applied with `plangate
        /// config apply`.
        OwnedElsewhere = "owned-elsewhere" => (409, "change the document in the source that manages it, or take it over with `plangate config transfer`"),
        /// Other configuration documents or unfinished runs still use this document.
        InUse = "in-use" => (409, "first change or delete whatever still uses it"),
        /// The caller has written too much in the last minute, or the installation has reached its limit for this kind
        /// of item.
        LimitReached = "limit-reached" => (429, "retry in a minute; docs/reference/limits.md lists the limits"),
        /// The configuration change differs from the one that the caller reviewed, or is no longer waiting for a second
        /// administrator.
        ChangeMoved = "change-moved" => (409, "read the change again with `plangate config changes`, or for a directory with `plangate config plan`"),
        /// The configuration bundle for the run has not been uploaded.
        BundleMissing = "bundle-missing" => (409, "upload the bundle, then propose"),
        /// The configuration bundle exceeds the upload limit of 100 MiB.
        BundleTooLarge = "bundle-too-large" => (413, "exclude files that the configuration does not need"),
        /// The uploaded configuration cannot be purged, because an unfinished run needs it.
        BundleInUse = "bundle-in-use" => (409, "cancel that run or wait for it to finish, then purge the bundle"),
        /// The run was already approved or rejected.
        AlreadyDecided = "already-decided" => (409, "see the decision with `plangate show`"),
        /// The approval is recorded, but the run keeps waiting: for more approvals, or, with `awaits_merge` in the details, only
        /// for the merge of its pull request.
        ApprovalsMissing = "approvals-missing" => (409, "ask the remaining approvers"),
        /// The workspace requires signed approvals, and this approval has no signature.
        SignatureRequired = "signature-required" => (409, "use the CLI, which signs with your SSH key"),
        /// The signed approval is not valid for this run.
        SignatureInvalid = "signature-invalid" => (409, "approve again with `plangate approve`, which makes a new signature"),
        /// The run is not awaiting approval.
        NotAwaitingApproval = "not-awaiting-approval" => (409, "see the status of the run with `plangate show`"),
        /// The run has already finished.
        RunEnded = "run-ended" => (409, "propose again"),
        /// The plan has expired.
        PlanExpired = "plan-expired" => (409, "propose again, and approve the new plan before it expires"),
        /// The approval or rejection has the digest of a different plan from the run's.
        ProjectionMismatch = "projection-mismatch" => (409, "review the run's current plan, then approve or reject it"),
        /// A runner has begun the apply, so the run can no longer be canceled.
        AlreadyApplying = "already-applying" => (409, "wait for the apply to finish, or ask an approver to run `plangate cancel --interrupt`"),
        /// The workspace or the whole installation is frozen, so no run is planned, approved or applied.
        Frozen = "frozen" => (409, "wait until the freeze is lifted; `plangate workspace get` shows who set it and why"),
        /// The plan would expire before the policy's `apply_hours` next allow an apply.
        OutsideHours = "outside-hours" => (409, "propose again: the new run is planned when applies are allowed"),
        /// The workspace or the whole installation is already frozen.
        AlreadyFrozen = "already-frozen" => (409, "see who set the freeze and why with `plangate workspace get`, and ask them before you lift it"),
        /// There is no freeze to lift.
        NotFrozen = "not-frozen" => (409,
            "see what is frozen with `plangate workspace get`; installation-wide and workspace freezes are lifted \
             separately"),
        /// The workspace is not quarantined, the given run did not read the state after the quarantine started, or the given digest is not
        /// that of the refused or an unsaved state.
        NothingToAcknowledge = "nothing-to-acknowledge" => (409, "`plangate workspace get` shows what can be acknowledged, with the commands"),
        /// State cannot be migrated into the workspace, because it already has a state or a run is in progress.
        NotAdoptable = "not-adoptable" => (409, "migrate state only into a workspace with no state and no runs in progress; see `plangate workspace get`"),
        /// The step is not possible at this stage of the workspace's migration.
        WrongMigrationStatus = "wrong-migration-status" => (409, "see the status of the migration with `plangate workspace get`"),
        /// The state lock cannot be removed, because an apply is running in the workspace and may hold that lock.
        StateLockInUse = "state-lock-in-use" => (409, "wait for the apply to finish, or interrupt it with `plangate cancel --interrupt`"),
        /// The run cannot be renewed, because it has not expired, or because something has changed since it was
        /// planned.
        NotRenewable = "not-renewable" => (409, "see the run and its next step with `plangate show`"),
        /// The run already has the maximum number of notes (annotations).
        TooManyAnnotations = "too-many-annotations" => (409, "keep further notes elsewhere, together with the run's id"),
        /// The requested redacted plan, log or outputs do not exist yet.
        NotThereYet = "not-there-yet" => (409, "retry when the run has reached that stage"),
        /// Another request is changing the same item, or an AWS service is not responding.
        Unavailable = "unavailable" => (503, "send the same request again"),
        /// plangate had an internal error.
        Internal = "internal" => (500, "report the request ID to your plangate operators"),
    }
}

impl ErrorCode {
    /// The HTTP status of the response.
    pub const fn status(self) -> u16 {
        self.value().0
    }

    /// What the caller should do next.
    pub const fn next_step(self) -> &'static str {
        self.value().1
    }

    /// Whether a refusal with these `details` only says that the approval is recorded for the merge, and that none is missing.
    pub fn awaits_merge(self, details: &serde_json::Value) -> bool {
        self == Self::ApprovalsMissing && details.get("awaits_merge").is_some_and(|value| value == true)
    }

    /// What the caller should do after a refusal with these `details`.
    pub fn next_step_for(self, details: &serde_json::Value) -> &'static str {
        if self.awaits_merge(details) { "there is no need to ask the remaining approvers" } else { self.next_step() }
    }
}

/// The body of an error response.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Refusal")]
pub struct ApiError {
    /// The error.
    pub error: ApiErrorBody,
}

/// The content of a refusal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApiErrorBody {
    /// The stable code.
    pub reason: ErrorCode,
    /// A one-line description, with the next step.
    #[schemars(length(min = 1))]
    pub message: String,
    /// Details that depend on the reason. They never contain values of the managed infrastructure. Examples: the
    /// current `etag`; `by`, `at`, `decision` and `reason` of an earlier decision or a freeze; the id of a failed
    /// `request`.
    #[serde(default, skip_serializing_if = "serde_json::Value::is_null")]
    #[schemars(extend("type" = "object"))]
    pub details: serde_json::Value,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_reason_has_its_code_an_error_status_and_a_next_step() {
        for reason in ErrorCode::ALL {
            assert_eq!(serde_json::to_string(reason).unwrap(), format!("\"{reason}\""));
            assert!((400..600).contains(&reason.status()));
            assert!(!reason.next_step().is_empty());
        }
    }
}
