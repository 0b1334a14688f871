//! The line about existing objects: "Task definition `admin`: `ANALYTICS` true → false. Updates service `admin` to match."

use std::collections::{HashMap, HashSet};

use plangate_base::display::{capital, count};

use super::lists::{Item, List};
use super::verb::Verb;
use crate::group::split;

/// How many kinds of change have a sentence of their own, and the room for all of them.
const MAX_SENTENCES: usize = 3;
const MAX_CHARS: usize = 220;
const MAX_EDITS: usize = 3;
const MAX_NAMED_NOUNS: usize = 2;

#[derive(Default)]
pub(super) struct Updates {
    objects: Vec<(Item, Vec<String>)>,
    positions: HashMap<String, usize>,
    followers: Vec<Item>,
}

impl Updates {
    pub(super) fn add(&mut self, object: Item, edits: Vec<String>) {
        let position = *self.positions.entry(object.key.clone()).or_insert(self.objects.len());
        match self.objects.get_mut(position) {
            Some((_, known)) => known.extend(edits),
            None => self.objects.push((object, edits)),
        }
    }

    pub(super) fn add_follower(&mut self, object: Item) {
        self.followers.push(object);
    }

    pub(super) fn into_sentences(mut self) -> Vec<String> {
        self.objects.sort_by_key(|(item, _)| item.rank);
        let objects = self.objects.into_iter().map(|(item, edits)| (item, in_words(edits))).collect();
        let objects = without_varying_values(objects);

        let (mut sentences, mut others) = (Vec::<String>::new(), Vec::new());
        for same in split(objects, |(_, edits): &(Item, String)| edits.clone()) {
            let (items, edits): (Vec<_>, Vec<_>) = same.into_iter().unzip();
            let edits = edits.first().filter(|edits| !edits.is_empty() && sentences.len() < MAX_SENTENCES);
            let sentence = edits.map(|edits| format!("{}: {edits}.", capital(&subject(&items))));
            let used: usize = sentences.iter().map(|one| one.chars().count()).sum();
            match sentence.filter(|sentence| used == 0 || used + sentence.chars().count() <= MAX_CHARS) {
                Some(sentence) => sentences.push(sentence),
                None => others.extend(items),
            }
        }

        let words = |items: Vec<Item>| (!items.is_empty()).then(|| List::from_iter(items).into_words(Verb::Update));
        let verb = if sentences.is_empty() { "Changes" } else { "Also changes" };
        sentences.extend(words(others).map(|others| format!("{verb} {others}.")));
        sentences.extend(words(self.followers).map(|followers| format!("Updates {followers} to match.")));
        sentences
    }
}

/// A few of many different values would look like examples of the others.
fn without_varying_values(objects: Vec<(Item, String)>) -> Vec<(Item, String)> {
    let label = |edits: &str| {
        let (label, _) =
            edits.strip_prefix('`').filter(|_| edits.contains(" → ") && !edits.contains("; "))?.split_once('`')?;
        Some(format!("`{label}` changes (values differ)"))
    };
    let mut variants = HashMap::<String, HashSet<&String>>::new();
    for (label, edits) in objects.iter().filter_map(|(_, edits)| Some((label(edits)?, edits))) {
        variants.entry(label).or_default().insert(edits);
    }

    let varying: HashSet<String> =
        variants.into_iter().filter(|(_, all)| all.len() > MAX_SENTENCES).map(|(label, _)| label).collect();
    let general = |edits: String| label(&edits).filter(|label| varying.contains(label)).unwrap_or(edits);
    objects.into_iter().map(|(item, edits)| (item, general(edits))).collect()
}

fn subject(items: &[Item]) -> String {
    match split(items.iter().collect(), |&item| &item.noun).len() {
        ..=MAX_NAMED_NOUNS => items.iter().cloned().collect::<List>().into_words(Verb::Update),
        _ => count(items.len() as u64, "resource"),
    }
}

/// Several parts of an object can have the same edit.
fn in_words(edits: Vec<String>) -> String {
    let all = split(edits, Clone::clone);
    let mut shown: Vec<String> = all.iter().take(MAX_EDITS).filter_map(|same| with_number(same)).collect();
    shown.extend((all.len() > MAX_EDITS).then(|| count((all.len() - MAX_EDITS) as u64, "more change")));
    shown.join("; ")
}

fn with_number(same: &[String]) -> Option<String> {
    match same {
        [first, _, ..] if ["adds a", "removes a", "replaces a"].iter().any(|start| first.starts_with(start)) => {
            Some(format!("{first}, {} times", same.len()))
        }
        _ => same.first().cloned(),
    }
}
