//! Puts an evaluation into the record of its run.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::run::Run;
use plangate_records::run::approvers::add_people;
use plangate_records::run::on_merge::ReviewGap;

use super::evaluation::Evaluation;
use super::repeated_plan;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Write;
use crate::workspaces::owned_objects::Relation;
use crate::workspaces::{owned_objects, upstream_comparisons};

/// Returns the audit events of the evaluation.
pub(super) async fn put_into_run(
    context: &StepContext<'_>,
    run: &mut Run,
    evaluation: &Evaluation,
) -> Result<Vec<EventKind>, Error> {
    let Evaluation { outcome, targets, .. } = evaluation;
    run.guardrails = Some(outcome.clone());
    let mut approvals = evaluation.approvals.clone();
    add_people(&mut approvals, run);
    run.required_approvals = approvals.clone();
    run.updated_at = context.now;
    put_details(run, evaluation);

    // Both read the findings and details from the record, so they come after them.
    let gap = ReviewGap::of(run, evaluation.is_unreadable, evaluation.is_paused);
    if let Some(on_merge) = &mut run.on_merge {
        on_merge.review_gap = gap;
    }
    if let Some(earlier) = Box::pin(repeated_plan::compare(context, run)).await?
        && let Some(on_merge) = &mut run.on_merge
    {
        on_merge.earlier = Some(earlier);
    }

    let mut events = Vec::new();
    if !targets.is_empty() {
        run.providers = targets.clone();
        events.push(EventKind::ProvidersRecorded { providers: targets.clone() });
    }
    events.push(EventKind::GuardrailsEvaluated { outcome: outcome.clone(), approvals });
    Ok(events)
}

fn put_details(run: &mut Run, evaluation: &Evaluation) {
    let Evaluation { outcome, setup, summary, .. } = evaluation;
    run.provider_versions = setup.providers.clone();
    run.engine_warnings = Some(setup.warnings.clone()).filter(|warnings| warnings.count > 0);
    run.paths = evaluation.paths.clone();
    *run.configuration_notes = evaluation.notes.clone();
    run.source_lines = setup.source_lines.select(outcome.findings.iter().filter_map(|one| one.address.as_deref()));
    run.repository_files = setup.repository_files;
    run.readers = evaluation.readers.clone();

    run.severities = summary.severities;
    run.verdicts.clone_from(&summary.verdicts);
    run.kept_replacements = summary.kept_replacements;
    if let Some(warnings) = &summary.apply_warnings {
        *run.apply_warnings = warnings.clone();
    }
}

/// The items that are stored beside the run. `check_result` is for the run whose apply this plan checks.
pub(super) fn writes_beside(
    run: &RunId,
    evaluation: &Evaluation,
    check_result: Option<Write>,
    now: Timestamp,
) -> Result<Vec<Write>, Error> {
    let mut writes: Vec<Write> = evaluation.shown.put(run)?.into_iter().chain(check_result).collect();
    writes.extend(owned_objects::put_matches(Relation::Owns, run, &evaluation.matches)?);
    writes.extend(owned_objects::put_matches(Relation::Uses, run, &evaluation.users)?);
    writes.extend(upstream_comparisons::put(run, &evaluation.summary.upstream, now)?);
    Ok(writes)
}
