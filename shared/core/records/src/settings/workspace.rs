//! Workspaces: one state, the engine and the roles that change it, and the rules for approving its runs.

use std::collections::BTreeMap;

use plangate_base::ids::{DocumentId, WorkspaceId};
use plangate_base::schema;
use plangate_base::types::Phase;
use plangate_base::version;
use plangate_plan::provider_target::{account_of, is_region};
use plangate_plan::setup::is_folder_name;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::settings::approval_budget::ApprovalBudget;
use crate::settings::aws_roles::{self, AwsRole, MOST_ROLES};
use crate::settings::backend::{KeptBackend, is_literal};
use crate::settings::environment::{self, EnvironmentVariable, MOST_VARIABLES};
use crate::settings::plan_reads;
use crate::settings::providers::ProviderSources;
use crate::settings::pull_requests::{ApplyTime, PullRequestRules};
use crate::settings::reads::{self, MOST_READERS, MOST_READS, Read};
use crate::settings::reviewer::ReviewerBinding;
use crate::settings::task_size::TaskSize;
use crate::settings::{SpecError, plain, require, slack_id};

/// The maximum lifetime of a plan, in seconds: a week. A control plane may set a lower limit (`R13`).
pub const LONGEST_PLAN_EXPIRY: u32 = 604_800;
/// The lifetime of a plan in seconds, unless the workspace has another.
pub const DEFAULT_PLAN_EXPIRY: u32 = 3600;
/// The maximum length of a workspace's instructions to the reviewer, in characters.
pub const LONGEST_REVIEW_POLICY: usize = 8000;

/// The `default_region` that gives providers no default.
pub const NO_REGION: &str = "none";

/// The maximum duration of a phase, in minutes.
const LONGEST_PHASE: u16 = 720;
/// The most minutes that a task waits for the order of its apply.
pub const LONGEST_WAIT: u16 = 60;

/// The highest `parallelism`.
pub const MOST_PARALLELISM: u16 = 256;
/// How long the state machine lets every task exist, in seconds.
const SHORTEST_TASK: u32 = 3600;
/// How much longer than its phase a task may exist, in seconds.
const AROUND_PHASE: u32 = 600;

/// The engines that plangate supports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum EngineName {
    /// OpenTofu.
    Opentofu,
    /// Terraform.
    Terraform,
}

impl EngineName {
    /// The name, as it is stored.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Opentofu => "opentofu",
            Self::Terraform => "terraform",
        }
    }

    /// The name, as people write it.
    pub const fn product(self) -> &'static str {
        match self {
            Self::Opentofu => "OpenTofu",
            Self::Terraform => "Terraform",
        }
    }
}

/// OpenTofu or Terraform, and its exact version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.engine")]
pub struct Engine {
    /// Whether runs use OpenTofu or Terraform.
    pub name: EngineName,
    /// The exact OpenTofu or Terraform version, such as `1.11.4`, without a leading `v`. Ranges are not allowed.
    #[schemars(length(max = 32), pattern(r"^[0-9][0-9A-Za-z-]*\.[0-9A-Za-z-]*\.[0-9A-Za-z-]*$"))]
    pub version: String,
}

impl std::fmt::Display for Engine {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}", self.name.as_str(), self.version)
    }
}

/// The S3 object that holds a state file.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.state_location")]
pub struct StateLocation {
    /// The S3 bucket that holds the state file.
    #[schemars(length(max = 63), pattern(schema::LINE))]
    pub bucket: String,
    /// The object key of the state file.
    #[schemars(length(max = 512), pattern(schema::LINE))]
    pub key: String,
    /// The AWS region of the state bucket.
    #[schemars(length(max = 32), pattern(schema::LINE))]
    pub region: String,
}

impl StateLocation {
    /// The settings `workspace_key_prefix` and `key` with which the `s3` backend keeps the state of the engine workspace `name` in
    /// exactly this object. `None` unless the key is `PREFIX/NAME/KEY`.
    pub fn in_engine_workspace(&self, name: &str) -> Option<(&str, &str)> {
        let is_clean = self.key.split('/').all(|part| !matches!(part, "" | "." | ".."));
        if is_clean { self.key.split_once(&format!("/{name}/")) } else { None }
    }

    /// Returns `s3://BUCKET/KEY`.
    pub fn url(&self) -> String {
        format!("s3://{}/{}", self.bucket, self.key)
    }

    /// The key of the lock object beside the state (`use_lockfile`).
    pub fn lock_key(&self) -> String {
        format!("{}.tflock", self.key)
    }

    /// The `LockID` of the state's lock in a DynamoDB table.
    pub fn lock_item(&self) -> String {
        format!("{}/{}", self.bucket, self.key)
    }
}

/// A secret input variable. The runner reads its value from an SSM parameter, with the workspace's role.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.secret_reference")]
pub struct SecretReference {
    /// The name of the input variable that gets the secret.
    #[schemars(pattern(schema::VARIABLE))]
    pub variable: String,
    /// The SSM parameter that holds the secret, under `/plangate/WORKSPACE_ID/`.
    #[schemars(length(max = 512), pattern(schema::expand("^/plangate/<workspace>/<text>$")))]
    pub parameter: String,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
const fn is_true(value: &bool) -> bool {
    *value
}

fn default_true() -> bool {
    true
}

fn default_plan_expiry() -> u32 {
    DEFAULT_PLAN_EXPIRY
}

/// The roles in the target account, if the infrastructure is in another account than plangate. Each can be assumed only
/// by the workspace's own role for the same phase.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.estate")]
pub struct Estate {
    /// The ARN of the read-only role in the target account that plans use.
    #[schemars(length(max = 512), pattern(estate_role_pattern("plan")))]
    pub plan_role: String,
    /// The ARN of the role in the target account that applies use.
    #[schemars(length(max = 512), pattern(estate_role_pattern("apply")))]
    pub apply_role: String,
}

impl Estate {
    /// The role for `phase`.
    pub fn role(&self, phase: Phase) -> &str {
        match phase {
            Phase::Plan => &self.plan_role,
            Phase::Apply => &self.apply_role,
        }
    }

