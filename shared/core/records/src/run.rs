//! The record of a run: the proposer, the exact versions and identities, the decision and the result (`R5`, `R52`).

pub mod apply_warnings;
pub mod approval_digest;
pub mod approval_rights;
pub mod approvers;
pub mod batch;
pub mod change_counts;
pub mod configuration_notes;
pub mod confirmation;
mod decision;
pub mod drift;
pub mod engine_log;
mod engine_notice;
pub mod freeze;
pub mod instance_keys;
mod kept_backend;
pub mod lifecycle;
mod lineage;
pub mod lock;
mod merged_plan;
pub mod merges;
pub mod on_merge;
pub mod provenance;
pub mod recall;
mod recalled_apply;
pub mod rollback;
pub mod shadow_review;
pub mod state_lock;
pub mod state_tracker;
pub mod upstream_comparison;
pub mod wording;

use plangate_base::digest::Digest;
use plangate_base::display::list_some;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::outputs::{Offer, OutputsRead, Readers};
use plangate_base::purpose::Purpose;
use plangate_base::schema;
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, LockFile, Phase, PlanExit, PlanOptions, RedactedPlanRecord, StoredObject};
use plangate_findings::{
    ChangeVerdicts, FindingRecord, ForbidMatch, PolicyChecksRecord, RequiredApproval, SeverityCounts,
};
use plangate_plan::provider_target::{ProviderTarget, account_of, common_account};
use plangate_plan::setup::{CheckoutPaths, EngineWarnings, ProviderVersion, RepositoryFiles};
use plangate_plan::source_lines::SourceLines;
use plangate_secrets::RedactionNote;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::automated_review::ReviewRecord;
use crate::automated_review::warning::ModelWarning;
use crate::failure::FailureReason;
use crate::protocol::approvers::ApproversSummary;
use crate::protocol::receipt::{Isolation, OutsideWrite, PhaseFailure, StateLockEvidence};
use crate::run::apply_warnings::ApplyWarnings;
use crate::run::configuration_notes::ConfigurationNotes;
pub use crate::run::decision::{Actor, Agreement, Choice, DecisionRecord, Surface};
use crate::run::drift::{DriftStatus, OutsideEdits};
use crate::run::lifecycle::{Status, TransitionError};
use crate::run::on_merge::OnMerge;
pub use crate::run::provenance::EarlierRun;
use crate::run::provenance::Provenance;
use crate::run::recall::Recalls;
use crate::run::state_tracker::{ExternalChange, ObservedState, StateComparison};
use crate::settings::history::RecordedSpec;
use crate::settings::reviewer::ReviewerBinding;
use crate::settings::workspace::Engine;
use crate::state::{StateIdentity, UnsavedState};

/// What proposed a run: a person, a CI pipeline, the drift schedule, or the search for a variant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "common.v1.origin")]
pub enum Origin {
    /// A person at a terminal.
    #[default]
    Person,
    /// A pipeline.
    Ci,
    /// The drift schedule.
    Drift,
    /// The search for a variant of another run (see [`plangate_policy::reassembly`]).
    Reassembly,
}

/// The proposer of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.proposer")]
pub struct Proposer {
    /// The person or bot that proposed the run.
    pub person: Person,
    /// The IAM identity of the request, or `NUMBER@HOST` for a GitHub or GitLab account.
    pub arn: String,
    /// The person on whose behalf a bot proposed the run. This is the bot's claim, not a verified identity.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub on_behalf_of: Option<Person>,
    /// Whether one of the people behind the run has no principal: the person in `on_behalf_of`, or otherwise the person
    /// who wrote or merged the pull request, or asked a bot to write it. plangate then cannot tell whether the approver is that person.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[schemars(extend("const" = true))]
    pub unknown_person: bool,
    /// Who else counts as a proposer: people who opened, wrote, pushed or merged the change, and the proposers of a repeated run.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(min = 1))]
    pub changed_by: Vec<Person>,
}

