//! Puts the team's own names into a finding, in place of ids and long addresses. Findings are merged before that, so no id or count depends on a name.

use plangate_base::hashing::distinct;
use plangate_findings::{FindingCode, ObjectName, Part, Text, text};
use plangate_policy_checks::index::{Directory, Entry};
use plangate_policy_checks::{Sentence, say};

use super::model::Finding;
use super::subjects::{NamedObject, fill};
use crate::nouns;

/// What the provider appends to a name prefix.
const SERIAL_CHARS: usize = 26;
/// The noun that stands for whatever a resource belongs to.
const ANY_OWNER: &str = "resource";

pub(super) struct Namer<'n> {
    directory: &'n Directory,
    /// The resources of the finding. Empty unless all are known.
    entries: Vec<&'n Entry>,
    objects: Vec<ObjectName>,
    /// In other findings, an address is there to be found or copied.
    is_about_access: bool,
}

impl<'n> Namer<'n> {
    pub(super) fn new(finding: &Finding, plain: &[ObjectName], directory: &'n Directory) -> Self {
        let addresses =
            distinct(finding.subjects.iter().filter(|one| one.deposed.is_none()).map(|one| one.address.as_str()));
        let entries: Option<Vec<&Entry>> = addresses.iter().map(|address| directory.at(address)).collect();
        let is_about_access = finding.reasons.iter().map(|code| FindingCode::of_code(code)).all(|reason| {
            matches!(
                reason,
                Some(
                    FindingCode::AccessWidened
                        | FindingCode::AccessNotUnderstood
                        | FindingCode::AccessLost
                        | FindingCode::PlanRoleGranted
                )
            ) || reason.is_some_and(FindingCode::is_breakage)
        });
        let entries = entries.unwrap_or_default();
        let name = |object| {
            let by_prefix = entries.first().and_then(|entry| without_serial(object, entry, directory));
            by_prefix.unwrap_or_else(|| renamed(object, directory))
        };
        let mut objects: Vec<ObjectName> = plain.iter().map(name).collect();
        // A default route table and two others are three route tables.
        if objects.windows(2).any(|pair| matches!(pair, [one, next] if one.noun != next.noun)) {
            objects.iter_mut().zip(plain).for_each(|(named, plain)| named.noun.clone_from(&plain.noun));
        }
        Self {
            directory,
            objects: distinct(objects),
            entries,
            is_about_access: is_about_access && finding.is_recorded(),
        }
    }

    /// Names what the sentences mention, and returns the objects of the first. Only those stay a subject.
    pub(super) fn name_all(self, sentences: &mut Vec<Sentence>) -> Vec<NamedObject> {
        let holders = self.holders();
        let (mut main, mut names_holders) = (None, false);

        for sentence in sentences.iter_mut() {
            let owners = sentence.words.parts().iter().find_map(|part| match part {
                Part::Owner(noun) => self.owners(noun),
                _ => None,
            });
            let holders = match &holders {
                Some(holders) if sentence.words.has(&|part| *part == Part::Holders) => Some(holders),
                _ => None,
            };
            names_holders |= holders.is_some();
            let objects = owners.as_ref().or(holders).unwrap_or(&self.objects);
            let objects: Vec<NamedObject> = objects.iter().map(NamedObject::from).collect();
            let main = main.get_or_insert_with(|| objects.clone());

            for text in sentence.texts_mut() {
                resolve_owner(text, owners.is_some());
                resolve_holders(text, holders.is_some());
                text.replace(&mut |part, before| self.named(part, before));
                if objects != *main {
                    *text = fill(text, &objects);
                }
            }
        }

        if names_holders && let [policy] = self.entries.as_slice() {
            let policy = nouns::object(policy, self.directory).name_to_text();
            sentences.push(say!("other-holders", "That applies to every identity with policy {policy}", policy));
        }
        main.unwrap_or_default()
    }

    /// The roles that have the policies of the finding.
    fn holders(&self) -> Option<Vec<ObjectName>> {
        let holders: Vec<_> =
            self.entries.iter().map(|policy| self.directory.holders(policy)).collect::<Option<_>>()?;
        of_one_kind(holders.into_iter().flatten().map(|holder| nouns::owner(holder, self.directory)))
    }

