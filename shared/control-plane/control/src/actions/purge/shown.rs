//! Purging what the runs of a bundle have shown: their redacted plans, summaries and logs. Their records and events keep the digests.

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::protocol::keys::shown_prefixes;
use plangate_records::run::{PurgeRecord, Run};

use crate::error::Error;
use crate::ports::objects::{ObjectVersion, ObjectVersions};
use crate::ports::store::Store;
use crate::table::keys::runs_list;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};

/// How many runs are read at a time.
const PAGE: usize = 100;

/// Lists the finished runs of a bundle that still have such objects, each with all their versions.
pub(super) async fn find(
    store: &dyn Store,
    versions: &dyn ObjectVersions,
    workspace: &WorkspaceId,
    bundle: &Digest,
) -> Result<Vec<(Run, Vec<ObjectVersion>)>, Error> {
    let mut found = Vec::new();
    let mut after = None;
    loop {
        let page = store.list(&runs_list(workspace), after.as_deref(), false, PAGE).await?;
        let Some((_, last)) = page.last().and_then(|item| item.lists.clone()) else { return Ok(found) };
        after = Some(last);

        for item in &page {
            let run = RunRow::from_item(item)?.run;
            if run.bundle.digest != *bundle || !run.status.is_terminal() {
                continue;
            }
            let mut stored = Vec::new();
            for prefix in shown_prefixes(workspace, &run.id) {
                stored.extend(versions.list(&prefix, None).await?);
            }
            found.extend((!stored.is_empty()).then_some((run, stored)));
        }
    }
}

/// Deletes the objects of one run. Its event comes first, so that evidence can say why they are missing.
pub(super) async fn delete(
    store: &dyn Store,
    versions: &dyn ObjectVersions,
    purge: &PurgeRecord,
    run: &Run,
    stored: &[ObjectVersion],
    now: Timestamp,
) -> Result<(), Error> {
    // The run that this request names has got its event with the record.
    if run.id != purge.run || purge.shown_until != Some(purge.at) {
        commit(store, run.id.as_str(), async || {
            let mut chain = ChainRow::of_run(store, &run.id).await?;
            let event =
                EventKind::BundlePurged { bundle: run.bundle.digest, reason: purge.reason.clone(), shown: true };
            chain.append(now, &purge.by, event)?;
            Ok(Attempt::Write(chain.writes()?, ()))
        })
        .await?;
    }
    for version in stored {
        versions.delete(version).await?;
    }
    Ok(())
}