/// The name of the proposer, and the people behind a bot or a pull request.
impl std::fmt::Display for Proposer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.person.as_str())?;
        if let Some(person) = &self.on_behalf_of {
            write!(f, " for {person} (claimed)")?;
        }
        let others: Vec<&str> =
            self.changed_by.iter().filter(|person| **person != self.person).map(Person::as_str).collect();
        if !others.is_empty() {
            write!(f, ", with a change by {}", others.join(" and "))?;
        }
        if self.has_unknown_author() {
            f.write_str(", with a change that anyone may be behind (an unknown account, or a bot that writes on request), so two people must approve")?;
        } else if self.unknown_person {
            f.write_str(", who is unknown to plangate (no principal), so the approver may be the same person")?;
        }
        Ok(())
    }
}

/// Who proposed a run, as lists say it. plangate has not verified a name that a bot gave.
pub fn listed_proposer(person: &Person, on_behalf_of: Option<&Person>) -> String {
    on_behalf_of.map_or_else(|| person.to_string(), |claimed| format!("{claimed} (claimed)"))
}

impl Proposer {
    /// See [`listed_proposer`].
    pub fn listed(&self) -> String {
        listed_proposer(&self.person, self.on_behalf_of.as_ref())
    }

    /// Whether the author of the pull request, or who merged it, has no principal. Whoever asked a bot to write it is unknown too.
    pub const fn has_unknown_author(&self) -> bool {
        self.unknown_person && self.on_behalf_of.is_none()
    }

    /// Whether `person` proposed the run, alone or by a bot, or made the change that it applies.
    pub fn includes(&self, person: &Person) -> bool {
        self.person == *person || self.on_behalf_of.as_ref() == Some(person) || self.changed_by.contains(person)
    }

    /// All for whom [`Self::includes`] is true.
    pub fn people(&self) -> impl Iterator<Item = &Person> {
        [&self.person].into_iter().chain(&self.on_behalf_of).chain(&self.changed_by)
    }

    /// The part of `person` in the proposal, for messages. [`Self::includes`] must be true.
    fn part_of(&self, person: &Person) -> &'static str {
        if self.person == *person || self.on_behalf_of.as_ref() == Some(person) {
            "proposed this run"
        } else {
            "wrote, merged or first proposed the change that this run applies"
        }
    }

    /// Adds the people behind a run that this one repeats.
    pub fn inherit(&mut self, first: &Self) {
        let new: Vec<Person> = first.people().filter(|person| !self.includes(person)).cloned().collect();
        self.changed_by.extend(new);
        if first.has_unknown_author() {
            // Beside `on_behalf_of`, the mark would not ask for two people.
            self.changed_by.extend(self.on_behalf_of.take());
            self.unknown_person = true;
        }
        self.changed_by.sort();
        self.changed_by.dedup();
    }

    /// The proposer of the check before an apply.
    pub fn apply_check() -> Self {
        Self { arn: "gate:pull-requests".to_owned(), ..Self::drift() }
    }

    /// The drift schedule (`R55`). This `arn` is not the identity of any caller.
    pub fn drift() -> Self {
        Self {
            person: Person::gate(),
            arn: "gate:drift".to_owned(),
            on_behalf_of: None,
            unknown_person: false,
            changed_by: Vec::new(),
        }
    }
}

/// The workspace settings at the time the plan started. The plan and the apply both use them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.pinned")]
pub struct PinnedWorkspace {
    /// The etag of the workspace settings.
    pub etag: String,
    /// The workspace settings.
    pub spec: RecordedSpec,
    /// The digest of the policy, which is also the key under which the policy is stored.
    pub policy: Digest,
}

