//! Says what an update does, by the names of elements and not by their positions: "`ANALYTICS` true → false".

use std::collections::{BTreeSet, HashSet};

use plangate_findings::code;
use plangate_guardrails::index::WorkspaceIndex;
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_projection::{Attribute, Shown};

use super::verb::Resource;
use crate::compare::{SENSITIVE, UNKNOWN, name, pairs};
use crate::nouns;

const MAX_VALUE_CHARS: usize = 48;

/// The edits of a resource. What the provider only computes anew is left out, unless there is nothing else.
pub(super) fn of(resource: &Resource<'_>, index: &WorkspaceIndex<'_>) -> Vec<String> {
    let mut finder = Finder { index, edits: Vec::new() };
    // `tags_all` has the tags that AWS gets.
    let has_all_tags =
        resource.attributes.iter().any(|one| one.name() == "tags_all" && matches!(one.after, Some(Shown::Known(_))));

    for parts in resource.attributes.chunk_by(|one, next| one.name() == next.name()) {
        let Some(top) = parts.first().map(Attribute::name).filter(|name| *name != "tags" || !has_all_tags) else {
            continue;
        };
        let is_computed =
            |one: &Attribute<Value<'_>>| one.after == Some(Shown::Unknown) && one.origin.is_none() && !is_document(one);
        if parts.iter().all(|one| one.keeps_value() || is_computed(one)) {
            continue;
        }
        match [false, true].map(|is_after| side(parts, is_after)) {
            [Some(before), Some(after)] => finder.compare(&Place::default(), &before, &after),
            _ if top.is_empty() => finder.edits.push("redacted values may change".to_owned()),
            _ => finder.edits.push(format!("{} changes", code(top))),
        }
    }
    if finder.edits.is_empty() {
        let unknown = resource.attributes.iter().filter(|one| one.after == Some(Shown::Unknown));
        return unknown.map(|one| format!("{} is known after apply", code(one.name()))).collect();
    }
    finder.edits
}

/// Whether an attribute can hold much more than a reference.
pub(super) fn is_document(attribute: &Attribute<Value<'_>>) -> bool {
    ["polic", "definition", "user_data", "values"].iter().any(|word| attribute.name().contains(word))
        && !attribute.name().ends_with("task_definition")
        && !attribute.name().ends_with("_arn")
}

/// An object with one side of these attributes.
fn side<'d>(parts: &[Attribute<Value<'d>>], is_after: bool) -> Option<Value<'d>> {
    let value = |part: &Attribute<Value<'d>>| {
        let outline =
            part.outline.as_ref().and_then(|one| if is_after { one.after.clone() } else { one.before.clone() });
        Some(match if is_after { part.after.as_ref()? } else { part.before.as_ref()? } {
            Shown::Known(value) => value.clone(),
            Shown::Unknown => Value::Number(UNKNOWN),
            Shown::Sensitive => outline.unwrap_or(Value::Number(SENSITIVE)),
        })
    };
    path::join(parts.iter().filter_map(|part| Some((part.path.as_str(), value(part)?))))
}

/// A value for a sentence. `None` if it is long, or no single value.
pub(super) fn short_value(value: &Value<'_>, index: &WorkspaceIndex<'_>) -> Option<String> {
    let text = match value {
        Value::Bool(value) => return Some(value.to_string()),
        Value::Number(UNKNOWN | SENSITIVE) => return None,
        Value::Number(number) if number.len() <= MAX_VALUE_CHARS => return Some((*number).to_owned()),
        _ => value.text().filter(|text| !text.is_empty() && !is_mask(text))?,
    };
    match index.identified_by(text) {
        Some(entry) if !entry.is_part() => Some(nouns::name(entry, index)),
        _ if matches!(text, "true" | "false") => Some(text.to_owned()),
        _ if text.chars().count() <= MAX_VALUE_CHARS
            && !text.contains('\n')
            && !text.starts_with("arn:aws:iam::aws:") =>
        {
            Some(code(text))
        }
        _ if text.starts_with("arn:aws:iam::aws:") => Some(code(nouns::last_segment(text))),
        _ => None,
    }
}

fn is_mask(text: &str) -> bool {
    text.contains("sensitive value")
}

/// Where a value stands.
#[derive(Clone, Default)]
struct Place<'p> {
    /// The name of the innermost element that has one.
    element: Option<&'p str>,
    /// The last two keys inside it.
    keys: [Option<&'p str>; 2],
    /// A referer or an external id is a password, and a summary reaches more places than the diff.
    is_condition: bool,
}

impl<'p> Place<'p> {
    fn below(&self, key: &'p str) -> Self {
        let [_, last] = self.keys;
        let is_condition = self.is_condition || key.eq_ignore_ascii_case("condition");
        Self { keys: [last, Some(key)], is_condition, ..*self }
    }

    fn in_element(&self, element: &'p Value<'_>) -> Self {
        element_name(element)
            .map_or_else(|| self.clone(), |name| Self { element: Some(name), keys: [None; 2], ..*self })
    }

