//! The measurements that follow from an event.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;

use super::{Class, Outcome, Phase};
use super::{DECISION, ELIGIBLE, INELIGIBLE, LINE, Measurement, Metric, choice};
use crate::audit::{AuditEvent, Chain, EventKind};
use crate::automated_review::Cause;
use crate::failure::FailureReason;
use crate::run::lifecycle::Status;
use crate::run::{Actor, Run};

/// The seconds between two times.
fn seconds(from: Timestamp, to: Timestamp) -> f64 {
    f64::from(from.seconds_until(to))
}

/// The measurements of a new event. `run` is the run of the event, if the same transaction writes its record.
pub fn measured(event: &AuditEvent, run: Option<&Run>) -> Vec<Measurement> {
    use Metric as M;
    let one = |metric| Measurement::of(metric, 1.0);
    let Some(run) = run else { return of_no_run(event) };
    let of = Measurement::by;
    let all = match &event.what {
        EventKind::RunProposed { .. } => vec![one(M::RunsProposed)],
        EventKind::RunAdmitted { .. } if !run.is_preview() => {
            vec![of(M::TimeWaiting, seconds(run.proposed_at, event.at), LINE)]
        }
        EventKind::PlanReceived { plan } => {
            let ordered = run.plan_ordered_at.map(|ordered| seconds(ordered, plan.received_at));
            ordered.map(|took| of(M::TimeInPhase, took, Phase::Plan.code())).into_iter().collect()
        }
        // Neither a late finding nor the merge of a plan is a second evaluation.
        EventKind::GuardrailsEvaluated { .. } if run.status == Status::AwaitingApproval || run.has_merged_plan() => {
            Vec::new()
        }
        EventKind::GuardrailsEvaluated { outcome, .. } => {
            let word = if outcome.eligible { ELIGIBLE } else { INELIGIBLE };
            let received = run.plan.as_ref().map(|plan| seconds(plan.received_at, event.at));
            let took = received.map(|took| of(M::TimeInPhase, took, Phase::Evaluate.code()));
            [of(M::GuardrailOutcomes, 1.0, word)].into_iter().chain(took).collect()
        }
        EventKind::Reviewed { review } => {
            let counted = of(M::Reviews, 1.0, Outcome::of(review).code());
            let counted = review.cause.map(Cause::code).into_iter().fold(counted, Measurement::with_code);
            // A duration beyond `u32` milliseconds (49 days) cannot be real.
            let took = review.milliseconds.and_then(|ms| u32::try_from(ms).ok()).map(|ms| f64::from(ms) / 1000.0);
            let took = took.map(|took| of(M::TimeInPhase, took, Phase::Review.code()));
            [counted].into_iter().chain(took).collect()
        }
        EventKind::Decided { decision, .. } => {
            let asked = if decision.by == Actor::Automatic { None } else { asked_at(run) };
            let waited = asked.map(|asked| of(M::TimeWaiting, seconds(asked, decision.at), DECISION));
            [of(M::Decisions, 1.0, choice(decision.choice))].into_iter().chain(waited).collect()
        }
        EventKind::RunEnded { status, failure, .. } => ended(event, run, *status, failure.as_ref().map(|f| f.reason)),
        EventKind::NotificationFailed { .. } => vec![one(M::NotificationsFailed)],
        _ => Vec::new(),
    };
    all.into_iter().map(|each| each.about(run)).collect()
}

/// Since when a run has waited for its decision. An open pull request waits for none.
fn asked_at(run: &Run) -> Option<Timestamp> {
    match &run.on_merge {
        Some(_) if run.has_collected_decision() => None,
        Some(on_merge) => on_merge.evaluated_at,
        None => run.plan.as_ref().map(|plan| plan.received_at),
    }
}

fn ended(event: &AuditEvent, run: &Run, status: Status, failure: Option<FailureReason>) -> Vec<Measurement> {
    use Metric as M;
    let of = Measurement::by;
    // It makes no difference whether `guard` or the runner finds a plan outdated. Only another plan file may be an attack.
    let is_outdated = run.fresh_run().is_some() && failure != Some(FailureReason::PlanFileMismatch);
    let (status, failure) = if is_outdated { (Status::Canceled, None) } else { (status, failure) };

    let mut all = vec![of(M::RunsEnded, 1.0, status.as_str())];
    // Otherwise this would measure how long a pull request was open.
    if !(run.awaits_merge() && run.has_preview()) {
        all.push(of(M::TimeOfRun, seconds(run.proposed_at, event.at), status.as_str()));
    }
    if let Some(reason) = failure {
        all.push(of(M::RunsFailed, 1.0, Class::of(reason).code()).with_code(reason.code()));
    }
    if event.actor == Actor::gate("sweep") {
        all.push(Measurement::of(M::RunsReaped, 1.0));
    }
    if let Some(apply) = &run.apply {
        all.push(of(M::TimeInPhase, seconds(apply.ordered_at, event.at), Phase::Apply.code()));
    }
    if run.remaining_state_lock().is_some() {
        all.push(Measurement::of(M::StatesLeftLocked, 1.0));
    }
    all
}

/// The measurements of an event without a change of a run's record.
fn of_no_run(event: &AuditEvent) -> Vec<Measurement> {
    let one = |metric, run: &RunId, workspace: Option<&WorkspaceId>| {
        let (run, workspace) = (Some(run.clone()), workspace.cloned());
        vec![Measurement { run, workspace, ..Measurement::of(metric, 1.0) }]
    };
    match (&event.chain, &event.what) {
        (Chain::Workspace(workspace), EventKind::LockQuarantined { run, .. }) => {
            one(Metric::LocksClosed, run, Some(workspace))
        }
        (Chain::Run(run), EventKind::NotificationFailed { .. }) => one(Metric::NotificationsFailed, run, None),
        _ => Vec::new(),
    }
}
