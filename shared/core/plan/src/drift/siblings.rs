//! Attributes that repeat what a sibling manages: another resource of the same state, such as a rule of a security group.
//!
//! A sibling counts with its refreshed values. If somebody has changed those, the sibling has drift itself.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::LazyLock;

use crate::document::Row;
use crate::drift::notation::{block, element, normalized};
use crate::network::{ListKind, Protocol, is_outgoing};
use crate::value::Value;

/// The attributes by which a sibling can name a resource.
const NAMES: [&str; 7] = ["arn", "bucket", "domain_name", "id", "identifier", "name", "url"];

/// How an attribute is compared with its siblings.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Comparison {
    /// It equals a field.
    Same,
    /// Each new element is in a field.
    Member,
    /// Each new element consists of these fields.
    Block,
    /// Each new element has these fields. Its others describe the object that they name.
    Named,
    /// Each new combination of protocol, ports and peer is that of a sibling.
    Traffic,
    /// The sibling reads the same setting in another shape, and has all its texts and numbers.
    Values,
    /// The flags of a bucket equal the words of the sibling.
    Versioning,
    /// It is the number of the siblings, or of the names in their fields.
    Count,
}

/// A line of `siblings.txt`.
struct Mirror {
    /// The type and the attribute.
    place: (&'static str, &'static str),
    sibling: &'static str,
    link: &'static str,
    comparison: Comparison,
    /// Each with its name in the attribute, and in the sibling.
    fields: Vec<(&'static str, &'static str)>,
}

static MIRRORS: LazyLock<Vec<Mirror>> = LazyLock::new(|| lines().filter_map(Mirror::parse).collect());

fn lines() -> impl Iterator<Item = &'static str> {
    include_str!("siblings.txt").lines().filter(|line| !line.starts_with('#'))
}

/// The siblings in a state, by their line of the table and the name that they link to.
pub(crate) struct Siblings<'d>(BTreeMap<(usize, String), Vec<Rc<Value<'d>>>>);

impl<'d> Siblings<'d> {
    pub(crate) fn of(rows: &[Row<'d>]) -> Self {
        let mut siblings: BTreeMap<_, Vec<_>> = BTreeMap::new();
        // What a plan imports was made outside.
        let is_managed = |row: &&Row<'_>| {
            !row.actions.only_reads() && row.details.as_ref().is_none_or(|details| details.import.is_none())
        };
        for row in rows.iter().filter(is_managed) {
            let kind = row.kind.strip_prefix("aws_");
            for (line, mirror) in MIRRORS.iter().enumerate().filter(|(_, mirror)| Some(mirror.sibling) == kind) {
                let Some(sibling) = row.change().before.map(Rc::new) else { continue };
                if !mirror.has_direction_of(&row.kind, &sibling) {
                    continue;
                }
                for name in sibling.get(mirror.link).texts() {
                    siblings.entry((line, name.to_owned())).or_default().push(Rc::clone(&sibling));
                }
            }
        }
        Self(siblings)
    }

    /// Whether siblings declare all in which `attribute` differs between two readings of a resource.
    pub(crate) fn explain(&self, kind: &str, attribute: &str, before: &Value<'_>, after: &Value<'_>) -> bool {
        let kind = kind.strip_prefix("aws_default_").or(kind.strip_prefix("aws_")).unwrap_or_default();
        let names: BTreeSet<&str> = NAMES.iter().flat_map(|name| after.get(name).texts()).collect();
        let mirrors = MIRRORS.iter().enumerate().filter(|(_, mirror)| mirror.place == (kind, attribute));
        let mut linked: Vec<(&Mirror, &Value<'_>)> = Vec::new();
        for (line, mirror) in mirrors {
            let siblings = names.iter().filter_map(|name| self.0.get(&(line, (*name).to_owned()))).flatten();
            linked.extend(siblings.map(|sibling| (mirror, &**sibling)));
        }
        let Some((mirror, _)) = linked.first() else { return false };
        let (id, old, new) = (after.get("id"), before.get(attribute), after.get(attribute));
        let declared: BTreeSet<String> = linked.iter().flat_map(|(mirror, one)| mirror.declared(one, id)).collect();
        match mirror.comparison {
            Comparison::Same => declared.contains(&normalized(new)),
            Comparison::Count => new.to_json() == declared.len().to_string(),
            Comparison::Values => !new.is_empty() && values(new).iter().all(|value| declared.contains(value)),
            Comparison::Versioning => matches!(new.elements(), [only] if declared.contains(&element(only))),
            Comparison::Member | Comparison::Block | Comparison::Named | Comparison::Traffic => {
                let parts = |one: &Value<'_>| mirror.parts(one, id);
                let [had, has] = [old, new].map(|side| side.elements().iter().flat_map(parts).collect::<BTreeSet<_>>());
                // An element that is gone is drift, unless one with its name has taken its place.
                let successors: BTreeSet<&str> =
                    new.elements().iter().flat_map(|one| one.get("name").texts()).collect();
                let remains = |one: &Value<'_>| {
                    one.leaves().iter().all(|leaf| leaf.is_empty())
                        || one.get("name").texts().any(|name| successors.contains(name))
                        || parts(one).iter().all(|part| has.contains(part))
                };
                had != has
                    && has.difference(&had).all(|part| declared.contains(part))
                    && old.elements().iter().all(remains)
            }
        }
    }
}

