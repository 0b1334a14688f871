//! Finds the paths in a planned value at which the references of its expression end up.
//!
//! A plan does not tell lists from sets, and it orders the elements of a set in its own way. So positions alone prove nothing.

use std::collections::{BTreeMap, BTreeSet};

use crate::document::{Reference, Referred, Row};
use crate::mask::Mask;
use crate::path::{self, PathStep};
use crate::value::Value;

/// The most blocks of one type that are paired, because each is compared with each.
const MAX_BLOCKS: usize = 100;
/// The longest policy of which the constants are kept, in bytes.
const MAX_POLICY_BYTES: usize = 20 * 1024;

/// An argument of a resource, as far as it matters for references. There is no debug output, because a constant may be a secret.
#[derive(Clone, PartialEq, Eq)]
pub enum Term {
    /// This reference alone.
    Reference(Reference),
    /// Any expression with this reference and no other.
    MadeFrom(Reference),
    /// A string, a number or a boolean, as text.
    Constant(String),
    /// A literal list, or the blocks of one type.
    List(Vec<Term>),
    /// A literal object, or a block.
    Object(BTreeMap<String, Term>),
    /// `jsonencode` of this.
    Encoded(Box<Term>),
    /// Null, also in the apply.
    Null,
    /// Anything else.
    Other,
}

impl Term {
    pub(super) fn of_constant(value: &Value<'_>) -> Self {
        match value {
            Value::Array(items) => Self::List(items.iter().map(Self::of_constant).collect()),
            _ => as_text(value).map_or(Self::Other, Self::Constant),
        }
    }
}

fn as_text(value: &Value<'_>) -> Option<String> {
    value.word().map(str::to_owned)
}

/// The search in one row.
pub(super) struct Placement<'p, 'd> {
    instances: &'p BTreeMap<&'p str, &'p Row<'d>>,
    kind: &'p str,
    pub(super) found: BTreeMap<String, Referred>,
    /// The unknown values whose term is null.
    pub(super) nulls: BTreeSet<String>,
}

impl<'p, 'd> Placement<'p, 'd> {
    /// The references of the unknown values of `row`, by their paths. `term_of` gives the argument with a name.
    pub(super) fn of_row(
        row: &'p Row<'_>,
        instances: &'p BTreeMap<&'p str, &'p Row<'d>>,
        mut term_of: impl FnMut(&str) -> Term,
    ) -> Self {
        let terms = row.unknown().keys().iter().map(|(name, _)| (name.to_string(), term_of(name)));
        let terms: BTreeMap<String, Term> = terms.filter(|(_, term)| *term != Term::Other).collect();
        let mut placement = Self { instances, kind: &row.kind, found: BTreeMap::new(), nulls: BTreeSet::new() };
        if !terms.is_empty()
            && let Some(after) = row.change().after
        {
            placement.place(&Term::Object(terms), &after, row.unknown(), "");
        }
        placement
    }

    /// A provider can also make a value unknown, for example by a default for null. That value is not the reference.
    fn is_unknown(&self, reference: &Reference) -> bool {
        let row = self.instances.get(reference.address.as_str());
        row.is_some_and(|row| *row.unknown().field(&reference.attribute) == Mask::Whole)
    }

    fn place(&mut self, term: &Term, value: &Value<'_>, unknown: &Mask<'_>, path: &str) {
        if unknown.is_clear() {
            return;
        }
        let referred = self.whole(term);
        if unknown.makes_unknown(Some(value)) {
            self.found.extend(referred.map(|referred| (path.to_owned(), referred)));
            self.nulls.extend((*term == Term::Null).then(|| path.to_owned()));
            return;
        }
        match (term, value) {
            (Term::Object(terms), Value::Object(_)) => {
                for (name, unknown) in unknown.keys() {
                    let term = terms.get(name.as_ref()).unwrap_or(&Term::Other);
                    self.place(term, value.get(name), unknown, &below(path, PathStep::Key(name)));
                }
            }
            (Term::MadeFrom(_), Value::Object(_)) => {
                for (name, unknown) in unknown.keys() {
                    self.place(term, value.get(name), unknown, &below(path, PathStep::Key(name)));
                }
            }
            (_, Value::Array(items)) => {
                // A projection has one entry for a list of which all elements are unknown.
                if (0..items.len()).all(|at| *unknown.element(at) == Mask::Whole) {
                    let is_whole = matches!(term, Term::List(_) | Term::MadeFrom(_));
                    if is_whole && let Some(referred) = referred {
                        self.found.insert(path.to_owned(), referred);
                    }
                }
                for (at, term) in self.pair(term, items, unknown, path) {
                    let item = items.get(at).unwrap_or(&Value::Null);
                    self.place(term, item, unknown.element(at), &below(path, PathStep::Position(at)));
                }
            }
            _ => {}
        }
    }

    /// What a value is that is unknown as a whole. Many providers plan a set so if one of its elements is unknown.
    fn whole(&self, term: &Term) -> Option<Referred> {
        let element = |term: &Term| match term {
            Term::Reference(one) if self.instances.contains_key(one.address.as_str()) => Some(one.clone()),
            _ => None,
        };
        let referred = match term {
            Term::Reference(one) | Term::MadeFrom(one) => Referred::One(one.clone()),
            Term::List(terms) => Referred::List(terms.iter().map(element).collect::<Option<_>>()?),
            Term::Encoded(policy) => return self.policy(policy),
            Term::Constant(_) | Term::Object(_) | Term::Null | Term::Other => return None,
        };
        let is_cause = referred.all().iter().any(|one| self.is_unknown(one));
        let has_names = referred.all().iter().all(|one| path::is_name(&one.attribute));
        if is_cause && has_names { Some(referred) } else { None }
    }

