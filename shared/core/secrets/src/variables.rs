//! Decides which values of variables are shown. The engine shows none, so people put tokens into variables without `sensitive`.

use std::cell::LazyCell;

use plangate_plan::document::{PlanDocument, Variable};
use plangate_plan::value::Value;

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

    let is_public = |variable: &Variable<'_>, value: &Value<'_>| {
        variable.source.is_explicit()
            && !origin.may_have_provider_inputs
            && !module_inputs.contains(variable.name.as_ref())
            && !search.is_in_value(value)
            && !search.other.as_deref().into_iter().chain([search]).any(|search| is_part_of_secret(value, search))
    };
    let variables = origin.variables.iter();
    variables.map(|variable| (variable, variable.value.as_ref().filter(|value| is_public(variable, value)))).collect()
}

/// Whether a secret contains a string or number of `value`, also encoded or in another case.
fn is_part_of_secret(value: &Value<'_>, search: &SecretSearch) -> bool {
    let texts = value.scalars().map(str::trim).filter(|text| !is_exempt(text));
    let parts = texts.flat_map(|text| split_parts(text).into_iter().chain([text.to_owned()]));
    let cases = parts.filter(|part| !is_exempt(part)).flat_map(|part| [part.to_lowercase(), part.to_uppercase(), part]);

    let reverse = SecretSearch::new(SearchIndex::new(&Vec::from_iter(cases.map(SensitiveText::new))));
    search.index.full_texts.iter().any(|secret| reverse.is_in(secret))
}
