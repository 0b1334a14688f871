//! The notes for the runner in the bundle of a Terragrunt unit.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU16;

use plangate_base::digest::Digest;
use plangate_base::outputs::{Output, Outputs};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::configuration::config::Variable;
use crate::configuration::values::constant_in;
use crate::content::names::UNIT_NOTES;
use crate::content::tree::Tree;
use crate::{BundleError, Limits};

/// The variable file with the inputs that rendering has given values. Engines read it before those of a proposal.
pub const INPUTS_FILE: &str = "~inputs.auto.tfvars.json";

/// The file with the account of the unit's `iam_role`. Older runners ignore it, but would refuse another field of the notes.
pub(crate) const ROLE_ACCOUNT_FILE: &str = ".terraform/modules/~iam-role-account";

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UnitNotes {
    /// The inputs that get outputs in the runner, each as the text that Terragrunt gives to an engine.
    pub inputs: BTreeMap<String, Vec<Piece>>,
    /// The dependencies of those inputs, by their names.
    pub dependencies: BTreeMap<String, Dependency>,
    /// The outputs that rendering has computed with.
    pub rendered_with: Vec<RenderedWith>,
    /// The dependencies whose mocks it has computed with.
    pub mocked: BTreeSet<String>,
    /// The inputs that are left out, each with the cause and what to do.
    pub secrets: BTreeMap<String, String>,
    pub prevent_destroy: bool,
    /// What `-parallelism` the unit gives to `plan`. Only such a unit has the field, because older runners refuse it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub plan_parallelism: Option<NonZeroU16>,
    /// The same for `apply`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub apply_parallelism: Option<NonZeroU16>,
    /// The hooks that no run executes. Only side-by-side mode accepts them, where Terragrunt still applies the unit.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub skipped_hooks: BTreeSet<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged, deny_unknown_fields)]
pub enum Piece {
    Text(String),
    Output {
        dependency: String,
        /// The name of the output, and the keys behind it.
        path: Vec<String>,
        /// Whether it is in a list or an object, which Terragrunt writes as JSON.
        is_nested: bool,
        is_in_template: bool,
    },
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Dependency {
    /// As `plangate.yaml` names it. `None` if Terragrunt would not read its outputs.
    pub workspace: Option<String>,
    /// Those that Terragrunt allows for `plan`.
    pub mocks: Map<String, Value>,
    pub merge: Merge,
}

/// What mocks add to outputs that exist.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Merge {
    #[default]
    Nothing,
    Outputs,
    Fields,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RenderedWith {
    pub(crate) workspace: String,
    /// `None` for all.
    pub(crate) names: Option<BTreeSet<String>>,
    pub(crate) digest: Digest,
}

impl UnitNotes {
    /// `None` if the bundle is not that of a unit.
    pub(crate) fn read(tree: &Tree, limits: &Limits) -> Result<Option<Self>, BundleError> {
        let invalid = |_| BundleError::damaged(format!("`{UNIT_NOTES}` is invalid"));
        tree.read(UNIT_NOTES, limits)?.map(|bytes| serde_json::from_slice(&bytes).map_err(invalid)).transpose()
    }
}

impl RenderedWith {
    pub fn new(workspace: String, names: Option<BTreeSet<String>>, outputs: &Outputs) -> Self {
        let used = outputs.values.iter().filter(|(name, _)| is_among(name, names.as_ref()));
        let digest = Digest::of(json!(BTreeMap::from_iter(used)).to_string().as_bytes());
        Self { workspace, names, digest }
    }
}

/// Whether an output is one of `names`. `None` means all.
pub fn is_among(name: &str, names: Option<&BTreeSet<String>>) -> bool {
    names.is_none_or(|names| names.contains(name))
}

/// The refusal of the first withheld output among `names`.
pub fn withheld(workspace: &str, outputs: &Outputs, names: Option<&BTreeSet<String>>) -> Option<String> {
    let (name, cause) = outputs.withheld.iter().find(|(name, _)| is_among(name, names))?;
    Some(format!(
        "the Terragrunt unit uses the output `{name}` of `{workspace}`, which is not shared with other workspaces because {cause}"
    ))
}

impl Dependency {
    /// The outputs that Terragrunt gives to a plan. No mock takes the place of a withheld one.
    pub fn with_mocks(&self, published: &Outputs) -> BTreeMap<String, Output> {
        let is_empty = published.values.is_empty() && published.withheld.is_empty();
        let mut all = published.values.clone();
        if !is_empty && self.merge == Merge::Nothing {
            return all;
        }
        for (name, mock) in self.mocks.iter().filter(|(name, _)| !published.withheld.contains_key(*name)) {
            let value = match all.get(name) {
                None => mock.clone(),
                Some(real) if self.merge == Merge::Fields => completed(&real.value, mock),
                Some(_) => continue,
            };
            if all.get(name).is_none_or(|real| real.value != value) {
                all.insert(name.clone(), Output { kind: kind(&value), value });
            }
        }
        all
    }
}

/// `real` with the fields that only `mock` has.
fn completed(real: &Value, mock: &Value) -> Value {
    let (Value::Object(fields), Value::Object(mocks)) = (real, mock) else { return real.clone() };
    let added = mocks
        .iter()
        .map(|(name, mock)| (name.clone(), fields.get(name).map_or(mock.clone(), |real| completed(real, mock))));
    Value::Object(fields.clone().into_iter().chain(added).collect())
}

/// The type of a constant, as engines write it.
fn kind(value: &Value) -> Value {
    match value {
        Value::Null => json!("dynamic"),
        Value::Bool(_) => json!("bool"),
        Value::Number(_) => json!("number"),
        Value::String(_) => json!("string"),
        Value::Array(items) => json!(["tuple", Vec::from_iter(items.iter().map(kind))]),
        Value::Object(fields) => {
            json!(["object", Map::from_iter(fields.iter().map(|(name, field)| (name.clone(), kind(field))))])
        }
    }
}

/// The value that an engine makes of `TF_VAR_name=text`: the text itself, unless the variable has a type that is no text.
pub fn input_value(name: &str, text: &str, variable: &Variable) -> Result<Value, BundleError> {
    if variable.is_text != Some(false) {
        return Ok(text.into());
    }
    constant_in(text).ok_or_else(|| {
        BundleError::unit(format!(
            "the Terragrunt input `{name}` is not a valid constant for its variable's type; for a string, declare `type = string`"
        ))
    })
}
