//! The budgets of automatic approvals, of each workspace and of the installation. The transaction that approves a run also counts it, so
//! neither two runs at the same time nor a repeated call can exceed a budget.

use std::num::NonZeroU32;

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::settings::approval_budget::{ApprovalBudget, SpentBudget};
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{approval_budget_key, global_approval_budget_key};
use crate::table::rows::{read, write};

/// What a workspace has spent on the day of `now`.
pub async fn spent(store: &dyn Store, workspace: &WorkspaceId, now: Timestamp) -> Result<SpentBudget, Error> {
    let item = store.get(&approval_budget_key(workspace)).await?;
    Ok(SpentBudget::at(now, item.as_ref().map(read).transpose()?))
}

/// The writes that count an automatic approval of `run`. `None` if the budget of the workspace does not permit it, or if the installation
/// has had `most_per_day` already. Without a budget there is nothing to write.
pub(crate) async fn spend(
    store: &dyn Store,
    run: &Run,
    spec: &WorkspaceSpec,
    most_per_day: Option<NonZeroU32>,
    now: Timestamp,
) -> Result<Option<Vec<Write>>, Error> {
    let of_installation = most_per_day.map(|most| ApprovalBudget { runs: Some(most.get()), changes: None });
    let budgets = [
        (approval_budget_key(&run.workspace), spec.automatic_approval_budget),
        (global_approval_budget_key(), of_installation),
    ];
    let counts = run.projection.as_ref().map(|projection| projection.counts).unwrap_or_default();
    let mut writes = Vec::new();
    for (key, budget) in budgets {
        let Some(budget) = budget else { continue };
        let item = store.get(&key).await?;
        let spent = SpentBudget::at(now, item.as_ref().map(read).transpose()?);
        let Some(after) = spent.after(&counts, &budget) else { return Ok(None) };
        let mut counted = Item::new(key, write("a budget", &after)?);
        counted.version = item.map_or(0, |item| item.version);
        writes.push(Write::Put(counted));
    }
    Ok(Some(writes))
}
