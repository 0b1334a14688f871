//! Reads the response to a lookup.

use std::collections::{BTreeMap, BTreeSet};

use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use plangate_catalog::lookups::SET;
use plangate_plan::document::{Answer, Lookup, LookupQuestion, REGION_FACT};
use plangate_plan::provider_target::is_region;
use serde_json::Value;

use super::request::Variables;
use crate::xml;

/// A fact is a keyword of AWS.
const MAX_FACT_BYTES: usize = 32;

/// Reads a response with the status 200. `None` unless the answer is definite.
pub(super) fn read(
    lookup: &Lookup,
    variables: &Variables,
    response: &HttpResponse,
    region: Option<String>,
) -> Option<Answer> {
    let call = lookup.call;
    let text = str::from_utf8(response.body().bytes()?).ok()?;
    if text.is_empty() && call.found.is_empty() {
        return Some(region.map_or_else(|| Answer::Exists(BTreeMap::new()), in_region));
    }
    let whole = serde_json::from_str(text).ok().filter(Value::is_object).or_else(|| xml::to_json(text))?;
    let content = whole.get(format!("{}Result", call.operation)).unwrap_or(&whole);

    if let LookupQuestion::Users { changed } = &lookup.question {
        let is_changed = |user: &&Value| has_text(user, &|text| changed.iter().any(|end| text.ends_with(end)));
        let is_used = !at(content, &lookup.kind.users.as_ref()?.at).iter().all(is_changed);
        return Some(if is_used { Answer::InUse } else { Answer::Exists(BTreeMap::new()) });
    }

    for (path, wanted) in &call.found {
        let wanted: Vec<String> =
            at(wanted, "").into_iter().map(|one| variables.fill(one.as_str()?)).collect::<Option<_>>()?;
        let is_wanted = |text: &str| {
            wanted.iter().any(|one| {
                one.strip_prefix('*').map_or_else(|| one.eq_ignore_ascii_case(text), |end| text.ends_with(end))
            })
        };
        if !at(content, path).into_iter().filter_map(Value::as_str).any(is_wanted) {
            let has_more = call.next.as_ref().is_some_and(|next| !at(content, next).is_empty());
            return (!has_more).then_some(Answer::Missing);
        }
    }

    let mut facts = BTreeMap::new();
    for (name, fact) in &lookup.kind.facts {
        let is_keyword = |text: &&str| {
            text.len() <= MAX_FACT_BYTES && text.chars().all(|c| c.is_ascii_alphanumeric() || "_-".contains(c))
        };
        let values = at(content, &fact.at)
            .into_iter()
            .filter_map(|value| if fact.is_flag() { Some(SET) } else { value.as_str() });
        let values: BTreeSet<String> = values.filter(is_keyword).map(str::to_owned).collect();
        facts.extend((!values.is_empty()).then(|| (name.clone(), values)));
    }
    Some(Answer::Exists(facts))
}

pub(super) fn in_region(region: String) -> Answer {
    let fact = is_region(&region).then(|| (REGION_FACT.to_owned(), BTreeSet::from([region])));
    Answer::Exists(fact.into_iter().collect())
}

/// The values at a path, with lists flattened. Null and an empty text are none.
fn at<'v>(value: &'v Value, path: &str) -> Vec<&'v Value> {
    let (name, rest) = path.split_once('.').unwrap_or((path, ""));
    match value {
        Value::Array(items) => items.iter().flat_map(|item| at(item, path)).collect(),
        Value::Null => Vec::new(),
        _ if path.is_empty() && value != "" => vec![value],
        _ => value.get(name).map(|field| at(field, rest)).unwrap_or_default(),
    }
}

fn has_text(value: &Value, is_wanted: &dyn Fn(&str) -> bool) -> bool {
    match value {
        Value::Array(items) => items.iter().any(|item| has_text(item, is_wanted)),
        Value::Object(fields) => fields.values().any(|field| has_text(field, is_wanted)),
        _ => value.as_str().is_some_and(is_wanted),
    }
}