/// The result of the plan phase, from its receipt.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.plan")]
pub struct PlanRecord {
    /// The digest of the receipt's bytes.
    pub receipt: Digest,
    /// The identity of the runner.
    pub caller: String,
    /// The identity that OpenTofu or Terraform used in the target account, if that is another account.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub estate_caller: Option<String>,
    /// The OpenTofu or Terraform version that ran.
    pub engine: Engine,
    /// The dependency lock file.
    pub lock_file: LockFile,
    /// The exit code of OpenTofu or Terraform.
    pub exit_code: PlanExit,
    /// The plan file.
    pub artifact: StoredObject,
    /// The plan JSON.
    pub document: StoredObject,
    /// The `format_version` of the plan JSON.
    pub plan_format: String,
    /// The identity of the state that the plan read.
    pub state: StateIdentity,
    /// What the runner observed about the state lock.
    pub state_lock: StateLockEvidence,
    /// Whether OpenTofu or Terraform ran as a different user from the runner.
    pub isolation: Isolation,
    /// The log, if the runner stored it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub log: Option<StoredObject>,
    /// The people who can sign approvals of the run, if its workspace requires signed approvals.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub approvers: Option<ApproversSummary>,
    /// The outputs of other workspaces that the plan has read. The apply fails if they have changed.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub reads: Vec<OutputsRead>,
    /// The time at which the receipt was accepted.
    pub received_at: Timestamp,
    /// The time at which the plan expires.
    pub expires_at: Timestamp,
    /// The type of the data source whose short-lived token makes the plan expire earlier than the workspace settings
    /// would.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub expires_with: Option<String>,
    /// Whether the plan was made without a refresh. It then only forgets resources whose refresh fails.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub refresh_skipped: bool,
    /// The number of resources in the state that was planned against, without data sources.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state_resources: Option<u64>,
}

/// What is known of a plan phase that failed, from its receipt.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.failed_plan")]
pub struct FailedPlan {
    /// The digest of the receipt's bytes.
    pub receipt: Digest,
    /// The identity of the runner.
    pub caller: String,
    /// The identity that OpenTofu or Terraform used in the target account, if that is another account and the role was
    /// assumed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub estate_caller: Option<String>,
    /// The dependency lock file, if the runner had read it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub lock_file: Option<LockFile>,
    /// The log, if the runner stored it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub log: Option<StoredObject>,
}

/// The apply phase, from its order to its result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.apply")]
pub struct ApplyRecord {
    /// The digest of the work order's bytes.
    pub order: Digest,
    /// The time at which the work order was written, or at which a recalled apply was resumed.
    pub ordered_at: Timestamp,
    /// The identity of the runner.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub caller: Option<String>,
    /// The identity that OpenTofu or Terraform used in the target account, if that is another account.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub estate_caller: Option<String>,
    /// The exit code of OpenTofu or Terraform.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub exit_code: Option<i32>,
    /// The state before the apply.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state_before: Option<StateIdentity>,
    /// The state after the apply.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state_after: Option<StateIdentity>,
    /// The stored copy of a state that OpenTofu or Terraform could not save.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub errored_state: Option<StoredObject>,
    /// What the runner has found out about other writers of the state.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outside_write: Option<Box<OutsideWrite>>,
    /// What the runner observed about the state lock.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state_lock: Option<StateLockEvidence>,
    /// The log, if the runner stored it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub log: Option<StoredObject>,
    /// The request to interrupt the apply, with its author and reason. The apply may have ended before the request reached it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub interruption: Option<CancelRecord>,
}

impl ApplyRecord {
    /// Whether [`Self::errored_state`] is only a part of the state, which must never replace it. An engine that cannot save the
    /// state keeps all of it and ends with exit code 1. OpenTofu 1.13 also keeps what it has when it crashes.
    pub fn errored_state_is_partial(&self) -> bool {
        self.errored_state.is_some() && self.exit_code != Some(1)
    }
}

schema_tag!(pub RunSchema = "plangate.run.v1");

