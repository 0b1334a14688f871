//! Which workspace owns an object of AWS, and which ones use it.
//!
//! Each apply publishes both lists of its workspace. The index has an item for each object that a list has ever had, with those workspaces.
//! Nothing is removed from it, so writers need no order: a check confirms each entry by the workspace's current list.
//!
//! Other workspaces can only add findings. A false claim can delay or fail another workspace's run, but never approve
//! it. If a release changes what identifies a kind of object, those objects are compared again only after their next
//! apply.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::OBJECTS_LIMIT;
use plangate_base::untrusted;
use plangate_policy_checks::objects::Claim;
use plangate_records::protocol::keys::{objects_key, planned_uses_key, uses_key};
use serde::{Deserialize, Serialize};

use crate::documents::existing_workspace;
use crate::error::Error;
use crate::ports::objects::{ObjectError, Objects};
use crate::ports::store::{Item, Key, MOST_KEYS, Store, Write};
use crate::table::keys::{
    indexed_objects_key, indexed_uses_key, matches_key, object_key, object_users_key, users_of_run_key,
};
use crate::table::retry::{Attempt, commit};
use crate::table::rows;
use crate::workspaces::outputs;

/// How many workspaces one check looks up. The entries of further ones count without that.
const MOST_CONFIRMED: usize = 50;
/// How many matches a run keeps, as many as findings.
const MOST_MATCHES: usize = 100;
/// The most characters of an address in them.
const LONGEST_ADDRESS: usize = 512;

/// What a workspace has to do with the objects in one of its lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Relation {
    /// It manages them.
    Owns,
    /// Its resources and data sources refer to them.
    Uses,
}

impl Relation {
    fn item_key(self, object: &Digest) -> Key {
        match self {
            Self::Owns => object_key(object),
            Self::Uses => object_users_key(object),
        }
    }

    fn indexed_key(self, workspace: &WorkspaceId) -> Key {
        match self {
            Self::Owns => indexed_objects_key(workspace),
            Self::Uses => indexed_uses_key(workspace),
        }
    }

    fn matches_key(self, run: &RunId) -> Key {
        match self {
            Self::Owns => matches_key(run),
            Self::Uses => users_of_run_key(run),
        }
    }

    /// How many workspaces an item of the index keeps. Short-lived ones can own the same object one after another.
    const fn most_workspaces(self) -> usize {
        match self {
            Self::Owns => 20,
            Self::Uses => 1000,
        }
    }

