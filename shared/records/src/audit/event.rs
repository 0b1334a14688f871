//! One audit event: the actor, the time, and what happened.

use plangate_base::digest::Digest;
use plangate_base::ids::{ChangeId, Person, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_base::purpose::Purpose;
use plangate_base::schema;
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::types::{Counts, Kind};
use plangate_guardrails::record::{GuardrailRecord, RequiredApproval};
use plangate_plan::provider_target::ProviderTarget;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::audit::chain::{Chain, ChainHead};
use crate::config::DocumentKind;
use crate::config::effect::Effect;
use crate::config::source::Source;
use crate::failure::FailureReason;
use crate::protocol::order::Roles;
use crate::protocol::receipt::PhaseFailure;
use crate::review::ReviewRecord;
use crate::run::approvers::MissingApproval;
use crate::run::lifecycle::Status;
use crate::run::provenance::PullRequestSource;
use crate::run::state_tracker::ObservedState;
use crate::run::{Actor, ApplyRecord, DecisionRecord, FailedPlan, Origin, PlanRecord, Proposer, Surface};
use crate::state::StateIdentity;

/// The maximum size of an event, in bytes.
pub const EVENT_LIMIT: usize = 256 * 1024;

schema_tag!(pub EventSchema = "plangate.audit-event.v1");

/// An event in a chain of digests. It is canonical JSON of at most 262144 bytes. Releases add types of `what`.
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

/// The kinds of events. "Ledger" means the chain of a workspace; the other events are in the chain of a run, unless
/// their comment names another chain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "audit-event.v1.what")]
pub enum EventKind {
    /// A run was proposed.
    RunProposed {
        /// Whether the run may be applied.
        kind: Kind,
        /// The digest of the configuration bundle.
        bundle: Digest,
        /// The proposer.
        proposer: Proposer,
        /// The origin.
        origin: Origin,
        /// Why the run was proposed, if the proposal says so.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        purpose: Option<Box<Purpose>>,
        /// The run from which this one was derived.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        derived_from: Option<RunId>,
        /// The pull request that has proposed the run, as its forge described it.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        pull_request: Option<Box<PullRequestSource>>,
        /// The reason, if the run is urgent.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        urgent: Option<plangate_base::purpose::Message>,
        /// The run that this one renews. The actor has renewed it, and `proposer` is that of the first run.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        renews: Option<RunId>,
    },
    /// The run waits, because another run holds the workspace's lock or because of a freeze.
    RunQueued {
        /// The position in the queue.
        place: u64,
    },
    /// The run was admitted.
    RunAdmitted {
        /// The fence of the lock that the run now holds; 0 if it needs no lock.
        fence: u64,
    },
    /// The work order of the plan was written.
    PlanOrdered {
        /// The digest of the order's bytes.
        order: Digest,
        /// The etag of the workspace's configuration, which is used for both phases.
        workspace_etag: String,
        /// The roles of the workspace.
        roles: Roles,
    },
    /// The receipt of the plan was accepted.
    PlanReceived {
        /// The content of the receipt.
        plan: Box<PlanRecord>,
    },
    /// The plan document was projected.
    PlanProjected {
        /// The digest of the projection.
        projection: Digest,
        /// The size of the projection in bytes.
        bytes: u64,
        /// The number of changes.
        counts: Counts,
        /// The digest of the same projection in format 1, if that is another one.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        format_1: Option<Digest>,
    },
    /// It was determined where the AWS providers of the plan act.
    ProvidersRecorded {
        /// Their accounts, roles and regions.
        providers: Vec<ProviderTarget>,
    },
    /// The guardrails evaluated the plan.
    GuardrailsEvaluated {
        /// The result.
        outcome: GuardrailRecord,
        /// Who must approve, if the policy asks for more than one person or for a group.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        approvals: Vec<RequiredApproval>,
    },
    /// The reviewer was asked.
    Reviewed {
        /// The result.
        review: ReviewRecord,
    },
    /// The run now waits for a person's decision.
    ApprovalRequested {
        /// The digest of the projection to approve or reject.
        projection: Digest,
        /// The time at which the plan expires.
        expires_at: Timestamp,
    },
    /// A person approved the run, and the policy asks for further people.
    Agreed {
        /// The approval.
        decision: DecisionRecord,
        /// The people who were missing after it.
        missing: Vec<MissingApproval>,
    },
    /// The run was approved or rejected.
    Decided {
        /// The decision.
        decision: DecisionRecord,
    },
    /// A decision was late or refused, and changed nothing (`R46`).
    DecisionWithoutEffect {
        /// The decision.
        decision: DecisionRecord,
        /// The stable code of the reason.
        #[schemars(with = "schema::RefusalCode")]
        reason: String,
    },
    /// The work order of the apply was written.
    ApplyOrdered {
        /// The digest of the order's bytes.
        order: Digest,
        /// The digest of the plan artifact.
        artifact: Digest,
        /// The digest of the approved projection.
        projection: Digest,
    },
    /// The apply ended.
    ApplyReceived {
        /// The result.
        apply: Box<ApplyRecord>,
    },
    /// A notification about the run failed. The run continues, and other surfaces still accept a decision.
    NotificationFailed {
        /// The surface.
        surface: Surface,
        /// The stable code of the problem.
        problem: String,
    },
    /// A person canceled the run while its plan was being made, or asked to interrupt its apply. The run ends when its task has stopped.
    CancelRequested {
        /// The reason.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        note: Option<String>,
    },
    /// A person added a note to the run, possibly after its end (`R6`). The record and its events do not change.
    RunAnnotated {
        /// The note: one line.
        #[schemars(with = "schema::Words")]
        note: String,
        /// The number of the event that the note corrects, if it corrects one.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        #[schemars(range(min = 1))]
        corrects: Option<u64>,
    },
    /// An administrator deleted the configuration bundle of the run, after its end (`R21`). The record keeps the digest.
    BundlePurged {
        /// The digest of the bundle.
        bundle: Digest,
        /// The reason.
        #[schemars(with = "schema::Words")]
        reason: String,
    },
    /// The run ended (`R52`).
    RunEnded {
        /// The final status.
        status: Status,
        /// The reason of a failure.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        failure: Option<PhaseFailure>,
        /// The result of the guardrails.
        guardrails: GuardrailStatus,
        /// The reason of a cancellation, in the person's words.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        note: Option<String>,
        /// The plan phase, if it failed and has a valid receipt (`R5`).
        #[serde(skip_serializing_if = "Option::is_none", default)]
        failed_plan: Option<Box<FailedPlan>>,
    },
    /// Ledger: a run was proposed.
    RunOpened {
        /// The run.
        run: RunId,
        /// Whether its plan targets or excludes addresses, and so reads only a part of the infrastructure.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        #[schemars(extend("const" = true))]
        partial: bool,
    },
    /// Ledger: a run ended. The event anchors the chain of the run.
    RunClosed {
        /// The run.
        run: RunId,
        /// The final status.
        status: Status,
        /// The last event of the run's chain.
        chain: ChainHead,
    },
    /// Ledger: the workspace was quarantined, because the result of an apply is unknown.
    LockQuarantined {
        /// The run.
        run: RunId,
        /// The failure.
        reason: FailureReason,
    },
    /// Ledger: a person checked the managed infrastructure and lifted the quarantine.
    LockAcknowledged {
        /// The person's note.
        #[schemars(with = "schema::Words")]
        note: String,
        /// The plan-only run that has read the state since then.
        run: RunId,
        /// The identity of that state. Later changes are reported again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        state: Option<StateIdentity>,
    },
    /// Ledger: a person brings a state into the workspace that another tool has managed until now. The next plan compares the
    /// state in the bucket with this one.
    StateAdopted {
        /// The lineage that the engine gave the state.
        lineage: String,
        /// Its serial number.
        serial: u64,
        /// The digest of its bytes.
        digest: Digest,
    },
    /// Ledger: a run removed the lock of the state. It has not read the infrastructure.
    StateUnlocked {
        /// The run.
        run: RunId,
        /// The id of the lock.
        lock: String,
    },
    /// Ledger: the workspace is no longer reserved for a pull request that was applied before its merge.
    ReservationEnded {
        /// The pull request.
        pull_request: PullRequestId,
        /// Whether it was merged. Otherwise the actor has unlocked the workspace.
        merged: bool,
    },
    /// Ledger: an approver has dismissed a stop, or the target branch no longer has its change. A stop that ends by an approved apply has no
    /// event: that run has the finding.
    StopEnded {
        /// The run that names the stop.
        run: RunId,
        /// Why.
        note: String,
    },
    /// Ledger: a plan read another state than the last recorded one, and no apply of plangate wrote it (`R56`).
    ChangedOutsideGate {
        /// The run whose plan read the state.
        run: RunId,
        /// The last recorded state, and when a run last read it.
        before: ObservedState,
        /// The state that the plan read.
        after: ObservedState,
    },
    /// Ledger: the drift check found new or different changes (`R55`).
    DriftFound {
        /// The run that found them.
        run: RunId,
        /// The digest of its projection, which identifies the finding.
        projection: Digest,
        /// The number of changes.
        counts: Counts,
        /// The previous finding, if there was one.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        previous: Option<Digest>,
    },
    /// Ledger: the drift check found no changes any more.
    DriftGone {
        /// The run that found this.
        run: RunId,
        /// The previous finding.
        previous: Digest,
    },
    /// Ledger, or the control plane's chain: the workspace or the whole control plane was frozen. Until the freeze is
    /// lifted, no run is admitted, approved or started.
    Frozen {
        /// The reason.
        #[schemars(with = "schema::Words")]
        reason: String,
    },
    /// Ledger, or the control plane's chain: the freeze was lifted.
    FreezeLifted {
        /// The reason.
        #[schemars(with = "schema::Words")]
        reason: String,
    },
    /// A configuration document was created or changed.
    DocumentChanged {
        /// The kind of the document.
        document: DocumentKind,
        /// Its id.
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
        /// The person behind a pipeline, by its claim. For a change that waited, `change-held` has the person.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        on_behalf_of: Option<Person>,
    },
    /// A configuration document was deleted.
    DocumentDeleted {
        /// The kind of the document.
        document: DocumentKind,
        /// Its id.
        id: String,
        /// Its last etag.
        before: String,
        /// Its last spec.
        spec_before: serde_json::Value,
        /// Its last namespace. Record formats before 3 have none.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        namespace_before: Option<String>,
        /// The person behind a pipeline, by its claim. For a change that waited, `change-held` has the person.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        on_behalf_of: Option<Person>,
    },
    /// A configuration document got another source. An event about its change can follow.
    DocumentTransferred {
        /// The kind of the document.
        document: DocumentKind,
        /// Its id.
        id: String,
        /// The former source.
        from: Source,
        /// The new source.
        to: Source,
    },
    /// The control plane's chain: a change of the configuration waits for a second person.
    ChangeHeld {
        /// The change.
        change: ChangeId,
        /// The documents that it changes.
        documents: Vec<ChangedDocument>,
        /// What it makes possible: the first 300.
        effects: Vec<Effect>,
        /// The person behind a pipeline, by its claim.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        on_behalf_of: Option<Person>,
    },
    /// The control plane's chain: a change of the configuration was accepted, and takes effect.
    ChangeAccepted {
        /// The change.
        change: ChangeId,
        /// Whether nobody but its author could accept it, so it took effect after a day.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        #[schemars(extend("const" = true))]
        alone: bool,
    },
    /// The control plane's chain: a change of the configuration ended without effect.
    ChangeDropped {
        /// The change.
        change: ChangeId,
        /// The reason in words.
        reason: String,
    },
    /// Ledger: automatic approval was enabled for the workspace (`R34`). The previous event contains the change.
    AutomaticApprovalSwitchedOn {
        /// The etag of the workspace document that enables it.
        after: String,
    },
    /// Ledger: the drift check failed. Recorded once for each reason.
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
        /// The stable code of the refusal.
        #[schemars(with = "schema::RefusalCode")]
        reason: String,
    },
    /// Further refusals were counted instead of recorded, so that they do not flood the chain.
    StrangersLeftOut {
        /// The time of the first one.
        since: Timestamp,
        /// The minimum number of them.
        at_least: u64,
    },
}

/// The name of a configuration document that a change concerns.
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
pub enum GuardrailStatus {
    /// The run was eligible for automatic approval.
    Eligible,
    /// The run was not eligible.
    Ineligible,
    /// The run ended before the guardrails evaluated it.
    NotEvaluated,
}
