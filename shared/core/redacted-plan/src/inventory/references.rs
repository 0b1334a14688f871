//! The resources to which the configuration of a resource refers, by any attribute, and also through the variables and outputs of
//! modules. A plan document has no locals.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::address::{block_of_address, steps_of_address};
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;

/// The names in an address, each with its instance key or an empty text.
type Steps<'a> = Vec<(&'a str, &'a str)>;

struct Reference {
    text: String,
    /// Whether its expression has `count.index` or `each`.
    is_per_instance: bool,
}

/// Resolves references to the positions of instances.
pub(super) struct ReferenceIndex<'s> {
    /// By their place: `module.a.aws_instance.web`, `module.a.var.size` or `module.a.output.id`.
    references: BTreeMap<String, Vec<Reference>>,
    /// By the address of their block.
    instances: BTreeMap<String, Vec<(usize, Steps<'s>)>>,
}

impl<'s> ReferenceIndex<'s> {
    pub(super) fn new(plan: &PlanDocument<'_>, addresses: impl Iterator<Item = &'s str>) -> Self {
        let mut index = Self { references: BTreeMap::new(), instances: BTreeMap::new() };
        if let Some(configuration) = Value::of_document(plan.sources().configuration()) {
            index.add_module("", configuration.get("root_module"));
        }
        for (position, address) in addresses.enumerate() {
            index.instances.entry(block_of_address(address)).or_default().push((position, steps_of_address(address)));
        }
        index
    }

    fn add_module(&mut self, prefix: &str, module: &Value<'_>) {
        for resource in module.get("resources").elements() {
            let place = format!("{prefix}{}", resource.get("address").text().unwrap_or_default());
            for (_, expression) in resource.get("expressions").fields() {
                self.add(&place, expression, resource);
            }
        }
        for (name, output) in module.get("outputs").fields() {
            self.add(&format!("{prefix}output.{name}"), output.get("expression"), output);
        }
        for (name, call) in module.get("module_calls").fields() {
            let below = format!("{prefix}module.{name}.");
            for (variable, expression) in call.get("expressions").fields() {
                self.add(&format!("{below}var.{variable}"), expression, call);
            }
            self.add_module(&below, call.get("module"));
        }
    }

    /// Adds an `expression` of `block`, or the nested blocks in its place.
    fn add(&mut self, place: &str, expression: &Value<'_>, block: &Value<'_>) {
        let mut texts = listed(expression);
        let is_per_instance = texts.iter().any(|text| *text == "count.index" || text.starts_with("each."));
        if texts.iter().any(|text| text.starts_with("each.value")) {
            texts.extend(listed(block.get("for_each_expression")));
        }
        let references = texts.into_iter().map(|text| Reference { text: text.to_owned(), is_per_instance });
        self.references.entry(place.to_owned()).or_default().extend(references);

        for (_, nested) in expression.elements().iter().flat_map(Value::fields) {
            self.add(place, nested, block);
        }
    }

    /// The instances to which the one at `address` refers.
    pub(super) fn used_by(&self, address: &str) -> BTreeSet<usize> {
        let steps = steps_of_address(address);
        let own_keys = Vec::from_iter(steps.iter().map(|(_, key)| *key).filter(|key| !key.is_empty()));
        let (mut used, mut seen) = (BTreeSet::new(), BTreeSet::new());

        // Each entry has a place, the module in which its references count, and whether the way to it was per instance.
        let mut worklist = vec![(block_of_address(address), without_last_two(&steps).to_vec(), false)];
        while let Some(entry) = worklist.pop() {
            if !seen.insert(entry.clone()) {
                continue;
            }
            let (place, module, was_per_instance) = entry;
            for reference in self.references.get(&place).into_iter().flatten() {
                let is_per_instance = was_per_instance || reference.is_per_instance;
                let own = steps_of_address(&reference.text);
                let Some(subject) = own.get(..2) else { continue };
                let target = [module.as_slice(), subject].concat();
                let name = Vec::from_iter(target.iter().map(|(name, _)| *name)).join(".");

                match own.as_slice() {
                    [("var", _), ..] => worklist.push((name, without_last_two(&module).to_vec(), is_per_instance)),
                    [("module", _), _, (output, _), ..] => {
                        worklist.push((format!("{name}.output.{output}"), target, is_per_instance));
                    }
                    _ => used.extend(self.matching(&name, &target, if is_per_instance { &own_keys } else { &[] })),
                }
            }
        }
        used
    }

    /// The instances of `block` that have the keys of `target`. The plan does not list a computed key, so an instance with one of
    /// the `likely_keys` is taken for the one that is meant.
    fn matching(&self, block: &str, target: &[(&str, &str)], likely_keys: &[&str]) -> Vec<usize> {
        let has_keys = |steps: &Steps<'_>| {
            target.iter().zip(steps).all(|((_, wanted), (_, key))| wanted.is_empty() || wanted == key)
        };
        let likeness = |steps: &Steps<'_>| steps.iter().filter(|(_, key)| likely_keys.contains(key)).count();

        let candidates = || self.instances.get(block).into_iter().flatten().filter(|(_, steps)| has_keys(steps));
        let best = candidates().map(|(_, steps)| likeness(steps)).max();
        candidates().filter(|(_, steps)| Some(likeness(steps)) == best).map(|(position, _)| *position).collect()
    }
}

/// The references of an expression. Engines also list their beginnings: `a.b[0].arn`, `a.b[0]`, `a.b`.
fn listed<'v>(expression: &'v Value<'_>) -> Vec<&'v str> {
    let all = Vec::from_iter(expression.get("references").elements().iter().filter_map(Value::text));
    let is_beginning =
        |text: &str| all.iter().any(|other| other.strip_prefix(text).is_some_and(|rest| rest.starts_with(['.', '['])));
    all.iter().copied().filter(|text| !is_beginning(text)).collect()
}

/// The module of a resource, or the caller of a module.
fn without_last_two<T>(steps: &[T]) -> &[T] {
    steps.get(..steps.len().saturating_sub(2)).unwrap_or_default()
}
