//! The references that a plan document lists for each argument. Files that disagree with them are not those of the plan.

use std::collections::{BTreeMap, BTreeSet};

use crate::document::PlanDocument;
use crate::value::Value;

/// The references by the place of an argument: `module.a.aws_instance.web.ami`, `module.a.size`, `module.a.output.id.value`.
/// Keys are written like attributes: `aws_subnet.a.0.id`.
#[derive(Debug, Default)]
pub struct ListedReferences(BTreeMap<String, BTreeSet<String>>);

impl ListedReferences {
    /// Reads them from the `configuration` of a plan.
    pub fn of(document: &PlanDocument<'_>) -> Self {
        let mut listed = Self::default();
        if let Some(configuration) = Value::of_document(document.sources().configuration()) {
            listed.add_module("", configuration.get("root_module"));
        }
        listed
    }

    /// Whether the argument at `place`, or one in its blocks, has this reference.
    pub fn contains(&self, place: &str, reference: &str) -> bool {
        self.0.get(place).is_some_and(|listed| listed.contains(reference))
    }

    /// Whether the argument at `place` has no other references than `references` and their beginnings.
    pub fn has_only(&self, place: &str, references: &[String]) -> bool {
        let mut listed = self.0.get(place).into_iter().flatten();
        listed.all(|listed| references.iter().any(|reference| begins_with(reference, listed)))
    }

    fn add_module(&mut self, prefix: &str, module: &Value<'_>) {
        for resource in module.get("resources").elements() {
            let address = resource.get("address").text().unwrap_or_default();
            for (name, expression) in resource.get("expressions").fields() {
                self.add(&format!("{prefix}{address}.{name}"), expression);
            }
        }
        for (name, output) in module.get("outputs").fields() {
            self.add(&format!("{prefix}output.{name}.value"), output.get("expression"));
        }
        for (name, call) in module.get("module_calls").fields() {
            let below = format!("{prefix}module.{name}.");
            for (name, expression) in call.get("expressions").fields() {
                self.add(&format!("{below}{name}"), expression);
            }
            self.add_module(&below, call.get("module"));
        }
    }

    fn add(&mut self, place: &str, expression: &Value<'_>) {
        for reference in expression.get("references").elements().iter().filter_map(Value::text) {
            let plain = reference.replace("[\"", ".").replace("\"]", "").replace('[', ".").replace(']', "");
            self.0.entry(place.to_owned()).or_default().insert(plain);
        }
        for (_, nested) in expression.elements().iter().flat_map(Value::fields) {
            self.add(place, nested);
        }
    }
}

/// Whether `beginning` is `reference` or its first steps.
pub(super) fn begins_with(reference: &str, beginning: &str) -> bool {
    reference.strip_prefix(beginning).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}
