//! Puts each resource into a list, or among the updates.

use std::collections::BTreeMap;

use plangate_base::hashing::HashMap;
use plangate_catalog::summary::Importance;
use plangate_policy_checks::index::{Entry, Owner};

use super::changes::{Changed, Changes, Verb};
use super::lists::{Item, List};
use super::resources;
use super::updates::Updates;

/// A part of a part of a part is as deep as the catalog goes.
const MAX_OWNERS: usize = 4;

pub(super) struct Sorter<'c> {
    changes: &'c Changes<'c>,
    pub(super) lists: HashMap<Verb, List<'c>>,
    pub(super) updates: Updates<'c>,
    /// The updates that only follow another change, by what happens to that, and by their own verb if they have one.
    pub(super) followers: HashMap<Verb, BTreeMap<Option<&'static str>, List<'c>>>,
}

impl<'c> Sorter<'c> {
    pub(super) fn new(changes: &'c Changes<'c>) -> Self {
        let mut sorter =
            Self { changes, lists: HashMap::default(), updates: Updates::default(), followers: HashMap::default() };
        changes.all.iter().for_each(|changed| sorter.add(*changed));
        sorter
    }

    fn add(&mut self, changed: Changed<'c>) {
        let Changed { entry, verb, .. } = changed;
        if verb == Verb::Update {
            return self.add_update(changed);
        }

        let wholes = std::iter::successors(self.joined_owner(entry, verb), |one| self.joined_owner(one, verb));
        if let Some(whole) = wholes.take(MAX_OWNERS).last() {
            // Where the whole is an edit of its own owner, this list only counts the part.
            self.lists.entry(verb).or_default().add_part(whole, changed);
        } else if verb != Verb::Forget
            && let Some(owner) = self.configured_by(entry)
        {
            self.updates.add(Item::of_owner(owner), changed, resources::edits_of_owner(changed, self.changes));
        } else if verb != Verb::Create || !self.is_said_by_attachment(entry) {
            let mut item = Item::new(changed);
            if verb == Verb::Create && self.changes.directory.holders(entry).is_some() {
                // Its new role is named instead.
                item.rank.0 = Importance::Minor;
            }
            if entry.hides_owner() {
                // "A policy" or "a rule" says too little without its owner.
                item.noun = plangate_catalog::noun(&entry.kind);
            }
            self.lists.entry(verb).or_default().add(item);
        }
    }

    fn add_update(&mut self, changed: Changed<'c>) {
        let mut edits = resources::edits(changed, self.changes);
        if edits.is_empty() {
            if let Some(cause) =
                changed.planned.attributes.iter().find_map(|one| self.changes.cause(changed.entry, one))
            {
                let verb = changed.rule().and_then(|rule| rule.follows_as.as_deref());
                return self.followers.entry(cause).or_default().entry(verb).or_default().add(Item::new(changed));
            }
            edits = resources::unknown_values(changed);
        }

        // The tags of a policy or a route table would read as those of the role or the VPC.
        let is_retagged =
            changed.planned.attributes.iter().any(|one| one.name().starts_with("tags") && !one.keeps_value());
        let stands_alone =
            changed.entry.is_part() && changed.rule().is_some_and(|rule| rule.importance == Importance::Low);
        match (self.changes.directory.holders(changed.entry), self.configured_by(changed.entry)) {
            _ if is_retagged || stands_alone => self.updates.add(Item::new(changed), changed, edits),
            (Some(holders), _) => {
                holders.into_iter().for_each(|holder| self.updates.add(Item::of_owner(holder), changed, edits.clone()))
            }
            (_, Some(owner)) => {
                self.updates.add(Item::of_owner(owner), changed, resources::within_owner(changed, edits, self.changes))
            }
            _ => self.updates.add(Item::new(changed), changed, edits),
        }
    }

    /// The owner of a part, if the same happens to both.
    fn joined_owner(&self, entry: &'c Entry, verb: Verb) -> Option<&'c Entry> {
        let (Owner::Known(owner) | Owner::Likely(owner)) = self.changes.directory.owner(entry)? else { return None };
        (!entry.is_deposed && self.changes.of(owner)?.verb == verb).then_some(owner)
    }

    /// The object of which a resource is only a setting. For the rule of a listener, which has no name, that is the load balancer.
    fn configured_by(&self, entry: &'c Entry) -> Option<Owner<'c>> {
        if entry.is_deposed || entry.rule?.1.is_counted {
            return None;
        }
        match self.changes.directory.owner(entry)? {
            Owner::Likely(_) => None,
            Owner::Known(owner) if self.changes.directory.unique_name(owner).is_none() => {
                self.configured_by(owner).or(Some(Owner::Known(owner)))
            }
            owner => Some(owner),
        }
    }

    /// Whether a new policy is an edit of the existing roles that get it.
    fn is_said_by_attachment(&self, policy: &Entry) -> bool {
        let is_new = |holder: &Owner<'_>| matches!(holder, Owner::Known(role) if role.is_created);
        let mut attachments = self.changes.directory.parts_of(policy).map(|one| self.changes.of(one));
        self.changes.directory.holders(policy).is_some_and(|holders| !holders.iter().any(is_new))
            && attachments.all(|one| one.is_some_and(|one| one.verb == Verb::Create))
    }
}
