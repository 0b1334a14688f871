//! The sentence for a change without a special one: its visible values. It counts as every grade.

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::code;
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use crate::access::sentences::wording::{all_quoted, in_words, visible};
use crate::access::{name_heuristics, table};
use crate::description::{Description, OBJECT, listed};
use crate::sides::{Change, is_unseen};

/// The diff shows more changes than these better than a sentence does.
const MAX_LISTED_CHANGES: usize = 3;

/// The visible values by their paths. Positions in lists are no part of a path.
type Values = BTreeMap<String, BTreeSet<String>>;

pub(super) fn describe(change: Change<'_>, path: Option<&str>) -> Description {
    let Change { kind, actions, before, after } = change;
    let what = in_words(kind.split_once('_').map_or(kind, |(_, rest)| rest));
    let text = match (path, actions) {
        (None, Actions::Create) => format!("Creates the {what}{}", deciding(after)),
        (None, Actions::Delete) => {
            let text = format!("Removes the {what}{}, and any limits that it sets", deciding(before));
            return Description { is_minor: true, ..Description::ungraded(text) };
        }
        _ => {
            let changes = differences(change, path);
            match path {
                _ if changes.len() > MAX_LISTED_CHANGES => {
                    let text = format!("Access settings of {OBJECT} change in a way that plangate cannot assess");
                    let details = changes.into_iter().take(1).collect();
                    return Description { details, ..Description::ungraded(text) };
                }
                _ if !changes.is_empty() => format!("{} on {OBJECT}", listed(&changes, "; ")),
                Some(name) if after.get(name).is_empty() => format!("Leaves {} to its default", code(name)),
                Some(name) => format!("Changes the order or the grouping of the values in {}", code(name)),
                None => {
                    let verb = if actions.replaces() { "Recreates" } else { "Updates" };
                    let text = format!("{verb} the {what}{}", deciding(after));
                    return Description { is_minor: true, ..Description::ungraded(text) };
                }
            }
        }
    };
    Description::ungraded(text)
}

/// " with `port` `443`, …", or nothing.
fn deciding(resource: &Value<'_>) -> String {
    let mut values = values(resource, None);
    values.retain(|path, texts| path != "region" && texts.iter().any(|text| text != "false" && text != "0"));
    let paths = by_relevance(values.keys());
    let setting =
        |path: &String| Some(format!("{} {}", short(path), all_quoted(values.get(path)?.iter().map(|one| &**one))));
    let settings: Vec<String> = paths.into_iter().filter_map(setting).collect();
    if settings.is_empty() { String::new() } else { format!(" with {}", listed(&settings, ", ")) }
}

fn differences(change: Change<'_>, attribute: Option<&str>) -> Vec<String> {
    // A value that stays is a finding if it now applies to another object.
    let stays = attribute.is_some_and(|name| change.before.get(name) == change.after.get(name));
    let old = if stays { Values::new() } else { values(change.before, attribute) };
    let new = values(change.after, attribute);
    let none = BTreeSet::new();
    let mut sentences = Vec::new();
    for path in by_relevance(old.keys().chain(new.keys())) {
        // The provider computes such an attribute again.
        if is_unseen(change.after.get(path.split('.').next().unwrap_or_default())) {
            continue;
        }
        let [was, is] = [&old, &new].map(|side| side.get(path).unwrap_or(&none));
        let lost = all_quoted(was.difference(is).map(String::as_str));
        let added = all_quoted(is.difference(was).map(String::as_str));
        let name = short(path);
        sentences.push(match (lost.is_empty(), added.is_empty()) {
            (true, true) => continue,
            (true, false) if was.is_empty() => format!("Sets {name} to {added}"),
            (true, false) => format!("Adds {added} to {name}"),
            (false, true) => format!("Removes {lost} from {name}"),
            (false, false) => format!("Changes {name} from {lost} to {added}"),
        });
    }
    sentences
}

/// Each path once. The action of a rule comes first, then those with a name that suggests access.
fn by_relevance<'p>(paths: impl Iterator<Item = &'p String>) -> Vec<&'p String> {
    let mut paths: Vec<&String> = paths.collect::<BTreeSet<_>>().into_iter().collect();
    paths.sort_by_cached_key(|path| {
        (!path.ends_with("action"), !path.split('.').any(name_heuristics::is_access_attribute))
    });
    paths
}

/// The last three names of a path.
fn short(path: &str) -> String {
    let start = path.rmatch_indices('.').nth(2).map_or(0, |(at, _)| at + 1);
    code(path.get(start..).unwrap_or(path))
}

/// The values of one attribute, or of all that can affect access.
fn values(resource: &Value<'_>, attribute: Option<&str>) -> Values {
    let mut all = Values::new();
    for (name, value) in resource.fields() {
        if attribute.map_or(!table::is_harmless(name), |attribute| attribute == name) {
            match value.text().and_then(Value::of_document) {
                Some(document) => collect(&document, name, &mut all),
                None => collect(value, name, &mut all),
            }
        }
    }
    all
}

fn collect(value: &Value<'_>, path: &str, all: &mut Values) {
    if let Some(text) = visible(value) {
        all.entry(path.to_owned()).or_default().insert(text.to_owned());
    }
    value.elements().iter().for_each(|element| collect(element, path, all));
    for (name, field) in value.fields() {
        // A block without values is a choice, as in `action { count {} }`.
        let is_choice = matches!(field.elements(), [block @ Value::Object(_)] if block.fields().iter().all(|(_, one)| one.is_empty()));
        if is_choice {
            all.entry(path.to_owned()).or_default().insert(name.to_string());
        } else {
            collect(field, &format!("{path}.{name}"), all);
        }
    }
}
