//! The resources in which two states differ. It has addresses, and never a value.

use std::collections::BTreeMap;

use plangate_plan::state::State;
use serde::Serialize;
use serde_json::Value;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub(super) struct Differences {
    /// The version of the old state that was compared.
    pub(super) old_serial: u64,
    pub(super) only_in_old_state: Vec<String>,
    pub(super) only_in_plangate: Vec<String>,
    /// Both states have these, with other attributes.
    pub(super) changed: Vec<String>,
    /// Whether a state is encrypted or damaged, so that the lists say nothing.
    pub(super) unreadable: bool,
}

impl Differences {
    pub(super) fn between(old: &[u8], own: &[u8]) -> Self {
        let mut found = Self { old_serial: State::parse(old).serial.unwrap_or_default(), ..Self::default() };
        let Some((old, mut own)) = resources(old).zip(resources(own)) else {
            return Self { unreadable: true, ..found };
        };

        for (address, attributes) in old {
            match own.remove(&address) {
                None => found.only_in_old_state.push(address),
                Some(other) if other != attributes => found.changed.push(address),
                Some(_) => {}
            }
        }
        Self { only_in_plangate: own.into_keys().collect(), ..found }
    }
}

fn resources(bytes: &[u8]) -> Option<BTreeMap<String, Option<Value>>> {
    let state = Some(State::parse(bytes)).filter(|state| state.identity().is_some() && !state.is_encrypted())?;
    let managed = state.objects.iter().filter(|object| object.is_managed);
    let entries = managed.map(|object| {
        let deposed = if object.is_deposed { " (deposed)" } else { "" };
        (format!("{}{deposed}", object.address), serde_json::from_str(object.json).ok())
    });
    Some(entries.collect())
}
