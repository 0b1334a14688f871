//! Receipts, claims and apply results: the reports of a runner. They are read strictly, and the control plane compares
//! them with the order.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outside_call::Denial;
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, LockFile, Phase, PlanExit, StoredObject};
use plangate_base::untrusted::{self, UntrustedError};
use plangate_plan::source_lines::SourceLine;
use relative_path::RelativePath;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::failure::{FailureCause, FailureReason};
use crate::protocol::approvers::ApproversSummary;
use crate::protocol::order::Roles;
use crate::protocol::progress::ProgressCounts;
use crate::settings::workspace::Engine;
use crate::state::StateIdentity;

/// The maximum size of a receipt, a claim or an apply result, in bytes.
pub const RECEIPT_LIMIT: usize = 64 * 1024;

schema_tag!(pub ReceiptSchema = "plangate.receipt.v1");

/// The intended reader of a receipt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ReceiptAudience {
    /// The control plane.
    #[serde(rename = "plangate-gate")]
    Gate,
}

/// Whether OpenTofu or Terraform ran as a different operating system user from the runner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "common.v1.isolation")]
pub enum Isolation {
    /// Another user, so the engine cannot read the runner's memory and environment.
    SeparateUser,
    /// The same user, because the platform provides no other.
    SameUser,
}

/// A lock object that still existed beside the state after the engine had ended. Only a run that people approve for this purpose removes
/// it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrphanedLock {
    /// The id that OpenTofu or Terraform gave the lock.
    pub id: String,
    /// The operation that took the state lock, and the lock's owner if known: `OperationTypeApply by ana@laptop`.
    pub operation: String,
    /// The time at which the state lock was taken, as written in the lock.
    pub created: String,
}

/// What the runner observed about the state lock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.state_lock")]
pub struct StateLockEvidence {
    /// Whether the phase takes the lock. An apply does, a plan does not (`-lock=false`).
    pub locking: bool,
    /// A state lock that still existed after OpenTofu or Terraform had exited.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub orphan: Option<OrphanedLock>,
}

/// The failure of a phase.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.phase_failure")]
pub struct PhaseFailure {
    /// The stable code.
    pub reason: FailureReason,
    /// A one-line description of at most 500 characters. It contains names, codes and digests, never a value from the
    /// plan.
    pub detail: String,
    /// The file of the first error, relative to the planned directory, as `detail` names it. Absent before record format 6.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub file: Option<String>,
    /// The cause, if it is not an error in the configuration. Absent before record format 6.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cause: Option<FailureCause>,
    /// How far the apply has come. Absent before record format 8.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub progress: Option<ProgressCounts>,
    /// The first ten calls that AWS denied, if they have ended the phase.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub denied: Vec<Denial>,
}

/// Turns `resource "terraform_data" "a"` into `terraform_data.a`. The engine names a block where it has no address.
fn block_as_address(text: &str) -> String {
    match Vec::from_iter(text.splitn(5, '"')).as_slice() {
        ["resource ", kind, " ", name, rest] => format!("{kind}.{name}{rest}"),
        ["data ", kind, " ", name, rest] => format!("data.{kind}.{name}{rest}"),
        _ => text.to_owned(),
    }
}

impl PhaseFailure {
    /// Returns the cause, if it is known not to be an error in the configuration.
    pub fn known_cause(&self) -> Option<FailureCause> {
        // A task that was stopped before its engine has left nothing to look after.
        self.cause.filter(|cause| (*cause, self.reason) != (FailureCause::TaskStopped, FailureReason::ApplyNotStarted))
    }

