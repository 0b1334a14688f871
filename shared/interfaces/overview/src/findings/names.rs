//! Puts the team's own names into a finding, in place of ids and long addresses. Findings are merged before that, so no id or count depends on a name.

use plangate_base::display::capital;
use plangate_base::hashing::distinct;
use plangate_findings::FindingCode;
use plangate_policy_checks::index::{Directory, Entry};
use plangate_policy_checks::{ANY_HOLDER, ObjectName, Sentence, say};

use super::model::Finding;
use super::subjects::{PLACEHOLDER, fill};
use crate::nouns;

/// What the provider appends to a name prefix.
const SERIAL_CHARS: usize = 26;

pub(super) struct Namer<'n> {
    directory: &'n Directory,
    /// The resources of the finding. Empty unless all are known.
    entries: Vec<&'n Entry>,
    objects: Vec<ObjectName>,
    /// In other findings, an address is there to be found or copied.
    is_about_access: bool,
}

impl<'n> Namer<'n> {
    pub(super) fn new(finding: &Finding, directory: &'n Directory) -> Self {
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
        let mut objects: Vec<ObjectName> = finding.objects.iter().map(name).collect();
        // A default route table and two others are three route tables.
        if objects.windows(2).any(|pair| matches!(pair, [one, next] if one.noun != next.noun)) {
            objects.iter_mut().zip(&finding.objects).for_each(|(named, plain)| named.noun.clone_from(&plain.noun));
        }
        Self {
            directory,
            objects: distinct(objects),
            entries,
            is_about_access: is_about_access && finding.is_recorded(),
        }
    }

    /// Fills in the sentences, and returns the objects of the first.
    pub(super) fn name_all(self, sentences: &mut Vec<Sentence>) -> Vec<ObjectName> {
        let holders = self.holders();
        let any_holder = [ANY_HOLDER.to_owned(), capital(ANY_HOLDER)].map(|words| format!("{words} {PLACEHOLDER}"));
        let (mut main, mut names_holders) = (None, false);

        for sentence in sentences.iter_mut() {
            let owners = sentence.subject.and_then(|subject| Some((subject, self.owners(subject)?)));
            let holder = any_holder.iter().find(|phrase| sentence.words.contains(*phrase));
            let objects = match (&owners, holder, &holders) {
                (Some((subject, owners)), ..) => {
                    let subject =
                        if sentence.words.starts_with(&capital(subject)) { &capital(subject) } else { *subject };
                    replace(sentence, subject, PLACEHOLDER);
                    owners
                }
                (_, Some(phrase), Some(holders)) => {
                    replace(sentence, phrase, PLACEHOLDER);
                    names_holders = true;
                    holders
                }
                (_, Some(phrase), None) => {
                    replace(sentence, &format!("{phrase} gains"), &format!("{PLACEHOLDER} allows"));
                    &self.objects
                }
                _ => &self.objects,
            };
            sentence.texts_mut().for_each(|text| *text = fill(&self.with_names(text), objects));
            main.get_or_insert_with(|| objects.clone());
        }

        if names_holders && let [policy] = self.entries.as_slice() {
            let policy = nouns::name(policy, self.directory);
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
    fn owners(&self, subject: &str) -> Option<Vec<ObjectName>> {
        let noun = subject.rsplit(' ').next()?;
        of_one_kind(self.entries.iter().map(|entry| {
            let mut kinds =
                entry.rule.iter().flat_map(|(_, rule)| rule.part_of.values()).flat_map(|kinds| kinds.split('|'));
            if kinds
                .any(|kind| subject.eq_ignore_ascii_case(Sentence::ANY_OWNER) || nouns::of_type(kind).ends_with(noun))
            {
                nouns::owner(self.directory.owner(entry)?, self.directory)
            } else {
                Some(nouns::object(entry, self.directory))
            }
        }))
    }

    fn with_names(&self, sentence: &str) -> String {
        let mut text = String::new();
        for (position, piece) in sentence.split('`').enumerate() {
            if position % 2 == 0 {
                text += piece;
                continue;
            }
            let by_address = if self.is_about_access { self.directory.at(piece) } else { None };
            let Some(entry) = by_address.or_else(|| identified(piece, self.directory)) else {
                text += &format!("`{piece}`");
                continue;
            };

            // An address or an ARN has told the type, and a name does not.
            let ObjectName { noun, name } = nouns::object(entry, self.directory);
            let is_said = text
                .split_whitespace()
                .next_back()
                .is_some_and(|last| noun.to_lowercase().rsplit(' ').next() == Some(&last.to_lowercase()))
                || entry.kind == "aws_security_group";
            if (by_address.is_some() || piece.starts_with("arn:")) && !is_said && !name.contains(&entry.kind) {
                text.extend([&noun, " "]);
            }
            text += &name;
        }
        if sentence.starts_with('`') { capital(&text) } else { text }
    }
}

/// Replaces words of the template, and never those of a value.
fn replace(sentence: &mut Sentence, from: &str, to: &str) {
    for text in sentence.texts_mut() {
        let pieces = text.split('`').enumerate();
        let pieces: Vec<_> =
            pieces.map(|(at, piece)| if at % 2 == 0 { piece.replace(from, to) } else { piece.to_owned() }).collect();
        *text = pieces.join("`");
    }
}

fn of_one_kind(objects: impl Iterator<Item = Option<ObjectName>>) -> Option<Vec<ObjectName>> {
    let objects: Vec<ObjectName> = objects.collect::<Option<_>>()?;
    let noun = &objects.first()?.noun;
    objects.iter().all(|object| object.noun == *noun).then(|| distinct(objects))
}

/// Calls an object by its name prefix, as the summary does. It has the type of `example`, or of what that belongs to.
fn without_serial(object: &ObjectName, example: &Entry, directory: &Directory) -> Option<ObjectName> {
    let whole = object.name.trim_matches('`');
    let mut kinds = example.rule.iter().flat_map(|(_, rule)| rule.part_of.values()).chain([&example.kind]);
    let entry = kinds.find_map(|kind| directory.named(kind, whole))?;
    let serial = whole.strip_prefix(entry.name.as_ref()?)?;
    (serial.len() >= SERIAL_CHARS).then(|| ObjectName { name: nouns::name(entry, directory), ..object.clone() })
}

/// An object without a visible name is called by an address: its own, or that of the resource that configures it.
fn renamed(object: &ObjectName, directory: &Directory) -> ObjectName {
    let renamed = if let Some(part) = object.name.strip_prefix("of ") {
        directory.at(part.trim_matches('`')).map(|part| {
            let owner = directory.owner(part).and_then(|owner| nouns::owner(owner, directory));
            owner.unwrap_or_else(|| ObjectName {
                name: format!("of {}", nouns::name(part, directory)),
                ..object.clone()
            })
        })
    } else {
        let text = object.name.trim_matches('`');
        // The name of a role can be the id of something else.
        let by_id = || identified(text, directory).filter(|_| !directory.has_name(&object.noun, text));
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
