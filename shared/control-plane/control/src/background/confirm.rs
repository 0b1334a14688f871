//! Confirming applies: proposes a plan-only run of the same configuration after each apply that has to be checked
//! (`plangate_records::run::confirmation`).
//!
//! The end of an execution starts this for its run, and the schedule for all applies whose check is still open. The run is proposed in the
//! transaction that names it, so there is one, however often this is called.

use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::run::confirmation::ConfirmationResult;
use plangate_records::run::drift::LastLook;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Origin, Proposer, Run};
use serde::Serialize;

use crate::actions::propose;
use crate::actions::purge::purged_bundle;
use crate::context::StepContext;
use crate::documents::was_deleted;
use crate::error::Error;
use crate::ports::store::StoreError;
use crate::runs::confirmations::{self, ConfirmationRow};
use crate::runs::open::Proposal;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::workspaces::drift_results::DriftCheckRow;

/// How many runs are proposed for an apply at most, if each of them fails.
const TRIES: usize = 3;

/// What a call has done.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Confirmations {
    /// Proposed runs.
    pub proposed: u64,
    /// Applies for which no run could be proposed. The next call tries again.
    pub failed: u64,
}

/// Proposes the missing runs for all applies whose check is open. `bucket` is the exchange bucket, `random` the source of run ids.
///
/// # Errors
/// The list of these applies cannot be read, or there is no randomness.
pub async fn confirm_all(
    context: &StepContext<'_>,
    bucket: &str,
    mut random: impl FnMut() -> Option<[u8; 10]>,
) -> Result<Confirmations, Error> {
    let mut done = Confirmations::default();
    for applied in confirmations::open(context.store).await? {
        match confirm(context, bucket, &applied, &mut random).await {
            Ok(run) => done.proposed += u64::from(run.is_some()),
            Err(error) => {
                done.failed += 1;
                tracing::warn!(run = %applied, %error, "no run was proposed that confirms this apply");
            }
        }
    }
    Ok(done)
}

/// Proposes a run that checks the apply of `applied`, if one has to be proposed now.
///
/// # Errors
/// The bundle cannot be read, there is no randomness, or AWS does not answer.
pub async fn confirm(
    context: &StepContext<'_>,
    bucket: &str,
    applied: &RunId,
    mut random: impl FnMut() -> Option<[u8; 10]>,
) -> Result<Option<Run>, Error> {
    let none = || StoreError::Unavailable("the random number generator of the system failed".to_owned());
    let run = RunId::new(context.now, random().ok_or_else(none)?);
    let proposed = commit(context.store, run.as_str(), async || attempt(context, bucket, applied, &run).await).await?;
    if let Some(run) = &proposed {
        propose::start(context.workflow, run).await;
    }
    Ok(proposed)
}

async fn attempt(
    context: &StepContext<'_>,
    bucket: &str,
    applied: &RunId,
    run: &RunId,
) -> Result<Attempt<Option<Run>>, Error> {
    let StepContext { store, now, .. } = *context;
    if let Some(row) = RunRow::find(store, run).await? {
        // An earlier attempt was committed, and its answer was lost.
        return Ok(Attempt::Done(Some(row.run)));
    }
    let row = ConfirmationRow::find(store, applied).await?;
    let Some(mut row) = row.filter(|row| row.open) else { return Ok(Attempt::Done(None)) };
    let applied = RunRow::load(store, applied).await?.run;
    if let Some(last) = row.confirmation.runs.last() {
        let check = RunRow::load(store, last).await?.run;
        if let Some(fresh) = check.fresh_run() {
            row.confirmation.runs.pop();
            row.confirmation.runs.push(fresh.clone());
            return Ok(Attempt::WriteAndRepeat(vec![row.put()?]));
        }
        let result = ConfirmationResult::of(&applied, &check);
        if result == ConfirmationResult::Pending {
            return Ok(Attempt::Done(None));
        }
        let failed = result == ConfirmationResult::Failed && check.status == Status::Failed;
        if !failed || row.confirmation.runs.len() >= TRIES {
            return close(row);
        }
    }
    let workspace = &applied.workspace;
    if was_deleted(store, workspace).await? {
        return close(row);
    }
    let options = applied.options_of_check();
    let proposal = Proposal {
        workspace,
        kind: Kind::PlanOnly,
        on_merge: None,
        bundle: applied.bundle.digest,
        origin: Origin::Drift,
        derived_from: Some(&applied.id),
        options: &options,
        purpose: None,
        provenance: None,
        after: &[],
        proposer: &Proposer::drift(),
        actor: &Actor::gate("drift"),
    };
    row.confirmation.runs.push(run.clone());
    let mut with = vec![row.put()?];
    if options.is_default() && !applied.options.is_partial() {
        // The run is a drift check, too, so the next one is not due before its interval has passed.
        let check = DriftCheckRow::load(store, workspace).await?;
        with.push(check.put(workspace, &LastLook { run: run.clone(), at: now })?);
    }
    let proposed = propose::record(context, bucket, &proposal, run, with).await;
    if matches!(proposed, Err(Error::Refused(_))) && purged_bundle(store, workspace, &proposal.bundle).await?.is_some()
    {
        row.confirmation.runs.pop();
        return close(row);
    }
    Ok(proposed?.map(Some))
}

/// Proposes no further run.
fn close(mut row: ConfirmationRow) -> Result<Attempt<Option<Run>>, Error> {
    row.open = false;
    Ok(Attempt::Write(vec![row.put()?], None))
}
