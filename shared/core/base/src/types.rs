//! Small types that plans, records and the runner share.

use schemars::{JsonSchema, json_schema};
use serde::{Deserialize, Serialize};

use crate::digest::Digest;
use crate::untrusted::UntrustedError;
use crate::{part_address, schema};

/// Whether a run can be applied (`applicable`) or is plan-only. It is fixed when the run is proposed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "common.v1.kind")]
pub enum Kind {
    /// The run may be applied after its approval.
    Applicable,
    /// The run makes a plan and is never applied.
    PlanOnly,
}

impl std::fmt::Display for Kind {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Applicable => "applicable",
            Self::PlanOnly => "plan-only",
        })
    }
}

/// A phase of a run: `plan` or `apply`. The runner executes each phase with its own IAM role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "common.v1.phase")]
pub enum Phase {
    /// Makes the plan, with the role that cannot change the managed infrastructure (`R18`).
    Plan,
    /// Applies exactly that plan.
    Apply,
}

impl Phase {
    /// The name of the phase in object keys and in the environment of the runner.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Plan => "plan",
            Self::Apply => "apply",
        }
    }
}

impl std::fmt::Display for Phase {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.as_str())
    }
}

impl std::str::FromStr for Phase {
    type Err = UntrustedError;

    fn from_str(text: &str) -> Result<Self, UntrustedError> {
        match text {
            "plan" => Ok(Self::Plan),
            "apply" => Ok(Self::Apply),
            _ => Err(UntrustedError::Malformed { what: "phase", detail: "expected `plan` or `apply`".to_owned() }),
        }
    }
}

/// An S3 object: its location and its content.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.stored_object")]
pub struct StoredObject {
    /// The bucket.
    pub bucket: String,
    /// The key.
    pub key: String,
    /// The version that S3 returned for the write, if it returned one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub version_id: Option<String>,
    /// The digest of the bytes.
    pub digest: Digest,
    /// The number of bytes.
    pub bytes: u64,
}

/// The dependency lock file of a bundle (`R11`).
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LockFile {
    /// The bundle has no lock file and needs none, because it uses no provider that requires one.
    None,
    /// The digest of the file's bytes.
    Present(Digest),
}

impl Serialize for LockFile {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::None => serializer.serialize_str("none"),
            Self::Present(digest) => digest.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for LockFile {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        if text == "none" {
            return Ok(Self::None);
        }
        text.parse().map(Self::Present).map_err(serde::de::Error::custom)
    }
}

/// The exit code of a successful `plan -detailed-exitcode`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(into = "u8", try_from = "u8")]
#[schemars(extend("enum" = [0, 2]))]
pub enum PlanExit {
    /// 0: the engine reports no changes.
    NoChanges,
    /// 2: the engine reports changes.
    Changes,
}

impl From<PlanExit> for u8 {
    fn from(exit: PlanExit) -> Self {
        match exit {
            PlanExit::NoChanges => 0,
            PlanExit::Changes => 2,
        }
    }
}

impl TryFrom<u8> for PlanExit {
    type Error = &'static str;

    fn try_from(code: u8) -> Result<Self, &'static str> {
        match code {
            0 => Ok(Self::NoChanges),
            2 => Ok(Self::Changes),
            _ => Err("expected exit code 0 or 2"),
        }
    }
}

/// The options of a plan.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.plan_options", extend("anyOf" = [
    { "maxProperties": 1 },
    { "maxProperties": 2, "required": ["replace", "target"] },
    { "maxProperties": 2, "required": ["replace", "exclude"] },
]))]
pub struct PlanOptions {
    /// Whether the plan destroys all resources (`-destroy`).
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[schemars(!skip_serializing_if)]
    pub destroy: bool,
    /// Whether the plan only updates the state to match the infrastructure (`-refresh-only`).
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[schemars(!skip_serializing_if)]
    pub refresh_only: bool,
    /// The addresses of resources to replace even if they are unchanged (`-replace`).
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 100))]
    #[schemars(inner(length(max = 1024), pattern(schema::expand(r"^([A-Za-z_]|[^\u0000-\u009f])<text>\.<text>$"))))]
    pub replace: Vec<String>,
    /// The modules and resources to which the plan is limited, with what they depend on (`-target`). See docs/guides/partial-plans.md.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 100), inner(length(max = 1024), pattern(part_address::pattern())))]
    pub target: Vec<String>,
    /// The modules and resources that the plan skips, together with what depends on them (OpenTofu's `-exclude`).
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 100), inner(length(max = 1024), pattern(part_address::pattern())))]
    pub exclude: Vec<String>,
    /// The id of the state lock to remove. Such a run has no configuration, does not start OpenTofu or Terraform, and
    /// does nothing else.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "String", pattern("^[A-Za-z0-9][A-Za-z0-9-]{0,63}$"))]
    pub unlock: Option<String>,
}

