//! Names resources by their importance: "2 databases, a VPC with 9 subnets and 30 other resources".

use std::collections::HashMap;

use plangate_base::display::count;
use plangate_catalog::summary::{Importance, SummaryRule};
use plangate_guardrails::ObjectName;
use plangate_guardrails::index::Owner;

use super::verb::Verb;
use crate::group::split;
use crate::nouns::{counted, enumerate, plural};

const MAX_NOUNS: usize = 5;
const MAX_NAMES: usize = 3;
/// New resources have their names only in a list of so few nouns.
const MAX_NOUNS_WITH_NAMES: usize = 2;
const MAX_CHARS: usize = 130;

pub(super) type Rank = (Importance, usize);

/// An object that a line can name.
#[derive(Debug, Clone)]
pub(super) struct Item {
    /// Its address, if it has one.
    pub(super) key: String,
    pub(super) noun: String,
    /// In backticks.
    pub(super) name: String,
    pub(super) description: Option<String>,
    pub(super) rank: Rank,
}

impl Item {
    pub(super) fn of_owner(ObjectName { noun, name }: ObjectName, owner: Owner<'_>) -> Self {
        let (key, rule) = match owner {
            Owner::Known(entry) | Owner::Likely(entry) => (entry.address.clone(), entry.rule),
            Owner::Outside(kind, text) => (format!("{kind} {text}"), plangate_catalog::summary_rule(kind)),
        };
        Self { key, noun, name, description: None, rank: rank(rule) }
    }
}

pub(super) fn rank(rule: Option<(usize, &SummaryRule)>) -> Rank {
    rule.map_or((Importance::Normal, usize::MAX), |(position, rule)| (rule.importance, position))
}

#[derive(Default)]
pub(super) struct List {
    items: Vec<Item>,
    /// For each owner, the noun of each part that is worth a mention.
    parts: HashMap<String, Vec<String>>,
    /// The number of all resources.
    total: usize,
}

impl FromIterator<Item> for List {
    fn from_iter<I: IntoIterator<Item = Item>>(items: I) -> Self {
        let items: Vec<Item> = items.into_iter().collect();
        Self { total: items.len(), items, parts: HashMap::new() }
    }
}

impl List {
    pub(super) fn add(&mut self, item: Item) {
        self.total += 1;
        self.items.push(item);
    }

    pub(super) fn add_part(&mut self, owner: &str, noun: Option<String>) {
        self.total += 1;
        self.parts.entry(owner.to_owned()).or_default().extend(noun);
    }

    /// Names the most important resources, and counts the others.
    pub(super) fn into_words(mut self, verb: Verb) -> String {
        self.items.sort_by_key(|item| item.rank);
        // Whatever is lost deserves its name.
        if verb == Verb::Create && self.items.first().is_some_and(|first| first.rank.0 < Importance::Minor) {
            self.items.retain(|item| item.rank.0 < Importance::Minor);
        }
        let groups = split(self.items.iter().collect(), |&item| &item.noun);
        let has_names = verb != Verb::Create || groups.len() <= MAX_NOUNS_WITH_NAMES;

        let (mut phrases, mut named) = (Vec::<String>::new(), 0);
        for group in groups.iter().take(MAX_NOUNS) {
            let room = MAX_CHARS.saturating_sub(phrases.iter().map(|phrase| phrase.chars().count()).sum());
            let parts: Vec<&String> = group.iter().filter_map(|item| self.parts.get(&item.key)).flatten().collect();
            let forms = [has_names, false].map(|has_names| phrase(group, &parts, has_names, verb));
            let is_first = phrases.is_empty();
            let Some(phrase) =
                forms.into_iter().find(|form| form.chars().count() <= room || (is_first && group.len() == 1))
            else {
                break;
            };
            phrases.push(phrase);
            named += group.len() + parts.len();
        }

        let rest = self.total.saturating_sub(named) as u64;
        let noun = if phrases.is_empty() { "resource" } else { "other resource" };
        phrases.extend((rest > 0).then(|| count(rest, noun)));
        enumerate(&phrases)
    }
}

fn phrase(group: &[&Item], parts: &[&String], has_names: bool, verb: Verb) -> String {
    let objects = match group {
        [] => String::new(),
        [Item { noun, name, description: Some(more), .. }] if has_names && verb == Verb::Create => {
            format!("{noun} {name} ({more})")
        }
        [only] if has_names => format!("{} {}", only.noun, only.name),
        [first, ..] if has_names && group.len() <= MAX_NAMES => {
            let names: Vec<&str> = group.iter().map(|item| item.name.as_str()).collect();
            format!("{} {} ({})", group.len(), plural(&first.noun), names.join(", "))
        }
        [first, ..] => counted(group.len(), &first.noun),
    };

    let mut parts = split(parts.to_vec(), |&noun| noun);
    parts.sort_by_key(|same| std::cmp::Reverse(same.len()));
    let parts: Vec<String> = parts.iter().filter_map(|same| Some(counted(same.len(), same.first()?))).collect();
    if parts.is_empty() { objects } else { format!("{objects} with {}", enumerate(&parts)) }
}
