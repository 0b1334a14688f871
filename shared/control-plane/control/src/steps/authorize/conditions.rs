//! The conditions of an apply. [`check`] is their one list, and runs before every start of a task.

use plangate_auto_approval::is_auto_approved;
use plangate_base::time::Timestamp;
use plangate_findings::Detail;
use plangate_policy::Policy;
use plangate_policy_checks::are_recorded;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::approvers::SignedApproval;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::approvers::has_enough_people;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, DecisionRecord, Run, Surface, failure};
use plangate_records::state::StateRelation;

use super::work_order::invalid;
use crate::approvals::{agreements, signed_approvals};
use crate::conditions::forbidden;
use crate::conditions::rule::Violation;
use crate::conditions::shown::ShownReasons;
use crate::context::StepContext;
use crate::documents;
use crate::documents::pinned_policy;
use crate::error::Error;
use crate::ports::store::{Store, Write};
use crate::ports::trials::Trials;
use crate::runs::terminate::Termination;
use crate::table::keys::{
    apply_history_key, decision_key, lock_key, migration_key, pause_key, policy_key, shown_reasons_key,
    state_tracker_key, stops_key,
};
use crate::table::prefetch::PrefetchedStore;
use crate::table::rows;
use crate::table::rows::LockRow;
use crate::waiting::apply_hours;
use crate::waiting::approved_run::apply_must_wait;
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::state_tracker::StateTrackerRow;
use crate::workspaces::stops::{Compared, Stops};
use crate::workspaces::{pauses, stops};

pub(super) enum Checked {
    Passed(Box<Passed>),
    /// The run keeps its approval, and is checked again from the start.
    Waits,
    Ends(Box<Termination>),
}

/// What the conditions have read.
pub(super) struct Passed {
    pub(super) policy: Policy,
    pub(super) approvals: Option<Vec<SignedApproval>>,
    pub(super) pause: WorkspacePause,
    /// The transaction fails if the lock, a freeze, the migration or the stopped changes are no longer what was read.
    pub(super) unchanged: Vec<Write>,
}

/// The order matters. The run is `applying` if it has waited for a task.
pub(super) async fn check(
    context: &StepContext<'_>,
    store: &dyn Store,
    trials: &dyn Trials,
    run: &Run,
) -> Result<Checked, Error> {
    let now = context.now;
    let ends = |termination| Ok(Checked::Ends(Box::new(termination)));
    let fails = |failure| ends(Termination::failed(failure, Actor::gate("authorize")));

    // Before any wait, so that an expired run ends and frees its lock even during a freeze.
    let lock = LockRow::load(store, &run.workspace).await?;
    if let Some(termination) = not_applicable(run, &lock, now) {
        return ends(termination);
    }

    // Waits come before the approvals, which must hold when the apply starts, and not when it began to wait. The global freeze is
    // read after the lock, because the transaction checks the lock, but not that freeze.
    if apply_must_wait(store, &lock, run, now).await? {
        return Ok(Checked::Waits);
    }

    // Other steps can write the record, so it proves neither the decision nor how many people were needed.
    check_decision(store, run).await?;
    let policy = policy_of(store, run).await?;
    check_required_approvals(&policy, run)?;

    // No approval overrides `forbid` or a migration, so a run that has both problems names these.
    let approvals = signed_approvals::load(store, run).await?;
    if let Some(failure) = forbidden::check(store, trials, run, &policy).await? {
        return fails(failure);
    }
    let migration = MigrationRow::load(store, &run.workspace).await?;
    if let Some(failure) = migration.failure_of(store, run).await? {
        return fails(failure);
    }
    if let Some(failure) = behind_recorded_state(store, run).await? {
        return fails(failure);
    }

    // An approver can have lost a permission since the approval, and a review or a signature can have ended.
    if let Some(failure) = lapsed(store, run, approvals.as_deref(), context).await? {
        return fails(failure);
    }

    // An approval covers only what the approver was shown.
    let pause = WorkspacePause::load(store, &run.workspace).await?;
    if let Some(termination) = broken_condition(&StepContext { store, ..*context }, run, &pause).await? {
        return ends(termination);
    }

    // Last, because it compares whole plans. The lock does not keep people from canceling a queued run, or from merging.
    let mut unchanged = vec![lock.check(), migration.check()];
    if is_auto_approved(run) {
        let stops = Stops::load(store, &run.workspace).await?;
        if let Some(failure) = stopped_meanwhile(context, &stops, run).await? {
            return fails(failure);
        }
        unchanged.push(stops.check(&run.workspace));
    }
    Ok(Checked::Passed(Box::new(Passed { policy, approvals, pause, unchanged })))
}

