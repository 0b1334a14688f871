//! Step `project`: renders the plan document as a projection, the one form of a plan that leaves plangate (`R14`,
//! `R23`-`R29`).

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, PlanExit, RedactedPlanRecord, StoredObject};
use plangate_findings::PolicyChecksRecord;
use plangate_overview::redaction_notes;
use plangate_plan::document::{DocumentError, PlanDocument, PlanOutcome};
use plangate_plan::drift;
use plangate_plan::provider_target::ProviderTarget;
use plangate_plan::setup::PlanSetup;
use plangate_policy::Policy;
use plangate_policy_checks::refreshed::RefreshedChange;
use plangate_policy_checks::{GuardContext, Outcome, PolicyChecks, providers, shared_objects};
use plangate_records::audit::EventKind;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::planned_uses_key;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, PinnedWorkspace, PlanRecord, Run, failure};
use plangate_redacted_plan::{FORMAT, PlanDifference, RedactedPlan, RedactedPlanView};
use plangate_secrets::{RedactionNote, RedactionPolicy};

use crate::context::StepContext;
use crate::documents::pinned_policy;
use crate::error::Error;
use crate::ports::objects::{ObjectError, Objects, projection_key, put_same, read_to_compare};
use crate::ports::store::Store;
use crate::runs::terminate::{Termination, terminate};
use crate::table::keys::{outside_changes_key, policy_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, ChainRow, RunRow};
use crate::waiting::apply_check::{ApplyCheck, CheckResult, causes};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::output_authors;
use crate::workspaces::{outputs, outside_changes};

/// The most bytes of a plan document that a function reads.
pub const DOCUMENT_LIMIT: u64 = 256 * 1024 * 1024;

/// The record of a run is written many times, so it explains only this many redacted changes.
const MAX_REDACTION_NOTES: usize = 10;

/// The result of this step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Projected {
    /// The plan changes something, and has a projection.
    Changes,
    /// The plan changes nothing, and the run has ended as `no_changes`.
    NoChanges,
}

/// What the plan document has become.
enum Rendered {
    /// The providers are those of a run that can become a baseline.
    NoChanges(Box<PlanSetup>, Vec<ProviderTarget>),
    /// The projection and the reasons for its redactions.
    Projection(Box<RedactedPlanRecord>, Vec<RedactionNote>),
    /// There is no projection. If the document was readable, the guardrails record why.
    Failed(PhaseFailure, Option<Box<PolicyChecksRecord>>),
}

/// What is computed once, however often the transaction is attempted.
struct Rendering {
    rendered: Rendered,
    refreshed: Option<Vec<RefreshedChange>>,
    makes_current: bool,
    from_reviewed: Option<PlanDifference>,
    from_expired: Option<PlanDifference>,
}

/// Stores and records the projection of a run's plan. A run without a projection ends here, because nobody could review it.
///
/// # Errors
/// `Ended` if the run has failed, or AWS does not answer.
pub async fn project(context: &StepContext<'_>, run: &RunId) -> Result<Projected, Error> {
    let StepContext { store, objects, .. } = *context;
    let (store, mut row) = PrefetchedStore::load_run(store, run).await?;
    match row.run.status {
        Status::Evaluating if row.run.projection.is_some() => return Ok(Projected::Changes),
        Status::Evaluating => {}
        Status::NoChanges => return Ok(Projected::NoChanges),
        status => return Err(Error::not_ready(status)),
    }
    let earlier = match &row.run.derived_from {
        Some(first) if row.run.makes_current() => Some(RunRow::load(&store, first).await?.run),
        _ => None,
    };
    if has_to_be_applied(&StepContext { store: &store, ..*context }, &row.run).await?
        && !has_vanished_resource(objects, &row.run).await?
    {
        row.run.provenance.get_or_insert_default().makes_current = true;
    }
    let makes_current = row.run.makes_current();
    let pinned = row.run.pinned.as_ref().ok_or(Error::NotReady { status: row.run.status })?;
    store.prefetch(&[policy_key(&pinned.policy), outside_changes_key(&row.run.workspace)]).await?;
    let policy = pinned_policy(&store, &pinned.policy).await?;
    let state = |run: &Run| run.plan.as_ref().map(|plan| plan.state.clone());
    let (rendered, refreshed) = match earlier {
        Some(first) if state(&first) != state(&row.run) => (moved("the state has changed"), None),
        _ => render(&store, objects, &row.run, pinned, &policy).await?,
    };
    let reviewed = row.run.pull_request().and_then(|source| source.reviewed.as_ref());
    let from_reviewed = compare(&store, objects, reviewed, &rendered).await?;
    let from_expired = compare(&store, objects, row.run.renewal().map(|renewal| &renewal.of), &rendered).await?;
    let rendering = Rendering { rendered, refreshed, makes_current, from_reviewed, from_expired };
    let mut first = Some(row);
    let projected = commit(&store, run.as_str(), async || {
        let row = match first.take() {
            Some(row) => row,
            None => RunRow::load(&store, run).await?,
        };
        record_rendering(context, &store, row, &rendering).await
    })
    .await?;
    projected.ok_or(Error::Ended { status: Status::Failed })
}

