//! Work orders: the exact instructions for a runner. The order of an apply has detached signatures.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::{LiveState, Offered, Outputs, SOURCES_LIMIT};
use plangate_base::purpose::CommitId;
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::types::{
    Kind, LockFile, Phase, PlanOptions, PlanVariable, RedactionRule, StoredObject, VariableSource,
};
use plangate_base::untrusted::{self, UntrustedError};
use plangate_plan::setup::BackendLocks;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::settings::aws_roles::{self, AwsRole, DEFAULT_PROFILE, GATE_PROFILE};
use crate::settings::backend::KeptBackend;
use crate::settings::environment::{self, EnvironmentVariable};
use crate::settings::providers::ProviderSources;
use crate::settings::reads::RemoteState;
use crate::settings::workspace::{Engine, Estate, NO_REGION, SecretReference, StateLocation, is_default_region};
use crate::state::StateIdentity;
use crate::state::UnsavedState;

/// The maximum size of an order, in bytes.
pub const ORDER_LIMIT: usize = SOURCES_LIMIT + 1024 * 1024;

/// The release that this program writes into work orders, and the only one whose orders its runner executes.
pub const RELEASE: &str = concat!(env!("CARGO_PKG_VERSION_MAJOR"), ".", env!("CARGO_PKG_VERSION_MINOR"));

schema_tag!(pub OrderSchema = "plangate.work-order.v1");

/// The intended reader of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum OrderAudience {
    /// The runner.
    #[serde(rename = "plangate-runner")]
    Runner,
}

/// The two roles of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.roles")]
pub struct Roles {
    /// The ARN of the role of the plan phase.
    pub plan: String,
    /// The ARN of the role of the apply phase.
    pub apply: String,
}

/// The workspace's own storage.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Sealed {
    /// The bucket for the state, the plan files, and any state that OpenTofu or Terraform could not save.
    pub bucket: String,
    /// The KMS key that encrypts these objects.
    pub key_arn: String,
}

