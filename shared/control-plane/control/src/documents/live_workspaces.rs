//! Which workspaces are live: those with an applied run or an adopted or observed state, and those that have got the state of such a workspace. They stay live when
//! everything is destroyed or the workspace is deleted, because both can be followed by new infrastructure.
//! Restoring a deleted workspace, or using its state under another ID, would put into effect everything that was
//! changed in the meantime.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_records::run::Run;
use plangate_records::run::lock::LockState;
use plangate_records::run::state_tracker::StateTracker;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::StateLocation;
use plangate_records::state::StateIdentity;

use crate::documents::{StoredDocument, workspace_spec, workspaces};
use crate::error::Error;
use crate::ports::store::{Item, Key, MOST_KEYS, Store, Write};
use crate::table::keys::{applied_state_key, destroyed_key, live_key, state_tracker_key};
use crate::table::rows::{self, LockRow};

/// Whether a workspace with this state is live. A new workspace is if its state was that of another one.
pub(crate) async fn is_live(store: &dyn Store, workspace: &WorkspaceId, state: &StateLocation) -> Result<bool, Error> {
    let was_applied = !applied(store, std::slice::from_ref(workspace)).await?.is_empty();
    Ok(was_applied || store.get(&applied_state_key(state)).await?.is_some())
}

/// The documents of live workspaces among `workspaces`.
pub(crate) async fn live_among(
    store: &dyn Store,
    workspaces: Vec<StoredDocument>,
) -> Result<Vec<StoredDocument>, Error> {
    let mut live = Vec::new();
    for workspaces in workspaces.chunks(MOST_KEYS) {
        let mut places: Vec<(WorkspaceId, Key)> = Vec::new();
        for workspace in workspaces {
            let invalid =
                |_| Error::RecordInvalid { what: "a workspace", error: format!("`{}` is not an id", workspace.id) };
            let state = workspace_spec(workspace.spec.clone())?.applied_state();
            places.push((workspace.id.parse().map_err(invalid)?, applied_state_key(&state)));
        }
        let (ids, marks): (Vec<WorkspaceId>, BTreeSet<Key>) = places.iter().cloned().unzip();
        let applied = applied(store, &ids).await?;
        let marks: Vec<Key> = marks.into_iter().collect();
        let marked: BTreeSet<Key> = store.get_all(&marks).await?.into_iter().flatten().map(|item| item.key).collect();
        let is_live = |(id, mark): &(WorkspaceId, Key)| applied.contains(id) || marked.contains(mark);
        live.extend(workspaces.iter().zip(&places).filter(|(_, place)| is_live(place)).map(|(one, _)| one.clone()));
    }
    Ok(live)
}

/// The workspaces among `ids`, at most [`MOST_KEYS`], that have or had a state.
async fn applied(store: &dyn Store, ids: &[WorkspaceId]) -> Result<BTreeSet<WorkspaceId>, Error> {
    let keys: Vec<Key> = ids.iter().map(state_tracker_key).collect();
    let mut applied = BTreeSet::new();
    for item in store.get_all(&keys).await?.iter().flatten() {
        let tracker: StateTracker = rows::read(item)?;
        let has_state = tracker.adopted.is_some() || tracker.seen.is_some_and(|seen| seen.state != StateIdentity::None);
        applied.extend((has_state || tracker.was_beside || tracker.applied.is_some()).then_some(tracker.workspace));
    }
    let marks: Vec<Key> = ids.iter().map(destroyed_key).collect();
    let marks = store.get_all(&marks).await?;
    applied.extend(ids.iter().zip(marks).filter(|(_, mark)| mark.is_some()).map(|(id, _)| id.clone()));
    Ok(applied)
}

/// The write that keeps a workspace live when a run destroys everything in it. The last recorded state then names no applied run.
pub(crate) async fn mark_destroyed(store: &dyn Store, run: &Run) -> Result<Option<Write>, Error> {
    let key = destroyed_key(&run.workspace);
    Ok(match store.get(&key).await? {
        Some(_) => None,
        None => Some(Write::Put(Item::new(key, rows::write("a run", &run.id)?))),
    })
}

/// Whether there is or was any live workspace.
pub(crate) async fn is_any_live(store: &dyn Store) -> Result<bool, Error> {
    if store.get(&live_key()).await?.is_some() {
        return Ok(true);
    }
    for ids in workspaces(store).await?.chunks(MOST_KEYS) {
        if !applied(store, ids).await?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The write that remembers for [`is_any_live`] that a workspace was live, if a change deletes it.
pub(crate) async fn remember(
    store: &dyn Store,
    before: Option<&StoredDocument>,
    after: Option<&StoredDocument>,
) -> Result<Option<Write>, Error> {
    let Some(deleted) = before.filter(|before| before.kind == DocumentKind::Workspace && after.is_none()) else {
        return Ok(None);
    };
    if store.get(&live_key()).await?.is_some() || live_among(store, vec![deleted.clone()]).await?.is_empty() {
        return Ok(None);
    }
    Ok(Some(Write::Put(Item::new(live_key(), rows::write("a workspace", &deleted.id)?))))
}

/// The write that marks the state that a workspace gives up, if there is infrastructure in it or a run may still create some.
pub(crate) async fn mark_state(
    store: &dyn Store,
    lock: &LockRow,
    state: &StateLocation,
) -> Result<Option<Write>, Error> {
    let (key, workspace) = (applied_state_key(state), &lock.lock.workspace);
    if store.get(&key).await?.is_some() {
        return Ok(None);
    }
    let was_applied = !applied(store, std::slice::from_ref(workspace)).await?.is_empty();
    if !was_applied && lock.lock.lock == LockState::Free {
        return Ok(None);
    }
    Ok(Some(Write::Put(Item::new(key, rows::write("a state", workspace)?))))
}
