//! Step `authorize`: checks that the run is approved, unexpired and holds the lock, then signs the apply order (`R3`, `R7`,
//! `R9`, `R13`).

use plangate_auto_approval::is_auto_approved;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::record_format::FormatFeature;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_findings::{Detail, Finding};
use plangate_policy::Policy;
use plangate_policy_checks::are_recorded;
use plangate_records::audit::EventKind;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::approvers::SignedApproval;
use plangate_records::protocol::order::{ApprovedPlan, Signatures};
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::approvers::has_enough_people;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, ApplyRecord, Choice, DecisionRecord, Run, Surface, failure};

use crate::approvals::{agreements, reviewed_plans, signed_approvals};
use crate::conditions::forbidden;
use crate::conditions::rule::Violation;
use crate::conditions::shown::ShownReasons;
use crate::context::StepContext;
use crate::documents;
use crate::documents::pinned_policy;
use crate::error::Error;
use crate::ports::objects::{Objects, approvals_key, put_same, signatures_key};
use crate::ports::signer::Signer;
use crate::ports::store::{Store, Write};
use crate::ports::trials::Trials;
use crate::runs::orders::TaskParameters;
use crate::runs::terminate::{Termination, terminate};
use crate::runs::{orders, task_ahead};
use crate::table::keys::{
    apply_history_key, decision_key, lock_key, migration_key, pause_key, policy_key, shown_reasons_key,
    state_tracker_key, stops_key,
};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;
use crate::table::rows::{ChainRow, LockRow, write};
use crate::waiting::apply_check::awaits_check;
use crate::waiting::apply_hours;
use crate::waiting::apply_hours::must_wait;
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::stops::{Compared, Stops};
use crate::workspaces::{pauses, stops};

/// What one call has done with the run.
enum Authorized {
    /// The apply is ordered now.
    Ordered(Box<Run>, ApplyFiles),
    /// An earlier call has ordered the apply, and may have signed the order.
    OrderedBefore(Box<Run>, ApplyFiles),
    /// The run has ended.
    Ended(Status),
}

/// What the runner gets, besides the signature of the order.
struct ApplyFiles {
    /// The bytes of the order.
    order: Vec<u8>,
    /// The signed approvals, if the run needs some.
    approvals: Option<Vec<SignedApproval>>,
}

