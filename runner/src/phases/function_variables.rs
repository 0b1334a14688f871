//! Fails a plan that has not seen the variables of a Lambda function.
//!
//! Lambda answers a caller who may not decrypt them with status 200 and an error in their place. The AWS provider drops the error, and
//! keeps an `environment` block without variables. The apply would then replace the real ones, also those under `ignore_changes`.

use std::collections::BTreeSet;

use plangate_base::display::list_some;
use plangate_base::outside_call::Denial;
use plangate_bundle::FlowGraph;
use plangate_plan::address::block_of_address;
use plangate_plan::provider_target::account_of;
use plangate_records::failure::FailureReason;
use plangate_secrets::ModuleFiles;
use serde_json::Value;

use crate::cloud::FunctionVariables;
use crate::credentials::session_in;
use crate::error::{MAX_DENIALS, Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::phases::plan_document::{self, ResourceChanges};
use crate::phases::plan_failure::PERMISSIONS;

const TYPE: &str = "aws_lambda_function";
const ATTRIBUTE: &str = "environment";
const ACTION: &str = "kms:Decrypt";
const MAX_NAMED_FUNCTIONS: usize = 2;

pub(super) fn check(context: &PhaseContext<'_>, modules: &[ModuleFiles], document: &[u8]) -> Result<()> {
    let objects = plan_document::refreshed_objects(document)?;
    let functions = objects.iter().filter(|object| object.kind == TYPE).map(|object| (object, object.values()));
    let mut suspects = Vec::from_iter(functions.filter(|(_, values)| has_empty_block(values)));
    if suspects.is_empty() {
        return Ok(());
    }

    // Nothing is made of the variables of a function that goes, or that a data source only looks up. Its key may be gone.
    let changes: ResourceChanges = plan_document::read(document)?;
    let leaving = changes.resource_changes.iter().filter(|one| one.plans("delete") || one.plans("forget"));
    let leaving = BTreeSet::from_iter(leaving.filter(|one| !one.plans("create")).map(|one| one.address.as_str()));
    let kept = changes.resource_changes.iter().filter(|one| !one.plans("delete") && !one.plans("forget"));
    // A deposed object has the address of the one in use.
    let kept = BTreeSet::from_iter(kept.map(|one| one.address.as_str()));
    let used = FlowGraph::from_files(modules).sources_read_for(TYPE, &[ATTRIBUTE]);
    suspects.retain(|(object, _)| match object.mode.as_str() {
        "data" => used.contains(&block_of_address(&object.address)),
        _ => kept.contains(object.address.as_str()) || !leaving.contains(object.address.as_str()),
    });

    let unread = suspects.iter().filter_map(|(object, values)| Some((&object.address, denial(context, values)?)));
    let (addresses, denials): (Vec<_>, Vec<_>) = unread.take(MAX_DENIALS).unzip();
    let Some(first) = denials.first() else { return Ok(()) };

    let blocks = BTreeSet::from_iter(addresses.iter().map(|address| format!("`{:.100}`", block_of_address(address))));
    let key = first.resource.as_ref().map_or_else(|| "its key".to_owned(), |arn| format!("`{arn}`"));
    let detail = format!(
        "Lambda cannot decrypt the variables of {} for the plan: allow `{ACTION}` on {key}, by a policy in `PlanPolicyArns` ({PERMISSIONS})",
        list_some(blocks.into_iter(), MAX_NAMED_FUNCTIONS)
    );
    Err(RunnerError::failed(FailureReason::PlanErrored, detail).with_denials(denials))
}

/// A function without variables has no block at all.
fn has_empty_block(function: &Value) -> bool {
    let Some([block]) = function.get(ATTRIBUTE).and_then(Value::as_array).map(Vec::as_slice) else { return false };
    block.get("variables").and_then(Value::as_object).is_none_or(serde_json::Map::is_empty)
}

/// Only Lambda's word that the function has no variables clears it. That is the same for the provider's role and for the runner's.
fn denial(context: &PhaseContext<'_>, function: &Value) -> Option<Denial> {
    let text = |name: &str| function.get(name)?.as_str().filter(|text| text.starts_with("arn:"));
    let told = match text("arn").map(|arn| ask(context, arn)) {
        Some(Ok(FunctionVariables::Absent)) => return None,
        Some(Ok(FunctionVariables::Undecrypted(told))) => told,
        Some(Ok(FunctionVariables::Readable) | Err(_)) | None => None,
    };
    let told = told.unwrap_or_else(|| Denial::new(ACTION));
    Some(Denial { resource: told.resource.or_else(|| text("kms_key_arn").map(str::to_owned)), ..told })
}

/// Asks as a role that the workspace has for plans in the function's account.
fn ask(context: &PhaseContext<'_>, arn: &str) -> Result<FunctionVariables> {
    let session = session_in(context, account_of(arn).unwrap_or_default())?;
    context.cloud.function_variables(arn, session.as_ref())
}
