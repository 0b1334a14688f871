//! Judges the terms and tests of the catalog. Each answer is true, false, or `None` if it depends on an unknown or redacted value.

use std::cell::RefCell;
use std::collections::BTreeSet;

use plangate_catalog::terms::{Clauses, Fault, Relation, Term, Test, ValuePath};
use plangate_plan::display::quoted;
use plangate_plan::document::HOLE_BRACKETS;
use plangate_plan::value::Value;

use super::schedules;
use super::values::{entered, from_number, number, values_at, with_holes};
use super::workspace::{Object, Side, Workspace};
use crate::access::IamPolicy;

/// Where terms are read.
#[derive(Clone, Copy)]
pub(crate) struct Scope<'s, 'w, 'm, 'd> {
    pub(crate) workspace: &'w Workspace<'m, 'd>,
    pub(crate) side: Side,
    pub(crate) resource: &'s Value<'m>,
    /// The resource itself, unless its blocks are judged.
    pub(crate) block: &'s Value<'m>,
    /// What `changed` compares with.
    pub(crate) former: Option<&'s Scope<'s, 'w, 'm, 'd>>,
    /// Collects the other resources that terms read.
    pub(crate) visited: &'s RefCell<Vec<&'w Object<'m, 'd>>>,
}

/// For each clause, the values that make it hold.
pub(crate) type Evidence = BTreeSet<(usize, String)>;

impl<'m> Scope<'_, '_, 'm, '_> {
    pub(crate) fn holds(&self, clauses: &Clauses) -> Option<bool> {
        all(clauses.0.iter().map(|(term, test)| self.judge(term, &self.term(term), test)))
    }

    pub(crate) fn evidence(&self, clauses: &Clauses) -> Evidence {
        let mut evidence = Evidence::new();
        for (position, (term, test)) in clauses.0.iter().enumerate() {
            // If the former policy seems to lock the key too, somebody can change it in a way that is not known here.
            if *test == Test::Fault(Fault::KeyLockout) {
                continue;
            }
            let values = self.term(term).into_iter().filter(|value| self.passes(value, test) != Some(false));
            let operands = test.paths().into_iter().flat_map(|path| self.values(path));
            evidence.extend(values.chain(operands).map(|value| (position, identity(&value))));
        }
        evidence
    }

    pub(crate) fn values(&self, path: &ValuePath) -> Vec<Value<'m>> {
        let start = values_at(self.start(path), &path.names);
        path.hops.iter().fold(start, |values, (kind, names)| {
            let follow = |value: &Value<'m>| {
                let Some(object) = self.workspace.find(kind, value, self.side).managed() else {
                    return vec![Value::Unknown];
                };
                self.visited.borrow_mut().push(object);
                match names.as_slice() {
                    [result] if result == "arn" => {
                        vec![with_holes(&self.workspace.expected(object, result, self.side))]
                    }
                    _ => values_at(self.workspace.values(object, self.side), names),
                }
            };
            values.iter().flat_map(follow).collect()
        })
    }

    const fn start(&self, path: &ValuePath) -> &Value<'m> {
        if path.is_from_top { self.resource } else { self.block }
    }

    fn term(&self, term: &Term) -> Vec<Value<'m>> {
        let total = |values: Vec<Value<'m>>, of: &dyn Fn(&[Value<'m>]) -> Option<f64>| match values
            .iter()
            .any(Value::is_unseen)
        {
            true => vec![Value::Unknown],
            false => vec![of(&values).map_or(Value::Unknown, from_number)],
        };
        match term {
            Term::Number(number) => vec![from_number(*number)],
            Term::Values(path) => self.values(path),
            Term::Former(path) => self.former.map_or_else(Vec::new, |former| former.values(path)),
            Term::Count(path) => total(self.values(path).into_iter().flat_map(entered).collect(), &|all| {
                // A hole can stand for a whole list.
                all.iter().all(|one| !is_hole(one)).then_some(all.len() as f64)
            }),
            Term::Sum(path) => total(self.values(path), &|all| all.iter().map(number).sum()),
            Term::Length(path) => total(self.values(path), &|all| {
                let length = |one: &Value<'m>| {
                    (!one.has_gap())
                        .then(|| one.word().map_or_else(|| one.to_json(), str::to_owned).chars().count() as f64)
                };
                all.iter().try_fold(0.0, |longest, one| Some(length(one)?.max(longest)))
            }),
            Term::Product(factors) => {
                let factors: Option<Vec<_>> =
                    factors.iter().map(|factor| self.term(factor).into_iter().next()).collect();
                factors.map_or_else(Vec::new, |all| total(all, &|all| all.iter().map(number).product()))
            }
        }
    }

    /// Judges all `values` of a `term`.
    pub(crate) fn judge(&self, term: &Term, values: &[Value<'m>], test: &Test) -> Option<bool> {
        let any_value = |test| any(values.iter().map(|value| self.passes(value, test)));
        match test {
            Test::Unset => any_value(&Test::Set).map(|is_set| !is_set),
            Test::None(test) => any_value(test).map(|passes| !passes),
            Test::Not(test) if is_about_all(test) => self.judge(term, values, test).map(|holds| !holds),
            Test::Any(tests) => any(tests.iter().map(|test| self.judge(term, values, test))),
            Test::All(tests) => {
                let (of_all, of_one): (Vec<_>, Vec<_>) = tests.iter().partition(|test| is_about_all(test));
                let one_passes = |value| all(of_one.iter().map(|test| self.passes(value, test)));
                let of_one = (!of_one.is_empty()).then(|| any(values.iter().map(one_passes)));
                all(of_all.into_iter().map(|test| self.judge(term, values, test)).chain(of_one))
            }
            Test::Repeated => {
                let mut seen = BTreeSet::new();
                Some(values.iter().filter(|value| !value.has_gap()).any(|value| !seen.insert(value.to_json())))
            }
            Test::Changed => {
                let Some(former) = self.former else { return Some(false) };
                let content = |values: &[Value<'m>]| {
                    let set = values.iter().filter(|value| self.passes(value, &Test::Set) != Some(false));
                    (!values.iter().any(Value::has_gap)).then(|| BTreeSet::from_iter(set.map(Value::to_json)))
                };
                Some(content(values)? != content(&former.term(term))?)
            }
            _ => any_value(test),
        }
    }

    /// Judges one value.
    fn passes(&self, value: &Value<'m>, test: &Test) -> Option<bool> {
        match test {
            _ if value.is_unseen() => None,
            Test::Set => Some(*value != Value::Bool(false) && number(value) != Some(0.0)),
            Test::Unset => self.passes(value, &Test::Set).map(|is_set| !is_set),
            Test::Not(test) | Test::None(test) => self.passes(value, test).map(|passes| !passes),
            Test::All(tests) => all(tests.iter().map(|test| self.passes(value, test))),
            Test::Any(tests) => any(tests.iter().map(|test| self.passes(value, test))),
            Test::Changed | Test::Repeated => None,
            Test::OneOf(_) | Test::Matches(_) if matches!(value, Value::Object(_)) => Some(false),
            Test::OneOf(words) => Some(words.contains(&value.word()?.to_owned())),
            Test::Steps([first, last, step]) => {
                let offset = number(value)? - f64::from(*first);
                Some(
                    (0.0..=f64::from(last.saturating_sub(*first))).contains(&offset)
                        && offset % f64::from(*step) == 0.0,
                )
            }
            Test::Matches(expression) => match value.word() {
                Some(text) => expression.is_match(text),
                // What stands before the first hole is known.
                None => {
                    let start = value.text_with_holes()?.split(HOLE_BRACKETS).next()?;
                    expression.is_match(start).filter(|found| *found && !expression.text.contains('$'))
                }
            },
            Test::Compares(relation, term) => {
                let text = value.word()?;
                let relates = |other: &Value<'m>| relates(*relation, text, other.word()?);
                let others = self.term(term);
                // Another version of the provider can lack the attribute, and a hop can have nothing to follow.
                let is_there = |path: &&ValuePath| {
                    path.hops.is_empty() && *self.start(path).get(path.attribute(None)) != Value::Null
                };
                any(others.iter().map(relates)).filter(|_| !others.is_empty() || term.paths().iter().all(is_there))
            }
            Test::Fault(Fault::Cron) => Some(schedules::is_refused(value.word()?)),
            Test::Fault(Fault::CronOptionalYear) => Some(schedules::is_refused(&schedules::with_year(value.word()?))),
            Test::Fault(Fault::KeyLockout) => {
                Some(IamPolicy::of_attribute(&Value::String(value.text_with_holes()?.into()))?.locks_key())
            }
        }
    }
}

