//! Converts the freezes of record formats before 9, which have only the words of their reason.

use plangate_records::run::freeze::FreezeCause;
use plangate_records::run::lock::Lock;

use crate::documents::workspaces;
use crate::error::Error;
use crate::ports::store::{MOST_KEYS, Store};
use crate::table::keys::lock_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, LockRow};

/// What releases 0.5 to 0.8 have stored.
pub(crate) const LEFT: &str =
    "`plangate repo leave` gives the state back to its own backend. Unfreezing would make two states live";
pub(crate) const DELETED: &str = "the workspace was deleted";

/// The cause of such a freeze. Release 0.5 has left by an ordinary request, so nothing tells that from a person's with its words.
pub(crate) fn cause_of(reason: &str, was_deleted: bool) -> FreezeCause {
    match reason {
        LEFT => FreezeCause::Left,
        DELETED if was_deleted => FreezeCause::Deleted,
        _ => FreezeCause::Requested,
    }
}

/// Gives up to `limit` freezes of workspaces their cause, and returns their number.
pub(crate) async fn convert(store: &dyn Store, limit: usize) -> Result<usize, Error> {
    let mut converted = 0;
    for ids in workspaces(store).await?.chunks(MOST_KEYS) {
        let items = store.get_all(&Vec::from_iter(ids.iter().map(lock_key))).await?;
        for (workspace, item) in ids.iter().zip(items) {
            if converted == limit {
                return Ok(converted);
            }
            // A damaged lock starts no run, and must not keep the whole installation down.
            let lock = item.and_then(|item| rows::read::<Lock>(&item).ok());
            if lock.and_then(|lock| lock.frozen).is_none_or(|frozen| frozen.cause.is_some()) {
                continue;
            }
            commit(store, workspace.as_str(), async || {
                let mut row = LockRow::load(store, workspace).await?;
                let Some(frozen) = row.lock.frozen.as_mut().filter(|frozen| frozen.cause.is_none()) else {
                    return Ok(Attempt::Done(()));
                };
                frozen.cause = Some(cause_of(&frozen.reason, false));
                Ok(Attempt::Write(vec![row.put()?], ()))
            })
            .await?;
            converted += 1;
        }
    }
    Ok(converted)
}
