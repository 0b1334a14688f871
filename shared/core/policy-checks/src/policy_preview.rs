//! Renders an unknown policy for people, with placeholders for its unknown parts. No rule evaluates a preview.

use plangate_plan::address::{is_managed, type_of_address};
use plangate_plan::document::{Reference, Referred};
use plangate_plan::value::Value;
use plangate_predictions::policy_document::render;
use plangate_redacted_plan::Attribute;
use plangate_secrets::free_text::has_omission;
use serde_json::Value as Json;

use crate::index::WorkspaceIndex;
use crate::reference_types::{has_own_arn, proven};

/// A policy from `jsonencode` that has unknown parts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyPreview {
    /// The policy as JSON.
    pub text: String,
    /// Whether every placeholder is the ARN or id of a named resource, so that the text tells what is granted.
    pub is_complete: bool,
}

impl PolicyPreview {
    /// Renders the constants and references that the redacted plan has for an unknown attribute.
    pub fn from_attribute(attribute: &Attribute<Value<'_>>) -> Option<Self> {
        let Referred::Policy { json, references } = &attribute.origin.as_ref()?.referred else { return None };
        let mut policy: Json = serde_json::from_str(json).ok()?;
        let is_complete = insert_placeholders(&mut policy, references);
        Some(Self { text: policy.to_string(), is_complete })
    }
}

/// Replaces everything that is not a constant. Returns whether only identifiers were replaced.
fn insert_placeholders(value: &mut Json, references: &[Reference]) -> bool {
    let visit = |is_complete: bool, child: &mut Json| insert_placeholders(child, references) && is_complete;
    match value {
        Json::String(text) => !has_omission(text),
        Json::Array(items) => items.iter_mut().fold(true, visit),
        Json::Object(fields) => fields.values_mut().fold(true, visit),
        Json::Null | Json::Bool(_) | Json::Number(_) => {
            let reference = value.as_u64().and_then(|index| references.get(usize::try_from(index).ok()?));
            *value = reference.map_or_else(|| "(known after apply)".to_owned(), placeholder).into();
            reference.is_some_and(is_identifier)
        }
    }
}

fn placeholder(reference: &Reference) -> String {
    format!("(known after apply: {}.{})", reference.address, reference.attribute)
}

/// Whether the value only identifies a resource. Other attributes, and most ids, can pass on any configured text.
fn is_identifier(reference: &Reference) -> bool {
    let resource_type = type_of_address(&reference.address).unwrap_or_default();
    let is_assigned = match reference.attribute.as_str() {
        "arn" | "iam_arn" | "stream_arn" => has_own_arn(resource_type),
        "id" => matches!(resource_type, "aws_vpc" | "aws_vpc_endpoint"),
        _ => false,
    };
    is_assigned && is_managed(&reference.address)
}

/// Placeholders for an unknown attribute that is proven to hold nothing but identifiers.
pub(crate) fn identifier_placeholders<'a>(attribute: &Attribute<Value<'a>>) -> Option<Value<'a>> {
    let to_value = |reference| is_identifier(reference).then(|| Value::String(placeholder(reference).into()));
    match &proven(attribute)?.referred {
        Referred::One(reference) => to_value(reference),
        Referred::List(references) => references.iter().map(to_value).collect::<Option<_>>().map(Value::Array),
        Referred::Policy { .. } => None,
    }
}

impl WorkspaceIndex<'_, '_> {
    /// Whether the redacted plan determines the policy in an unknown attribute, apart from identifiers.
    pub(crate) fn can_render(&self, attribute: &Attribute<Value<'_>>) -> bool {
        let Some(read) = self.referenced_read(attribute) else {
            return PolicyPreview::from_attribute(attribute).is_some_and(|preview| preview.is_complete);
        };

        let arguments = self.arguments(read, 0, identifier_placeholders);
        arguments.as_ref().and_then(render).is_some()
    }
}
