//! What a deletion leaves: whether its data remains, and which resources still use the object.

use std::collections::BTreeMap;

use plangate_base::display::inert;
use plangate_guardrails::objects::{Remains, remains};
use plangate_guardrails::revisions::is_revision;
use plangate_plan::value::Value;
use plangate_projection::{ResourceChange, Users};

use crate::fact::{Fact, Weight};
use crate::members::few;
use crate::model::{Line, Loss, Mark, Overview};

/// The most facts of each kind on a first screen.
const FACTS: usize = 6;
/// The most users that one of them names.
const NAMED: usize = 3;

/// For each resource, `None` if there is nothing to add about it.
pub(super) fn of<'a>(resources: &[ResourceChange<'a, Value<'a>>]) -> Vec<Option<Loss>> {
    resources.iter().zip(remains(resources)).map(|(resource, remains)| loss(resource, remains)).collect()
}

fn loss(resource: &ResourceChange<'_, Value<'_>>, remains: Option<Remains>) -> Option<Loss> {
    let inert_addresses =
        |users: &Users| Users { addresses: users.addresses.iter().map(|one| inert(one)).collect(), ..*users };
    let users = resource.details.users.as_ref().map(inert_addresses);
    if remains.is_none() && users.is_none() {
        return None;
    }
    Some(Loss { address: inert(&resource.address), remains, users, is_revision: is_revision(resource) })
}

/// `3 resources: a.b, a.c and 1 more`, with at most this many addresses.
fn in_words(users: &Users, most: usize) -> String {
    let addresses = users.addresses.get(..most).unwrap_or(&users.addresses);
    let noun = if users.total == 1 { "resource" } else { "resources" };
    let more = users.total.saturating_sub(addresses.len() as u64);
    let more = if more > 0 { format!(" and {more} more") } else { String::new() };
    format!("{} {noun}: {}{more}", users.total, addresses.join(", "))
}

impl Loss {
    /// The lines among those of the resource.
    pub(super) fn lines(&self) -> Vec<Line> {
        let remains = self.remains.iter().map(|remains| Line::value(Mark::None, "(remains)", remains.text()));
        remains
            .chain(
                self.users.iter().map(|users| Line::value(Mark::None, "(still used by)", in_words(users, usize::MAX))),
            )
            .collect()
    }
}

impl Overview {
    /// What remains and what is still used, for a first screen, the gravest first. The details have all that is left out.
    #[must_use]
    pub fn loss_facts(&self) -> Vec<Fact> {
        let mut by_remains: BTreeMap<&Remains, Vec<String>> = BTreeMap::new();
        for loss in &self.losses {
            if let Some(remains) = &loss.remains {
                by_remains.entry(remains).or_default().push(loss.address.clone());
            }
        }
        let mut facts = Vec::new();
        for (remains, addresses) in by_remains.iter().take(FACTS) {
            let weight = if matches!(remains, Remains::Something(_)) { Weight::Notice } else { Weight::Danger };
            facts.push(Fact::new("remains", format!("{} ({})", remains.text(), few(addresses)), weight));
        }
        let more: usize = by_remains.values().skip(FACTS).map(Vec::len).sum();
        if more > 0 {
            facts.push(Fact::new("remains", format!("see the plan for {more} more"), Weight::Notice));
        }

        // Services keep running on an old revision.
        let lost = self.losses.iter().filter(|loss| !loss.is_revision);
        let used: Vec<(&str, &Users)> =
            lost.filter_map(|loss| Some((loss.address.as_str(), loss.users.as_ref()?))).collect();
        for (address, users) in used.iter().take(FACTS) {
            let text = format!("{address}, by {}", in_words(users, NAMED));
            facts.push(Fact::new("still used", text, Weight::Danger));
        }
        if used.len() > FACTS {
            facts.push(Fact::new(
                "still used",
                format!("{} more: see their lines in the plan", used.len() - FACTS),
                Weight::Danger,
            ));
        }
        facts
    }
}