/// A run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.fields", !deny_unknown_fields)]
pub struct Run {
    /// Always `plangate.run.v1`.
    pub schema: RunSchema,
    /// The run's id, which is also the name of its Step Functions execution.
    pub id: RunId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// Whether the run can be applied.
    pub kind: Kind,
    /// Present if the run plans an open pull request, so that only its merge can apply it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub on_merge: Option<Box<OnMerge>>,
    /// The status.
    pub status: Status,
    /// The proposer.
    pub proposer: Proposer,
    /// Who asked for a drift check. Its proposer is plangate, so that person gains and loses no permission by it. Absent for a scheduled
    /// check, and before record format 9.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub started_by: Option<Person>,
    /// What proposed the run.
    pub origin: Origin,
    /// The run from which this one was derived.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub derived_from: Option<RunId>,
    /// The options of the plan.
    #[serde(skip_serializing_if = "PlanOptions::is_default", default)]
    pub options: PlanOptions,
    /// Why the run was proposed, if the proposal says so.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub purpose: Option<Box<Purpose>>,
    /// Where the run comes from, if that is a pull request or another run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub provenance: Option<Box<Provenance>>,
    /// The runs that have to succeed before this one is planned.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub after: Vec<EarlierRun>,
    /// The time of the proposal. For a run with `on_merge`, the merge proposes it a second time.
    pub proposed_at: Timestamp,
    /// The time of the last change to this record.
    pub updated_at: Timestamp,
    /// The configuration bundle.
    pub bundle: StoredObject,
    /// The fencing token of the workspace lock. It is 0 until the run takes the lock, and always for a plan-only run.
    pub fence: u64,
    /// The position in the queue, while the run waits.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub queued_as: Option<u64>,
    /// The response from ECS, while the run is waiting for Fargate capacity.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub waits_for_capacity: Option<String>,
    /// The workspace settings at the time the plan started.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pinned: Option<PinnedWorkspace>,
    /// The outputs that were available from the workspaces under `reads` when the plan started.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub sources: Vec<Offer>,
    /// The digest of the plan's work order.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub plan_order: Option<Digest>,
    /// The time at which the plan's work order was written.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub plan_ordered_at: Option<Timestamp>,
    /// The revision of the recorded state (`moves` in known.v1.json) when the plan's work order was written.
    #[serde(rename = "known_moves", skip_serializing_if = "Option::is_none", default)]
    pub state_revision: Option<u64>,
    /// The recorded state at that time, with which the plan's state is compared.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub recorded_state: Option<Box<StateIdentity>>,
    /// The unsaved state that the plan looks for.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unsaved_state: Option<Box<UnsavedState>>,
    /// The plan.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub plan: Option<PlanRecord>,
    /// The result of comparing the plan's state with the last recorded state.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub compared: Option<StateComparison>,
    /// The redacted plan.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub projection: Option<RedactedPlanRecord>,
    /// The accounts, roles and regions of the plan's AWS providers.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub providers: Vec<ProviderTarget>,
    /// The versions of all providers.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub provider_versions: Vec<ProviderVersion>,
    /// The working directory paths that the workspace uses once the run is applied. If absent, it uses the paths of
    /// release 0.2.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub paths: Option<CheckoutPaths>,
    /// The warnings of the plan, if it has any.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub engine_warnings: Option<EngineWarnings>,
    /// What could interrupt the apply, besides the findings. Absent before record format 6.
    #[serde(skip_serializing_if = "ApplyWarnings::is_empty", default)]
    pub apply_warnings: Box<ApplyWarnings>,
    /// A language model's guess at what will fail, if the workspace has a `warning_model`. It decides nothing, and its absence
    /// says nothing.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub model_warning: Option<Box<ModelWarning>>,
    /// What the files of the configuration tell besides the plan. Absent before record format 8.
    #[serde(skip_serializing_if = "ConfigurationNotes::is_empty", default)]
    pub configuration_notes: Box<ConfigurationNotes>,
    /// Where the resources of the findings are written. Absent before record format 6.
    #[serde(skip_serializing_if = "SourceLines::is_empty", default)]
    pub source_lines: SourceLines,
    /// The workspaces that read outputs which the apply may change.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub readers: Option<Readers>,
    /// The result of the policy checks.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub guardrails: Option<PolicyChecksRecord>,
    /// How many of the findings were added while the run was awaiting approval. They come first. To approve such a
    /// run, send its approval digest. See docs/guides/approving.md#late-findings.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub late_findings: Option<u64>,
    /// The number of findings of each severity. Absent without findings, before record format 5, and for a redacted
    /// plan over 16 MiB.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub severities: Option<SeverityCounts>,
    /// Which changes are routine, and which were not checked. Absent before record format 6, and for a redacted plan over
    /// 16 MiB. See docs/guides/findings.md#three-verdicts.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub verdicts: Option<ChangeVerdicts>,
    /// The number of replacements that keep the old object (`destroy = false`), if any. `counts` leaves them out.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub kept_replacements: Option<u64>,
    /// Whether the bundle has the repository's tracked files. Present only if the configuration can read them.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub repository_files: Option<RepositoryFiles>,
    /// The result of the automated review.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub review: Option<ReviewRecord>,
    /// Who must approve, if the policy requires several people or a specific group.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub required_approvals: Vec<RequiredApproval>,
    /// The approvals that came before the deciding one, if several are required.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub agreements: Vec<Agreement>,
    /// The decision.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub decision: Option<DecisionRecord>,
    /// Why changed values are redacted, for the first ten of them.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub redactions: Vec<RedactionNote>,
    /// The newest plan-only run that has to show the same changes before the apply. Absent before release 0.9.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub recheck: Option<RunId>,
    /// Whether this run's apply can be interrupted.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub interruptible: bool,
    /// Present if the apply was ordered and then recalled, because the run had to wait or was stopped before it began.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub recalls: Option<Box<Recalls>>,
    /// The apply.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub apply: Option<ApplyRecord>,
    /// What the refresh of the plan has found changed outside plangate.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outside_edits: Option<Box<OutsideEdits>>,
    /// The result of the drift check, if the run is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub drift: Option<DriftStatus>,
    /// The reason for a failure.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failure: Option<PhaseFailure>,
    /// The plan phase, if it failed and has a valid receipt.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_plan: Option<Box<FailedPlan>>,
    /// Who canceled the run, and why. If the plan was running, this is set before the run finishes.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cancel: Option<CancelRecord>,
    /// The run that has planned this one again, because its plan had expired or was outdated.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub renewed_as: Option<RunId>,
    /// The time at which the run ended.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ended_at: Option<Timestamp>,
}

