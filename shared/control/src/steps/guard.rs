//! Step `guard`: evaluates the guardrails on the plan, before any reviewer and without network access (`R30`-`R35`).

use plangate_auto_approval::rules::Engines;
use plangate_base::ids::RunId;
use plangate_base::outputs::Readers;
use plangate_base::record_format::Feature;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_findings::{Finding, GuardrailRecord, Reason, RequiredApproval};
use plangate_guardrails::{GuardContext, Guardrails, Installation, Outcome, objects, providers, shared_objects};
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::{ProviderTarget, common_account};
use plangate_plan::setup::{CheckoutPaths, PlanSetup};
use plangate_policy::{CustomRules, Policy};
use plangate_projection::Projection;
use plangate_records::audit::EventKind;
use plangate_records::config::grant::Action;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::approvers::add_people;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, PinnedWorkspace, Run, failure};
use serde::Serialize;

use crate::access::person_may;
use crate::conditions::shown::ShownReasons;
use crate::conditions::{bypass, forbidden};
use crate::context::StepContext;
use crate::documents::pinned_policy;
use crate::error::Error;
use crate::ports::store::Store;
use crate::runs::task_ahead::TaskAhead;
use crate::runs::terminate::{Termination, terminate};
use crate::steps::project::{StoredDocument, guard_context, read_document, redactions};
use crate::steps::stored_summary::{JudgedPlan, StoredSummary};
use crate::table::keys::{apply_history_key, migration_key, pause_key, policy_key, state_tracker_key, stops_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::last_applied::{last_applied, offered_paths};
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::owned_objects::{Match, Relation};
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::readers::Impact;
use crate::workspaces::stops::Stops;
use crate::workspaces::{owned_objects, pauses, readers, stops, upstream_comparisons};

/// The next state of the run's execution.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Route {
    /// The run has ended, because it was plan-only.
    Planned,
    /// The automatic reviewer checks the run.
    Review,
    /// A person decides.
    Ask,
    /// The run is approved automatically.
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
/// The run has another status, or AWS does not answer.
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
    let workspace = &row.run.workspace;
    let keys = [apply_history_key(workspace), state_tracker_key(workspace), stops_key(workspace), pause_key(workspace)];
    let policy = row.run.pinned.as_ref().map(|pinned| policy_key(&pinned.policy));
    store.prefetch(&[&keys[..], &[migration_key(workspace)], policy.as_slice()].concat()).await?;
    store.reuse([state_tracker_key(workspace)]);
    let history = ApplyHistory::load(&store, &row.run.workspace).await?;
    let migration = MigrationRow::load(&store, &row.run.workspace).await?;
    let Evaluation { outcome, mut approvals, setup, paths, targets, readers, matches, users, shown, summary } =
        evaluate(&store, context, engine, installation, &row.run, &history, &migration).await?;
    add_people(&mut approvals, &row.run);
    let refusal = match row.run.kind == Kind::Applicable && context.format.allows(Feature::TeamRules) {
        true => refusal(&store, &row.run, &history, &outcome, now).await?,
        false => None,
    };
    let refusal = migration.failure_of(&store, &row.run, context.format).await?.or(refusal);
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
        row.run.required_approvals = approvals.clone();
        row.run.updated_at = now;
        if context.format.allows(Feature::PlanSetup) {
            row.run.provider_versions = setup.providers.clone();
            row.run.engine_warnings = Some(setup.warnings.clone()).filter(|warnings| warnings.count > 0);
            row.run.paths = paths.clone();
        }
        if context.format.allows(Feature::SourceLines) {
            row.run.source_lines =
                setup.source_lines.select(outcome.findings.iter().filter_map(|one| one.address.as_deref()));
        }
        row.run.repository_files = setup.repository_files.filter(|_| context.format.allows(Feature::RepositoryFiles));
        row.run.readers = readers.clone().filter(|_| context.format.allows(Feature::Readers));
        row.run.severities = summary.severities;
        row.run.verdicts.clone_from(&summary.verdicts);
        row.run.kept_replacements = summary.kept_replacements;
        if let Some(warnings) = &summary.apply_warnings {
            *row.run.apply_warnings = warnings.clone();
        }
        let mut beside = Vec::from_iter(shown.put(run)?);
        beside.extend(owned_objects::put_matches(Relation::Owns, run, &matches)?);
        beside.extend(owned_objects::put_matches(Relation::Uses, run, &users)?);
        beside.extend(upstream_comparisons::put(run, &summary.upstream, now)?);
        let mut events = Vec::new();
        if !targets.is_empty() && context.format.allows(Feature::ProviderTargets) {
            row.run.providers = targets.clone();
            events.push(EventKind::ProvidersRecorded { providers: targets.clone() });
        }
        events.push(EventKind::GuardrailsEvaluated { outcome: outcome.clone(), approvals: approvals.clone() });
        if row.run.kind == Kind::PlanOnly {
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

/// Why nobody is asked about a run. It holds the lock, so no other apply changes the history.
async fn refusal(
    store: &dyn Store,
    run: &Run,
    history: &ApplyHistory,
    outcome: &GuardrailRecord,
    now: Timestamp,
) -> Result<Option<PhaseFailure>, Error> {
    if let Some(entry) = outcome.forbidden_by() {
        return Ok(Some(forbidden::failure_of(entry)));
    }
    if run.unlocks() {
        return Ok(None);
    }
    if let Some(pinned) = run.pinned.as_ref().filter(|pinned| history.enforces_reservation(&pinned.spec))
        && let Some(holder) = history.reserved_for(&pinned.spec)
        && run.pull_request().is_none_or(|source| !source.id.is_same(holder))
    {
        return Ok(Some(failure(
            FailureReason::WorkspaceReserved,
            format!("the workspace is reserved for {holder}, which was applied but is not merged"),
        )));
    }
    let person = &run.proposer.person;
    let destroys = outcome.findings.iter().any(|finding| finding.reason == Reason::DestroyRequested.code());
    // The option was checked with the proposal.
    if destroys
        && !run.options.destroy
        && history.is_new()
        && !person_may(store, person, Action::Destroy, &run.workspace, now).await?
    {
        let detail = format!(
            "the plan destroys every resource of the workspace, and `{person}` does not have the `destroy` permission"
        );
        return Ok(Some(failure(FailureReason::DestroyNotPermitted, detail)));
    }
    Ok(None)
}

/// The next state of a run whose outcome is recorded already.
fn recorded_route(run: &Run) -> Option<Route> {
    match run.status {
        Status::Planned => Some(Route::Planned),
        Status::Reviewing => Some(Route::Review),
        Status::Evaluating if run.guardrails.is_some() => Some(Route::Ask),
        _ => None,
    }
}

/// What the step records.
struct Evaluation {
    outcome: GuardrailRecord,
    approvals: Vec<RequiredApproval>,
    targets: Vec<ProviderTarget>,
    setup: PlanSetup,
    paths: Option<CheckoutPaths>,
    readers: Option<Readers>,
    matches: Vec<Match>,
    users: Vec<Match>,
    shown: ShownReasons,
    summary: StoredSummary,
}

async fn evaluate(
    store: &dyn Store,
    context: &StepContext<'_>,
    engine: &dyn Engines,
    installation: &Installation,
    run: &Run,
    history: &ApplyHistory,
    migration: &MigrationRow,
) -> Result<Evaluation, Error> {
    let (Some(plan), Some(pinned), Some(recorded)) = (&run.plan, &run.pinned, &run.projection) else {
        return Err(Error::not_ready(run.status));
    };
    let applied = last_applied(store, &run.workspace).await?;
    let offered = offered_paths(&pinned.spec, applied.as_ref(), context.format);
    let not_evaluated = |policy: Option<&Policy>| not_evaluated(pinned, policy, offered.clone());
    let policy = match pinned_policy(store, &pinned.policy).await {
        Ok(policy) => policy,
        Err(Error::Store(error)) => return Err(error.into()),
        Err(_) => return Ok(not_evaluated(None)),
    };
    let StoredDocument::Intact(bytes) = read_document(context.objects, run, plan).await? else {
        return Ok(not_evaluated(Some(&policy)));
    };
    let parsed = PlanDocument::parse_untrusted(&bytes);
    let projection = parsed.as_ref().ok().and_then(|document| {
        Some(Projection::with_digest(recorded.object.digest, document, &redactions(pinned, &policy).ok()?)?.0)
    });
    // The guardrails must evaluate the plan that people see.
    if parsed.is_ok() && projection.is_none() {
        return Ok(not_evaluated(Some(&policy)));
    }
    let targets = match (&parsed, redactions(pinned, &policy)) {
        (Ok(document), Ok(withhold)) => providers::targets(document, &withhold, run.account()),
        _ => Vec::new(),
    };
    let impact = match parsed.as_ref().ok().zip(projection.as_ref()) {
        Some(plan) => readers::impact(context, run, &pinned.spec, plan, applied.as_ref()).await?,
        None => Impact::default(),
    };
    // A runner before 0.3 does not tell whether the configuration has read its old paths.
    let unknown = || PlanSetup { reads_own_path: true, ..PlanSetup::default() };
    let mut setup = parsed.as_ref().ok().and_then(PlanDocument::setup).cloned().unwrap_or_else(unknown);
    let (former_targets, former_versions) =
        applied.as_ref().map(|run| (run.providers.clone(), run.provider_versions.clone())).unwrap_or_default();
    setup.providers = providers::versions(&setup.providers, &former_versions);
    let mut provider_findings =
        if targets.is_empty() { Vec::new() } else { providers::findings(&targets, &former_targets, context.format) };
    provider_findings.extend(providers::version_findings(&setup.providers, context.format));
    let mut history_findings = history.findings(store, run, context.format).await?;
    history_findings.extend(migration.engine_finding(&pinned.spec, context.format));
    let mut shown = ShownReasons::default();
    if run.kind == Kind::Applicable {
        let stops = Stops::load(store, &run.workspace).await?;
        let stops = Box::pin(stops::end_recovered(context, &run.workspace, stops, "guard")).await?;
        let pause = WorkspacePause::load(store, &run.workspace).await?;
        history_findings.extend(shown.update(context, run, &stops, &pause).await?);
        history_findings.extend(pauses::finding_of_older_commit(context, &pause, run).await?);
        history_findings.extend(stops::findings_of_older_review(context, &stops, history, run).await?);
        history_findings.extend(bypass::finding(context, run).await?);
    }
    history_findings.extend(impact.findings);
    // The code of a plan can write its document, so this does not depend on the options that the runner has put there.
    if run.options.is_partial() {
        history_findings.push(Finding::plan(Reason::PartialPlan));
    }
    let (mut matches, mut users) = (Vec::new(), Vec::new());
    if let (Ok(document), Some(projection), Ok(withhold)) = (&parsed, &projection, redactions(pinned, &policy))
        && context.format.allows(Feature::Objects)
    {
        let claims = objects::claims(document, projection, &withhold, run.account());
        for (claim, workspace) in owned_objects::of_others(store, context.objects, &run.workspace, claims).await? {
            history_findings.push(claim.finding());
            matches.push(Match::new(projection.addresses().displayed(&claim.address), workspace));
        }
        if context.format.allows(Feature::Inventory) {
            let taken = shared_objects::taken_away(document, projection, &policy, &withhold, run.account());
            let used = owned_objects::other_users(store, context.objects, &run.workspace, taken).await?;
            for ((address, deposed), others) in used {
                history_findings.push(shared_objects::finding((&address, deposed.as_deref()), others.len()));
                users.extend(
                    others.into_iter().map(|other| Match::new(projection.addresses().displayed(&address), other)),
                );
            }
        }
    }
    let judged = GuardContext {
        installation: Some(installation.clone()),
        provider_findings,
        history_findings,
        account: Some(common_account(&targets, run.account()).to_owned()),
        workspace_account: run.account().map(str::to_owned),
        format: Some(context.format),
        ..guard_context(pinned)
    };
    let outcome = Guardrails::evaluate_with(engine, parsed.as_ref(), projection.as_ref(), &policy, &judged);
    let record = outcome.record(pinned.policy, policy.own_rules.as_ref().map(CustomRules::digest));
    let account = judged.account.as_deref().unwrap_or_default();
    let plan = parsed.as_ref().ok().zip(projection.as_ref());
    let plan = plan.map(|(document, projection)| JudgedPlan {
        document,
        projection,
        outcome: &outcome,
        record: &record,
        policy: &policy,
        account,
    });
    let summary = StoredSummary::new(context, engine, run, applied.as_ref(), plan);
    Ok(Evaluation {
        summary: Box::pin(summary).await?,
        outcome: record,
        approvals: outcome.approvals().to_vec(),
        paths: setup.paths(offered),
        setup,
        targets,
        readers: impact.readers,
        matches,
        users,
        shown,
    })
}

/// The outcome if the guardrails could not be evaluated: ineligible (`R32`).
fn not_evaluated(pinned: &PinnedWorkspace, policy: Option<&Policy>, paths: Option<CheckoutPaths>) -> Evaluation {
    let outcome = Outcome::not_judged(policy);
    Evaluation {
        outcome: outcome.record(pinned.policy, None),
        approvals: outcome.approvals().to_vec(),
        targets: Vec::new(),
        setup: PlanSetup::default(),
        paths,
        readers: None,
        matches: Vec::new(),
        users: Vec::new(),
        shown: ShownReasons::default(),
        summary: StoredSummary::default(),
    }
}
