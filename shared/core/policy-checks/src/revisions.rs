//! Replacements that are a new revision. AWS never changes such an object: each edit registers the next one under the same name, and
//! the old one holds no data.

use std::collections::BTreeMap;

use plangate_catalog::deletion::Routine;
use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Referred, Row};
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;
use plangate_redacted_plan::ResourceChange;

use crate::sides::{self, Masks};

/// Whether a change of a projection is a new revision.
pub fn is_revision(resource: &ResourceChange<'_, Value<'_>>) -> bool {
    is_shown_in(Routine::Revision, resource)
}

/// Whether people read a change as a new revision. Unlike [`is_revision`], this exempts nothing from `protect`.
pub fn reads_as_revision(resource: &ResourceChange<'_, Value<'_>>) -> bool {
    let series = plangate_catalog::find(&resource.kind).and_then(|entry| entry.deletion.revision_of.as_deref());
    let continues = |series: &str| {
        // A redacted value has the same placeholder on both sides only if the real values are equal.
        let [before, after] = sides::of_projection(resource);
        let stays = |name: &str| before.get(name) == after.get(name) && *after.get(name) != Value::Unknown;
        !after.get(series).is_empty() && stays(series) && stays("region")
    };
    is_revision(resource) || (is_plain_replacement(&resource.actions) && series.is_some_and(continues))
}

/// Whether a change of a projection is a replacement that `allow_release_replacements` covers.
pub fn is_release_replacement(resource: &ResourceChange<'_, Value<'_>>) -> bool {
    is_shown_in(Routine::Release, resource)
}

pub(super) fn is_planned_revision(row: &Row<'_>) -> bool {
    is_planned_in(Routine::Revision, row)
}

pub(super) fn is_planned_release_replacement(row: &Row<'_>) -> bool {
    is_planned_in(Routine::Release, row)
}

/// Finds the replacements whose `qualifier` was the last version of a function, and is proven to be its next. Returns the old qualifiers.
pub(super) fn moved_to_next_version<'m, 'd>(document: &'m PlanDocument<'d>) -> Vec<(&'m Row<'d>, String)> {
    let rows = &document.planned().rows;
    let updated = rows.iter().filter(|row| row.kind == "aws_lambda_function" && row.actions == Actions::Update);
    let functions = BTreeMap::from_iter(updated.map(|row| (row.address.as_ref(), row)));

    let old_qualifier = |row: &Row<'_>| {
        let Referred::One(next) = document.sole_references()?.0.get(row.address.as_ref())?.get("qualifier")? else {
            return None;
        };
        if next.attribute != "version" {
            return None;
        }
        let function = functions.get(next.address.as_str())?.change().before?;
        let before = row.change().before?;
        let is_own =
            ["function_name", "arn"].iter().any(|name| function.get(name).text() == before.get("function_name").text());
        before
            .get("qualifier")
            .text()
            .filter(|old| is_own && function.get("version").text() == Some(old))
            .map(str::to_owned)
    };
    rows.iter()
        .filter(|row| is_planned_release_replacement(row))
        .filter_map(|row| Some((row, old_qualifier(row)?)))
        .collect()
}

fn is_shown_in(routine: Routine, resource: &ResourceChange<'_, Value<'_>>) -> bool {
    series_attribute(routine, &resource.kind, &resource.actions).is_some_and(|series| {
        let [before, after] = sides::of_projection(resource);
        continues_series(series, &before, &after)
    })
}

/// A hidden name counts as another one, as it does in a projection.
fn is_planned_in(routine: Routine, row: &Row<'_>) -> bool {
    let Some(series) = series_attribute(routine, &row.kind, &row.actions) else { return false };
    let change = row.change();
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return false };
    let before = Masks { sensitive: change.before_sensitive, unknown: &Mask::Clear, withheld: &[] }.applied(before, "");
    let after =
        Masks { sensitive: change.after_sensitive, unknown: change.after_unknown, withheld: &[] }.applied(after, "");
    continues_series(series, &before, &after)
}

fn series_attribute(routine: Routine, kind: &str, actions: &Actions) -> Option<&'static str> {
    if !is_plain_replacement(actions) {
        return None;
    }
    let replacement = plangate_catalog::find(kind)?.routine_replacement.as_ref()?;
    (replacement.of == routine).then_some(&replacement.keeps)
}

const fn is_plain_replacement(actions: &Actions) -> bool {
    matches!(actions, Actions::DeleteThenCreate | Actions::CreateThenDelete)
}

/// Whether both sides belong to one series. With another `family` or `region`, a task definition is an ordinary replacement.
fn continues_series(series: &str, before: &Value<'_>, after: &Value<'_>) -> bool {
    let stays = |name: &str| before.get(name) == after.get(name) && !after.get(name).has_unseen();
    series.is_empty() || !after.get(series).is_empty() && stays(series) && stays("region")
}