async fn allows_auto_approval(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    let (_, workspace) = documents::workspace(store, &run.workspace).await?;
    Ok(workspace.approves_automatically())
}

/// Reads in one request most of what [`check`] needs.
pub(super) async fn prefetch(store: &mut PrefetchedStore<'_>, run: &Run) -> Result<(), Error> {
    let workspace = &run.workspace;
    // The transaction checks the lock; decisions and pinned policies never change.
    let mut keys = vec![lock_key(workspace), pause_key(workspace), shown_reasons_key(&run.id)];
    keys.extend([apply_history_key(workspace), state_tracker_key(workspace), migration_key(workspace)]);
    keys.extend(run.decision.as_ref().map(|decision| decision_key(&run.id, &decision.by)));
    keys.extend(run.pinned.as_ref().map(|pinned| policy_key(&pinned.policy)));
    if is_auto_approved(run) {
        keys.push(stops_key(workspace));
    }

    let documents = apply_hours::keys(workspace, run.pinned.as_ref().map(|pinned| &pinned.spec.policy));
    keys.extend(documents.clone());
    store.reuse(documents.into_iter().chain([migration_key(workspace)]));
    Ok(store.prefetch(&keys).await?)
}

fn check_required_approvals(policy: &Policy, run: &Run) -> Result<(), Error> {
    let required = &run.required_approvals;
    if !are_recorded(policy, run.findings(), required) || !has_enough_people(required, run) {
        return Err(invalid("it does not record all approvals that it needs"));
    }
    Ok(())
}

/// The policy of a run that was prepared.
pub(super) async fn policy_of(store: &dyn Store, run: &Run) -> Result<Policy, Error> {
    let pinned = run.pinned.as_ref().ok_or_else(|| invalid("it was not prepared"))?;
    pinned_policy(store, &pinned.policy).await
}

/// How a run ends that was not approved in time, is never applied, or has lost its lock.
fn not_applicable(run: &Run, lock: &LockRow, now: Timestamp) -> Option<Termination> {
    let actor = Actor::gate("authorize");
    let failed = |reason, detail: &str| Some(Termination::failed(failure(reason, detail), actor.clone()));
    if run.status == Status::AwaitingApproval {
        Some(Termination::expired(run, actor))
    } else if run.is_preview() {
        failed(FailureReason::KindMismatch, "runs of this kind are never applied")
    } else if run.plan_expired(now) {
        failed(FailureReason::PlanExpired, "the plan expired after it was approved")
    } else if !lock.lock.held_by(&run.id, run.fence) {
        failed(FailureReason::LockLost, "the run does not hold the workspace's lock")
    } else {
        None
    }
}

/// Compares the decision in the run's record with the one that was stored in the same transaction: the record alone does not
/// prove an approval. An automatic approval also needs everything that it is based on.
async fn check_decision(store: &dyn Store, run: &Run) -> Result<(), Error> {
    let decision = run.decision.as_ref().ok_or_else(|| invalid("it has no decision"))?;
    // `guard` cannot write a person's decision. It only chooses one of the approvals that were stored before the merge.
    if run.has_merged_plan() && agreements::is_stored(store, run, decision).await? {
        return Ok(());
    }
    let stored = store.get(&decision_key(&run.id, &decision.by)).await?;
    let stored: DecisionRecord = rows::read(&stored.ok_or_else(|| invalid("its decision was never stored"))?)?;
    if *decision != stored {
        return Err(invalid("its decision differs from the stored one"));
    }
    let is_automatic = decision.by == Actor::Automatic || decision.surface == Surface::Automatic;
    if is_automatic && !is_auto_approved(run) {
        return Err(invalid("it does not meet the conditions for auto-approval"));
    }
    Ok(())
}

