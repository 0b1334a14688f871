//! Shows approvers what has happened since a run was evaluated.

use plangate_base::ids::RunId;
use plangate_policy_checks::add_required_approvals;
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};

use super::shown::ShownReasons;
use crate::context::StepContext;
use crate::documents::pinned_policy;
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::keys::{apply_history_key, pause_key, run_key, shown_reasons_key, state_tracker_key, stops_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::stops::Stops;

/// Adds new violations, stops and causes of a pause to the findings of a run that waits for approval. Returns the run if it has changed.
/// `function` names the caller in the audit.
pub async fn show_late_findings(context: &StepContext<'_>, run: &Run, function: &str) -> Result<Option<Run>, Error> {
    // Before a merge nothing is decided, and the evaluation after it finds the same.
    if run.status != Status::AwaitingApproval || run.guardrails.is_none() || run.awaits_merge() {
        return Ok(None);
    }
    let Run { id, workspace, .. } = run;
    let keys = [
        run_key(id),
        shown_reasons_key(id),
        stops_key(workspace),
        pause_key(workspace),
        apply_history_key(workspace),
        state_tracker_key(workspace),
    ];
    commit(context.store, id.as_str(), async || {
        let store: &dyn Store = &PrefetchedStore::of(context.store, &keys).await?;
        Box::pin(attempt(&StepContext { store, ..*context }, id, function)).await
    })
    .await
}

async fn attempt(context: &StepContext<'_>, id: &RunId, function: &str) -> Result<Attempt<Option<Run>>, Error> {
    let StepContext { store, now, .. } = *context;
    let mut row = RunRow::load(store, id).await?;
    let (Status::AwaitingApproval, Some(pinned), Some(mut outcome)) =
        (row.run.status, &row.run.pinned, row.run.guardrails.clone())
    else {
        return Ok(Attempt::Done(None));
    };

    let before = ShownReasons::load(store, id).await?;
    let mut shown = before.clone();
    let stops = Stops::load(store, &row.run.workspace).await?;
    let pause = WorkspacePause::load(store, &row.run.workspace).await?;
    let findings = shown.update(context, &row.run, &stops, &pause).await?;
    if shown == before {
        return Ok(Attempt::Done(None));
    }
    let mut writes = Vec::from_iter(shown.put(id)?);
    findings.iter().for_each(|finding| outcome.add_finding(finding));
    if row.run.guardrails.as_ref() == Some(&outcome) {
        return Ok(Attempt::Write(writes, None));
    }

    // The run is in the same transaction, so nothing counts as shown after a decision.
    let policy = pinned_policy(store, &pinned.policy).await?;
    add_required_approvals(&policy, &findings, &mut row.run.required_approvals);
    if let Some(mut severities) = row.run.severities {
        let new = outcome.findings.iter().filter(|finding| !row.run.findings().contains(finding));
        new.for_each(|finding| severities.add(finding.severity()));
        row.run.severities = Some(severities);
    }
    *row.run.late_findings.get_or_insert_default() += outcome.findings_total.saturating_sub(row.run.findings_total());
    // Those who have approved so far have not seen it.
    row.run.agreements.clear();
    row.run.guardrails = Some(outcome.clone());
    row.run.updated_at = now;
    let event = EventKind::GuardrailsEvaluated { outcome, approvals: row.run.required_approvals.clone() };
    writes.extend(row.put_with_event(store, now, &Actor::gate(function), event).await?);
    Ok(Attempt::Write(writes, Some(row.run)))
}
