//! The marks in a plan document, and its computed texts that can have no mark.

use std::collections::{BTreeMap, BTreeSet};

use plangate_bundle::{ComputedValues, SecretFlow, UnmarkedCopies};
use plangate_plan::document::PlanDocument;
use plangate_plan::projection::{Redactions, Secrets, steps_of_address};
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};

use crate::error::Result;
use crate::phases::computed::{replaced, search};
use crate::phases::plan_document::read;

/// The entries that have values with masks.
#[derive(Default, Deserialize)]
#[serde(default, bound(deserialize = "'de: 'd"))]
struct Document<'d> {
    resource_changes: Vec<&'d RawValue>,
    resource_drift: Vec<&'d RawValue>,
    action_invocations: Vec<&'d RawValue>,
    output_changes: BTreeMap<String, &'d RawValue>,
    prior_state: PriorState<'d>,
}

#[derive(Default, Deserialize)]
#[serde(default, bound(deserialize = "'de: 'd"))]
struct PriorState<'d> {
    values: Values<'d>,
}

#[derive(Default, Deserialize)]
#[serde(default, bound(deserialize = "'de: 'd"))]
struct Values<'d> {
    root_module: Module<'d>,
}

#[derive(Default, Deserialize)]
#[serde(default, bound(deserialize = "'de: 'd"))]
struct Module<'d> {
    resources: Vec<&'d RawValue>,
    child_modules: Vec<Module<'d>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Entry {
    address: String,
    previous_address: Option<String>,
    change: Change,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Change {
    importing: Value,
    after_unknown: Value,
    after_sensitive: Value,
}

impl<'d> Document<'d> {
    /// Those with an address.
    fn entries(&self) -> Vec<&'d RawValue> {
        let mut entries =
            [&self.resource_changes, &self.resource_drift, &self.action_invocations].map(Vec::as_slice).concat();
        let mut modules = vec![&self.prior_state.values.root_module];
        while let Some(module) = modules.pop() {
            entries.extend(&module.resources);
            modules.extend(&module.child_modules);
        }
        entries
    }
}

/// Marks all computed values, and gives the result of `complete`. That gets the marked document, and its computed texts that can have no
/// mark. `former` are the places that the last apply has recorded. The copies that were followed come with the result.
///
/// # Errors
/// The document cannot be read.
pub(crate) fn completed(
    document: Vec<u8>,
    flow: &SecretFlow,
    former: &ComputedValues,
    complete: impl Fn(&[u8], BTreeSet<String>) -> Result<Vec<u8>>,
) -> Result<(Vec<u8>, UnmarkedCopies)> {
    let mut document = with_marks(document, former, Sides::Before)?;
    let mut copies = UnmarkedCopies::default();
    let mut computed = flow.computed(&copies);
    // A provider can copy a value that was just marked, so this goes on until nothing is new.
    loop {
        document = marked(document, &computed)?;
        let whole = complete(&document, texts(&document, &computed)?)?;
        add_copies(&whole, &mut copies)?;
        let more = flow.computed(&copies);
        if more == computed {
            return Ok((whole, copies));
        }
        computed = more;
    }
}

/// Adds the places in which the objects of `document` have one of its secrets without a mark.
fn add_copies(document: &[u8], copies: &mut UnmarkedCopies) -> Result<()> {
    // The control plane refuses a document that it cannot read, and says why.
    let Ok(plan) = PlanDocument::parse_untrusted(document) else { return Ok(()) };
    let secrets = Secrets::of(&plan, &Redactions::nothing());
    let is_secret = search(&secrets);
    for part in read::<Document<'_>>(document)?.entries() {
        if secrets.is_empty() && !part.get().contains("terraform_data") {
            continue;
        }
        let entry: Value = read(part.get().as_bytes())?;
        let field = |pointer: &str| entry.pointer(pointer).unwrap_or(&Value::Null);
        let address = field("/address").as_str().unwrap_or_default();
        copies.add(address, field("/values"), field("/sensitive_values"), &is_secret);
        copies.add(address, field("/change/before"), field("/change/before_sensitive"), &is_secret);
        copies.add(address, field("/change/after"), field("/change/after_sensitive"), &is_secret);
    }
    Ok(())
}

/// Adds the results that only the apply will know, because each can be a copy.
///
/// # Errors
/// The document cannot be read.
pub(crate) fn add_unknown(document: &[u8], copies: &mut UnmarkedCopies) -> Result<()> {
    for part in read::<Document<'_>>(document)?.resource_changes {
        let Entry { address, change, .. } = read(part.get().as_bytes())?;
        copies.add_unknown(&address, &change.after_unknown, &change.after_sensitive);
    }
    Ok(())
}

/// The values that get marks.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sides {
    Before,
    Both,
}

/// The document with a mark on each computed value.
///
/// # Errors
/// The document cannot be read.
pub(crate) fn marked(document: Vec<u8>, computed: &ComputedValues) -> Result<Vec<u8>> {
    with_marks(document, computed, Sides::Both)
}