/// The answer is `None` if the run has failed.
async fn record_rendering(
    context: &StepContext<'_>,
    store: &dyn Store,
    mut row: RunRow,
    rendering: &Rendering,
) -> Result<Attempt<Option<Projected>>, Error> {
    let now = context.now;
    let actor = Actor::gate("project");
    let Rendering { rendered, refreshed, makes_current, from_reviewed, from_expired } = rendering;
    match (row.run.status, rendered) {
        // An earlier attempt was committed, and its answer was lost.
        (Status::Evaluating, Rendered::Projection(record, ..)) if row.run.projection.as_ref() == Some(&**record) => {
            return Ok(Attempt::Done(Some(Projected::Changes)));
        }
        (Status::NoChanges, Rendered::NoChanges(..)) => return Ok(Attempt::Done(Some(Projected::NoChanges))),
        (Status::Evaluating, _) => {}
        (status, _) => return Err(Error::not_ready(status)),
    }
    let outside = outside_changes::record(store, &mut row.run, refreshed.as_deref()).await?;
    match rendered {
        Rendered::Projection(record, notes) => {
            row.run.redactions.clone_from(notes);
            let StoredObject { digest, bytes, .. } = record.object;
            row.run.projection = Some(RedactedPlanRecord::clone(record));
            row.run.interruptible = row.run.kind == Kind::Applicable;
            if *makes_current {
                row.run.provenance.get_or_insert_default().makes_current = true;
            }
            Box::pin(output_authors::add_to(store, &mut row.run)).await?;
            if let Some(source) = row.run.pull_request_mut() {
                source.difference.clone_from(from_reviewed);
            }
            if let Some(renewal) = row.run.renewal_mut() {
                renewal.difference.clone_from(from_expired);
            }
            row.run.updated_at = now;
            let event = EventKind::PlanProjected { projection: digest, bytes, counts: record.counts, format_1: None };
            let mut writes = row.put_with_event(store, now, &actor, event).await?;
            writes.extend(outside.write);
            if let Some(event) = outside.event {
                let mut ledger = ChainRow::of_workspace(store, &row.run.workspace).await?;
                ledger.append(now, &actor, event)?;
                writes.extend(ledger.writes()?);
            }
            Ok(Attempt::Write(writes, Some(Projected::Changes)))
        }
        Rendered::NoChanges(setup, targets) => {
            row.run.repository_files = setup.repository_files;
            row.run.engine_warnings = Some(setup.warnings.clone()).filter(|all| all.count > 0);
            // A rollback can return to this configuration.
            row.run.provider_versions.clone_from(&setup.providers);
            row.run.configuration_notes.requested_engine.clone_from(&setup.requested_engine);
            row.run.configuration_notes.backend_locks.clone_from(&setup.backend_locks);
            let mut termination = Termination::new(Status::NoChanges, actor.clone());
            termination.writes.extend(outside.write);
            termination.ledger_event = outside.event.map(Box::new);
            if !targets.is_empty() {
                row.run.providers.clone_from(targets);
                termination.events.push(EventKind::ProvidersRecorded { providers: targets.clone() });
            }
            Ok(terminate(store, row, termination, context).await?.map(|_| Some(Projected::NoChanges)))
        }
        Rendered::Failed(failure, guardrails) => {
            let mut termination = Termination::failed(failure.clone(), actor.clone());
            if let Some(outcome) = guardrails.as_deref() {
                let event = EventKind::GuardrailsEvaluated { outcome: outcome.clone(), approvals: Vec::new() };
                termination.events.push(event);
                row.run.guardrails = Some(outcome.clone());
            }
            Ok(terminate(store, row, termination, context).await?.map(|_| None))
        }
    }
}

