//! The policy of a workspace, which the guardrails compare a plan with (`R31`). The document is strict, and the defaults
//! deny what could do harm.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::pattern::Pattern;
use plangate_base::schema;
use plangate_base::schema_tag;
use plangate_base::types::RedactionRule;
use plangate_base::untrusted::{self, UntrustedError};
use plangate_plan::canonical;
use plangate_plan::restrictions::matches_address;
use plangate_secrets::RedactionPolicy;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::apply_hours::{ApplyHours, Calendar};
use crate::approval_rules::{self, ApprovalRule};
use crate::forbid_entry::{self, ForbidEntry};
use crate::test_case::TestCase;
use crate::toggles::{ReassemblyRules, Toggle};

/// The largest policy document, in bytes.
pub const POLICY_LIMIT: usize = 64 * 1024;
/// The default budget of a projection, in canonical bytes (`R27`).
pub const DEFAULT_BUDGET: u64 = 128 * 1024;
/// The largest budget that a policy may set. A projection must fit into payloads that AWS limits to 256 KB.
pub const LARGEST_BUDGET: u64 = 192 * 1024;

/// The largest total size of the custom rules, in bytes.
pub const CUSTOM_RULES_LIMIT: usize = 32 * 1024;

schema_tag!(pub PolicySchema = "plangate.policy.v1");

/// A kind of change that raises a finding for a protected resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ProtectedFrom {
    /// The resource is destroyed, including as part of a replacement.
    Delete,
    /// A new object replaces the resource.
    Replace,
    /// The resource is removed from the state without being destroyed.
    Forget,
    /// Any change, including moves and imports.
    Any,
}

/// A set of protected resources. A resource belongs to the set if its type matches one of `types` and its address
/// matches one of `addresses`. An omitted list matches everything, but at least one of the two lists is required.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(extend("anyOf" = [
    schema::has_items("types"),
    schema::has_items("addresses"),
]))]
pub struct Protect {
    /// The resource types to protect, as patterns in which `*` matches any characters. Default: all types. Each entry
    /// needs `types` or `addresses`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub types: Vec<Pattern>,
    /// The resource addresses to protect, as patterns in which `*` matches any characters. Instance keys can be left
    /// out. Default: all addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Pattern>,
    /// The kinds of change that raise a finding for these resources. `delete` includes a replacement that destroys the
    /// old object, `forget` is removal from the state, and `any` includes moves and imports.
    #[schemars(length(min = 1))]
    pub on: Vec<ProtectedFrom>,
}

impl Protect {
    /// Whether a resource belongs to the class.
    pub fn covers(&self, kind: &str, address: &str) -> bool {
        (self.types.is_empty() || self.types.iter().any(|pattern| pattern.matches(kind)))
            && (self.addresses.is_empty() || self.addresses.iter().any(|pattern| matches_address(pattern, address)))
    }
}

/// The maximum numbers of changed resources in a plan. A plan that exceeds one raises a finding that requires manual
/// approval. An omitted field sets no limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "policy.v1.max_changes")]
pub struct MaxChanges {
    /// The maximum number of resource changes of all kinds, including data source reads during the apply and removals
    /// from the state. A replacement counts as one change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub total: Option<u64>,
    /// The maximum number of created resources. A replacement that keeps the old object (`destroy = false`) also
    /// counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub create: Option<u64>,
    /// The maximum number of resources that are updated in place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub update: Option<u64>,
    /// The maximum number of destroyed resources, not counting replacements.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delete: Option<u64>,
    /// The maximum number of replaced resources.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replace: Option<u64>,
}

/// The numeric limits of a policy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Limits {
    /// The maximum numbers of changed resources in a plan that can be auto-approved.
    pub max_changes: MaxChanges,
    /// The maximum size in bytes of a redacted plan that can be auto-approved.
    #[schemars(range(min = 1, max = LARGEST_BUDGET))]
    pub projection_budget_bytes: u64,
    /// Whether all updates that change only tags together count as one change.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub count_tag_updates_once: bool,
}

/// Whether a change that may widen access raises a finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum AccessWidening {
    /// A change that may widen access raises a finding that requires manual approval. It can still be approved.
    #[default]
    Deny,
    /// Changes are not checked for wider access.
    Allow,
}

/// Custom rules in Rego. Each element of the set `deny` in `package main` raises a finding that requires manual
/// approval. The rules are stored with the policy, and never come from the proposed configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CustomRules {
    /// The source of each Rego module, keyed by a file name that ends in `.rego`.
    #[schemars(with = "schema::RegoModules", extend("minProperties" = 1))]
    pub modules: BTreeMap<String, String>,
}

