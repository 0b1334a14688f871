//! The locks of a state: the lock file beside it, and the item in a team's DynamoDB table. An engine writes the same JSON to both.

use plangate_base::time::Timestamp;
use plangate_records::protocol::order::WorkOrder;
use plangate_records::protocol::receipt::OrphanedLock;
use plangate_records::settings::backend::KeptBackend;
use serde::Deserialize;

use crate::cloud::{Cloud, LockItem, Place};
use crate::error::Result;

const MAX_LOCK_BYTES: u64 = 64 * 1024;

/// What an engine writes into its lock.
#[derive(Debug, Default, Deserialize)]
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

/// A lock that somebody holds.
#[derive(Debug)]
pub(crate) struct HeldLock {
    pub(crate) bytes: Vec<u8>,
    /// `None` for the lock file.
    table: Option<String>,
}

impl HeldLock {
    /// Its id and its owner. What is no lock of an engine has no id.
    pub(crate) fn describe(&self) -> OrphanedLock {
        let info = serde_json::from_slice::<LockInfo>(&self.bytes).unwrap_or_default();
        let short = |text: String| text.chars().filter(|c| !c.is_control()).take(128).collect::<String>();
        let lock = OrphanedLock { id: short(info.id), operation: short(info.operation), created: short(info.created) };
        lock.owned_by(&short(info.who))
    }

    /// Removes exactly this lock. Returns false if it was released or replaced meanwhile.
    pub(crate) fn remove(&self, cloud: &dyn Cloud, order: &WorkOrder) -> Result<bool> {
        let state = &order.state;
        match &self.table {
            Some(table) => {
                let item = LockItem { table, region: &state.region, id: &state.lock_item() };
                cloud.delete_same_lock_item(item, &String::from_utf8_lossy(&self.bytes))
            }
            None => cloud.delete_same(Place { bucket: &state.bucket, key: &state.lock_key() }, &self.bytes),
        }
    }
}

/// Reads those of the order's locks that are held.
pub(crate) fn held(cloud: &dyn Cloud, order: &WorkOrder) -> Result<Vec<HeldLock>> {
    let state = &order.state;
    let mut locks = Vec::new();
    if order.backend.as_ref().is_none_or(KeptBackend::takes_lock_file) {
        let found = cloud.fetch(Place { bucket: &state.bucket, key: &state.lock_key() }, MAX_LOCK_BYTES)?;
        locks.extend(found.map(|found| HeldLock { bytes: found.bytes, table: None }));
    }
    if let Some(table) = order.backend.as_ref().and_then(|backend| backend.dynamodb_table.as_ref()) {
        let found = cloud.lock_item(LockItem { table, region: &state.region, id: &state.lock_item() })?;
        locks.extend(found.map(|info| HeldLock { bytes: info.into_bytes(), table: Some(table.clone()) }));
    }
    Ok(locks)
}

/// Whether a process on this machine has taken the lock, at `since` or later. Engines write `user@machine`, and times in UTC.
pub(crate) fn is_taken_on(lock: &[u8], machine: &str, since: Timestamp) -> bool {
    let Ok(info) = serde_json::from_slice::<LockInfo>(lock) else { return false };
    let second = info.created.split(['.', 'Z']).next().unwrap_or_default();
    let is_new = format!("{second}Z").parse::<Timestamp>().is_ok_and(|created| created >= since);
    is_new && info.who.rsplit_once('@').is_some_and(|(_, holder)| holder == machine)
}
