//! Replacements that are a new revision. AWS never changes such an object: each edit registers the next one under the same name, and
//! the old one holds no data.

use plangate_plan::actions::Actions;
use plangate_plan::document::Row;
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

/// Whether a change of a projection is a new revision.
#[must_use]
pub fn is_revision(resource: &ResourceChange<'_, Value<'_>>) -> bool {
    if !can_be_revision(&resource.kind, &resource.actions) {
        return false;
    }
    let [before, after] = sides::of_projection(resource);
    continues_series(&resource.kind, &before, &after)
}

/// The same for an entry of a plan document. A hidden name counts as another one, as it does in a projection.
pub(super) fn is_planned_revision(row: &Row<'_>) -> bool {
    if !can_be_revision(&row.kind, &row.actions) {
        return false;
    }
    let change = row.change();
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return false };
    let before = Masks { sensitive: change.before_sensitive, unknown: &Mask::Clear, withheld: &[] }.applied(before, "");
    let after =
        Masks { sensitive: change.after_sensitive, unknown: change.after_unknown, withheld: &[] }.applied(after, "");
    continues_series(&row.kind, &before, &after)
}

/// Whether type and actions are those of a revision.
pub(super) fn can_be_revision(kind: &str, actions: &Actions) -> bool {
    let is_replaced = matches!(actions, Actions::DeleteThenCreate | Actions::CreateThenDelete);
    is_replaced && TYPES.iter().any(|(listed, _)| *listed == kind)
}

/// Whether both sides belong to one series. With another `family` or `region`, a task definition is an ordinary replacement.
pub(super) fn continues_series(kind: &str, before: &Value<'_>, after: &Value<'_>) -> bool {
    let Some((_, series)) = TYPES.iter().find(|(listed, _)| *listed == kind) else { return false };
    let stays = |name: &str| before.get(name) == after.get(name) && !has_unseen(after.get(name));
    !after.get(series).is_empty() && stays(series) && stays("region")
}