/// Orders the apply of an approved run. Called again, it writes the same order.
///
/// # Errors
/// `Ended` if the run has expired or must not be applied, `NotApproved` if there is no decision and the plan has not expired,
/// `Frozen` if an approved run must wait for the end of a freeze, the hours of applies, its forge or a check, `TakenAhead` if the task that was
/// started ahead answers the order, `NotAdmitted` if a merge has just proposed the run. Otherwise AWS does not answer.
pub async fn authorize(
    context: &StepContext<'_>,
    signer: &dyn Signer,
    trials: &dyn Trials,
    run: &RunId,
) -> Result<TaskParameters, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let authorized = commit(store, run.as_str(), async || {
        let (mut store, mut row) = PrefetchedStore::load_run(store, run).await?;
        match row.run.status {
            Status::Applying => {
                let ordered_at = row.run.apply.as_ref().map_or(now, |apply| apply.ordered_at);
                let policy = policy_of(&store, &row.run).await?;
                let order = apply_order(objects, &policy, &row.run, ordered_at).await?;
                let approvals = signed_approvals::load(&store, &row.run).await?;
                let pause = WorkspacePause::load(&store, &row.run.workspace).await?;
                // The apply may have waited for Fargate. Its order is signed, so only `conclude` can end it, with the claim.
                if lapsed(&store, &row.run, approvals.as_deref(), context).await?.is_some()
                    || broken_condition(context, &row.run, &pause).await?.is_some()
                    || forbidden::check(&store, trials, &row.run, &policy).await?.is_some()
                {
                    let is_unanswered = task_ahead::close(objects, &row.run).await?;
                    return Err(if is_unanswered { Error::ApprovalsLapsed } else { Error::TakenAhead });
                }
                return Ok(Attempt::Done(Authorized::OrderedBefore(
                    Box::new(row.run),
                    ApplyFiles { order, approvals },
                )));
            }
            Status::AwaitingApproval if !row.run.plan_expired(now) => return Err(Error::NotApproved),
            Status::AwaitingApproval | Status::Approved => {}
            Status::Proposed | Status::Queued | Status::Planning if row.run.has_merged_plan() => {
                return Err(Error::NotAdmitted);
            }
            status => return Err(Error::not_ready(status)),
        }
        // The transaction checks the lock; decisions and pinned policies never change.
        let mut keys = vec![lock_key(&row.run.workspace), pause_key(&row.run.workspace), shown_reasons_key(run)];
        keys.extend([apply_history_key(&row.run.workspace), state_tracker_key(&row.run.workspace)]);
        keys.push(migration_key(&row.run.workspace));
        keys.extend(row.run.decision.as_ref().map(|decision| decision_key(run, &decision.by)));
        keys.extend(row.run.pinned.as_ref().map(|pinned| policy_key(&pinned.policy)));
        keys.extend(is_auto_approved(&row.run).then(|| stops_key(&row.run.workspace)));
        let documents =
            apply_hours::keys(&row.run.workspace, row.run.pinned.as_ref().map(|pinned| &pinned.spec.policy));
        keys.extend(documents.clone());
        store.reuse(documents.into_iter().chain([migration_key(&row.run.workspace)]));
        store.prefetch(&keys).await?;
        let lock = LockRow::load(&store, &row.run.workspace).await?;
        if let Some(termination) = why_not(&row.run, &lock, now) {
            let status = termination.status;
            return Ok(terminate(&store, row, termination, context).await?.map(|_| Authorized::Ended(status)));
        }
        // The global freeze is read after the lock.
        if row.run.awaits_forge(now) || must_wait(&store, &lock, &row.run, now).await? {
            return Err(Error::Frozen);
        }
        if awaits_check(&store, &row.run, now).await? {
            return Err(Error::Frozen);
        }
        check_decision(&store, &row.run).await?;
        let policy = policy_of(&store, &row.run).await?;
        let required = &row.run.required_approvals;
        if !are_recorded(&policy, row.run.findings(), required) || !has_enough_people(required, &row.run) {
            return Err(invalid("it does not record all approvals that it needs"));
        }
        let approvals = signed_approvals::load(&store, &row.run).await?;
        let forbidden = forbidden::check(&store, trials, &row.run, &policy).await?;
        let migration = MigrationRow::load(&store, &row.run.workspace).await?;
        let forbidden = forbidden.or(migration.failure_of(&store, &row.run, context.format).await?);
        if let Some(failure) = forbidden.or(lapsed(&store, &row.run, approvals.as_deref(), context).await?) {
            let termination = Termination::failed(failure, Actor::gate("authorize"));
            return Ok(terminate(&store, row, termination, context).await?.map(|_| Authorized::Ended(Status::Failed)));
        }
        let pause = WorkspacePause::load(&store, &row.run.workspace).await?;
        let step = &StepContext { store: &store, ..*context };
        if let Some(termination) = broken_condition(step, &row.run, &pause).await? {
            return Ok(terminate(&store, row, termination, context).await?.map(|_| Authorized::Ended(Status::Failed)));
        }
        let mut unchanged_stops = None;
        if is_auto_approved(&row.run) {
            // The lock does not keep people from canceling a queued run, or from merging.
            let stops = Stops::load(&store, &row.run.workspace).await?;
            if let Some(finding) = stops::compare(context, &stops, &row.run, &mut Compared::default()).await?.pop() {
                let termination = Termination::failed(stopped_meanwhile(&finding), Actor::gate("authorize"));
                return Ok(terminate(&store, row, termination, context)
                    .await?
                    .map(|_| Authorized::Ended(Status::Failed)));
            }
            unchanged_stops = Some(stops.check(&row.run.workspace));
        }
        row.run.step(Status::Applying, now)?;
        let bytes = apply_order(objects, &policy, &row.run, now).await?;
        let order = Digest::of(&bytes);
        row.run.apply = Some(ApplyRecord {
            order,
            ordered_at: now,
            caller: None,
            estate_caller: None,
            exit_code: None,
            state_before: None,
            state_after: None,
            errored_state: None,
            state_lock: None,
            log: None,
            interruption: None,
        });
        row.token = None;
        let (artifact, projection) = approved_digests(&row.run)?;
        let event = EventKind::ApplyOrdered { order, artifact, projection };
        let mut writes = row.put_with_event(&store, now, &Actor::gate("authorize"), event).await?;
        // The run still holds the lock, no freeze began meanwhile, and the workspace has not left.
        writes.extend([lock.check(), migration.check()]);
        writes.extend(unchanged_stops);
        writes.extend(Box::pin(begin_or_check_pause(step, &row.run, pause)).await?);
        Ok(Attempt::Write(writes, Authorized::Ordered(Box::new(row.run), ApplyFiles { order: bytes, approvals })))
    })
    .await?;
    match authorized {
        Authorized::Ordered(run, files) => put_signed(objects, signer, &run, &files, false).await,
        Authorized::OrderedBefore(run, files) => put_signed(objects, signer, &run, &files, true).await,
        Authorized::Ended(status) => Err(Error::Ended { status }),
    }
}

