//! The state's identity (`R12`), read straight from its object, and its lock object.

use std::io::{Cursor, Read};

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_plan::state::State;
use plangate_records::config::workspace::StateLocation;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::order::WorkOrder;
use plangate_records::protocol::receipt::OrphanedLock;
use plangate_records::state::StateIdentity;
use serde::Deserialize;

use crate::cloud::{Cloud, Fetched, Place};
use crate::error::{Result, RunnerError};

/// Reads the identity of the state that stands at `state` now.
///
/// # Errors
/// It is larger than `limit` bytes, is no state, or cannot be read; not being allowed to is not "there is none".
pub(crate) fn identity(cloud: &dyn Cloud, state: &StateLocation, limit: u64) -> Result<StateIdentity> {
    read(cloud, state, limit).map(|(identity, _)| identity)
}

/// Reads the state that stands at `state` now, with its identity. There are no bytes if there is no state.
///
/// # Errors
/// As [`identity`].
pub(crate) fn read(cloud: &dyn Cloud, state: &StateLocation, limit: u64) -> Result<(StateIdentity, Vec<u8>)> {
    let place = Place { bucket: &state.bucket, key: &state.key };
    identify(place, cloud.fetch(place, limit)?)
}

/// Reads the state that `order` is planned against, with its identity.
///
/// # Errors
/// As [`identity`].
pub(crate) fn read_planned(cloud: &dyn Cloud, order: &WorkOrder, limit: u64) -> Result<(StateIdentity, Vec<u8>)> {
    let Some(beside) = &order.beside else { return read(cloud, &order.state, limit) };
    let place = Place { bucket: &beside.bucket, key: &beside.key };
    let mut found = fetch_foreign(cloud, place, limit)?;

    // Only an apply needs a versioned bucket. This is S3's own id for an object without versions.
    if let Some(found) = &mut found {
        found.version_id.get_or_insert_with(|| "null".to_owned());
    }
    identify(place, found).map_err(|error| error.because(FailureReason::InitFailed))
}

/// Fetches a state that another tool applies.
///
/// # Errors
/// `init-failed`.
pub(crate) fn fetch_foreign(cloud: &dyn Cloud, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
    cloud.fetch(place, limit).map_err(|error| {
        let cause = error.for_receipt().detail;
        let detail = format!("the plan role cannot read a state ({cause}); see docs/guides/migrating.md#permissions");
        RunnerError::failed(FailureReason::InitFailed, detail)
    })
}

fn identify(place: Place<'_>, found: Option<Fetched>) -> Result<(StateIdentity, Vec<u8>)> {
    let Some(found) = found else { return Ok((StateIdentity::None, Vec::new())) };
    let parsed = State::parse(&found.bytes);
    let (lineage, serial) = parsed.identity().ok_or_else(|| {
        RunnerError::gate(format!("`{place}` is not a valid state file: it has no lineage and serial"))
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

/// What an engine writes into its lock object.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct LockInfo {
    #[serde(rename = "ID")]
    id: String,
    #[serde(default)]
    operation: String,
    #[serde(default)]
    created: String,
    #[serde(default)]
    who: String,
}

/// The bytes of the lock object beside the state, if there is one.
///
/// # Errors
/// The object cannot be read.
pub(crate) fn lock_object(cloud: &dyn Cloud, state: &StateLocation) -> Result<Option<Vec<u8>>> {
    let key = state.lock_key();
    Ok(cloud.fetch(Place { bucket: &state.bucket, key: &key }, 64 * 1024)?.map(|found| found.bytes))
}

/// The lock on the state, if there is one, with its owner.
///
/// # Errors
/// The object cannot be read. An object that is no lock is reported as one without an id.
pub(crate) fn standing_lock(cloud: &dyn Cloud, state: &StateLocation) -> Result<Option<OrphanedLock>> {
    Ok(lock_object(cloud, state)?.as_deref().map(lock_of))
}

/// Whether a process on this machine has taken the lock, at `since` or later. Engines write `user@machine`, and times in UTC.
pub(crate) fn is_taken_on(object: &[u8], machine: &str, since: Timestamp) -> bool {
    let Ok(info) = serde_json::from_slice::<LockInfo>(object) else { return false };
    let second = info.created.split(['.', 'Z']).next().unwrap_or_default();
    let is_new = format!("{second}Z").parse::<Timestamp>().is_ok_and(|created| created >= since);
    is_new && info.who.rsplit_once('@').is_some_and(|(_, holder)| holder == machine)
}

/// The lock in the bytes of a lock object.
pub(crate) fn lock_of(object: &[u8]) -> OrphanedLock {
    let info = serde_json::from_slice::<LockInfo>(object).unwrap_or_else(|_| LockInfo {
        id: String::new(),
        operation: String::new(),
        created: String::new(),
        who: String::new(),
    });
    let short = |text: String| text.chars().filter(|c| !c.is_control()).take(128).collect::<String>();
    let lock = OrphanedLock { id: short(info.id), operation: short(info.operation), created: short(info.created) };
    lock.owned_by(&short(info.who))
}

#[cfg(test)]
mod tests;