/// Whether a run without changes has to be applied, because readers wait for outputs, or the last apply was partial. Only an approved
/// full apply publishes outputs, and makes its configuration the current one.
async fn has_to_be_applied(context: &StepContext<'_>, run: &Run) -> Result<bool, Error> {
    let is_empty = run.plan.as_ref().is_some_and(|plan| plan.exit_code == PlanExit::NoChanges);
    if !is_empty || run.is_preview() || !run.options.is_default() {
        return Ok(false);
    }
    if ApplyHistory::load(context.store, &run.workspace).await?.is_latest_partial(context.store).await? {
        return Ok(true);
    }
    match &run.pinned {
        Some(pinned) => outputs::are_awaited(context.store, context.objects, &run.workspace, &pinned.spec).await,
        None => Ok(false),
    }
}

/// Whether a resource leaves the state, although the engine has reported no changes.
async fn has_vanished_resource(objects: &dyn Objects, run: &Run) -> Result<bool, Error> {
    let bytes = intact_document(objects, run).await?.unwrap_or_default();
    Ok(PlanDocument::parse_untrusted(&bytes).is_ok_and(|document| !drift::vanished(&document).is_empty()))
}

/// The end of a run that was to make a configuration current.
fn moved(what: &str) -> Rendered {
    let detail =
        format!("{what} since the run that showed no changes, so that run's configuration was not made current");
    Rendered::Failed(failure(FailureReason::StateIdentityMismatch, detail), None)
}

async fn compare(
    store: &dyn Store,
    objects: &dyn Objects,
    earlier: Option<&RunId>,
    rendered: &Rendered,
) -> Result<Option<PlanDifference>, Error> {
    let (Some(earlier), Rendered::Projection(record, ..)) = (earlier, rendered) else { return Ok(None) };
    let earlier = RunRow::load(store, earlier).await?.run;
    let found = if earlier.projection.as_ref().is_some_and(|old| old.object.digest == record.object.digest) {
        Some(PlanDifference::default())
    } else {
        difference(objects, &earlier, &applied_since(store, &earlier).await?, record).await
    };

    // A check has compared the redacted values too.
    if earlier.fresh_run().is_some()
        && let Some(ApplyCheck {
            result: Some(CheckResult::OtherChanges { addresses, total, changed_in_cloud }), ..
        }) = ApplyCheck::find(store, &earlier.id).await?
    {
        return Ok(found.map(|found| found.with_check(&addresses, total, &causes(&changed_in_cloud))));
    }
    Ok(found)
}

/// The last few applies that have ended since `plan` was ordered, oldest first. A merge that waited for them has less left to do.
async fn applied_since(store: &dyn Store, plan: &Run) -> Result<Vec<Run>, Error> {
    const MAX_COMPARED_APPLIES: usize = 5;
    let mut applies = Vec::new();
    for id in ApplyHistory::load(store, &plan.workspace).await?.newest_first().take(MAX_COMPARED_APPLIES) {
        match RunRow::find(store, id).await?.map(|row| row.run) {
            Some(run)
                if run.status == Status::Applied && run.ended_at >= plan.plan_ordered_at.or(Some(plan.proposed_at)) =>
            {
                applies.insert(0, run)
            }
            _ => break,
        }
    }
    Ok(applies)
}

