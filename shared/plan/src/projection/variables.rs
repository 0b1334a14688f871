//! Decides which values of variables a projection shows. An engine's plan shows none, so people put tokens into variables
//! that are not declared as sensitive.

use std::cell::LazyCell;

use crate::canonical::write_string;
use crate::document::PlanDocument;
use crate::projection::changes::{Shown, VariableValue};
use crate::projection::echo::{Echoes, is_exempt};
use crate::projection::rules::Rules;
use crate::value::Value;

/// The variables of a plan.
pub(super) fn project<'s, 'd>(
    document: &'s PlanDocument<'d>,
    echoes: &Echoes,
) -> Vec<VariableValue<'s, &'s Value<'d>>> {
    let Some(origin) = document.origin() else { return Vec::new() };
    // A runner that knows rules 3 has read the configuration itself, and records no value that reaches a provider.
    let of_providers = match origin.projection >= Rules::V3 as u32 {
        true => Some([].into()),
        false => document.sources().variables_of_providers(),
    };
    let of_modules = LazyCell::new(|| document.sources().variables_of_sensitive_inputs());
    let variables = origin.variables.iter().map(|variable| {
        let is_apart = of_providers.as_ref().is_some_and(|names| !names.contains(variable.name.as_ref()));
        let feeds_secret = |value| {
            of_modules.contains(variable.name.as_ref())
                || echoes.all_secrets().any(|secrets| secrets.contain_part_of(value))
        };
        let may_show =
            |value| echoes.rules() < Rules::V3 || (variable.source.is_explicit() && is_apart && !feeds_secret(value));
        let value = variable.value.as_ref().filter(|value| may_show(*value) && !echoes.in_value(value));
        VariableValue {
            name: variable.name.as_ref().into(),
            source: variable.source,
            value: value.map_or(Shown::Sensitive, Shown::Known),
        }
    });
    variables.collect()
}

/// Whether `value` tells a reader of the projection `shown` nothing secret: each part is an exception, or stands there too.
pub(super) fn is_harmless(value: &Value<'_>, shown: &str) -> bool {
    let is_shown = |text: &str| {
        let mut written = Vec::new();
        write_string(&mut written, text);
        let inner = written.get(1..written.len() - 1).unwrap_or_default();
        is_exempt(text) || shown.contains(&*String::from_utf8_lossy(inner))
    };
    match value {
        Value::Null | Value::Bool(_) => true,
        Value::Number(digits) => is_shown(digits),
        Value::String(text) => is_shown(text),
        Value::Array(items) => items.iter().all(|item| is_harmless(item, shown)),
        Value::Object(fields) => fields.iter().all(|(key, field)| is_shown(key) && is_harmless(field, shown)),
    }
}
