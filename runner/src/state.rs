//! The state's identity (`R12`), read straight from its object.

pub(crate) mod locks;

use std::io::{Cursor, Read};

use plangate_base::digest::Digest;
use plangate_plan::state::State;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::order::WorkOrder;
use plangate_records::state::StateIdentity;

use crate::cloud::{Cloud, Fetched, Place};
use crate::error::{Result, RunnerError};

/// S3's own id for an object without versions.
pub(crate) const NO_VERSION: &str = "null";

/// Reads the present identity of the state that `order` is planned against.
///
/// # Errors
/// It is larger than `limit` bytes, is no state, or cannot be read; not being allowed to is not "there is none".
pub(crate) fn identity(cloud: &dyn Cloud, order: &WorkOrder, limit: u64) -> Result<StateIdentity> {
    read(cloud, order, limit).map(|(identity, _)| identity)
}

/// Reads that state, with its identity. There are no bytes if there is no state.
pub(crate) fn read(cloud: &dyn Cloud, order: &WorkOrder, limit: u64) -> Result<(StateIdentity, Vec<u8>)> {
    let state = order.planned_state();
    let place = Place { bucket: &state.bucket, key: &state.key };
    if order.beside.is_none() && order.backend.is_none() {
        return identify(place, cloud.fetch(place, limit)?);
    }

    // A team's bucket need not have versions. Lineage, serial and digest still tell its states apart.
    let mut found = fetch_foreign(cloud, place, limit)?;
    if let Some(found) = &mut found {
        found.version_id.get_or_insert_with(|| NO_VERSION.to_owned());
    }
    identify(place, found).map_err(|error| error.because(FailureReason::InitFailed))
}

/// Fetches a state in a team's own bucket.
///
/// # Errors
/// `init-failed`.
pub(crate) fn fetch_foreign(cloud: &dyn Cloud, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
    cloud.fetch(place, limit).map_err(|error| {
        let cause = error.for_receipt().detail;
        let detail = format!(
            "the workspace's role cannot read a state ({cause}); see docs/guides/side-by-side.md#what-plans-can-access"
        );
        RunnerError::failed(FailureReason::InitFailed, detail).with_denials(error.denials())
    })
}

pub(crate) fn identify(place: Place<'_>, found: Option<Fetched>) -> Result<(StateIdentity, Vec<u8>)> {
    let Some(found) = found else { return Ok((StateIdentity::None, Vec::new())) };
    let parsed = State::parse(&found.bytes);
    let (lineage, serial) = parsed.identity().ok_or_else(|| {
        RunnerError::gate(format!("`{place}` is not a valid state file: it has no lineage and serial"))
            .caused_by(Some(FailureCause::StateInvalid))
    })?;
    let version_id = found
        .version_id
        .ok_or_else(|| RunnerError::gate(format!("the S3 bucket of `{place}` does not have versioning enabled, which plangate requires: enable versioning on that bucket")))?;
    let digest = Digest::of(&found.bytes);
    Ok((StateIdentity::Present { lineage: lineage.to_owned(), serial, version_id, digest }, found.bytes))
}

/// The state in a plan file: the one that the plan was made from, refreshed, with the results of data sources.
///
/// # Errors
/// `plan-errored` for a file that is no plan file.
pub(crate) fn of_plan_file(artifact: &[u8], limit: u64) -> Result<Vec<u8>> {
    let unreadable = |detail: &str| {
        RunnerError::failed(FailureReason::PlanErrored, format!("the plan file cannot be read: {detail}"))
    };
    let mut archive = zip::ZipArchive::new(Cursor::new(artifact))
        .map_err(|_| unreadable("it is not a zip file; encrypted plans are not supported"))?;
    let member = archive.by_name("tfstate").map_err(|_| unreadable("it has no `tfstate`"))?;
    let mut bytes = Vec::new();
    let read = member.take(limit.saturating_add(1)).read_to_end(&mut bytes);
    if read.is_err() || bytes.len() as u64 > limit {
        return Err(unreadable("its `tfstate` is damaged or too large"));
    }
    Ok(bytes)
}

/// Checks that the plan in `artifact` was made against `state`, by what the engine wrote into the plan file.
///
/// # Errors
/// `state-moved-during-plan` if not, `plan-errored` for a file that is no plan file.
pub(crate) fn check_artifact(artifact: &[u8], state: &StateIdentity, limit: u64) -> Result<()> {
    let bytes = of_plan_file(artifact, limit)?;
    let parsed = State::parse(&bytes);
    let planned @ (_, serial) = parsed.identity().ok_or_else(|| {
        RunnerError::failed(FailureReason::PlanErrored, "the plan file cannot be read: its `tfstate` is not a state")
    })?;
    let same = match state {
        StateIdentity::None => planned == ("", 0),
        StateIdentity::Present { lineage, serial, .. } => planned == (lineage.as_str(), *serial),
    };
    if same {
        return Ok(());
    }
    let detail = format!(
        "the state changed during the plan: the plan was made from state serial {serial}, and the state in the bucket is: {state}"
    );
    Err(RunnerError::failed(FailureReason::StateMovedDuringPlan, detail))
}

#[cfg(test)]
mod tests;