/// Whether a text can be the id of a state's lock. Engines write UUIDs, and such an id needs no quotes in a command.
pub fn is_lock_id(text: &str) -> bool {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    is_plain && (1..=64).contains(&text.len()) && !text.starts_with('-')
}

impl PlanOptions {
    /// The options of a run that removes the state's lock with this id.
    pub fn unlocking(id: &str) -> Self {
        Self { unlock: Some(id.to_owned()), ..Self::default() }
    }

    /// Whether the plan is an ordinary one.
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }

    /// Whether the plan covers only a part of the configuration.
    pub const fn is_partial(&self) -> bool {
        !self.target.is_empty() || !self.exclude.is_empty()
    }

    /// Whether the plan brings the infrastructure to the whole configuration. Replacing a resource on the way does.
    pub const fn applies_configuration(&self) -> bool {
        !self.is_partial() && !self.destroy && !self.refresh_only && self.unlock.is_none()
    }

    /// The addresses that are targeted or excluded.
    pub fn parts(&self) -> impl Iterator<Item = &str> {
        self.target.iter().chain(&self.exclude).map(String::as_str)
    }

    /// The options as the API shows them, without the instance keys of a partial plan that could be secrets.
    pub fn for_readers(&self) -> Self {
        let shown = |addresses: &[String]| addresses.iter().map(|one| part_address::without_text_keys(one)).collect();
        Self { target: shown(&self.target), exclude: shown(&self.exclude), ..self.clone() }
    }

    /// Checks that an engine accepts the options together, and that each address can be one.
    ///
    /// # Errors
    /// What is wrong, for the proposer.
    pub fn check(&self) -> Result<(), &'static str> {
        if let Some(id) = &self.unlock {
            if !is_lock_id(id) {
                return Err("a state lock id must consist of at most 64 letters, digits and hyphens");
            }
            if *self != Self::unlocking(id) {
                return Err("a run that removes a state lock cannot have other plan options");
            }
        }
        let is_address = |address: &String| {
            let is_plain = address.chars().count() <= 1024 && !address.chars().any(char::is_control);
            // The engine decides which letters beyond ASCII a name may have.
            is_plain
                && address.contains('.')
                && address.starts_with(|first: char| first.is_ascii_alphabetic() || first == '_' || !first.is_ascii())
        };
        if usize::from(self.destroy) + usize::from(self.refresh_only) + usize::from(!self.replace.is_empty()) > 1 {
            Err("`--destroy`, `--replace` and `--refresh-only` cannot be combined in one plan")
        } else if self.replace.len() > 100 {
            Err("a plan can have at most 100 addresses to replace")
        } else if !self.replace.iter().all(is_address) {
            Err("the address of a resource to replace must look like `aws_instance.web` or \
                 `module.app.aws_instance.web[0]`")
        } else {
            self.check_parts()
        }
    }

    fn check_parts(&self) -> Result<(), &'static str> {
        if !self.target.is_empty() && !self.exclude.is_empty() {
            Err("a plan can target or exclude addresses, not both")
        } else if self.is_partial() && (self.destroy || self.refresh_only) {
            Err("a plan with `--target` or `--exclude` cannot destroy everything or only refresh; to destroy \
                     a resource, remove it from the configuration and target it")
        } else if self.parts().count() > 100 {
            Err("a plan can target or exclude at most 100 addresses")
        } else {
            self.parts().try_for_each(part_address::check)
        }
    }
}

/// The source of a variable's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum VariableSource {
    /// A variable file in the repository that the engine loads by itself, or an input of a Terragrunt unit.
    Repository,
    /// The proposal.
    Proposal,
    /// The workspace document.
    Workspace,
    /// A secret of the workspace. Its value is never recorded.
    Secret,
}

impl VariableSource {
    /// Whether somebody gave the value to plangate on purpose, and not as a secret.
    pub const fn is_explicit(self) -> bool {
        matches!(self, Self::Proposal | Self::Workspace)
    }

    /// The name, as it is stored.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Repository => "repository",
            Self::Proposal => "proposal",
            Self::Workspace => "workspace",
            Self::Secret => "secret",
        }
    }
}

/// A variable that got a value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlanVariable {
    /// The name.
    pub name: String,
    /// The source of the value that the engine used.
    pub source: VariableSource,
    /// The value. Present only if it was given explicitly, is no secret, and reaches no provider block.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub value: Option<serde_json::Value>,
}

/// Attributes to redact in addition to those that OpenTofu or Terraform marks as sensitive. No security guarantee
/// depends on these rules.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.withheld")]
pub struct RedactionRule {
    /// The resource types whose attributes are redacted, as patterns in which `*` matches any characters.
    #[schemars(length(min = 1), inner(length(min = 1, max = 512), pattern(schema::LINE_OR_EMPTY)))]
    pub types: Vec<String>,
    /// The attribute paths to redact in those resource types, as patterns in which `*` matches any characters.
    #[schemars(length(min = 1), inner(length(min = 1, max = 512), pattern(schema::LINE_OR_EMPTY)))]
    pub paths: Vec<String>,
}

