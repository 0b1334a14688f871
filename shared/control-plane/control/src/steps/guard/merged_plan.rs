//! The one decision on the plan of a pull request, after its merge and under the workspace lock.
//!
//! The plan must still fit the workspace. Its findings about history and other workspaces are computed again, and the approvals from
//! before the merge count only if there is no new one.

use plangate_auto_approval::rules::Engines;
use plangate_base::outputs::Offer;
use plangate_findings::{Finding, FindingRecord};
use plangate_policy_checks::{Installation, add_required_approvals};
use plangate_records::audit::EventKind;
use plangate_records::run::approval_rights::ApprovalRights;
use plangate_records::run::approvers::add_people;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::{MAX_LOCKED_SECONDS, Outdated, ReviewGap};
use plangate_records::run::{Actor, Run};
use plangate_records::settings::workspace::WorkspaceSpec;

use super::evaluation::{Evaluation, evaluate, refusal};
use crate::approvals::{agreements, shown_findings};
use crate::conditions::forecast;
use crate::conditions::shown::ShownReasons;
use crate::context::StepContext;
use crate::documents::{pinned_policy, workspace};
use crate::error::Error;
use crate::ports::store::{Store, Write};
use crate::runs::terminate::{Termination, terminate};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::waiting::apply_hours::must_wait;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::owned_objects::{self, Relation};
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::stops::Stops;
use crate::workspaces::{outputs, upstream_comparisons};

/// Ends the run, approves it, or leaves it to the automated reviewer or a person. Returns it as it is then.
pub(super) async fn decide(
    context: &StepContext<'_>,
    engine: &dyn Engines,
    installation: &Installation,
    run: &Run,
) -> Result<Run, Error> {
    commit(context.store, run.id.as_str(), async || attempt(context, engine, installation, run).await).await
}

async fn attempt(
    context: &StepContext<'_>,
    engine: &dyn Engines,
    installation: &Installation,
    run: &Run,
) -> Result<Attempt<Run>, Error> {
    let StepContext { store, now, .. } = *context;
    let actor = Actor::gate("guard");
    let mut row = RunRow::load(store, &run.id).await?;
    match row.run.status {
        Status::Proposed | Status::Queued => return Err(Error::NotAdmitted),
        Status::Planning if row.run.cancel.is_none() => {}
        _ => return Ok(Attempt::Done(row.run)),
    }

    // Only the holder of the lock knows that no other apply changes what the next steps read.
    let lock = LockRow::load(store, &run.workspace).await?;
    if !lock.lock.held_by(&run.id, row.run.fence) {
        return Err(Error::NotReady { status: row.run.status });
    }
    // The findings must be those of the moment of the apply, so any wait comes first.
    if must_wait(store, &lock, &row.run, now).await? {
        return Err(Error::Frozen);
    }
    // An outdated plan is made again, so its findings and approvals do not matter.
    let (_, spec) = workspace(store, &run.workspace).await?;
    if let Some(cause) = outdated(context, &row.run, &spec).await? {
        let termination = Termination::outdated(&row.run, cause, actor.clone());
        return Ok(terminate(store, row, termination, context).await?.map(|ended| ended.run));
    }

    // Who merged, and what was applied meanwhile, are known only now. No approval overrides a refusal.
    let history = ApplyHistory::load(store, &run.workspace).await?;
    let migration = MigrationRow::load(store, &run.workspace).await?;
    let evaluation = Box::pin(evaluate(store, context, engine, installation, &row.run, &history, &migration)).await?;
    let (beside, unchanged) = Box::pin(add_findings(context, &mut row.run, evaluation)).await?;
    let outcome = row.run.guardrails.clone().ok_or(Error::NotReady { status: row.run.status })?;
    let refused = refusal(store, &row.run, &history, &outcome, now).await?;
    let refused = migration.failure_of(store, &row.run).await?.or(refused);
    let is_to_be_reviewed = row.run.is_to_be_reviewed(row.run.kind, &outcome);
    let evaluated = EventKind::GuardrailsEvaluated { outcome, approvals: row.run.required_approvals.clone() };
    if let Some(failure) = refused {
        let termination = Termination { events: vec![evaluated], ..Termination::failed(failure, actor.clone()) };
        return Ok(terminate(store, row, termination, context).await?.with(beside).map(|ended| ended.run));
    }

    let mut chain = ChainRow::of_run(store, &run.id).await?;
    chain.append(now, &actor, evaluated)?;
    row.run.step(Status::Evaluating, now)?;
    // After the late findings, which can ask for further approvers.
    let decided = take_approvals(context, &mut row.run, &spec).await?;
    let counted = row.run.agreements.iter().map(|one| &one.decision).chain(&row.run.decision);
    chain.append(now, &actor, EventKind::ApprovalsCounted { approvals: counted.cloned().collect() })?;
    if let Some(decision) = decided {
        row.run.step(Status::Approved, now)?;
        chain.append(now, &actor, decision)?;
    } else if is_to_be_reviewed {
        row.run.step(Status::Reviewing, now)?;
    }
    if let Some(plan) = &mut row.run.plan {
        plan.expires_at = plan.expires_at.min(now.plus_seconds(MAX_LOCKED_SECONDS));
    }
    row.token = None;
    chain.list(&row.run);

    // No freeze, pause or stop has begun since they were read.
    let mut writes = vec![row.put()?, lock.check()];
    writes.extend(beside.into_iter().chain(unchanged).chain(chain.writes()?));
    Ok(Attempt::Write(writes, row.run))
}

