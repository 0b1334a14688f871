//! Which element of a list becomes which.
//!
//! A plan writes sets as lists, in an order that follows from their content. So a changed element can be anywhere afterwards.
//! Providers also turn `""` into null in elements that nobody has touched.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use plangate_base::hashing::HashMap;
use plangate_plan::value::Value;

use crate::compare::sequence::gaps;

/// A changed element without a name is compared with so many changed ones on each side, so that the time stays linear.
const NEIGHBOURS: usize = 100;

/// The same element before and after the change.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Pair {
    pub(crate) from: usize,
    pub(crate) to: usize,
    /// Whether it has passed other elements. That matters if the list is no set.
    pub(crate) moved: bool,
}

/// The elements that exist on both sides, in their former order. All others are removed or added.
pub(crate) fn pairs(old: &[Value<'_>], new: &[Value<'_>]) -> Vec<Pair> {
    let [old_texts, new_texts] = [old, new].map(|side| side.iter().map(content).collect::<Vec<_>>());
    let differences = gaps(&old_texts, &new_texts);
    let gone: BTreeSet<usize> = differences.iter().flat_map(|(gone, _)| gone.clone()).collect();
    let come: BTreeSet<usize> = differences.iter().flat_map(|(_, come)| come.clone()).collect();
    let stay = (0..old.len()).filter(|at| !gone.contains(at)).zip((0..new.len()).filter(|at| !come.contains(at)));
    let stay: BTreeMap<usize, usize> = stay.collect();

    let mut matching = Matching { old, new, gone, come, found: stay.clone() };
    matching.by_key(|element| Some(content(element)));
    matching.by_likeness();
    matching.by_key(name_text);
    for (gone, come) in differences.iter().filter(|(gone, come)| gone.len() == 1 && come.len() == 1) {
        matching.in_place(gone.start, come.start);
    }

    let mut reached = None;
    let pair = |(from, to): (usize, usize)| {
        let moved = reached > Some(to) || stay.range(from..).next().is_some_and(|(_, next)| *next < to);
        if !moved {
            reached = Some(to);
        }
        Pair { from, to, moved }
    };
    matching.found.into_iter().map(pair).collect()
}

/// Whether each element of each list in a value stays at its position.
pub(crate) fn keeps_positions(before: &Value<'_>, after: &Value<'_>) -> bool {
    let (old, new) = (before.elements(), after.elements());
    pairs(old, new).iter().all(|pair| pair.from == pair.to)
        && old.iter().zip(new).all(|(old, new)| keeps_positions(old, new))
        && before.fields().iter().all(|(key, old)| after.field(key).is_none_or(|new| keeps_positions(old, new)))
}

/// The positions without a partner, and those with one.
struct Matching<'v, 'd> {
    old: &'v [Value<'d>],
    new: &'v [Value<'d>],
    gone: BTreeSet<usize>,
    come: BTreeSet<usize>,
    found: BTreeMap<usize, usize>,
}

impl Matching<'_, '_> {
    fn pair(&mut self, from: usize, to: usize) {
        if self.gone.contains(&from) && self.come.remove(&to) {
            self.gone.remove(&from);
            self.found.insert(from, to);
        }
    }