    /// Checks the roles. `id` is the workspace and `home` the account of its own roles.
    fn validate(&self, id: &WorkspaceId, home: Option<&str>) -> Result<(), SpecError> {
        for (field, arn, phase) in
            [("estate.plan_role", &self.plan_role, "plan"), ("estate.apply_role", &self.apply_role, "apply")]
        {
            let path = format!("plangate/estate/{phase}/");
            let expected =
                format!("must be `arn:aws:iam::ACCOUNT:role/{path}NAME`, where NAME contains the workspace id `{id}`");
            let name = arn.split(":role/").nth(1).and_then(|rest| rest.strip_prefix(path.as_str()));
            let good = arn.starts_with("arn:aws") && plain(arn, 512) && name.is_some_and(|n| n.contains(id.as_str()));
            require(field, good, expected)?;
        }
        let (plan, apply) = (account_of(&self.plan_role), account_of(&self.apply_role));
        require(
            "estate.apply_role",
            plan.is_some() && plan == apply,
            "must be in the same account as `estate.plan_role`",
        )?;
        require("estate.plan_role", plan != home, "must be in a different account from `plan_role`")
    }
}

/// The settings of a workspace. These are the fields of its `spec`, which can have at most 65536 bytes. They contain
/// references to secrets, never secret values.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "workspace.v1", title = "Workspace settings")]
#[schemars(extend("not" = { "anyOf": [
    schema::all_true(&["automatic_approval", "manages_gate"]),
    schema::all_true(&["automatic_approval", "shadow_review"]),
    schema::all_true(&["manages_gate", "shadow_review"]),
] }))]
#[schemars(extend("if" = schema::all_true(&["shadow_review"])))]
#[schemars(extend("then" = {
    "required": ["reviewer"],
    "properties": { "reviewer": { "properties": { "binding": { "not": { "const": "always-escalate" } } } } },
}))]
pub struct WorkspaceSpec {
    /// The workspace's name. Unlike the id, the name can be changed. It must not look like a workspace id.
    #[schemars(length(max = 128), pattern(schema::LINE), extend("not" = { "pattern": schema::expand("^<workspace>$") }))]
    pub name: String,
    /// The OpenTofu or Terraform version that plans and applies.
    pub engine: Engine,
    /// Where the workspace's state is stored in S3, unless it has `backend`.
    pub state: StateLocation,
    /// Keeps the state in your own S3 backend, with your key and your locks. No two workspaces can have the same
    /// location. See docs/guides/keeping-state.md.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub backend: Option<KeptBackend>,
    /// Turns on side-by-side mode: the location of a state that another tool still applies. While this is set, the
    /// workspace plans against that state and cannot apply. See docs/guides/side-by-side.md.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub beside: Option<StateLocation>,
    /// Where your previous tool has the state, such as `s3://acme-states/shop.tfstate`, or `unknown`. `plangate repo init`
    /// writes it. A workspace without a state then applies nothing until that state is copied, or an administrator
    /// starts it empty. No two workspaces can have the same location. See docs/guides/migrating.md.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 1024), pattern(schema::LINE))]
    pub old_state: Option<String>,
    /// The region for AWS providers that do not set one. `none` gives them no default. If omitted, a new workspace
    /// gets `none`, and an existing one keeps its value.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 27), pattern("^(none|[a-z]+(-[a-z]+)+-[0-9]{1,2})$"))]
    pub default_region: Option<String>,
    /// The ARN of the IAM role that plans run with. It cannot change the infrastructure. The role's name must contain
    /// the workspace id.
    #[schemars(length(max = 512))]
    #[schemars(pattern(schema::expand("^arn:aws<text>:role/plangate/plan/<text><workspace><text>$")))]
    pub plan_role: String,
    /// The ARN of the IAM role that applies run with. The role's name must contain the workspace id.
    #[schemars(length(max = 512))]
    #[schemars(pattern(schema::expand("^arn:aws<text>:role/plangate/apply/<text><workspace><text>$")))]
    pub apply_role: String,
    /// The roles in the target account, if the infrastructure is in another AWS account than plangate. `plan_role` and
    /// `apply_role` then only assume these roles. See docs/operate/accounts.md.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub estate: Option<Estate>,
    /// Maps the AWS profiles and `assume_role` blocks in the configuration to the roles that plans and applies use
    /// instead. See docs/guides/credentials.md#map-aws-profiles-and-roles.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_ROLES))]
    pub aws_roles: Vec<AwsRole>,
    /// Environment variables for providers. Each entry has exactly one of `value`, `parameter`, `identity_token` and
    /// `identity_token_file`. See docs/guides/provider-variables.md.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_VARIABLES))]
    pub environment: Vec<EnvironmentVariable>,
    /// The S3 bucket that stores the workspace's plan files, encrypted with `sealed_key`.
    #[schemars(length(max = 63), pattern(schema::LINE))]
    pub sealed_bucket: String,
    /// The ARN of the KMS key that encrypts the workspace's plan files and state.
    #[schemars(length(max = 512), pattern(schema::expand("^arn:aws<text>$")))]
    pub sealed_key: String,
    /// Input variables whose values are secret. The runner reads each value from SSM Parameter Store. Each variable can
    /// be listed once.
    #[serde(default)]
    #[schemars(length(max = 64))]
    pub secrets: Vec<SecretReference>,
    /// The OpenTofu or Terraform CLI workspace (`terraform.workspace`) to select. The state key must then have the form
    /// `PREFIX/NAME/KEY`. If omitted, `default` is used. See docs/reference/differences.md#use-terraformworkspace.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern("^[A-Za-z0-9_-]{1,90}$"), extend("not" = { "const": "default" }))]
    pub engine_workspace: Option<String>,
    /// The name of the repository's root directory as it appears in `path.cwd` and `abspath()`. If omitted, the first
    /// applied run that reads an absolute path fixes the name. Setting it also switches an upgraded workspace from its
    /// former paths to those of a checkout. See docs/reference/differences.md#use-absolute-paths.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern(r"^[ -.0-~]{1,255}$"), extend("not" = { "enum": [".", ".."] }))]
    pub top_folder: Option<String>,
    /// Values for input variables, which must not be secret. They override `var_files` and the values that a run is
    /// proposed with. See docs/guides/variables.md.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    #[schemars(extend("propertyNames" = { "pattern": schema::VARIABLE }, "maxProperties" = 200))]
    pub variables: BTreeMap<String, Value>,
    /// Variable files for every run, relative to the configuration's directory. They override the values that a run is
    /// proposed with, and later files override earlier ones.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 32))]
    #[schemars(inner(length(max = 512), pattern(schema::expand(r"^[^/~\\<control>-][^\\<control>]*$"))))]
    pub var_files: Vec<String>,
    /// Credentials for private provider registries, and a provider mirror. See
    /// docs/guides/providers.md#use-private-registries-and-mirrors.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub providers: Option<ProviderSources>,
    /// The other workspaces whose outputs this workspace's configuration reads. When one change affects both, the other
    /// workspace is applied first. See docs/guides/layers.md.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_READS))]
    pub reads: Vec<Read>,
    /// The ids of the workspaces that are allowed to read this workspace's outputs. If omitted, no other workspace can.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_READERS))]
    pub output_readers: Vec<WorkspaceId>,
    /// The ARNs of the objects, tables, queues, streams and log groups whose data plans can read, and so everyone who
    /// can propose. An ARN can contain `*` and `?`. Together they can have 2400 characters. `plangate-install` passes
    /// them to the plan role. See docs/guides/permissions.md#let-plans-read-data.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = plan_reads::MAX_ENTRIES))]
    #[schemars(inner(length(max = plan_reads::MAX_ENTRY_CHARACTERS), pattern(plan_reads::ENTRY_PATTERN)))]
    pub plan_reads: Vec<String>,
    /// The id of the policy that every plan in this workspace is checked against.
    pub policy: DocumentId,
    /// The time limit for a plan, in minutes. If omitted, the runner image's limit of 50 minutes applies.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1, max = LONGEST_PHASE))]
    pub plan_minutes: Option<u16>,
    /// The time limit for an apply, in minutes. If omitted, plangate stores 360.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1, max = LONGEST_PHASE))]
    pub apply_minutes: Option<u16>,
    /// Starts the apply task as soon as a run is awaiting approval, and keeps the task waiting for up to this many
    /// minutes, so that the apply starts sooner. If omitted, the task starts after the approval. See
    /// docs/operate/task-size.md#start-the-apply-task-before-the-approval.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1, max = LONGEST_WAIT))]
    pub apply_ahead_minutes: Option<u16>,
    /// The Fargate task size for plans and applies. For example, `{"cpu": 2048, "memory": 8192}` is 2 vCPU and 8 GiB.
    /// If omitted, the stack parameters `RunnerCpu` and `RunnerMemory` apply. See
    /// docs/operate/task-size.md#change-the-task-size.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub task_size: Option<TaskSize>,
    /// The number of concurrent operations in plans and applies (`-parallelism`). If omitted, OpenTofu and Terraform
    /// use 10. See docs/operate/task-size.md#parallelism.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1, max = MOST_PARALLELISM))]
    pub parallelism: Option<u16>,
    /// How long a plan stays valid, in seconds. An expired plan cannot be approved or applied.
    #[serde(default = "default_plan_expiry")]
    #[schemars(range(min = 60, max = LONGEST_PLAN_EXPIRY))]
    pub plan_expiry_seconds: u32,
    /// Turns on auto-approval: a plan without findings is approved automatically if the automated reviewer (`reviewer`)
    /// also accepts it. Cannot be combined with `manages_gate`. See docs/guides/reviewer.md.
    #[serde(default)]
    pub automatic_approval: bool,
    /// Limits auto-approval per day, starting at midnight UTC. Further runs require manual approval. If omitted, the
    /// workspace has no limit of its own.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub automatic_approval_budget: Option<ApprovalBudget>,
    /// Turns on shadow mode: the automated reviewer examines plans without findings, but its verdicts have no effect,
    /// and are only compared with the approvers' decisions. Requires a `reviewer` other than `always-escalate`. Cannot
    /// be combined with `automatic_approval` or `manages_gate`. See docs/guides/reviewer.md#evaluate-a-reviewer-in-shadow-mode.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[schemars(!skip_serializing_if)]
    pub shadow_review: bool,
    /// Marks a workspace that manages plangate itself, its rules or its policies. Every plan in such a workspace
    /// requires manual approval.
    #[serde(default)]
    pub manages_gate: bool,
    /// Requires that a run is approved by someone other than the person who proposed it.
    #[serde(default = "default_true")]
    pub distinct_approver: bool,
    /// Allows a bot, such as a CI job, to propose a run only on behalf of a person whom plangate knows (who has a
    /// principal). See docs/reference/custom-ci-jobs.md#propose-a-single-directory.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[schemars(!skip_serializing_if)]
    pub known_proposer: bool,
    /// The automated reviewer, which examines plans without findings before they can be auto-approved. See
    /// docs/guides/reviewer.md.
    #[serde(default)]
    pub reviewer: ReviewerBinding,
    /// Instructions for the automated reviewer, in plain text. Line breaks and tabs are the only control characters
    /// allowed.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schemars(length(max = LONGEST_REVIEW_POLICY), pattern(r"^[^\u0000-\u0008\u000b-\u001f\u007f-\u009f]*$"))]
    pub review_policy: String,
    /// A language model that is asked what will fail in a plan without findings, in the form of `reviewer`. Its warning decides
    /// nothing. If omitted, and in shadow mode, no model is asked. See docs/guides/language-model.md#let-a-model-warn.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("properties" = { "binding": { "enum": ["bedrock", "anthropic", "openai-compatible"] } }))]
    pub warning_model: Option<ReviewerBinding>,
    /// The Slack channel in which this workspace's runs are posted and can be approved. If omitted, they are not
    /// posted. See docs/guides/slack.md#cards-and-buttons.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub slack: Option<SlackChannel>,
    /// The number of hours between scheduled drift checks. If omitted, no drift checks are scheduled.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1, max = 720))]
    pub drift_hours: Option<u16>,
    /// Starts a plan-only run after each apply, to confirm that no changes remain. Always on in a workspace with signed
    /// approvals. See docs/guides/drift.md#confirm-that-an-apply-took-effect.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[schemars(!skip_serializing_if)]
    pub confirm_applies: bool,
    /// Connects the workspace to the pull requests of a repository. If omitted, the workspace ignores pull requests.
    /// See docs/guides/pull-requests.md.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_requests: Option<PullRequestRules>,
    /// What CI pipelines do with a variant, which is a set of variable values that `plangate reassemble` found to avoid
    /// a plan's findings: only record it (`shadow`), or also suggest it in the pull request (`suggest`). See
    /// docs/guides/variants.md#suggest-variants-in-pull-requests.
    #[serde(default, skip_serializing_if = "Variants::are_shadows")]
    #[schemars(!skip_serializing_if)]
    pub variants: Variants,
}

