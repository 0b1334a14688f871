//! What could interrupt an apply is said before the approval, and a failure that plangate caused has its own advice.

use plangate_api::{AdvisedWorkspace, Circumstances, StepKind, StepReader};
use plangate_base::types::Kind;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::receipt::{PhaseFailure, ShortLivedToken};
use plangate_records::run::apply_warnings::ApplyWarnings;
use plangate_records::run::{Run, failure};
use serde_json::{Value, json};

use super::world::{World, at};

fn queue(name: &str, actions: &[&str], timeouts: &Value) -> Value {
    let side = |exists: bool, delay: u32| exists.then(|| json!({ "delay_seconds": delay, "timeouts": timeouts }));
    let (before, after) = (side(actions != ["create"], 1), side(actions != ["delete"], 2));
    json!({
        "address": format!("aws_sqs_queue.{name}"), "mode": "managed", "type": "aws_sqs_queue", "name": name,
        "provider_name": "registry.opentofu.org/hashicorp/aws",
        "change": { "actions": actions, "before": before, "after": after },
    })
}

/// Judges a plan with these changes and sections, in a workspace with these settings.
async fn judged(settings: Value, changes: &[Value], mut plan: Value) -> Run {
    let world = World::with(|spec| spec.as_object_mut().unwrap().extend(settings.as_object().unwrap().clone())).await;
    plan["plangate_plan"] = json!({ "projection": 4 });
    plan["format_version"] = json!("1.2");
    plan["resource_changes"] = json!(changes);

    let run = world.propose(Kind::Applicable, 1).await;
    world.to_judgement(&run, &plan.to_string()).await;
    world.run(&run).await
}

#[tokio::test]
async fn only_the_timeout_of_the_planned_operation_is_compared_with_the_limit() {
    let of_image = json!({ "plangate_setup": { "apply_seconds": 600 } });
    for (minutes, sections, actions, timeouts, expected) in [
        (Some(1), json!({}), &["create"][..], json!({ "create": "2h" }), Some((7200, 60))),
        (Some(120), json!({}), &["create"], json!({ "create": "2h" }), None),
        (Some(1), json!({}), &["update"], json!({ "create": "2h" }), None),
        (Some(1), json!({}), &["update"], json!({ "update": "1h30m" }), Some((5400, 60))),
        (Some(1), json!({}), &["delete"], json!({ "create": "3h", "delete": "2h" }), Some((7200, 60))),
        (Some(1), json!({}), &["delete", "create"], json!({ "create": "1h", "delete": "2h" }), Some((7200, 60))),
        (Some(1), json!({}), &["create"], Value::Null, None),
        (None, json!({}), &["create"], json!({ "create": "60m" }), None),
        (None, of_image, &["create"], json!({ "create": "7h" }), Some((25_200, 21_600))),
    ] {
        let run = judged(json!({ "apply_minutes": minutes }), &[queue("a", actions, &timeouts)], sections).await;
        let found = run.apply_warnings.long_timeout.map(|long| (long.seconds, long.limit_seconds));
        assert_eq!(found, expected, "{actions:?} {timeouts}");
    }
}

#[tokio::test]
async fn the_longest_timeout_is_named_unless_it_is_redacted() {
    let mut secret = queue("secret", &["create"], &json!({ "create": "9h" }));
    secret["change"]["after_sensitive"] = json!({ "timeouts": true });
    let [short, long] =
        [("a", "1h"), ("b", "2h")].map(|(name, time)| queue(name, &["create"], &json!({ "create": time })));

    let run = judged(json!({ "apply_minutes": 50 }), &[short, long, secret], json!({})).await;
    let long = run.apply_warnings.long_timeout.unwrap();
    assert_eq!((long.address.as_str(), long.others), ("aws_sqs_queue.b", 1));
}

