//! Compares the check before an apply with the approved plan. Only this function sees the real values of both.

use plangate_base::display::truncate;
use plangate_findings::{FindingCode, ForbidMatch, PolicyChecksRecord, Severity};
use plangate_plan::comparison::{UnmatchedChange, confirms};
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_records::audit::{ShownFinding, ShownFindings};
use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlan;

use crate::approvals::shown_findings;
use crate::context::StepContext;
use crate::documents::pinned_policy;
use crate::error::Error;
use crate::ports::store::{Store, Write};
use crate::steps::project::{intact_document, redactions};
use crate::table::rows::RunRow;
use crate::waiting::apply_check::{ApplyCheck, CheckResult};

const MAX_STORED_ADDRESSES: usize = 10;
const MAX_STORED_ATTRIBUTES: usize = 20;
const MAX_ADDRESS_CHARS: usize = 200;

/// The write that records the result, if `check` is the newest check of a run. Without a result, nothing is applied.
pub(super) async fn record(
    context: &StepContext<'_>,
    check: &Run,
    outcome: &PolicyChecksRecord,
    findings: Option<&ShownFindings>,
) -> Result<Option<Write>, Error> {
    let StepContext { store, now, .. } = *context;
    let (Some(approved), Some(pinned), Some(findings)) = (check.checked_run(), &check.pinned, findings) else {
        return Ok(None);
    };
    let Some(mut stored) = ApplyCheck::find(store, approved).await?.filter(|stored| stored.run == check.id) else {
        return Ok(None);
    };
    let approved = RunRow::load(store, approved).await?.run;
    let Some(unmatched) = unmatched_changes(context, &approved, check).await? else { return Ok(None) };

    let known = shown_findings::load(store, &approved, 0).await?;
    let known = known.unwrap_or_else(|| shown_findings::from_records(approved.findings()));
    let policy = pinned_policy(store, &pinned.policy).await?;
    let is_forbidden = outcome.forbid.iter().any(|one| one.is_blocking() && !is_only_for_drift(one, &policy, findings));
    // People approved a plan that had looked at the infrastructure.
    let is_blind = check.has_skipped_refresh() && !approved.has_skipped_refresh();

    stored.result = Some(if !unmatched.is_empty() {
        other_changes(&unmatched)
    } else if is_forbidden || is_blind || findings.findings.iter().any(|finding| is_new_and_severe(finding, &known)) {
        CheckResult::NewFinding
    } else {
        CheckResult::Passed { at: now }
    });
    stored.put(&approved.id).map(Some)
}

fn other_changes(unmatched: &[UnmatchedChange]) -> CheckResult {
    let shorten = |text: &String| truncate(text, MAX_ADDRESS_CHARS);
    let stored = || unmatched.iter().take(MAX_STORED_ADDRESSES);
    let names = |one: &UnmatchedChange| one.changed_in_cloud.iter().take(MAX_STORED_ATTRIBUTES).map(shorten).collect();
    let with_cause = stored().filter(|one| !one.changed_in_cloud.is_empty());
    CheckResult::OtherChanges {
        addresses: stored().map(|one| shorten(&one.address)).collect(),
        total: unmatched.len() as u64,
        changed_in_cloud: with_cause.map(|one| (shorten(&one.address), names(one))).collect(),
    }
}

/// The approved changes that the check does not repeat. `None` if the two cannot be compared.
async fn unmatched_changes(
    context: &StepContext<'_>,
    approved: &Run,
    check: &Run,
) -> Result<Option<Vec<UnmatchedChange>>, Error> {
    let StepContext { store, objects, .. } = *context;
    let (Some(plan), Some(pinned), Some(recorded)) = (&approved.plan, &approved.pinned, &approved.projection) else {
        return Ok(None);
    };
    if check.plan.as_ref().is_none_or(|new| new.state != plan.state) {
        return Ok(None);
    }
    let (Some(old), Some(new)) = (intact_document(objects, approved).await?, intact_document(objects, check).await?)
    else {
        return Ok(None);
    };
    let (Ok(old), Ok(new)) = (PlanDocument::parse_untrusted(&old), PlanDocument::parse_untrusted(&new)) else {
        return Ok(None);
    };
    if confirms(&new, &old) {
        return Ok(Some(Vec::new()));
    }

    let failed = match failed_check_before(store, approved).await? {
        Some(failed) => intact_document(objects, &failed).await?,
        None => None,
    };
    let failed = failed.as_deref().and_then(|bytes| PlanDocument::parse_untrusted(bytes).ok());
    let redactions = redactions(pinned, &pinned_policy(store, &pinned.policy).await?)?;
    let projection = RedactedPlan::from_plan(&old, &redactions);
    Ok((projection.digest() == recorded.object.digest)
        .then(|| projection.unmatched_changes(&old, &new, failed.as_ref())))
}

/// The check because of which `fresh` has taken the place of another run.
async fn failed_check_before(store: &dyn Store, fresh: &Run) -> Result<Option<Run>, Error> {
    let Some(outdated) = &fresh.derived_from else { return Ok(None) };
    let Some(check) = ApplyCheck::find(store, outdated).await? else { return Ok(None) };
    // A rollback or a retry is derived from a run too.
    let is_successor = RunRow::load(store, outdated).await?.run.fresh_run() == Some(&fresh.id);
    if !is_successor || matches!(check.result, Some(CheckResult::Passed { .. })) {
        return Ok(None);
    }
    Ok(Some(RunRow::load(store, &check.run).await?.run))
}

/// Whether the approvers were not shown a critical or high finding of the check. Drift alone is left alone by the apply.
fn is_new_and_severe(finding: &ShownFinding, known: &ShownFindings) -> bool {
    if !matches!(finding.severity, Severity::Critical | Severity::High) {
        return false;
    }
    let is_known = |code: &String| {
        let alike = || {
            known.findings.iter().filter(|one| one.severity.is_at_least(finding.severity) && one.codes.contains(code))
        };
        let has = |address: &String| alike().any(|one| one.more_addresses || one.addresses.contains(address));
        alike().next().is_some() && finding.addresses.iter().all(has)
    };
    finding.codes.iter().any(|code| code != FindingCode::DriftPresent.code() && !is_known(code))
}

/// Whether an entry of `forbid` can have matched no finding but `drift-present`.
fn is_only_for_drift(found: &ForbidMatch, policy: &Policy, findings: &ShownFindings) -> bool {
    let Some(entry) = policy.forbid.iter().find(|entry| entry.name == found.name) else { return false };
    let selector = entry.selector();
    let reasons =
        findings.findings.iter().flat_map(|finding| &finding.codes).filter_map(|code| FindingCode::of_code(code));
    let selected: Vec<FindingCode> = reasons.filter(|reason| selector.has_reason(*reason)).collect();
    selector.is_about_reasons() && !selected.is_empty() && selected.iter().all(|one| *one == FindingCode::DriftPresent)
}
