//! Fills in the catalog's sentences about access.

use std::collections::BTreeSet;

use plangate_catalog::terms::{Clauses, Test};
use plangate_findings::{Grade, Part, Text};
use plangate_plan::actions::Actions;
use plangate_plan::clauses::Subject as _;
use plangate_plan::value::Value;

use crate::access::sentences::wording::{all_quoted, at, visible};
use crate::description::Description;
use crate::sentence::Sentence;
use crate::sides::Change;

/// The first sentence that fits.
pub(super) fn describe(change: Change<'_>, path: Option<&str>) -> Option<Description> {
    let is_new = *change.actions == Actions::Create;
    if path.is_none() && !is_new {
        return None;
    }
    let all = plangate_catalog::access_sentences(change.kind).enumerate();
    all.filter(|(_, one)| one.attribute.as_deref() == path).find_map(|(position, one)| {
        if one.conditions.as_ref().is_some_and(|all| !hold(all, change.after) || hold(all, change.before)) {
            return None;
        }
        let (words, values) = filled(&one.text, change.after)?;
        // If the sentence was true before, something else changes.
        if !is_new && one.conditions.is_none() && filled(&one.text, change.before).is_some_and(|(_, old)| old == values)
        {
            return None;
        }
        // Without a grade or a value, a sentence only says what the type is for.
        let says_nothing = one.conditions.is_none()
            && one.grade.is_none()
            && one.text.contains('{')
            && !words.has(&|part| matches!(part, Part::Name(_)))
            && !one.text.contains('`');
        let own = || format!("{} {position}", plangate_catalog::canonical(change.kind));
        let text = Sentence::new(&one.claim.clone().unwrap_or_else(own), &[&values], words);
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
    *change.actions == Actions::Update && !new.has_unseen() && has.len() < had.len() && has.is_subset(&had)
}

/// In a block, one element is enough.
/// A sentence may call an unknown or redacted value set, but claims nothing else about it.
fn hold(clauses: &Clauses, resource: &Value<'_>) -> bool {
    clauses.0.iter().all(|(term, test)| resource.judge(term, &resource.term(term), test).unwrap_or(*test == Test::Set))
}

/// Returns the words, and their values alone. `None` if a value outside of brackets is unset or cannot be seen.
fn filled(sentence: &'static str, resource: &Value<'_>) -> Option<(Text, String)> {
    let (mut text, mut all) = (Text::default(), String::new());
    // The parts outside and inside of brackets alternate.
    for (position, part) in sentence.split(['[', ']']).enumerate() {
        let (part, values) = with_values(part, resource).or_else(|| (position % 2 == 1).then(Default::default))?;
        text.append(&part);
        all.extend([&values, "\0"]);
    }
    Some((text, all))
}

fn with_values(part: &'static str, resource: &Value<'_>) -> Option<(Text, String)> {
    let (mut text, mut all) = (Text::default(), String::new());
    for (position, piece) in part.split(['{', '}']).enumerate() {
        if position % 2 == 0 {
            text.append(&Text::from_template(piece, &[]));
            continue;
        }
        let mut values: Vec<&str> = piece.split(',').find_map(|path| {
            let values: Option<Vec<&str>> = at(resource, path).into_iter().map(visible).collect();
            values.filter(|values| !values.is_empty())
        })?;
        values.dedup();
        let quoted = all_quoted(values);
        text.append(&quoted);
        all.push_str(&quoted.to_string());
    }
    Some((text, all))
}