/// A request to cancel a run, or to interrupt its apply.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.cancel")]
pub struct CancelRecord {
    /// The person.
    pub by: Actor,
    /// The reason.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 1000))]
    pub reason: Option<String>,
    /// The time.
    pub at: Timestamp,
    /// Whether the request is a rejection that came after the run's approval.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[schemars(extend("const" = true))]
    pub rejects: bool,
}

impl CancelRecord {
    /// A request that is no rejection.
    pub const fn new(by: Actor, reason: Option<String>, at: Timestamp) -> Self {
        Self { by, reason, at, rejects: false }
    }
}

/// The deletion of an uploaded configuration because it contained a secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.purge")]
pub struct PurgeRecord {
    /// The run that the request specified, whose audit log has the event. Other runs can share the same upload.
    pub run: RunId,
    /// The administrator.
    pub by: Actor,
    /// The reason.
    #[schemars(with = "schema::Words")]
    pub reason: String,
    /// The time.
    pub at: Timestamp,
    /// The redacted plans, summaries and logs are deleted too, for the runs of this bundle that had finished by this time.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub shown_until: Option<Timestamp>,
}

impl PurgeRecord {
    /// Whether the redacted plan, the summary and the logs of `run`, which has the purged bundle, are deleted.
    pub fn has_purged_shown(&self, run: &Run) -> bool {
        run.ended_at.zip(self.shown_until).is_some_and(|(ended, until)| ended <= until)
    }
}

