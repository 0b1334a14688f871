//! The item of the table that names the format of the stored data.

use plangate_base::time::Timestamp;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::format_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// The format that this release writes. Each release has its own, because none continues the runs of another.
pub const FORMAT: u32 = 9;

/// Releases before 0.9 did not write the item.
#[derive(Debug, Default, Serialize, Deserialize)]
struct StoredFormat {
    /// The format of the last finished migration, or of the one in progress.
    format: u32,
    /// Present until the migration has finished.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    migration: Option<Migration>,
}

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) struct Migration {
    /// The format that all data has at least. It is 0 before format 9.
    pub(super) from: u32,
    pub(super) began_at: Timestamp,
}

impl StoredFormat {
    async fn load(store: &dyn Store) -> Result<(Self, u64), Error> {
        match store.get(&format_key()).await? {
            Some(item) => Ok((rows::read(&item)?, item.version)),
            None => Ok((Self::default(), 0)),
        }
    }

    fn put(&self, version: u64) -> Result<Write, Error> {
        Ok(Write::Put(Item { version, ..Item::new(format_key(), rows::write("the format", self)?) }))
    }

    const fn is_current(&self) -> bool {
        self.format == FORMAT && self.migration.is_none()
    }
}

/// Requires that the stored data was migrated to this release.
///
/// # Errors
/// [`Error::Upgrading`], or the table does not answer.
pub async fn require_current_format(store: &dyn Store) -> Result<(), Error> {
    let (stored, _) = StoredFormat::load(store).await?;
    if stored.is_current() { Ok(()) } else { Err(Error::Upgrading) }
}

/// Begins the migration, or returns the one in progress. `None` if it has finished.
pub(super) async fn begin_migration(store: &dyn Store, now: Timestamp) -> Result<Option<Migration>, Error> {
    commit(store, "upgrade", async || {
        let (stored, version) = StoredFormat::load(store).await?;
        if stored.format > FORMAT {
            let error = format!("a later release has written it in format {}: install that release", stored.format);
            return Err(Error::RecordInvalid { what: "the installation", error });
        }
        if stored.format == FORMAT {
            return Ok(Attempt::Done(stored.migration));
        }
        let migration = Some(Migration {
            from: stored.migration.map_or(stored.format, |unfinished| unfinished.from),
            began_at: now,
        });
        Ok(Attempt::Write(vec![StoredFormat { format: FORMAT, migration }.put(version)?], migration))
    })
    .await
}

pub(super) async fn finish_migration(store: &dyn Store) -> Result<(), Error> {
    commit(store, "upgrade", async || {
        let (_, version) = StoredFormat::load(store).await?;
        let finished = StoredFormat { format: FORMAT, migration: None };
        Ok(Attempt::Write(vec![finished.put(version)?], ()))
    })
    .await
}