    /// What "the bucket" means: each resource itself, or the bucket that it belongs to.
    fn owners(&self, noun: &str) -> Option<Vec<ObjectName>> {
        let noun = noun.rsplit(' ').next()?;
        of_one_kind(self.entries.iter().map(|entry| {
            let mut kinds =
                entry.rule.iter().flat_map(|(_, rule)| rule.part_of.values()).flat_map(|kinds| kinds.split('|'));
            if kinds.any(|kind| noun == ANY_OWNER || nouns::of_type(kind).ends_with(noun)) {
                nouns::owner(self.directory.owner(entry)?, self.directory)
            } else {
                Some(nouns::object(entry, self.directory))
            }
        }))
    }

    /// The team's own name for an id or an address.
    fn named(&self, part: &Part, before: &[Part]) -> Option<Text> {
        let Part::Name(name) = part else { return None };
        let by_address = if self.is_about_access { self.directory.at(name) } else { None };
        let entry = by_address.or_else(|| identified(name, self.directory))?;
        let object = nouns::object(entry, self.directory);

        // An address or an ARN has told the type, and a name does not.
        let loses_type = (by_address.is_some() || name.starts_with("arn:")) && !object.name.contains(&entry.kind);
        let last_word = |words: &str| words.split_whitespace().next_back().map(str::to_lowercase);
        let repeats_word = before.iter().rev().find_map(|part| last_word(&part.to_string())) == last_word(&object.noun);
        let has_noun = loses_type && !repeats_word && entry.kind != "aws_security_group";
        Some(if has_noun { object.to_text() } else { object.name_to_text() })
    }
}

fn resolve_owner(text: &mut Text, is_known: bool) {
    if is_known {
        text.replace(&mut |part, _| matches!(part, Part::Owner(_)).then(|| Part::Subject.into()));
    } else if matches!(text.parts(), [Part::Owner(_), ..]) {
        text.make_singular();
    }
}

fn resolve_holders(text: &mut Text, are_known: bool) {
    if text.parts().first() != Some(&Part::Holders) {
        return;
    }
    if are_known {
        text.substitute(&Part::Holders, &Text::default());
    } else if text.parts().contains(&Part::Gains) {
        text.substitute(&Part::Holders, &Text::default());
        text.substitute(&Part::Gains, &text!("allows|allow"));
    } else {
        text.make_singular();
    }
}

fn of_one_kind(objects: impl Iterator<Item = Option<ObjectName>>) -> Option<Vec<ObjectName>> {
    let objects: Vec<ObjectName> = objects.collect::<Option<_>>()?;
    let noun = &objects.first()?.noun;
    objects.iter().all(|object| object.noun == *noun).then(|| distinct(objects))
}

/// Calls an object by its name prefix, as the summary does. It has the type of `example`, or of what that belongs to.
fn without_serial(object: &ObjectName, example: &Entry, directory: &Directory) -> Option<ObjectName> {
    let whole = object.name.as_str();
    let mut kinds = example.rule.iter().flat_map(|(_, rule)| rule.part_of.values()).chain([&example.kind]);
    let entry = kinds.find_map(|kind| directory.named(kind, whole))?;
    let serial = whole.strip_prefix(entry.name.as_ref()?)?;
    (serial.len() >= SERIAL_CHARS).then(|| ObjectName { name: nouns::object(entry, directory).name, ..object.clone() })
}

/// An object without a visible name is called by an address: its own, or that of the resource that configures it.
fn renamed(object: &ObjectName, directory: &Directory) -> ObjectName {
    let renamed = if object.is_name_of_part {
        directory.at(&object.name).map(|part| {
            let owner = directory.owner(part).and_then(|owner| nouns::owner(owner, directory));
            owner.unwrap_or_else(|| ObjectName { name: nouns::object(part, directory).name, ..object.clone() })
        })
    } else {
        let text = object.name.as_str();
        // The name of a role can be the id of something else.
        let by_id = || {
            let entry = identified(text, directory)?;
            if directory.has_name(&object.noun, text) { None } else { Some(entry) }
        };
        directory.at(text).or_else(by_id).map(|entry| {
            let named = nouns::object(entry, directory);
            if named.noun.ends_with(&object.noun) { named } else { ObjectName { name: named.name, ..object.clone() } }
        })
    };
    renamed.unwrap_or_else(|| object.clone())
}

/// A setting can have the id of its owner, and a URL says more than an address.
fn identified<'d>(text: &str, directory: &'d Directory) -> Option<&'d Entry> {
    directory.identified_by(text).filter(|entry| entry.name.is_some() || !(entry.is_part() || text.contains("://")))
}
