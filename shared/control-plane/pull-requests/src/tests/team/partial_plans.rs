//! `--target` and `--exclude` in comments. A partial run never counts as the apply of a pull request.

use plangate_api::{PullRequestReport, ReportedResult, ReportedWorkspace};
use plangate_base::types::Kind;
use plangate_control::actions::report::put_report;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::cases::{has, shows};
use super::gate::{STAGING, Team, told};
use super::repository::Method;
use crate::tests::world::{ANA, BOB, CLEO, id, workspace};

const TARGET: &str = "--target terraform_data.r1";

/// Only `ana` may propose partial plans.
async fn team(rules: Value) -> Team {
    let mut team = Team::new(rules).await;
    let grant = json!({ "person": "ana", "workspaces": ["*"], "actions": ["read", "propose", "target"] });
    team.put(DocumentKind::Grant, "ana", grant).await;
    team
}

/// The reviewed pull request 1, which is applied before its merge.
async fn reviewed() -> Team {
    let mut team = team(json!({ "apply": "before-merge" })).await;
    team.opens(ANA).await;
    team.reviews(1, BOB).await;
    team
}

#[tokio::test]
async fn the_status_passes_only_after_a_full_apply() {
    let mut team = reviewed().await;
    team.says(1, ANA, &format!("apply {TARGET}")).await;
    let run = team.waiting().await.unwrap();
    assert_eq!(run.options.target, ["terraform_data.r1"]);
    assert!(told(&run).starts_with("partial: the plan targets 1 address"));
    assert!(team.approves(BOB).await);
    has(&team.host.get().status(1), "Not applied: partial: 1 added");
    assert!(!team.host.get().passes(1));
    shows(&team, 1, "`/plangate apply test` to apply the whole change");
    assert!(team.problems(BOB).await.iter().any(|problem| problem.state == "partial"));

    // The part was the whole change, so this plan is empty.
    team.says(1, ANA, &format!("apply {TARGET}")).await;
    has(&team.host.get().status(1), "to apply the whole change");
    assert!(!team.host.get().passes(1));

    team.says(1, ANA, "apply").await;
    assert!(team.waiting().await.unwrap().options.is_default());
    assert!(team.approves(BOB).await && team.host.get().passes(1));
    assert!(team.problems(BOB).await.iter().all(|problem| problem.state != "partial"));
}

#[tokio::test]
async fn a_plain_apply_does_not_follow_a_partial_plan() {
    let mut team = reviewed().await;
    team.says(1, ANA, "plan --exclude module.b").await;
    has(&team.host.get().status(1), "Not applied: partial: 1 to add");
    shows(&team, 1, "comment `/plangate plan`. This plan is partial");
    team.says(1, ANA, "apply").await;
    shows(&team, 1, "The latest plan has options.");
    assert!(team.world.applies().is_empty());
    team.says(1, ANA, "plan").await;
    team.says(1, ANA, "apply").await;
    assert!(team.waiting().await.unwrap().options.is_default());
}

#[tokio::test]
async fn a_partial_apply_needs_the_right_and_the_review() {
    let mut team = team(json!({ "apply": "before-merge" })).await;
    team.opens(ANA).await;
    team.says(1, ANA, &format!("apply {TARGET}")).await;
    team.reviews(1, BOB).await;
    team.says(1, CLEO, &format!("apply {TARGET}")).await;
    shows(&team, 1, "requires the `target` permission");
    assert!(team.world.applies().is_empty());
}

#[tokio::test]
async fn a_later_workspace_waits_for_a_full_apply() {
    let mut team = team(json!({})).await;
    team.adds_staging(json!({})).await;
    team.lands(ANA, BOB).await;
    team.says(1, ANA, &format!("apply {TARGET}")).await;
    shows(&team, 1, "A plan with options needs a single workspace.");
    team.says(1, ANA, &format!("apply {} {TARGET}", workspace(STAGING))).await;
    for status in [Status::AwaitingApproval, Status::Applied] {
        team.says(1, ANA, &format!("apply {}", workspace(1))).await;
        shows(&team, 1, "which must be applied first");
        assert_eq!(Vec::from_iter(team.world.applies().iter().map(|run| run.status)), [status]);
        team.approves(BOB).await;
    }
}

#[tokio::test]
async fn a_partial_apply_of_a_later_merge_does_not_count_for_an_earlier_one() {
    let mut team = team(json!({})).await;
    team.lands(BOB, ANA).await;
    team.lands(ANA, BOB).await;
    team.says(2, ANA, &format!("apply {TARGET}")).await;
    assert!(team.approves(CLEO).await);
    team.webhook(1).await;
    has(&team.host.get().status(1), "Waiting");
    team.says(2, ANA, "apply").await;
    assert!(team.approves(CLEO).await);
    team.webhook(1).await;
    has(&team.host.get().status(1), "included in the apply of #2");
}

#[tokio::test]
async fn a_merge_that_was_partly_applied_is_done_when_a_later_one_is_applied() {
    let mut team = team(json!({})).await;
    let first = team.opens(ANA).await;
    team.reviews(first, BOB).await;
    team.merges(&[first], ANA, Method::Merge).await;
    team.says(first, ANA, &format!("apply {TARGET}")).await;
    assert!(team.approves(CLEO).await);
    assert!(team.problems(CLEO).await.iter().any(|problem| problem.state == "unapplied"));
    team.lands(BOB, ANA).await;
    team.says(2, BOB, "apply").await;
    assert!(team.approves(CLEO).await);
    team.webhook(first).await;
    has(&team.host.get().status(first), "included in the apply of #2");
}

#[tokio::test]
async fn a_pipeline_cannot_report_a_partial_plan() {
    let mut team = reviewed().await;
    let (place, resources) = (workspace(1), Default::default());
    let proposed = team.proposes(ANA, (&place, &resources), |request| {
        request.kind = Kind::PlanOnly;
        request.options.target.push("terraform_data.none".to_owned());
    });
    let result = ReportedResult::Planned { run: proposed.await.unwrap() };
    let report = PullRequestReport {
        pull_request: Some(plangate_records::pull_request::PullRequestId { number: 1, ..id() }),
        push: None,
        commit: team.host.get().pull(1).facts.head.clone(),
        target: None,
        workspaces: vec![ReportedWorkspace {
            workspace: workspace(1),
            folder: String::new(),
            result,
            after: Vec::new(),
        }],
        unknown_folders: Vec::new(),
        base: None,
        caveats: Vec::new(),
        root_modules: plangate_api::RootModules::default(),
    };
    let refusal = put_report(&team.world.context(), &team.world.pipeline().await, &report).await.unwrap_err();
    has(&refusal.to_string(), "has options");
}

#[tokio::test]
async fn a_credential_in_an_instance_key_is_refused_and_not_quoted() {
    let mut team = reviewed().await;
    let token = concat!("ghp_", "R7tq2Lw9Xc4Vb8Nm1Zs6Kd3Hf5Jg0PyUaEoI");
    for command in ["plan --target a.b", "apply --exclude a.b", "apply --replace=a.b"] {
        team.says(1, ANA, &format!(r#"{command}["{token}"]"#)).await;
        shows(&team, 1, "looks like a credential");
        shows(&team, 1, &format!("{command}[…]`"));
    }
    assert!(team.world.applies().is_empty());
}