    /// What a person should do next. It has no text of the runner.
    pub fn next_step(&self) -> &'static str {
        // Whatever the cause, a quarantine has to be lifted first.
        if self.reason == FailureReason::ApplyOutcomeUnknown {
            return self.reason.next_step();
        }
        self.known_cause().map_or(self.reason.next_step(), FailureCause::next_step)
    }

    /// What else there is to know about a known cause, after its step.
    pub fn more_advice(&self) -> Option<&'static str> {
        self.known_cause().and(self.split_next_step().1)
    }

    /// The first sentence of [`Self::next_step`] without its period, and the rest.
    pub fn split_next_step(&self) -> (&'static str, Option<&'static str>) {
        let advice = self.next_step();
        advice.split_once(". ").map_or((advice, None), |(first, rest)| (first, Some(rest)))
    }

    /// What `detail` says besides the exit code and the line, and that line from the top of the repository. `directory` is the one that
    /// was planned.
    pub fn summary(&self, directory: &str) -> (String, Option<SourceLine>) {
        let split = || {
            let file = self.error_file().filter(|file| !file.starts_with('/'))?;
            let (before, after) = self.detail.split_once(&format!(": error in {file} line "))?;
            let rest = after.trim_start_matches(|c: char| c.is_ascii_digit());
            let line = after.strip_suffix(rest)?.parse().ok()?;
            let path =
                Some(RelativePath::new(directory).join_normalized(file)).filter(|path| !path.starts_with(".."))?;

            let error = match (rest.strip_prefix(", "), rest.strip_prefix(" (")) {
                (Some(resource), _) => format!("error in {}", block_as_address(resource)),
                (_, Some(title)) => title.replacen(')', "", 1),
                _ => format!("error{rest}"),
            };
            // Only an engine that was stopped has more to say before its error.
            let text = if before.starts_with('`') { error } else { format!("{before}: {error}") };
            Some((text, Some(SourceLine { file: path.into_string(), line })))
        };
        split().unwrap_or_else(|| (self.detail.clone(), None))
    }

    /// Returns the file of the first error, if the engine named one.
    pub fn error_file(&self) -> Option<&str> {
        // Before format 6, runners record it only in this sentence.
        self.file.as_deref().or_else(|| Some(self.detail.split_once(": error in ")?.1.split_once(" line ")?.0))
    }
}

/// The result of a plan phase.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Planned {
    /// The exit code of OpenTofu or Terraform.
    pub exit_code: PlanExit,
    /// The plan file.
    pub artifact: StoredObject,
    /// The plan JSON.
    pub document: StoredObject,
    /// The `format_version` of the plan JSON.
    pub plan_format: String,
    /// The dependency lock file of the bundle.
    pub lock_file: LockFile,
    /// The state that the plan was made against.
    pub state: StateIdentity,
    /// The people who can sign the approval, if the workspace requires signed approvals.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub approvers: Option<ApproversSummary>,
    /// The workspaces whose outputs the plan has read.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub reads: Vec<WorkspaceId>,
    /// Those of them whose outputs came directly from their states, each with the digest of these outputs.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub live_outputs: BTreeMap<WorkspaceId, Digest>,
    /// Those of these whose states were their baselines.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub baselines: Vec<WorkspaceId>,
    /// The short-lived token in the plan that expires first.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub token: Option<ShortLivedToken>,
    /// Whether the plan was made without a refresh. It then only forgets resources.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub refresh_skipped: bool,
    /// The number of resources in the state that was planned against, without data sources.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state_resources: Option<u64>,
    /// The comparison with the unsaved state of the work order. Absent if that apply has stored no copy.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unsaved: Option<UnsavedStateCheck>,
}

/// The comparison of a plan's state with one that an apply could not save.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UnsavedStateCheck {
    /// The run of that apply.
    pub run: RunId,
    /// The digest of the stored copy.
    pub digest: Digest,
    /// The result.
    pub recovery: Recovery,
}

/// Whether a state has the lineage, the resources and the outputs of an unsaved one. The serial does not count.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Recovery {
    /// It has them, and no others.
    Exact,
    /// It has them, and further ones.
    Extended,
    /// It lacks some, or they cannot be compared.
    Incomplete,
}

/// A token that a data source has put into a plan. The apply uses the same one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "receipt.v1.token")]
pub struct ShortLivedToken {
    /// The type of the data source, such as `aws_eks_cluster_auth`. The address is omitted, because its instance key
    /// could be a secret.
    pub data_source: String,
    /// The time until which an apply can start.
    pub expires_at: Timestamp,
}

impl ShortLivedToken {
    /// A token of a data source of this type. The plan's code chooses the type, so only what a type usually has is kept.
    pub fn new(data_source: &str, expires_at: Timestamp) -> Self {
        let letters = data_source.chars().filter(|letter| letter.is_ascii_alphanumeric() || "_-".contains(*letter));
        Self { data_source: letters.take(100).collect(), expires_at }
    }
}

/// The result of an apply phase.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "receipt.v1.applied")]
pub struct Applied {
    /// The exit code of OpenTofu or Terraform.
    pub exit_code: i32,
    /// The state before the apply.
    pub state_before: StateIdentity,
    /// The state after the apply.
    pub state_after: StateIdentity,
    /// The stored copy of a state that OpenTofu or Terraform could not save.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub errored_state: Option<StoredObject>,
    /// What the runner has found out about other writers of the state.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outside_write: Option<OutsideWrite>,
}

