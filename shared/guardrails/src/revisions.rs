//! Replacements that are a new revision. AWS never changes such an object: each edit registers the next one under the same name, and
//! the old one holds no data.

use std::collections::BTreeMap;

use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Referred, Row};
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;
use plangate_projection::ResourceChange;

use crate::sides::{self, Masks, has_unseen};

/// The types, each with the attribute that names its series of revisions. They are part of the digest of the rule set.
pub(super) const TYPES: [(&str, &str); 5] = [
    ("aws_api_gateway_deployment", "rest_api_id"),
    ("aws_apigatewayv2_deployment", "api_id"),
    ("aws_batch_job_definition", "name"),
    ("aws_ecs_task_definition", "family"),
    ("aws_lambda_layer_version", "layer_name"),
];

/// What a release replaces by design, with the attribute that names what it belongs to. The last two exist only in the state.
pub(super) const RELEASE_TYPES: [(&str, &str); 6] = [
    ("aws_ecr_lifecycle_policy", "repository"),
    ("aws_lambda_function_event_invoke_config", "function_name"),
    ("aws_lambda_permission", "function_name"),
    ("aws_lambda_provisioned_concurrency_config", "function_name"),
    ("null_resource", ""),
    ("terraform_data", ""),
];

type Types = [(&'static str, &'static str)];

/// Whether a change of a projection is a new revision.
#[must_use]
pub fn is_revision(resource: &ResourceChange<'_, Value<'_>>) -> bool {
    is_shown_in(&TYPES, resource)
}

/// Whether people read a change as a new revision. Unlike [`is_revision`], this exempts nothing from `protect`.
#[must_use]
pub fn reads_as_revision(resource: &ResourceChange<'_, Value<'_>>) -> bool {
    let entry = plangate_catalog::find(&resource.kind);
    let series = entry.and_then(|entry| Some((entry.kind, entry.deletion.revision_of.as_deref()?)));
    let continues = |series: &str| {
        // A redacted value has the same placeholder on both sides only if the real values are equal.
        let [before, after] = sides::of_projection(resource);
        let stays = |name: &str| before.get(name) == after.get(name) && *after.get(name) != sides::UNKNOWN;
        !after.get(series).is_empty() && stays(series) && stays("region")
    };
    is_revision(resource)
        || series_attribute(series.as_slice(), &resource.kind, &resource.actions).is_some_and(continues)
}

/// Whether a change of a projection is a replacement that `allow_release_replacements` covers.
#[must_use]
pub fn is_release_replacement(resource: &ResourceChange<'_, Value<'_>>) -> bool {
    is_shown_in(&RELEASE_TYPES, resource)
}

pub(super) fn is_planned_revision(row: &Row<'_>) -> bool {
    is_planned_in(&TYPES, row)
}

pub(super) fn is_planned_release_replacement(row: &Row<'_>) -> bool {
    is_planned_in(&RELEASE_TYPES, row)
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
        let function = functions.get(next.address.as_str()).filter(|_| next.attribute == "version")?.change().before?;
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

fn is_shown_in(types: &Types, resource: &ResourceChange<'_, Value<'_>>) -> bool {
    series_attribute(types, &resource.kind, &resource.actions).is_some_and(|series| {
        let [before, after] = sides::of_projection(resource);
        continues_series(series, &before, &after)
    })
}

/// A hidden name counts as another one, as it does in a projection.
fn is_planned_in(types: &Types, row: &Row<'_>) -> bool {
    let Some(series) = series_attribute(types, &row.kind, &row.actions) else { return false };
    let change = row.change();
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return false };
    let before = Masks { sensitive: change.before_sensitive, unknown: &Mask::Clear, withheld: &[] }.applied(before, "");
    let after =
        Masks { sensitive: change.after_sensitive, unknown: change.after_unknown, withheld: &[] }.applied(after, "");
    continues_series(series, &before, &after)
}

fn series_attribute(types: &Types, kind: &str, actions: &Actions) -> Option<&'static str> {
    let is_replaced = matches!(actions, Actions::DeleteThenCreate | Actions::CreateThenDelete);
    types.iter().find(|(listed, _)| is_replaced && *listed == kind).map(|(_, series)| *series)
}

/// Whether both sides belong to one series. With another `family` or `region`, a task definition is an ordinary replacement.
fn continues_series(series: &str, before: &Value<'_>, after: &Value<'_>) -> bool {
    let stays = |name: &str| before.get(name) == after.get(name) && !has_unseen(after.get(name));
    series.is_empty() || !after.get(series).is_empty() && stays(series) && stays("region")
}