/// The instructions for the runner, at most 262144 bytes, or 9 MiB with `sources`. The work order of an apply has
/// `approved` and detached signatures, and that of a plan has neither.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "work-order.v1", title = "A work order")]
#[schemars(extend("if" = { "properties": { "phase": { "const": "apply" } } }))]
#[schemars(extend("then" = { "required": ["approved"], "properties": { "kind": { "const": "applicable" } } }))]
#[schemars(extend("else" = { "properties": { "approved": false } }))]
pub struct WorkOrder {
    /// Always `plangate.work-order.v1`.
    pub schema: OrderSchema,
    /// Always `plangate-runner`.
    pub audience: OrderAudience,
    /// The release of the control plane, such as `0.9`. A runner of another release refuses the work order. Absent in the
    /// stored work orders of releases before 0.9.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub release: Option<String>,
    /// The run.
    pub run: RunId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The kind of the run. A plan-only run is never applied.
    pub kind: Kind,
    /// Whether the plan is that of a pull request, which its merge applies. The apply then compares the plan file with
    /// the bundle and the current secrets.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub on_merge: bool,
    /// The phase to execute.
    pub phase: Phase,
    /// Always 1, because no phase is repeated.
    #[schemars(extend("const" = 1))]
    pub attempt: u32,
    /// The fencing token with which the run holds the workspace lock, or 0 if it holds none.
    pub fence: u64,
    /// The time at which the work order was written.
    pub issued_at: Timestamp,
    /// The time at which the work order expires. For an apply, this is when the plan expires.
    pub expires_at: Timestamp,
    /// The roles of the workspace. The runner must have the role of the phase.
    pub roles: Roles,
    /// The roles in the target account, if that is another account. OpenTofu or Terraform gets the role for the phase.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub estate: Option<Estate>,
    /// The roles that replace the configuration's profiles and `assume_role` blocks. They are the same for the plan and
    /// the apply.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub aws_roles: Vec<AwsRole>,
    /// The environment variables for providers. They are the same for the plan and the apply.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub environment: Vec<EnvironmentVariable>,
    /// The configuration bundle.
    pub bundle: StoredObject,
    /// OpenTofu or Terraform, and its exact version.
    pub engine: Engine,
    /// The location of the state.
    pub state: StateLocation,
    /// The team's own backend, if `state` is in it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub backend: Option<KeptBackend>,
    /// The state of another tool, which a plan-only run reads in place of `state`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub beside: Option<StateLocation>,
    /// The `default_region` of the workspace.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub default_region: Option<String>,
    /// The secret variables, whose values the runner reads itself.
    pub secrets: Vec<SecretReference>,
    /// How long the phase may take in seconds. Without it, the limit of the runner's image applies.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1, max = 43_200))]
    pub phase_seconds: Option<u32>,
    /// The workspace's `parallelism`, if it is set.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1, max = 256))]
    pub parallelism: Option<u16>,
    /// The OpenTofu or Terraform CLI workspace, if it is not `default`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub engine_workspace: Option<String>,
    /// The variable values from the workspace settings.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub variables: BTreeMap<String, Value>,
    /// The variable files from the workspace settings, relative to the configuration's directory.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub var_files: Vec<String>,
    /// The commit that is planned. It stays readable where a variable passes it on. Only the order of a plan has it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub commit: Option<CommitId>,
    /// The options of the plan.
    #[serde(skip_serializing_if = "PlanOptions::is_default", default)]
    pub options: PlanOptions,
    /// Whether the plan must not refresh, because it checks an approved plan that did not.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub skip_refresh: bool,
    /// The policy's redaction rules, so that no lookup sends a redacted value. Only the order of a plan has them.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub withhold: Vec<RedactionRule>,
    /// The same for the values that the policy declares public.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub public_values: Vec<String>,
    /// The state that an earlier apply may have failed to save. The plan compares it with the state that it reads.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unsaved: Option<Box<UnsavedState>>,
    /// The settings for private registries and mirrors of providers.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub providers: Option<ProviderSources>,
    /// The workspaces whose outputs the configuration can read. They are the same for the plan and the apply.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub sources: Vec<Source>,
    /// The storage for the plan file.
    pub sealed: Sealed,
    /// The approved plan. Present only in the work order of an apply.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub approved: Option<ApprovedPlan>,
}

/// A workspace whose outputs a configuration can read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Source {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The workspace's name, or its id if the run is not allowed to read it.
    pub name: String,
    /// The locations at which `terraform_remote_state` blocks look for its state.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub remote_states: Vec<RemoteState>,
    /// The workspace's outputs. The runner compares them with the outputs that the workspace itself published.
    pub outputs: Offered<Outputs>,
    /// Where the runner reads the outputs itself, if another tool has written that workspace's state.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub live: Option<LiveState>,
}

/// The approved plan, identified by its exact content.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApprovedPlan {
    /// The plan file.
    pub artifact: StoredObject,
    /// The digest of the approved redacted plan.
    pub projection: Digest,
    /// The redaction rules of that redacted plan. They are needed to create the same redacted plan again.
    pub withhold: Vec<RedactionRule>,
    /// The values that the policy declares public.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub public_values: Vec<String>,
    /// The dependency lock file.
    pub lock_file: LockFile,
    /// The state that the plan was made against.
    pub state: StateIdentity,
    /// The digests of the outputs that the plan has read directly from the states of other workspaces.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub live_outputs: BTreeMap<WorkspaceId, Digest>,
}

impl WorkOrder {
    /// Whether it orders a plan without the workspace lock, which may use mock outputs and outputs that are about to change.
    pub fn is_preview(&self) -> bool {
        self.kind == Kind::PlanOnly || self.on_merge && self.phase == Phase::Plan
    }