/// What becomes of a variant that avoids the findings of a plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Variants {
    /// Its run is recorded, and pipelines do not suggest it.
    #[default]
    Shadow,
    /// Pipelines suggest it.
    Suggest,
}

impl Variants {
    const fn are_shadows(&self) -> bool {
        matches!(self, Self::Shadow)
    }
}

/// A Slack channel.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SlackChannel {
    /// The id of the Slack channel, such as `C024BE91L`, not its name.
    #[schemars(pattern("^[CG][A-Z0-9]{2,31}$"))]
    pub channel: String,
    /// Sends the proposer a direct message in Slack if their run is rejected, or fails before it is approved.
    #[serde(default = "default_true", skip_serializing_if = "is_true")]
    #[schemars(!skip_serializing_if)]
    pub private_messages: bool,
}

pub(crate) fn is_default_region(text: &str) -> bool {
    text == NO_REGION || is_region(text)
}

/// Whether `text` is a valid name of an engine's variable.
fn variable_name(text: &str) -> bool {
    text.len() <= 128
        && text.bytes().next().is_some_and(|b| b.is_ascii_alphabetic() || b == b'_')
        && text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_' || b == b'-')
}

impl Engine {
    /// The first two numbers of the version.
    pub fn release(&self) -> (u32, u32) {
        let mut numbers = version::parts(&self.version).map(|number| number.unwrap_or(u32::MAX));
        let major = numbers.next().unwrap_or_default();
        let minor = numbers.next().unwrap_or_default();
        (major, minor)
    }

