//! Which workspace owns an object of AWS.
//!
//! Each apply publishes the list of its workspace. The index has an item for each object that a list has ever had, with those workspaces.
//! Nothing is removed from it, so writers need no order: a check confirms each entry by the owner's current list.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::OBJECTS_LIMIT;
use plangate_base::untrusted;
use plangate_guardrails::objects::Claim;
use plangate_records::protocol::keys::objects_key;
use serde::{Deserialize, Serialize};

use crate::documents::existing_workspace;
use crate::error::Error;
use crate::ports::objects::{ObjectError, Objects};
use crate::ports::store::{Item, Key, MOST_KEYS, Store, Write};
use crate::table::keys::{indexed_objects_key, matches_key, object_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows;
use crate::workspaces::outputs;

/// How many workspaces an item of the index keeps. Short-lived ones can have the same object one after another.
const MOST_OWNERS: usize = 20;
/// How many workspaces one check looks up. The entries of further ones count without that.
const MOST_CONFIRMED: usize = 50;
/// How many matches a run keeps, as many as findings.
const MOST_MATCHES: usize = 100;
/// The most characters of an address in them.
const LONGEST_ADDRESS: usize = 512;

/// The list that an apply has published. `None` if its runner wrote none, or an invalid one.
async fn list(objects: &dyn Objects, workspace: &WorkspaceId, run: &RunId) -> Result<Option<BTreeSet<Digest>>, Error> {
    let object = match objects.get(&objects_key(workspace, run), None, OBJECTS_LIMIT as u64).await {
        Err(ObjectError::TooLarge { .. }) => None,
        other => other?,
    };
    Ok(object.and_then(|object| untrusted::parse("objects", &object.bytes, OBJECTS_LIMIT).ok()))
}

/// The run of the last publication.
async fn last_publisher(objects: &dyn Objects, workspace: &WorkspaceId) -> Result<Option<RunId>, Error> {
    match outputs::head(objects, workspace).await {
        Ok(head) => Ok(head.map(|head| head.current.run)),
        // A workspace writes this itself, and must not fail the runs of other workspaces with it.
        Err(Error::RecordInvalid { .. } | Error::Objects(ObjectError::TooLarge { .. })) => Ok(None),
        Err(error) => Err(error),
    }
}

/// Adds the current list of a workspace to the index. After an interruption, the next call goes on.
pub(crate) async fn index(store: &dyn Store, objects: &dyn Objects, workspace: &WorkspaceId) -> Result<(), Error> {
    let Some(run) = last_publisher(objects, workspace).await? else { return Ok(()) };
    let Some(current) = list(objects, workspace, &run).await? else { return Ok(()) };
    let key = indexed_objects_key(workspace);
    let former = match store.get(&key).await? {
        Some(item) => list(objects, workspace, &rows::read(&item)?).await?.unwrap_or_default(),
        None => BTreeSet::new(),
    };
    let new: Vec<Key> = current.difference(&former).map(object_key).collect();
    for keys in new.chunks(MOST_KEYS) {
        commit(store, run.as_str(), async || add_owner(store, keys, workspace).await).await?;
    }
    if current == former {
        return Ok(());
    }
    commit(store, run.as_str(), async || {
        let version = store.get(&key).await?.map_or(0, |item| item.version);
        let item = Item { version, ..Item::new(key.clone(), rows::write("the last indexed run", &run)?) };
        Ok(Attempt::Write(vec![Write::Put(item)], ()))
    })
    .await
}

async fn add_owner(store: &dyn Store, keys: &[Key], workspace: &WorkspaceId) -> Result<Attempt<()>, Error> {
    let mut writes = Vec::new();
    for (key, item) in keys.iter().zip(store.get_all(keys).await?) {
        let mut owners: Vec<WorkspaceId> = item.as_ref().map(rows::read).transpose()?.unwrap_or_default();
        if owners.first() == Some(workspace) {
            continue;
        }
        owners.retain(|owner| owner != workspace);
        owners.insert(0, workspace.clone());
        owners.truncate(MOST_OWNERS);
        let version = item.map_or(0, |item| item.version);
        writes.push(Write::Put(Item {
            version,
            ..Item::new(key.clone(), rows::write("the owners of an object", &owners)?)
        }));
    }
    Ok(if writes.is_empty() { Attempt::Done(()) } else { Attempt::Write(writes, ()) })
}

/// The claims on objects of other workspaces than `workspace`, each with an owner.
pub(crate) async fn of_others(
    store: &dyn Store,
    objects: &dyn Objects,
    workspace: &WorkspaceId,
    claims: Vec<Claim>,
) -> Result<Vec<(Claim, WorkspaceId)>, Error> {
    let wanted = Vec::from_iter(BTreeSet::from_iter(claims.iter().map(|claim| claim.object)));
    let mut by_owner: BTreeMap<WorkspaceId, Vec<Digest>> = BTreeMap::new();
    for chunk in wanted.chunks(MOST_KEYS) {
        let items = store.get_all(&Vec::from_iter(chunk.iter().map(object_key))).await?;
        for (object, item) in chunk.iter().zip(items) {
            let owners: Vec<WorkspaceId> = item.as_ref().map(rows::read).transpose()?.unwrap_or_default();
            for owner in owners.into_iter().filter(|owner| owner != workspace) {
                by_owner.entry(owner).or_default().push(*object);
            }
        }
    }
    let mut owners: BTreeMap<Digest, WorkspaceId> = BTreeMap::new();
    for (position, (owner, mut owned)) in by_owner.into_iter().enumerate() {
        if position < MOST_CONFIRMED {
            keep_current(store, objects, &owner, &mut owned).await?;
        }
        for object in owned {
            owners.entry(object).or_insert_with(|| owner.clone());
        }
    }
    Ok(claims.into_iter().filter_map(|claim| owners.get(&claim.object).map(|owner| (claim, owner.clone()))).collect())
}

/// Removes the objects that `owner` is known to have given up.
async fn keep_current(
    store: &dyn Store,
    objects: &dyn Objects,
    owner: &WorkspaceId,
    owned: &mut Vec<Digest>,
) -> Result<(), Error> {
    match existing_workspace(store, owner).await {
        Ok(None) => owned.clear(),
        Err(Error::Store(error)) => return Err(error.into()),
        Ok(Some(_)) | Err(_) => {
            if let Some(run) = last_publisher(objects, owner).await?
                && let Some(current) = list(objects, owner, &run).await?
            {
                owned.retain(|object| current.contains(object));
            }
        }
    }
    Ok(())
}

/// A resource of a run, and the other workspace that owned its object when the run was judged. It is stored beside the run, because
/// every reader of the run gets its record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Match {
    /// The displayed address.
    pub address: String,
    /// The owner.
    pub workspace: WorkspaceId,
}

impl Match {
    /// A long address is cut, so that all matches fit into an item.
    pub(crate) fn new(address: &str, workspace: WorkspaceId) -> Self {
        Self { address: address.chars().take(LONGEST_ADDRESS).collect(), workspace }
    }
}

/// The write that stores the matches of a run, if it has any.
pub(crate) fn put_matches(run: &RunId, matches: &[Match]) -> Result<Option<Write>, Error> {
    if matches.is_empty() {
        return Ok(None);
    }
    let kept = matches.get(..MOST_MATCHES).unwrap_or(matches);
    Ok(Some(Write::Put(Item::new(matches_key(run), rows::write("the owners of a run's objects", &kept)?))))
}

/// The matches of a run.
///
/// # Errors
/// The table does not answer.
pub async fn matches(store: &dyn Store, run: &RunId) -> Result<Vec<Match>, Error> {
    Ok(store.get(&matches_key(run)).await?.as_ref().map(rows::read).transpose()?.unwrap_or_default())
}