fn is_about_all(test: &Test) -> bool {
    match test {
        Test::Unset | Test::None(_) | Test::Changed | Test::Repeated => true,
        Test::Not(test) => is_about_all(test),
        _ => false,
    }
}

fn is_hole(value: &Value<'_>) -> bool {
    matches!(value, Value::Reference(text) if text.starts_with(HOLE_BRACKETS))
}

/// What tells a value from the others in [`Evidence`]. All blocks are alike.
fn identity(value: &Value<'_>) -> String {
    match value {
        Value::Object(_) => String::new(),
        _ => value.word().map_or_else(|| value.to_json(), quoted),
    }
}

fn relates(relation: Relation, text: &str, other: &str) -> Option<bool> {
    let numbers = || text.parse::<f64>().ok().zip(other.parse::<f64>().ok());
    Some(match relation {
        Relation::Above => numbers().map(|(own, other)| own > other)?,
        Relation::Below => numbers().map(|(own, other)| own < other)?,
        Relation::Among => text == other,
        Relation::Starts => text.starts_with(other),
        Relation::Ends => text.to_lowercase().ends_with(&other.trim_end_matches('.').to_lowercase()),
        Relation::OtherMajor => version(text)?.first()? != version(other)?.first()?,
        Relation::OlderVersion => version(text)?
            .into_iter()
            .zip(version(other)?)
            .find(|(own, other)| own != other)
            .is_some_and(|(own, other)| own < other),
        Relation::OtherVersion => version(text)?.iter().zip(version(other)?).any(|(own, other)| *own != other),
    })
}

/// The first version in a text, such as 6 in `default.redis6.x`.
fn version(text: &str) -> Option<Vec<u32>> {
    let start = text.get(text.find(|letter: char| letter.is_ascii_digit())?..)?;
    let digits = start.split(|letter: char| !letter.is_ascii_digit() && letter != '.').next()?;
    Some(digits.split('.').map_while(|part| part.parse().ok()).collect())
}

pub(crate) fn any(answers: impl Iterator<Item = Option<bool>>) -> Option<bool> {
    let mut result = Some(false);
    for answer in answers {
        match answer {
            Some(true) => return answer,
            Some(false) => {}
            None => result = None,
        }
    }
    result
}

fn all(answers: impl Iterator<Item = Option<bool>>) -> Option<bool> {
    any(answers.map(|answer| answer.map(|holds| !holds))).map(|fails| !fails)
}