/// Why the plan no longer fits the workspace. The runner checks the state and the outputs once more, where they are stored.
pub(super) async fn outdated(
    context: &StepContext<'_>,
    run: &Run,
    spec: &WorkspaceSpec,
) -> Result<Option<Outdated>, Error> {
    let StepContext { store, objects, .. } = *context;
    let cause = forecast::outdated(context, run, spec).await?;
    let (None, Some(plan)) = (cause, &run.plan) else { return Ok(cause) };

    // Where nothing was published, the plan can have used a mock or a default.
    let digest = |offer: &Offer| offer.outputs.get().ok().map(|published| published.digest);
    let is_used = |old: &Offer| digest(old).is_none() || plan.reads.iter().any(|read| read.workspace == old.workspace);
    let offers = outputs::offers(store, objects, &run.workspace, spec).await?;
    // An apply can have published exactly what the plan has read from the state.
    let was_read = |new: &Offer| {
        plan.reads.iter().any(|read| read.workspace == new.workspace && Some(read.outputs.digest) == digest(new))
    };
    let differs = |(old, new): (&Offer, &Offer)| is_used(old) && digest(old) != digest(new) && !was_read(new);
    let has_changed = run.sources.iter().zip(&offers).any(differs);
    Ok(if has_changed { Some(Outdated::OtherOutputs) } else { None })
}

/// Adds what is new in `evaluation` to the run, as late findings. Returns the writes of what is stored beside the run, and the
/// conditions that the stops and the pause are as they were read.
async fn add_findings(
    context: &StepContext<'_>,
    run: &mut Run,
    evaluation: Evaluation,
) -> Result<(Vec<Write>, [Write; 2]), Error> {
    let StepContext { store, now, .. } = *context;
    let Evaluation {
        outcome: later, mut approvals, readers, matches, users, mut shown, summary, is_unreadable, ..
    } = evaluation;
    let (Some(pinned), Some(mut outcome)) = (&run.pinned, run.guardrails.clone()) else {
        return Err(Error::NotReady { status: run.status });
    };
    let policy = pinned_policy(store, &pinned.policy).await?;

    // The evaluation of a large plan takes a while, and the lock keeps nobody from withdrawing another merge.
    let stops = Stops::load(store, &run.workspace).await?;
    let pause = WorkspacePause::load(store, &run.workspace).await?;
    let newest = shown.update(context, run, &stops, &pause).await?;
    outcome.add_evaluation(&later);
    newest.iter().for_each(|finding| outcome.add_finding(finding));

    let others = outcome.findings.iter().filter(|record| !later.findings.contains(record));
    let others: Vec<Finding> = others.filter_map(FindingRecord::to_finding).collect();
    add_required_approvals(&policy, &others, &mut approvals);
    add_people(&mut approvals, run);
    run.required_approvals = approvals;

    let added = outcome.findings_total.saturating_sub(run.findings_total());
    if added > 0 {
        let mut severities = run.severities.unwrap_or_default();
        let new = outcome.findings.iter().filter(|record| !run.findings().contains(record));
        new.for_each(|record| severities.add(record.severity()));
        run.severities = Some(severities);
        run.late_findings = Some(added);
        // Those who have approved so far have not seen them.
        run.agreements.clear();
    }
    run.guardrails = Some(outcome);
    run.readers = readers;
    let gap = ReviewGap::of(run, is_unreadable, pause.latest().is_some());
    if let Some(on_merge) = &mut run.on_merge {
        on_merge.review_gap = on_merge.review_gap.or(gap);
    }

    let mut beside = Vec::from_iter(shown.put_in_place_of(&ShownReasons::load(store, &run.id).await?, &run.id)?);
    let mut shown_with_it = Vec::from_iter(upstream_comparisons::put(&run.id, &summary.upstream, now)?);
    shown_with_it.extend(owned_objects::put_matches(Relation::Owns, &run.id, &matches)?);
    shown_with_it.extend(owned_objects::put_matches(Relation::Uses, &run.id, &users)?);
    for write in shown_with_it {
        beside.push(replacing(store, write).await?);
    }
    Ok((beside, [stops.check(&run.workspace), pause.check()]))
}

/// The same write in place of the item that the first evaluation may have stored.
async fn replacing(store: &dyn Store, mut write: Write) -> Result<Write, Error> {
    if let Write::Put(item) = &mut write {
        item.version = store.get(&item.key).await?.map_or(0, |stored| stored.version);
    }
    Ok(write)
}

/// Keeps the collected approvals that count for the merge. If they are enough, the last one becomes the decision, and this is its event.
async fn take_approvals(
    context: &StepContext<'_>,
    run: &mut Run,
    spec: &WorkspaceSpec,
) -> Result<Option<EventKind>, Error> {
    let rights = ApprovalRights::of(run, Some(spec));
    let mut counted = agreements::standing(context.store, run, run.approvals(), rights, context.now).await?;
    let is_enough = !counted.is_empty() && rights.missing(agreements::people(counted.iter())).is_empty();

    counted.sort_by_key(|one| one.decision.at);
    run.decision = if is_enough { counted.pop().map(|last| last.decision) } else { None };
    run.agreements = counted;
    if let Some(on_merge) = &mut run.on_merge {
        on_merge.evaluated_at = Some(context.now);
    }
    let Some(decision) = run.decision.clone() else { return Ok(None) };
    Ok(Some(EventKind::Decided { decision, shown: shown_findings::load(context.store, run, 0).await? }))
}
