//! The marks in a state. It has the values that were unknown in the plan.

use std::collections::BTreeMap;

use plangate_bundle::{ComputedValues, UnmarkedCopies};
use plangate_plan::projection::Secrets;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Map, Value, json};

use crate::error::{Result, RunnerError};
use crate::phases::computed::{replaced, search};

#[derive(Default, Deserialize)]
#[serde(default, bound(deserialize = "'de: 'd"))]
struct State<'d> {
    outputs: BTreeMap<String, &'d RawValue>,
    resources: Vec<Resource<'d>>,
}

#[derive(Default, Deserialize)]
#[serde(default, bound(deserialize = "'de: 'd"))]
struct Resource<'d> {
    module: Option<String>,
    mode: String,
    #[serde(rename = "type")]
    kind: String,
    name: String,
    instances: Vec<&'d RawValue>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Instance {
    attributes: Value,
    sensitive_attributes: Option<Vec<Value>>,
}

impl Resource<'_> {
    fn address(&self) -> String {
        let mode = Some(&self.mode).filter(|mode| *mode != "managed");
        let steps = self.module.iter().chain(mode).chain([&self.kind, &self.name]);
        Vec::from_iter(steps.map(String::as_str)).join(".")
    }
}

/// The state in plain text with a mark on each computed value. It is only for the search for secrets, and is never stored.
///
/// # Errors
/// The state cannot be read.
pub(crate) fn marked(state: Vec<u8>, computed: &ComputedValues) -> Result<Vec<u8>> {
    if computed.is_empty() || state.is_empty() {
        return Ok(state);
    }
    let State { outputs, resources } = read(&state)?;
    let mut changed = Vec::new();
    for (name, part) in outputs {
        let mut output: Map<String, Value> = read(part.get().as_bytes())?;
        if computed.mask(&format!("output.{name}"), &json!({"value": output.get("value")})).is_some() {
            output.insert("sensitive".to_owned(), json!(true));
            changed.push((part, Value::Object(output)));
        }
    }
    for resource in resources.iter().filter(|resource| computed.reach(&resource.address())) {
        for part in &resource.instances {
            let mut instance: Map<String, Value> = read(part.get().as_bytes())?;
            let attributes = without_types(instance.get("attributes").cloned().unwrap_or_default());
            let Some(mask) = computed.mask(&resource.address(), &attributes) else { continue };
            let mut paths = instance.get("sensitive_attributes").and_then(Value::as_array).cloned().unwrap_or_default();
            add_paths(&mask, &mut Vec::new(), &mut paths);
            instance.insert("sensitive_attributes".to_owned(), Value::Array(paths));
            changed.push((part, Value::Object(instance)));
        }
    }
    Ok(replaced(&state, changed))
}

/// Adds the places in which the objects of `state` have one of the `secrets` without a mark.
/// What cannot be read has none: a damaged state ends the phase elsewhere.
pub(crate) fn add_copies(state: &[u8], secrets: &Secrets, copies: &mut UnmarkedCopies) {
    let is_secret = search(secrets);
    let resources = read::<State<'_>>(state).unwrap_or_default().resources;
    for resource in resources.iter().filter(|resource| !secrets.is_empty() || resource.kind == "terraform_data") {
        for instance in resource.instances.iter().filter_map(|part| read::<Instance>(part.get().as_bytes()).ok()) {
            let attributes = without_types(instance.attributes);
            let paths = instance.sensitive_attributes.unwrap_or_default();
            let paths = Vec::from_iter(paths.iter().filter_map(|steps| Some(steps.as_array()?.as_slice())));
            copies.add(&resource.address(), &attributes, &mask_of(&attributes, &paths), &is_secret);
        }
    }
}

/// The `paths` that a state marks in `value`, in the form of a plan's masks.
fn mask_of(value: &Value, paths: &[&[Value]]) -> Value {
    let below = |part: &Value, key: Value| {
        // The key of a list or a map has its type beside it.
        let leads_there = |step: &Value| step.pointer("/value/value").or_else(|| step.get("value")) == Some(&key);
        let rests = paths.iter().filter_map(|path| path.split_first().filter(|(step, _)| leads_there(step)));
        mask_of(part, &Vec::from_iter(rests.map(|(_, rest)| rest)))
    };
    match value {
        _ if paths.is_empty() => json!(false),
        _ if paths.iter().any(|path| path.is_empty()) => json!(true),
        Value::Object(fields) => fields.iter().map(|(name, field)| (name.clone(), below(field, json!(name)))).collect(),
        Value::Array(items) => items.iter().enumerate().map(|(position, item)| below(item, json!(position))).collect(),
        _ => json!(false),
    }
}

