//! Which entries of `resource_drift` are changes that somebody made outside the configuration.
//!
//! Engines list every difference between the state and a new reading. Most are none: a provider writes an unset value in
//! another way, or repeats in one resource what another one manages.

mod denials;
pub(crate) mod notation;
pub(crate) mod siblings;
mod upgrades;

use std::cell::LazyCell;
use std::collections::BTreeSet;

use plangate_catalog::is_reading;

use crate::actions::Actions;
use crate::document::{PlanDocument, Row, is_missing_file};
use crate::drift::notation::normalized;
use crate::drift::siblings::Siblings;
use crate::drift::upgrades::Upgrades;
use crate::value::Value;

pub use crate::document::{is_local_file, vanished};
pub use denials::hidden_denials;
pub use upgrades::StoredAttributes;

/// An object that was changed outside the configuration.
pub struct Drifted<'m, 'd> {
    pub row: &'m Row<'d>,
    /// Its attributes that differ without being drift.
    pub explained: BTreeSet<String>,
}

/// Whether two values differ at most in their notation, such as null and an empty list.
pub fn is_same_value(one: &Value<'_>, other: &Value<'_>) -> bool {
    normalized(one) == normalized(other)
}

/// Whether two texts are the same IAM policy, in any of the notations that AWS and its provider use.
pub fn is_same_policy(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|text| normalized(&Value::String(text.into())));
    one.starts_with("policy ") && one == other
}

/// The drift of a plan, in the order of its document.
pub fn of<'m, 'd>(document: &'m PlanDocument<'d>) -> Vec<Drifted<'m, 'd>> {
    let upgrades = Upgrades::of(document);
    let siblings = LazyCell::new(|| Siblings::of(&document.planned().rows));
    let denials = hidden_denials(document);
    let is_unread = |row: &Row<'_>, name: &str| {
        denials
            .iter()
            .any(|(one, entry)| one.object() == row.object() && entry.attributes.iter().any(|own| own == name))
    };
    let drifted = |row: &'m Row<'d>| {
        let change = row.change();
        let (Actions::Update, Some(before @ Value::Object(_)), Some(after @ Value::Object(_))) =
            (change.actions, &change.before, &change.after)
        else {
            return Some(Drifted { row, explained: BTreeSet::new() });
        };
        let is_explained = |name: &&str| {
            normalized(before.get(name)) == normalized(after.get(name))
                || is_reading(&row.kind, name)
                || is_unread(row, name)
                || *name == "tags" && only_default_tags_differ(before, after)
                || siblings.explain(&row.kind, name, before, after)
                || upgrades.explain(row, name, before, after)
        };
        let (explained, real): (Vec<&str>, Vec<&str>) = before.differing(after).into_iter().partition(is_explained);
        (!real.is_empty() || after.is_empty() || !change.after_unknown.is_clear())
            .then(|| Drifted { row, explained: explained.into_iter().map(str::to_owned).collect() })
    };
    let rows = document.additions().drift.iter();
    rows.filter(|row| !row.actions.is_no_op() && !is_missing_file(row)).filter_map(drifted).collect()
}

/// The AWS provider reads `tags_all`, and takes away the `default_tags` of today's configuration to get `tags`.
fn only_default_tags_differ(before: &Value<'_>, after: &Value<'_>) -> bool {
    let all = after.get("tags_all");
    let mut own = before.get("tags").fields().iter().chain(after.get("tags").fields());
    !all.is_empty() && all == before.get("tags_all") && own.all(|(key, value)| all.get(key) == value)
}