/// What an apply has found out about others who wrote the state meanwhile.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "word", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "common.v1.outside_write")]
pub enum OutsideWrite {
    /// The state has a version that the apply did not write.
    Found {
        /// The newest such version, or no state if the state was deleted.
        version: StateIdentity,
    },
    /// The state has more new versions than the apply can have written, and they cannot be read. The apply log lists them.
    Unidentified {},
    /// The versions could not be listed. Only the first apply that is denied this reports it.
    Unchecked {},
}

impl std::fmt::Display for OutsideWrite {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        const GUIDE: &str = "docs/guides/recover-a-kept-state.md";
        const WRITTEN: &str = "somebody else wrote the state during this apply, so changes may be missing from it";
        match self {
            Self::Found { version } => match version.version_id() {
                Some(id) => write!(f, "{WRITTEN}. Compare the state with its version {id} ({GUIDE})"),
                None => write!(f, "somebody deleted the state during this apply ({GUIDE})"),
            },
            Self::Unidentified {} => write!(f, "{WRITTEN}. The apply log lists the versions to compare ({GUIDE})"),
            Self::Unchecked {} => f.write_str(
                "plangate cannot list the state's versions, so a write during an apply can be lost unnoticed. Allow the apply role \
                 `s3:ListBucketVersions` and `s3:GetObjectVersion` in the state's bucket",
            ),
        }
    }
}

impl Applied {
    /// Whether the saved state contains everything that the engine did. This is unknown if the engine could not save
    /// the state or was killed, because its last changes may then be missing in the state.
    pub const fn outcome_is_known(&self) -> bool {
        self.errored_state.is_none() && matches!(self.exit_code, 0 | 1)
    }
}

/// The runner's report about a phase, at most 65536 bytes. A successful plan has `planned`. An apply that started
/// OpenTofu or Terraform has `applied`, and also `failure` unless it succeeded. All other receipts have only `failure`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "receipt.v1", title = "A runner receipt")]
#[schemars(extend("oneOf" = [
    { "properties": { "phase": { "const": "plan" }, "applied": false, "failure": false }, "required": ["planned"] },
    { "properties": { "planned": false, "applied": false }, "required": ["failure"] },
    { "properties": { "phase": { "const": "apply" }, "planned": false, "failure": false, "applied": { "properties": { "exit_code": { "const": 0 } } } }, "required": ["applied"] },
    { "properties": { "phase": { "const": "apply" }, "planned": false }, "required": ["applied", "failure"] },
]))]
pub struct Receipt {
    /// Always `plangate.receipt.v1`.
    pub schema: ReceiptSchema,
    /// Always `plangate-gate`.
    pub audience: ReceiptAudience,
    /// The run.
    pub run: RunId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The kind of the run.
    pub kind: Kind,
    /// The phase.
    pub phase: Phase,
    /// Always 1.
    #[schemars(extend("const" = 1))]
    pub attempt: u32,
    /// The fencing token from the work order.
    pub fence: u64,
    /// The digest of the work order's exact bytes.
    pub order: Digest,
    /// The roles of the work order.
    pub roles: Roles,
    /// The ARN of the runner, as STS returned it.
    pub caller: String,
    /// The ARN with which OpenTofu or Terraform acts in the target account, as STS returned it. Absent if there is no
    /// other account, or if the role was not assumed yet.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub estate_caller: Option<String>,
    /// The OpenTofu or Terraform version that ran.
    pub engine: Engine,
    /// The digest of the bundle.
    pub bundle: Digest,
    /// Whether OpenTofu or Terraform ran as a different user from the runner.
    pub isolation: Isolation,
    /// What the runner observed about the state lock.
    pub state_lock: StateLockEvidence,
    /// The time at which the runner started.
    pub started_at: Timestamp,
    /// The time at which the receipt was written.
    pub finished_at: Timestamp,
    /// The log of the phase.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub log: Option<StoredObject>,
    /// The result of a successful plan phase.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub planned: Option<Planned>,
    /// The result of an apply phase. Present if OpenTofu or Terraform was started with the plan file, even if it
    /// failed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub applied: Option<Applied>,
    /// The failure of the phase.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("properties" = { "detail": { "maxLength": 500 } }))]
    pub failure: Option<PhaseFailure>,
    /// The dependency lock file, if the phase failed after the runner had read it. For a successful plan, see
    /// `planned`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub lock_file: Option<LockFile>,
    /// The state, if `init` has failed in a plan. A replaced state can be the cause.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state: Option<StateIdentity>,
}