impl CustomRules {
    /// The digest of the canonical bytes. The record of a run names it (`R33`).
    pub fn digest(&self) -> Digest {
        // This cannot fail, because the type contains strings only.
        Digest::of(&canonical::to_bytes(self).unwrap_or_default())
    }

    /// Whether there is at least one module, each name is valid, and the size is at most [`CUSTOM_RULES_LIMIT`].
    pub fn is_valid(&self) -> bool {
        let valid_name = |name: &str| {
            let letters = name.bytes().all(|b| b.is_ascii_alphanumeric() || b"._-/".contains(&b));
            letters && name.ends_with(".rego") && name.len() <= 100
        };
        let size: usize = self.modules.values().map(String::len).sum();
        !self.modules.is_empty() && size <= CUSTOM_RULES_LIMIT && self.modules.keys().all(|name| valid_name(name))
    }
}

/// The `spec` of a policy: which changes raise a finding, who must approve them, and when applies can start. A finding
/// only requires manual approval, including one from a `deny_*` setting; use `forbid` to block a change. A policy can
/// have at most 65536 bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "policy.v1", title = "A policy")]
pub struct Policy {
    /// The format and version of the policy.
    pub schema: PolicySchema,
    /// Protected resources: changing one in a way that its entry lists under `on` raises a finding that requires manual
    /// approval. `[]` protects nothing. See docs/guides/policies.md.
    #[serde(default = "default_protect")]
    pub protect: Vec<Protect>,
    /// If true, `protect` treats a replacement that only creates a new revision, such as that of an ECS task
    /// definition, as an update. See docs/guides/policies.md#allow-the-replacements-of-a-normal-release.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub allow_revisions: bool,
    /// If true, resources that each application release replaces by design, such as the permissions of a Lambda
    /// version, are checked as updates instead of replacements. See docs/guides/policies.md#allow-the-replacements-of-a-normal-release.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub allow_release_replacements: bool,
    /// If true, all updates that change only tags together count as one change for `max_changes`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub count_tag_updates_once: bool,
    /// Limits on the number of changed resources. A plan that exceeds a limit raises a finding that requires manual
    /// approval. An omitted field sets no limit, so `{}` sets none at all. See docs/guides/policies.md.
    #[serde(default = "default_max_changes")]
    pub max_changes: MaxChanges,
    /// The most US dollars by which a plan can raise the fixed monthly cost without a finding. With it, a missing price file
    /// and a new or resized resource that is not priced are findings too. Default: no limit. See
    /// docs/guides/cost-estimates.md#limit-the-cost.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_monthly_increase: Option<u32>,
    /// The maximum size of the redacted plan, in bytes of canonical JSON. A larger plan raises a finding that requires
    /// manual approval (`R27`).
    #[serde(default = "default_projection_budget")]
    #[schemars(range(min = 1, max = LARGEST_BUDGET))]
    pub projection_budget_bytes: u64,
    /// Patterns for the resource types that can change without a finding. A change to any other type requires manual
    /// approval. Default: all types.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allowed_types: Option<Vec<Pattern>>,
    /// Patterns for the providers that a plan can use without a finding, by full source address, such as
    /// `registry.opentofu.org/hashicorp/*`. Any other provider requires manual approval. Built-in resources belong to
    /// `terraform.io/builtin/terraform`. Default: all providers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allowed_providers: Option<Vec<Pattern>>,
    /// If true, a changed output raises a finding that requires manual approval. It does not block the change.
    #[serde(default)]
    pub deny_output_changes: bool,
    /// If true, drift (a resource that was changed outside the configuration) raises a finding that requires manual
    /// approval. It does not block the run.
    #[serde(default = "default_true")]
    pub deny_drift: bool,
    /// If true, moving or importing a resource raises a finding that requires manual approval. It does not block the
    /// change.
    #[serde(default = "default_true")]
    pub deny_moves_and_imports: bool,
    /// If true, a provisioner, a data source or a provider action that runs a program raises a finding that requires
    /// manual approval. It does not keep the program from running. See docs/guides/programs.md.
    #[serde(default = "default_true")]
    pub deny_program_execution: bool,
    /// With `deny`, a change that may widen access, such as a new IAM permission or an open port, raises a finding that
    /// requires manual approval. It does not block the change. `allow` turns this check off. See
    /// docs/reference/access-findings.md#changes-that-widen-access.
    #[serde(default)]
    pub access_widening: AccessWidening,
    /// If true, a change that removes a safeguard (such as backups), stops or disrupts a service, takes access away or
    /// reduces monitoring raises a finding that requires manual approval. It does not block the change. See
    /// docs/reference/harm-findings.md#harmful-changes.
    #[serde(default = "default_true", skip_serializing_if = "Clone::clone")]
    #[schemars(!skip_serializing_if)]
    pub deny_harm: bool,
    /// Test cases for the policy: sample changes and their expected findings. A policy with a failing case cannot be
    /// stored. The cases do not affect any run. See docs/guides/policy-tests.md#add-test-cases-to-a-policy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tests: Vec<TestCase>,
    /// Attributes that are always redacted in plans, even if they are not marked as sensitive. See
    /// docs/guides/policies.md.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withhold: Vec<RedactionRule>,
    /// Values that are not secrets although a plan marks them as sensitive, or they look like keys. A marked attribute
    /// stays redacted, but other attributes that contain such a value stay readable. Each value can have at most 256 bytes. See
    /// docs/reference/redaction.md#exceptions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100), inner(length(min = 1, max = 256)))]
    pub public_values: Vec<String>,
    /// Patterns for the names, ARNs or addresses of plangate's own resources, and of the workspace's roles, state and
    /// keys. Changing a resource that contains a match raises the finding `touches-gate`, which requires manual
    /// approval.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gate_resources: Vec<Pattern>,
    /// Patterns for the addresses of the resources that can newly grant access to the ARN from `aws_caller_identity`,
    /// which is the plan role's. Any other such grant fails the run. A listed one still raises the finding
    /// `plan-role-granted`. See docs/reference/access-findings.md#permissions-granted-to-the-plan-role.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub plan_role_grants: Vec<Pattern>,
    /// Custom rules in Rego, at most 32768 bytes in total. Each denial raises a finding that requires manual approval.
    /// See docs/guides/custom-rules.md.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own_rules: Option<CustomRules>,
    /// The hours in which an apply is allowed to start (a maintenance window). They do not affect findings. Default:
    /// any time. See docs/guides/maintenance-window.md.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub apply_hours: Option<ApplyHours>,
    /// Requires several approvers, or approvers from a group, for plans with certain findings. One person's approval
    /// counts for every entry that the person qualifies for. Default: one approver. See
    /// docs/guides/more-approvers.md.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub approvals: Vec<ApprovalRule>,
    /// Changes that are blocked: a matching run fails, and no approval can override that. See docs/guides/forbid.md.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 50))]
    pub forbid: Vec<ForbidEntry>,
    /// Alternative variable values that `plangate reassemble` tries in order to find a plan without findings. Other
    /// runs are not affected. See docs/guides/variants.md.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reassembly: Option<ReassemblyRules>,
}

