//! Evaluates the `terraform_remote_state` blocks of a configuration.

use std::cell::LazyCell;

use plangate_hcl::eval::{AbstractValue, EvalScope, MAX_KEY_ALTERNATIVES, ValueShape};
use plangate_records::settings::reads::RemoteState;
use serde_json::Value as Json;

use crate::analysis::modules::{InModule, Modules};
use crate::configuration::backend::{Backend, DEFAULT_WORKSPACE, Unlocated, naming_settings};
use crate::configuration::output_uses::{ModuleUses, OutputUses, REMOTE_STATE};

/// A `terraform_remote_state` block.
#[derive(Debug, Clone)]
pub struct RemoteStateBlock {
    /// Its file and line.
    pub place: String,
    /// The states that its instances can read. None if it has no instance.
    pub states: Vec<Result<RemoteState, Unlocated>>,
    /// The outputs that its module uses.
    pub uses: OutputUses,
}

/// Each alternative, if it is known. Numbers and booleans are texts, which the engines convert.
fn alternatives(value: &AbstractValue) -> Vec<Option<Json>> {
    let mut all = Vec::new();
    for json in value.shapes().iter().map(|shape| AbstractValue::from(shape.clone()).to_stringified_json()) {
        if !all.contains(&json) {
            all.push(json);
        }
    }
    all
}

/// The blocks of all modules that are at hand.
pub(crate) fn remote_states(modules: &Modules<'_>) -> Vec<RemoteStateBlock> {
    let mut found = Vec::new();
    for (number, instance) in modules.instances.iter().enumerate() {
        let uses = LazyCell::new(|| ModuleUses::of(&instance.config, number == 0));
        for definition in instance.config.definitions_of("data").filter(|data| !data.is_nested()) {
            let Some((REMOTE_STATE, name)) = definition.label().split_once('.') else { continue };
            let Some((file, block)) = definition.parts().next() else { continue };
            let mut states = Vec::new();
            for scope in instances(modules, number, definition.name()) {
                let argument = |name: &str| Some(scope.evaluate(definition.argument(name)?));
                for state in read_by(&scope, &argument) {
                    states.extend((!states.contains(&state)).then_some(state));
                }
            }
            let uses = uses.blocks.get(name).cloned().unwrap_or_default();
            found.push(RemoteStateBlock { place: format!("{}:{}", file.path, block.line), states, uses });
        }
    }
    found
}

/// A scope for each instance of a block. Otherwise the bucket of one instance would be combined with the key of another.
pub(super) fn instances<'m>(modules: &'m Modules<'m>, number: usize, address: &'m str) -> Vec<EvalScope<InModule<'m>>> {
    let caller = |(number, _): &(usize, &str)| {
        modules.instances.get(*number)?.caller.as_ref().map(|(caller, call)| (*caller, call.as_str()))
    };
    let is_off = std::iter::successors(Some((number, address)), caller)
        .any(|(number, address)| modules.is_switched_off(number, address));
    if is_off {
        return Vec::new();
    }
    let Some(scope) = modules.scope(number, address) else { return Vec::new() };
    let Some(collection) = modules.argument(number, address, "for_each") else { return vec![scope] };
    let each = |key, value| {
        let each = AbstractValue::object([("key".to_owned(), key), ("value".to_owned(), value)]);
        scope.with_bindings([("each".to_owned(), each)])
    };
    let mut scopes = Vec::new();
    for shape in collection.shapes() {
        let entries = shape.entries().into_iter();
        // The keys of a set are its values.
        let is_map = matches!(shape, ValueShape::Object(_));
        scopes.extend(entries.map(|(key, value)| each(if is_map { key } else { value.clone() }, value)));
    }
    scopes
}

/// The states that one instance with these arguments can read.
fn read_by(
    scope: &EvalScope<InModule<'_>>,
    argument: &dyn Fn(&str) -> Option<AbstractValue>,
) -> Vec<Result<RemoteState, Unlocated>> {
    let unknown = |name: &str| Err(Unlocated::Setting(name.to_owned()));
    let Some(kind) = argument("backend").and_then(|kind| kind.to_exact_string()) else {
        return vec![unknown("backend")];
    };
    let config = argument("config").unwrap_or_else(AbstractValue::failure);
    let mut backends = vec![Backend::new(&kind)];
    for name in naming_settings(&kind).into_iter().flatten().flatten() {
        let mut values = alternatives(&scope.index(&config, &AbstractValue::from_string(*name)));
        if values.len() * backends.len() > MAX_KEY_ALTERNATIVES {
            values = vec![None];
        }
        let with = |backend: &Backend, value: &Option<Json>| {
            let mut backend = backend.clone();
            backend.set(name, value.clone());
            backend
        };
        if !values.is_empty() {
            backends = backends.iter().flat_map(|backend| values.iter().map(|value| with(backend, value))).collect();
        }
    }
    let workspaces = alternatives(&argument("workspace").unwrap_or_else(AbstractValue::null));
    let state = |backend: &Backend, workspace: &Option<Json>| match workspace {
        Some(name) => backend.state(name.as_str().filter(|name| !name.is_empty()).unwrap_or(DEFAULT_WORKSPACE)),
        None => unknown("workspace"),
    };
    backends.iter().flat_map(|backend| workspaces.iter().map(|workspace| state(backend, workspace))).collect()
}