    /// Whether its `s3` backend has `use_lockfile`.
    pub fn has_lock_file(&self) -> bool {
        self.release() >= (1, 10)
    }

    /// Whether `plan` has the option `-exclude`.
    pub fn can_exclude(&self) -> bool {
        self.name == EngineName::Opentofu && self.release() >= (1, 9)
    }
}

impl KeptBackend {
    /// Where the state is.
    pub fn location(&self) -> StateLocation {
        StateLocation { bucket: self.bucket.clone(), key: self.key.clone(), region: self.region.clone() }
    }

    /// Checks the settings, and that `engine` can take their locks.
    pub fn validate(&self, engine: &Engine) -> Result<(), SpecError> {
        self.validate_settings()?;
        let is_able = if self.takes_lock_file() { engine.has_lock_file() } else { engine.release() >= (1, 9) };
        require(
            "engine.version",
            is_able,
            "must be 1.10 or later, or 1.9 if `backend` locks only with `dynamodb_table`",
        )
    }
}

impl WorkspaceSpec {
    /// Whether a plan would be made and judged with `other` as with these settings. A field counts unless it is named here.
    pub fn plans_like(&self, other: &Self) -> bool {
        let pull_requests = other.pull_requests.clone().map(|mut rules| {
            rules.always_status = self.pull_requests.as_ref().and_then(|own| own.always_status);
            rules
        });
        *self
            == Self {
                apply_ahead_minutes: self.apply_ahead_minutes,
                automatic_approval_budget: self.automatic_approval_budget,
                confirm_applies: self.confirm_applies,
                drift_hours: self.drift_hours,
                plan_minutes: self.plan_minutes,
                pull_requests,
                shadow_review: self.shadow_review,
                slack: self.slack.clone(),
                task_size: self.task_size,
                variants: self.variants,
                warning_model: self.warning_model.clone(),
                ..other.clone()
            }
    }