impl Mirror {
    fn parse(line: &'static str) -> Option<Self> {
        let mut words = line.split(' ');
        let (place, (sibling, link)) = (words.next()?.split_once('.')?, words.next()?.split_once('.')?);
        let comparison = match words.next()? {
            "same" => Comparison::Same,
            "member" => Comparison::Member,
            "block" => Comparison::Block,
            "named" => Comparison::Named,
            "traffic" => Comparison::Traffic,
            "values" => Comparison::Values,
            "versioning" => Comparison::Versioning,
            "count" => Comparison::Count,
            _ => return None,
        };
        let fields = words.map(|word| word.split_once('=').unwrap_or((word, word))).collect();
        Some(Self { place, sibling, link, comparison, fields })
    }

    /// A rule for outgoing traffic does not explain one for incoming traffic.
    fn has_direction_of(&self, kind: &str, sibling: &Value<'_>) -> bool {
        ListKind::of_rule(kind).is_none() || is_outgoing(kind, sibling) == Some(self.place.1 == "egress")
    }

    /// What a sibling declares for the resource `id`.
    fn declared(&self, sibling: &Value<'_>, id: &Value<'_>) -> Vec<String> {
        let fields = self.fields.iter().map(|(own, theirs)| (*own, sibling.get(theirs)));
        match self.comparison {
            Comparison::Same => fields.map(|(_, field)| normalized(field)).collect(),
            Comparison::Count if self.fields.is_empty() => vec![sibling.to_json()],
            Comparison::Member | Comparison::Count => {
                fields.flat_map(|(_, field)| field.as_list()).map(element).collect()
            }
            Comparison::Block | Comparison::Named => vec![rule_block(fields)],
            Comparison::Traffic => traffic(sibling, id),
            Comparison::Values => values(sibling),
            Comparison::Versioning => {
                let flags = |words: &Value<'_>| {
                    let [enabled, mfa] =
                        ["status", "mfa_delete"].map(|name| Value::Bool(words.get(name).text() == Some("Enabled")));
                    block([("enabled", &enabled), ("mfa_delete", &mfa)].into_iter())
                };
                sibling.get("versioning_configuration").elements().iter().map(flags).collect()
            }
        }
    }

    /// An element of the attribute, in the form of [`Self::declared`].
    fn parts(&self, one: &Value<'_>, id: &Value<'_>) -> Vec<String> {
        match self.comparison {
            Comparison::Traffic => traffic(one, id),
            Comparison::Named => vec![block(self.fields.iter().map(|(own, _)| (*own, one.get(own))))],
            Comparison::Block => vec![rule_block(one.fields().iter().map(|(key, field)| (key.as_ref(), field)))],
            _ => vec![element(one)],
        }
    }
}

fn values(value: &Value<'_>) -> Vec<String> {
    let leaves = value.leaves().into_iter();
    leaves.filter(|leaf| !leaf.is_zero() && **leaf != Value::Bool(true)).map(normalized).collect()
}

/// A block that may name a protocol.
fn rule_block<'v>(fields: impl Iterator<Item = (&'v str, &'v Value<'v>)>) -> String {
    let (protocols, others): (Vec<_>, Vec<_>) = fields.partition(|(key, _)| *key == "protocol");
    let protocol = protocols.first().map(|(_, name)| name.scalar().and_then(Protocol::parse).ok_or(name.to_json()));
    format!("{} {protocol:?}", block(others.into_iter()))
}

/// One text for each peer of a rule. A group joins the rules with the same ports and description.
fn traffic(rule: &Value<'_>, group: &Value<'_>) -> Vec<String> {
    let Some(rules) = ListKind::Group.parse_in(group.text().unwrap_or_default(), rule) else {
        return vec![element(rule)];
    };
    let description = normalized(rule.get("description"));
    rules.iter().map(|rule| format!("{rule:?} {description}")).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_line_of_the_table_is_read() {
        assert_eq!(super::MIRRORS.len(), super::lines().count());
    }
}
