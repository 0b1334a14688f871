use std::collections::BTreeSet;

use super::*;
use crate::failure::FailureReason;
use crate::review::Cause;

#[test]
fn metrics_have_few_dimension_values_and_none_is_a_run_or_workspace() {
    let mut names = 0;
    for metric in Metric::ALL {
        let values = metric.by().map_or(0, |by| by.values().map_or(30, |values| values.len()));
        assert!(values <= 30, "{}", metric.name());
        assert!(metric.by().is_some() || metric.total(), "{} is told nowhere", metric.name());
        names += values + usize::from(metric.total());
    }
    // CloudWatch charges for each metric. `docs/operate/monitoring.md` contains the costs.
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
    let of = |cause| Outcome::of(&crate::review::ReviewRecord::escalated("bedrock", cause, projection, at));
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
