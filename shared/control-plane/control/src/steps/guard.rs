//! Step `guard`: evaluates the guardrails on the plan, before any reviewer and without network access (`R30`-`R35`).

mod apply_check;
mod evaluation;
mod merged_plan;
mod recording;
mod repeated_plan;

use plangate_auto_approval::rules::Engines;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_policy_checks::Installation;
use plangate_records::audit::EventKind;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};
use serde::Serialize;

use self::evaluation::{Evaluation, evaluate, refusal};
use crate::approvals::shown_findings;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Store;
use crate::runs::task_ahead::TaskAhead;
use crate::runs::terminate::{TerminatedRun, Termination, terminate};
use crate::table::keys::{apply_history_key, migration_key, pause_key, policy_key, state_tracker_key, stops_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::migration::MigrationRow;

/// The next state of the run's execution.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Route {
    /// The run has ended, because its plan is not to be applied.
    Planned,
    /// The automatic reviewer checks the run.
    Review,
    /// A person decides.
    Ask,
    /// The run is approved: automatically, or by the approvals that its pull request has collected.
    Approved,
}

/// The answer of `guard` and `review` to the state machine. The outcome itself is in the run's record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Guarded {
    /// The next state.
    pub route: Route,
    /// How long a person may take to decide, in seconds: until the plan expires (`R13`), and at least 1.
    pub seconds_left: u32,
    /// Whether the reviewer examines the run while the person decides.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub in_shadow: bool,
    /// Whether a model is asked what will fail, while the run goes on.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub warns: bool,
    /// The task to start before a person is asked, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ahead: Option<TaskAhead>,
}

impl Guarded {
    /// The answer for a run that continues by `route`. Step Functions accepts no time-out below one second.
    pub(crate) fn by(route: Route, run: &Run, now: Timestamp) -> Self {
        let seconds_left = run.plan.as_ref().map_or(1, |plan| now.seconds_until(plan.expires_at)).max(1);
        let in_shadow = route == Route::Ask && run.is_reviewed_in_shadow();
        let ahead = if matches!(route, Route::Ask | Route::Review) { TaskAhead::of(run, now) } else { None };
        let warns = matches!(route, Route::Ask | Route::Planned) && run.warning_model().is_some();
        Self { route, seconds_left, in_shadow, warns, ahead }
    }
}

/// Evaluates the guardrails and records the outcome. If they cannot be evaluated, the run is ineligible for automatic approval
/// (`R32`). `engine` evaluates custom Rego rules and the rule sets. `installation` identifies plangate's own resources (`R35`).
///
/// # Errors
/// `NotAdmitted` or `Frozen` if a merged plan has to wait. Otherwise the run has another status, or AWS does not answer.
pub async fn guard(
    context: &StepContext<'_>,
    engine: &dyn Engines,
    installation: &Installation,
    run: &RunId,
) -> Result<Guarded, Error> {
    let StepContext { store, now, .. } = *context;
    let (mut store, row) = PrefetchedStore::load_run(store, run).await?;

    // A repeated call must not evaluate again: people may have read the findings.
    if let Some(route) = recorded_route(&row.run) {
        return Ok(Guarded::by(route, &row.run, now));
    }
    // This plan was evaluated before its merge, and has collected approvals since.
    if row.run.has_merged_plan() {
        let run = Box::pin(merged_plan::decide(context, engine, installation, &row.run)).await?;
        return Ok(Guarded::by(recorded_route(&run).ok_or(Error::not_ready(run.status))?, &run, now));
    }

    // Outside the transaction, which a conflict repeats: a large plan takes seconds.
    prefetch(&mut store, &row.run).await?;
    let history = ApplyHistory::load(&store, &row.run.workspace).await?;
    let migration = MigrationRow::load(&store, &row.run.workspace).await?;
    let evaluation = evaluate(&store, context, engine, installation, &row.run, &history, &migration).await?;

    // A preview only shows what would refuse it. A migration's failure wins, because no other plan would help.
    let mut refused = None;
    if !row.run.is_preview() {
        let noted = Run { configuration_notes: Box::new(evaluation.notes.clone()), ..row.run.clone() };
        refused = Box::pin(refusal(&store, &noted, &history, &evaluation.outcome, now)).await?;
    }
    let refused = migration.failure_of(&store, &row.run).await?.or(refused);

    let shown = evaluation.summary.findings.as_ref();
    let check_result = Box::pin(apply_check::record(context, &row.run, &evaluation.outcome, shown)).await?;

    let mut first = Some(row);
    let guarded = commit(&store, run.as_str(), async || {
        let mut row = match first.take() {
            Some(row) => row,
            None => RunRow::load(&store, run).await?,
        };
        // Another call, or a cancellation, can have come during the evaluation.
        if let Some(route) = recorded_route(&row.run) {
            return Ok(Attempt::Done(Guarded::by(route, &row.run, now)));
        }
        if row.run.status != Status::Evaluating || row.run.projection.is_none() {
            return Err(Error::not_ready(row.run.status));
        }

        let events = recording::put_into_run(context, &mut row.run, &evaluation).await?;
        let beside = recording::writes_beside(run, &evaluation, check_result.clone(), now)?;
        Ok(route(context, &store, row, &evaluation, refused.clone(), events).await?.with(beside))
    })
    .await?;
    if refused.is_some() { Err(Error::Ended { status: Status::Failed }) } else { Ok(guarded) }
}

