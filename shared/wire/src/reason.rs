//! The reasons for which the API refuses a request, and the form of a refusal.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

plangate_base::coded_enum! {
    /// Why the API refused a request. The codes are stable, so clients may match on them.
    #[derive(JsonSchema)]
    #[schemars(rename = "common.v1.refusal_reason")]
    pub enum Reason => (u16, &'static str) {
        /// The request does not match its schema.
        InvalidRequest = "invalid-request" => (400, "fix the request and retry"),
        /// A field of a document's spec is invalid.
        InvalidDocument = "invalid-document" => (400, "fix the invalid field and retry"),
        /// The caller is unknown, lacks the permission, or the resource does not exist. The API reveals only whether the caller is unknown.
        NotPermitted = "not-permitted" => (403, "ask an administrator of the workspace for a grant"),
        /// Another person must approve, for example because the caller has proposed the run (`R47`).
        DistinctApproverRequired = "distinct-approver-required" => (403, "ask another person who may approve"),
        /// A plan-only run cannot be approved or rejected (`R7`).
        RunPlanOnly = "run-plan-only" => (409, "propose a run that is not plan-only"),
        /// The resource does not exist.
        NotFound = "not-found" => (404, "check the id"),
        /// The route does not exist.
        NoSuchRoute = "no-such-route" => (404, "see the list of routes"),
        /// The document was changed since the caller read it, exists already, or does not exist.
        EtagMismatch = "etag-mismatch" => (412, "fetch the latest version of the document and retry the change"),
        /// The request id was used for another request.
        RequestIdReused = "request-id-reused" => (409, "use a new request id"),
        /// Another workspace already uses the name, the state or the role (`R1`).
        NotUnique = "not-unique" => (409, "use a name, a state and roles that no other workspace uses"),
        /// The document refers to a document that does not exist.
        MissingReference = "missing-reference" => (409, "create the referenced document first"),
        /// Another source manages the document.
        OwnedElsewhere = "owned-elsewhere" => (409, "change the document there, or take it over with `plangate config transfer`"),
        /// Other documents or open runs still use the document.
        InUse = "in-use" => (409, "first change or delete whatever still uses it"),
        /// The caller has written too much in the last minute, or the control plane has the maximum number of such items.
        LimitReached = "limit-reached" => (429, "retry in a minute; docs/guides/administration.md lists the limits"),
        /// The change of the configuration is not the one that was seen, or does not wait any more.
        ChangeMoved = "change-moved" => (409, "read the change again with `plangate config changes`, or for a directory with `plangate config plan`"),
        /// The bundle was not uploaded.
        BundleMissing = "bundle-missing" => (409, "upload the bundle, then propose"),
        /// The bundle exceeds the size limit.
        BundleTooLarge = "bundle-too-large" => (413, "exclude files that the configuration does not need"),
        /// A run that has not ended needs the bundle.
        BundleInUse = "bundle-in-use" => (409, "cancel that run or wait for it to finish, then purge the bundle"),
        /// The run was already approved or rejected (`R46`).
        AlreadyDecided = "already-decided" => (409, "see the decision with `plangate show`"),
        /// The approval is recorded, and the policy asks for further people. The run continues to wait.
        ApprovalsMissing = "approvals-missing" => (409, "ask the remaining approvers"),
        /// The workspace requires signed approvals, and this one has no signature.
        SignatureRequired = "signature-required" => (409, "use the command line, which signs with your SSH key"),
        /// The signed approval does not count.
        SignatureInvalid = "signature-invalid" => (409, "approve again with `plangate approve`, which makes a new signature"),
        /// The run is not waiting for a decision (`R51`).
        NotAwaitingApproval = "not-awaiting-approval" => (409, "see the status of the run with `plangate show`"),
        /// The run has ended (`R51`, `R6`).
        RunEnded = "run-ended" => (409, "propose again"),
        /// The plan has expired (`R13`, `R51`).
        PlanExpired = "plan-expired" => (409, "propose again, and decide before the plan expires"),
        /// The decision names another projection than the run's.
        ProjectionMismatch = "projection-mismatch" => (409, "review the run's current plan, then approve or reject it"),
        /// The run is being applied and can no longer be canceled.
        AlreadyApplying = "already-applying" => (409, "wait for the apply to finish, or ask an approver to run `plangate cancel --interrupt`"),
        /// The runner of this run is too old to look for a request to interrupt its apply.
        NotInterruptible = "not-interruptible" => (409, "wait for the apply to finish, or ask the account's administrator to stop its task"),
        /// The control plane or the workspace is frozen, so no run is admitted, approved or started.
        Frozen = "frozen" => (409, "wait until the freeze is lifted; `plangate workspace get` shows who set it and why"),
        /// The plan expires before the workspace's policy allows an apply.
        OutsideHours = "outside-hours" => (409, "propose again: the new run is planned when applies are allowed"),
        /// The control plane or the workspace is frozen already.
        AlreadyFrozen = "already-frozen" => (409, "see who set the freeze and why with `plangate workspace get`, and ask them before you lift it"),
        /// There is no freeze to lift.
        NotFrozen = "not-frozen" => (409, "see what is frozen with `plangate workspace get`; control plane and workspace freezes are lifted separately"),
        /// The lock is not quarantined, or the named run has not read the state since then.
        NothingToAcknowledge = "nothing-to-acknowledge" => (409, "see the lock with `plangate workspace get`, and name a plan-only run made since the quarantine"),
        /// The workspace has a state, or a run is in progress.
        NotAdoptable = "not-adoptable" => (409, "migrate state only into a workspace with no state and no runs in progress; see `plangate workspace get`"),
        /// An apply of the workspace is running, so the lock of the state may be its own.
        StateLockInUse = "state-lock-in-use" => (409, "wait for the apply to finish, or interrupt it with `plangate cancel --interrupt`"),
        /// The run has not expired, or something has changed since.
        NotRenewable = "not-renewable" => (409, "see the run and its next step with `plangate show`"),
        /// The run has the maximum number of annotations.
        TooManyAnnotations = "too-many-annotations" => (409, "keep further notes elsewhere, together with the run's id"),
        /// The projection, the log or the outputs do not exist yet.
        NotThereYet = "not-there-yet" => (409, "retry when the run has reached that stage"),
        /// Another request is changing the same item, or AWS does not respond.
        Unavailable = "unavailable" => (503, "send the same request again"),
        /// The control plane failed.
        Internal = "internal" => (500, "report the request ID to your plangate operators"),
    }
}

impl Reason {
    /// The HTTP status of the response.
    #[must_use]
    pub const fn status(self) -> u16 {
        self.value().0
    }

    /// What the caller should do next.
    #[must_use]
    pub const fn next_step(self) -> &'static str {
        self.value().1
    }
}

/// The body of a refusal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Refusal")]
pub struct ApiError {
    /// The refusal.
    pub error: ApiErrorBody,
}

/// The content of a refusal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApiErrorBody {
    /// The stable code.
    pub reason: Reason,
    /// One line for people, with the next step.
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
        for reason in Reason::ALL {
            assert_eq!(serde_json::to_string(reason).unwrap(), format!("\"{reason}\""));
            assert!((400..600).contains(&reason.status()));
            assert!(!reason.next_step().is_empty());
        }
    }
}
