//! Rewrites the workspaces and profiles of formats 1 to 8, so that each setting means what it did, or is stricter.
//!
//! A change that waits for a second administrator names the etag of its document, so it lapses if that is rewritten. The document of a
//! deleted workspace stays as it is, because an event would bring it back to life in the audit.

mod reviewer_functions;

use plangate_base::ids::WorkspaceId;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::Actor;
use plangate_records::run::state_tracker::StateTracker;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::history::remove_retired;
use plangate_records::settings::profile::ProfileSpec;
use plangate_records::settings::pull_requests::ALL_CHECKS;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::context::StepContext;
use crate::documents::{self, StoredDocument, etag};
use crate::error::Error;
use crate::ports::store::{Item, Key, MOST_KEYS, Store, Write};
use crate::settings::defaults::{self, ALWAYS_STATUS, DEFAULT_REGION, MERGE_CHECKS};
use crate::settings::revision::RevisionRow;
use crate::table::keys::{apply_history_key, config_key, config_list, creation_key, state_tracker_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, ChainRow};

/// Rewrites up to `limit` documents that need it, and returns their number. `region` is that of the installation.
///
/// Call it only while the table has an older format: it takes a workspace without a record of its creation for one from before 0.5.
pub(super) async fn upgrade_documents(context: &StepContext<'_>, region: &str, limit: usize) -> Result<usize, Error> {
    let store = context.store;
    let profiles = store.list(&config_list(DocumentKind::Profile), None, false, usize::MAX).await?;
    let workspaces = documents::workspaces(store).await?;
    let workspaces = workspaces.iter().map(|id| config_key(DocumentKind::Workspace, id.as_str()));
    let keys: Vec<Key> = profiles.into_iter().map(|item| item.key).chain(workspaces).collect();

    let mut rewritten = 0;
    for keys in keys.chunks(MOST_KEYS) {
        for item in store.get_all(keys).await?.into_iter().flatten() {
            if rewritten == limit {
                return Ok(rewritten);
            }
            // A corrupt document starts no run, and must not keep the whole installation down.
            if let Err(error) = rows::read::<StoredDocument>(&item) {
                tracing::error!(document = item.key.pk, %error, "a document cannot be upgraded");
            } else if upgraded(store, &item, region).await?.is_some() {
                let attempt = async || rewrite(context, &item.key, region).await;
                rewritten += usize::from(commit(store, &item.key.pk, attempt).await?);
            }
        }
    }
    Ok(rewritten)
}

/// The transaction that rewrites one document and records that.
async fn rewrite(context: &StepContext<'_>, key: &Key, region: &str) -> Result<Attempt<bool>, Error> {
    let StepContext { store, now, .. } = *context;
    let revision = RevisionRow::load(store).await?;
    let Some(item) = store.get(key).await? else { return Ok(Attempt::Done(false)) };
    let Some(after) = upgraded(store, &item, region).await? else { return Ok(Attempt::Done(false)) };
    let before: StoredDocument = rows::read(&item)?;

    let mut new = Item::new(key.clone(), rows::write("a document", &after)?);
    new.version = item.version;
    new.lists = Some((config_list(after.kind), after.id.clone()));

    let workspace = if after.kind == DocumentKind::Workspace { after.id.parse().ok() } else { None };
    let mut chain = ChainRow::load(store, workspace.map_or(Chain::Gate, Chain::Workspace)).await?;
    let event = EventKind::DocumentChanged {
        document: after.kind,
        id: after.id,
        before: Some(etag(&item)),
        after: etag(&Item { version: new.version + 1, ..new.clone() }),
        spec_before: Some(before.spec),
        spec_after: after.spec,
        namespace_before: Some(before.namespace),
        namespace_after: Some(after.namespace),
        on_behalf_of: None,
    };
    chain.append(now, &Actor::gate("upgrade"), event)?;

    let mut writes = vec![Write::Put(new), revision.raise()?];
    writes.extend(chain.writes()?);
    Ok(Attempt::Write(writes, true))
}

/// The document as it has to become. `None` if it is that already.
async fn upgraded(store: &dyn Store, item: &Item, region: &str) -> Result<Option<StoredDocument>, Error> {
    let before: StoredDocument = rows::read(item)?;
    let mut spec = before.spec.clone();
    match (before.kind, before.id.parse()) {
        (DocumentKind::Workspace, Ok(id)) if !before.retired => {
            upgrade_reviewer(&mut spec);
            store_old_defaults(store, &id, &mut spec, region).await?;
            defaults::fill_in(&mut spec, Some(&before.spec), profile_of(store, &before).await?.as_ref());
        }
        (DocumentKind::Profile, _) => spec.get_mut("workspace").into_iter().for_each(upgrade_reviewer),
        _ => {}
    }
    Ok((spec != before.spec).then_some(StoredDocument { spec, ..before }))
}

fn upgrade_reviewer(fields: &mut Value) {
    remove_retired(fields);
    // Such rules have failed in every run. If they worked now, the upgrade would start auto-approvals by rules that nobody has seen run.
    if reviewer_functions::calls_formerly_unavailable(fields)
        && let Some(is_automatic) = fields.get_mut("automatic_approval")
    {
        *is_automatic = false.into();
    }
}

/// Stores what an omitted field has meant in this workspace, where that is no longer the default.
async fn store_old_defaults(store: &dyn Store, id: &WorkspaceId, spec: &mut Value, region: &str) -> Result<(), Error> {
    DEFAULT_REGION.fill(spec, region.into());
    if spec.get("pull_requests").is_none_or(Value::is_null) {
        return Ok(());
    }

    let keys = [creation_key(id), apply_history_key(id), state_tracker_key(id)];
    let mut items = store.get_all(&keys).await?.into_iter();
    let [creation, history, tracker] = [(); 3].map(|()| items.next().flatten());
    if creation.is_none() {
        MERGE_CHECKS.fill(spec, json!([ALL_CHECKS]));
    }
    if was_applied_before_0_3(history.as_ref(), tracker.as_ref()) {
        ALWAYS_STATUS.fill(spec, true.into());
    }
    Ok(())
}

/// Whether release 0.1 or 0.2 has applied in a workspace. They wrote no history, and later ones noted that when they began it.
fn was_applied_before_0_3(history: Option<&Item>, tracker: Option<&Item>) -> bool {
    #[derive(Deserialize)]
    struct History {
        #[serde(default)]
        inherited: bool,
    }
    // In doubt it has, because a further status does no harm, and a missing one blocks merges.
    match (history, tracker) {
        (Some(history), _) => rows::read(history).map_or(true, |history: History| history.inherited),
        (None, Some(tracker)) => rows::read(tracker).map_or(true, |tracker: StateTracker| tracker.applied.is_some()),
        (None, None) => false,
    }
}

async fn profile_of(store: &dyn Store, workspace: &StoredDocument) -> Result<Option<ProfileSpec>, Error> {
    let Some(made) = &workspace.profile else { return Ok(None) };
    let item = store.get(&config_key(DocumentKind::Profile, made.profile.as_str())).await?;
    let profile = item.and_then(|item| rows::read::<StoredDocument>(&item).ok());
    Ok(profile.and_then(|profile| serde_json::from_value(profile.spec).ok()))
}

#[cfg(test)]
mod tests;
