//! Names resources by their importance: "2 databases, a VPC with 9 subnets and 30 other resources".

use plangate_base::display::{count, list_some};
use plangate_base::hashing::HashMap;
use plangate_catalog::summary::Importance;
use plangate_findings::code;
use plangate_policy_checks::index::{Entry, Owner};

use super::changes::{Changed, Changes, Verb};
use super::resources;
use crate::group::split;
use crate::nouns::{self, counted, enumerate};

const MAX_NOUNS: usize = 5;
const MAX_NAMES: usize = 3;
/// In a longer list of new resources, only the first has its name.
const MAX_NOUNS_WITH_NAMES: usize = 3;
/// With more nouns, or more of their parts, only the parts that the catalog counts are mentioned.
const MAX_NOUNS_WITH_PARTS: usize = 2;
/// More objects are told apart only by their nouns.
const MAX_DESCRIBED: usize = 30;
const MAX_CHARS: usize = 180;
/// The room that is kept for each further noun.
const NOUN_CHARS: usize = 16;

/// An object that a line can name.
#[derive(Clone)]
pub(super) struct Item<'c> {
    pub(super) object: Owner<'c>,
    pub(super) noun: String,
    pub(super) rank: (Importance, usize),
    /// How many changed resources it stands for.
    pub(super) resources: usize,
    is_helper: bool,
}

impl<'c> Item<'c> {
    pub(super) fn new(changed: Changed<'c>) -> Self {
        let item = Self::of_owner(Owner::Known(changed.entry));
        if changed.verb != Verb::Update
            && changed.entry.address.starts_with("module.")
            && changed.rule().is_some_and(|rule| rule.is_helper)
        {
            return Self { noun: "helper resource".to_owned(), is_helper: true, ..item };
        }
        let leftover = if changed.entry.is_deposed { "leftover " } else { "" };
        Self { noun: format!("{leftover}{}", changed.noun()), ..item }
    }

    pub(super) fn of_owner(object: Owner<'c>) -> Self {
        let (kind, rule) = match object {
            Owner::Known(entry) | Owner::Likely(entry) => (entry.kind.as_str(), entry.rule),
            Owner::Outside(kind, _) => (kind, plangate_catalog::summary_rule(kind)),
        };
        let rank = match rule {
            Some((position, rule)) if rule.part_of.is_empty() || rule.is_counted => (rule.importance, position),
            Some((position, rule)) => (rule.importance.max(Importance::Low), position),
            None => (Importance::Normal, usize::MAX),
        };
        Self {
            object,
            noun: rule.and_then(|(_, rule)| rule.noun.clone()).unwrap_or_else(|| plangate_catalog::noun(kind)),
            rank,
            resources: 1,
            is_helper: false,
        }
    }

    /// The resource in use that it is.
    fn entry(&self) -> Option<&'c Entry> {
        match self.object {
            Owner::Known(entry) if !entry.is_deposed => Some(entry),
            _ => None,
        }
    }
}

/// How much is said about the objects of one noun.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Length {
    Counted,
    Named,
    Described,
}

#[derive(Default)]
pub(super) struct List<'c> {
    items: Vec<Item<'c>>,
    /// By the address of their owner.
    parts: HashMap<&'c str, Vec<Changed<'c>>>,
}

impl<'c> FromIterator<Item<'c>> for List<'c> {
    fn from_iter<I: IntoIterator<Item = Item<'c>>>(items: I) -> Self {
        Self { items: items.into_iter().collect(), parts: HashMap::default() }
    }
}

impl<'c> List<'c> {
    pub(super) fn add(&mut self, item: Item<'c>) {
        self.items.push(item);
    }

    pub(super) fn add_part(&mut self, owner: &'c Entry, part: Changed<'c>) {
        self.parts.entry(&owner.address).or_default().push(part);
    }

    /// Makes a list for each object, which those share that would read the same. With more than `max`, the objects of one noun share one.
    /// There can still be more.
    pub(super) fn into_groups(mut self, verb: Verb, max: usize, changes: &Changes<'_>) -> Vec<Self> {
        self.items.sort_by_key(|item| item.rank);
        let matters = |item: &Item<'_>| !item.is_helper && (verb != Verb::Create || item.rank.0 < Importance::Minor);
        let (items, others): (Vec<_>, Vec<_>) = std::mem::take(&mut self.items).into_iter().partition(matters);

        let described = |item: &Item<'_>| {
            let changed = if verb == Verb::Destroy { None } else { item.entry().and_then(|entry| changes.of(entry)) };
            let description = changed.and_then(|one| resources::description(one, changes));
            (item.noun.clone(), description, changed.and_then(|one| one.entry.successor.clone()))
        };
        let mut groups = if items.len() <= MAX_DESCRIBED { split(items.clone(), described) } else { Vec::new() };
        if groups.is_empty() || groups.len() > max {
            groups = split(items, |item| item.noun.clone());
        }

