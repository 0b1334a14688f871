//! Trying a policy on a past run. The function `guard` does it, because few functions may open plan documents. It records nothing.
//!
//! An administrator can try any number of policies, so patterns that were matched against redacted values would reveal
//! them piece by piece. A trial therefore takes `gate_resources` and `public_values` from the run's original policy,
//! and custom rules see nothing that either policy withholds.

use plangate_api::{NotJudged, TrialAnswer, TrialResult};
use plangate_base::ids::RunId;
use plangate_findings::{PolicyChecksRecord, RuleWarnings};
use plangate_plan::document::PlanDocument;
use plangate_policy::{CustomRules, Policy, policy_for_trial};
use plangate_policy_checks::{GuardContext, Installation, PolicyChecks, RuleEngine, providers};
use plangate_redacted_plan::RedactedPlan;

use crate::context::StepContext;
use crate::documents::pinned_policy;
use crate::error::Error;
use crate::steps::project::{StoredDocument, guard_context, read_document, redactions};
use crate::table::rows::RunRow;
use crate::workspaces::apply_history;

/// Judges the plan of `run` by the policy that it had and by `candidate`.
///
/// # Errors
/// The run does not exist, or AWS does not answer.
pub async fn try_policy(
    context: &StepContext<'_>,
    engine: &dyn RuleEngine,
    installation: &Installation,
    run: &RunId,
    candidate: &Policy,
) -> Result<TrialAnswer, Error> {
    let StepContext { store, objects, .. } = *context;
    let record = RunRow::load(store, run).await?.run;
    let not_judged = |why| Ok(TrialAnswer::not_judged(run.clone(), why));
    let (Some(plan), Some(pinned), Some(_)) = (&record.plan, &record.pinned, &record.projection) else {
        return not_judged(NotJudged::NoPlan);
    };
    // `read_document` would report a missing document as an error.
    if objects.head(&plan.document.key).await?.is_none() {
        return not_judged(NotJudged::DocumentExpired);
    }
    let StoredDocument::Intact(bytes) = read_document(objects, &record, plan).await? else {
        return not_judged(NotJudged::DocumentExpired);
    };
    let Ok(document) = PlanDocument::parse_untrusted(&bytes) else { return not_judged(NotJudged::NoPlan) };
    let recorded = pinned_policy(store, &pinned.policy).await?;
    let provider_findings = providers::recorded(record.findings());
    let guard_context = GuardContext {
        installation: Some(installation.clone()),
        provider_findings,
        history_findings: apply_history::recorded_findings(&record),
        account: Some(record.own_account().to_owned()),
        workspace_account: record.account().map(str::to_owned),
        is_run: true,
        earlier: Box::pin(crate::workspaces::earlier_changes::of(context, &record, Some(&document))).await?,
        prices: crate::prices::load(context).await?,
        ..guard_context(pinned)
    };
    let judge = |policy: &Policy| -> Result<PolicyChecksRecord, NotJudged> {
        let projection = redactions(pinned, policy).ok().map(|hidden| RedactedPlan::from_plan(&document, &hidden));
        if projection.as_ref().is_some_and(|projection| projection.hides_instance_keys()) {
            return Err(NotJudged::HiddenAddress);
        }
        let outcome = PolicyChecks::evaluate_with(engine, Ok(&document), projection.as_ref(), policy, &guard_context);
        let mut record = outcome.record(policy.digest(), policy.own_rules.as_ref().map(CustomRules::digest));
        // A warning can quote the plan, and a trial needs no permission to read that.
        record.rule_warnings = RuleWarnings::default();
        Ok(record)
    };
    let both = judge(&recorded).and_then(|before| {
        let mut after = judge(&policy_for_trial(candidate, &recorded))?;
        after.policy = candidate.digest();
        Ok(TrialResult { before, after })
    });
    match both {
        Ok(result) => Ok(TrialAnswer { run: run.clone(), result: Some(result), not_judged: None }),
        Err(why) => not_judged(why),
    }
}
