//! Step `guard`: evaluates the guardrails on the plan, before any reviewer and without network access (`R30`-`R35`).

mod apply_check;
mod evaluation;
mod merged_plan;
mod repeated_plan;

use plangate_auto_approval::rules::Engines;
use plangate_base::ids::RunId;
use plangate_base::record_format::FormatFeature;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_policy_checks::Installation;
use plangate_records::audit::EventKind;
use plangate_records::run::approvers::add_people;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::ReviewGap;
use plangate_records::run::{Actor, Run};
use serde::Serialize;

use self::evaluation::{Evaluation, evaluate, refusal};
use crate::approvals::shown_findings;
use crate::context::StepContext;
use crate::error::Error;
use crate::runs::task_ahead::TaskAhead;
use crate::runs::terminate::{Termination, terminate};
use crate::table::keys::{apply_history_key, migration_key, pause_key, policy_key, state_tracker_key, stops_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::owned_objects::Relation;
use crate::workspaces::{owned_objects, upstream_comparisons};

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
    /// The task to start before a person is asked, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ahead: Option<TaskAhead>,
}

impl Guarded {
    /// The answer for a run that continues by `route`. Step Functions accepts no time-out below one second.
    pub(crate) fn by(route: Route, run: &Run, now: Timestamp) -> Self {
        let seconds_left = run.plan.as_ref().map_or(1, |plan| now.seconds_until(plan.expires_at)).max(1);
        let in_shadow = route == Route::Ask && run.is_reviewed_in_shadow();
        let ahead = TaskAhead::of(run, now).filter(|_| matches!(route, Route::Ask | Route::Review));
        Self { route, seconds_left, in_shadow, ahead }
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
    let actor = Actor::gate("guard");
    let (mut store, row) = PrefetchedStore::load_run(store, run).await?;
    if let Some(route) = recorded_route(&row.run) {
        return Ok(Guarded::by(route, &row.run, now));
    }
    if row.run.has_merged_plan() {
        let run = Box::pin(merged_plan::decide(context, engine, installation, &row.run)).await?;
        return Ok(Guarded::by(recorded_route(&run).ok_or(Error::not_ready(run.status))?, &run, now));
    }
    let workspace = &row.run.workspace;
    let keys = [apply_history_key(workspace), state_tracker_key(workspace), stops_key(workspace), pause_key(workspace)];
    let policy = row.run.pinned.as_ref().map(|pinned| policy_key(&pinned.policy));
    store.prefetch(&[&keys[..], &[migration_key(workspace)], policy.as_slice()].concat()).await?;
    store.reuse([state_tracker_key(workspace)]);
    let history = ApplyHistory::load(&store, &row.run.workspace).await?;
    let migration = MigrationRow::load(&store, &row.run.workspace).await?;
    let Evaluation {
        outcome,
        approvals,
        setup,
        paths,
        notes,
        targets,
        readers,
        matches,
        users,
        shown,
        summary,
        hides_changes,
        is_paused,
    } = evaluate(&store, context, engine, installation, &row.run, &history, &migration).await?;
    let refusal = match !row.run.is_preview() && context.format.allows(FormatFeature::TeamRules) {
        true => refusal(&store, &row.run, &history, &outcome, now).await?,
        false => None,
    };
    let refusal = migration.failure_of(&store, &row.run, context.format).await?.or(refusal);
    let check_result = Box::pin(apply_check::record(context, &row.run, &outcome, summary.findings.as_ref())).await?;
    let mut first = Some(row);
    let guarded = commit(&store, run.as_str(), async || {
        let mut row = match first.take() {
            Some(row) => row,
            None => RunRow::load(&store, run).await?,
        };
        if let Some(route) = recorded_route(&row.run) {
            return Ok(Attempt::Done(Guarded::by(route, &row.run, now)));
        }
        if row.run.status != Status::Evaluating || row.run.projection.is_none() {
            return Err(Error::not_ready(row.run.status));
        }
        row.run.guardrails = Some(outcome.clone());
        let mut approvals = approvals.clone();
        add_people(&mut approvals, &row.run);
        row.run.required_approvals = approvals.clone();
        row.run.updated_at = now;
        if context.format.allows(FormatFeature::PlanSetup) {
            row.run.provider_versions = setup.providers.clone();
            row.run.engine_warnings = Some(setup.warnings.clone()).filter(|warnings| warnings.count > 0);
            row.run.paths = paths.clone();
        }
        if context.format.allows(FormatFeature::ConfigurationNotes) {
            *row.run.configuration_notes = notes.clone();
        }
        if context.format.allows(FormatFeature::SourceLines) {
            row.run.source_lines =
                setup.source_lines.select(outcome.findings.iter().filter_map(|one| one.address.as_deref()));
        }
        row.run.repository_files =
            setup.repository_files.filter(|_| context.format.allows(FormatFeature::RepositoryFiles));
        row.run.readers = readers.clone().filter(|_| context.format.allows(FormatFeature::Readers));
        row.run.severities = summary.severities;
        row.run.verdicts.clone_from(&summary.verdicts);
        row.run.kept_replacements = summary.kept_replacements;
        if let Some(warnings) = &summary.apply_warnings {
            *row.run.apply_warnings = warnings.clone();
        }
        let gap = ReviewGap::of(&row.run, hides_changes, is_paused);
        if let Some(on_merge) = &mut row.run.on_merge {
            on_merge.review_gap = gap;
        }
        let earlier = Box::pin(repeated_plan::compare(context, &row.run)).await?;
        if let Some(on_merge) = row.run.on_merge.as_mut().filter(|_| earlier.is_some()) {
            on_merge.earlier = earlier;
        }
        let mut beside = Vec::from_iter(shown.put(run)?);
        beside.extend(check_result.clone());
        beside.extend(owned_objects::put_matches(Relation::Owns, run, &matches)?);
        beside.extend(owned_objects::put_matches(Relation::Uses, run, &users)?);
        beside.extend(upstream_comparisons::put(run, &summary.upstream, now)?);
        let mut events = Vec::new();
        if !targets.is_empty() && context.format.allows(FormatFeature::ProviderTargets) {
            row.run.providers = targets.clone();
            events.push(EventKind::ProvidersRecorded { providers: targets.clone() });
        }
        events.push(EventKind::GuardrailsEvaluated { outcome: outcome.clone(), approvals: approvals.clone() });
        // Nobody is asked about a plan that no merge could apply, or that an earlier run has too.
        let is_forbidden = row.run.awaits_merge() && outcome.forbidden_by().is_some();
        if row.run.kind == Kind::PlanOnly || is_forbidden || row.run.kept_run().is_some() {
            let mut termination = Termination::new(Status::Planned, actor.clone());
            termination.events.extend(events);
            let ended = terminate(&store, row, termination, context).await?;
            return Ok(ended.with(beside).map(|ended| Guarded::by(Route::Planned, &ended.run, now)));
        }
        if let Some(failure) = refusal.clone() {
            let termination = Termination { events, ..Termination::failed(failure, actor.clone()) };
            let ended = terminate(&store, row, termination, context).await?;
            return Ok(ended.with(beside).map(|ended| Guarded::by(Route::Planned, &ended.run, now)));
        }
        if context.format.allows(FormatFeature::ShownFindings) {
            let findings = summary.findings.clone().unwrap_or_else(|| shown_findings::from_records(&outcome.findings));
            beside.push(shown_findings::put(run, &findings)?);
        }
        let mut route = Route::Ask;
        if row.run.is_to_be_reviewed(row.run.kind, &outcome) {
            row.run.step(Status::Reviewing, now)?;
            route = Route::Review;
        }
        let writes = row.put_with_events(&store, now, &actor, events).await?;
        Ok(Attempt::Write(writes, Guarded::by(route, &row.run, now)).with(beside))
    })
    .await?;
    if refusal.is_some() { Err(Error::Ended { status: Status::Failed }) } else { Ok(guarded) }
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
