//! Compares two values by the names of their elements, and not by positions: "`ANALYTICS` true → false".

use std::collections::BTreeSet;

use plangate_base::display::{list_some, truncate};
use plangate_base::hashing::HashSet;
use plangate_findings::code;
use plangate_plan::value::Value;
use plangate_policy_checks::action_rank;
use plangate_policy_checks::index::Directory;
use plangate_secrets::free_text::is_public_in_policy;

use super::edit::{Edit, Edits, MAX_ITEMS, Priority};
use super::values::{document, elements, short, visible};
use super::{statements, words};
use crate::compare::{name, pairs};

const MAX_SETTINGS: usize = 3;
const MAX_IMAGE_CHARS: usize = 32;

/// The edits that lead from one object with attributes to another.
pub(super) fn edits(before: &Value<'_>, after: &Value<'_>, priority: Priority, directory: &Directory) -> Edits {
    let mut finder = Finder { directory, priority, edits: Vec::new() };
    finder.compare(Place::default(), before, after);
    finder.edits
}

/// Where a value stands.
#[derive(Clone, Copy, Default)]
struct Place<'p> {
    /// The name of the innermost element that has one.
    element: Option<&'p str>,
    /// The last two keys inside it.
    keys: [Option<&'p str>; 2],
    /// The object that has the last key, before and after.
    parent: Option<[&'p Value<'p>; 2]>,
    /// A referer or an external id is a password, and a summary reaches more places than the diff.
    is_condition: bool,
}

impl<'p> Place<'p> {
    fn below(self, key: &'p str, parent: [&'p Value<'p>; 2]) -> Self {
        let is_condition = (self.is_condition || key.eq_ignore_ascii_case("condition"))
            && !matches!(key, "host_header" | "path_pattern");
        Self { keys: [self.keys[1], Some(key)], parent: Some(parent), is_condition, ..self }
    }

    fn label(self) -> String {
        let field = match self.keys {
            [Some("tags" | "tags_all"), Some(key)] => return format!("tag {}", code(key)),
            [_, None] => None,
            [None, Some("value" | "valueFrom")] if self.element.is_some() => None,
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
    visible(name(element)?.1)
}

/// The only block that a block has, as in `action { count {} }`.
fn choice<'v>(block: &'v Value<'_>) -> Option<&'v str> {
    let set: Vec<_> = block
        .fields()
        .iter()
        .filter(|(_, field)| !matches!(field, Value::Null) && *field != Value::Array([].into()))
        .collect();
    match set.as_slice() {
        [(key, field)] if matches!(field.elements(), [Value::Object(_)]) => Some(key),
        _ => None,
    }
}

struct Finder<'f> {
    directory: &'f Directory,
    priority: Priority,
    edits: Edits,
}

impl Finder<'_> {
    fn add(&mut self, edit: Edit) {
        self.edits.push((self.priority, edit));
    }

    fn compare(&mut self, place: Place<'_>, before: &Value<'_>, after: &Value<'_>) {
        match (before, after) {
            (_, Value::Unknown) if place.keys[0].is_none() && place.element.is_none() => {
                self.add(unknown(place.label()))
            }
            (_, Value::Unknown) => self.edits.push((Priority::Minor, unknown(place.label()))),
            (Value::Redacted(old), Value::Redacted(new)) if old.is_empty() && new.is_empty() => {
                self.edits.push((Priority::Minor, Edit::Other(format!("{} may change", place.label()))));
            }
            _ if before == after || (before.is_empty() && after.is_empty()) => {}
            (Value::Object(_), Value::Object(_) | Value::Null) | (Value::Null, Value::Object(_)) => {
                self.compare_objects(place, before, after)
            }
            (Value::Array(_), _) | (_, Value::Array(_)) => self.compare_lists(place, elements(before), elements(after)),
            _ => match [before, after].map(document) {
                [Some(before), Some(after)] => self.compare(place, &before, &after),
                _ => self.compare_scalars(place, before, after),
            },
        }
    }

