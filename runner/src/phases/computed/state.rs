//! The marks in a state. It has the values that were unknown in the plan.

use std::collections::BTreeMap;

use plangate_bundle::ComputedValues;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Map, Value, json};

use crate::error::{Result, RunnerError};
use crate::phases::computed::replaced;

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
