//! The values that only one workspace may have: its name, state, roles and bucket (`R1`).
//!
//! A workspace that is deleted or gets other values frees the old ones at once, except its state: runs may still use it. So the reservation of
//! a state stays until another workspace wants the state, and is then checked.

use std::collections::BTreeSet;

use plangate_api::ErrorCode;
use plangate_base::ids::WorkspaceId;
use plangate_records::run::Run;
use plangate_records::run::lock::LockState;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::documents::{self, workspace_spec};
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::runs::open_runs;
use crate::settings::configure::in_use::{self, User};
use crate::table::keys::{state_value, unique_key};
use crate::table::rows::{self, LockRow, RunRow};

const STATE: &str = "state";

fn unique_values(spec: &WorkspaceSpec) -> Vec<(&'static str, String)> {
    let mut values = vec![
        ("name", spec.name.clone()),
        (STATE, state_value(&spec.state)),
        ("plan_role", spec.plan_role.clone()),
        ("apply_role", spec.apply_role.clone()),
        ("sealed_bucket", spec.sealed_bucket.clone()),
    ];
    values.extend(spec.backend.as_ref().map(|backend| (STATE, state_value(&backend.location()))));
    if let Some(estate) = &spec.estate {
        values.push(("estate.plan_role", estate.plan_role.clone()));
        values.push(("estate.apply_role", estate.apply_role.clone()));
    }
    values
}

/// The writes that reserve the values of `new` for the workspace `id`, and free those that only `old` has.
pub(super) async fn writes(
    store: &dyn Store,
    id: &str,
    old: Option<&WorkspaceSpec>,
    new: Option<&WorkspaceSpec>,
) -> Result<Vec<Write>, Error> {
    let (before, after) = (old.map(unique_values).unwrap_or_default(), new.map(unique_values).unwrap_or_default());
    let mut writes = Vec::new();
    for (name, value) in after.iter().filter(|value| !before.contains(value)) {
        let key = unique_key(name, value);
        let mut item = Item::new(key.clone(), rows::write("a unique value", &id)?);
        if let Some(reserved) = store.get(&key).await? {
            let owner: WorkspaceId = rows::read(&reserved)?;
            if owner.as_str() == id {
                continue;
            }
            if *name != STATE {
                return Err(not_unique(name).into());
            }
            check_free_state(store, &owner, value).await?;
            item.version = reserved.version;
        }
        writes.push(Write::Put(item));
    }
    for (name, value) in before.iter().filter(|value| !after.contains(value) && value.0 != STATE) {
        let key = unique_key(name, value);
        if let Some(item) = store.get(&key).await? {
            writes.push(Write::Delete(key, item.version));
        }
    }
    Ok(writes)
}

fn not_unique(name: &str) -> Refusal {
    Refusal::new(ErrorCode::NotUnique, format!("another workspace uses the same `{name}`"))
}

/// Checks that the workspace for which `state` is reserved does not use it any more, nor do its open runs.
async fn check_free_state(store: &dyn Store, owner: &WorkspaceId, state: &str) -> Result<(), Error> {
    let has_state = |spec: &WorkspaceSpec| unique_values(spec).iter().any(|(name, own)| *name == STATE && own == state);
    if let Some(document) = documents::get(store, DocumentKind::Workspace, owner.as_str()).await?
        && has_state(&workspace_spec(document.spec)?)
    {
        return Err(not_unique(STATE).into());
    }
    let uses = |run: &Run| run.pinned.as_ref().is_some_and(|pinned| has_state(&pinned.spec));
    let mut runs = open_runs::of_workspace(store, owner).await?;
    // A pull request can stay open for days, and its merge applies no plan that was made with other settings.
    runs.retain(|row| !row.run.collects_approvals());
    // The index of open runs may lag, so the only run that may apply is read with the lock. The result of an apply can also be unknown.
    if let LockState::Held { run } | LockState::Quarantined { run, .. } = LockRow::load(store, owner).await?.lock.lock {
        runs.extend(RunRow::find(store, &run).await?);
    }
    let users: BTreeSet<User> = runs.iter().filter(|row| uses(&row.run)).map(|row| User::run(&row.run.id)).collect();
    Ok(in_use::check("the state", &users.into_iter().collect::<Vec<_>>())?)
}