    /// Returns the state that the engine reads.
    pub fn planned_state(&self) -> &StateLocation {
        self.beside.as_ref().unwrap_or(&self.state)
    }

    /// Returns the default region of providers, if the workspace names one.
    pub fn named_region(&self) -> Option<&str> {
        self.default_region.as_deref().filter(|region| *region != NO_REGION)
    }

    /// The settings of the `s3` backend, with the names and types that the engine uses (`R1`): the location of the
    /// state, with the team's key and locks, or else the sealed key and a lock object beside the state.
    pub fn backend_settings(&self) -> BTreeMap<&'static str, Value> {
        let mut settings = self.backend.as_ref().map_or_else(|| self.sealed_settings(), KeptBackend::settings);
        let state = self.planned_state();
        let workspace = self.engine_workspace.as_deref().and_then(|name| state.in_engine_workspace(name));

        settings.insert("bucket", Value::from(state.bucket.as_str()));
        settings.insert("key", Value::from(workspace.map_or(state.key.as_str(), |(_, key)| key)));
        settings.insert("region", Value::from(state.region.as_str()));
        settings.extend(workspace.map(|(prefix, _)| ("workspace_key_prefix", Value::from(prefix))));
        settings
    }

    fn sealed_settings(&self) -> BTreeMap<&'static str, Value> {
        let mut settings =
            BTreeMap::from([("encrypt", Value::from(true)), ("kms_key_id", Value::from(self.sealed.key_arn.as_str()))]);
        // Side by side, nothing is locked, so an engine without the setting can plan.
        if self.beside.is_none() || self.engine.has_lock_file() {
            settings.insert("use_lockfile", Value::from(true));
        }
        settings
    }

    /// The same settings as values of `-backend-config`: `name=value`.
    pub fn backend_arguments(&self) -> impl Iterator<Item = String> {
        self.backend_settings().into_iter().map(|(name, value)| match value {
            Value::String(text) => format!("{name}={text}"),
            other => format!("{name}={other}"),
        })
    }

    /// The AWS profiles of the engine in this phase, each with the role that is assumed for it. `None` is the workspace's own role.
    /// Empty if the engine needs no profiles.
    pub fn aws_profiles(&self) -> BTreeMap<String, Option<&str>> {
        if self.estate.is_none() && self.aws_roles.is_empty() {
            return BTreeMap::new();
        }
        let usual = self.estate.as_ref().map(|estate| estate.role(self.phase));
        let mapped = self.aws_roles.iter().enumerate();
        let mapped = mapped.map(|(index, one)| (one.profile_name(index), one.assumed(self.phase).or(usual)));
        mapped.chain([(DEFAULT_PROFILE.to_owned(), usual), (GATE_PROFILE.to_owned(), None)]).collect()
    }

    /// The team's backend, as a projection shows it among the variables. No variable has such a name.
    pub fn shown_backend(&self, team: Option<&BackendLocks>) -> Option<PlanVariable> {
        let value = Some(Value::from(self.backend.as_ref()?.summary(team)));
        Some(PlanVariable { name: "backend.s3".to_owned(), source: VariableSource::Workspace, value })
    }

    /// The entries of `aws_roles` and `environment`, as a projection shows them among the variables. No variable has such a name.
    pub fn provider_settings(&self) -> Vec<PlanVariable> {
        let roles = self.aws_roles.iter().enumerate();
        let roles = roles.map(|(index, one)| (format!("aws_roles[{index}]"), serde_json::json!(one)));
        let variables = self.environment.iter().map(|one| {
            let mut entry = serde_json::json!(one);
            if let Some(fields) = entry.as_object_mut() {
                fields.retain(|field, _| field != "name" && field != "phase");
            }
            let phase = one.phase.map_or(String::new(), |phase| format!(".{phase}"));
            (format!("environment.{}{phase}", one.name), entry)
        });
        let region =
            self.named_region().map(|name| ("environment.AWS_REGION".to_owned(), serde_json::json!({ "value": name })));
        let shown = |(name, value)| PlanVariable { name, source: VariableSource::Workspace, value: Some(value) };
        roles.chain(variables).chain(region).map(shown).collect()
    }

    /// Reads an order. The caller must check whether the order is meant for it.
    ///
    /// # Errors
    /// The bytes are not an order, or the phase does not match the other fields.
    pub fn parse_untrusted(bytes: &[u8]) -> Result<Self, UntrustedError> {
        let order: Self = untrusted::parse("work order", bytes, ORDER_LIMIT)?;
        let malformed = |detail: &str| Err(UntrustedError::Malformed { what: "work order", detail: detail.to_owned() });
        match (order.phase, order.kind, order.approved.is_some()) {
            (Phase::Plan, _, false) | (Phase::Apply, Kind::Applicable, true) => {}
            (Phase::Apply, Kind::PlanOnly, _) => return malformed("a plan-only run is never applied"),
            _ => return malformed("`approved` does not match the phase"),
        }
        let reads_live = order.sources.iter().any(|source| source.live.is_some());
        let only_observes = order.beside.is_some() || (reads_live && order.backend.is_none());
        if only_observes && order.kind != Kind::PlanOnly {
            return malformed("a workspace in side-by-side mode (`beside`) can only plan");
        }
        if let Some(backend) = &order.backend {
            if order.beside.is_some() || backend.location() != order.state {
                return malformed("`backend` does not have the state");
            }
            if let Err(error) = backend.validate(&order.engine) {
                return malformed(&error.to_string());
            }
        }
        if !order.default_region.as_deref().is_none_or(is_default_region) {
            return malformed("`default_region` is not a region");
        }
        if order.attempt != 1 {
            return malformed("`attempt` is not 1");
        }
        if order.engine_workspace.as_ref().is_some_and(|name| order.planned_state().in_engine_workspace(name).is_none())
        {
            return malformed("the state's key does not contain `engine_workspace`");
        }
        // The runner does not rely on the control plane for what steers its engine.
        let settings = aws_roles::validate(&order.aws_roles, &order.workspace)
            .and_then(|()| environment::validate(&order.environment, &order.workspace));
        if let Err(error) = settings {
            return malformed(&error.to_string());
        }
        if let Err(detail) = order.options.check() {
            return malformed(detail);
        }
        Ok(order)
    }
}

