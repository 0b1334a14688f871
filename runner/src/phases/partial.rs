//! The addresses of a partial plan. OpenTofu's plan document does not reveal them, so they are in the plan file, which signed approvals cover.
//! Otherwise a compromised control plane could have people sign what looks like a full plan. An address that matches
//! nothing is not an error, because the old address of a moved resource is in neither the plan nor the state.
//! OpenTofu's partial apply can change an output that its plan does not list, and Terraform's leaves it outdated, so a
//! partial apply publishes no changed outputs.

use plangate_base::types::PlanOptions;
use plangate_records::failure::FailureReason;

use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::plan_file;

/// Their name in a plan file.
const MEMBER: &str = "plangate/partial.json";

/// The plan file with the options, if they make it partial.
pub(crate) fn added_to(plan: Vec<u8>, options: &PlanOptions) -> Result<Vec<u8>> {
    match content(options)? {
        Some(bytes) => plan_file::with_member(plan, MEMBER, &bytes).map_err(damaged),
        None => Ok(plan),
    }
}

/// Checks that the order of an apply has the addresses of its plan. The projection shows those of the order.
pub(crate) fn check_plan_file(plan: &[u8], context: &PhaseContext<'_>) -> Result<()> {
    let planned = plan_file::member(plan, MEMBER, context.config.limits.document_bytes).map_err(damaged)?;
    if planned == content(&context.order.options)? {
        return Ok(());
    }
    let detail = "the plan file was made with different `-target` or `-exclude` options than the approved plan shows";
    Err(RunnerError::failed(FailureReason::ProjectionMismatch, detail))
}

fn content(options: &PlanOptions) -> Result<Option<Vec<u8>>> {
    if options.is_partial() { serde_json::to_vec(options).map(Some).map_err(damaged) } else { Ok(None) }
}

fn damaged<E>(_: E) -> RunnerError {
    RunnerError::gate(format!("cannot read or write `{MEMBER}` inside the plan file"))
}