    /// The list of a run. `None` if none was written, or an invalid one.
    async fn list(
        self,
        objects: &dyn Objects,
        workspace: &WorkspaceId,
        run: &RunId,
    ) -> Result<Option<BTreeSet<Digest>>, Error> {
        let keys = match self {
            Self::Owns => vec![objects_key(workspace, run)],
            Self::Uses => vec![uses_key(workspace, run), planned_uses_key(workspace, run)],
        };
        for key in keys {
            match objects.get(&key, None, OBJECTS_LIMIT as u64).await {
                Ok(Some(object)) => return Ok(untrusted::parse("objects", &object.bytes, OBJECTS_LIMIT).ok()),
                Ok(None) | Err(ObjectError::TooLarge { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(None)
    }
}

/// The run of the last publication.
pub(crate) async fn last_publisher(objects: &dyn Objects, workspace: &WorkspaceId) -> Result<Option<RunId>, Error> {
    match outputs::head(objects, workspace).await {
        Ok(head) => Ok(head.map(|head| head.current.run)),
        // A workspace writes this itself, and must not fail the runs of other workspaces with it.
        Err(Error::RecordInvalid { .. } | Error::Objects(ObjectError::TooLarge { .. })) => Ok(None),
        Err(error) => Err(error),
    }
}

async fn last_indexed(store: &dyn Store, relation: Relation, workspace: &WorkspaceId) -> Result<Option<RunId>, Error> {
    Ok(store.get(&relation.indexed_key(workspace)).await?.as_ref().map(rows::read).transpose()?)
}

/// Adds the published list of a workspace to the index. After an interruption, the next call goes on.
pub(crate) async fn index(
    store: &dyn Store,
    objects: &dyn Objects,
    relation: Relation,
    workspace: &WorkspaceId,
) -> Result<(), Error> {
    let Some(run) = last_publisher(objects, workspace).await? else { return Ok(()) };
    index_list(store, objects, relation, workspace, &run).await
}

/// Lets what the `plan` of a reviewed merge uses stand for its workspace, unless the list of a later run does.
pub(crate) async fn adopt_uses(
    store: &dyn Store,
    objects: &dyn Objects,
    workspace: &WorkspaceId,
    plan: &RunId,
) -> Result<(), Error> {
    if last_indexed(store, Relation::Uses, workspace).await?.is_some_and(|last| last >= *plan) {
        return Ok(());
    }
    index_list(store, objects, Relation::Uses, workspace, plan).await
}

async fn index_list(
    store: &dyn Store,
    objects: &dyn Objects,
    relation: Relation,
    workspace: &WorkspaceId,
    run: &RunId,
) -> Result<(), Error> {
    let Some(current) = relation.list(objects, workspace, run).await? else { return Ok(()) };
    let former = match last_indexed(store, relation, workspace).await? {
        Some(last) => relation.list(objects, workspace, &last).await?.unwrap_or_default(),
        None => BTreeSet::new(),
    };
    let new: Vec<Key> = current.difference(&former).map(|object| relation.item_key(object)).collect();
    for keys in new.chunks(MOST_KEYS) {
        commit(store, run.as_str(), async || add_workspace(store, relation, keys, workspace).await).await?;
    }
    if current == former {
        return Ok(());
    }

    let key = relation.indexed_key(workspace);
    commit(store, run.as_str(), async || {
        let version = store.get(&key).await?.map_or(0, |item| item.version);
        let item = Item { version, ..Item::new(key.clone(), rows::write("the last indexed run", run)?) };
        Ok(Attempt::Write(vec![Write::Put(item)], ()))
    })
    .await
}

async fn add_workspace(
    store: &dyn Store,
    relation: Relation,
    keys: &[Key],
    workspace: &WorkspaceId,
) -> Result<Attempt<()>, Error> {
    let mut writes = Vec::new();
    for (key, item) in keys.iter().zip(store.get_all(keys).await?) {
        let mut listed: Vec<WorkspaceId> = item.as_ref().map(rows::read).transpose()?.unwrap_or_default();
        if listed.first() == Some(workspace) {
            continue;
        }
        listed.retain(|other| other != workspace);
        listed.insert(0, workspace.clone());
        listed.truncate(relation.most_workspaces());
        let version = item.map_or(0, |item| item.version);
        writes.push(Write::Put(Item {
            version,
            ..Item::new(key.clone(), rows::write("the workspaces of an object", &listed)?)
        }));
    }
    Ok(if writes.is_empty() { Attempt::Done(()) } else { Attempt::Write(writes, ()) })
}

/// The workspaces other than `workspace` that have this relation to each of the `wanted` objects.
async fn others(
    store: &dyn Store,
    objects: &dyn Objects,
    relation: Relation,
    workspace: &WorkspaceId,
    wanted: BTreeSet<Digest>,
) -> Result<BTreeMap<Digest, BTreeSet<WorkspaceId>>, Error> {
    let mut by_workspace: BTreeMap<WorkspaceId, Vec<Digest>> = BTreeMap::new();
    for chunk in Vec::from_iter(wanted).chunks(MOST_KEYS) {
        let items = store.get_all(&Vec::from_iter(chunk.iter().map(|object| relation.item_key(object)))).await?;
        for (object, item) in chunk.iter().zip(items) {
            let listed: Vec<WorkspaceId> = item.as_ref().map(rows::read).transpose()?.unwrap_or_default();
            for other in listed.into_iter().filter(|other| other != workspace) {
                by_workspace.entry(other).or_default().push(*object);
            }
        }
    }

    let mut found: BTreeMap<Digest, BTreeSet<WorkspaceId>> = BTreeMap::new();
    for (position, (other, mut listed)) in by_workspace.into_iter().enumerate() {
        if position < MOST_CONFIRMED {
            keep_current(store, objects, relation, &other, &mut listed).await?;
        }
        for object in listed {
            found.entry(object).or_default().insert(other.clone());
        }
    }
    Ok(found)
}

/// The claims on objects of other workspaces than `workspace`, each with an owner.
pub(crate) async fn of_others(
    store: &dyn Store,
    objects: &dyn Objects,
    workspace: &WorkspaceId,
    claims: Vec<Claim>,
) -> Result<Vec<(Claim, WorkspaceId)>, Error> {
    let wanted = claims.iter().map(|claim| claim.object).collect();
    let owners = others(store, objects, Relation::Owns, workspace, wanted).await?;
    let with_owner = |claim: Claim| owners.get(&claim.object)?.first().map(|owner| (claim, owner.clone()));
    Ok(claims.into_iter().filter_map(with_owner).collect())
}

/// The workspaces other than `workspace` that use the objects of `claims`, by address and deposed key.
pub(crate) async fn other_users(
    store: &dyn Store,
    objects: &dyn Objects,
    workspace: &WorkspaceId,
    claims: Vec<Claim>,
) -> Result<BTreeMap<(String, Option<String>), BTreeSet<WorkspaceId>>, Error> {
    let wanted = claims.iter().map(|claim| claim.object).collect();
    let users = others(store, objects, Relation::Uses, workspace, wanted).await?;
    let mut by_subject: BTreeMap<_, BTreeSet<WorkspaceId>> = BTreeMap::new();
    for Claim { address, deposed, object } in claims {
        if let Some(users) = users.get(&object) {
            by_subject.entry((address, deposed)).or_default().extend(users.iter().cloned());
        }
    }
    Ok(by_subject)
}

/// Removes the objects that `workspace` is known to have given up.
async fn keep_current(
    store: &dyn Store,
    objects: &dyn Objects,
    relation: Relation,
    workspace: &WorkspaceId,
    listed: &mut Vec<Digest>,
) -> Result<(), Error> {
    match existing_workspace(store, workspace).await {
        Ok(None) => listed.clear(),
        Err(Error::Store(error)) => return Err(error.into()),
        Ok(Some(_)) | Err(_) => {
            // An adopted list is in no publication.
            let adopted = match relation {
                Relation::Owns => None,
                Relation::Uses => last_indexed(store, relation, workspace).await?,
            };
            if let Some(run) = last_publisher(objects, workspace).await?.max(adopted)
                && let Some(current) = relation.list(objects, workspace, &run).await?
            {
                listed.retain(|object| current.contains(object));
            }
        }
    }
    Ok(())
}

/// A resource of a run, and the other workspace that owned or used its object when the run was judged. It is stored beside the run, because
/// every reader of the run gets its record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Match {
    /// The displayed address.
    pub address: String,
    /// The other workspace.
    pub workspace: WorkspaceId,
}

impl Match {
    /// A long address is cut, so that all matches fit into an item.
    pub(crate) fn new(address: &str, workspace: WorkspaceId) -> Self {
        Self { address: address.chars().take(LONGEST_ADDRESS).collect(), workspace }
    }
}

/// The write that stores the matches of a run, if it has any.
pub(crate) fn put_matches(relation: Relation, run: &RunId, matches: &[Match]) -> Result<Option<Write>, Error> {
    if matches.is_empty() {
        return Ok(None);
    }
    let kept = matches.get(..MOST_MATCHES).unwrap_or(matches);
    Ok(Some(Write::Put(Item::new(
        relation.matches_key(run),
        rows::write("the other workspaces of a run's objects", &kept)?,
    ))))
}

/// The matches of a run.
pub async fn matches(store: &dyn Store, relation: Relation, run: &RunId) -> Result<Vec<Match>, Error> {
    Ok(store.get(&relation.matches_key(run)).await?.as_ref().map(rows::read).transpose()?.unwrap_or_default())
}
