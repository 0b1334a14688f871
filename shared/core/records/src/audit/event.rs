//! One audit event: the actor, the time, and what happened.

use plangate_base::digest::Digest;
use plangate_base::ids::{ChangeId, Person, RunId};
use plangate_base::purpose::{CommitId, PullRequestId, Purpose};
use plangate_base::time::Timestamp;
use plangate_base::types::{Counts, Kind};
use plangate_base::{schema, schema_tag};
use plangate_findings::{PolicyChecksRecord, RequiredApproval};
use plangate_plan::provider_target::ProviderTarget;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::audit::chain::{Chain, ChainHead};
use crate::audit::dismissal::DismissalEffect;
use crate::audit::shown::ShownFindings;
use crate::automated_review::ReviewRecord;
use crate::failure::FailureReason;
use crate::migration::MigrationStatus;
use crate::protocol::order::Roles;
use crate::protocol::receipt::{OrphanedLock, PhaseFailure};
use crate::run::approvers::MissingApproval;
use crate::run::drift::DriftCause;
use crate::run::lifecycle::Status;
use crate::run::provenance::PullRequestSource;
use crate::run::state_tracker::ObservedState;
use crate::run::{Actor, ApplyRecord, DecisionRecord, FailedPlan, Origin, PlanRecord, Proposer, Surface};
use crate::settings::DocumentKind;
use crate::settings::effect::Effect;
use crate::settings::source::Source;
use crate::state::StateIdentity;

/// The maximum size of an event, in bytes.
pub const EVENT_LIMIT: usize = 256 * 1024;

schema_tag!(pub EventSchema = "plangate.audit-event.v1");

/// An audit event in a hash chain. It is canonical JSON of at most 262144 bytes. Later releases can add types of
/// `what`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-event.v1", title = "An audit event")]
pub struct AuditEvent {
    /// Always `plangate.audit-event.v1`.
    pub schema: EventSchema,
    /// The chain of the event.
    pub chain: Chain,
    /// The number of the event in its chain, from 1.
    #[schemars(range(min = 1))]
    pub seq: u64,
    /// The digest of the previous event in the chain. The first event has none.
    pub previous: Option<Digest>,
    /// The time.
    pub at: Timestamp,
    /// The actor.
    pub actor: Actor,
    /// What happened.
    pub what: EventKind,
}

