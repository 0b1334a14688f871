//! Fills in the catalog's sentences about access.

use std::collections::BTreeSet;

use plangate_catalog::conditions::{Conditions, Expected};
use plangate_findings::Grade;
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use crate::access::sentences::wording::{all_quoted, at, visible};
use crate::description::Description;
use crate::sides::{Change, has_unseen};

/// The first sentence that fits.
pub(super) fn describe(change: Change<'_>, path: Option<&str>) -> Option<Description> {
    let is_new = *change.actions == Actions::Create;
    if path.is_none() && !is_new {
        return None;
    }
    let mut for_place = plangate_catalog::access_sentences(change.kind).filter(|one| one.attribute.as_deref() == path);
    for_place.find_map(|one| {
        if one.conditions.as_ref().is_some_and(|all| !hold(all, change.after) || hold(all, change.before)) {
            return None;
        }
        let text = filled(&one.text, change.after)?;
        // If the sentence was true before, something else changes.
        if !is_new && one.conditions.is_none() && filled(&one.text, change.before).as_ref() == Some(&text) {
            return None;
        }
        // Without a grade or a value, a sentence only says what the type is for.
        let says_nothing =
            one.conditions.is_none() && one.grade.is_none() && one.text.contains('{') && !text.contains('`');
        // A former value can have limited access in any way.
        let possible = if is_new { one.possible_grades() } else { Grade::ALL };
        let description = Description::graded(text, one.grade).possibly(possible);
        let only_loses = one.conditions.is_none() && path.is_some_and(|name| only_loses_values(change, name));
        Some(if only_loses || says_nothing { description.into_vague() } else { description })
    })
}

/// The sentences say what is granted, which would make the removal of a group or a route read like a new one.
fn only_loses_values(change: Change<'_>, name: &str) -> bool {
    let [old, new] = [change.before, change.after].map(|side| side.get(name));
    let [had, has] = [old, new].map(|side| BTreeSet::from_iter(side.leaves().into_iter().filter_map(visible)));
    *change.actions == Actions::Update && !has_unseen(new) && has.len() < had.len() && has.is_subset(&had)
}

/// In a block, one element is enough.
fn hold(conditions: &Conditions, resource: &Value<'_>) -> bool {
    conditions.0.iter().all(|condition| {
        let values = at(resource, &condition.path);
        match &condition.expected {
            Expected::Unset => values.is_empty(),
            Expected::Set => !values.is_empty(),
            Expected::OneOf(words) => {
                values.into_iter().filter_map(visible).any(|text| words.iter().any(|word| word == text))
            }
        }
    })
}

/// `None` if a value outside of brackets is unset or cannot be seen.
fn filled(sentence: &str, resource: &Value<'_>) -> Option<String> {
    let mut text = String::new();
    // The parts outside and inside of brackets alternate.
    for (position, part) in sentence.split(['[', ']']).enumerate() {
        match with_values(part, resource) {
            Some(part) => text.push_str(&part),
            None if position % 2 == 0 => return None,
            None => {}
        }
    }
    Some(text)
}

fn with_values(part: &str, resource: &Value<'_>) -> Option<String> {
    let mut text = String::new();
    for (position, piece) in part.split(['{', '}']).enumerate() {
        if position % 2 == 0 {
            text.push_str(piece);
            continue;
        }
        let mut values: Vec<&str> = piece.split(',').find_map(|path| {
            let values: Option<Vec<&str>> = at(resource, path).into_iter().map(visible).collect();
            values.filter(|values| !values.is_empty())
        })?;
        values.dedup();
        text.push_str(&all_quoted(values));
    }
    Some(text)
}
