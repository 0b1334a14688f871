//! An old plan misses the drift since it was made. So a plan-only run has to show the same before it is applied.
//!
//! That run can only prevent the apply. What is applied is still the plan file that people approved (`R9`).

use plangate_base::types::Kind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::{MAX_UNCHECKED_AGE_SECONDS, Outdated};
use plangate_records::run::{Origin, Proposer, Run};

use super::{end_if, reconciler};
use crate::actions::propose::{record_with, start};
use crate::context::StepContext;
use crate::error::Error;
use crate::runs::open::{Proposal, id_after};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;

/// Whether the age of its plan lets an approved run go on. Otherwise this proposes the check, waits for it, or ends the run.
pub(crate) async fn is_recent_or_rechecked(context: &StepContext<'_>, run: &Run) -> Result<bool, Error> {
    let (Some(on_merge), Some(plan)) = (&run.on_merge, &run.plan) else { return Ok(true) };
    let Some(check) = &on_merge.recheck else {
        if plan.received_at.seconds_until(context.now) <= MAX_UNCHECKED_AGE_SECONDS {
            return Ok(true);
        }
        return propose(context, run).await.map(|()| false);
    };
    let check = RunRow::load(context.store, check).await?.run;
    if !check.status.is_terminal() {
        return Ok(false);
    }

    // The redacted plan has the drift too.
    let changes = |run: &Run| run.projection.as_ref().map(|projection| projection.object.digest);
    let cause = match &check.plan {
        Some(new) if new.state != plan.state => Outdated::OtherState,
        _ if check.status != Status::Planned || changes(&check) != changes(run) => Outdated::OtherChanges,
        _ => return Ok(true),
    };
    end_if(context, &run.id, cause, |run| run.status == Status::Approved).await.map(|_| false)
}

async fn propose(context: &StepContext<'_>, run: &Run) -> Result<(), Error> {
    let id = id_after(&run.id, "recheck", context.now);
    let proposer = Proposer { arn: "gate:pull-requests".to_owned(), ..Proposer::drift() };
    let proposal = Proposal {
        workspace: &run.workspace,
        kind: Kind::PlanOnly,
        on_merge: None,
        bundle: run.bundle.digest,
        origin: Origin::Ci,
        derived_from: Some(&run.id),
        options: &run.options,
        // It names the pull request, so the end of the check wakes the reconciler.
        purpose: run.purpose.as_deref(),
        provenance: None,
        after: &[],
        proposer: &proposer,
        actor: &reconciler(),
    };
    let check = commit(context.store, id.as_str(), async || {
        let mut row = RunRow::load(context.store, &run.id).await?;
        let is_approved = row.run.status == Status::Approved;
        let Some(on_merge) = row.run.on_merge.as_mut().filter(|one| is_approved && one.recheck.is_none()) else {
            return Ok(Attempt::Done(None));
        };
        on_merge.recheck = Some(id.clone());
        Ok(record_with(context, &proposal, run.bundle.clone(), &id, vec![row.put()?]).await?.map(Some))
    })
    .await?;
    if let Some(check) = check {
        start(context.workflow, &check).await;
    }
    Ok(())
}
