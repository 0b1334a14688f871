//! The budget of automatic approvals of each workspace. The transaction that approves a run also counts it, so neither two runs at the
//! same time nor a repeated call can exceed the budget.

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_records::config::approval_budget::SpentBudget;
use plangate_records::config::workspace::WorkspaceSpec;
use plangate_records::run::Run;

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::approval_budget_key;
use crate::table::rows::{read, write};

/// What a workspace has spent on the day of `now`.
///
/// # Errors
/// The table does not answer, or the item is corrupt.
pub async fn spent(store: &dyn Store, workspace: &WorkspaceId, now: Timestamp) -> Result<SpentBudget, Error> {
    let item = store.get(&approval_budget_key(workspace)).await?;
    Ok(SpentBudget::at(now, item.as_ref().map(read).transpose()?))
}

/// The write that counts an automatic approval of `run`. `None` if the budget of the workspace does not permit it. Without a budget
/// there is nothing to write.
pub(crate) async fn spend(
    store: &dyn Store,
    run: &Run,
    spec: &WorkspaceSpec,
    now: Timestamp,
) -> Result<Option<Vec<Write>>, Error> {
    let Some(budget) = &spec.automatic_approval_budget else { return Ok(Some(Vec::new())) };
    let counts = run.projection.as_ref().map(|projection| projection.counts).unwrap_or_default();
    let key = approval_budget_key(&run.workspace);
    let item = store.get(&key).await?;
    let spent = SpentBudget::at(now, item.as_ref().map(read).transpose()?);
    let Some(after) = spent.after(&counts, budget) else { return Ok(None) };
    let mut counted = Item::new(key, write("a budget", &after)?);
    counted.version = item.map_or(0, |item| item.version);
    Ok(Some(vec![Write::Put(counted)]))
}