    fn compare_objects(&mut self, place: Place<'_>, before: &Value<'_>, after: &Value<'_>) {
        if let Some((old, new)) = choice(before).zip(choice(after)).filter(|(old, new)| old != new) {
            return self.add(Edit::Value { label: place.label(), old: Some(code(old)), new: code(new) });
        }
        let mut keys: BTreeSet<&str> =
            before.fields().iter().chain(after.fields()).map(|(key, _)| key.as_ref()).collect();
        // These only label a policy and a statement.
        keys.retain(|key| {
            !matches!(
                (*key, after.field("Statement"), after.field("Effect")),
                ("Version", Some(_), _) | ("Sid", _, Some(_))
            )
        });
        keys.into_iter()
            .for_each(|key| self.compare(place.below(key, [before, after]), before.get(key), after.get(key)));
    }

    fn compare_lists(&mut self, place: Place<'_>, old: &[Value<'_>], new: &[Value<'_>]) {
        let pairs = pairs(old, new);
        let count = self.edits.len();
        let mut changed: Vec<_> = pairs.iter().filter_map(|pair| old.get(pair.from).zip(new.get(pair.to))).collect();
        let swapped = take_swap(&mut changed);
        for (before, after) in changed {
            let inner = match element_name(after) {
                // The only container is the task.
                Some(_) if new.len() == 1 && after.field("image").is_some() => Place { keys: [None; 2], ..place },
                element @ Some(_) => Place { element, keys: [None; 2], ..place },
                None => place,
            };
            self.compare(inner, before, after);
        }

        let (kept, known): (HashSet<_>, HashSet<_>) = pairs.iter().map(|pair| (pair.from, pair.to)).unzip();
        let [removed, added] = [unpaired(place, old, &kept), unpaired(place, new, &known)];
        if let Some(edit) = self.replacement(place, &removed, &added) {
            self.add(edit);
        } else {
            for (elements, is_added) in [(removed, false), (added, true)] {
                elements.into_iter().for_each(|one| self.add_element(place, one, is_added, old.len() + new.len() == 1));
            }
        }
        swapped.into_iter().for_each(|edit| self.add(edit));
        let is_ordered = !matches!(place.keys[1], Some("Action" | "Resource"));
        if is_ordered && self.edits.len() == count && pairs.iter().any(|pair| pair.moved) {
            self.edits.push((Priority::Minor, Edit::Other(format!("reorders {}", place.label()))));
        }
    }

    /// Values that take the place of others are one edit. A line with room for only the removal would say the opposite.
    fn replacement(&self, place: Place<'_>, removed: &[&Value<'_>], added: &[&Value<'_>]) -> Option<Edit> {
        if removed.is_empty() || added.is_empty() || place.keys[1] == Some("Action") {
            return None;
        }
        let [old, new] =
            [removed, added].map(|all| all.iter().map(|one| self.value(place, one)).collect::<Option<Vec<_>>>());
        let [old, new] = [old?, new?].map(|all| list_some(all, MAX_ITEMS));
        Some(Edit::Other(format!("replaces {old} with {new} in {}", place.label())))
    }

    fn add_element(&mut self, place: Place<'_>, element: &Value<'_>, is_added: bool, is_only: bool) {
        let (verb, preposition) = if is_added { ("adds", "to") } else { ("removes", "from") };
        let of_policy = match (place.keys[1], place.parent) {
            (Some("Statement"), _) => statements::edits(verb, element, elements(element.get("Action")), self.directory),
            (Some("Action"), Some([old, new])) => {
                statements::edits(verb, if is_added { new } else { old }, [element], self.directory)
            }
            _ => None,
        };
        if let Some(edits) = of_policy.filter(|edits| !edits.is_empty()) {
            return edits.into_iter().for_each(|edit| self.add(edit));
        }

        let item = |item, end| Edit::Item { start: verb.to_owned(), item, end };
        let end = format!(" {preposition} {}", place.label());
        self.add(match (element_name(element).map(code), self.value(place, element)) {
            (Some(name), _) if element.field("value").is_some() => match self.value(place, element.get("value")) {
                // A text can be a header's secret. Numbers and booleans have no backticks.
                Some(value) if is_added && !value.starts_with('`') => item(format!("{name} ({value})"), String::new()),
                _ => item(name, String::new()),
            },
            (Some(name), _) => {
                match ["action", "action_to_use"].iter().find_map(|key| choice(element.get(key).element(0)?)) {
                    Some(action) => item(format!("{name} ({})", code(action)), end),
                    None => item(name, end),
                }
            }
            (None, Some(value)) => item(value, end),
            (None, None) if is_only => item(
                place.label() + &if is_added { self.settings(place, element) } else { String::new() },
                String::new(),
            ),
            (None, None) => Edit::Part { verb, noun: "entry".to_owned(), description: Some(place.label()) },
        });
    }

