//! A projection in the form of the engines' `show -json`, for scanners and cost tools. See docs/guides/scanners.md.
//!
//! It is made from the projection alone, so it cannot contain a redacted value.

mod blocks;
mod configuration;
mod references;

use std::collections::BTreeMap;

use plangate_plan::actions::Actions;
use plangate_plan::address::{AddressParts, steps_of_address};
use plangate_plan::canonical::{write_list, write_string, write_value};
use plangate_plan::path::{self, OwnedPathStep};
use plangate_plan::value::Value;
use plangate_secrets::change::outline::HIDDEN;

use crate::changes::{OutputChange, ResourceChange, Shown};
use crate::engine_form::{ChangeSide, write_address, write_field, write_text};
use crate::view::RedactedPlanView;
use crate::write;

/// Tools recognize a plan by these two fields. A projection does not name its engine.
const HEADER: &[u8] = br#"{"format_version":"1.2","terraform_version":"0.0.0""#;

/// Converts a projection to plan JSON. Returns `None` for conflicting paths or an invalid address, which no real plan has.
pub fn plan_json(view: &RedactedPlanView<'_>) -> Option<Vec<u8>> {
    let changes: Vec<AssembledChange<'_>> = view.resources.iter().map(AssembledChange::new).collect::<Option<_>>()?;
    let drift: Vec<AssembledChange<'_>> = view.plan.drift.iter().map(AssembledChange::new).collect::<Option<_>>()?;
    let mut planned = ModuleInstance::default();
    let mut prior = ModuleInstance::default();
    for change in &changes {
        if change.is_planned() {
            planned.add(change, &change.after);
        }
        if change.is_prior() {
            prior.add(change, &change.before);
        }
    }

    let mut out = HEADER.to_vec();
    let is_complete = !view.plan.incomplete && view.plan.deferred.is_empty() && !view.plan.options.is_partial();
    out.extend_from_slice(format!(r#","complete":{is_complete},"errored":{}"#, view.plan.errored).as_bytes());
    out.extend_from_slice(br#","planned_values":{"root_module":"#);
    planned.write(&mut out, "");
    out.extend_from_slice(br#"},"prior_state":{"format_version":"1.0","values":{"root_module":"#);
    prior.write(&mut out, "");
    out.extend_from_slice(br#"}},"resource_changes":["#);
    write_list(&mut out, &changes, |out, change| change.write(out));
    out.extend_from_slice(br#"],"resource_drift":["#);
    write_list(&mut out, &drift, |out, change| change.write(out));
    out.extend_from_slice(br#"],"output_changes":{"#);
    write_list(&mut out, &view.outputs, write_output);
    out.extend_from_slice(br#"},"configuration":{"root_module":"#);
    configuration::write(&mut out, &view.resources)?;
    out.extend_from_slice(b"}}");
    Some(out)
}

/// The change of a resource, with both sides assembled.
struct AssembledChange<'v> {
    resource: &'v ResourceChange<'v, Value<'v>>,
    parts: AddressParts<'v>,
    before: ChangeSide,
    after: ChangeSide,
}

impl<'v> AssembledChange<'v> {
    fn new(resource: &'v ResourceChange<'v, Value<'v>>) -> Option<Self> {
        let mut before = ChangeSide::default();
        let mut after = ChangeSide::default();
        for attribute in &resource.attributes {
            let steps = path::parse(&attribute.path)?;
            let outline = attribute.outline.as_deref();
            if let Some(shown) = &attribute.before {
                insert(&mut before, &steps, shown, outline.and_then(|outline| outline.before.as_ref()))?;
            }
            if let Some(shown) = &attribute.after {
                insert(&mut after, &steps, shown, outline.and_then(|outline| outline.after.as_ref()))?;
            }
        }
        Some(Self { resource, parts: AddressParts::of(&resource.address)?, before, after })
    }

    /// Whether the resource belongs into `planned_values`. One that is only moved or imported has just the attributes that identify it,
    /// and a scanner would take the missing attributes for unset.
    fn is_planned(&self) -> bool {
        !matches!(self.resource.actions, Actions::NoOp | Actions::Forget | Actions::Delete)
    }

    /// Whether it belongs into `prior_state`. A forgotten object continues to cost money, and a deposed one has the address of another.
    fn is_prior(&self) -> bool {
        let stays = matches!(self.resource.actions, Actions::NoOp | Actions::Forget);
        self.before.exists() && !stays && self.resource.details.deposed.is_none()
    }

    fn write(&self, out: &mut Vec<u8>) {
        let details = &self.resource.details;
        out.extend_from_slice(br#"{"change":{"actions":"#);
        write::actions(out, &self.resource.actions);
        for (name, side) in [("before", &self.before), ("after", &self.after)] {
            out.extend_from_slice(format!(r#","{name}":"#).as_bytes());
            if side.exists() {
                side.values.write_object(out, b"null");
            } else {
                out.extend_from_slice(b"null");
            }
        }

        write_field(out, "after_unknown", &self.after.unknown, b"false");
        write_field(out, "before_sensitive", &self.before.sensitive, b"false");
        write_field(out, "after_sensitive", &self.after.sensitive, b"false");
        match &details.import {
            None => {}
            Some(Shown::Unknown) => out.extend_from_slice(br#","importing":{"unknown":true}"#),
            Some(Shown::Sensitive) => out.extend_from_slice(format!(r#","importing":{{"id":"{HIDDEN}"}}"#).as_bytes()),
            Some(Shown::Known(value)) => {
                let name = if value.text().is_some() { "id" } else { "identity" };
                out.extend_from_slice(format!(r#","importing":{{"{name}":{}}}"#, value.to_json()).as_bytes());
            }
        }

        out.push(b'}');
        write_address(out, self.resource, &self.parts);
        write_text(out, "previous_address", details.previous_address.as_deref());
        write_text(out, "deposed", details.deposed.as_deref());
        write_text(out, "action_reason", details.reason.as_deref());
        out.push(b'}');
    }
}

/// Inserts one side of an attribute. A redacted value is replaced by its outline, so that a scanner still reads the policy around a secret.
fn insert(
    side: &mut ChangeSide,
    steps: &[OwnedPathStep],
    shown: &Shown<Value<'_>>,
    outline: Option<&Value<'_>>,
) -> Option<()> {
    let is_consistent = match shown {
        Shown::Known(_) => side.insert(steps, shown),
        Shown::Sensitive => side.insert_redacted(steps, outline.unwrap_or(&Value::String(HIDDEN.into()))),
        Shown::Unknown => side.insert(steps, shown) && side.values.reserve(steps),
    };
    is_consistent.then_some(())
}

fn write_output(out: &mut Vec<u8>, output: &OutputChange<'_, Value<'_>>) {
    write_string(out, &output.name);
    out.extend_from_slice(br#":{"actions":"#);
    write::actions(out, &output.actions);
    for (name, shown) in [("before", output.before.as_ref()), ("after", Some(&output.after))] {
        out.extend_from_slice(format!(r#","{name}":"#).as_bytes());
        match shown {
            Some(Shown::Known(value)) => write_value(out, value),
            Some(Shown::Sensitive) => write_string(out, HIDDEN),
            Some(Shown::Unknown) | None => out.extend_from_slice(b"null"),
        }
        out.extend_from_slice(format!(r#","{name}_sensitive":{}"#, shown == Some(&Shown::Sensitive)).as_bytes());
    }
    out.extend_from_slice(format!(r#","after_unknown":{}}}"#, output.after == Shown::Unknown).as_bytes());
}

/// An instance of a module in `planned_values` or `prior_state`.
#[derive(Default)]
struct ModuleInstance<'c> {
    resources: Vec<(&'c AssembledChange<'c>, &'c ChangeSide)>,
    /// The child modules, by their names with instance keys.
    children: BTreeMap<String, Self>,
}

impl<'c> ModuleInstance<'c> {
    fn add(&mut self, change: &'c AssembledChange<'c>, side: &'c ChangeSide) {
        let mut module = self;
        for (name, key) in module_calls(&change.parts) {
            module = module.children.entry([name, key].concat()).or_default();
        }
        module.resources.push((change, side));
    }

    fn write(&self, out: &mut Vec<u8>, address: &str) {
        out.extend_from_slice(br#"{"resources":["#);
        write_list(out, &self.resources, |out, (change, side)| {
            out.extend_from_slice(br#"{"values":"#);
            side.values.write_object(out, b"null");
            out.extend_from_slice(br#","sensitive_values":"#);
            side.sensitive.write_object(out, b"false");
            write_address(out, change.resource, &change.parts);
            out.push(b'}');
        });

        out.extend_from_slice(br#"],"child_modules":["#);
        write_list(out, &self.children, |out, (name, child)| {
            let point = if address.is_empty() { "" } else { "." };
            child.write(out, &format!("{address}{point}module.{name}"));
        });

        out.push(b']');
        if !address.is_empty() {
            write_text(out, "address", Some(address));
        }
        out.push(b'}');
    }
}

/// The names and instance keys of the modules around a resource, from the outside.
fn module_calls<'a>(parts: &AddressParts<'a>) -> Vec<(&'a str, &'a str)> {
    let steps = parts.module.map(steps_of_address).unwrap_or_default();
    // Each name follows the word `module`.
    steps.into_iter().skip(1).step_by(2).collect()
}

#[cfg(test)]
mod tests;
