//! Whether the workspace's state has what an earlier apply could not save. Both are compared here, so that no value, and no digest of
//! a value, leaves the task.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_plan::state::State;
use plangate_records::protocol::keys::errored_state_key;
use plangate_records::protocol::receipt::{Recovery, UnsavedStateCheck};
use plangate_records::state::StateIdentity;
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

use crate::cloud::Place;
use crate::error::Result;
use crate::phase_context::PhaseContext;
use crate::phases::prepare::{Prepared, check_stopped};
use crate::phases::show;

/// Compares `state` with the copy that the order asks for. `None` if it asks for none, or that apply has stored none.
///
/// # Errors
/// The sealed bucket cannot be read. That must not look like an apply without a copy.
pub(super) fn check(
    context: &mut PhaseContext<'_>,
    prepared: &Prepared,
    identity: &StateIdentity,
    state: &[u8],
) -> Result<Option<UnsavedStateCheck>> {
    let order = context.order;
    let Some(unsaved) = &order.unsaved else { return Ok(None) };
    let key = errored_state_key(&unsaved.run);
    let place = Place { bucket: &order.sealed.bucket, key: &key };
    let Some(copy) = context.cloud.fetch(place, context.config.limits.document_bytes)? else { return Ok(None) };

    let (parsed_copy, parsed) = (State::parse(&copy.bytes), State::parse(state));
    // An engine gives a state a new lineage when it pushes it into an empty backend.
    let has_lineage = parsed_copy.lineage == parsed.lineage || unsaved.outdated == Some(StateIdentity::None);
    let found = if !has_lineage || state.is_empty() || parsed_copy.error_offset.is_some() {
        Recovery::Incomplete
    } else if parsed_copy.is_encrypted() || parsed.is_encrypted() {
        let shown_copy = decrypted(context, prepared, "unsaved.tfstate", &copy.bytes)?;
        let shown = decrypted(context, prepared, "present.tfstate", state)?;
        let both = Contents::from_shown(&shown_copy).zip(Contents::from_shown(&shown));
        both.map_or(Recovery::Incomplete, |(copy, present)| present.recovery_of(&copy))
    } else {
        Contents::from_state(&parsed).recovery_of(&Contents::from_state(&parsed_copy))
    };

    // After an apply that only destroyed, the outdated state has everything that the copy has, too.
    let is_outdated = unsaved.outdated.as_ref().is_some_and(|outdated| outdated.digest() == identity.digest());
    let recovery = if is_outdated && found == Recovery::Extended { Recovery::Incomplete } else { found };
    let verb = if recovery == Recovery::Incomplete { "lacks" } else { "has" };
    context.log.text(&format!("plangate: the state {verb} what the apply of {} could not save", unsaved.run));
    Ok(Some(UnsavedStateCheck { run: unsaved.run.clone(), digest: Digest::of(&copy.bytes), recovery }))
}

/// The output of `show -json` for a state file. It is empty if the engine cannot read the file.
fn decrypted(context: &mut PhaseContext<'_>, prepared: &Prepared, name: &str, state: &[u8]) -> Result<Vec<u8>> {
    let path = prepared.folder.give(name, state)?;
    let ended = show::run(context, prepared, &format!("show {name}"), &path)?;
    check_stopped(&ended, context)?;
    Ok(if ended.code == 0 { ended.kept } else { Vec::new() })
}

/// The JSON of each output and managed resource instance, by address. Deposed objects share the address of their instance.
#[derive(Default)]
struct Contents<'a>(BTreeMap<String, Vec<&'a str>>);

#[derive(Deserialize)]
struct Shown<'a> {
    #[serde(borrow, default)]
    values: ShownValues<'a>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ShownValues<'a> {
    #[serde(borrow)]
    outputs: BTreeMap<String, &'a RawValue>,
    #[serde(borrow)]
    root_module: ShownModule<'a>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ShownModule<'a> {
    #[serde(borrow)]
    resources: Vec<ShownResource<'a>>,
    #[serde(borrow)]
    child_modules: Vec<Self>,
}

#[derive(Deserialize)]
struct ShownResource<'a> {
    address: String,
    mode: String,
    #[serde(borrow)]
    values: &'a RawValue,
}

impl<'a> Contents<'a> {
    fn from_state(state: &State<'a>) -> Self {
        let mut contents = Self::default();
        for object in state.objects.iter().filter(|object| object.is_managed || object.output_name().is_some()) {
            contents.add(object.address.clone(), object.json);
        }
        contents
    }

    fn from_shown(json: &'a [u8]) -> Option<Self> {
        let ShownValues { outputs, root_module } = serde_json::from_slice::<Shown<'a>>(json).ok()?.values;
        let mut contents = Self::default();
        for (name, output) in outputs {
            contents.add(format!("output.{name}"), output.get());
        }

        let mut modules = vec![root_module];
        while let Some(module) = modules.pop() {
            for resource in module.resources.into_iter().filter(|resource| resource.mode == "managed") {
                contents.add(resource.address, resource.values.get());
            }
            modules.extend(module.child_modules);
        }
        Some(contents)
    }

