//! Compares the lifecycle rules of a bucket or storage account: whether any object expires sooner.

use std::collections::BTreeSet;

use plangate_plan::value::Value;

use crate::access::StepBudget;

/// The blocks of a rule that delete something.
const ACTIONS: [(&str, Expiring); 2] =
    [("expiration", Expiring::Objects), ("noncurrent_version_expiration", Expiring::OldVersions)];

/// What a rule deletes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Expiring {
    Objects,
    OldVersions,
    Snapshots,
}

impl Expiring {
    pub(super) const fn noun(self) -> &'static str {
        match self {
            Self::Objects => "objects",
            Self::OldVersions => "old versions",
            Self::Snapshots => "snapshots",
        }
    }
}

/// One deletion by an enabled rule.
#[derive(PartialEq)]
struct Expiry<'v> {
    what: Expiring,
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
) -> Option<(Expiring, f64, Option<f64>)> {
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

/// The rules of the three clouds share no name for their actions, so at most one reader finds something.
fn expiries<'v>(rules: &'v Value<'v>) -> Vec<Expiry<'v>> {
    let is_enabled =
        |rule: &&Value<'_>| rule.get("status").text() != Some("Disabled") && *rule.get("enabled") != Value::Bool(false);
    let enabled = rules.elements().iter().filter(is_enabled);
    enabled.flat_map(|rule| [of_aws(rule), of_google(rule), of_azure(rule)]).flatten().collect()
}

/// The only block of a list.
fn block<'v>(parent: &'v Value<'v>, name: &str) -> &'v Value<'v> {
    parent.get(name).as_list().first().unwrap_or(&Value::Null)
}

/// The visible prefixes of a list. Without one, a rule is for all names.
fn prefixes<'v>(list: &'v Value<'v>) -> Vec<&'v str> {
    if list.is_empty() || list.has_unseen() { vec![""] } else { list.texts().collect() }
}

fn of_google<'v>(rule: &'v Value<'v>) -> Vec<Expiry<'v>> {
    let action = block(rule, "action").get("type");
    if action.text() != Some("Delete") && !action.is_unseen() {
        return Vec::new();
    }
    let condition = block(rule, "condition");
    let kept_versions = condition.get("num_newer_versions").number().unwrap_or_default();
    let since_replaced = condition.get("days_since_noncurrent_time");
    let is_for_old = kept_versions > 0.0
        || since_replaced.number().is_some_and(|days| days > 0.0)
        || condition.get("with_state").text() == Some("ARCHIVED");
    let date = if since_replaced.is_zero() { condition.get("age") } else { since_replaced };
    let others =
        ["created_before", "custom_time_before", "days_since_custom_time", "matches_storage_class", "matches_suffix"];
    let set = others.into_iter().filter(|name| !condition.get(name).is_zero() && !condition.get(name).has_unseen());
    let conditions: BTreeSet<String> = set.map(|name| format!("{name} {}", condition.get(name).to_json())).collect();
    let expiry = |prefix| Expiry {
        what: if is_for_old { Expiring::OldVersions } else { Expiring::Objects },
        days: if date.is_empty() { Some(0.0) } else { date.number() },
        date,
        kept_versions,
        prefix,
        conditions: conditions.clone(),
    };
    prefixes(condition.get("matches_prefix")).into_iter().map(expiry).collect()
}

fn of_azure<'v>(rule: &'v Value<'v>) -> Vec<Expiry<'v>> {
    let filters = block(rule, "filters");
    let tags = filters.get("match_blob_index_tag").elements().iter().filter(|tag| !tag.has_unseen());
    let tags: Vec<String> = tags.map(Value::to_json).collect();
    let mut all = Vec::new();
    for (name, what) in
        [("base_blob", Expiring::Objects), ("version", Expiring::OldVersions), ("snapshot", Expiring::Snapshots)]
    {
        for (action, date) in block(block(rule, "actions"), name).fields() {
            // The provider writes an unset action as -1.
            if !action.starts_with("delete_after") || date.is_empty() || date.number().is_some_and(|days| days < 0.0) {
                continue;
            }
            for prefix in prefixes(filters.get("prefix_match")) {
                let conditions = tags.iter().cloned().chain([action.to_string()]).collect();
                all.push(Expiry { what, days: date.number(), date, kept_versions: 0.0, prefix, conditions });
            }
        }
    }
    all
}

fn of_aws<'v>(rule: &'v Value<'v>) -> Vec<Expiry<'v>> {
    let mut all = Vec::new();
    let filters = rule.get("filter").elements().iter();
    let filters = filters.flat_map(|filter| filter.get("and").elements().iter().chain([filter]));
    let filters: Vec<&Value<'_>> = filters.chain([rule]).collect();
    let fields = |name: &'static str| {
        filters.iter().map(move |filter| filter.get(name)).filter(|one| !one.is_zero() && !one.is_unseen())
    };
    let conditions = ["tag", "tags", "object_size_greater_than", "object_size_less_than"].into_iter();
    let conditions: BTreeSet<String> =
        conditions.flat_map(|name| fields(name).map(move |one| format!("{name} {}", one.to_json()))).collect();
    let prefix = fields("prefix").find_map(Value::text).unwrap_or_default();
    for (name, what) in ACTIONS {
        for action in rule.get(name).as_list() {
            let mut times = ["days", "noncurrent_days", "date"].into_iter().map(|name| action.get(name));
            let Some(date) = times.find(|one| !one.is_zero()).or(action.is_unseen().then_some(action)) else {
                continue;
            };
            let kept_versions = action.get("newer_noncurrent_versions").number().unwrap_or_default();
            all.push(Expiry { what, days: date.number(), date, kept_versions, prefix, conditions: conditions.clone() });
        }
    }
    all
}