/// The algorithm of a signature.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum SignatureAlgorithm {
    /// ECDSA with P-256 and SHA-256, in DER.
    #[serde(rename = "ECDSA_SHA_256")]
    EcdsaSha256,
}

/// A signature of the exact bytes of a work order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Signature {
    /// The ARN of the key.
    pub key_id: String,
    /// ECDSA over P-256 and SHA-256, DER.
    pub algorithm: SignatureAlgorithm,
    /// The signature in base64.
    pub signature: String,
}

/// Detached signatures over the exact bytes of the work order of an apply; at most 16384 bytes. One valid signature of
/// a known key is enough.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "signatures.v1", title = "The signatures of a work order")]
pub struct Signatures {
    /// One or more. One valid signature with a known key is sufficient.
    #[schemars(length(min = 1, max = 8))]
    pub signatures: Vec<Signature>,
}

impl Signatures {
    /// Reads the signatures.
    ///
    /// # Errors
    /// The bytes are not a list of one to eight signatures.
    pub fn parse_untrusted(bytes: &[u8]) -> Result<Self, UntrustedError> {
        let signatures: Self = untrusted::parse("list of signatures", bytes, 16 * 1024)?;
        if signatures.signatures.is_empty() || signatures.signatures.len() > 8 {
            let detail = "expected one to eight signatures".to_owned();
            return Err(UntrustedError::Malformed { what: "list of signatures", detail });
        }
        Ok(signatures)
    }
}