impl Receipt {
    /// Whether the run continues at once. After a receipt without an apply, it waits for the end of the task, because an apply that was started
    /// twice may have another task, which is still at work.
    pub const fn resumes_run(&self) -> bool {
        matches!(self.phase, Phase::Plan) || self.applied.is_some()
    }

    /// Reads a receipt. The caller must compare it with the order.
    ///
    /// # Errors
    /// The bytes are not a receipt, or its fields contradict each other.
    pub fn parse_untrusted(bytes: &[u8]) -> Result<Self, UntrustedError> {
        let receipt: Self = untrusted::parse("receipt", bytes, RECEIPT_LIMIT)?;
        let fits = match (receipt.phase, &receipt.planned, &receipt.applied, &receipt.failure) {
            (Phase::Plan, Some(_), None, None) | (Phase::Plan | Phase::Apply, None, None, Some(_)) => true,
            (Phase::Apply, None, Some(applied), None) => applied.exit_code == 0,
            (Phase::Apply, None, Some(_), Some(_)) => true,
            _ => false,
        };
        let bounded = receipt.failure.as_ref().is_none_or(|failure| failure.detail.chars().count() <= 500);
        if fits && bounded && receipt.attempt == 1 {
            Ok(receipt)
        } else {
            let detail = "its phase, outcome, attempt and detail are inconsistent".to_owned();
            Err(UntrustedError::Malformed { what: "receipt", detail })
        }
    }
}

/// The possible holders of a claim.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ClaimHolder {
    /// The runner, before it applies the plan.
    Runner,
    /// The control plane, after it found that the run has ended. Then no runner can apply the plan any more.
    Gate,
    /// The apply was recalled. No task that was started for this claim can apply the plan, but the run may get another claim.
    Nobody,
}

/// The number of a run's first claim. Each recall of the apply raises the number by one.
pub const FIRST_CLAIM: u32 = 1;

schema_tag!(pub ClaimSchema = "plangate.claim.v1");

/// The one-time claim to apply the plan of a run. Whoever writes it first holds it. At most 65536 bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "claim.v1", title = "An apply claim")]
pub struct Claim {
    /// Always `plangate.claim.v1`.
    pub schema: ClaimSchema,
    /// The run.
    pub run: RunId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The holder.
    pub holder: ClaimHolder,
    /// The fencing token from the work order.
    pub fence: u64,
    /// The lock of another process on the state, if a runner has left the claim to nobody because of it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state_lock: Option<OrphanedLock>,
    /// The time.
    pub at: Timestamp,
}

schema_tag!(pub ResultSchema = "plangate.result.v1");

/// The result of an apply, at most 65536 bytes. The runner writes it as soon as OpenTofu or Terraform exits, before the
/// receipt, so that a crash loses as little as possible.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "result.v1", title = "An apply's result")]
pub struct ApplyResult {
    /// Always `plangate.result.v1`.
    pub schema: ResultSchema,
    /// The run.
    pub run: RunId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The fencing token from the work order.
    pub fence: u64,
    /// The digest of the work order's exact bytes.
    pub order: Digest,
    /// The result.
    pub applied: Applied,
    /// The time.
    pub at: Timestamp,
}

impl Claim {
    /// Reads a claim.
    ///
    /// # Errors
    /// The bytes are not a claim.
    pub fn parse_untrusted(bytes: &[u8]) -> Result<Self, UntrustedError> {
        untrusted::parse("claim", bytes, RECEIPT_LIMIT)
    }

    /// Reads a claim that has let no apply begin. An unreadable one may be a runner's.
    pub fn parse_unless_runners(bytes: &[u8]) -> Option<Self> {
        Self::parse_untrusted(bytes).ok().filter(|claim| claim.holder != ClaimHolder::Runner)
    }
}

impl ApplyResult {
    /// Reads an apply result.
    ///
    /// # Errors
    /// The bytes are not an apply result.
    pub fn parse_untrusted(bytes: &[u8]) -> Result<Self, UntrustedError> {
        untrusted::parse("apply result", bytes, RECEIPT_LIMIT)
    }
}
