//! Which freezes are active: that of a workspace is part of its lock, the global one has an item of its own.
//!
//! A step that admits, approves or orders reads the lock, **then** the global freeze, and writes on condition that the lock
//! has not changed. `actions/freeze.rs` relies on this order.

use plangate_api::{ErrorCode, FreezeScope, FreezeView};
use plangate_base::ids::WorkspaceId;
use plangate_records::run::freeze::{Frozen, GateFreeze};

use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::global_freeze_key;
use crate::table::rows::{self, LockRow};

/// The global freeze in the table.
pub(crate) struct GlobalFreezeRow {
    pub(crate) freeze: GateFreeze,
    pub(crate) version: u64,
}

impl GlobalFreezeRow {
    pub(crate) async fn load(store: &dyn Store) -> Result<Self, Error> {
        match store.get(&global_freeze_key()).await? {
            Some(item) => Ok(Self { freeze: rows::read(&item)?, version: item.version }),
            None => Ok(Self { freeze: GateFreeze::none(), version: 0 }),
        }
    }

    pub(crate) fn put(&self) -> Result<Write, Error> {
        let mut item = Item::new(global_freeze_key(), rows::write("the gate's freeze", &self.freeze)?);
        item.version = self.version;
        Ok(Write::Put(item))
    }
}

/// The freeze that applies to a workspace whose lock was read: its own, else the global one. The answer is valid for a
/// transaction that requires the lock to be unchanged.
pub async fn active_freeze(store: &dyn Store, lock: &LockRow) -> Result<Option<Frozen>, Error> {
    match &lock.lock.frozen {
        Some(own) => Ok(Some(own.clone())),
        None => Ok(GlobalFreezeRow::load(store).await?.freeze.frozen),
    }
}

/// The freeze that applies to a workspace, for callers whose transaction does not depend on it.
pub(crate) async fn active_freeze_of(store: &dyn Store, workspace: &WorkspaceId) -> Result<Option<Frozen>, Error> {
    active_freeze(store, &LockRow::load(store, workspace).await?).await
}

/// All freezes that apply to a workspace, for the API.
pub async fn views(store: &dyn Store, lock: &LockRow) -> Result<Vec<FreezeView>, Error> {
    let lift = format!("plangate unfreeze {} --reason TEXT", lock.lock.workspace);
    let own = lock.lock.frozen.as_ref().map(|frozen| view(FreezeScope::Workspace, frozen, lift));
    Ok(own.into_iter().chain(global_view(store).await?).collect())
}

/// The global freeze, for the API.
pub async fn global_view(store: &dyn Store) -> Result<Option<FreezeView>, Error> {
    let frozen = GlobalFreezeRow::load(store).await?.freeze.frozen;
    let lift = "plangate unfreeze --gate --reason TEXT";
    Ok(frozen.as_ref().map(|frozen| view(FreezeScope::Gate, frozen, lift.to_owned())))
}

fn view(scope: FreezeScope, frozen: &Frozen, lift: String) -> FreezeView {
    let (by, reason) = (frozen.by.name().to_owned(), frozen.reason.clone());
    FreezeView { scope, by, at: frozen.at, reason, cause: frozen.cause, lift: Some(lift) }
}

/// The refusal of an action that `frozen` forbids.
pub(crate) fn refusal(frozen: &Frozen) -> Refusal {
    refusal_with(ErrorCode::Frozen, "frozen", frozen)
}

/// The refusal of a second freeze.
pub(crate) fn already_frozen(frozen: &Frozen) -> Refusal {
    refusal_with(ErrorCode::AlreadyFrozen, "already frozen", frozen)
}

fn refusal_with(reason: ErrorCode, what: &str, frozen: &Frozen) -> Refusal {
    let (by, at) = (frozen.by.name(), frozen.at);
    let details = serde_json::json!({ "by": by, "at": at, "reason": frozen.reason });
    Refusal::new(reason, format!("{what} by `{by}` since {at}")).with(details)
}
