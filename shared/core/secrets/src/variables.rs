//! Decides which values of variables are shown. The engine shows none, so people put tokens into variables without `sensitive`.

use std::cell::LazyCell;

use plangate_plan::document::{PlanDocument, Variable};
use plangate_plan::value::Value;

use crate::rules::RedactionVersion;
use crate::search::{SearchIndex, SecretSearch, SensitiveText};
use crate::set::exceptions::is_exempt;
use crate::set::parts::split_parts;

/// Lists the variables that the runner has recorded, each with its value unless that is redacted.
pub fn redact_variables<'p, 'd>(
    plan: &'p PlanDocument<'d>,
    search: &SecretSearch,
) -> Vec<(&'p Variable<'d>, Option<&'p Value<'d>>)> {
    let Some(origin) = plan.origin() else { return Vec::new() };
    let module_inputs = LazyCell::new(|| plan.sources().variables_of_sensitive_inputs());
    // Since rules 3, the runner records no value that reaches a provider.
    let provider_inputs = match origin.projection >= RedactionVersion::V3 as u32 {
        true => Some([].into()),
        false => plan.sources().variables_of_providers(),
    };

    let is_public = |variable: &Variable<'_>, value: &Value<'_>| {
        variable.source.is_explicit()
            && provider_inputs.as_ref().is_some_and(|names| !names.contains(variable.name.as_ref()))
            && !module_inputs.contains(variable.name.as_ref())
            && !search.newest.as_deref().into_iter().chain([search]).any(|search| is_part_of_secret(value, search))
    };
    let variables = origin.variables.iter().map(|variable| {
        let value = variable.value.as_ref().filter(|value| !search.is_in_value(value));
        (variable, value.filter(|value| search.rules() < RedactionVersion::V3 || is_public(variable, value)))
    });
    variables.collect()
}

/// Whether a secret contains a string or number of `value`, also encoded or in another case.
fn is_part_of_secret(value: &Value<'_>, search: &SecretSearch) -> bool {
    let texts = value.scalars().map(str::trim).filter(|text| !is_exempt(text));
    let parts = texts.flat_map(|text| split_parts(text).into_iter().chain([text.to_owned()]));
    let cases = parts.filter(|part| !is_exempt(part)).flat_map(|part| [part.to_lowercase(), part.to_uppercase(), part]);

    let reverse = SecretSearch::new(search.rules(), SearchIndex::new(&Vec::from_iter(cases.map(SensitiveText::new))));
    search.index.full_texts.iter().any(|secret| reverse.is_in(secret))
}

/// Whether `value` tells a reader of `projection` nothing secret: each key and scalar is an exception, or is shown there too.
pub fn is_shown_anyway(value: &Value<'_>, projection: &str) -> bool {
    let is_shown = |text: &str| {
        let quoted = Value::String(text.into()).to_json();
        is_exempt(text) || projection.contains(quoted.get(1..quoted.len() - 1).unwrap_or_default())
    };
    value.scalar().is_none_or(is_shown)
        && value.fields().iter().all(|(key, _)| is_shown(key))
        && value.children().all(|(_, child)| is_shown_anyway(child, projection))
}