    /// What `jsonencode` makes of `term`, if that is an IAM policy. The constants of other documents stay in the configuration.
    fn policy(&self, term: &Term) -> Option<Referred> {
        let Term::Object(fields) = term else { return None };
        let is_policy = fields.keys().all(|key| matches!(key.as_str(), "Id" | "Statement" | "Version"));
        let mut references = Vec::new();
        let json = self.encoded(term, &mut references).to_string();
        if is_policy && json.len() <= MAX_POLICY_BYTES { Some(Referred::Policy { json, references }) } else { None }
    }

    fn encoded(&self, term: &Term, references: &mut Vec<Reference>) -> serde_json::Value {
        match term {
            Term::Constant(text) => text.as_str().into(),
            Term::List(terms) => terms.iter().map(|term| self.encoded(term, references)).collect(),
            Term::Object(terms) => terms.iter().map(|(key, term)| (key, self.encoded(term, references))).collect(),
            Term::Reference(one)
                if self.instances.contains_key(one.address.as_str()) && path::is_name(&one.attribute) =>
            {
                let known = references.iter().position(|known| known == one);
                if known.is_none() {
                    references.push(one.clone());
                }
                known.unwrap_or(references.len() - 1).into()
            }
            Term::Reference(_) | Term::MadeFrom(_) | Term::Encoded(_) | Term::Null | Term::Other => {
                serde_json::Value::Null
            }
        }
    }

    /// The positions of `items` with the terms from which they are certain to come.
    fn pair<'t>(&self, term: &'t Term, items: &[Value<'_>], unknown: &Mask<'_>, path: &str) -> Vec<(usize, &'t Term)> {
        let terms = match term {
            Term::MadeFrom(_) => return (0..items.len()).map(|at| (at, term)).collect(),
            Term::List(terms) => terms.as_slice(),
            // In JSON, one block needs no list.
            Term::Object(_) => std::slice::from_ref(term),
            Term::Reference(_) | Term::Constant(_) | Term::Encoded(_) | Term::Null | Term::Other => return Vec::new(),
        };
        if terms.len() != items.len() {
            return Vec::new();
        }
        if terms.len() == 1 || self.kind == "aws_iam_policy_document" && path == "statement" {
            return terms.iter().enumerate().collect();
        }
        if items.iter().all(|item| matches!(item, Value::Object(_))) {
            return self.pair_blocks(terms, items, unknown);
        }
        // In a list the order stays, and in a set it has no meaning. So it is enough that the unknown elements are all references.
        let positions: Vec<usize> = (0..items.len()).filter(|at| !unknown.element(*at).is_clear()).collect();
        let is_unknown = |term: &&Term| matches!(term, Term::Reference(one) if self.is_unknown(one));
        let references: Vec<&Term> = terms.iter().filter(is_unknown).collect();
        if positions.len() == references.len() { positions.into_iter().zip(references).collect() } else { Vec::new() }
    }

    /// Pairs blocks by elimination. If two rules differ only in their port, the port decides.
    fn pair_blocks<'t>(&self, terms: &'t [Term], items: &[Value<'_>], unknown: &Mask<'_>) -> Vec<(usize, &'t Term)> {
        if terms.len() > MAX_BLOCKS {
            return Vec::new();
        }
        let mut open: BTreeMap<usize, Vec<(usize, &Term)>> = BTreeMap::new();
        for (at, item) in items.iter().enumerate() {
            let candidates = terms.iter().enumerate().filter(|(_, term)| self.fits(term, item, unknown.element(at)));
            open.insert(at, candidates.collect());
        }
        let mut pairs = Vec::new();
        loop {
            // The provider has rewritten a value, so the comparison cannot be trusted.
            if open.values().any(Vec::is_empty) {
                return Vec::new();
            }
            let decided = open.iter().find_map(|(at, candidates)| match candidates.as_slice() {
                [only] => Some((*at, *only)),
                _ => None,
            });
            let Some((at, (taken, term))) = decided else { return pairs };
            pairs.push((at, term));
            open.remove(&at);
            open.values_mut().for_each(|candidates| candidates.retain(|(other, _)| *other != taken));
        }
    }

    /// Whether `value` can come from `term`.
    fn fits(&self, term: &Term, value: &Value<'_>, unknown: &Mask<'_>) -> bool {
        if unknown.makes_unknown(Some(value)) {
            return true;
        }
        match term {
            Term::Constant(text) => as_text(value).is_none_or(|planned| planned == *text),
            Term::Reference(one) => !self.is_unknown(one),
            Term::List(terms) => {
                let has_unknown = terms.iter().any(|term| matches!(term, Term::Reference(one) if self.is_unknown(one)));
                terms.is_empty() == value.is_empty() && !(has_unknown && unknown.is_clear())
            }
            Term::Object(terms) if matches!(value, Value::Object(_)) => {
                terms.iter().all(|(name, term)| self.fits(term, value.get(name), unknown.field(name)))
            }
            Term::Object(_) | Term::MadeFrom(_) | Term::Encoded(_) | Term::Null | Term::Other => true,
        }
    }
}

fn below(path: &str, step: PathStep<'_>) -> String {
    let mut path = path.to_owned();
    path::push(&mut path, step);
    path
}