impl Run {
    /// Changes the status to `to`, if [`lifecycle`] allows this transition.
    ///
    /// # Errors
    /// The transition is not allowed. The run is unchanged.
    pub fn step(&mut self, to: Status, now: Timestamp) -> Result<(), TransitionError> {
        match &self.on_merge {
            Some(_) => lifecycle::check_on_merge(!self.awaits_merge(), self.status, to)?,
            None => lifecycle::check(self.kind, self.status, to)?,
        }
        self.status = to;
        self.waits_for_capacity = None;
        self.updated_at = now;
        if to.is_terminal() {
            self.ended_at = Some(now);
        }
        Ok(())
    }

    /// Whether the run is a drift check that plangate proposed, on schedule or on request (`R55`).
    pub fn looks_for_drift(&self) -> bool {
        self.origin == Origin::Drift && self.proposer == Proposer::drift()
    }

    /// Who has ended the run with a rejection, before or after its approval.
    pub fn rejected_by(&self) -> Option<&Actor> {
        self.rejection().map(|(by, _)| by)
    }

    /// The same with the reason, which is only for those who may read the run.
    pub fn rejection(&self) -> Option<(&Actor, Option<&str>)> {
        match self.status {
            Status::Rejected => self.decision.as_ref().map(|decision| (&decision.by, decision.reason.as_deref())),
            _ => self.cancel.as_ref().filter(|one| one.rejects).map(|cancel| (&cancel.by, cancel.reason.as_deref())),
        }
    }

    /// The request to interrupt the apply, if a person has made one.
    pub fn interruption(&self) -> Option<&CancelRecord> {
        self.apply.as_ref()?.interruption.as_ref()
    }

    /// The state that OpenTofu or Terraform has left, if it was started. A runner that refuses after its claim reports a state too.
    pub fn applied_state(&self) -> Option<&StateIdentity> {
        let reason = self.failure.as_ref().map(|failure| failure.reason);
        let was_refused = matches!(reason, Some(FailureReason::ApprovalRevoked | FailureReason::ApplyNotStarted));
        if was_refused { None } else { self.apply.as_ref()?.state_after.as_ref() }
    }

    /// The name of the workspace, or its id while the run has not begun.
    pub fn workspace_name(&self) -> &str {
        self.pinned.as_ref().map_or(self.workspace.as_str(), |pinned| pinned.spec.name.as_str())
    }

    /// The account that the workspace's own roles act in, once the run has a plan.
    pub fn account(&self) -> Option<&str> {
        let plan = self.plan.as_ref()?;
        account_of(plan.estate_caller.as_ref().unwrap_or(&plan.caller))
    }

    /// The account against which findings grade access.
    pub fn own_account(&self) -> &str {
        common_account(&self.providers, self.account())
    }

    /// The outputs of other workspaces that the plan has read.
    pub fn reads(&self) -> &[OutputsRead] {
        self.plan.as_ref().map_or(&[], |plan| &plan.reads)
    }

    /// Whether the plan has read outputs of `source` that have another digest.
    pub fn has_read_other(&self, source: &WorkspaceId, digest: Digest) -> bool {
        self.reads().iter().any(|read| read.workspace == *source && read.outputs.digest != digest)
    }

    /// Whether it is a preview that could not be planned, because outputs of another workspace are missing.
    pub fn lacks_outputs(&self) -> bool {
        let is_missing = |failure: &PhaseFailure| failure.reason == FailureReason::OutputsUnavailable;
        self.is_preview() && self.failure.as_ref().is_some_and(is_missing)
    }

    /// The runs that this one comes after, as long as it has not begun.
    pub fn awaited(&self) -> &[EarlierRun] {
        if self.status == Status::Proposed { &self.after } else { &[] }
    }

