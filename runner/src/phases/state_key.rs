//! Refuses an apply that would encrypt the state under another key, which its other users may be unable to use.

use plangate_base::types::Kind;
use plangate_records::settings::backend::key_change;

use crate::cloud::Place;
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::phases::publish;

/// Checks that an apply would leave the state under its present key. `sealed_object` is encrypted under the workspace's key.
pub(super) fn check(context: &mut PhaseContext<'_>, sealed_object: Place<'_>) -> Result<()> {
    let order = context.order;
    let limits = &context.config.limits;
    // The workspace's own bucket accepts no other key.
    if order.kind != Kind::Applicable || order.state.bucket == order.sealed.bucket {
        return Ok(());
    }

    if order.backend.is_some() {
        return check_backend(context);
    }

    let place = Place { bucket: &order.state.bucket, key: &order.state.key };
    let Some(present_key) = context.cloud.fetch(place, limits.document_bytes)?.map(|state| state.kms_key) else {
        return Ok(());
    };
    // The order can name the key by its alias, and S3 reports its ARN.
    let own_key = match order.sealed.key_arn.contains(":alias/") {
        true => context.cloud.fetch(sealed_object, limits.artifact_bytes)?.and_then(|object| object.kms_key),
        false => Some(order.sealed.key_arn.clone()),
    };
    if present_key == own_key {
        return Ok(());
    }

    let problem = format!(
        "an apply would re-encrypt the state `{place}` under the workspace's KMS key, which would lock out \
         everyone else who uses that state"
    );
    if publish::head(context).is_some() {
        context.log.text(&format!("plangate: warning: {problem}"));
        return Ok(());
    }
    let remedy = "To apply to that state with its own key, set `backend` instead of `state` on the workspace \
        (docs/guides/keeping-state.md)";
    Err(RunnerError::refused(format!("{problem}. {remedy}")))
}

/// Checks that the state in the team's own backend has the key that an apply would write it with.
pub(super) fn check_backend(context: &PhaseContext<'_>) -> Result<()> {
    let Some(backend) = &context.order.backend else { return Ok(()) };
    let place = Place { bucket: &backend.bucket, key: &backend.key };
    let Some(state) = context.cloud.fetch(place, context.config.limits.document_bytes)? else { return Ok(()) };
    if state.kms_key == backend.kms_key_id {
        return Ok(());
    }

    Err(RunnerError::refused(format!(
        "{}. To update the workspace, run `plangate repo init DIRECTORY` and `plangate-install`",
        key_change(state.kms_key.as_deref(), backend.kms_key_id.as_deref())
    )))
}
