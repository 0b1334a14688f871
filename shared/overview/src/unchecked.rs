//! The rows about changes that were not checked.

use std::collections::HashMap;

use plangate_base::display::{count, inert, list_some};
use plangate_findings::ChangePlace;
use plangate_plan::address::type_of_address;
use serde::{Deserialize, Serialize};

use crate::compare::{is_below, top};
use crate::fact::{Fact, FactKind, NOT_CHECKED, Weight};
use crate::group::split;
use crate::highlights::in_words;
use crate::model::{Group, Mark, Member, Overview};

/// A longer list is grouped by resource type, and then cut.
const MAX_ROWS: usize = 8;
const MAX_NAMED_ATTRIBUTES: usize = 4;

/// A change that was not checked. Its texts are safe to print.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct UncheckedChange {
    pub(crate) place: ChangePlace,
    /// What happens to the whole resource, if that is the change: `will be created`.
    phrase: Option<String>,
    /// The change in a line, with its values if they are short.
    text: String,
    /// The names of its workspaces, in a summary of several.
    #[serde(skip)]
    pub(crate) workspaces: String,
}

impl UncheckedChange {
    pub(crate) fn all(places: &[ChangePlace], overview: Option<&Overview>) -> Vec<Self> {
        let groups = overview.iter().filter(|_| !places.is_empty()).flat_map(|overview| &overview.groups);
        let members =
            groups.flat_map(|group| group.members.iter().map(move |one| (one.address.as_str(), (group, one))));
        let resources = HashMap::<_, _>::from_iter(members);
        Vec::from_iter(
            places.iter().map(|place| Self::new(place, resources.get(inert(&place.address).as_str()).copied())),
        )
    }

    fn new(place: &ChangePlace, resource: Option<(&Group, &Member)>) -> Self {
        let mut change = Self { place: place.clone(), phrase: None, text: String::new(), workspaces: String::new() };
        change.phrase = resource
            .filter(|_| place.path.is_none())
            .map(|(group, member)| member.origin.clone().unwrap_or_else(|| group.phrase.clone()));

        let with_values = place.path.as_deref().map(inert).zip(resource).and_then(|(path, (group, member))| {
            let lines = group.lines.iter().chain(&member.lines).filter(|line| line.mark != Mark::None);
            let own = lines.filter(|line| line.path.strip_prefix(&path).is_some_and(is_below));
            let own = Vec::from_iter(own.take(2).map(|line| (member.address.as_str(), line)));
            in_words(&own).filter(|_| own.len() == 1)
        });
        change.text = with_values.unwrap_or_else(|| change.without_values());
        change
    }

    fn without_values(&self) -> String {
        let address = inert(&self.place.address);
        match (&self.place.path, &self.phrase) {
            (Some(path), _) => format!("{address}: {}", inert(path)),
            (None, Some(phrase)) => format!("{address} {phrase}"),
            (None, None) => address,
        }
    }

    /// Joins the same change of several workspaces. It keeps only what they have in common.
    pub(crate) fn merge(same: &[&Self], workspaces: String) -> Option<Self> {
        let first = *same.first()?;
        let phrase = first.phrase.clone().filter(|_| same.iter().all(|one| one.phrase == first.phrase));
        let mut merged = Self { phrase, workspaces, ..first.clone() };
        if same.iter().any(|one| one.text != first.text) {
            merged.text = merged.without_values();
        }
        Some(merged)
    }
}

/// Lists `changes`, and counts the `unlisted` ones with those that do not fit.
pub(crate) fn to_facts(changes: &[UncheckedChange], unlisted: u64) -> Vec<Fact> {
    let is_long = changes.len() > MAX_ROWS;
    let groups = split(changes.iter().enumerate().collect(), |(index, change)| {
        let kind = type_of_address(&change.place.address).unwrap_or("output");
        is_long.then_some((kind, &change.phrase, change.place.path.is_some(), &change.workspaces)).ok_or(*index)
    });
    let groups = Vec::from_iter(groups.into_iter().map(|group| Vec::from_iter(group.into_iter().map(|(_, one)| one))));

    let mut facts = Vec::from_iter(groups.iter().take(MAX_ROWS).filter_map(|group| to_fact(group)));
    let more = unlisted + groups.iter().skip(MAX_ROWS).map(|group| group.len() as u64).sum::<u64>();
    facts.extend((more > 0).then(|| row(format!("{}, which the diff shows", count(more, "more change")))));
    facts
}

fn row(text: String) -> Fact {
    Fact::new(NOT_CHECKED, text, Weight::Notice).with_kind(FactKind::Unchecked)
}

fn to_fact(group: &[&UncheckedChange]) -> Option<Fact> {
    let first = group.first()?;
    let addresses = split(group.to_vec(), |change| &change.place.address);
    let subject = match addresses.len() {
        1 => inert(&first.place.address),
        many => format!("{many} × {}", inert(type_of_address(&first.place.address).unwrap_or("output"))),
    };

    let attributes =
        split(group.iter().filter_map(|change| change.place.path.as_deref().map(top)).collect(), |name| *name);
    let attributes = list_some(attributes.iter().filter_map(|same| Some(inert(same.first()?))), MAX_NAMED_ATTRIBUTES);
    let text = match &first.phrase {
        _ if group.len() == 1 => first.text.clone(),
        Some(phrase) => format!("{subject} {phrase}"),
        None if attributes.is_empty() => subject,
        None => format!("{subject}: {attributes}"),
    };
    Some(Fact { workspaces: first.workspaces.clone(), ..row(text) })
}

/// Drops the highlights that only repeat a change which was not checked.
pub(crate) fn drop_repeated_highlights(facts: &mut Vec<Fact>) {
    let rows = facts.iter().filter(|fact| fact.kind == FactKind::Unchecked);
    let texts = Vec::from_iter(rows.map(|fact| fact.text.clone()));
    facts.retain(|fact| fact.kind != FactKind::Highlight || !texts.contains(&fact.text));
}