    fn by_key(&mut self, key: impl Fn(&Value<'_>) -> Option<String>) {
        let mut places: HashMap<String, VecDeque<usize>> = HashMap::default();
        for (to, key) in self.come.iter().filter_map(|to| Some((*to, key(self.new.get(*to)?)?))) {
            places.entry(key).or_default().push_back(to);
        }
        for from in self.gone.clone() {
            if let Some(to) = self.old.get(from).and_then(&key).and_then(|key| places.get_mut(&key)?.pop_front()) {
                self.pair(from, to);
            }
        }
    }

    /// Pairs objects, the most alike first.
    fn by_likeness(&mut self) {
        let mut numbers = Numbers::default();
        let mut traits = |places: &BTreeSet<usize>, side: &[Value<'_>]| -> Vec<(usize, Traits)> {
            places.iter().filter_map(|at| Some((*at, Traits::of(side.get(*at)?, &mut numbers)))).collect()
        };
        let (gone, come) = (traits(&self.gone, self.old), traits(&self.come, self.new));
        let mut candidates = Vec::new();
        for (rank, (from, before)) in gone.iter().enumerate() {
            for (to, after) in come.iter().skip(rank.saturating_sub(NEIGHBOURS)).take(2 * NEIGHBOURS) {
                candidates.extend(before.likeness(after).map(|score| (Reverse(score), from.abs_diff(*to), *from, *to)));
            }
        }
        candidates.sort_unstable();
        for (_, _, from, to) in candidates {
            self.pair(from, to);
        }
    }

    /// Pairs a plain value with the one that takes its place, and the only block of a list with its successor.
    fn in_place(&mut self, from: usize, to: usize) {
        let is_same = match (self.old.get(from), self.new.get(to)) {
            (Some(before @ Value::Object(_)), Some(Value::Object(_))) => {
                self.old.len() == 1 && self.new.len() == 1 && name(before).is_none()
            }
            (Some(Value::Object(_)), _) | (_, Some(Value::Object(_))) => false,
            _ => true,
        };
        if is_same {
            self.pair(from, to);
        }
    }
}

/// A number for each different text, because numbers are compared faster.
#[derive(Default)]
struct Numbers(HashMap<String, usize>);

impl Numbers {
    fn of(&mut self, text: String) -> usize {
        let next = self.0.len();
        *self.0.entry(text).or_insert(next)
    }
}

/// What an object is compared by. Empty fields do not count: all rules of a security group have most of them in common.
#[derive(Default)]
struct Traits {
    name: Option<usize>,
    fields: BTreeSet<usize>,
    /// The plain values at any depth. They decide between objects with as many equal fields.
    leaves: BTreeSet<usize>,
}

impl Traits {
    fn of(element: &Value<'_>, numbers: &mut Numbers) -> Self {
        let mut traits = Self { name: name_text(element).map(|name| numbers.of(name)), ..Self::default() };
        for (key, field) in element.fields().iter().filter(|(_, field)| says_something(field)) {
            traits.fields.insert(numbers.of(format!("{key}={}", content(field))));
            traits.add_leaves(key, field, numbers);
        }
        traits
    }

    fn add_leaves(&mut self, key: &str, value: &Value<'_>, numbers: &mut Numbers) {
        match value {
            Value::Array(items) => items.iter().for_each(|item| self.add_leaves(key, item, numbers)),
            Value::Object(fields) => fields.iter().for_each(|(key, field)| self.add_leaves(key, field, numbers)),
            leaf => self.leaves.extend(says_something(leaf).then(|| numbers.of(format!("{key}={}", leaf.to_json())))),
        }
    }

    /// How alike two objects are. `None` if they have different names, or without names less than half in common.
    fn likeness(&self, other: &Self) -> Option<Likeness> {
        let percent = |one: &BTreeSet<usize>, other: &BTreeSet<usize>| {
            100 * one.intersection(other).count() / one.len().max(other.len()).max(1)
        };
        let is_named = self.name.is_some() && other.name.is_some();
        if is_named && self.name != other.name {
            return None;
        }
        let (fields, leaves) = (percent(&self.fields, &other.fields), percent(&self.leaves, &other.leaves));
        (is_named || fields.max(leaves) >= 50).then_some(Likeness { is_named, fields, leaves })
    }
}

/// The order of the fields is their priority when pairs are chosen. `fields` and `leaves` are the percentages in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Likeness {
    is_named: bool,
    fields: usize,
    leaves: usize,
}

/// A value as a text in which a field with `""` equals one with null.
pub(super) fn content(value: &Value<'_>) -> String {
    fn without_blanks<'d>(value: &Value<'d>) -> Value<'d> {
        let field = |field: &Value<'d>| if field.text() == Some("") { Value::Null } else { without_blanks(field) };
        match value {
            Value::Array(items) => Value::Array(items.iter().map(without_blanks).collect()),
            Value::Object(fields) => Value::Object(fields.iter().map(|(key, one)| (key.clone(), field(one))).collect()),
            other => other.clone(),
        }
    }
    without_blanks(value).to_json()
}

/// The field that names an element.
pub(crate) fn name<'v, 'd>(element: &'v Value<'d>) -> Option<(&'static str, &'v Value<'d>)> {
    let mut named = plangate_catalog::block_keys().iter().filter_map(|key| Some((key.as_str(), element.field(key)?)));
    named.find(|(_, value)| says_something(value) && value.elements().is_empty())
}

fn name_text(element: &Value<'_>) -> Option<String> {
    name(element).map(|(key, value)| format!("{key}={}", value.to_json()))
}

pub(super) fn says_something(value: &Value<'_>) -> bool {
    match value {
        Value::Bool(false) | Value::Unknown => false,
        // An outline tells equal values from different ones.
        Value::Redacted(outline) => !outline.is_empty(),
        _ => !value.is_empty(),
    }
}
