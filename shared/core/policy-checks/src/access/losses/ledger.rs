//! Collects what each holder has before and after the apply, and from which resource.

use std::collections::BTreeMap;

use plangate_findings::{Severity, Text};
use plangate_plan::value::Value;

use crate::access::losses::row::{Place, Row};
use crate::access::step_budget::StepBudget;
use crate::description::{Description, OBJECT};
use crate::sentence::say;

/// With this, the budget covers the 1,000 rules that AWS allows in a security group.
const STEPS_PER_PAIR: usize = 20;

/// What one place does to one holder.
pub(super) struct Comparison<'r> {
    pub(super) place: Place<'r>,
    pub(super) lost: Vec<Description>,
    /// The actions and resources that a caller loses while it keeps others.
    pub(super) reduced: Vec<Description>,
    /// The headline of a connection that gets another port here.
    pub(super) moved: Option<Text>,
    /// Whether all that the holder has afterwards could be read.
    pub(super) is_understood: bool,
    /// These two are as in [`super::Losses`].
    pub(super) is_dispensable: bool,
    pub(super) is_repeated: bool,
}

impl<'r> Comparison<'r> {
    pub(super) const fn unclear(place: Place<'r>) -> Self {
        Self {
            place,
            lost: Vec::new(),
            reduced: Vec::new(),
            moved: None,
            is_understood: false,
            is_dispensable: false,
            is_repeated: false,
        }
    }

    /// `keeps_limits` is whether the denials of the place stay in force.
    pub(super) fn new(place: Place<'r>, lost: Vec<Description>, keeps_limits: bool, is_repeated: bool) -> Self {
        let is_dispensable = keeps_limits && lost.iter().all(|one| one.severity() == Some(Severity::Medium));
        Self { place, lost, reduced: Vec::new(), moved: None, is_understood: true, is_dispensable, is_repeated }
    }
}

/// What one holder has.
pub(super) struct Account<'r, T> {
    /// From all resources, before and after the apply.
    pub(super) before: Vec<T>,
    pub(super) after: Vec<T>,
    /// From each changed resource.
    pub(super) changes: BTreeMap<Place<'r>, [Vec<T>; 2]>,
    /// Whether a part of what it has afterwards cannot be read. That part may grant anything.
    pub(super) is_unclear: bool,
}

pub(super) struct Ledger<'r, K, T> {
    accounts: BTreeMap<K, Account<'r, T>>,
    /// The places of which a holder or a part cannot be read.
    unclear: Vec<Place<'r>>,
    /// For a place, those that share its result apart from its sentences.
    links: BTreeMap<Place<'r>, Vec<Place<'r>>>,
}

impl<'r, K: Ord + Clone, T: Clone> Ledger<'r, K, T> {
    pub(super) const fn new() -> Self {
        Self { accounts: BTreeMap::new(), unclear: Vec::new(), links: BTreeMap::new() }
    }

    pub(super) fn accounts(&self) -> impl Iterator<Item = (&K, &Account<'r, T>)> {
        self.accounts.iter()
    }

    pub(super) fn mark_unclear(&mut self, place: Place<'r>) {
        self.unclear.push(place);
    }

    /// Reports the result of `place` for `other` too, without its sentences.
    pub(super) fn link(&mut self, place: Place<'r>, other: Place<'r>) {
        self.links.entry(place).or_default().push(other);
    }

    /// Adds both sides of a resource. `holders` and `items` read one side, and return `None` if they cannot.
    pub(super) fn add(
        &mut self,
        row: &Row<'r>,
        place: Option<Place<'r>>,
        holders: impl Fn(&Value<'r>) -> Option<Vec<K>>,
        items: impl Fn(&Value<'r>, bool) -> Option<Vec<T>>,
    ) {
        let mut former_holders = Vec::new();
        for (is_after, side) in [(false, &row.before), (true, &row.after)] {
            // A resource with a single rule has no attributes on the side on which it does not exist.
            if side.is_empty() {
                continue;
            }
            let found = (!side.is_unseen()).then(|| holders(side).map(|all| (all, items(side, is_after)))).flatten();
            let (holders, items) = found.unwrap_or_else(|| (std::mem::take(&mut former_holders), None));
            if items.is_none() {
                self.unclear.extend(place);
            }

            for holder in &holders {
                self.add_side(holder, place, is_after, items.as_deref());
            }
            former_holders = holders;
        }
    }

    fn add_side(&mut self, holder: &K, place: Option<Place<'r>>, is_after: bool, items: Option<&[T]>) {
        let empty = || Account { before: Vec::new(), after: Vec::new(), changes: BTreeMap::new(), is_unclear: false };
        let account = self.accounts.entry(holder.clone()).or_insert_with(empty);
        // What stays unreadable was not a way in that the plan adds.
        account.is_unclear |= is_after && items.is_none() && place.is_some();

        let items = items.unwrap_or_default();
        if is_after { &mut account.after } else { &mut account.before }.extend_from_slice(items);
        if let Some(place) = place {
            let [old, new] = account.changes.entry(place).or_default();
            if is_after { new } else { old }.extend_from_slice(items);
        }
    }

    /// Reports a comparison for each changed place of each holder. `compare` gets the holders that can be read.
    pub(super) fn compare(
        self,
        budget: &StepBudget,
        report: &mut dyn FnMut(Comparison<'r>),
        compare: impl Fn(&K, &Account<'r, T>) -> Option<Vec<Comparison<'r>>>,
    ) {
        let mut report = |comparison: Comparison<'r>| {
            for place in self.links.get(&comparison.place).into_iter().flatten() {
                report(Comparison { place: *place, lost: Vec::new(), reduced: Vec::new(), moved: None, ..comparison });
            }
            report(comparison);
        };

        self.unclear.into_iter().for_each(|place| report(Comparison::unclear(place)));
        for (holder, account) in self.accounts.iter().filter(|(_, account)| !account.changes.is_empty()) {
            // Each change is compared with all that its holder has.
            let pairs = account.changes.len().saturating_mul(account.before.len() + account.after.len());
            let is_affordable = budget.spend_many(pairs.saturating_mul(STEPS_PER_PAIR));
            let found = (!account.is_unclear && is_affordable).then(|| compare(holder, account)).flatten();
            // A plan must not escape by being too large to compare.
            let too_large = || {
                Description::loss(say!(
                    "too-large",
                    "{OBJECT} may take access away, and is too large to compare",
                    OBJECT
                ))
            };
            let lost = Vec::from_iter(budget.is_spent().then(too_large));
            let unclear = |place: &Place<'r>| Comparison { lost: lost.clone(), ..Comparison::unclear(*place) };

            match found {
                Some(found) if lost.is_empty() => found.into_iter().for_each(&mut report),
                _ => account.changes.keys().map(unclear).for_each(&mut report),
            }
        }
    }
}