/// The number of resources that a plan creates, updates, deletes and replaces.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.counts")]
pub struct Counts {
    /// Resources to create.
    pub create: u64,
    /// Resources to update in place.
    pub update: u64,
    /// Resources to destroy.
    pub delete: u64,
    /// Resources to destroy and create again.
    pub replace: u64,
}

/// The redacted plan (projection) of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.projection")]
pub struct RedactedPlanRecord {
    /// The S3 object with the exact bytes.
    pub object: StoredObject,
    /// The number of changes in the plan.
    pub counts: Counts,
    /// The format of `object`. Only in stored records, since release 0.9. The API has it in `whole_projection`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub format: Option<u32>,
    /// The copy in format 1 that releases before 0.9 stored beside format 2. Only in their stored records.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub format_1: Option<FormerRedactedPlan>,
}

/// The copy of a redacted plan in format 1 that releases before 0.9 stored. Their approvals can name its digest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FormerRedactedPlan {
    /// The S3 object with the exact bytes.
    pub object: StoredObject,
    /// Whether format 1 shows everything that the apply does.
    pub whole: bool,
}

impl RedactedPlanRecord {
    /// Whether an old release has stored the plan in format 1 alone.
    pub const fn has_only_format_1(&self) -> bool {
        self.format.is_none() && self.format_1.is_none()
    }
}

schema_type!(impl LockFile = "common.v1.lock_file", |generator| json_schema!({
    "description": "The digest of the dependency lock file, if the bundle has one.",
    "anyOf": [{ "const": "none" }, generator.subschema_for::<Digest>()],
}));

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn readers_get_no_key_that_is_a_text_and_cannot_propose_what_they_get() {
        let target = vec![r#"module.m["a\"].b"].x.y["secret"]"#.to_owned(), "x.y[0]".to_owned()];
        let shown = PlanOptions { target, ..PlanOptions::default() }.for_readers();
        assert_eq!(shown.target, [r#"module.m["(omitted)"].x.y["(omitted)"]"#, "x.y[0]"]);
        assert!(shown.check().is_err());
    }

    #[test]
    fn a_lock_is_removed_alone_and_by_a_plain_id() {
        assert_eq!(PlanOptions::unlocking("9db590f1-b6fe-c5f2-2678-8804f089deba").check(), Ok(()));
        for bad in ["", "-a", "a b", "a;b", "a\n", &"a".repeat(65)] {
            assert!(PlanOptions::unlocking(bad).check().is_err(), "{bad}");
        }
        assert!(PlanOptions { destroy: true, ..PlanOptions::unlocking("4f0c") }.check().is_err());
    }

    #[test]
    fn options_that_no_engine_accepts_are_refused() {
        let replace = |address: &str| PlanOptions { replace: vec![address.to_owned()], ..PlanOptions::default() };
        for good in ["aws_instance.web", "module.a[\"x.y\"].aws_instance.web[0]", "_x.y"] {
            assert_eq!(replace(good).check(), Ok(()), "{good}");
        }
        for bad in ["", "web", "-destroy.x", ".x", "a.b\n", &format!("a.{}", "b".repeat(1024))] {
            assert!(replace(bad).check().is_err(), "{bad}");
        }
        assert!(PlanOptions { destroy: true, ..replace("a.b") }.check().is_err());
        assert!(PlanOptions { refresh_only: true, ..replace("a.b") }.check().is_err());
        assert!(PlanOptions { destroy: true, refresh_only: true, ..PlanOptions::default() }.check().is_err());
        assert!(PlanOptions { replace: vec!["a.b".to_owned(); 101], ..PlanOptions::default() }.check().is_err());
    }

    #[test]
    fn a_partial_plan_can_only_be_combined_with_replacements() {
        let one = || vec!["a.b".to_owned()];
        let targeted = PlanOptions { target: one(), ..PlanOptions::default() };
        assert_eq!(PlanOptions { replace: one(), ..targeted.clone() }.check(), Ok(()));
        for bad in [
            PlanOptions { exclude: one(), ..targeted.clone() },
            PlanOptions { destroy: true, ..targeted.clone() },
            PlanOptions { refresh_only: true, ..targeted.clone() },
            PlanOptions { target: vec!["a.b".to_owned(); 101], ..PlanOptions::default() },
            PlanOptions { exclude: vec!["a.b -destroy".to_owned()], ..PlanOptions::default() },
        ] {
            assert!(bad.check().is_err(), "{bad:?}");
        }
    }
}