    /// The workspaces of the runs that this one comes after, in words.
    pub fn earlier_names(&self) -> String {
        const NAMED: usize = 5;
        list_some(self.after.iter().map(|earlier| format!("`{}`", earlier.name)), NAMED)
    }

    /// Whether the infrastructure matched the configuration when the run ended.
    pub const fn has_succeeded(&self) -> bool {
        matches!(self.status, Status::Applied | Status::NoChanges) && !self.options.is_partial()
    }

    /// Whether the run has succeeded, and was neither a refresh nor the end of everything.
    pub const fn has_delivered(&self) -> bool {
        self.has_succeeded() && self.options.applies_configuration()
    }

    /// Whether the run was applied, and its plan was not partial.
    pub fn was_fully_applied(&self) -> bool {
        self.status == Status::Applied && !self.options.is_partial()
    }

    /// Whether its plan was made without a refresh. Such a run says nothing about the infrastructure.
    pub fn has_skipped_refresh(&self) -> bool {
        self.plan.as_ref().is_some_and(|plan| plan.refresh_skipped)
    }

    /// The recorded findings of the guardrails.
    pub fn findings(&self) -> &[FindingRecord] {
        self.guardrails.as_ref().map_or(&[], |outcome| &outcome.findings)
    }

    /// The number of all findings. It grows if one arises while the run waits for approval.
    pub fn findings_total(&self) -> u64 {
        self.guardrails.as_ref().map_or(0, |outcome| outcome.findings_total)
    }

    /// Returns the entry of the policy's `forbid` because of which the plan cannot be applied.
    pub fn forbidden_by(&self) -> Option<&ForbidMatch> {
        self.guardrails.as_ref()?.forbidden_by()
    }

    /// How many findings were counted and not recorded, because there were too many.
    pub fn unrecorded_findings(&self) -> u64 {
        let outcome = self.guardrails.as_ref();
        outcome.map_or(0, |outcome| outcome.findings_total.saturating_sub(outcome.findings.len() as u64))
    }

    /// The change outside plangate that the run's plan detected.
    pub fn external_change(&self) -> Option<&ExternalChange> {
        match &self.compared {
            Some(StateComparison::ChangedOutside { change }) => Some(change),
            _ => None,
        }
    }

    /// The new outside changes that need a message of their own. The message about new drift shows those of its check.
    pub fn edits_to_announce(&self) -> Option<&OutsideEdits> {
        let may_be_shown = !self.status.is_terminal() || matches!(self.drift, Some(DriftStatus::Found { .. }));
        self.outside_edits.as_deref().filter(|edits| edits.total > 0 && !(self.looks_for_drift() && may_be_shown))
    }

    /// The state that the run's plan has read. `now` is the time at which its receipt is accepted.
    pub fn observed_state(&self, now: Timestamp) -> Option<ObservedState> {
        let (state, run, phase) = (self.plan.as_ref()?.state.clone(), self.id.clone(), Phase::Plan);
        Some(ObservedState { state, run, phase, from: self.plan_ordered_at?, to: now })
    }

    /// Whether the reviewer is asked about the run: it is eligible according to `outcome`, its workspace allows automatic
    /// approval (`R31`, `R34`), it is no exception, everybody behind its pull request is known, and no approval has to be signed. `kind` is a parameter, because
    /// announcements take it from the run's first event.
    pub fn is_to_be_reviewed(&self, kind: Kind, outcome: &PolicyChecksRecord) -> bool {
        let allowed = self.pinned.as_ref().is_some_and(|pinned| pinned.spec.automatic_approval);
        let needs_people = self.proposer.has_unknown_author() || self.approvers().is_some() || self.is_exception();
        allowed && kind == Kind::Applicable && !self.awaits_merge() && outcome.eligible && !needs_people
    }

