//! Reads the tables of sentences. `aws.txt` explains their notation.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use plangate_base::pattern::Pattern;
use plangate_findings::Grade;
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use crate::access::sentences::wording::{all_quoted, at, visible};
use crate::description::Description;
use crate::sides::{Change, has_unseen};

/// The tables, by the prefix of their types.
pub(super) const TABLES: [(&str, &str); 4] = [
    ("aws_", include_str!("aws.txt")),
    ("azurerm_", include_str!("azurerm.txt")),
    ("google_", include_str!("google.txt")),
    ("kubernetes_", include_str!("kubernetes.txt")),
];

/// One line of a table.
struct Template {
    types: Vec<Pattern>,
    /// `None` for the creation of the resource.
    attribute: Option<&'static str>,
    condition: Option<&'static str>,
    grade: Option<Grade>,
    possible: &'static [Grade],
    sentence: &'static str,
}

/// The sentence of the first line that fits.
pub(super) fn describe(change: Change<'_>, path: Option<&str>) -> Option<Description> {
    static TEMPLATES: LazyLock<Vec<Template>> = LazyLock::new(|| lines().filter_map(Template::parse).collect());
    let is_new = *change.actions == Actions::Create;
    if path.is_none() && !is_new {
        return None;
    }
    let for_place = TEMPLATES.iter().filter(|one| one.attribute == path);
    let mut for_type = for_place.filter(|one| one.types.iter().any(|kind| kind.matches(change.kind)));
    for_type.find_map(|one| {
        if one.condition.is_some_and(|condition| !holds(condition, change.after) || holds(condition, change.before)) {
            return None;
        }
        let text = filled(one.sentence, change.after)?;
        // If the sentence was true before, something else changes.
        if !is_new && one.condition.is_none() && filled(one.sentence, change.before).as_ref() == Some(&text) {
            return None;
        }
        // A former value can have limited access in any way.
        let description = Description::graded(text, one.grade).possibly(if is_new { one.possible } else { Grade::ALL });
        let only_loses = one.condition.is_none() && path.is_some_and(|name| only_loses_values(change, name));
        Some(if only_loses { description.into_vague() } else { description })
    })
}

/// The sentences say what is granted, which would make the removal of a group or a route read like a new one.
fn only_loses_values(change: Change<'_>, name: &str) -> bool {
    let [old, new] = [change.before, change.after].map(|side| side.get(name));
    let [had, has] = [old, new].map(|side| BTreeSet::from_iter(side.leaves().into_iter().filter_map(visible)));
    *change.actions == Actions::Update && !has_unseen(new) && has.len() < had.len() && has.is_subset(&had)
}

fn lines() -> impl Iterator<Item = (&'static str, &'static str)> {
    let all = TABLES.into_iter().flat_map(|(prefix, table)| table.lines().map(move |line| (prefix, line)));
    all.filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
}

impl Template {
    fn parse((prefix, line): (&str, &'static str)) -> Option<Self> {
        let [types, attribute, condition, grades, sentence] = Vec::from_iter(line.split(" | ")).try_into().ok()?;
        let (grade, possible): (_, &[Grade]) = match grades {
            "?" => (None, Grade::ALL),
            "public?" => (None, &[Grade::Public]),
            "administrative?" => (None, &[Grade::Administrative]),
            "other-account?" => (None, &[Grade::OtherAccount]),
            _ => match grades.strip_suffix(" ?") {
                Some(grade) => (Some(Grade::of_code(grade)?), Grade::ALL),
                None => (Some(Grade::of_code(grades)?), &[]),
            },
        };
        Some(Self {
            types: types.split(' ').flat_map(|kind| Pattern::new([prefix, kind].concat())).collect(),
            attribute: Some(attribute).filter(|name| *name != "-"),
            condition: Some(condition).filter(|condition| *condition != "-"),
            grade,
            possible,
            sentence,
        })
    }
}

fn holds(condition: &str, resource: &Value<'_>) -> bool {
    let Some((path, words)) = condition.split_once('=') else { return !at(resource, condition).is_empty() };
    at(resource, path).into_iter().filter_map(visible).any(|text| words.split(',').any(|word| word == text))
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_can_be_read() {
        for line in lines() {
            assert!(Template::parse(line).is_some(), "{line:?}");
        }
    }
}
