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

/// A kind of change from which a resource can be protected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ProtectedFrom {
    /// The resource is destroyed, alone or in a replacement.
    Delete,
    /// A new object replaces the resource.
    Replace,
    /// The resource leaves the state without being destroyed.
    Forget,
    /// Any change, including moves and imports.
    Any,
}

/// A class of protected resources. A resource belongs to it if its type matches one of `types` and its address matches
/// one of `addresses`. A missing list matches everything; at least one of the two must be present.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(extend("anyOf" = [
    schema::has_items("types"),
    schema::has_items("addresses"),
]))]
pub struct Protect {
    /// Patterns of resource types.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub types: Vec<Pattern>,
    /// Patterns of addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Pattern>,
    /// The kinds of change from which they are protected. `delete` covers replacements that destroy; `any` covers moves
    /// and imports too.
    #[schemars(length(min = 1))]
    pub on: Vec<ProtectedFrom>,
}

impl Protect {
    /// Whether a resource belongs to the class.
    #[must_use]
    pub fn covers(&self, kind: &str, address: &str) -> bool {
        let matches =
            |patterns: &[Pattern], text: &str| patterns.is_empty() || patterns.iter().any(|p| p.matches(text));
        matches(&self.types, kind) && matches(&self.addresses, address)
    }
}

/// The largest numbers of changed resources in a plan. A missing field sets no limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "policy.v1.max_changes")]
pub struct MaxChanges {
    /// All entries except no-ops, so reads and forgets count too. A replacement is one change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub total: Option<u64>,
    /// Created resources, also by a replacement that forgets the old one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub create: Option<u64>,
    /// Resources that are changed in place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub update: Option<u64>,
    /// Destroyed resources.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delete: Option<u64>,
    /// Replaced resources.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replace: Option<u64>,
}

/// The limits of a policy that are numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Limits {
    /// The largest numbers of changed resources.
    pub max_changes: MaxChanges,
    /// The largest projection, in bytes.
    #[schemars(range(min = 1, max = LARGEST_BUDGET))]
    pub projection_budget_bytes: u64,
}

/// How the guardrails treat changes that may widen access.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum AccessWidening {
    /// They make the run ineligible.
    #[default]
    Deny,
    /// They are not checked.
    Allow,
}

/// Custom rules of a workspace, in Rego. Each element of the set `deny` in `package main` is a denial. The rules are part
/// of the policy, which the control plane stores. They never come from the proposed configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CustomRules {
    /// The Rego modules, by file name.
    #[schemars(with = "schema::RegoModules", extend("minProperties" = 1))]
    pub modules: BTreeMap<String, String>,
}

