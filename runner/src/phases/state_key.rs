//! Refuses to take over a state in place. An apply encrypts it under the workspace's key, which its owners cannot use.

use plangate_base::types::Kind;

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
    let remedy = "To only plan against that state, set `beside` (side-by-side mode) instead of `state` on the workspace. To \
        migrate it, see docs/guides/migrating.md";
    Err(RunnerError::refused(format!("{problem}. {remedy}")))
}
