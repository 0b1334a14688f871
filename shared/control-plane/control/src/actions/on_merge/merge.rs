//! A merge proposes the run of its pull request a second time, now for the workspace lock.

use plangate_api::{ErrorCode, ProposeRequest};
use plangate_base::ids::{Person, RunId};
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::{Outdated, ReviewGap};
use plangate_records::run::provenance::Provenance;
use plangate_records::run::{Actor, EarlierRun, Proposer, Run};

use super::{reconciler, set_aside};
use crate::actions::cancel::cancel_if_open;
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::limits;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::waiting::queue::wake;
use crate::workspaces::workspace_overview;
use crate::written_text::redact_purpose;

/// The run of a merged pull request's last commit, and what the reconciler knows about the merge.
#[derive(Debug, Clone)]
pub struct MergedPlan {
    /// The run.
    pub run: RunId,
    /// Who uploaded the bundle from the target branch, if that is known.
    pub uploaded_by: Option<Person>,
    /// Whether the apply also brings another merge or push.
    pub has_other_merges: bool,
}

/// The apply that a merge asks for, after every check of its proposal.
pub(crate) struct Merge<'a> {
    pub(crate) request: &'a ProposeRequest,
    pub(crate) provenance: &'a Provenance,
    pub(crate) proposer: &'a Proposer,
    pub(crate) actor: &'a Actor,
    pub(crate) after: &'a [EarlierRun],
}

pub(crate) enum MergeResult {
    Proposed(Box<Run>),
    /// The run has ended. Without a cause, it had failed or found no changes.
    NeedsFreshRun(Option<Outdated>),
}

/// Proposes the apply of the pull request's own plan, or ends its run. Called again, it returns the same.
///
/// # Errors
/// A refusal if somebody has rejected or canceled the run, because then no fresh run may follow. Otherwise AWS does not answer.
pub(crate) async fn propose_merge(
    context: &StepContext<'_>,
    plan: &MergedPlan,
    merge: &Merge<'_>,
) -> Result<MergeResult, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let (mut run, token) = commit(store, plan.run.as_str(), async || {
        let mut row = RunRow::load(store, &plan.run).await?;
        let token = row.token.clone();
        let (None, Some(source), Some(uploaded_by)) =
            (obstacle(&row.run, plan, merge, now), &merge.provenance.pull_request, plan.uploaded_by.clone())
        else {
            return Ok(Attempt::Done((row.run, token)));
        };

        let mut ledger = ChainRow::of_workspace(store, &row.run.workspace).await?;
        limits::count_end(&mut ledger, &row.run.proposer);
        limits::count_proposal(&mut ledger, merge.proposer, merge.actor)?;
        take_over(&mut row.run, plan, merge, now)?;
        workspace_overview::note_run(&mut ledger, &row.run);

        let (proposer, pull_request) = (merge.proposer.clone(), Box::new(source.clone()));
        let event = EventKind::MergeProposed { proposer, pull_request, uploaded_by };
        ledger.append(now, merge.actor, EventKind::RunMerged { run: plan.run.clone() })?;
        let mut writes = row.put_with_event(store, now, merge.actor, event).await?;
        writes.extend(ledger.writes()?);
        Ok(Attempt::Write(writes, (row.run, token)))
    })
    .await?;
    if run.has_merged_plan() {
        // If this call is lost, the sweeper repeats it.
        if run.status == Status::Proposed
            && let Some(token) = token
        {
            wake(workflow, &run.id, &token).await;
        }
        while let Some(fresh) = run.fresh_run().cloned() {
            run = RunRow::load(store, &fresh).await?.run;
        }
        return Ok(MergeResult::Proposed(Box::new(run)));
    }

    // The run has to end before another one is proposed, or a rejection could come in between and stop nothing.
    let cause = if run.status.is_terminal() { None } else { obstacle(&run, plan, merge, now) };
    if let Some(cause) = cause {
        run = set_aside(context, &run.id, cause).await?;
    }
    if !run.status.is_terminal() {
        cancel_if_open(context, &reconciler(), &run.id, Outdated::Unfinished.clause()).await?;
        run = RunRow::load(store, &run.id).await?.run;
    }
    if let Some(by) = run.withdrawn_before_merge_by() {
        let message = format!("`{}` has withdrawn the plan of this commit, so its merge starts no apply", by.name());
        return Err(Refusal::new(ErrorCode::AlreadyDecided, message).into());
    }
    Ok(MergeResult::NeedsFreshRun(run.outdated().or(cause)))
}

/// Why the merge cannot propose `run`. What can still change before the run has the lock is checked then.
fn obstacle(run: &Run, plan: &MergedPlan, merge: &Merge<'_>, now: Timestamp) -> Option<Outdated> {
    let own_uploader = run.on_merge.as_ref().map(|on_merge| &on_merge.uploaded_by);
    [
        (Outdated::Unfinished, !run.collects_approvals()),
        (Outdated::OtherFiles, run.bundle.digest != merge.request.bundle),
        // Authors can edit the job of their pull request, so only the upload of another principal shows what was merged.
        (Outdated::SameUploader, plan.uploaded_by.is_none() || plan.uploaded_by.as_ref() == own_uploader),
        (Outdated::Expired, run.plan_expired(now)),
    ]
    .into_iter()
    .find_map(|(cause, holds)| holds.then_some(cause))
}

/// Gives the run all that a fresh run of the merge would have begun with.
fn take_over(run: &mut Run, plan: &MergedPlan, merge: &Merge<'_>, now: Timestamp) -> Result<(), Error> {
    run.step(Status::Proposed, now)?;
    run.proposed_at = now;
    run.proposer = merge.proposer.clone();
    run.purpose = merge.request.purpose.as_ref().map(redact_purpose).map(Box::new);
    run.provenance = Some(Box::new(merge.provenance.clone()));
    run.after = merge.after.to_vec();
    if let Some(source) = run.pull_request_mut() {
        // It is the reviewed plan itself.
        source.reviewed = None;
    }
    if plan.has_other_merges
        && let Some(on_merge) = &mut run.on_merge
    {
        on_merge.review_gap.get_or_insert(ReviewGap::OtherMerge);
    }
    Ok(())
}