/// The types of audit events. An event is in the hash chain of its run, unless its description starts with another
/// audit log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "audit-event.v1.what")]
pub enum EventKind {
    /// A run was proposed.
    RunProposed {
        /// Whether the run can be applied.
        kind: Kind,
        /// The digest of the configuration bundle.
        bundle: Digest,
        /// The proposer.
        proposer: Proposer,
        /// What proposed the run.
        origin: Origin,
        /// Why the run was proposed, if the proposal says so.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        purpose: Option<Box<Purpose>>,
        /// The run from which this one was derived.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        derived_from: Option<RunId>,
        /// The pull request that proposed the run, as GitHub or GitLab described it.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        pull_request: Option<Box<PullRequestSource>>,
        /// The reason, if the run is urgent.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        urgent: Option<plangate_base::purpose::Message>,
        /// The expired run that this run renews. The actor renewed it, and `proposer` is the proposer of the original
        /// run.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        renews: Option<RunId>,
        /// Whether the run plans an open pull request, so that only its merge can apply it.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        #[schemars(extend("const" = true))]
        on_merge: bool,
    },
    /// The approving reviews of the pull request that can count for the run have changed.
    ReviewsRecorded {
        /// All that can count from now on.
        reviews: Vec<DecisionRecord>,
    },
    /// The merge of the pull request proposed the apply of this run's plan. The target branch has the same bundle.
    MergeProposed {
        /// Who counts as the proposer from now on.
        proposer: Proposer,
        /// The merged pull request, as GitHub or GitLab described it.
        pull_request: Box<PullRequestSource>,
        /// Who uploaded the bundle from the target branch.
        uploaded_by: Person,
    },
    /// The approvals and reviews from before the merge were checked again, under the workspace lock.
    ApprovalsCounted {
        /// Those that count. The others have no part in the decision.
        approvals: Vec<DecisionRecord>,
    },
    /// The run waits, because another run holds the workspace's lock or because of a freeze.
    RunQueued {
        /// The position in the queue.
        place: u64,
    },
    /// The run left the queue and can be planned.
    RunAdmitted {
        /// The fencing token of the workspace lock that the run now holds, or 0 if the run needs no lock.
        fence: u64,
    },
    /// The work order of the plan was written.
    PlanOrdered {
        /// The digest of the work order's bytes.
        order: Digest,
        /// The etag of the workspace settings, which are used for both phases.
        workspace_etag: String,
        /// The roles of the workspace.
        roles: Roles,
    },
    /// The runner's receipt for the plan phase was accepted.
    PlanReceived {
        /// The content of the receipt.
        plan: Box<PlanRecord>,
    },
    /// The redacted plan was created from the plan JSON.
    PlanProjected {
        /// The digest of the redacted plan.
        projection: Digest,
        /// The size of the redacted plan in bytes.
        bytes: u64,
        /// The number of changes.
        counts: Counts,
        /// The digest of the copy in format 1 that releases before 0.9 stored. Their approvals can name it.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        format_1: Option<Digest>,
    },
    /// The accounts, roles and regions of the plan's AWS providers were recorded.
    ProvidersRecorded {
        /// The account, role and region of each provider configuration.
        providers: Vec<ProviderTarget>,
    },
    /// The policy checks evaluated the plan.
    GuardrailsEvaluated {
        /// The result.
        outcome: PolicyChecksRecord,
        /// Who must approve, if the policy requires several people or a specific group.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        approvals: Vec<RequiredApproval>,
    },
    /// The automated reviewer examined the plan.
    Reviewed {
        /// The result.
        review: ReviewRecord,
    },
    /// The run is awaiting approval.
    ApprovalRequested {
        /// The digest of the redacted plan to approve or reject.
        projection: Digest,
        /// The time at which the plan expires.
        expires_at: Timestamp,
    },
    /// A person approved the run, and it keeps waiting: for more approvals, or for the merge of its pull request.
    Agreed {
        /// The approval.
        decision: DecisionRecord,
        /// The approvals that were still missing afterward.
        missing: Vec<MissingApproval>,
        /// The findings that the person was shown. Absent if the plan was checked before record format 7.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        shown: Option<ShownFindings>,
    },
    /// The run was approved or rejected.
    Decided {
        /// The decision.
        decision: DecisionRecord,
        /// The findings that the person was shown. Absent for an auto-approval, and if the plan was checked before record
        /// format 7.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        shown: Option<ShownFindings>,
    },
    /// The approvals of the run were revoked before its apply began. The actor is the person who canceled the run, or
    /// plangate if it has only learned of a signed revocation from the runner.
    ApprovalRevoked {
        /// The revoked approvals. Their own events stay.
        approvals: Vec<DecisionRecord>,
        /// The reason, in the person's words.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        note: Option<String>,
    },
    /// An approval or rejection came too late or was refused, and had no effect.
    DecisionWithoutEffect {
        /// The decision.
        decision: DecisionRecord,
        /// The stable code of the reason.
        #[schemars(with = "schema::RefusalCode")]
        reason: String,
    },
    /// The work order of the apply was written.
    ApplyOrdered {
        /// The digest of the work order's bytes.
        order: Digest,
        /// The digest of the plan file.
        artifact: Digest,
        /// The digest of the approved redacted plan.
        projection: Digest,
    },
    /// The apply was recalled before a runner had claimed it, so nothing was applied. The run is approved again.
    ApplyRecalled {
        /// The number of the claim that no runner can get any more.
        claim: u32,
        /// The lock of another process on the state, if that was the reason.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        state_lock: Option<OrphanedLock>,
    },
    /// All conditions of a recalled apply held again. It has the same work order.
    ApplyResumed {
        /// The number of the claim that a runner can get now.
        claim: u32,
    },
    /// The apply ended.
    ApplyReceived {
        /// The result.
        apply: Box<ApplyRecord>,
    },
    /// A notification about the run could not be delivered. The run continues, and can still be approved or rejected
    /// elsewhere.
    NotificationFailed {
        /// Where the notification was sent.
        surface: Surface,
        /// The stable code of the problem.
        problem: String,
    },
    /// A person canceled the run during its plan phase, or asked to interrupt its apply. The run finishes when its task
    /// has stopped.
    CancelRequested {
        /// The reason.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        note: Option<String>,
    },
    /// A person added a note to the run, possibly after it finished. The run's record and earlier events do not change.
    RunAnnotated {
        /// The note: one line.
        #[schemars(with = "schema::Words")]
        note: String,
        /// The number of the event that the note corrects, if it corrects one.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        #[schemars(range(min = 1))]
        corrects: Option<u64>,
    },
    /// An approver dismissed what the run had caused in its workspace. The run's record does not change.
    RunDismissed {
        /// The approver's reason.
        #[schemars(with = "schema::Words")]
        note: String,
        /// What that has ended.
        ended: DismissalEffect,
    },
    /// An administrator deleted the uploaded configuration of a finished run. The run's record keeps the digest.
    BundlePurged {
        /// The digest of the bundle.
        bundle: Digest,
        /// The reason.
        #[schemars(with = "schema::Words")]
        reason: String,
        /// Whether the redacted plan, the summary and the logs of this run were deleted too. Earlier events keep their digests.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        shown: bool,
    },
    /// The run finished.
    RunEnded {
        /// The final status.
        status: Status,
        /// The reason for a failure.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        failure: Option<PhaseFailure>,
        /// The result of the policy checks.
        guardrails: PolicyChecksStatus,
        /// The reason for a cancellation, in the person's words.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        note: Option<String>,
        /// The plan phase, if it failed and has a valid receipt.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        failed_plan: Option<Box<FailedPlan>>,
    },
    /// Workspace audit log: a run was proposed.
    RunOpened {
        /// The run.
        run: RunId,
        /// Whether its plan targets or excludes addresses, and so reads only a part of the infrastructure.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        #[schemars(extend("const" = true))]
        partial: bool,
    },
    /// Workspace audit log: a merge proposed the apply of a run that had planned its pull request.
    RunMerged {
        /// The run.
        run: RunId,
    },
    /// Workspace audit log: a run finished. This event records the end of the run's hash chain.
    RunClosed {
        /// The run.
        run: RunId,
        /// The final status.
        status: Status,
        /// The last event of the run's chain.
        chain: ChainHead,
    },
    /// Workspace audit log: the workspace was quarantined, because the result of an apply is unknown.
    LockQuarantined {
        /// The run.
        run: RunId,
        /// The failure.
        reason: FailureReason,
    },
    /// Workspace audit log: a person checked the infrastructure and lifted the quarantine. With `accepted` or `discarded`, the person
    /// decided on a state instead, and a quarantine stays.
    LockAcknowledged {
        /// The person's note.
        #[schemars(with = "schema::Words")]
        note: String,
        /// The plan-only run that read the state after the quarantine started, the run that read the accepted state, or the run whose
        /// unsaved state was discarded.
        run: RunId,
        /// The identity of that state. Later changes are reported again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        state: Option<StateIdentity>,
        /// The digest of the refused state that the person accepted.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        accepted: Option<Digest>,
        /// The digest of the unsaved state that the person discarded.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        discarded: Option<Digest>,
    },
    /// Workspace audit log: an administrator confirmed a plan without changes as the baseline. The first apply from that state and
    /// that commit needs no approval of its own.
    BaselineConfirmed {
        /// The plan-only run.
        run: RunId,
        /// The commit that it has planned.
        commit: CommitId,
        /// The state that it has read.
        state: StateIdentity,
        /// The change that a second administrator has accepted, if the installation requires one.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        change: Option<ChangeId>,
    },
    /// Workspace audit log: a person is migrating an existing state into the workspace. The next plan compares the
    /// state in the bucket with the state described here.
    StateAdopted {
        /// The lineage that OpenTofu or Terraform gave the state.
        lineage: String,
        /// The serial number of the state.
        serial: u64,
        /// The digest of the state file.
        digest: Digest,
    },
    /// Workspace audit log: an administrator recorded an adoption by hand, a retirement, an empty start, or that the
    /// workspace has left.
    MigrationRecorded {
        /// The new status. Absent if the workspace starts empty.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        migration: Option<MigrationStatus>,
    },
    /// Workspace audit log: a run removed the state lock. That run did not read the infrastructure.
    StateUnlocked {
        /// The run.
        run: RunId,
        /// The id of the lock.
        lock: String,
    },
    /// Workspace audit log: the workspace is no longer reserved for a pull request that was applied before its merge.
    ReservationEnded {
        /// The pull request.
        pull_request: PullRequestId,
        /// Whether the pull request was merged. If `false`, the actor unlocked the workspace.
        merged: bool,
    },
    /// Workspace audit log: a stopped (rejected, canceled or rolled-back) change is no longer tracked, because an
    /// approver dismissed it or the target branch no longer contains it. If an approved apply brings the change back,
    /// there is no such event; that run has the finding instead.
    StopEnded {
        /// The run whose change was stopped.
        run: RunId,
        /// Why the change is no longer tracked.
        note: String,
    },
    /// Workspace audit log: something happened that pauses auto-approval, in this workspace or in an upstream one.
    PauseCauseAdded {
        /// What happened.
        cause: String,
        /// The run, if the cause has one.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        run: Option<RunId>,
    },
    /// Workspace audit log: an approver dismissed a cause of the pause, or the workspace resumed.
    PauseCauseEnded {
        /// The approver's reason, or what resumed the workspace.
        note: String,
        /// The number of causes that still pause auto-approval.
        remaining: u64,
    },
    /// Workspace audit log: a plan read a state that differs from the last recorded state, and that plangate did not
    /// write. Or an apply found a version that somebody else had written meanwhile.
    ChangedOutsideGate {
        /// The run that found the state.
        run: RunId,
        /// The last recorded state, and when a run last read it.
        before: ObservedState,
        /// The state that the plan read, or the version that the apply found.
        after: ObservedState,
    },
    /// Workspace audit log: the refresh of a plan found resources changed or deleted outside plangate. Each change is recorded once.
    ResourcesChangedOutside {
        /// The run.
        run: RunId,
        /// The first ten addresses.
        resources: Vec<String>,
        /// The number of resources.
        total: u64,
        /// Whether it may be nobody's change, because the provider may have computed the values, or have been denied the resources.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        #[schemars(extend("const" = true))]
        unclear: bool,
    },
    /// Workspace audit log: a drift check would undo an outside change, and its plan is new or different.
    DriftFound {
        /// The drift check that found the changes.
        run: RunId,
        /// The digest of the check's redacted plan, which identifies the drift.
        projection: Digest,
        /// The number of changes.
        counts: Counts,
        /// The digest of the previous drift, if there was any.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        previous: Option<Digest>,
        /// The kind of the outside change, which has an event of its own. Absent before release 0.9, where a workspace that was only
        /// behind had this event too.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        cause: Option<DriftCause>,
    },
    /// Workspace audit log: the drift check no longer finds drift.
    DriftGone {
        /// The drift check.
        run: RunId,
        /// The digest of the previous drift.
        previous: Digest,
    },
    /// Workspace or installation audit log: the workspace or the whole installation was frozen. Until the freeze is
    /// lifted, no run is planned, approved or applied.
    Frozen {
        /// The reason.
        #[schemars(with = "schema::Words")]
        reason: String,
    },
    /// Workspace or installation audit log: the freeze was lifted.
    FreezeLifted {
        /// The reason.
        #[schemars(with = "schema::Words")]
        reason: String,
    },
    /// A configuration document was created or changed.
    DocumentChanged {
        /// The kind of the document.
        document: DocumentKind,
        /// The id of the document.
        id: String,
        /// The previous etag, if the document existed.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        before: Option<String>,
        /// The new etag.
        after: String,
        /// The previous spec.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        spec_before: Option<serde_json::Value>,
        /// The new spec.
        spec_after: serde_json::Value,
        /// The previous namespace. Record formats before 3 have none.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        namespace_before: Option<String>,
        /// The new namespace. Record formats before 3 have none.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        namespace_after: Option<String>,
        /// The person for whom a pipeline says that it acted. For a change that required a second administrator, the
        /// `change-held` event has the person.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        on_behalf_of: Option<Person>,
    },
    /// A configuration document was deleted.
    DocumentDeleted {
        /// The kind of the document.
        document: DocumentKind,
        /// The id of the document.
        id: String,
        /// The last etag of the document.
        before: String,
        /// The last spec of the document.
        spec_before: serde_json::Value,
        /// The last namespace of the document. Absent before record format 3.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        namespace_before: Option<String>,
        /// The person for whom a pipeline says that it acted. For a change that required a second administrator, the
        /// `change-held` event has the person.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        on_behalf_of: Option<Person>,
    },
    /// A configuration document was transferred to another source. A `document-changed` event can follow.
    DocumentTransferred {
        /// The kind of the document.
        document: DocumentKind,
        /// The id of the document.
        id: String,
        /// The former source.
        from: Source,
        /// The new source.
        to: Source,
    },
    /// Installation audit log: a configuration change is waiting for a second administrator.
    ChangeHeld {
        /// The change.
        change: ChangeId,
        /// The documents that it changes.
        documents: Vec<ChangedDocument>,
        /// The controls that the change relaxes: the first 300 effects.
        effects: Vec<Effect>,
        /// The person for whom a pipeline says that it acted.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        on_behalf_of: Option<Person>,
    },
    /// Installation audit log: a configuration change was accepted and takes effect.
    ChangeAccepted {
        /// The change.
        change: ChangeId,
        /// Whether the change took effect after a day without acceptance, because there is no second administrator.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        #[schemars(extend("const" = true))]
        alone: bool,
    },
    /// Installation audit log: a configuration change was dropped without taking effect.
    ChangeDropped {
        /// The change.
        change: ChangeId,
        /// The reason in words.
        reason: String,
    },
    /// Workspace audit log: auto-approval was enabled for the workspace. The previous event contains the change.
    AutomaticApprovalSwitchedOn {
        /// The etag of the workspace settings that enable it.
        after: String,
    },
    /// Workspace audit log: the drift check failed. Recorded once for each reason.
    DriftNotSeen {
        /// The run that failed.
        run: RunId,
        /// The reason.
        reason: FailureReason,
    },
    /// A request of an unauthorized caller was refused.
    StrangerRefused {
        /// The IAM identity of the request, as far as it is known.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        identity: Option<String>,
        /// The request, shortened and without its content.
        asked: String,
        /// The stable code of the error.
        #[schemars(with = "schema::RefusalCode")]
        reason: String,
    },
    /// Further requests from unauthorized callers were counted instead of recorded, so that they do not flood the audit
    /// log.
    StrangersLeftOut {
        /// The time of the first such request.
        since: Timestamp,
        /// A lower bound for the number of such requests.
        at_least: u64,
    },
}

/// A configuration document that a change affects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.changed_document")]
pub struct ChangedDocument {
    /// The kind.
    pub kind: DocumentKind,
    /// The id.
    pub id: String,
}

/// The result of the guardrails when a run ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum PolicyChecksStatus {
    /// The run was eligible for automatic approval.
    Eligible,
    /// The run was not eligible.
    Ineligible,
    /// The run ended before the guardrails evaluated it.
    NotEvaluated,
}