    /// Whether runs of this workspace may be approved automatically (`R34`, `R35`).
    pub const fn approves_automatically(&self) -> bool {
        self.automatic_approval && !self.manages_gate
    }

    /// Where the other tool has the state, by these settings.
    pub fn old_location(&self) -> Option<String> {
        self.shared_state().map(|state| state.url()).or_else(|| self.old_state.clone())
    }

    /// The state that runs read in the team's own bucket, side by side or in place. Others can write it.
    pub fn shared_state(&self) -> Option<StateLocation> {
        self.beside.clone().or_else(|| self.backend.as_ref().map(KeptBackend::location))
    }

    /// The state that applies write.
    pub fn applied_state(&self) -> StateLocation {
        self.backend.as_ref().map_or_else(|| self.state.clone(), KeptBackend::location)
    }

    /// Whether a reservation for a pull request refuses other applies. Otherwise people are warned.
    pub fn enforces_reservation(&self) -> bool {
        self.pull_requests.as_ref().is_none_or(PullRequestRules::reserves)
    }

    /// Whether the merge of a pull request applies the plan that it showed.
    pub fn applies_on_merge(&self) -> bool {
        self.beside.is_none() && self.pull_requests.as_ref().is_some_and(|rules| rules.apply == ApplyTime::OnMerge)
    }

    /// Whether an approver's review of such a pull request counts as an approval of its plan.
    pub fn trusts_reviews(&self) -> bool {
        self.applies_on_merge() && self.pull_requests.as_ref().is_some_and(|rules| rules.decide)
    }