const fn default_true() -> bool {
    true
}

const fn default_projection_budget() -> u64 {
    DEFAULT_BUDGET
}

const fn default_max_changes() -> MaxChanges {
    MaxChanges { total: Some(10), create: None, update: None, delete: None, replace: None }
}

fn default_protect() -> Vec<Protect> {
    let on = vec![ProtectedFrom::Delete, ProtectedFrom::Replace, ProtectedFrom::Forget];
    vec![Protect { types: Pattern::new("*").into_iter().collect(), addresses: Vec::new(), on }]
}

/// The policy without any field set: small plans that create or update ordinary resources are eligible.
impl Default for Policy {
    fn default() -> Self {
        Self {
            schema: PolicySchema::V1,
            protect: default_protect(),
            allow_revisions: false,
            allow_release_replacements: false,
            count_tag_updates_once: false,
            max_changes: default_max_changes(),
            max_monthly_increase: None,
            projection_budget_bytes: DEFAULT_BUDGET,
            allowed_types: None,
            allowed_providers: None,
            deny_output_changes: false,
            deny_drift: true,
            deny_moves_and_imports: true,
            deny_program_execution: true,
            access_widening: AccessWidening::Deny,
            deny_harm: true,
            tests: Vec::new(),
            withhold: Vec::new(),
            public_values: Vec::new(),
            gate_resources: Vec::new(),
            plan_role_grants: Vec::new(),
            own_rules: None,
            apply_hours: None,
            approvals: Vec::new(),
            forbid: Vec::new(),
            reassembly: None,
        }
    }
}

/// Why a document is not a valid policy.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PolicyError {
    /// The document does not match the schema.
    #[error(transparent)]
    Schema(#[from] UntrustedError),
    /// A rule names a reason that no finding has.
    #[error(
        "the policy's `{field}` lists `{code}`, which is not a finding code; docs/reference/reasons.md lists the codes"
    )]
    UnknownReason {
        /// The field.
        field: &'static str,
        /// The code, without characters that no code has.
        code: String,
    },
    /// The value of a field is not allowed.
    #[error("the policy's `{field}` {problem}")]
    Field {
        /// The field.
        field: &'static str,
        /// What the field must contain.
        problem: &'static str,
    },
}