        let mut lists = Vec::new();
        for items in groups {
            let owners = items.iter().filter_map(Item::entry);
            let parts = owners.filter_map(|owner| self.parts.remove_entry(owner.address.as_str())).collect();
            lists.push(Self { items, parts });
        }
        // The last one counts what does not matter.
        let rest = Self { items: others, parts: self.parts };
        let last = Self::joined(lists.pop().into_iter().chain([rest]));
        lists.push(last);
        lists
    }

    pub(super) fn joined(lists: impl IntoIterator<Item = Self>) -> Self {
        let mut all = Self::default();
        for list in lists {
            all.items.extend(list.items);
            all.parts.extend(list.parts);
        }
        all
    }

    /// Names the most important resources, and counts the others.
    pub(super) fn into_words(mut self, verb: Verb, changes: &Changes<'_>) -> String {
        let mut rest = self.items.len() + self.parts.values().map(Vec::len).sum::<usize>();
        self.items.sort_by_key(|item| item.rank);
        // Whatever is lost deserves its name.
        if verb == Verb::Create && self.items.first().is_some_and(|first| first.rank.0 < Importance::Minor) {
            self.items.retain(|item| item.rank.0 < Importance::Minor);
        }
        let mut groups = split(self.items.iter().collect(), |&item| &item.noun);
        let is_short = groups.len() <= MAX_NOUNS_WITH_NAMES;
        groups.truncate(MAX_NOUNS);

        let has_parts = groups.len() <= MAX_NOUNS_WITH_PARTS;
        let (mut phrases, mut is_full, mut ends_with_parts) = (Vec::<String>::new(), false, Vec::new());
        for (position, group) in groups.iter().enumerate() {
            let used: usize = phrases.iter().map(|phrase| phrase.chars().count()).sum();
            let room = MAX_CHARS.saturating_sub(used + (groups.len() - position - 1) * NOUN_CHARS);
            let are_helpers = group.iter().all(|item| item.is_helper) && changes.all.len() > group.len();
            let is_main = !are_helpers && position == 0 && group.len() == 1;
            let shortest = if is_main { Length::Named } else { Length::Counted };
            // The address of a new resource says little.
            let are_named = || {
                group
                    .iter()
                    .all(|item| item.entry().is_some_and(|entry| changes.directory.unique_name(entry).is_some()))
            };
            let has_names = !is_full && !are_helpers && (is_main || verb != Verb::Create || (is_short && are_named()));

            let lengths = if has_names { &[Length::Described, Length::Named][..] } else { &[] };
            let form = |length| self.phrase(group, length, has_parts, verb, changes);
            let fitting = lengths.iter().copied().map(form).find(|(phrase, _)| phrase.chars().count() <= room);
            is_full |= has_names && fitting.is_none();
            let (phrase, resources) = fitting.unwrap_or_else(|| form(shortest));
            phrases.push(phrase);
            ends_with_parts.push(resources > group.len());
            rest -= resources;
        }

        let noun = if phrases.is_empty() { "resource" } else { "other resource" };
        phrases.extend((rest > 0).then(|| count(rest as u64, noun)));
        // Without this comma, the last would read as one more part.
        if let Some((phrase, true)) = phrases.iter_mut().zip(ends_with_parts).nth_back(usize::from(rest == 0)) {
            phrase.push(',');
        }
        enumerate(&phrases)
    }

    /// Returns the words for objects with the same noun, and the number of resources that they cover.
    fn phrase(
        &self,
        group: &[&Item<'_>],
        length: Length,
        has_parts: bool,
        verb: Verb,
        changes: &Changes<'_>,
    ) -> (String, usize) {
        let name = |item: &&Item<'_>| {
            nouns::owner(item.object, changes.directory).map(|object| object.name_to_text().to_string())
        };
        let mut notes = Vec::new();
        let mut words = match group {
            [only] if length >= Length::Named => format!("{} {}", only.noun, name(only).unwrap_or_default()),
            _ => counted(group.len(), group.first().map_or("", |first| &first.noun)),
        };
        if let [only] = group
            && let Some(successor) = only.entry().and_then(|entry| entry.successor.as_ref())
            && length >= Length::Named
            && verb == Verb::Replace
        {
            words += &format!(" with {}", code(successor));
        }
        let ends = matches!(verb, Verb::Destroy | Verb::Replace);
        if length >= Length::Named && group.len() > 1 && (ends || group.len() <= MAX_NAMES) {
            notes.push(list_some(group.iter().filter_map(name), MAX_NAMES));
        }
        if length == Length::Described && matches!(verb, Verb::Create | Verb::Replace) {
            let changed: Vec<_> =
                group.iter().map(|item| changes.of(item.entry()?)).collect::<Option<_>>().unwrap_or_default();
            let mut all = changed.iter().map(|one| resources::description(*one, changes));
            let common = all.next().flatten().filter(|first| all.all(|other| other.as_ref() == Some(first)));
            notes.extend(common.or_else(|| resources::common_cause(&changed)));
        }

        let parts = group.iter().filter_map(|item| self.parts.get(item.entry()?.address.as_str())).flatten();
        let mut parts = split(parts.collect(), |part| part.noun());
        if !has_parts || parts.len() > MAX_NOUNS_WITH_PARTS {
            parts.retain(|same| same.iter().all(|part| part.rule().is_some_and(|rule| rule.is_counted)));
        }
        parts.sort_by_key(|same| same.first().map(|part| Item::new(**part).rank));
        let counts: Vec<String> =
            parts.iter().filter_map(|same| Some(counted(same.len(), &same.first()?.noun()))).collect();

        words.extend((!notes.is_empty()).then(|| format!(" ({})", notes.join(": "))));
        let with = if ends { "along with" } else { "with" };
        words.extend((!counts.is_empty()).then(|| format!(" {with} {}", enumerate(&counts))));
        (words, group.len() + parts.iter().map(Vec::len).sum::<usize>())
    }
}
