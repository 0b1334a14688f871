//! The sets of principals, actions or resources that a statement names.

use plangate_plan::value::Value;

use crate::access::step_budget::StepBudget;

/// The rules do not fully understand a policy, so they cannot determine what it permits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::access) struct Unclear;

/// A set of principals, actions or resources.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum NameSet<T> {
    /// The statement has no such element. It applies to the identity or the resource that the policy is attached to.
    Unnamed,
    /// These names.
    In(Vec<T>),
    /// All names except these, as in `NotAction`.
    NotIn(Vec<T>),
}

/// A pattern for names of actions or resources.
pub(super) trait NamePattern: Clone + PartialEq {
    /// Whether the pattern is `*`.
    fn is_everything(&self) -> bool;
    /// Whether the pattern contains a variable.
    fn has_variable(&self) -> bool;
    /// Whether this pattern matches every name that `other` matches. False if this cannot be shown.
    fn covers(&self, other: &Self, budget: &StepBudget) -> bool;
    /// Whether both patterns may match the same name. True if the opposite cannot be shown.
    fn overlaps(&self, other: &Self, budget: &StepBudget) -> bool;
}

impl<T: Clone> NameSet<T> {
    /// Reads an element such as `Action`, or its negation `NotAction`. A statement may have only one of them.
    pub(super) fn read(
        statement: &Value<'_>,
        [element, negated]: [&str; 2],
        read_names: impl Fn(&Value<'_>) -> Result<Vec<T>, Unclear>,
    ) -> Result<Self, Unclear> {
        match (statement.field(element), statement.field(negated)) {
            (None, None) => Ok(Self::Unnamed),
            (Some(value), None) => read_names(value).map(Self::In),
            (None, Some(value)) => read_names(value).map(Self::NotIn),
            (Some(_), Some(_)) => Err(Unclear),
        }
    }

    /// The parts that can be compared separately: one for each name, or the whole set if it is not a list of names.
    pub(super) fn parts(&self) -> Vec<Self> {
        match self {
            Self::In(names) => names.iter().map(|name| Self::In(vec![name.clone()])).collect(),
            whole => vec![whole.clone()],
        }
    }
}

impl<T: NamePattern> NameSet<T> {
    /// Whether this set contains all names of `part`.
    pub(super) fn covers(&self, part: &Self, budget: &StepBudget) -> bool {
        let all_covered = |inner: &[T], outer: &[T]| {
            inner.iter().all(|one| outer.contains(one) || outer.iter().any(|other| other.covers(one, budget)))
        };
        match (self, part) {
            (Self::Unnamed, Self::Unnamed) => true,
            (Self::In(wide), Self::In(narrow)) => all_covered(narrow, wide),
            (Self::In(wide), Self::NotIn(_)) => wide.iter().any(T::is_everything),
            // A variable may be empty. An exception that contains it then excludes nothing.
            (Self::NotIn(wide), Self::NotIn(narrow)) if wide.iter().chain(narrow).any(T::has_variable) => {
                wide.iter().all(|one| narrow.contains(one)) && narrow.iter().all(|one| wide.contains(one))
            }
            (Self::NotIn(wide), Self::NotIn(narrow)) => all_covered(wide, narrow),
            (Self::NotIn(wide), Self::In(narrow)) => {
                !narrow.iter().any(|one| wide.iter().any(|except| except.overlaps(one, budget)))
            }
            _ => false,
        }
    }
}

/// Reads a string, or a list of at least one string.
pub(super) fn strings<'v>(value: &'v Value<'_>) -> Result<Vec<&'v str>, Unclear> {
    match value {
        Value::String(text) => Ok(vec![text]),
        Value::Array(items) if !items.is_empty() => items.iter().map(|item| item.text().ok_or(Unclear)).collect(),
        _ => Err(Unclear),
    }
}
