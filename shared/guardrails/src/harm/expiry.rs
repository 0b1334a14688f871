//! Compares the lifecycle rules of a bucket: whether any object expires sooner.

use std::collections::BTreeSet;

use plangate_plan::value::Value;

use crate::access::StepBudget;
use crate::sides::is_unseen;

/// The blocks of a rule that delete something.
const ACTIONS: [(&str, &str); 2] = [("expiration", "objects"), ("noncurrent_version_expiration", "old versions")];

/// One deletion by an enabled rule.
#[derive(PartialEq)]
struct Expiry<'v> {
    what: &'static str,
    /// `None` for a date, or if it is unseen.
    days: Option<f64>,
    date: &'v Value<'v>,
    kept_versions: f64,
    prefix: &'v str,
    /// The other conditions of the filter, all of which an object has to meet.
    conditions: BTreeSet<String>,
}

/// What expires sooner, with its days before and after the change.
pub(super) fn shortened(
    before: &Value<'_>,
    after: &Value<'_>,
    budget: &StepBudget,
) -> Option<(&'static str, f64, Option<f64>)> {
    let old = expiries(before);
    expiries(after).into_iter().find_map(|new| {
        let old = if budget.spend_many(old.len()) { &old[..] } else { &[] };
        let wider = old.iter().filter(|old| {
            old.what == new.what
                && new.prefix.starts_with(old.prefix)
                && old.conditions.is_subset(&new.conditions)
                && old.kept_versions <= new.kept_versions
        });
        let days = wider.filter_map(|old| old.days).fold(f64::INFINITY, f64::min);
        (!old.contains(&new) && new.days.is_none_or(|new| new < days)).then_some((new.what, days, new.days))
    })
}

fn expiries<'v>(rules: &'v Value<'v>) -> Vec<Expiry<'v>> {
    let is_enabled =
        |rule: &&Value<'_>| rule.get("status").text() != Some("Disabled") && *rule.get("enabled") != Value::Bool(false);
    let mut all = Vec::new();
    for rule in rules.elements().iter().filter(is_enabled) {
        let filters = rule.get("filter").elements().iter();
        let filters = filters.flat_map(|filter| filter.get("and").elements().iter().chain([filter]));
        let filters: Vec<&Value<'_>> = filters.chain([rule]).collect();
        let fields = |name: &'static str| {
            filters.iter().map(move |filter| filter.get(name)).filter(|one| !one.is_zero() && !is_unseen(one))
        };
        let conditions = ["tag", "tags", "object_size_greater_than", "object_size_less_than"].into_iter();
        let conditions: BTreeSet<String> =
            conditions.flat_map(|name| fields(name).map(move |one| format!("{name} {}", one.to_json()))).collect();
        let prefix = fields("prefix").find_map(Value::text).unwrap_or_default();
        for (name, what) in ACTIONS {
            for action in rule.get(name).as_list() {
                let mut times = ["days", "noncurrent_days", "date"].into_iter().map(|name| action.get(name));
                let Some(date) = times.find(|one| !one.is_zero()).or(is_unseen(action).then_some(action)) else {
                    continue;
                };
                let kept_versions = action.get("newer_noncurrent_versions").number().unwrap_or_default();
                all.push(Expiry {
                    what,
                    days: date.number(),
                    date,
                    kept_versions,
                    prefix,
                    conditions: conditions.clone(),
                });
            }
        }
    }
    all
}
