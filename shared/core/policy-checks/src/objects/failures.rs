//! Finds changes that the provider or AWS refuses only during the apply.

use plangate_catalog::access::{PolicySize, SizeUnit};
use plangate_catalog::deletion::{DeletionFailure, Obstacle};
use plangate_findings::{Finding, FindingCode};
use plangate_plan::actions::Actions;
use plangate_plan::clauses::Subject as _;
use plangate_plan::document::Row;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Excerpt, Excerpts};

use crate::objects::remains::is_deletion_skipped;
use crate::sides;

/// Why a change fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    Deletion(Obstacle),
    Size { limit: &'static PolicySize, size: usize },
}

/// A cause, and the attribute to change.
pub(super) struct Failure {
    pub(super) cause: Cause,
    pub(super) attribute: &'static str,
}

/// What can make the planned actions of a resource fail.
struct Risks {
    deletion: &'static [DeletionFailure],
    skipped_by: Option<&'static str>,
    size: Option<&'static PolicySize>,
}

impl Risks {
    /// `None` if there are none.
    fn new(kind: &str, actions: &Actions) -> Option<Self> {
        let writes = actions.creates() || *actions == Actions::Update;
        let entry = (writes || actions.destroys()).then(|| plangate_catalog::find(kind))??;
        let deletion = if actions.destroys() { entry.deletion.fails.as_slice() } else { &[] };
        let size = if writes { entry.policy_size.as_ref() } else { None };
        (size.is_some() || !deletion.is_empty()).then_some(Self {
            deletion,
            skipped_by: entry.deletion.skipped_by.as_deref(),
            size,
        })
    }

    fn reads(&self, name: &str) -> bool {
        let decides = |failure: &DeletionFailure| {
            failure.because == Obstacle::ReservedName && matches!(name, "name" | "region")
                || failure.conditions.attributes().any(|attribute| attribute == name)
        };
        self.deletion.iter().any(decides)
            || self.skipped_by == Some(name)
            || self.size.is_some_and(|limit| limit.attribute == name)
    }
}

/// The findings about one row.
pub(super) fn findings<'d>(row: &Row<'d>, excerpts: &Excerpts<'_, 'd>) -> Vec<Finding> {
    let Some(risks) = Risks::new(&row.kind, &row.actions) else { return Vec::new() };
    let excerpt = excerpts.row(row, |attribute| risks.reads(attribute));
    let finding =
        |failure: Failure| Finding::about(FindingCode::ApplyMayFail, row.object()).attribute(failure.attribute);
    of(&excerpt).into_iter().map(finding).collect()
}

/// The failures of a resource of a projection.
pub(super) fn of(resource: &Excerpt<'_>) -> Vec<Failure> {
    let Some(risks) = Risks::new(&resource.kind, &resource.actions) else { return Vec::new() };
    let [before, after] = sides::of_projection(resource);

    let keeps_name = resource.actions == Actions::DeleteThenCreate
        && ["name", "region"].iter().all(|name| before.get(name) == after.get(name) && !after.get(name).is_unseen());
    let is_deleted = is_deletion_skipped(&resource.kind, &before) == Some(false);
    let applies = |one: &&DeletionFailure| {
        is_deleted
            && (keeps_name || one.because != Obstacle::ReservedName)
            && before.holds(&one.conditions) == Some(true)
    };
    let of_deletion = risks.deletion.iter().filter(applies).filter_map(|one| {
        Some(Failure { cause: Cause::Deletion(one.because), attribute: one.conditions.attributes().next()? })
    });

    let of_size = risks.size.and_then(|limit| {
        let attribute = limit.attribute.as_str();
        let is_written = resource.actions.creates() || before.get(attribute) != after.get(attribute);
        let size = size(after.get(attribute), limit).filter(|size| is_written && *size > limit.max)?;
        Some(Failure { cause: Cause::Size { limit, size }, attribute })
    });
    of_deletion.chain(of_size).collect()
}

/// The size of a visible policy as AWS counts it. `None` if it cannot exceed the limit.
fn size(policy: &Value<'_>, limit: &PolicySize) -> Option<usize> {
    let text = policy.text().filter(|text| text.len() > limit.max)?;
    let compact = Value::of_document(text)?.to_json();
    Some(match limit.unit {
        SizeUnit::Bytes => compact.len(),
        SizeUnit::Characters => compact.chars().filter(|one| !one.is_whitespace()).count(),
    })
}
