//! Attributes that a refresh found empty in the way that a denied read leaves them. The catalog lists the reads whose denial a
//! provider does not report.

use std::collections::BTreeSet;

use plangate_catalog::plan_needs;
use plangate_catalog::plan_needs::HiddenDenial;

use crate::actions::Actions;
use crate::document::{PlanDocument, Row};
use crate::value::Value;

/// The objects that the plan may not have read whole, each with that read.
pub fn hidden_denials<'m, 'd>(document: &'m PlanDocument<'d>) -> Vec<(&'m Row<'d>, &'static HiddenDenial)> {
    let mut found = Vec::new();
    for row in document.additions().drift.iter().filter(|row| row.actions == Actions::Update) {
        for entry in plan_needs().hidden_denials_of(&row.kind) {
            let change = row.excerpt(|name| is_wanted(entry, name));
            if is_denied(entry, change.before.as_ref(), change.after.as_ref()) {
                found.push((row, entry));
            }
        }
    }

    // The state can be as blind as the refresh, and then nothing has drifted.
    let rows = &document.planned().rows;
    for row in rows {
        for entry in plan_needs().hidden_denials_of(&row.kind).filter(|entry| entry.leaves_block) {
            if is_denied(entry, None, row.excerpt(|name| is_wanted(entry, name)).before.as_ref())
                && !found.iter().any(|(drifted, one)| drifted.object() == row.object() && *one == entry)
            {
                found.push((row, entry));
            }
        }
    }

    // The runner fails a plan with an empty block, unless the service has confirmed it or the object goes.
    if document.setup().is_some() {
        let going = rows.iter().filter(|row| matches!(row.actions, Actions::Delete | Actions::Forget));
        let going = BTreeSet::from_iter(going.map(Row::object));
        found.retain(|(row, entry)| !entry.leaves_block || going.contains(&row.object()));
    }
    found
}

fn is_wanted(entry: &HiddenDenial, name: &str) -> bool {
    entry.attributes.iter().chain(&entry.key).any(|one| one == name)
}

fn is_denied(entry: &HiddenDenial, stored: Option<&Value<'_>>, read: Option<&Value<'_>>) -> bool {
    let (stored, read) = (stored.unwrap_or(&Value::Null), read.unwrap_or(&Value::Null));
    let is_blank = |value: &Value<'_>| value.leaves().into_iter().all(Value::is_empty);
    let are_blank = |object: &Value<'_>| entry.attributes.iter().all(|name| is_blank(object.get(name)));
    let has_key = entry.key.as_ref().is_some_and(|name| !read.get(name).is_empty());
    if entry.leaves_block {
        let has_block = entry.attributes.iter().all(|name| read.get(name).elements().len() == 1);
        has_block && are_blank(read) && (has_key || !are_blank(stored))
    } else {
        are_blank(read) && !are_blank(stored) && (has_key || entry.key.is_none())
    }
}
