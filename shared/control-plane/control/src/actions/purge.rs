//! Purging the configuration bundle of a run, because it contains a secret: the stored versions are deleted, and the record keeps
//! the digest, the administrator, the time and the reason.

mod shown;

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
use crate::written_text::to_words;

/// Deletes all versions of a run's bundle, and on request what its runs have shown. The record is written first, so no deletion is without one. If a deletion fails, the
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
    let reason = to_words("reason", &request.reason)?;
    let run = RunRow::load(store, run).await.map_err(hide_missing_run)?.run;
    let (workspace, bundle) = (&run.workspace, run.bundle.digest);
    if let Some(open) = open_run_with(store, workspace, &bundle).await? {
        let message = format!("{open} has not finished and still needs this configuration bundle");
        return Err(Refusal::new(ErrorCode::BundleInUse, message).into());
    }
    let key = bundle_key(workspace, &bundle);
    let mut stored = versions.list(&key, None).await?;
    stored.retain(|version| version.key == key);
    let runs = if request.shown { shown::find(store, versions, workspace, &bundle).await? } else { Vec::new() };
    if stored.is_empty() && runs.is_empty() {
        let missing =
            || Refusal::new(ErrorCode::NotFound, format!("the configuration bundle of {} is no longer stored", run.id));
        let purged = purged_bundle(store, workspace, &bundle).await?.ok_or_else(missing)?;
        return Ok((run, purged));
    }
    let new = PurgeRecord { run: run.id.clone(), by: caller.actor().clone(), reason, at: now, shown_until: None };
    let place = purged_bundle_key(workspace, &bundle);
    let record = commit(store, caller.identity(), async || {
        let former = store.get(&place).await?;
        let earlier = former.as_ref().map(rows::read::<PurgeRecord>).transpose()?;
        if let Some(record) = &earlier
            && stored.iter().all(|version| version.written_at <= record.at)
            && runs.iter().all(|(run, _)| record.has_purged_shown(run))
        {
            // The purge is recorded, and its deletions were interrupted.
            return Ok(Attempt::Done(record.clone()));
        }

        let shown_until = request.shown.then_some(now).or(earlier.and_then(|record| record.shown_until));
        let new = PurgeRecord { shown_until, ..new.clone() };
        let mut item = Item::new(place.clone(), rows::write("a purged bundle", &new)?);
        item.version = former.map_or(0, |former| former.version);
        let mut chain = ChainRow::of_run(store, &run.id).await?;
        chain.append(
            now,
            &new.by,
            EventKind::BundlePurged { bundle, reason: new.reason.clone(), shown: request.shown },
        )?;
        let mut writes = chain.writes()?;
        writes.push(Write::Put(item));
        Ok(Attempt::Write(writes, new))
    })
    .await?;
    for version in &stored {
        versions.delete(version).await?;
    }
    for (run, stored) in &runs {
        shown::delete(store, versions, &record, run, stored, now).await?;
    }
    Ok((run, record))
}

/// Returns the purge that has deleted the redacted plan, the summary and the logs of a run, if there was one.
pub async fn find_shown_purge(store: &dyn Store, run: &Run) -> Result<Option<PurgeRecord>, Error> {
    if !run.status.is_terminal() {
        return Ok(None);
    }
    Ok(purged_bundle(store, &run.workspace, &run.bundle.digest).await?.filter(|purge| purge.has_purged_shown(run)))
}

/// Refuses to show the redacted plan or a log of a run if they were purged. CloudWatch can still have the log.
pub async fn refuse_if_purged(store: &dyn Store, run: &Run) -> Result<(), Error> {
    let Some(purge) = find_shown_purge(store, run).await? else { return Ok(()) };
    let message = format!("`{}` has purged the redacted plan and the logs of {}", purge.by.name(), run.id);
    Err(Refusal::new(ErrorCode::Purged, message).into())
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