/// The failure of a run whose plan lacks a state that another plan has recorded since. The runner would not notice that if the
/// newer state has been replaced by the older one again.
async fn behind_recorded_state(store: &dyn Store, run: &Run) -> Result<Option<PhaseFailure>, Error> {
    let tracker = StateTrackerRow::load(store, &run.workspace).await?.tracker;
    if run.unlocks() {
        return Ok(None);
    }
    let (Some(plan), Some(recorded)) = (&run.plan, tracker.expected()) else { return Ok(None) };
    if matches!(plan.state.relation_to(&recorded.state), StateRelation::Same | StateRelation::Successor) {
        return Ok(None);
    }
    let detail = format!(
        "the state has changed since the plan: the plan was made from {}, and {} has found {}",
        plan.state, recorded.run, recorded.state
    );
    Ok(Some(failure(FailureReason::StateIdentityMismatch, detail)))
}

/// Why the approvals of an approved run are not enough any more, if so.
async fn lapsed(
    store: &dyn Store,
    run: &Run,
    signed: Option<&[SignedApproval]>,
    context: &StepContext<'_>,
) -> Result<Option<PhaseFailure>, Error> {
    let now = context.now;
    if is_auto_approved(run) && !allows_auto_approval(store, run).await? {
        let detail = "the run requires manual approval, because auto-approval is turned off";
        return Ok(Some(failure(FailureReason::ApprovalsLapsed, detail)));
    }
    if !agreements::are_enough(store, run, now).await? {
        let detail = "an approver has lost a permission, an identity or a group membership, and the remaining approvals are not enough";
        return Ok(Some(failure(FailureReason::ApprovalsLapsed, detail)));
    }
    let problem = signed_approvals::problem(run, signed.unwrap_or_default(), now);
    Ok(problem.map(|problem| failure(FailureReason::ApprovalNotSigned, problem)))
}

/// How a run ends if a condition of auto-approval is broken or the workspace is paused, and no approver was shown that.
async fn broken_condition(
    context: &StepContext<'_>,
    run: &Run,
    pause: &WorkspacePause,
) -> Result<Option<Termination>, Error> {
    let shown = ShownReasons::load(context.store, &run.id).await?;
    let unshown = shown.unshown(context, run).await?;
    let why = match unshown.first() {
        Some(first) => Some(first.to_string()),
        None => pauses::why_not_applied(context.store, pause, run, shown.pause).await?,
    };
    let Some(why) = why else { return Ok(None) };

    let failure =
        failure(FailureReason::ApprovalsLapsed, format!("the run requires a new manual approval, because {why}"));
    let rolled_back_in = unshown.iter().find_map(Violation::rolled_back_in).map(str::to_owned);
    Ok(Some(Termination { rolled_back_in, ..Termination::failed(failure, Actor::gate("authorize")) }))
}

/// The end of an automatically approved run that has the finding of a newer stop.
async fn stopped_meanwhile(context: &StepContext<'_>, stops: &Stops, run: &Run) -> Result<Option<PhaseFailure>, Error> {
    let Some(finding) = stops::compare(context, stops, run, &mut Compared::default()).await?.pop() else {
        return Ok(None);
    };
    let stop = finding.detail.as_ref().map(Detail::to_path).unwrap_or_default();
    let detail = format!("the run requires manual approval, because it may bring back {stop}");
    Ok(Some(failure(FailureReason::ApprovalsLapsed, detail)))
}
