//! Reads workspace settings as any release has recorded them: in runs, in audit events, and in the documents of deleted workspaces.
//!
//! Records never change, so only this module knows the settings that were retired, and what an omitted field once meant. For the same
//! reason, the serde defaults of [`WorkspaceSpec`] are fixed for good. A new default is stored in the document instead.

use std::borrow::Cow;
use std::ops::{Deref, DerefMut};

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use serde_json::Value;

use crate::settings::SpecError;
use crate::settings::pull_requests::ALL_CHECKS;
use crate::settings::workspace::WorkspaceSpec;

/// The field of `reviewer` with which, until release 0.8, a review could approve the plan that was made after the merge.
const REVIEWED_PLANS: &str = "reviewed_plans";

/// Workspace settings from a record. They are written back with their retired settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordedSpec {
    spec: WorkspaceSpec,
    reviewed_plans: bool,
}

impl RecordedSpec {
    /// The settings that still exist.
    pub fn into_current(self) -> WorkspaceSpec {
        self.spec
    }

    /// Whether `reviewer.reviewed_plans` was in effect.
    pub(super) const fn accepts_reviewed_plans(&self) -> bool {
        self.reviewed_plans && self.spec.approves_automatically()
    }
}

/// Gives a field that only one of two versions omits the meaning with which the change loosens most. Until release 0.8, an omitted
/// `merge_checks` or `reserve` depended on the age of the workspace, which no record has.
pub(super) fn assume_old_defaults(before: &mut WorkspaceSpec, after: &mut WorkspaceSpec) {
    let Some((before, after)) = before.pull_requests.as_mut().zip(after.pull_requests.as_mut()) else { return };
    if before.merge_checks.is_none() && after.merge_checks.is_some() {
        before.merge_checks = Some(Vec::from_iter(ALL_CHECKS.parse().ok()));
    }
    if before.reserve == Some(true) && after.reserve.is_none() {
        after.reserve = Some(false);
    }
}

/// Removes the retired settings from the fields of a workspace.
pub fn remove_retired(fields: &mut Value) {
    take_reviewed_plans(fields);
}

/// Checks that the fields of a workspace that somebody submits have no retired setting.
///
/// # Errors
/// The setting, and what replaces it.
pub fn refuse_retired(fields: &Value) -> Result<(), SpecError> {
    let has_it = fields.get("reviewer").is_some_and(|reviewer| reviewer.get(REVIEWED_PLANS).is_some());
    let problem = "no longer exists, so remove it. To let a review approve the plan, set `pull_requests.apply` to `on-merge` and \
         `pull_requests.decide` to `true` (docs/guides/review-as-approval.md)";
    super::require("reviewer.reviewed_plans", !has_it, problem)
}

fn take_reviewed_plans(fields: &mut Value) -> Option<Value> {
    fields.get_mut("reviewer")?.as_object_mut()?.remove(REVIEWED_PLANS)
}

impl From<WorkspaceSpec> for RecordedSpec {
    fn from(spec: WorkspaceSpec) -> Self {
        Self { spec, reviewed_plans: false }
    }
}

impl Deref for RecordedSpec {
    type Target = WorkspaceSpec;

    fn deref(&self) -> &WorkspaceSpec {
        &self.spec
    }
}

impl DerefMut for RecordedSpec {
    fn deref_mut(&mut self) -> &mut WorkspaceSpec {
        &mut self.spec
    }
}

impl<'de> Deserialize<'de> for RecordedSpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut fields = Value::deserialize(deserializer)?;
        let reviewed_plans = take_reviewed_plans(&mut fields) == Some(Value::Bool(true));
        Ok(Self { spec: serde_json::from_value(fields).map_err(de::Error::custom)?, reviewed_plans })
    }
}

impl Serialize for RecordedSpec {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if !self.reviewed_plans {
            return self.spec.serialize(serializer);
        }
        let mut fields = serde_json::to_value(&self.spec).map_err(ser::Error::custom)?;
        if let Some(reviewer) = fields.get_mut("reviewer").and_then(Value::as_object_mut) {
            reviewer.insert(REVIEWED_PLANS.to_owned(), true.into());
        }
        fields.serialize(serializer)
    }
}

impl JsonSchema for RecordedSpec {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "RecordedSpec".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        json_schema!({ "anyOf": [
            generator.subschema_for::<WorkspaceSpec>(),
            {
                "description": "Settings from before release 0.9 that have the retired `reviewer.reviewed_plans`.",
                "type": "object",
                "required": ["reviewer"],
                "properties": { "reviewer": { "type": "object", "required": [REVIEWED_PLANS] } },
                "additionalProperties": { "description": "Another setting of the workspace." },
            },
        ] })
    }
}