/// How a projection differs from that of the run `reviewed`. If that cannot be read, approvers are told so.
async fn difference(
    objects: &dyn Objects,
    reviewed: &Run,
    applies: &[Run],
    new: &RedactedPlanRecord,
) -> Option<PlanDifference> {
    const MAX_APPLIED_BYTES: u64 = 1024 * 1024;
    let old = match &reviewed.projection {
        Some(old) => Some(read_to_compare(objects, &old.object).await?),
        None if reviewed.status == Status::NoChanges => None,
        None => return None,
    };
    let new = read_to_compare(objects, &new.object).await?;
    let mut applied = Vec::new();
    for stored in applies.iter().filter_map(|run| run.projection.as_ref()) {
        if stored.object.bytes <= MAX_APPLIED_BYTES {
            applied.extend(read_to_compare(objects, &stored.object).await);
        }
    }

    let old = old.as_deref().map(RedactedPlanView::parse).transpose().ok()?;
    let applied = Vec::from_iter(applied.iter().filter_map(|bytes| RedactedPlanView::parse(bytes).ok()));
    Some(PlanDifference::between(old.as_ref(), &applied, &RedactedPlanView::parse(&new).ok()?))
}

/// Renders the plan document, and stores the projection. Also returns the outside changes that its refresh has found.
async fn render(
    store: &dyn Store,
    objects: &dyn Objects,
    run: &Run,
    pinned: &PinnedWorkspace,
    policy: &Policy,
) -> Result<(Rendered, Option<Vec<RefreshedChange>>), Error> {
    let plan = run.plan.as_ref().ok_or(Error::NotReady { status: run.status })?;
    let withhold = redactions(pinned, policy)?;
    let lists_uses = pinned.spec.beside.is_some() && run.options.is_default();
    let bytes = match read_document(objects, run, plan).await? {
        StoredDocument::Intact(bytes) => bytes,
        StoredDocument::Replaced(failure) => return Ok((Rendered::Failed(failure, None), None)),
    };
    let parsed = PlanDocument::parse_untrusted(&bytes);
    if let Some(document) = parsed.as_ref().ok().filter(|document| lists_uses && !document.errored()) {
        let uses =
            rows::write("the uses of a plan", &shared_objects::planned_uses(document, &withhold, run.account()))?;
        objects.put_new(&planned_uses_key(&run.workspace, &run.id), uses.into_bytes()).await?;
    }
    let (projection, document) = match parsed
        .as_ref()
        .map_err(Clone::clone)
        .and_then(|document| Ok((document.outcome(plan.exit_code)?, document)))
    {
        Ok((PlanOutcome::Changes, _)) if run.makes_current() => {
            return Ok((moved("the infrastructure has changed"), None));
        }
        Ok((PlanOutcome::NoChanges, document)) if !run.makes_current() => {
            let targets = if run.is_plain_preview() {
                providers::targets(document, &withhold, run.account())
            } else {
                Vec::new()
            };
            let refreshed = Box::pin(outside_changes::find(store, objects, run, document, None, &withhold)).await?;
            let setup = Box::new(document.setup().cloned().unwrap_or_default());
            return Ok((Rendered::NoChanges(setup, targets), refreshed));
        }
        Ok((_, document)) => (RedactedPlan::from_plan(document, &withhold), document),
        Err(error) => {
            let outcome: Outcome = PolicyChecks::evaluate(Err(&error), None, policy, &guard_context(pinned));
            let guardrails = outcome.record(pinned.policy, None);
            let failure = failure(reason_of(&error), error.to_string());
            return Ok((Rendered::Failed(failure, Some(Box::new(guardrails))), None));
        }
    };
    // Nobody could review a plan that cannot be read back.
    RedactedPlanView::parse(projection.bytes())
        .map_err(|error| Error::RecordInvalid { what: "a redacted plan", error: error.to_string() })?;
    let notes = redaction_notes(&projection, document, &withhold, MAX_REDACTION_NOTES);
    let refreshed =
        Box::pin(outside_changes::find(store, objects, run, document, Some(&projection), &withhold)).await?;

    let object = store_projection(objects, run, projection.bytes()).await?;
    let record = RedactedPlanRecord { object, counts: projection.counts(), format: Some(FORMAT), format_1: None };
    Ok((Rendered::Projection(Box::new(record), notes), refreshed))
}