    /// Whether the reviewer examines the run while a person decides on it: the run is eligible, and its workspace is in
    /// shadow mode.
    pub fn is_reviewed_in_shadow(&self) -> bool {
        let in_shadow_mode = self.pinned.as_ref().is_some_and(|pinned| pinned.spec.shadow_review);
        let eligible = self.guardrails.as_ref().is_some_and(|outcome| outcome.eligible);
        in_shadow_mode && eligible && !self.is_preview()
    }

    /// The model to ask what will fail. It is asked only while someone can still act on a warning, and only about a plan without
    /// findings (`R36`). In shadow mode, a warning would spoil the comparison.
    pub fn warning_model(&self) -> Option<&ReviewerBinding> {
        let spec = &self.pinned.as_ref()?.spec;
        let eligible = self.guardrails.as_ref().is_some_and(|outcome| outcome.eligible);
        let is_early = match self.kind {
            Kind::PlanOnly => self.pull_request_id().is_some() && self.checked_run().is_none(),
            Kind::Applicable => !self.has_merged_plan() && self.kept_run().is_none(),
        };
        if eligible && is_early && !spec.shadow_review { spec.warning_model.as_ref() } else { None }
    }

    /// Whether the run waits for a decision, and the last quarter of the time for that has begun.
    pub fn expires_soon(&self, now: Timestamp) -> bool {
        let asked_at = self.on_merge.as_ref().and_then(|on_merge| on_merge.evaluated_at);
        let is_late = |plan: &PlanRecord| {
            now.seconds_until(plan.expires_at)
                <= asked_at.unwrap_or(plan.received_at).seconds_until(plan.expires_at) / 4
        };
        let is_waiting = self.status == Status::AwaitingApproval && !self.awaits_merge();
        is_waiting && !self.plan_expired(now) && self.plan.as_ref().is_some_and(is_late)
    }

    /// Whether the plan has expired at `now` (`R13`). False for a run without a plan.
    pub fn plan_expired(&self, now: Timestamp) -> bool {
        self.plan.as_ref().is_some_and(|plan| plan.expires_at <= now)
    }
}

/// A failure with a detail of one line.
#[must_use]
pub fn failure(reason: FailureReason, detail: impl Into<String>) -> PhaseFailure {
    let detail: String = detail.into();
    let detail = detail.chars().map(|c| if c.is_control() { ' ' } else { c }).take(500).collect();
    PhaseFailure { reason, detail, file: None, cause: None, progress: None, denied: Vec::new() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_proposer_is_shown_with_the_people_behind_the_change() {
        let mut proposer = Proposer {
            person: "ana".parse().unwrap(),
            arn: "583231@github.com".to_owned(),
            on_behalf_of: None,
            unknown_person: false,
            changed_by: vec!["ana".parse().unwrap()],
        };
        assert_eq!(proposer.to_string(), "ana");
        proposer.changed_by.push("eve".parse().unwrap());
        assert_eq!(proposer.to_string(), "ana, with a change by eve");
        proposer.unknown_person = true;
        assert!(proposer.to_string().ends_with("so two people must approve"), "{proposer}");
        assert!(["ana", "eve"].iter().all(|person| proposer.includes(&person.parse().unwrap())));
        assert!(!proposer.includes(&"bob".parse().unwrap()));
    }

    #[test]
    fn only_an_engine_that_ended_by_itself_leaves_a_whole_state() {
        let examples = include_str!("../../../../docs/schemas/examples/run.v1.json");
        let examples: Vec<Run> = serde_json::from_str(examples).unwrap();
        let mut apply =
            examples.into_iter().filter_map(|run| run.apply).find(|apply| apply.errored_state.is_some()).unwrap();
        for (code, partial) in [(Some(1), false), (Some(11), true), (Some(137), true), (None, true)] {
            apply.exit_code = code;
            assert_eq!(apply.errored_state_is_partial(), partial, "{code:?}");
        }
        apply.errored_state = None;
        assert!(!apply.errored_state_is_partial());
    }
}
