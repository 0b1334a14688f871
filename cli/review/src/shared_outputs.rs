//! The sensitive outputs of all plans of a review. Terragrunt passes an output to another unit without its mark.

#![allow(clippy::disallowed_methods, reason = "the values only go into the search for secrets")]

use std::collections::BTreeMap;

use plangate_plan::document::PlanDocument;
use plangate_plan::json::Reader;
use plangate_plan::value::Value;
use plangate_secrets::{PlanOutline, RedactionPolicy};

use crate::plan_json::PlanJson;
use crate::redaction::Guesses;
use crate::{configuration, redaction};

#[derive(Default)]
pub(crate) struct SharedOutputs {
    /// The name of each output, by the JSON of its value.
    names: BTreeMap<String, String>,
}

impl SharedOutputs {
    pub(crate) fn len(&self) -> usize {
        self.names.len()
    }

    /// Adds the outputs that a plan marks, or derives from those that are known. A plan that cannot be read is reported later.
    pub(crate) fn learn(&mut self, json: &PlanJson, policy: &RedactionPolicy) {
        let Ok(mut plan) = PlanDocument::parse_untrusted(&json.bytes) else { return };
        let mut found = Vec::new();

        let has_unmarked_outputs = plan.planned().outputs.iter().any(|output| !output.is_masked());
        if has_unmarked_outputs {
            self.declare_in(&mut plan);
            let outline = PlanOutline::from_plan(&plan);
            let files =
                json.configuration.as_ref().and_then(|root| configuration::read_matching(root, &plan, &outline).0);
            let search =
                redaction::redact(&mut plan, policy, files.as_ref(), false, &outline, Guesses::Keep).secrets.search;

            for output in plan.planned().outputs.iter().filter(|output| !output.is_masked()) {
                let leaves = output.before.iter().chain(&output.after).flat_map(Value::leaves);
                found.extend(
                    leaves.filter(|one| search.is_in_value(one)).map(|one| (one.to_json(), output.name.to_string())),
                );
            }
        }

        found.extend(marked_outputs(&plan));
        drop(plan);
        for (value, name) in found {
            self.names.entry(value).or_insert(name);
        }
    }

    /// Tells `plan` the outputs that it does not mark itself.
    pub(crate) fn declare_in<'a>(&'a self, plan: &mut PlanDocument<'a>) {
        if !self.names.is_empty() {
            // Only the state can have an output that the plan's own redaction does not know.
            let own = BTreeMap::from_iter(planned_marked_outputs(plan));
            let others = self.names.iter().filter(|(json, _)| !own.contains_key(*json));
            let others =
                others.filter_map(|(json, name)| Some((name.as_str(), Value::read(&mut Reader::of(json)).ok()?)));
            plan.set_foreign_outputs(others.collect());
        }
    }
}

fn planned_marked_outputs(plan: &PlanDocument<'_>) -> Vec<(String, String)> {
    let marked = plan.planned().outputs.iter().filter(|output| output.is_masked());
    let values = marked.flat_map(|output| output.before.iter().chain(&output.after).map(|value| (value, &output.name)));
    values.map(|(value, name)| (value.to_json(), name.to_string())).collect()
}

fn marked_outputs(plan: &PlanDocument<'_>) -> Vec<(String, String)> {
    let stored =
        plan.sources().sensitive_outputs().into_iter().map(|(name, value)| (value.to_json(), name.into_owned()));
    stored.chain(planned_marked_outputs(plan)).collect()
}