/// The `computed` values of `state` that are too short or too common to be among the `secrets`, so that only a mark hides them.
///
/// # Errors
/// The state cannot be read.
pub(crate) fn beyond_search(state: &[u8], computed: &ComputedValues, secrets: &Secrets) -> Result<ComputedValues> {
    if computed.is_empty() {
        return Ok(ComputedValues::default());
    }
    let State { outputs, resources } = read(state)?;
    let mut addresses = Vec::new();
    let mut look_at = |address: String, value: &Value| {
        if computed.mask(&address, value).is_some_and(|mask| has_other_text(value, &mask, secrets)) {
            addresses.push(address);
        }
    };
    for (name, part) in outputs {
        look_at(format!("output.{name}"), &json!({"value": read::<Value>(part.get().as_bytes())?.get("value")}));
    }
    for resource in resources.iter().filter(|resource| computed.reach(&resource.address())) {
        for part in &resource.instances {
            look_at(resource.address(), &without_types(read::<Instance>(part.get().as_bytes())?.attributes));
        }
    }
    Ok(computed.at(&addresses))
}

/// Whether `mask` marks a text or a number in `value` that has none of the `secrets`.
fn has_other_text(value: &Value, mask: &Value, secrets: &Secrets) -> bool {
    let is_marked = *mask == Value::Bool(true);
    let in_part = |part: &Value, own: Option<&Value>| {
        let mask = if is_marked { Some(mask) } else { own };
        mask.is_some_and(|mask| has_other_text(part, mask, secrets))
    };
    match value {
        Value::String(text) => is_marked && !text.is_empty() && !secrets.is_in(text),
        Value::Number(number) => is_marked && !secrets.is_in(number.as_str()),
        Value::Object(fields) => fields.iter().any(|(name, field)| in_part(field, mask.get(name))),
        Value::Array(items) => items.iter().enumerate().any(|(position, item)| in_part(item, mask.get(position))),
        Value::Null | Value::Bool(_) => false,
    }
}

/// The cause is left out, because it can repeat a secret.
fn read<'d, T: Deserialize<'d>>(json: &'d [u8]) -> Result<T> {
    serde_json::from_slice(json).map_err(|_| RunnerError::gate("the state cannot be read"))
}

/// A state stores a value of a dynamic type as `{"type": "string", "value": "a"}`, and its marks lead past that.
fn without_types(value: Value) -> Value {
    let is_type = |kind: &Value| {
        let name = kind.get(0).unwrap_or(kind).as_str();
        matches!(name, Some("string" | "number" | "bool" | "list" | "set" | "map" | "tuple" | "object"))
    };
    match value {
        Value::Object(mut fields)
            if fields.len() == 2 && fields.contains_key("value") && fields.get("type").is_some_and(is_type) =>
        {
            without_types(fields.remove("value").unwrap_or_default())
        }
        Value::Object(fields) => fields.into_iter().map(|(name, field)| (name, without_types(field))).collect(),
        Value::Array(items) => items.into_iter().map(without_types).collect(),
        scalar => scalar,
    }
}

/// Adds the path of each mark in `mask`, as a state writes it.
fn add_paths(mask: &Value, steps: &mut Vec<Value>, paths: &mut Vec<Value>) {
    let parts: Vec<(Value, &Value)> = match mask {
        Value::Object(fields) => {
            fields.iter().map(|(name, field)| (json!({"type": "get_attr", "value": name}), field)).collect()
        }
        Value::Array(items) => {
            let step = |position: usize| json!({"type": "index", "value": {"type": "number", "value": position}});
            items.iter().enumerate().map(|(position, item)| (step(position), item)).collect()
        }
        Value::Bool(true) => return paths.push(Value::Array(steps.clone())),
        _ => return,
    };
    for (step, part) in parts {
        steps.push(step);
        add_paths(part, steps, paths);
        steps.pop();
    }
}