#[tokio::test]
async fn permissions_that_were_not_checked_are_a_warning_and_no_finding() {
    let changes = [queue("a", &["create"], &Value::Null)];
    let role = json!({ "policies": [{ "Statement": { "Effect": "Allow", "Action": "*", "Resource": "*" } }] });
    let read = judged(json!({}), &changes, json!({ "plangate_permissions": { "workspace": role } })).await;
    let unread = judged(json!({}), &changes, json!({ "plangate_permissions": { "workspace": null } })).await;

    assert_eq!(*read.apply_warnings, ApplyWarnings::default());
    assert!(unread.apply_warnings.permissions_unchecked);
    assert_eq!(read.guardrails, unread.guardrails);
}

#[tokio::test]
async fn a_token_that_cannot_be_renewed_is_named_if_the_apply_can_outlast_it() {
    let environment = json!([
        { "name": "VAULT_JWT", "identity_token": "vault" },
        { "name": "PLAN_JWT", "identity_token": "vault", "phase": "plan" },
        { "name": "RENEWED_FILE", "identity_token_file": "google" },
    ]);
    let eks = json!({
        "address": "ephemeral.aws_eks_cluster_auth.a", "mode": "ephemeral", "type": "aws_eks_cluster_auth",
        "provider_name": "registry.opentofu.org/hashicorp/aws", "change": { "actions": ["open"], "before": null, "after": null },
    });
    for (minutes, expected) in
        [(15, &[][..]), (60, &["aws_eks_cluster_auth"]), (61, &["VAULT_JWT", "aws_eks_cluster_auth"])]
    {
        let settings = json!({ "apply_minutes": minutes, "environment": environment });
        let run = judged(settings, &[queue("a", &["create"], &Value::Null), eks.clone()], json!({})).await;
        assert_eq!(run.apply_warnings.expiring_tokens, expected);
    }
}

#[tokio::test]
async fn the_token_of_a_data_source_is_named_even_if_it_outlasts_the_plan() {
    for (hours, is_named) in [(2, true), (12, false)] {
        let world =
            World::with(|spec| (spec["plan_expiry_seconds"], spec["apply_minutes"]) = (3600.into(), 360.into())).await;
        *world.token.lock().unwrap() = Some(ShortLivedToken::new("vault_token", at(hours * 3600)));
        let run = world.propose(Kind::Applicable, 1).await;
        world.to_approval(&run).await;

        assert_eq!(world.run(&run).await.apply_warnings.expiring_tokens == ["vault_token"], is_named);
    }
}

#[tokio::test]
async fn repeating_is_offered_only_where_it_can_help() {
    let world = World::new().await;
    let applied = world.run(&world.applied_run(1).await).await;
    let spec = crate::documents::known_workspace(&world, &world.workspace).await.unwrap();
    let steps = |failure: PhaseFailure| {
        let run =
            Run { status: plangate_records::run::lifecycle::Status::Failed, failure: Some(failure), ..applied.clone() };
        let now = Circumstances { can_roll_back: true, ..Circumstances::default() };
        let checklist = AdvisedWorkspace::new(&world.workspace, &spec).after(&run, now);
        Vec::from_iter(StepReader::anybody().commands(&checklist.steps).into_iter().map(|step| step.action))
    };
    let caused = |reason, cause| PhaseFailure { cause: Some(cause), ..failure(reason, "") };

    assert_eq!(steps(failure(FailureReason::ApplyErrored, "")), [StepKind::Repeat, StepKind::RollBack]);
    assert_eq!(steps(caused(FailureReason::ApplyErrored, FailureCause::TimeLimit)), []);
    assert_eq!(steps(caused(FailureReason::PlanErrored, FailureCause::OutOfMemory)), [StepKind::Repeat]);
    for cause in [FailureCause::Refused, FailureCause::ProviderTooOld] {
        assert_eq!(steps(caused(FailureReason::PlanErrored, cause)), []);
        assert_eq!(caused(FailureReason::PlanErrored, cause).next_step(), cause.next_step());
    }
    let unknown = caused(FailureReason::ApplyOutcomeUnknown, FailureCause::TimeLimit);
    assert_eq!(unknown.next_step(), FailureReason::ApplyOutcomeUnknown.next_step());
}