/// How a run ends that must not be applied.
fn why_not(run: &Run, lock: &LockRow, now: Timestamp) -> Option<Termination> {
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
/// prove an approval. An automatic approval also needs everything that it is based on, and a workspace that still allows it.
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
    if decision.by == Actor::Automatic || decision.surface == Surface::Automatic {
        let (_, workspace) = documents::workspace(store, &run.workspace).await?;
        if !is_auto_approved(run) || !workspace.approves_automatically() {
            return Err(invalid("it does not meet the conditions for auto-approval"));
        }
    }
    Ok(())
}

/// Why the approvals of an approved run are not enough any more, if so.
async fn lapsed(
    store: &dyn Store,
    run: &Run,
    signed: Option<&[SignedApproval]>,
    context: &StepContext<'_>,
) -> Result<Option<PhaseFailure>, Error> {
    let now = context.now;
    if !agreements::are_enough(store, run, now).await? {
        let detail = "an approver has lost a permission, an identity or a group membership, and the remaining approvals are not enough";
        return Ok(Some(failure(lapse_reason(context), detail)));
    }
    if let Some(doubt) = Box::pin(reviewed_plans::lapse(store, run, now)).await? {
        let detail = format!("the review of the pull request no longer stands for an approval ({doubt})");
        return Ok(Some(failure(lapse_reason(context), detail)));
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

    let failure = failure(lapse_reason(context), format!("the run requires a new manual approval, because {why}"));
    let rolled_back_in = unshown.iter().find_map(Violation::rolled_back_in).map(str::to_owned);
    Ok(Some(Termination { rolled_back_in, ..Termination::failed(failure, Actor::gate("authorize")) }))
}

/// The writes with which a rollback or an urgent run pauses. Any apply is ordered on condition that the pause has not changed.
async fn begin_or_check_pause(
    context: &StepContext<'_>,
    run: &Run,
    pause: WorkspacePause,
) -> Result<Vec<Write>, Error> {
    let Some(event) = pauses::event_of_ordered_apply(context, run, &Actor::gate("authorize")).await? else {
        return Ok(vec![pause.check()]);
    };
    let mut ledger = ChainRow::of_workspace(context.store, &run.workspace).await?;
    let mut writes = pauses::begin(context, pause, &mut ledger, &event).await?;
    writes.extend(ledger.writes()?);
    Ok(writes)
}

fn lapse_reason(context: &StepContext<'_>) -> FailureReason {
    if context.format.allows(FormatFeature::LapsedApprovals) {
        FailureReason::ApprovalsLapsed
    } else {
        FailureReason::ApplyNotStarted
    }
}

/// The end of an automatically approved run that has the finding of a newer stop.
fn stopped_meanwhile(finding: &Finding) -> PhaseFailure {
    let stop = finding.detail.as_ref().map(Detail::to_path).unwrap_or_default();
    failure(
        FailureReason::ApprovalsLapsed,
        format!("the run requires manual approval, because it may bring back {stop}"),
    )
}

fn invalid(error: &str) -> Error {
    Error::RecordInvalid { what: "an approved run", error: error.to_owned() }
}

/// The digests of the plan and the projection, if the recorded decision approves that projection.
fn approved_digests(run: &Run) -> Result<(Digest, Digest), Error> {
    let plan = run.plan.as_ref().ok_or_else(|| invalid("it has no plan"))?;
    let projection = run.projection.as_ref().ok_or_else(|| invalid("it has no redacted plan"))?.object.digest;
    let decision = run.decision.as_ref().ok_or_else(|| invalid("it has no decision"))?;
    if decision.choice != Choice::Approve || decision.projection != projection {
        return Err(invalid("its decision does not approve its redacted plan"));
    }
    Ok((plan.artifact.digest, projection))
}

/// The policy of a run that was prepared.
async fn policy_of(store: &dyn Store, run: &Run) -> Result<Policy, Error> {
    let pinned = run.pinned.as_ref().ok_or_else(|| invalid("it was not prepared"))?;
    pinned_policy(store, &pinned.policy).await
}

async fn apply_order(
    objects: &dyn Objects,
    policy: &Policy,
    run: &Run,
    ordered_at: Timestamp,
) -> Result<Vec<u8>, Error> {
    let (_, projection) = approved_digests(run)?;
    let pinned = run.pinned.as_ref().ok_or_else(|| invalid("it was not prepared"))?;
    let plan = run.plan.as_ref().ok_or_else(|| invalid("it has no plan"))?;
    let mut order = orders::unapproved(objects, run, pinned, Phase::Apply, ordered_at, plan.expires_at).await?;
    let live = plan.reads.iter().filter(|read| read.live);
    order.approved = Some(ApprovedPlan {
        artifact: plan.artifact.clone(),
        projection,
        withhold: policy.withhold.clone(),
        public_values: policy.public_values.clone(),
        lock_file: plan.lock_file.clone(),
        state: plan.state.clone(),
        live_outputs: live.map(|read| (read.workspace.clone(), read.outputs.digest)).collect(),
    });
    orders::bytes(&order)
}

/// Writes the signed approvals, the apply order and its signature. If the order may have been signed before, an existing signature is kept.
async fn put_signed(
    objects: &dyn Objects,
    signer: &dyn Signer,
    run: &Run,
    files: &ApplyFiles,
    may_be_signed: bool,
) -> Result<TaskParameters, Error> {
    let invalid = |error: &str| Error::RecordInvalid { what: "a work order for an apply", error: error.to_owned() };
    let apply = run.apply.as_ref().ok_or_else(|| invalid("the run has no work order for its apply"))?;
    if let Some(approvals) = &files.approvals {
        let bytes = write("signed approvals", approvals)?.into_bytes();
        if !put_same(objects, &approvals_key(&run.workspace, &run.id), &bytes).await? {
            return Err(invalid("the bucket has other signed approvals for the run"));
        }
    }
    orders::put(objects, run, Phase::Apply, &apply.order, &files.order).await?;
    let key = signatures_key(&run.workspace, &run.id);
    if !may_be_signed || objects.head(&key).await?.is_none() {
        let signatures = Signatures { signatures: vec![signer.sign(&apply.order).await?] };
        // Two calls at once sign the same bytes, so either signature is valid.
        objects.put_new(&key, write("signatures", &signatures)?.into_bytes()).await?;
    }
    task_ahead::hand_over(objects, run).await?;
    let pinned = run.pinned.as_ref().ok_or_else(|| invalid("the run was not prepared"))?;
    Ok(TaskParameters::of(run, &pinned.spec, Phase::Apply))
}
