//! Puts each resource into a list, or among the updates.

use std::collections::HashMap;

use plangate_base::display::and_more;
use plangate_guardrails::index::{Entry, Owner, WorkspaceIndex};
use plangate_plan::value::Value;
use plangate_projection::Shown;

use super::edits;
use super::lists::{self, Item, List};
use super::updates::Updates;
use super::verb::{Resource, Verb};
use crate::nouns;

/// A part of a part of a part is as deep as the catalog goes.
const MAX_OWNERS: usize = 4;

pub(super) struct Sorter<'s> {
    pub(super) index: &'s WorkspaceIndex<'s>,
    pub(super) verbs: HashMap<&'s str, Verb>,
    pub(super) lists: HashMap<Verb, List>,
    pub(super) updates: Updates,
    /// Whether each resource is known to leave all existing objects alone.
    pub(super) is_all_new: bool,
}

impl<'s> Sorter<'s> {
    pub(super) fn add(&mut self, resource: &Resource<'_>, shown: &Resource<'_>, entry: &'s Entry, verb: Verb) {
        let owner = self.index.owner(entry);
        let has_new_owner = matches!(owner, Some(Owner::Known(one) | Owner::Likely(one)) if one.is_created);
        // A type that the catalog does not know can be a setting of the account.
        let is_new_object = entry.rule.is_some() && (!entry.is_part() || (has_new_owner && !entry.hides_owner()));
        self.is_all_new &= verb == Verb::Create && is_new_object;

        let is_counted = entry.rule.is_some_and(|(_, rule)| rule.is_counted);
        let whole = std::iter::successors(self.joined_owner(entry, verb), |one| self.joined_owner(one, verb));
        if let Some(whole) = whole.take(MAX_OWNERS).last() {
            let part = is_counted.then(|| nouns::of_entry(entry));
            return self.lists.entry(verb).or_default().add_part(&whole.address, part);
        }

        let configured = owner.filter(|_| !is_counted && !entry.is_deposed && verb != Verb::Forget);
        let configured = configured.and_then(|owner| Some((nouns::owner(owner, self.index)?, owner)));
        match (verb, configured) {
            (Verb::Update, _) if self.follows(resource) => self.updates.add_follower(self.item(resource, entry)),
            (Verb::Update, None) => self.updates.add(self.item(resource, entry), edits::of(shown, self.index)),
            (Verb::Update, Some((name, owner))) => {
                self.updates.add(Item::of_owner(name, owner), edits::of(shown, self.index))
            }
            (_, Some((name, owner))) => {
                self.updates.add(Item::of_owner(name, owner), vec![self.edit_of_owner(resource, entry, verb)]);
            }
            (_, None) => {
                let item = self.item(resource, entry);
                self.lists.entry(verb).or_default().add(item);
            }
        }
    }

    /// The owner of a part, if the same happens to both.
    fn joined_owner(&self, entry: &'s Entry, verb: Verb) -> Option<&'s Entry> {
        let (Owner::Known(owner) | Owner::Likely(owner)) = self.index.owner(entry)? else { return None };
        (verb != Verb::Update && !entry.is_deposed && self.verbs.get(owner.address.as_str()) == Some(&verb))
            .then_some(owner)
    }

    /// Whether an update only takes over new values of resources that are replaced or updated.
    fn follows(&self, resource: &Resource<'_>) -> bool {
        let changed = || resource.attributes.iter().filter(|one| !one.stays());
        let mut origins = changed().filter_map(|one| Some((one, one.origin.as_deref()?))).peekable();
        let is_cause = |address: &str| matches!(self.verbs.get(address), Some(Verb::Replace | Verb::Update));

        changed().all(|one| one.after == Some(Shown::Unknown) && (one.origin.is_some() || !edits::is_document(one)))
            && origins.peek().is_some()
            && origins.all(|(attribute, origin)| {
                // The rest of a document can have been edited too.
                let references = origin.referred.all();
                !edits::is_document(attribute)
                    && !references.is_empty()
                    && references.iter().all(|one| is_cause(&one.address))
            })
    }

    fn item(&self, resource: &Resource<'_>, entry: &Entry) -> Item {
        let leftover = if entry.is_deposed { "leftover " } else { "" };
        Item {
            key: if entry.is_deposed { format!("{} {leftover}", entry.address) } else { entry.address.clone() },
            noun: format!("{leftover}{}", noun(resource, entry)),
            name: nouns::name(entry, self.index) + &self.holders(entry).unwrap_or_default(),
            description: self.description(resource, entry),
            rank: lists::rank(entry.rule),
        }
    }

    /// Writes who has a policy: " of role `web`".
    fn holders(&self, policy: &Entry) -> Option<String> {
        let holders = self.index.holders(policy)?.into_iter().map(|holder| nouns::owner(holder, self.index));
        let holders: Vec<_> = holders.collect::<Option<_>>()?;
        Some(and_more(&format!(" of {}", holders.first()?), holders.len() - 1))
    }

    /// Writes "removes an ingress rule (port 22)".
    fn edit_of_owner(&self, resource: &Resource<'_>, entry: &Entry, verb: Verb) -> String {
        let verb = match verb {
            Verb::Create => "adds",
            Verb::Destroy => "removes",
            _ => "replaces",
        };
        let part = nouns::counted(1, &noun(resource, entry));
        match self.description(resource, entry) {
            Some(description) => format!("{verb} {part} ({description})"),
            None => format!("{verb} {part}"),
        }
    }

    fn description(&self, resource: &Resource<'_>, entry: &Entry) -> Option<String> {
        if let Some(policy) = self.index.attached_by(entry) {
            return Some(nouns::name(policy, self.index));
        }
        let values = entry.rule?.1.described_by.iter().filter_map(|path| {
            let value = edits::short_value(known(resource, path)?, self.index)?;
            Some(if path.ends_with("port") { format!("port {value}") } else { value })
        });
        values.reduce(|all, next| format!("{all}, {next}"))
    }
}

fn noun(resource: &Resource<'_>, entry: &Entry) -> String {
    let mut variants = entry.rule.iter().flat_map(|(_, rule)| &rule.variants);
    let variant = variants.find_map(|(path, nouns)| nouns.get(known(resource, path)?.text()?));
    variant.cloned().unwrap_or_else(|| nouns::of_entry(entry))
}

fn known<'r, 'a>(resource: &'r Resource<'a>, path: &str) -> Option<&'r Value<'a>> {
    let attribute = resource.attributes.iter().find(|one| one.path == path)?;
    match attribute.after.as_ref().or(attribute.before.as_ref())? {
        Shown::Known(value) if !value.is_empty() => Some(value),
        _ => None,
    }
}
