//! The lines about existing objects: "Task definition `admin`: `ANALYTICS` true → false."

use plangate_base::display::{capital, count};
use plangate_base::hashing::{HashMap, HashSet};
use plangate_policy_checks::index::Owner;

use super::changes::{Changed, Changes, Verb};
use super::edit::{Edits, Priority, in_words};
use super::lists::{Item, List};
use super::traffic;
use crate::group::split;

/// The room of one line, and that which several share.
const MAX_CHARS: usize = 320;
const MAX_SHARED_CHARS: usize = 720;
const MAX_EDITS: usize = 4;
const MAX_NAMED_NOUNS: usize = 3;
/// A few of more different values would look like examples of the others.
const MAX_VARIANTS: usize = 2;

#[derive(Default)]
pub(super) struct Updates<'c> {
    objects: Vec<(Item<'c>, Edits)>,
    positions: HashMap<(&'c str, &'c str), usize>,
}

impl<'c> Updates<'c> {
    pub(super) fn add(&mut self, item: Item<'c>, source: Changed<'_>, mut edits: Edits) {
        // Among many rules or roles, the dangerous one must not be the one that is only counted.
        for (priority, _) in edits.iter_mut().filter(|(priority, _)| source.is_severe && *priority != Priority::Minor) {
            *priority = Priority::Severe;
        }
        let key = match item.object {
            Owner::Known(entry) | Owner::Likely(entry) => ("", entry.address.as_str()),
            Owner::Outside(kind, text) => (kind, text),
        };
        let position = *self.positions.entry(key).or_insert(self.objects.len());
        match self.objects.get_mut(position) {
            Some((object, known)) => {
                object.resources += 1;
                known.extend(edits);
            }
            None => self.objects.push((item, edits)),
        }
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.objects.is_empty()
    }

    /// Returns a line for each of the first `max` kinds of change, and one that names or counts the other objects.
    pub(super) fn into_lines(mut self, max: usize, changes: &Changes<'_>) -> Vec<String> {
        for (_, edits) in self.objects.iter_mut().filter(|(item, _)| item.resources > 1) {
            traffic::fold_moves(edits);
        }
        // Several parts of an object can get the same tag.
        for (_, edits) in self.objects.iter_mut().filter(|(_, edits)| edits.len() > 1) {
            let mut seen = HashSet::default();
            edits.retain(|(priority, edit)| *priority != Priority::Minor || seen.insert(edit.clone()));
        }
        self.objects.sort_by_key(|(item, edits)| {
            (!is_severe(edits), edits.iter().all(|(priority, _)| *priority == Priority::Minor), item.rank)
        });

        let kinds = self.kinds_of_change();
        let room = (MAX_SHARED_CHARS / kinds.len().clamp(1, max)).min(MAX_CHARS);
        let (mut sentences, mut others) = (Vec::<String>::new(), Vec::new());
        for (items, edits) in &kinds {
            if edits.is_empty() || sentences.len() >= max {
                others.extend(items.iter().copied().cloned());
                continue;
            }
            let subject = capital(&subject(items, changes));
            let sentence = |max| format!("{subject}: {}.", in_words(edits, max));
            let fitting = (2..=MAX_EDITS).rev().map(sentence).find(|one| one.chars().count() <= room);
            sentences.push(fitting.unwrap_or_else(|| sentence(1)));
        }

        if !others.is_empty() {
            let verb = if sentences.is_empty() { "Changes" } else { "Also changes" };
            sentences.push(format!("{verb} {}.", List::from_iter(others).into_words(Verb::Update, changes)));
        }
        sentences
    }

    /// The objects with the same edits, or with edits that differ only in their values.
    fn kinds_of_change(&self) -> Vec<(Vec<&Item<'c>>, Edits)> {
        let similar = split(self.objects.iter().collect(), |&(_, edits)| {
            (is_severe(edits), edits.iter().map(|(_, edit)| edit.shape()).collect::<Vec<_>>())
        });
        let groups = similar.into_iter().flat_map(|objects| {
            let variants = split(objects, |&(_, edits)| edits);
            if variants.len() > MAX_VARIANTS { vec![variants.concat()] } else { variants }
        });

        let in_common = |all: Edits, (_, next): &&(Item<'_>, Edits)| {
            all.into_iter()
                .zip(next)
                .map(|((priority, edit), (_, other))| (priority, edit.in_common_with(other)))
                .collect()
        };
        let kinds = groups.filter_map(|objects| {
            let edits = objects.iter().fold(objects.first()?.1.clone(), in_common);
            Some((objects.into_iter().map(|(item, _)| item).collect(), edits))
        });
        kinds.collect()
    }
}

fn is_severe(edits: &Edits) -> bool {
    edits.iter().any(|(priority, _)| *priority == Priority::Severe)
}

fn subject(items: &[&Item<'_>], changes: &Changes<'_>) -> String {
    match split(items.to_vec(), |&item| &item.noun).len() {
        ..=MAX_NAMED_NOUNS => items.iter().copied().cloned().collect::<List<'_>>().into_words(Verb::Update, changes),
        _ => count(items.iter().map(|item| item.resources as u64).sum(), "resource"),
    }
}