/// What the policy and the workspace add to the marks of a plan.
pub(crate) fn redactions(pinned: &PinnedWorkspace, policy: &Policy) -> Result<RedactionPolicy, Error> {
    let withhold = policy
        .withhold()
        .map_err(|error| Error::RecordInvalid { what: "a pinned policy", error: error.to_string() })?;
    Ok(withhold.with_secret_variables(pinned.spec.secrets.iter().map(|secret| secret.variable.clone()).collect()))
}

/// Stores a projection, unless an earlier attempt has stored the same one.
async fn store_projection(objects: &dyn Objects, run: &Run, projection: &[u8]) -> Result<StoredObject, Error> {
    let key = projection_key(&run.workspace, &run.id);
    if !put_same(objects, &key, projection).await? {
        let error = "the bucket has a different redacted plan under its key".to_owned();
        return Err(Error::RecordInvalid { what: "a redacted plan", error });
    }
    let (bucket, bytes) = (run.bundle.bucket.clone(), projection.len() as u64);
    Ok(StoredObject { bucket, key, version_id: None, digest: Digest::of(projection), bytes })
}

/// The plan document in the bucket.
pub(crate) enum StoredDocument {
    /// Its bytes, which have the recorded digest.
    Intact(Vec<u8>),
    /// It is missing, or is not the one that was recorded.
    Replaced(PhaseFailure),
}

/// Reads the recorded version of a plan document, and verifies its digest.
pub(crate) async fn read_document(
    objects: &dyn Objects,
    run: &Run,
    plan: &PlanRecord,
) -> Result<StoredDocument, Error> {
    let stored = &plan.document;
    let limit = DOCUMENT_LIMIT.min(stored.bytes);
    let replaced = |detail: &str| {
        Ok(StoredDocument::Replaced(failure(FailureReason::ObjectReplaced, format!("the plan JSON {detail}"))))
    };
    match objects.get(&stored.key, stored.version_id.as_deref(), limit).await {
        Ok(Some(object)) if Digest::of(&object.bytes) == stored.digest => Ok(StoredDocument::Intact(object.bytes)),
        Ok(Some(_)) | Err(ObjectError::TooLarge { .. }) => replaced("does not match its recorded digest"),
        Ok(None) => {
            tracing::error!(run = %run.id, "the plan document is missing");
            replaced("is missing")
        }
        Err(error) => Err(error.into()),
    }
}

/// The plan document of a run, unless it has none or that is not intact.
pub(crate) async fn intact_document(objects: &dyn Objects, run: &Run) -> Result<Option<Vec<u8>>, Error> {
    let Some(plan) = &run.plan else { return Ok(None) };
    Ok(match read_document(objects, run, plan).await? {
        StoredDocument::Intact(bytes) => Some(bytes),
        StoredDocument::Replaced(_) => None,
    })
}

/// What the guardrails know about the workspace itself.
pub(crate) fn guard_context(pinned: &PinnedWorkspace) -> GuardContext {
    let spec = &pinned.spec;
    let own = [&spec.plan_role, &spec.apply_role, &spec.state.bucket, &spec.sealed_bucket, &spec.sealed_key];
    let mut own: Vec<String> = own.into_iter().cloned().collect();
    own.sort();
    own.dedup();
    GuardContext {
        manages_gate: spec.manages_gate,
        workspace_resources: own,
        plan_role: Some(spec.plan_role.clone()),
        ..GuardContext::default()
    }
}

const fn reason_of(error: &DocumentError) -> FailureReason {
    match error {
        DocumentError::Unparseable { .. } | DocumentError::NameTooLong { .. } => FailureReason::PlanUnparseable,
        DocumentError::FormatUnsupported => FailureReason::PlanFormatUnsupported,
        DocumentError::Errored => FailureReason::PlanErrored,
        DocumentError::Inconsistent => FailureReason::PlanInconsistent,
    }
}
