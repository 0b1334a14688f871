//! Enforces `forbid` just before an apply, because the policy and the findings can change while a run waits.

use plangate_findings::{ForbidEffect, ForbidMatch};
use plangate_policy::{ForbidEntry, Policy, policy_for_trial};
use plangate_policy_checks::forbid::recorded_matches;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::{Run, failure};

use crate::documents::{stored_policy, workspace};
use crate::error::Error;
use crate::ports::store::Store;
use crate::ports::trials::Trials;
use crate::workspaces::kept_backend;

const NOT_CHECKED: &str = "the policy has changed, and this plan could not be checked against its `forbid` rules";

pub(crate) fn failure_of(entry: &ForbidMatch) -> PhaseFailure {
    failure(FailureReason::PolicyForbidden, entry.to_string())
}

/// Returns why the workspace's current policy does not let the run be applied. `pinned` is the policy that judged its plan.
pub(crate) async fn check(
    store: &dyn Store,
    trials: &dyn Trials,
    run: &Run,
    pinned: &Policy,
) -> Result<Option<PhaseFailure>, Error> {
    let (_, spec) = workspace(store, &run.workspace).await?;
    if spec.beside.is_some() {
        return Ok(Some(failure(
            FailureReason::ApplyNotStarted,
            "the workspace has been switched to side-by-side mode (`beside`), so plangate cannot apply",
        )));
    }
    if let Some(failure) = kept_backend::refusal(store, run, spec.backend.as_ref()).await? {
        return Ok(Some(failure));
    }
    let current = stored_policy(store, &spec.policy).await?;
    let shown = run.guardrails.as_ref().map_or(&[][..], |outcome| &outcome.forbid);

    let matches = if current == *pinned {
        // `shown` has the matches of all earlier findings. A late one matches by its reason alone, which no cut drops.
        recorded_matches(&current, run.findings())
    } else if !current.forbid.iter().any(ForbidEntry::is_enforced) {
        Vec::new()
    } else {
        // Only `guard` may open the plan. A trial keeps some settings of the pinned policy, so those must be the same.
        let result = trials.try_policy(&run.id, &current).await?.result;
        match result {
            Some(result) if policy_for_trial(&current, pinned) == current => result.after.forbid,
            _ => return Ok(Some(failure(FailureReason::ApprovalsLapsed, NOT_CHECKED))),
        }
    };

    if let Some(entry) = matches.iter().chain(shown).find(|entry| entry.is_blocking()) {
        return Ok(Some(failure_of(entry)));
    }
    // A trial takes the findings about providers and other workspaces from the record, so it misses those that were cut.
    let needs_findings = |entry: &ForbidEntry| {
        entry.is_enforced() && entry.selector().is_about_reasons() && !pinned.forbid.contains(entry)
    };
    if run.guardrails.as_ref().is_some_and(|record| !record.is_complete()) && current.forbid.iter().any(needs_findings)
    {
        return Ok(Some(failure(FailureReason::ApprovalsLapsed, NOT_CHECKED)));
    }

    let mut open = matches.iter().filter(|entry| entry.effect == ForbidEffect::ManualApproval);
    let unseen = open.find(|entry| !shown.iter().any(|old| old.name == entry.name && old.effect == entry.effect));
    Ok(unseen.map(|entry| {
        failure(
            FailureReason::ApprovalsLapsed,
            format!("no approver has seen that the run matches this `forbid` rule: {entry}"),
        )
    }))
}
