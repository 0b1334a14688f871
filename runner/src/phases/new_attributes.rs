//! The attributes that the stored state lacks. A plan hands them to its apply in the plan file, so that both make the same projection.

use plangate_plan::document::{NewAttributes, PlanDocument};
use plangate_plan::drift::StoredAttributes;

use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::plan_file;

/// Their name in a plan file.
const MEMBER: &str = "plangate/new-attributes.json";

/// Those of a plan. The control plane reports a document that cannot be read.
pub(crate) fn of_plan(stored: &StoredAttributes, document: &[u8]) -> NewAttributes {
    PlanDocument::parse_untrusted(document).map(|document| stored.new_in(&document)).unwrap_or_default()
}

/// What the plan has found.
pub(crate) fn of_plan_file(plan: &[u8], context: &PhaseContext<'_>) -> Result<NewAttributes> {
    let member = plan_file::member(plan, MEMBER, context.config.limits.document_bytes).map_err(damaged)?;
    member.map_or(Ok(NewAttributes::default()), |bytes| serde_json::from_slice(&bytes).map_err(damaged))
}

/// The plan file with these attributes.
pub(crate) fn added_to(plan: Vec<u8>, new: &NewAttributes) -> Result<Vec<u8>> {
    if *new == NewAttributes::default() {
        return Ok(plan);
    }
    plan_file::with_member(plan, MEMBER, &serde_json::to_vec(new).map_err(damaged)?).map_err(damaged)
}

fn damaged<E>(_: E) -> RunnerError {
    RunnerError::gate(format!("cannot read or write `{MEMBER}` inside the plan file"))
}
