//! The migration of an installation to this release.
//!
//! The functions of a release work only on data of its format, which they check with [`require_current_format`]. So no other
//! record changes while this runs, and until its first write the previous release can be installed again.

mod documents;
mod open_runs;
mod stored_format;

use serde::Serialize;
pub use stored_format::{FORMAT, require_current_format};

use crate::context::StepContext;
use crate::error::Error;
use crate::pull_requests::records;
use crate::waiting::former_freezes;

/// The most documents and runs that one call writes, so that it ends well within the function's timeout.
const MAX_ITEMS_PER_CALL: usize = 100;

/// What one call of [`migrate`] has done.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct MigrationProgress {
    /// The format that the migration leads to.
    pub format: u32,
    /// Whether the data has that format now. Otherwise, call again.
    pub done: bool,
    /// Rewritten documents.
    pub documents: usize,
    /// Ended runs.
    pub runs: usize,
}

/// Does the next part of the migration. It can be interrupted after any write. `region` is that of the installation.
///
/// # Errors
/// A later release has written the data, or AWS does not answer.
pub async fn migrate(context: &StepContext<'_>, region: &str) -> Result<MigrationProgress, Error> {
    let StepContext { store, now, .. } = *context;
    let mut progress = MigrationProgress { format: FORMAT, done: false, documents: 0, runs: 0 };
    let Some(migration) = stored_format::begin_migration(store, now).await? else {
        return Ok(MigrationProgress { done: true, ..progress });
    };

    // The steps of each format, oldest first. They come before the fresh runs, which pin the documents.
    if migration.from < 9 {
        progress.documents = Box::pin(documents::upgrade_documents(context, region, MAX_ITEMS_PER_CALL)).await?;
        if progress.documents > 0 || former_freezes::convert(store, MAX_ITEMS_PER_CALL).await? == MAX_ITEMS_PER_CALL {
            return Ok(progress);
        }
    }

    progress.runs = Box::pin(open_runs::end_all(context, migration.began_at, MAX_ITEMS_PER_CALL)).await?;
    if progress.runs == MAX_ITEMS_PER_CALL {
        return Ok(progress);
    }

    // The table's stream gives up on the events that nobody could handle during the upgrade.
    for (record, _) in records::followed(store).await? {
        records::want(store, &record.id, now).await?;
    }

    // Last, because this lets the other functions work.
    stored_format::finish_migration(store).await?;
    Ok(MigrationProgress { done: true, ..progress })
}
