//! Puts the team's own names into a finding, in place of ids and long addresses. Findings are merged before that, so no id or count depends on a name.

use plangate_base::display::capital;
use plangate_guardrails::index::{Entry, WorkspaceIndex};
use plangate_guardrails::{ANY_HOLDER, ObjectName};
use plangate_plan::document::HOLE_BRACKETS;

use super::model::{Finding, PLACEHOLDER, distinct};
use crate::nouns;

pub(super) fn apply(finding: &mut Finding, index: &WorkspaceIndex<'_>) {
    let mut sentences = finding.templates();
    let addresses =
        distinct(finding.subjects.iter().filter(|one| one.deposed.is_none()).map(|one| one.address.as_str()));
    let entries: Option<Vec<&Entry>> = addresses.iter().map(|address| index.at(address)).collect();
    let entries = entries.unwrap_or_default();

    let has_subject = sentences.iter().any(|sentence| sentence.contains(PLACEHOLDER));
    let others = if has_subject {
        as_holders(&mut sentences, &entries, index)
    } else {
        as_owners(&mut sentences, &entries, index)
    };
    let objects = others.unwrap_or_else(|| finding.objects.iter().map(|object| renamed(object, index)).collect());

    let near = addresses.first().copied().unwrap_or_default();
    let sentences: Vec<String> = sentences.iter().map(|sentence| with_names(sentence, near, index)).collect();
    finding.objects = distinct(objects.into_iter());
    finding.set_sentences(&sentences);
}

/// Calls policies by the roles that have them.
fn as_holders(sentences: &mut Vec<String>, policies: &[&Entry], index: &WorkspaceIndex<'_>) -> Option<Vec<ObjectName>> {
    let phrases = [ANY_HOLDER.to_owned(), capital(ANY_HOLDER)].map(|words| format!("{words} {PLACEHOLDER}"));
    let without = |sentence: &String, instead| {
        phrases.iter().fold(sentence.clone(), |text, phrase| text.replace(phrase, instead))
    };
    if sentences.iter().any(|sentence| without(sentence, "").contains(PLACEHOLDER)) {
        return None;
    }

    let holders: Vec<_> = policies.iter().map(|policy| index.holders(policy)).collect::<Option<_>>()?;
    let holders = of_one_kind(holders.into_iter().flatten().map(|holder| nouns::owner(holder, index)))?;
    *sentences = sentences.iter().map(|sentence| without(sentence, PLACEHOLDER)).collect();
    if let [policy] = policies {
        sentences.push(format!("So does any other identity with policy {}", nouns::name(policy, index)));
    }
    Some(holders)
}

/// Names "the bucket" in a sentence about a bucket, or about a part of one.
fn as_owners(sentences: &mut [String], entries: &[&Entry], index: &WorkspaceIndex<'_>) -> Option<Vec<ObjectName>> {
    let owner = |entry: &&Entry| match entry.is_part() && !entry.kind.ends_with("security_group") {
        true => nouns::owner(index.owner(entry)?, index),
        false => Some(nouns::object(entry, index)),
    };
    let owners = of_one_kind(entries.iter().map(owner))?;
    let noun = &owners.first()?.noun;
    let nouns = [noun.as_str(), noun.rsplit(' ').next()?];

    let mut is_named = false;
    for sentence in sentences {
        let phrases = nouns.iter().flat_map(|noun| [format!("the {noun}"), format!("The {noun}")]);
        let found = phrases.into_iter().find_map(|phrase| {
            let (start, rest) = sentence.split_once(&phrase)?;
            // Before a name, the words are about another object.
            let is_alone = rest.is_empty() || (rest.starts_with([' ', ',']) && !rest.starts_with(" `"));
            (is_alone && start.matches('`').count() % 2 == 0).then(|| format!("{start}{PLACEHOLDER}{rest}"))
        });
        if let Some(named) = found {
            (*sentence, is_named) = (named, true);
        }
    }
    is_named.then_some(owners)
}

fn of_one_kind(objects: impl Iterator<Item = Option<ObjectName>>) -> Option<Vec<ObjectName>> {
    let objects: Vec<ObjectName> = objects.collect::<Option<_>>()?;
    let noun = &objects.first()?.noun;
    objects.iter().all(|object| object.noun == *noun).then_some(objects)
}

/// An object without a visible name is called by an address: its own, or that of the resource that configures it.
fn renamed(object: &ObjectName, index: &WorkspaceIndex<'_>) -> ObjectName {
    let name = match object.name.strip_prefix("of ") {
        Some(part) => index.at(part.trim_matches('`')).map(|part| {
            let owner = index.owner(part).and_then(|owner| nouns::owner(owner, index));
            owner.map_or_else(|| format!("of {}", nouns::name(part, index)), |owner| owner.name)
        }),
        None => find(object.name.trim_matches('`'), "", index).map(|entry| nouns::name(entry, index)),
    };
    ObjectName { noun: object.noun.clone(), name: name.unwrap_or_else(|| object.name.clone()) }
}

fn with_names(sentence: &str, near: &str, index: &WorkspaceIndex<'_>) -> String {
    let mut text = String::new();
    for (position, piece) in sentence.split('`').enumerate() {
        // An address that stands in a sentence is there to be found or copied.
        let entry = (position % 2 == 1 && index.at(piece).is_none_or(|one| one.kind == "aws_security_group"))
            .then(|| find(piece, near, index));
        match entry
            .flatten()
            .filter(|entry| entry.name.is_some() || piece.contains(HOLE_BRACKETS) || piece.starts_with("module."))
        {
            Some(entry) if piece.starts_with("arn:") && !text.ends_with(&format!("{} ", nouns::of_entry(entry))) => {
                text += &nouns::object(entry, index).to_string();
            }
            Some(entry) => text += &nouns::name(entry, index),
            None if position % 2 == 1 => text += &format!("`{piece}`"),
            None => text += piece,
        }
    }
    if sentence.starts_with('`') { capital(&text) } else { text }
}

/// The resource that a text stands for: by its address, its id or ARN, or the id that a prediction expects, as in `sg-⟨aws_security_group.db.id⟩`.
fn find<'i>(text: &str, near: &str, index: &'i WorkspaceIndex<'_>) -> Option<&'i Entry> {
    let [open, close] = HOLE_BRACKETS;
    let predicted = || {
        let (start, hole) = text.strip_suffix(close)?.rsplit_once(open)?;
        let (block, attribute) = hole.rsplit_once('.')?;
        let is_identifier = !start.contains(['*', ' ']) && (start.starts_with("arn:") || attribute == "id");
        index.new_block(block, near).filter(|_| is_identifier && !attribute.contains('#'))
    };
    index
        .at(text)
        .or_else(|| index.identified_by(text).filter(|entry| !entry.is_part() || entry.name.is_some()))
        .or_else(predicted)
}