    /// What is in force while the setting at `path` is omitted, if that comes from outside the settings. The schema has all other defaults.
    pub fn describe_outside_default(path: &str) -> Option<&'static str> {
        match path {
            "plan_minutes" | "apply_minutes" => Some("the runner image's limit (50 by default)"),
            "parallelism" => Some("the default of 10"),
            "task_size.cpu" => Some("the stack's RunnerCpu"),
            "task_size.memory" => Some("the stack's RunnerMemory"),
            _ => None,
        }
    }

    /// How long `phase` may take in seconds, if the workspace limits it.
    pub fn phase_seconds(&self, phase: Phase) -> Option<u32> {
        let minutes = match phase {
            Phase::Plan => self.plan_minutes,
            Phase::Apply => self.apply_minutes,
        };
        minutes.map(|minutes| u32::from(minutes) * 60)
    }

    /// How long the task of `phase` may exist in seconds. It starts before the phase, and ends after it.
    pub fn task_seconds(&self, phase: Phase) -> u32 {
        self.phase_seconds(phase).map_or(SHORTEST_TASK, |seconds| SHORTEST_TASK.max(seconds + AROUND_PHASE))
    }

    fn validate_beside(&self) -> Result<(), SpecError> {
        let Some(beside) = &self.beside else { return Ok(()) };
        let is_foreign = !beside.bucket.starts_with("plangate-ws-") && beside.bucket != self.state.bucket;

        require(
            "beside.bucket",
            is_literal(&beside.bucket, 63) && is_foreign,
            "must be a bucket that plangate does not manage",
        )?;
        require("beside.key", is_literal(&beside.key, 512), "must be an object key without `*`, `?`, `,` or `$`")?;
        require("beside.region", is_region(&beside.region), "must be the AWS region of the bucket")?;
        let has_name = self.engine_workspace.as_ref().is_none_or(|name| beside.in_engine_workspace(name).is_some());
        require("beside.key", has_name, "must be the full key, `env:/NAME/KEY`, because `engine_workspace` is set")
    }

    fn validate_backend(&self) -> Result<(), SpecError> {
        let Some(backend) = &self.backend else { return Ok(()) };
        let is_alone = self.beside.is_none() && self.old_state.is_none();
        require("backend", is_alone, "cannot be combined with `beside` or `old_state`")?;
        require("backend.bucket", backend.bucket != self.state.bucket, "must not be the bucket of `state`")?;
        backend.validate(&self.engine)?;

        let location = backend.location();
        let has_name = self.engine_workspace.as_ref().is_none_or(|name| location.in_engine_workspace(name).is_some());
        require("backend.key", has_name, "must be the full key, `env:/NAME/KEY`, because `engine_workspace` is set")
    }

    fn validate_shadow_review(&self) -> Result<(), SpecError> {
        const FIELD: &str = "shadow_review";
        if !self.shadow_review {
            return Ok(());
        }
        require(FIELD, !self.automatic_approval, "cannot be combined with `automatic_approval`")?;
        require(
            FIELD,
            !self.manages_gate,
            "cannot be combined with `manages_gate`, because no run in such a workspace can be auto-approved",
        )?;
        let examines = self.reviewer.can_approve();
        require(
            FIELD,
            examines,
            "requires a `reviewer` other than `always-escalate`, which sends every run to manual approval and so has no verdict to compare: set `reviewer` to an automated reviewer such as `rules`, or remove `shadow_review`",
        )
    }

    /// Checks the spec of workspace `id`, without access to other documents or to AWS.
    pub fn validate(&self, id: &WorkspaceId) -> Result<(), SpecError> {
        require("name", plain(&self.name, 128), "must have 1 to 128 characters, without control characters")?;
        require("name", self.name.parse::<WorkspaceId>().is_err(), "must not look like a workspace id")?;
        let version = &self.engine.version;
        let exact = version.split('.').count() == 3
            && version.len() <= 32
            && version.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'.' || b == b'-')
            && version.bytes().next().is_some_and(|b| b.is_ascii_digit());
        require("engine.version", exact, "must be an exact version such as `1.11.4`, not a range")?;
        require("state.bucket", plain(&self.state.bucket, 63), "must be the name of an S3 bucket")?;
        require("state.key", plain(&self.state.key, 512), "must be an S3 object key")?;
        require("state.region", plain(&self.state.region, 32), "must be an AWS region")?;
        self.validate_beside()?;
        self.validate_backend()?;
        let is_location = self.old_state.as_deref().is_none_or(|location| plain(location, 1024));
        require("old_state", is_location, "must be a location such as `s3://BUCKET/KEY`, or `unknown`")?;
        let has_region = self.default_region.as_deref().is_none_or(is_default_region);
        require("default_region", has_region, "must be a region such as `us-west-2`, or `none`")?;
        require(
            "top_folder",
            self.top_folder.as_deref().is_none_or(|name| name.is_ascii() && is_folder_name(name)),
            "must be the name of a single directory, in ASCII",
        )?;
        if let Some(name) = &self.engine_workspace {
            let is_name = name != "default"
                && (1..=90).contains(&name.len())
                && name.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'_' | b'-'));
            require(
                "engine_workspace",
                is_name,
                "must consist of at most 90 letters, digits, `-` and `_`, and cannot be `default`",
            )?;
            let expected =
                format!("must look like `state/{name}/terraform.tfstate`, because `engine_workspace` is set");
            require("state.key", self.state.in_engine_workspace(name).is_some(), expected)?;
        }
        for (field, arn, path) in
            [("plan_role", &self.plan_role, "plangate/plan/"), ("apply_role", &self.apply_role, "plangate/apply/")]
        {
            // The control plane may pass only roles with these paths to a task (`R20`).
            let expected =
                format!("must be `arn:aws:iam::ACCOUNT:role/{path}NAME`, where NAME contains the workspace id `{id}`");
            let name = arn.split(":role/").nth(1).and_then(|rest| rest.strip_prefix(path));
            let good = arn.starts_with("arn:aws") && plain(arn, 512) && name.is_some_and(|n| n.contains(id.as_str()));
            require(field, good, expected)?;
        }
        require("apply_role", self.plan_role != self.apply_role, "must be a different role from `plan_role`")?;
        if let Some(estate) = &self.estate {
            estate.validate(id, account_of(&self.plan_role))?;
        }
        aws_roles::validate(&self.aws_roles, id)?;
        environment::validate(&self.environment, id)?;
        require("sealed_bucket", plain(&self.sealed_bucket, 63), "must be the name of an S3 bucket")?;
        require(
            "sealed_key",
            self.sealed_key.starts_with("arn:aws") && plain(&self.sealed_key, 512),
            "must be the ARN of a KMS key",
        )?;
        require("secrets", self.secrets.len() <= 64, "must have at most 64 entries")?;
        let mut seen = std::collections::BTreeSet::new();
        for secret in &self.secrets {
            require("secrets.variable", variable_name(&secret.variable), "must be a valid input variable name")?;
            require("secrets.variable", seen.insert(&secret.variable), "must be different in each entry")?;
            let prefix = format!("/plangate/{id}/");
            let inside = secret.parameter.starts_with(&prefix) && plain(&secret.parameter, 512);
            require("secrets.parameter", inside, format!("must start with `{prefix}`"))?;
        }
        require("variables", self.variables.len() <= 200, "must have at most 200 entries")?;
        require(
            "variables",
            self.variables.keys().all(|name| variable_name(name)),
            "must have valid input variable names as keys",
        )?;
        require("var_files", self.var_files.len() <= 32, "must have at most 32 entries")?;
        let is_path = |path: &String| plain(path, 512) && !path.starts_with(['/', '~', '-']) && !path.contains('\\');
        require(
            "var_files",
            self.var_files.iter().all(is_path),
            "must contain paths relative to the configuration's directory",
        )?;
        for (field, minutes) in [("plan_minutes", self.plan_minutes), ("apply_minutes", self.apply_minutes)] {
            let fits = minutes.is_none_or(|minutes| (1..=LONGEST_PHASE).contains(&minutes));
            require(field, fits, "must be between 1 and 720")?;
        }
        let fits = self.apply_ahead_minutes.is_none_or(|minutes| (1..=LONGEST_WAIT).contains(&minutes));
        require("apply_ahead_minutes", fits, "must be between 1 and 60")?;
        let fits = self.parallelism.is_none_or(|most| (1..=MOST_PARALLELISM).contains(&most));
        require("parallelism", fits, "must be between 1 and 256")?;
        if let Some(size) = self.task_size {
            size.validate()?;
        }
        if let Some(providers) = &self.providers {
            providers.validate(id)?;
        }
        reads::validate(&self.reads, id)?;
        plan_reads::validate(&self.plan_reads)?;
        require("output_readers", self.output_readers.len() <= MOST_READERS, "must have at most 1000 entries")?;
        let expiry = (60..=LONGEST_PLAN_EXPIRY).contains(&self.plan_expiry_seconds);
        require("plan_expiry_seconds", expiry, "must be between 60 and 604800")?;
        let manages = !(self.manages_gate && self.automatic_approval);
        require("automatic_approval", manages, "cannot be combined with `manages_gate`")?;
        if let Some(budget) = &self.automatic_approval_budget {
            budget.validate()?;
        }
        self.validate_shadow_review()?;
        let channel = self.slack.as_ref().is_none_or(|slack| slack_id(&slack.channel, "CG"));
        require("slack.channel", channel, "must be a Slack channel id such as `C024BE91L`, not the channel's name")?;
        let hours = self.drift_hours.is_none_or(|hours| (1..=720).contains(&hours));
        require("drift_hours", hours, "must be between 1 and 720")?;
        self.reviewer.validate(id)?;
        if let Some(model) = &self.warning_model {
            model.validate_for_warnings(id)?;
        }
        let prose = self.review_policy.chars().nth(LONGEST_REVIEW_POLICY).is_none()
            && !self.review_policy.chars().any(|c| c.is_control() && c != '\n' && c != '\t');
        require(
            "review_policy",
            prose,
            "must have at most 8000 characters, and no control characters except line breaks and tabs",
        )
    }
}