impl Policy {
    /// Reads a policy document strictly.
    ///
    /// # Errors
    /// If the document does not match the schema, or the value of a field is not allowed.
    pub fn parse_untrusted(bytes: &[u8]) -> Result<Self, PolicyError> {
        let policy: Self = untrusted::parse("policy", bytes, POLICY_LIMIT)?;
        policy.validate()?;
        Ok(policy)
    }

    /// Checks the conditions that the types do not express.
    ///
    /// # Errors
    /// The first field whose value is not allowed.
    pub fn validate(&self) -> Result<(), PolicyError> {
        let require =
            |valid: bool, field, problem| if valid { Ok(()) } else { Err(PolicyError::Field { field, problem }) };
        let complete = |rule: &Protect| !(rule.on.is_empty() || rule.types.is_empty() && rule.addresses.is_empty());
        require(
            self.protect.iter().all(complete),
            "protect",
            "must have `on`, and `types` or `addresses`, in each entry",
        )?;
        let budget = (1..=LARGEST_BUDGET).contains(&self.projection_budget_bytes);
        require(budget, "projection_budget_bytes", "must be between 1 and 196608")?;
        let rules = self.own_rules.as_ref().is_none_or(CustomRules::is_valid);
        require(
            rules,
            "own_rules",
            "must have at least one module, with file names that end in `.rego` and at most 32768 bytes of text",
        )?;
        self.calendar()?;
        if let Some(code) =
            approval_rules::unknown_reason(self.approvals.iter().flat_map(|rule| &rule.reasons).map(String::as_str))
        {
            return Err(PolicyError::UnknownReason { field: "approvals", code });
        }
        if let Some(problem) = approval_rules::problem_of(&self.approvals) {
            return Err(PolicyError::Field { field: "approvals", problem });
        }
        if let Some(code) =
            approval_rules::unknown_reason(self.forbid.iter().flat_map(|entry| &entry.reasons).map(String::as_str))
        {
            return Err(PolicyError::UnknownReason { field: "forbid", code });
        }
        if let Some(problem) = forbid_entry::problem_of(&self.forbid) {
            return Err(PolicyError::Field { field: "forbid", problem });
        }
        if let Some(rules) = &self.reassembly {
            if let Some(code) = approval_rules::unknown_reason(rules.toggles.iter().flat_map(Toggle::codes)) {
                return Err(PolicyError::UnknownReason { field: "reassembly", code });
            }
            if let Some(problem) = rules.problem() {
                return Err(PolicyError::Field { field: "reassembly", problem });
            }
        }
        let fit =
            self.public_values.len() <= 100 && self.public_values.iter().all(|value| (1..=256).contains(&value.len()));
        require(fit, "public_values", "can have at most 100 values, each of 1 to 256 bytes")?;
        let complete = |rule: &RedactionRule| !rule.types.is_empty() && !rule.paths.is_empty();
        let patterns = self.withhold.iter().all(complete) && RedactionPolicy::from_rules(&self.withhold).is_ok();
        require(patterns, "withhold", "must have `types` and `paths` in each entry, with patterns of 1 to 512 bytes")
    }

    /// The hours in which applies may begin, if the policy limits them.
    ///
    /// # Errors
    /// If a field is invalid. This cannot happen for a validated policy.
    pub fn calendar(&self) -> Result<Option<Calendar>, PolicyError> {
        let calendar = self.apply_hours.as_ref().map(ApplyHours::calendar).transpose();
        calendar.map_err(|(field, problem)| PolicyError::Field { field, problem })
    }

    /// The attributes that are always hidden.
    ///
    /// # Errors
    /// If a pattern is invalid. This cannot happen for a validated policy.
    pub fn withhold(&self) -> Result<RedactionPolicy, PolicyError> {
        RedactionPolicy::from_rules(&self.withhold).map(|hidden| hidden.with_public(&self.public_values)).map_err(
            |_| PolicyError::Field {
                field: "withhold",
                problem: "must have `types` and `paths` in each entry, with patterns of 1 to 512 bytes",
            },
        )
    }

    /// The limits that are numbers, for texts about findings.
    pub const fn limits(&self) -> Limits {
        Limits {
            max_changes: self.max_changes,
            projection_budget_bytes: self.projection_budget_bytes,
            count_tag_updates_once: self.count_tag_updates_once,
        }
    }

