use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::*;
use crate::automated_review::Cause;
use crate::failure::FailureReason;
use crate::run::on_merge::{OnMerge, Outdated};

#[test]
fn metrics_have_few_dimension_values_and_none_is_a_run_or_workspace() {
    let mut names = 0;
    for metric in Metric::ALL {
        let values = metric.by().map_or(0, |by| by.values().map_or(30, |values| values.len()));
        assert!(values <= 30, "{}", metric.name());
        assert!(metric.by().is_some() || metric.total(), "{} is told nowhere", metric.name());
        names += values + usize::from(metric.total());
    }
    // CloudWatch charges for each metric. `docs/operate/costs.md` contains the costs.
    assert!(names < 200, "{names}");
    let by = |metric: &Metric| metric.by().map(|by| by.name()).unwrap_or_default();
    assert!(Metric::ALL.iter().all(|metric| !["Run", "Workspace"].contains(&by(metric))));
}

#[test]
fn metric_names_and_dimension_values_are_unique() {
    for metric in Metric::ALL {
        if let Some(values) = metric.by().and_then(By::values) {
            assert_eq!(values.iter().collect::<BTreeSet<_>>().len(), values.len(), "{}", metric.name());
        }
    }
    let names: BTreeSet<_> = Metric::ALL.iter().map(|metric| metric.name()).collect();
    assert_eq!(names.len(), Metric::ALL.len());
}

#[test]
fn failures_have_the_right_class() {
    assert_eq!(Class::of(FailureReason::ApplyOutcomeUnknown), Class::Unknown);
    assert_eq!(Class::of(FailureReason::GateError), Class::Gate);
    assert_eq!(Class::of(FailureReason::ObjectReplaced), Class::Integrity);
    assert_eq!(Class::of(FailureReason::PlanErrored), Class::Proposal);
    // Each class has at least one reason.
    let classes = FailureReason::ALL.iter().map(|reason| Class::of(*reason).code()).collect::<BTreeSet<_>>();
    assert_eq!(classes, Class::ALL.iter().map(|class| class.code()).collect());
}

#[test]
fn a_review_without_a_verdict_is_not_counted_as_escalated() {
    let projection = plangate_base::digest::Digest::of(b"projection");
    let at = "2026-11-30T05:00:00Z".parse().unwrap();
    let of = |cause| Outcome::of(&crate::automated_review::ReviewRecord::escalated("bedrock", cause, projection, at));
    assert_eq!(of(Cause::AlwaysEscalate), Outcome::Escalated);
    assert_eq!(of(Cause::Escalated), Outcome::Escalated);
    assert_eq!(of(Cause::Frozen), Outcome::Withheld);
    assert_eq!(of(Cause::BudgetUsed), Outcome::Withheld);
    assert_eq!(of(Cause::TimedOut), Outcome::NoVerdict);
    assert_eq!(of(Cause::VerdictMalformed), Outcome::NoVerdict);
}

#[test]
fn a_measurement_survives_serialization() {
    let measurement = Measurement {
        run: "run-01aaaaaaaaaaaaaaaaaaaaaaaa".parse().ok(),
        workspace: "ws-0123456789abcdef".parse().ok(),
        ..Measurement::by(Metric::RunsFailed, 1.0, Class::Gate.code()).with_code("gate-error")
    };
    let text = serde_json::to_string(&measurement).unwrap();
    assert_eq!(serde_json::from_str::<Measurement>(&text).unwrap(), measurement);
}

/// The plan of a pull request, which was proposed and planned at the same time.
fn run_for_merge(status: Status, is_merged: bool) -> Run {
    let examples: Vec<Run> =
        serde_json::from_str(include_str!("../../../../../../docs/schemas/examples/run.v1.json")).unwrap();
    let mut run = examples.into_iter().find(|run| run.guardrails.is_some() && run.decision.is_some()).unwrap();
    let (id, commit) = (json!({"repository": "github.com/acme/shop", "number": 42}), "a".repeat(40));
    let source = json!({"id": id, "commit": commit, "branch": "main", "merged": true, "includes": []});
    let on_merge = OnMerge::new(serde_json::from_value(id).unwrap(), commit.parse().unwrap(), "ci".parse().unwrap());

    run.provenance = is_merged.then(|| serde_json::from_value(json!({"pull_request": source})).unwrap());
    (run.on_merge, run.status, run.apply) = (Some(Box::new(on_merge)), status, None);
    run.plan.as_mut().unwrap().received_at = run.proposed_at;
    run
}

/// The measurements of an event that comes an hour after the proposal, each with its dimension and its value.
fn measured_later(run: &Run, what: &Value) -> Vec<String> {
    let event = json!({
        "schema": "plangate.audit-event.v1", "chain": crate::audit::Chain::Run(run.id.clone()), "seq": 1, "previous": null,
        "at": run.proposed_at.plus_seconds(3600), "actor": crate::run::Actor::gate("conclude"), "what": what,
    });
    let all = measured(&serde_json::from_value(event).unwrap(), Some(run));
    Vec::from_iter(
        all.iter().map(|one| format!("{} {} {}", one.metric.name(), one.by.as_deref().unwrap_or_default(), one.value)),
    )
}

#[test]
fn an_outdated_plan_is_a_failure_only_without_a_fresh_run_or_with_another_plan_file() {
    let counts = |reason, has_fresh_run: bool| {
        let mut run = run_for_merge(Status::Failed, true);
        run.on_merge.as_mut().unwrap().outdated = if has_fresh_run { Outdated::of_failure(reason) } else { None };
        run.renewed_as = has_fresh_run.then(|| run.id.clone());
        let failure = crate::run::failure(reason, "why");
        let end = json!({"type": "run-ended", "status": "failed", "failure": failure, "guardrails": "eligible"});
        Vec::from_iter(measured_later(&run, &end).into_iter().filter(|one| one.starts_with("Runs")))
    };

    assert_eq!(counts(FailureReason::StateIdentityMismatch, true), ["RunsEnded canceled 1"]);
    assert_eq!(counts(FailureReason::StateIdentityMismatch, false), ["RunsEnded failed 1", "RunsFailed overtaken 1"]);
    assert_eq!(counts(FailureReason::PlanFileMismatch, true), ["RunsEnded failed 1", "RunsFailed integrity 1"]);
}

#[test]
fn the_time_of_an_open_pull_request_is_in_no_duration() {
    let end = |status: Status| json!({"type": "run-ended", "status": status, "guardrails": "eligible"});
    assert_eq!(measured_later(&run_for_merge(Status::Planned, false), &end(Status::Planned)), ["RunsEnded planned 1"]);
    assert_eq!(
        measured_later(&run_for_merge(Status::Applied, true), &end(Status::Applied))[1..],
        ["TimeOfRun applied 3600"]
    );

    for (decided_after, waited) in [(0, &[][..]), (3600, &["TimeWaiting decision 3000"])] {
        let mut run = run_for_merge(Status::Approved, true);
        run.on_merge.as_mut().unwrap().evaluated_at = Some(run.proposed_at.plus_seconds(600));
        let decision = run.decision.as_mut().unwrap();
        decision.by =
            serde_json::from_value(json!({"kind": "slack", "person": "ben", "team": "T0A", "user": "U0B"})).unwrap();
        decision.at = run.proposed_at.plus_seconds(decided_after);
        assert_eq!(measured_later(&run, &json!({"type": "decided", "decision": run.decision}))[1..], *waited);
    }
}