fn with_marks(document: Vec<u8>, computed: &ComputedValues, sides: Sides) -> Result<Vec<u8>> {
    if computed.is_empty() {
        return Ok(document);
    }
    let parts: Document<'_> = read(&document)?;
    let mut changed = Vec::new();
    for part in parts.entries() {
        let Entry { address, previous_address, .. } = read(part.get().as_bytes())?;
        let address = previous_address.filter(|_| sides == Sides::Before).unwrap_or(address);
        if computed.reach(&address) {
            changed.push((part, marked_entry(read(part.get().as_bytes())?, &address, computed, sides)));
        }
    }
    for (name, part) in &parts.output_changes {
        let mut change: serde_json::Map<String, Value> = read(part.get().as_bytes())?;
        let has_one = |side| computed.mask(&format!("output.{name}"), &json!({"value": change.get(side)})).is_some();
        if has_one("before") || sides == Sides::Both && has_one("after") {
            change.extend(["before_sensitive", "after_sensitive"].map(|mask| (mask.to_owned(), json!(true))));
            changed.push((part, Value::Object(change)));
        }
    }
    Ok(replaced(&document, changed))
}

fn marked_entry(mut entry: Value, address: &str, computed: &ComputedValues, sides: Sides) -> Value {
    let of_object = |value: &Value| computed.mask(address, value);
    // The arguments of an action are in its block `config`.
    let of_action =
        |value: &Value| Some(of_object(&json!({"config": value}))?.get("config").cloned().unwrap_or(json!(true)));
    mark(&mut entry, "values", "sensitive_values", &of_object);
    mark(&mut entry, "config_values", "config_sensitive", &of_action);
    if let Some(change) = entry.get_mut("change") {
        mark(change, "before", "before_sensitive", &of_object);
        if sides == Sides::Both {
            mark(change, "after", "after_sensitive", &of_object);
        }
    }
    entry
}

/// Adds marks for the field `value` of `entry` to its field `mask`.
fn mark(entry: &mut Value, value: &str, mask: &str, marks_of: &dyn Fn(&Value) -> Option<Value>) {
    if let Some(marks) = entry.get(value).and_then(marks_of)
        && let Some(fields) = entry.as_object_mut()
    {
        merge(fields.entry(mask).or_insert(Value::Null), marks);
    }
}

/// Adds `more` to the engine's `mask`, and takes no mark away.
fn merge(mask: &mut Value, more: Value) {
    match (mask, more) {
        (_, Value::Bool(false)) => {}
        (mask @ (Value::Null | Value::Bool(false)), more) => *mask = more,
        (Value::Object(fields), Value::Object(more)) => {
            more.into_iter().for_each(|(name, more)| merge(fields.entry(name).or_insert(Value::Null), more));
        }
        (Value::Array(items), Value::Array(more)) => {
            items.resize(items.len().max(more.len()), json!(false));
            items.iter_mut().zip(more).for_each(|(item, more)| merge(item, more));
        }
        (mask, _) => *mask = json!(true),
    }
}

/// The computed instance keys and ids of imports. Engines refuse a sensitive value there, so a document has no mask for them.
fn texts(document: &[u8], computed: &ComputedValues) -> Result<BTreeSet<String>> {
    let mut texts = BTreeSet::new();
    if computed.is_empty() {
        return Ok(texts);
    }
    for part in read::<Document<'_>>(document)?.entries() {
        let Entry { address, change, .. } = read(part.get().as_bytes())?;
        let mut names = Vec::new();
        for (name, key) in steps_of_address(&address) {
            names.push(name);
            if key.starts_with("[\"") && computed.has_computed_keys(&names.join(".")) {
                texts.insert(text_of_key(key));
            }
        }
        // An `import` block has no name, so each one stands for all.
        if computed.mask("import", &change.importing).is_some() {
            let identity = change.importing.get("identity").and_then(Value::as_object).into_iter().flatten();
            let parts = identity.map(|(_, part)| part).chain(change.importing.get("id"));
            texts.extend(parts.filter_map(Value::as_str).map(str::to_owned));
        }
    }
    Ok(texts)
}

/// The text in `["text"]`. With an escape that JSON lacks, it is the key as addresses write it.
fn text_of_key(key: &str) -> String {
    let written = || key.trim_start_matches("[\"").trim_end_matches("\"]").to_owned();
    serde_json::from_str::<[String; 1]>(key).map_or_else(|_| written(), |[text]| text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_mark_of_the_engine_is_lost() {
        for (mut mask, more, expected) in [
            (json!(false), json!({"a": true}), json!({"a": true})),
            (json!(true), json!({"a": true}), json!(true)),
            (json!({"a": [true], "b": true}), json!({"a": [false, true]}), json!({"a": [true, true], "b": true})),
            (json!({"a": [{"b": true}]}), json!({"a": {"c": true}}), json!({"a": true})),
        ] {
            merge(&mut mask, more);
            assert_eq!(mask, expected);
        }
    }
}
