//! The one line about changes that were not checked.

use plangate_base::display::{and_more, count};
use plangate_findings::{ChangePlace, code};
use plangate_plan::path::top;
use serde::{Deserialize, Serialize};

use crate::fact::{Fact, FactKind, NOT_CHECKED, Weight};
use crate::group::split;

const MAX_NAMED_UPDATES: usize = 3;
const MAX_NAMED_ATTRIBUTES: usize = 3;

/// A change that was not checked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct UncheckedChange {
    pub(crate) place: ChangePlace,
    /// The CLI of 0.7 requires it, and prints it.
    text: String,
}

impl UncheckedChange {
    pub(crate) fn all(places: &[ChangePlace]) -> Vec<Self> {
        let text = |place: &ChangePlace| {
            crate::places::attribute_place(&place.address, place.path.as_deref().unwrap_or_default())
        };
        places.iter().map(|place| Self { place: place.clone(), text: text(place) }).collect()
    }
}

/// Counts the resources and outputs of each plan, with the `unlisted` changes, and names the updates.
pub(crate) fn to_fact<'c>(plans: impl Iterator<Item = &'c [UncheckedChange]>, unlisted: u64) -> Option<Fact> {
    let by_address =
        plans.flat_map(|changes| split(changes.iter().map(|change| &change.place).collect(), |&place| &place.address));
    let by_address: Vec<Vec<&ChangePlace>> = by_address.collect();
    let total = Some(by_address.len() as u64 + unlisted).filter(|total| *total > 0)?;

    let places = by_address.iter().flatten().copied().filter(|place| place.path.is_some());
    let updates = split(places.collect(), |&place| &place.address);
    let named: Vec<String> = updates.iter().take(MAX_NAMED_UPDATES).filter_map(|places| update(places)).collect();

    let all = count(total, "change");
    let text = match by_address.iter().filter(|places| places.iter().any(|place| place.path.is_some())).count() as u64 {
        0 => format!("{all}, marked in the diff"),
        number if number == total => format!("{all}: {}", and_more(&named.join(", "), updates.len() - named.len())),
        _ => format!("{all}, including {}", and_more(&named.join(", "), updates.len() - named.len())),
    };
    Some(Fact::new(NOT_CHECKED, text, Weight::Notice).with_kind(FactKind::Unchecked))
}

fn update(places: &[&ChangePlace]) -> Option<String> {
    let attributes = split(places.iter().filter_map(|place| place.path.as_deref().map(top)).collect(), |name| *name);
    let named: Vec<String> =
        attributes.iter().take(MAX_NAMED_ATTRIBUTES).filter_map(|same| Some(code(same.first()?))).collect();
    Some(format!(
        "{} ({})",
        code(&places.first()?.address),
        and_more(&named.join(", "), attributes.len() - named.len())
    ))
}
