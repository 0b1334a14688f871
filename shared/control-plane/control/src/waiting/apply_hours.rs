//! The hours in which a workspace allows applies. They come from the policy that the workspace has at that moment, not from the
//! one that judged the plan: like a freeze, they depend on the time, not on the change.
//!
//! No transaction checks the policy, because the transactions of all its workspaces would contend for it. To stop applies at
//! once, people freeze.
//!
//! A run waits before its plan. Otherwise the plan would be outdated by the morning, and hold the lock all night.
//! Closed hours are the error `Frozen`, which executions of every release handle. Each day of waiting uses about 150 of
//! an execution's 25,000 history events, so a policy must allow applies at some time in any 92 days.

use plangate_api::ApplyHoursView;
use plangate_base::ids::{DocumentId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_policy::Policy;
use plangate_policy::apply_hours::Calendar;
use plangate_records::run::Run;
use plangate_records::settings::DocumentKind;

use crate::documents::{find_workspace, stored_policy};
use crate::error::Error;
use crate::ports::store::{Key, Store};
use crate::table::keys::{config_key, global_freeze_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::rows::LockRow;
use crate::waiting::freeze_state::active_freeze;

/// The hours of a workspace, if its policy limits them.
async fn calendar(store: &dyn Store, workspace: &WorkspaceId) -> Result<Option<Calendar>, Error> {
    match find_workspace(store, workspace).await? {
        Some(spec) => calendar_of(store, &spec.policy).await,
        None => Ok(None),
    }
}

async fn calendar_of(store: &dyn Store, policy: &DocumentId) -> Result<Option<Calendar>, Error> {
    calendar_in(&stored_policy(store, policy).await?)
}

fn calendar_in(policy: &Policy) -> Result<Option<Calendar>, Error> {
    policy.calendar().map_err(|error| Error::RecordInvalid { what: "a policy", error: error.to_string() })
}

/// The keys of the documents with the hours of a workspace, to prefetch them. `policy` is the one that it probably has.
pub fn keys(workspace: &WorkspaceId, policy: Option<&DocumentId>) -> Vec<Key> {
    let policy = policy.map(|id| config_key(DocumentKind::Policy, id.as_str()));
    [config_key(DocumentKind::Workspace, workspace.as_str())].into_iter().chain(policy).collect()
}

/// The time from which a run under this policy may be applied, unless it may be applied `now`.
pub(crate) async fn applies_from(
    store: &dyn Store,
    policy: &DocumentId,
    now: Timestamp,
) -> Result<Option<Timestamp>, Error> {
    Ok(calendar_of(store, policy).await?.and_then(|calendar| calendar.applies_from(now)))
}

/// Which queued runs may get the lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Admits {
    All,
    /// Outside of the hours.
    Urgent,
    /// During a freeze.
    Nothing,
}

/// Which runs of a workspace's queue a freeze or the hours let through. Its lock was read before.
///
/// A policy that cannot be read keeps no run in the queue: the next run fails with it, and the present one can end.
pub(crate) async fn queue_admits(store: &dyn Store, lock: &LockRow, now: Timestamp) -> Result<Admits, Error> {
    let policy = readable(find_workspace(store, &lock.lock.workspace).await)?.map(|spec| spec.policy);
    let mut keys = vec![global_freeze_key()];
    keys.extend(policy.as_ref().map(|id| config_key(DocumentKind::Policy, id.as_str())));
    let store = &PrefetchedStore::of(store, &keys).await?;
    if active_freeze(store, lock).await?.is_some() {
        return Ok(Admits::Nothing);
    }
    let Some(policy) = policy else { return Ok(Admits::All) };
    let calendar = readable(calendar_of(store, &policy).await)?;
    let is_closed = calendar.is_some_and(|calendar| calendar.plans_from(now).is_some());
    Ok(if is_closed { Admits::Urgent } else { Admits::All })
}

/// The same, or nothing if a document is corrupt.
fn readable<T>(found: Result<Option<T>, Error>) -> Result<Option<T>, Error> {
    match found {
        Err(error) if error.is_unreadable() => {
            tracing::error!(%error, "the hours of applies cannot be read");
            Ok(None)
        }
        found => found,
    }
}

/// Whether a freeze or the hours keep a run from being started that was admitted or approved. Its workspace's lock was read before.
pub(crate) async fn must_wait(store: &dyn Store, lock: &LockRow, run: &Run, now: Timestamp) -> Result<bool, Error> {
    if lock.lock.is_lent_by(&run.id) {
        return Ok(true);
    }
    if !run.keeps_hours() {
        return Ok(active_freeze(store, lock).await?.is_some());
    }
    let policy = run.pinned.as_ref().map(|pinned| &pinned.spec.policy);
    let mut keys = keys(&lock.lock.workspace, policy);
    keys.push(global_freeze_key());
    let store = &PrefetchedStore::of(store, &keys).await?;
    if active_freeze(store, lock).await?.is_some() {
        return Ok(true);
    }
    Ok(calendar(store, &lock.lock.workspace).await?.is_some_and(|calendar| calendar.applies_from(now).is_some()))
}

/// The same, for callers whose transaction does not depend on it.
pub(crate) async fn run_must_wait(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    must_wait(store, &LockRow::load(store, &run.workspace).await?, run, now).await
}

/// Whether a policy that was read allows no apply `now`.
pub(crate) fn are_over(policy: &Policy, now: Timestamp) -> Result<bool, Error> {
    Ok(calendar_in(policy)?.is_some_and(|calendar| calendar.applies_from(now).is_some()))
}

/// The hours of a workspace for people, if its policy limits them and can be read.
pub async fn view(store: &dyn Store, workspace: &WorkspaceId, now: Timestamp) -> Result<Option<ApplyHoursView>, Error> {
    Ok(readable(calendar(store, workspace).await)?.map(|calendar| ApplyHoursView::of(&calendar, now)))
}

/// The same, by a policy that was read.
pub fn view_in(policy: &Policy, now: Timestamp) -> Option<ApplyHoursView> {
    policy.calendar().ok().flatten().map(|calendar| ApplyHoursView::of(&calendar, now))
}