fn estate_role_pattern(phase: &str) -> String {
    let account = "arn:aws[^:<control>]*:[^:<control>]*:[^:<control>]*:[0-9]{12}";
    schema::expand(&format!("^{account}:role/plangate/estate/{phase}/<text><workspace><text>$"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn workspace() -> (WorkspaceId, WorkspaceSpec) {
        let id = WorkspaceId::new([3; 10]);
        let spec = serde_json::from_value(serde_json::json!({
            "name": "payments", "engine": {"name": "opentofu", "version": "1.11.6"},
            "state": {"bucket": "b", "key": "state/terraform.tfstate", "region": "eu-central-1"},
            "plan_role": format!("arn:aws:iam::123456789012:role/plangate/plan/{id}-plan"),
            "apply_role": format!("arn:aws:iam::123456789012:role/plangate/apply/{id}-apply"),
            "sealed_bucket": "b", "sealed_key": "arn:aws:kms:eu-central-1:123456789012:key/1",
            "secrets": [{"variable": "db_password", "parameter": format!("/plangate/{id}/db_password")}],
            "policy": "default"
        }))
        .unwrap();
        (id, spec)
    }

    #[test]
    fn by_default_a_second_person_must_approve() {
        let (id, spec) = workspace();
        spec.validate(&id).unwrap();
        assert!(!spec.automatic_approval && !spec.manages_gate && spec.distinct_approver);
        assert_eq!(spec.plan_expiry_seconds, 3600);
        assert_eq!(spec.reviewer, ReviewerBinding::AlwaysEscalate);
    }

    #[test]
    fn roles_can_have_the_path_of_their_control_plane() {
        let (id, mut spec) = workspace();
        spec.plan_role = format!("arn:aws:iam::123456789012:role/plangate/plan/gate/gate-{id}-plan");
        spec.apply_role = format!("arn:aws:iam::123456789012:role/plangate/apply/gate/gate-{id}-apply");
        spec.validate(&id).unwrap();
    }

    #[test]
    fn the_error_names_the_invalid_field() {
        let (id, good) = workspace();
        let refused = |change: fn(&mut WorkspaceSpec)| {
            let mut spec = good.clone();
            change(&mut spec);
            spec.validate(&id).unwrap_err().field
        };
        assert_eq!(refused(|s| s.engine.version = "~> 1.11".into()), "engine.version");
        assert_eq!(refused(|s| s.apply_role = s.plan_role.clone()), "apply_role");
        assert_eq!(refused(|s| s.plan_role = "arn:aws:iam::123456789012:role/admin".into()), "plan_role");
        assert_eq!(refused(|s| s.secrets[0].parameter = "/other/db".into()), "secrets.parameter");
        assert_eq!(refused(|s| s.secrets.push(s.secrets[0].clone())), "secrets.variable");
        assert_eq!(refused(|s| drop(s.variables.insert("a b".into(), 1.into()))), "variables");
        assert_eq!(refused(|s| s.var_files.push("/etc/test.tfvars".into())), "var_files");
        assert_eq!(refused(|s| s.default_region = Some("us-west-2\nrole_arn = x".into())), "default_region");
        assert_eq!(refused(|s| s.beside = Some(s.state.clone())), "beside.bucket");
        let wildcard = |s: &mut WorkspaceSpec| {
            s.beside = Some(StateLocation { bucket: "old".into(), key: "*".into(), ..s.state.clone() });
        };
        assert_eq!(refused(wildcard), "beside.key");
        assert_eq!(refused(|s| s.plan_minutes = Some(0)), "plan_minutes");
        assert_eq!(refused(|s| s.apply_minutes = Some(721)), "apply_minutes");
        assert_eq!(refused(|s| s.apply_ahead_minutes = Some(61)), "apply_ahead_minutes");
        assert_eq!(refused(|s| s.plan_expiry_seconds = 1), "plan_expiry_seconds");
        assert_eq!(refused(|s| (s.manages_gate, s.automatic_approval) = (true, true)), "automatic_approval");
        let budget = |runs, changes| Some(ApprovalBudget { runs, changes });
        let mut spec = good.clone();
        for (wrong, right) in
            [(budget(None, None), budget(Some(1), None)), (budget(Some(1), Some(0)), budget(None, Some(1)))]
        {
            spec.automatic_approval_budget = wrong;
            assert_eq!(spec.validate(&id).unwrap_err().field, "automatic_approval_budget");
            spec.automatic_approval_budget = right;
            spec.validate(&id).unwrap();
        }
        let channel = |text: &str| Some(SlackChannel { channel: text.into(), private_messages: true });
        let mut spec = good.clone();
        spec.slack = channel("#changes");
        assert_eq!(spec.validate(&id).unwrap_err().field, "slack.channel");
        spec.slack = channel("C024BE91L");
        spec.validate(&id).unwrap();
        for (hours, good) in [(0, false), (1, true), (720, true), (721, false)] {
            spec.drift_hours = Some(hours);
            assert_eq!(spec.validate(&id).is_ok(), good, "{hours}");
        }
        assert_eq!(spec.validate(&id).unwrap_err().field, "drift_hours");
    }

    #[test]
    fn only_a_valid_model_can_warn_and_it_outdates_no_plan() {
        let (id, plain) = workspace();
        let model = |name: &str| ReviewerBinding::Bedrock { model: name.to_owned(), budgets: Default::default() };
        let with = |binding| WorkspaceSpec { warning_model: Some(binding), ..plain.clone() };

        with(model("m")).validate(&id).unwrap();
        assert!(plain.plans_like(&with(model("m"))));
        for invalid in [ReviewerBinding::AlwaysEscalate, model("")] {
            assert_eq!(with(invalid).validate(&id).unwrap_err().field, "warning_model");
        }
    }

    #[test]
    fn shadow_mode_needs_a_reviewer_and_excludes_automatic_approval() {
        let (id, mut spec) = workspace();
        spec.shadow_review = true;
        assert_eq!(spec.validate(&id).unwrap_err().field, "shadow_review");
        spec.reviewer = ReviewerBinding::Bedrock { model: "m".to_owned(), budgets: Default::default() };
        spec.validate(&id).unwrap();
        for change in
            [|s: &mut WorkspaceSpec| s.automatic_approval = true, |s: &mut WorkspaceSpec| s.manages_gate = true]
        {
            let mut other = spec.clone();
            change(&mut other);
            assert_eq!(other.validate(&id).unwrap_err().field, "shadow_review");
        }
    }

    #[test]
    fn a_task_may_exist_longer_than_its_phase() {
        let (_, mut spec) = workspace();
        assert_eq!((spec.phase_seconds(Phase::Plan), spec.task_seconds(Phase::Plan)), (None, 3600));
        (spec.plan_minutes, spec.apply_minutes) = (Some(5), Some(120));
        assert_eq!((spec.phase_seconds(Phase::Plan), spec.task_seconds(Phase::Plan)), (Some(300), 3600));
        assert_eq!((spec.phase_seconds(Phase::Apply), spec.task_seconds(Phase::Apply)), (Some(7200), 7800));
    }

    #[test]
    fn the_key_of_a_state_contains_the_engines_workspace() {
        let (id, good) = workspace();
        let checked = |name: &str, key: &str| {
            let state = StateLocation { key: key.to_owned(), ..good.state.clone() };
            let spec = WorkspaceSpec { engine_workspace: Some(name.to_owned()), state, ..good.clone() };
            spec.validate(&id).map_err(|error| error.field)
        };
        assert_eq!(checked("test", "state/test/terraform.tfstate"), Ok(()));
        for key in ["state/terraform.tfstate", "test/x", "state/test", "state/test/", "/test/x", "a/test/../x"] {
            assert_eq!(checked("test", key), Err("state.key"), "{key}");
        }
        for name in ["default", "", "a b", "a/b", ".."] {
            assert_eq!(checked(name, &format!("state/{name}/x")), Err("engine_workspace"), "{name}");
        }
        let state = StateLocation { key: "env:/test/a/x".into(), ..good.state.clone() };
        assert_eq!(state.in_engine_workspace("test"), Some(("env:", "a/x")));
    }

    #[test]
    fn instructions_to_the_reviewer_are_bounded_and_free_of_control_characters() {
        let (id, good) = workspace();
        let with = |text: &str| WorkspaceSpec { review_policy: text.to_owned(), ..good.clone() }.validate(&id);
        with("Tags may change.\n\tNothing else.").unwrap();
        assert_eq!(with("\u{1b}[2J").unwrap_err().field, "review_policy");
        assert_eq!(with(&"x".repeat(LONGEST_REVIEW_POLICY + 1)).unwrap_err().field, "review_policy");
    }

    #[test]
    fn a_target_account_has_a_role_for_each_phase_and_is_not_the_home_account() {
        let (id, good) = workspace();
        let role =
            |account: &str, phase: &str| format!("arn:aws:iam::{account}:role/plangate/estate/{phase}/{id}-{phase}");
        let checked = |plan_role: String, apply_role: String| {
            let spec = WorkspaceSpec { estate: Some(Estate { plan_role, apply_role }), ..good.clone() };
            spec.validate(&id).map_err(|error| error.field)
        };
        let (other, third) = ("444455556666", "777788889999");
        assert_eq!(checked(role(other, "plan"), role(other, "apply")), Ok(()));
        assert_eq!(checked(role(other, "apply"), role(other, "apply")), Err("estate.plan_role"));
        assert_eq!(checked(role(other, "plan"), role(other, "plan")), Err("estate.apply_role"));
        assert_eq!(checked(role(other, "plan"), role(third, "apply")), Err("estate.apply_role"));
        let home = account_of(&good.plan_role).unwrap();
        assert_eq!(checked(role(home, "plan"), role(home, "apply")), Err("estate.plan_role"));
        let other_workspace = "arn:aws:iam::444455556666:role/plangate/estate/apply/ws-fedcba9876543210-apply";
        assert_eq!(checked(role(other, "plan"), other_workspace.to_owned()), Err("estate.apply_role"));
        let administrator = "arn:aws:iam::444455556666:role/administrator";
        assert_eq!(checked(administrator.to_owned(), role(other, "apply")), Err("estate.plan_role"));
        let estate = Estate { plan_role: role(other, "plan"), apply_role: role(other, "apply") };
        assert_eq!((estate.role(Phase::Plan), estate.role(Phase::Apply)), (&*estate.plan_role, &*estate.apply_role));
    }
}
