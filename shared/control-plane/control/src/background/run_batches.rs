//! Stores the runs behind a button in Slack under their digest.

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_records::run::batch::RunBatch;

use crate::error::Error;
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::notice_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// Longer than a plan can wait and be renewed.
const KEPT_SECONDS: i64 = 30 * 24 * 3600;

fn key(digest: &Digest) -> Key {
    notice_key(&digest.hex(), "BATCH")
}

/// Stores a batch. Call it before a message has its button.
pub async fn store(store: &dyn Store, batch: &RunBatch, now: Timestamp) -> Result<(), Error> {
    let mut item = Item::new(key(&batch.digest()), rows::write("a batch of runs", batch)?);
    item.ttl = Some(now.unix_seconds() + KEPT_SECONDS);

    commit(store, &item.key.pk, async || {
        let exists = store.get(&item.key).await?.is_some();
        Ok(if exists { Attempt::Done(()) } else { Attempt::Write(vec![Write::Put(item.clone())], ()) })
    })
    .await
}

/// Returns the batch with this digest. An item whose content was changed counts as missing.
pub async fn find(store: &dyn Store, digest: &Digest) -> Result<Option<RunBatch>, Error> {
    let batch: Option<RunBatch> = store.get(&key(digest)).await?.as_ref().map(rows::read).transpose()?;
    Ok(batch.filter(|batch| batch.digest() == *digest))
}