    /// The switches and numbers of a small block, in parentheses.
    fn settings(&self, place: Place<'_>, block: &Value<'_>) -> String {
        let plain = block.fields().iter().filter(|(_, field)| matches!(field, Value::Bool(_) | Value::Number(_)));
        let all: Vec<String> =
            plain.filter_map(|(key, field)| Some(format!("{} {}", code(key), self.value(place, field)?))).collect();
        if (1..=MAX_SETTINGS).contains(&all.len()) && all.len() == block.fields().len() {
            format!(" ({})", all.join(", "))
        } else {
            String::new()
        }
    }

    fn compare_scalars(&mut self, place: Place<'_>, before: &Value<'_>, after: &Value<'_>) {
        let label = place.label();
        if matches!(place.keys[1], Some("image" | "image_uri"))
            && let Some([old, new]) = images(before, after)
        {
            return self.edits.push((Priority::Main, Edit::Value { label, old: Some(old), new }));
        }
        // A provider stores these for what is not set.
        let priority = if before.is_zero() && after.is_zero() { Priority::Minor } else { self.priority };
        let edit = match (self.value(place, before), self.value(place, after)) {
            (old, Some(new)) if old.as_ref() != Some(&new) => Edit::Value { label, old, new },
            _ if after.is_empty() => Edit::Item { start: "removes".to_owned(), item: label, end: String::new() },
            _ if before.is_empty() => Edit::Item { start: "sets".to_owned(), item: label, end: String::new() },
            _ => {
                let texts = if place.is_condition { None } else { before.text().zip(after.text()) };
                let words = texts.and_then(|(old, new)| words::difference(place.keys[1]?, old, new));
                Edit::Other(format!("{label} {}", words.as_deref().unwrap_or("changes")))
            }
        };
        self.edits.push((priority, edit));
    }

    fn value(&self, place: Place<'_>, value: &Value<'_>) -> Option<String> {
        let key = place.keys[1].unwrap_or_default();
        if place.is_condition && !is_public_in_policy(&key.to_ascii_lowercase(), visible(value)?) {
            return None;
        }
        short(value, self.directory)
    }
}

/// The elements without a partner. Of actions, those that matter most come first.
fn unpaired<'v>(place: Place<'_>, side: &'v [Value<'v>], paired: &HashSet<usize>) -> Vec<&'v Value<'v>> {
    let all = side.iter().enumerate().filter(|(position, _)| !paired.contains(position));
    let mut all: Vec<_> = all.map(|(_, element)| element).collect();
    if place.keys[1] == Some("Action") {
        all.sort_by_key(|action| action_rank(action.text().unwrap_or_default()));
    }
    all
}

pub(super) fn unknown(label: String) -> Edit {
    Edit::Item { start: String::new(), item: label, end: " known after apply".to_owned() }
}

/// Two images of one registry, without it, and with only the start of a digest.
fn images(before: &Value<'_>, after: &Value<'_>) -> Option<[String; 2]> {
    let ((registry, old), (same, new)) = visible(before)?.rsplit_once('/').zip(visible(after)?.rsplit_once('/'))?;
    let [old, new] = [old, new].map(|image| code(&truncate(image, MAX_IMAGE_CHARS)));
    (registry == same && old != new).then_some([old, new])
}

/// Takes out two rules that only exchange their priorities.
fn take_swap(pairs: &mut Vec<(&Value<'_>, &Value<'_>)>) -> Option<Edit> {
    let is_moved =
        |(old, new): &(&Value<'_>, &Value<'_>)| old.field("priority").is_some() && old.differing(new) == ["priority"];
    let [one, other] = pairs.iter().copied().filter(is_moved).collect::<Vec<_>>()[..] else { return None };
    if one.0.get("priority") != other.1.get("priority") || one.1.get("priority") != other.0.get("priority") {
        return None;
    }
    let swap = Edit::Other(format!("swaps {} and {}", code(element_name(one.0)?), code(element_name(other.0)?)));
    pairs.retain(|pair| !is_moved(pair));
    Some(swap)
}