impl CustomRules {
    /// The digest of the canonical bytes. The record of a run names it (`R33`).
    #[must_use]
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

/// The `spec` of a policy document: the limits that the guardrails compare a plan with; at most 65536 bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "policy.v1", title = "A policy")]
pub struct Policy {
    /// The schema of the document.
    pub schema: PolicySchema,
    /// Protected resources. `[]` protects nothing. See docs/guides/policies.md#write-a-policy.
    #[serde(default = "default_protect")]
    pub protect: Vec<Protect>,
    /// Whether a new revision, such as that of a task definition, counts as an update for `protect`. See
    /// docs/guides/policies.md#revisions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub allow_revisions: bool,
    /// Whether the resources that a release replaces by design, such as the permissions of a Lambda version, are judged like
    /// updates. See docs/guides/policies.md#revisions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub allow_release_replacements: bool,
    /// Whether all updates that change only tags count as one change for `max_changes`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub count_tag_updates_once: bool,
    /// The most changes in a plan. `{}` sets no limit. See docs/guides/policies.md#write-a-policy.
    #[serde(default = "default_max_changes")]
    pub max_changes: MaxChanges,
    /// The largest projection, in canonical bytes (`R27`).
    #[serde(default = "default_projection_budget")]
    #[schemars(range(min = 1, max = LARGEST_BUDGET))]
    pub projection_budget_bytes: u64,
    /// Patterns of the resource types that may change. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allowed_types: Option<Vec<Pattern>>,
    /// Patterns of the providers that a plan may use, by whole address: `registry.opentofu.org/hashicorp/*`. Built-in
    /// resources belong to `terraform.io/builtin/terraform`. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allowed_providers: Option<Vec<Pattern>>,
    /// Whether a changed output makes the run ineligible.
    #[serde(default)]
    pub deny_output_changes: bool,
    /// Whether drift makes the run ineligible: objects that were changed outside the configuration.
    #[serde(default = "default_true")]
    pub deny_drift: bool,
    /// Whether a move or an import makes the run ineligible.
    #[serde(default = "default_true")]
    pub deny_moves_and_imports: bool,
    /// Whether a provisioner, a data source or an action of a provider that runs a program makes the run ineligible.
    /// See docs/guides/repositories.md#programs.
    #[serde(default = "default_true")]
    pub deny_program_execution: bool,
    /// Whether a change that may widen access is a finding. See docs/guides/findings.md#access.
    #[serde(default)]
    pub access_widening: AccessWidening,
    /// Whether it is a finding if a change removes a safeguard, stops a service or reduces monitoring. See
    /// docs/guides/findings.md#harm.
    #[serde(default = "default_true", skip_serializing_if = "Clone::clone")]
    #[schemars(!skip_serializing_if)]
    pub deny_harm: bool,
    /// Test cases, which must hold when the policy is written. They do not affect any run. See
    /// docs/guides/policies.md#test-cases.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tests: Vec<TestCase>,
    /// Attributes that are always hidden. See docs/guides/policies.md#write-a-policy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withhold: Vec<RedactionRule>,
    /// Values that are no secrets although a plan marks them. Their copies stay readable; the marked places do not.
    /// Each has at most 256 bytes. See docs/guides/masking.md#exceptions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100), inner(length(min = 1, max = 256)))]
    pub public_values: Vec<String>,
    /// Patterns for resources of plangate and for this workspace's own roles, state and keys: names, ARNs, addresses. A
    /// change of a resource that contains a match makes the run ineligible. The finding is `touches-gate`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gate_resources: Vec<Pattern>,
    /// Custom rules in Rego, at most 32768 bytes in all. See docs/guides/custom-rules.md.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own_rules: Option<CustomRules>,
    /// The hours in which applies may begin. Default: at any time. The guardrails do not use them. See
    /// docs/guides/policies.md#hours-of-applies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub apply_hours: Option<ApplyHours>,
    /// Who must approve a plan with certain findings. Each person counts for every entry that they fit. Left out: one
    /// person. See docs/guides/policies.md#approvers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub approvals: Vec<ApprovalRule>,
    /// Changes that no approval lets through. See docs/guides/forbid.md.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 50))]
    pub forbid: Vec<ForbidEntry>,
    /// Variables that avoid findings, for `plangate reassemble`. They do not affect any run. See
    /// docs/guides/variants.md.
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
        "the policy's `{field}` names `{code}`, and no finding has this reason; docs/reference/reasons.md lists them"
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
            "names types or addresses, and what they are protected from",
        )?;
        let budget = (1..=LARGEST_BUDGET).contains(&self.projection_budget_bytes);
        require(budget, "projection_budget_bytes", "is between 1 and 196608")?;
        let rules = self.own_rules.as_ref().is_none_or(CustomRules::is_valid);
        require(rules, "own_rules", "has modules with names that end in `.rego`, and at most 32768 bytes of text")?;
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
        require(fit, "public_values", "has at most 100 values of 1 to 256 bytes")?;
        let complete = |rule: &RedactionRule| !rule.types.is_empty() && !rule.paths.is_empty();
        let patterns = self.withhold.iter().all(complete) && RedactionPolicy::from_rules(&self.withhold).is_ok();
        require(patterns, "withhold", "names types and paths by patterns of 1 to 512 bytes")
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
                problem: "names types and paths by patterns of 1 to 512 bytes",
            },
        )
    }

    /// The limits that are numbers, for texts about findings.
    #[must_use]
    pub const fn limits(&self) -> Limits {
        Limits { max_changes: self.max_changes, projection_budget_bytes: self.projection_budget_bytes }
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
    #[must_use]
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
