//! Purging the configuration bundle of a run, because it contains a secret: the stored versions are deleted, and the record keeps
//! the digest, the administrator, the time and the reason.

use plangate_api::{ErrorCode, PurgeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::run::{PurgeRecord, Run};

use crate::access::{Caller, hide_missing_run};
use crate::error::{Error, Refusal};
use crate::ports::objects::{ObjectVersions, bundle_key};
use crate::ports::store::{Item, Key, MOST_KEYS, Store, Write};
use crate::table::keys::purged_bundle_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, ChainRow, RunRow};

/// Deletes all versions of a run's bundle. The record is written first, so no deletion is without one. If a deletion fails, the
/// same request again deletes the rest. A bundle that was uploaded again is purged again, with a record of its own.
///
/// # Errors
/// The caller is not the first administrator, or a run that has not ended needs the bundle (refusals), or AWS does not answer.
pub async fn purge(
    store: &dyn Store,
    versions: &dyn ObjectVersions,
    caller: &Caller,
    run: &RunId,
    request: &PurgeRequest,
    now: Timestamp,
) -> Result<(Run, PurgeRecord), Error> {
    // Principals and grants are in the table, which `api` can write. This role is a setting of the function.
    if !caller.is_first_administrator() {
        let message = "only the role in the installation's parameter `AdministratorRoleArn` is allowed to purge a configuration bundle";
        return Err(Refusal::new(ErrorCode::NotPermitted, message).into());
    }
    Refusal::validate_reason("reason", &request.reason)?;
    let run = RunRow::load(store, run).await.map_err(hide_missing_run)?.run;
    let (workspace, bundle) = (&run.workspace, run.bundle.digest);
    if let Some(open) = open_run_with(store, workspace, &bundle).await? {
        let message = format!("{open} has not finished and still needs this configuration bundle");
        return Err(Refusal::new(ErrorCode::BundleInUse, message).into());
    }
    let key = bundle_key(workspace, &bundle);
    let mut stored = versions.list(&key, None).await?;
    stored.retain(|version| version.key == key);
    if stored.is_empty() {
        let missing =
            || Refusal::new(ErrorCode::NotFound, format!("the configuration bundle of {} is no longer stored", run.id));
        let purged = purged_bundle(store, workspace, &bundle).await?.ok_or_else(missing)?;
        return Ok((run, purged));
    }
    let new = PurgeRecord { run: run.id.clone(), by: caller.actor().clone(), reason: request.reason.clone(), at: now };
    let place = purged_bundle_key(workspace, &bundle);
    let record = commit(store, caller.identity(), async || {
        let former = store.get(&place).await?;
        if let Some(record) = former.as_ref().map(rows::read::<PurgeRecord>).transpose()?
            && stored.iter().all(|version| version.written_at <= record.at)
        {
            // The purge is recorded, and its deletions were interrupted.
            return Ok(Attempt::Done(record));
        }
        let mut item = Item::new(place.clone(), rows::write("a purged bundle", &new)?);
        item.version = former.map_or(0, |former| former.version);
        let mut chain = ChainRow::of_run(store, &run.id).await?;
        chain.append(now, &new.by, EventKind::BundlePurged { bundle, reason: new.reason.clone() })?;
        let mut writes = chain.writes()?;
        writes.push(Write::Put(item));
        Ok(Attempt::Write(writes, new.clone()))
    })
    .await?;
    for version in &stored {
        versions.delete(version).await?;
    }
    Ok((run, record))
}

/// When and why a bundle was purged, if it was. It may have been uploaded again since then.
pub async fn purged_bundle(
    store: &dyn Store,
    workspace: &WorkspaceId,
    bundle: &Digest,
) -> Result<Option<PurgeRecord>, Error> {
    let item = store.get(&purged_bundle_key(workspace, bundle)).await?;
    Ok(item.as_ref().map(rows::read).transpose()?)
}

/// A run that has not ended and has this bundle. The index of open runs lags by a moment. A run that was proposed in that moment
/// fails, because its bundle is missing.
async fn open_run_with(store: &dyn Store, workspace: &WorkspaceId, bundle: &Digest) -> Result<Option<RunId>, Error> {
    let mut page = None;
    loop {
        let (keys, next): (Vec<Key>, _) = store.open(page).await?;
        for keys in keys.chunks(MOST_KEYS) {
            for item in store.get_all(keys).await?.into_iter().flatten() {
                let run = RunRow::from_item(&item)?.run;
                if !run.status.is_terminal() && run.workspace == *workspace && run.bundle.digest == *bundle {
                    return Ok(Some(run.id));
                }
            }
        }
        page = next;
        if page.is_none() {
            return Ok(None);
        }
    }
}