    fn label(&self) -> String {
        let field = match self.keys {
            [Some("tags" | "tags_all"), Some(key)] => return format!("tag {}", code(key)),
            [_, None] | [None, Some("value" | "valueFrom")] => None,
            [None | Some("variables" | "Statement" | "policy"), Some(key)] => Some(code(key)),
            [Some(block), Some(key)] => Some(code(&format!("{block}.{key}"))),
        };
        match (field, self.element.map(code)) {
            (Some(field), Some(element)) => format!("{field} of {element}"),
            (field, element) => field.or(element).unwrap_or_default(),
        }
    }
}

fn element_name<'v>(element: &'v Value<'_>) -> Option<&'v str> {
    name(element)?.1.scalar().filter(|name| !is_mask(name) && *name != UNKNOWN)
}

struct Finder<'f> {
    index: &'f WorkspaceIndex<'f>,
    edits: Vec<String>,
}

impl Finder<'_> {
    fn compare(&mut self, place: &Place<'_>, before: &Value<'_>, after: &Value<'_>) {
        match (before, after) {
            (_, Value::Number(UNKNOWN)) => self.edits.push(format!("{} is known after apply", place.label())),
            (Value::Number(SENSITIVE), Value::Number(SENSITIVE)) => {
                self.edits.push(format!("{} may change", place.label()))
            }
            _ if before == after || (before.is_empty() && after.is_empty()) => {}
            (Value::Object(_), Value::Object(_) | Value::Null) | (Value::Null, Value::Object(_)) => {
                let keys: BTreeSet<&str> =
                    before.fields().iter().chain(after.fields()).map(|(key, _)| key.as_ref()).collect();
                keys.into_iter().for_each(|key| self.compare(&place.below(key), before.get(key), after.get(key)));
            }
            (Value::Array(_), _) | (_, Value::Array(_)) => self.compare_lists(place, elements(before), elements(after)),
            _ => match [before, after].map(|side| side.text().and_then(Value::of_document)) {
                [Some(before), Some(after)] => self.compare(place, &before, &after),
                _ => self.edits.push(self.of_scalar(place, before, after)),
            },
        }
    }

    fn compare_lists(&mut self, place: &Place<'_>, old: &[Value<'_>], new: &[Value<'_>]) {
        let pairs = pairs(old, new);
        let count = self.edits.len();
        for (before, after) in pairs.iter().filter_map(|pair| old.get(pair.from).zip(new.get(pair.to))) {
            self.compare(&place.in_element(after), before, after);
        }

        let (kept, known): (HashSet<_>, HashSet<_>) = pairs.iter().map(|pair| (pair.from, pair.to)).unzip();
        for (side, paired, verb, preposition) in [(old, kept, "removes", "from"), (new, known, "adds", "to")] {
            for (_, element) in side.iter().enumerate().filter(|(position, _)| !paired.contains(position)) {
                self.edits.push(match (element_name(element), self.value(place, element)) {
                    (Some(name), _) => format!("{verb} {}", code(name)),
                    (None, Some(value)) if place.keys.last() == Some(&Some("Action")) => format!("{verb} {value}"),
                    (None, Some(value)) => format!("{verb} {value} {preposition} {}", place.label()),
                    (None, None) if old.len() + new.len() == 1 => format!("{verb} {}", place.label()),
                    (None, None) => format!("{verb} an entry {preposition} {}", place.label()),
                });
            }
        }
        if self.edits.len() == count && pairs.iter().any(|pair| pair.moved) {
            self.edits.push(format!("reorders {}", place.label()));
        }
    }

    fn of_scalar(&self, place: &Place<'_>, before: &Value<'_>, after: &Value<'_>) -> String {
        let label = place.label();
        let images =
            before.text().zip(after.text()).filter(|_| place.keys.iter().flatten().any(|key| key.starts_with("image")));
        let [before, after] = match images.and_then(|(old, new)| old.rsplit_once('/').zip(new.rsplit_once('/'))) {
            Some(((registry, old), (same, new))) if registry == same => {
                [old, new].map(|name| Value::String(name.into()))
            }
            _ => [before.clone(), after.clone()],
        };
        match (self.value(place, &before), self.value(place, &after)) {
            (Some(old), Some(new)) => format!("{label} {old} → {new}"),
            (None, Some(new)) => format!("sets {label} to {new}"),
            _ if after.is_empty() => format!("removes {label}"),
            _ if before.is_empty() => format!("sets {label}"),
            _ => format!("{label} changes"),
        }
    }

    fn value(&self, place: &Place<'_>, value: &Value<'_>) -> Option<String> {
        short_value(value, self.index).filter(|_| !place.is_condition)
    }
}

/// A policy can write one action without a list.
fn elements<'v, 'd>(value: &'v Value<'d>) -> &'v [Value<'d>] {
    if value.is_empty() { &[] } else { value.as_list() }
}
