//! Finds changes that the provider or AWS refuses only during the apply. `failures.txt` explains its table.

use std::collections::HashMap;
use std::sync::LazyLock;

use plangate_findings::{Finding, Reason};
use plangate_plan::actions::Actions;
use plangate_plan::document::Row;
use plangate_plan::value::Value;
use plangate_projection::{Excerpt, Excerpts};

use crate::objects::conditions::{Conditions, lines};
use crate::sides;
use crate::sides::is_unseen;

pub(super) const TABLE: &str = include_str!("failures.txt");

static RULES: LazyLock<HashMap<&str, Vec<Rule>>> = LazyLock::new(|| parse().unwrap_or_default());

/// Why a deletion fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Obstacle {
    Protection,
    SnapshotName,
    Contents,
    /// The deletion succeeds, but its replacement cannot get the same `name`.
    ReservedName,
}

/// The limit of a policy's size.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Limit {
    pub(super) most: usize,
    /// `characters` or `bytes`.
    pub(super) unit: &'static str,
    /// Whether AWS raises it on request.
    pub(super) is_quota: bool,
}

#[derive(Clone)]
enum Rule {
    Deletion(Obstacle, Conditions),
    Size(Limit, &'static str),
}

/// Why a change fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    Deletion(Obstacle),
    Size { limit: Limit, size: usize },
}

/// A cause, and the attribute to change.
pub(super) struct Failure {
    pub(super) cause: Cause,
    pub(super) attribute: &'static str,
}

fn parse() -> Option<HashMap<&'static str, Vec<Rule>>> {
    let mut rules: HashMap<_, Vec<_>> = HashMap::new();
    for line in lines(TABLE) {
        let [cause, types, last] = line[..] else { return None };
        let rule = match Vec::from_iter(cause.split(' '))[..] {
            ["protected"] => Rule::Deletion(Obstacle::Protection, Conditions::parse(last)?),
            ["snapshot"] => Rule::Deletion(Obstacle::SnapshotName, Conditions::parse(last)?),
            ["contents"] => Rule::Deletion(Obstacle::Contents, Conditions::parse(last)?),
            ["reserved"] => Rule::Deletion(Obstacle::ReservedName, Conditions::parse(last)?),
            [word @ ("size" | "quota"), most, unit @ ("characters" | "bytes")] => {
                Rule::Size(Limit { most: most.parse().ok()?, unit, is_quota: word == "quota" }, last)
            }
            _ => return None,
        };
        types.split(' ').for_each(|kind| rules.entry(kind).or_default().push(rule.clone()));
    }
    Some(rules)
}

/// The findings about one row.
pub(super) fn findings<'d>(row: &Row<'d>, excerpts: &Excerpts<'_, 'd>) -> Vec<Finding> {
    let rules = || rules_for(&row.kind, &row.actions);
    if rules().next().is_none() {
        return Vec::new();
    }
    let excerpt = excerpts.row(row, |attribute| rules().any(|rule| rule.reads(attribute)));
    let finding = |failure: Failure| Finding::about(Reason::ApplyMayFail, row.object()).attribute(failure.attribute);
    of(&excerpt).into_iter().map(finding).collect()
}

/// The failures of a resource of a projection.
pub(super) fn of(resource: &Excerpt<'_>) -> Vec<Failure> {
    let rules = || rules_for(&resource.kind, &resource.actions);
    if rules().next().is_none() {
        return Vec::new();
    }
    let [before, after] = sides::of_projection(resource);
    let keeps_name = resource.actions == Actions::DeleteThenCreate
        && ["name", "region"].iter().all(|name| before.get(name) == after.get(name) && !is_unseen(after.get(name)));
    let failure = |rule: &Rule| match rule {
        Rule::Deletion(Obstacle::ReservedName, _) if !keeps_name => None,
        Rule::Deletion(obstacle, conditions) if conditions.hold(&before) == Some(true) => {
            Some(Failure { cause: Cause::Deletion(*obstacle), attribute: conditions.attributes().next()? })
        }
        Rule::Size(limit, attribute) if resource.actions.creates() || before.get(attribute) != after.get(attribute) => {
            let size = size(after.get(attribute), *limit)?;
            if size > limit.most {
                Some(Failure { cause: Cause::Size { limit: *limit, size }, attribute })
            } else {
                None
            }
        }
        Rule::Deletion(..) | Rule::Size(..) => None,
    };
    rules().filter_map(failure).collect()
}

fn rules_for<'a>(kind: &str, actions: &'a Actions) -> impl Iterator<Item = &'static Rule> + use<'a> {
    RULES.get(kind).into_iter().flatten().filter(move |rule| match rule {
        Rule::Deletion(..) => actions.destroys(),
        Rule::Size(..) => actions.creates() || *actions == Actions::Update,
    })
}

impl Rule {
    fn reads(&self, name: &str) -> bool {
        match self {
            Self::Deletion(Obstacle::ReservedName, _) if matches!(name, "name" | "region") => true,
            Self::Deletion(_, conditions) => conditions.attributes().any(|attribute| attribute == name),
            Self::Size(_, attribute) => *attribute == name,
        }
    }
}

/// The size of a visible policy as AWS counts it. `None` if it cannot exceed the limit.
fn size(policy: &Value<'_>, limit: Limit) -> Option<usize> {
    let text = policy.text().filter(|text| !is_unseen(policy) && text.len() > limit.most)?;
    let compact = Value::of_document(text)?.to_json();
    Some(if limit.unit == "bytes" { compact.len() } else { compact.chars().filter(|one| !one.is_whitespace()).count() })
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_table_can_be_read() {
        assert!(super::parse().is_some_and(|rules| rules.contains_key("aws_s3_bucket")));
    }
}
