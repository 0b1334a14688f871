//! Judges the terms and tests of the catalog. Each answer is true, false, or `None` if it depends on an unknown or redacted value.

mod schedules;
pub mod values;

use std::collections::BTreeSet;

use plangate_base::version::leading_numbers;
use plangate_catalog::terms::{Clauses, Fault, Relation, Term, Test, ValuePath};

use self::values::{entered, from_number, number, values_at};
use crate::display::quoted;
use crate::document::HOLE_BRACKETS;
use crate::network::AddressRange;
use crate::value::Value;

/// For each clause, the values that make it hold.
pub type Evidence = BTreeSet<(usize, String)>;

/// One side of a resource by itself. What lies beyond it is unknown.
impl<'v> Subject<'v> for Value<'v> {
    fn start(&self, _: &ValuePath) -> &Self {
        self
    }
}

/// What clauses are about. An implementation says where its values are, with the first five methods.
pub trait Subject<'v>: Sized {
    /// The resource or block in which a path starts.
    fn start(&self, path: &ValuePath) -> &Value<'v>;

    /// The values below `names` in the resource of a type that `id` names.
    fn follow(&self, _kind: &str, _id: &Value<'v>, _names: &[String]) -> Vec<Value<'v>> {
        vec![Value::Unknown]
    }

    /// The same before its change.
    fn former(&self) -> Option<&Self> {
        None
    }

    /// Whether a key policy lets nobody change it.
    fn locks_key(&self, _policy: &str) -> Option<bool> {
        None
    }

    /// Whether the configuration gives an attribute its value.
    fn is_written(&self, _attribute: &str) -> Option<bool> {
        None
    }

    /// Whether all clauses hold.
    fn holds(&self, clauses: &Clauses) -> Option<bool> {
        all(clauses.0.iter().map(|(term, test)| self.judge(term, &self.term(term), test)))
    }

    /// What makes the clauses hold, or may.
    fn evidence(&self, clauses: &Clauses) -> Evidence {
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

    /// The values at a path.
    fn values(&self, path: &ValuePath) -> Vec<Value<'v>> {
        let start = values_at(self.start(path), &path.names);
        path.hops
            .iter()
            .fold(start, |ids, (kind, names)| ids.iter().flat_map(|id| self.follow(kind, id, names)).collect())
    }

    /// The values of a term.
    fn term(&self, term: &Term) -> Vec<Value<'v>> {
        let total = |values: Vec<Value<'v>>, of: &dyn Fn(&[Value<'v>]) -> Option<f64>| {
            let result = if values.iter().any(Value::is_unseen) { None } else { of(&values) };
            vec![result.map_or(Value::Unknown, from_number)]
        };
        match term {
            Term::Number(number) => vec![from_number(*number)],
            Term::Values(path) => self.values(path),
            Term::Former(path) => self.former().map_or_else(Vec::new, |former| former.values(path)),
            Term::Count(path) => total(self.values(path).into_iter().flat_map(entered).collect(), &|all| {
                // A hole can stand for a whole list.
                all.iter().all(|one| !is_hole(one)).then_some(all.len() as f64)
            }),
            Term::Sum(path) => total(self.values(path), &|all| all.iter().map(number).sum()),
            Term::Length(path) => total(self.values(path), &|all| {
                let length = |one: &Value<'v>| {
                    (!one.has_gap())
                        .then(|| one.word().map_or_else(|| one.to_json(), str::to_owned).chars().count() as f64)
                };
                all.iter().try_fold(0.0, |longest, one| Some(length(one)?.max(longest)))
            }),
            Term::Product(terms) | Term::Difference(terms) => {
                let operands: Option<Vec<_>> = terms.iter().map(|one| self.term(one).into_iter().next()).collect();
                let combine =
                    |left: f64, right| if matches!(term, Term::Product(_)) { left * right } else { left - right };
                let result =
                    |all: &[Value<'v>]| all.iter().map(number).reduce(|left, right| Some(combine(left?, right?)))?;
                operands.map_or_else(Vec::new, |all| total(all, &result))
            }
        }
    }

    /// Judges all `values` of a `term`.
    fn judge(&self, term: &Term, values: &[Value<'v>], test: &Test) -> Option<bool> {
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
                let Some(former) = self.former() else { return Some(false) };
                let content = |values: &[Value<'v>]| {
                    let set = values.iter().filter(|value| self.passes(value, &Test::Set) != Some(false));
                    (!values.iter().any(Value::has_gap)).then(|| BTreeSet::from_iter(set.map(Value::to_json)))
                };
                Some(content(values)? != content(&former.term(term))?)
            }
            Test::Written(path) => self.is_written(path.attribute(None)),
            _ => any_value(test),
        }
    }

    /// Judges one value.
    fn passes(&self, value: &Value<'v>, test: &Test) -> Option<bool> {
        match test {
            _ if value.is_unseen() => None,
            Test::Set => Some(*value != Value::Bool(false) && number(value) != Some(0.0)),
            Test::Unset => self.passes(value, &Test::Set).map(|is_set| !is_set),
            Test::Not(test) | Test::None(test) => self.passes(value, test).map(|passes| !passes),
            Test::All(tests) => all(tests.iter().map(|test| self.passes(value, test))),
            Test::Any(tests) => any(tests.iter().map(|test| self.passes(value, test))),
            Test::Changed | Test::Repeated | Test::Written(_) => None,
            Test::OneOf(_) | Test::Matches(_) if matches!(value, Value::Object(_)) => Some(false),
            Test::OneOf(words) => value.word().map(|own| words.iter().any(|word| word == own)),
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
                let relates = |other: &Value<'v>| relates(*relation, text, other.word()?);
                let others = self.term(term);
                // Another version of the provider can lack the attribute, and a hop can have nothing to follow.
                let is_there = |path: &&ValuePath| {
                    path.hops.is_empty() && *self.start(path).get(path.attribute(None)) != Value::Null
                };
                if others.is_empty() && !term.paths().iter().all(is_there) {
                    return None;
                }
                any(others.iter().map(relates))
            }
            Test::Fault(Fault::Cron) => Some(schedules::is_refused(value.word()?)),
            Test::Fault(Fault::CronOptionalYear) => Some(schedules::is_refused(&schedules::with_year(value.word()?))),
            Test::Fault(Fault::AddressRange) => {
                let text = value.word()?;
                Some(!text.contains('/') || AddressRange::parse(text).is_none_or(|range| range.is_everything()))
            }
            Test::Fault(Fault::KeyLockout) => self.locks_key(value.text_with_holes()?),
        }
    }
}

fn is_about_all(test: &Test) -> bool {
    match test {
        Test::Unset | Test::None(_) | Test::Changed | Test::Repeated | Test::Written(_) => true,
        Test::Any(tests) => tests.iter().all(is_about_all),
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
    Some(leading_numbers(digits))
}

/// Whether any answer is true. `None` if only an open one could be.
pub fn any(answers: impl Iterator<Item = Option<bool>>) -> Option<bool> {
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