/// Decides where an evaluated run goes. The first case that fits holds.
async fn route(
    context: &StepContext<'_>,
    store: &dyn Store,
    mut row: RunRow,
    evaluation: &Evaluation,
    refused: Option<PhaseFailure>,
    events: Vec<EventKind>,
) -> Result<Attempt<Guarded>, Error> {
    let (now, actor, outcome) = (context.now, Actor::gate("guard"), &evaluation.outcome);
    let ended = |ended: TerminatedRun| Guarded::by(Route::Planned, &ended.run, now);

    // Nobody is asked about a plan that is never applied, that no merge could apply, or that an earlier run has too.
    let is_forbidden = row.run.awaits_merge() && outcome.forbidden_by().is_some();
    if row.run.kind == Kind::PlanOnly || is_forbidden || row.run.kept_run().is_some() {
        let mut termination = Termination::new(Status::Planned, actor);
        termination.events.extend(events);
        return Ok(terminate(store, row, termination, context).await?.map(ended));
    }

    // Before any reviewer or person, because no approval overrides a refusal.
    if let Some(failure) = refused {
        let termination = Termination { events, ..Termination::failed(failure, actor) };
        return Ok(terminate(store, row, termination, context).await?.map(ended));
    }

    // Only a plan without findings reaches the automated reviewer. All others go to a person.
    let mut route = Route::Ask;
    if row.run.is_to_be_reviewed(row.run.kind, outcome) {
        row.run.step(Status::Reviewing, now)?;
        route = Route::Review;
    }
    let mut writes = row.put_with_events(store, now, &actor, events).await?;
    // In the same transaction, so that no approval is recorded without what its approver was shown.
    let findings = evaluation.summary.findings.clone();
    let findings = findings.unwrap_or_else(|| shown_findings::from_records(&outcome.findings));
    writes.push(shown_findings::put(&row.run.id, &findings)?);
    Ok(Attempt::Write(writes, Guarded::by(route, &row.run, now)))
}

async fn prefetch(store: &mut PrefetchedStore<'_>, run: &Run) -> Result<(), Error> {
    let workspace = &run.workspace;
    let mut keys = vec![apply_history_key(workspace), state_tracker_key(workspace), stops_key(workspace)];
    keys.extend([pause_key(workspace), migration_key(workspace)]);
    keys.extend(run.pinned.as_ref().map(|pinned| policy_key(&pinned.policy)));
    store.prefetch(&keys).await?;
    store.reuse([state_tracker_key(workspace)]);
    Ok(())
}

/// The next state of a run whose outcome is recorded already.
fn recorded_route(run: &Run) -> Option<Route> {
    match run.status {
        Status::Planned => Some(Route::Planned),
        Status::Reviewing => Some(Route::Review),
        Status::Approved if run.has_merged_plan() => Some(Route::Approved),
        Status::Evaluating if run.guardrails.is_some() => Some(Route::Ask),
        _ => None,
    }
}