    fn add(&mut self, address: String, json: &'a str) {
        self.0.entry(address).or_default().push(json);
    }

    fn len(&self) -> usize {
        self.0.values().map(Vec::len).sum()
    }

    fn recovery_of(&self, copy: &Contents<'_>) -> Recovery {
        let has = |address: &String, lost: &str| {
            self.0.get(address).is_some_and(|objects| objects.iter().any(|object| has_attributes(object, lost)))
        };
        if !copy.0.iter().all(|(address, objects)| objects.iter().all(|object| has(address, object))) {
            Recovery::Incomplete
        } else if self.len() == copy.len() {
            Recovery::Exact
        } else {
            Recovery::Extended
        }
    }
}

/// Whether `object` has each attribute of `lost`. A newer provider can add attributes.
fn has_attributes(object: &str, lost: &str) -> bool {
    if object == lost {
        return true;
    }
    match (serde_json::from_str::<Value>(object), serde_json::from_str(lost)) {
        (Ok(object), Ok(Value::Object(lost))) => lost.iter().all(|(name, value)| is_equal(field(&object, name), value)),
        _ => false,
    }
}

/// The first refresh after a creation turns many null values into empty ones.
fn is_equal(one: &Value, other: &Value) -> bool {
    match (one, other) {
        (Value::Null, value) | (value, Value::Null) => {
            value.is_null()
                || value.as_str().is_some_and(str::is_empty)
                || value.as_array().is_some_and(Vec::is_empty)
                || value.as_object().is_some_and(serde_json::Map::is_empty)
        }
        (Value::Array(ones), Value::Array(others)) => {
            ones.len() == others.len() && ones.iter().zip(others).all(|(one, other)| is_equal(one, other))
        }
        (Value::Object(ones), Value::Object(others)) => {
            ones.len() == others.len()
                && ones.iter().all(|(name, one)| others.get(name).is_some_and(|other| is_equal(one, other)))
        }
        _ => one == other,
    }
}

fn field<'v>(object: &'v Value, name: &str) -> &'v Value {
    object.get(name).unwrap_or(&Value::Null)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn state(resources: &[(&str, &str, Value)], url: &str) -> String {
        let resources = resources.iter().map(|(mode, name, attributes)| {
            json!({ "mode": mode, "type": "aws_sqs_queue", "name": name, "instances": [{ "attributes": attributes }] })
        });
        let outputs = json!({ "url": { "value": url, "type": "string" } });
        json!({ "version": 4, "outputs": outputs, "resources": resources.collect::<Vec<_>>() }).to_string()
    }

    fn recovery(present: &str, copy: &str) -> Recovery {
        let (present, copy) = (State::parse(present.as_bytes()), State::parse(copy.as_bytes()));
        Contents::from_state(&present).recovery_of(&Contents::from_state(&copy))
    }

    #[test]
    fn a_state_is_back_only_with_every_resource_attribute_and_output_of_the_copy() {
        let jobs = |attributes| ("managed", "jobs", attributes);
        let saved = jobs(json!({ "id": "q-1", "delay": 5, "tags": null }));
        let more = ("managed", "mail", json!({ "id": "q-2" }));
        let copy = state(&[saved.clone(), ("data", "read", json!({ "id": "q-3" }))], "a");

        let refreshed = jobs(json!({ "id": "q-1", "delay": 5, "tags": {}, "region": "eu-central-1" }));
        for (resources, url, expected) in [
            (vec![saved.clone()], "a", Recovery::Exact),
            (vec![refreshed], "a", Recovery::Exact),
            (vec![more.clone(), saved.clone()], "a", Recovery::Extended),
            (vec![saved], "b", Recovery::Incomplete),
            (vec![more], "a", Recovery::Incomplete),
            (vec![jobs(json!({ "id": "q-9", "delay": 5, "tags": null }))], "a", Recovery::Incomplete),
            (vec![jobs(json!({ "id": "q-1", "delay": 0, "tags": null }))], "a", Recovery::Incomplete),
            (vec![jobs(json!({ "id": "q-1", "delay": 5, "tags": { "a": "b" } }))], "a", Recovery::Incomplete),
        ] {
            assert_eq!(recovery(&state(&resources, url), &copy), expected, "{resources:?} {url}");
        }
    }

    #[test]
    fn a_decrypted_state_is_compared_in_its_modules_too() {
        let shown = |id: &str| {
            let resource = json!({ "address": "module.a.x.y", "mode": "managed", "values": { "id": id } });
            json!({ "values": { "root_module": { "child_modules": [{ "resources": [resource] }] } } }).to_string()
        };
        let (one, other) = (shown("1"), shown("2"));
        let [one, other] = [&one, &other].map(|json| Contents::from_shown(json.as_bytes()).unwrap());

        assert_eq!((one.recovery_of(&one), other.recovery_of(&one)), (Recovery::Exact, Recovery::Incomplete));
        assert!(Contents::from_shown(b"").is_none());
    }
}