    /// The canonical bytes, as the policy is stored.
    ///
    /// # Errors
    /// Never, because a policy always has a JSON form.
    pub fn to_bytes(&self) -> Result<Vec<u8>, serde_json::Error> {
        canonical::to_bytes(self)
    }

    /// The digest of the canonical bytes. Each run records the digest of its policy (`R33`). A default value and the same
    /// value set explicitly have the same digest.
    pub fn digest(&self) -> Digest {
        // This cannot fail, because a policy contains strings, numbers and lists only.
        Digest::of(&self.to_bytes().unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Policy, PolicyError> {
        Policy::parse_untrusted(text.as_bytes())
    }

    #[test]
    fn missing_fields_have_defaults() {
        let policy = parse(r#"{"schema":"plangate.policy.v1"}"#).unwrap();
        assert_eq!(policy, Policy::default());
        assert_eq!(policy.digest(), Policy::default().digest());
        let explicit = Policy::default().to_bytes().unwrap();
        assert_eq!(Policy::parse_untrusted(&explicit).unwrap(), Policy::default());
    }

    #[test]
    fn a_policy_is_read_strictly() {
        for bad in [
            "{}",
            r#"{"schema":"plangate.policy.v2"}"#,
            r#"{"schema":"plangate.policy.v1","unheard_of":true}"#,
            r#"{"schema":"plangate.policy.v1","max_changes":{"total":-1}}"#,
            r#"{"schema":"plangate.policy.v1","max_changes":{"totl":1}}"#,
            r#"{"schema":"plangate.policy.v1","projection_budget_bytes":196609}"#,
            r#"{"schema":"plangate.policy.v1","projection_budget_bytes":0}"#,
            r#"{"schema":"plangate.policy.v1","protect":[{"on":["delete"]}]}"#,
            r#"{"schema":"plangate.policy.v1","protect":[{"types":["a"],"on":[]}]}"#,
            r#"{"schema":"plangate.policy.v1","protect":[{"types":["a"],"on":["remove"]}]}"#,
            r#"{"schema":"plangate.policy.v1","protect":[{"types":[""],"on":["any"]}]}"#,
            r#"{"schema":"plangate.policy.v1","withhold":[{"types":["a"],"paths":[]}]}"#,
            r#"{"schema":"plangate.policy.v1","access_widening":"maybe"}"#,
            r#"{"schema":"plangate.policy.v1","own_rules":{"modules":{}}}"#,
            r#"{"schema":"plangate.policy.v1","own_rules":{"modules":{"a.txt":"package main"}}}"#,
            r#"{"schema":"plangate.policy.v1","approvals":[{}]}"#,
            r#"{"schema":"plangate.policy.v1","approvals":[{"group":"Security"}]}"#,
            r#"{"schema":"plangate.policy.v1","approvals":[{"people":0,"group":"security"}]}"#,
            r#"{"schema":"plangate.policy.v1","approvals":[{"people":2,"reasons":["acces-widened"]}]}"#,
            r#"{"schema":"plangate.policy.v1","reassembly":{"toggles":[]}}"#,
            r#"{"schema":"plangate.policy.v1","reassembly":{"toggles":[{"set":{"a":1}}]}}"#,
            r#"{"schema":"plangate.policy.v1","reassembly":{"toggles":[{"types":["a"],"set":{}}]}}"#,
            r#"{"schema":"plangate.policy.v1","reassembly":{"toggles":[{"types":["a"],"set":{"a b":1}}]}}"#,
            r#"{"schema":"plangate.policy.v1","reassembly":{"toggles":[{"reasons":["unheard-of"],"set":{"a":1}}]}}"#,
            r#"{"schema":"plangate.policy.v1","reassembly":{"toggles":[{"reasons":["access-widened:x"],"set":{"a":1}}]}}"#,
            r#"{"schema":"plangate.policy.v1"} x"#,
            r#"["plangate.policy.v1"]"#,
            r#"{"schema":"plangate.policy.v1","max_changes":[null]}"#,
            r#"{"schema":"plangate.policy.v1","protect":[[["*"],[],["delete"]]]}"#,
        ] {
            assert!(parse(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn the_digest_does_not_depend_on_the_notation() {
        let one = parse(r#"{"schema":"plangate.policy.v1","max_changes":{"total":3,"delete":0}}"#).unwrap();
        let other = parse("{\"max_changes\":{\"delete\":0, \"total\":3},\n\"schema\":\"plangate.policy.v1\"}").unwrap();
        assert_eq!(one.digest(), other.digest());
        assert_ne!(one.digest(), Policy::default().digest());
    }
}
