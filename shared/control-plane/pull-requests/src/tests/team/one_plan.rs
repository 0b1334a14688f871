//! A merge whose apply is proposed anyway gets no plan-only run.

use plangate_base::types::Kind;
use plangate_control::table::rows::RunRow;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use serde_json::json;

use super::cases::{has, shows};
use super::gate::{Mishap, STAGING, Team, told};
use super::repository::Method;
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};

/// A team with one reviewed pull request by `ana`.
async fn reviewed(has_staging: bool) -> Team {
    let rules = json!({ "propose_on_merge": true });
    let mut team = Team::new(rules.clone()).await;
    if has_staging {
        team.adds_staging(rules).await;
    }
    team.opens(ANA).await;
    team.reviews(1, DAN).await;
    team
}

/// How many plan-only and applicable runs the newest commit of the main branch has.
fn runs_of_tip(team: &Team) -> (usize, usize) {
    let tip = team.host.get().tip();
    let rows = team.world.store.table.items().into_iter().filter(|item| item.key.pk.starts_with("RUN#"));
    let runs: Vec<Run> = rows.filter_map(|item| RunRow::from_item(&item).ok()).map(|row| row.run).collect();
    let count = |kind| runs.iter().filter(|run| run.kind == kind && run.commit() == Some(&tip)).count();
    (count(Kind::PlanOnly), count(Kind::Applicable))
}

#[tokio::test]
async fn the_approver_gets_the_only_plan_of_a_merge_and_its_difference_from_the_reviewed_one() {
    for (has_drift, told_of) in [(false, "the same plan as in #1"), (true, "this plan differs from the one in #1")] {
        let mut team = reviewed(false).await;
        team.estate.extend(has_drift.then_some((BOB, 1_000)));
        team.merges(&[1], ANA, Method::Squash).await;
        assert_eq!(runs_of_tip(&team), (0, 1));
        let text = told(&team.waiting().await.unwrap()).to_lowercase();
        has(&text, told_of);
        assert_eq!(text.contains("; compare run-"), has_drift, "{text}");
        assert!(!team.approves(ANA).await && team.approves(BOB).await && team.estate.len() == 1);
        has(&team.host.get().status(1), "Applied");
    }
}

#[tokio::test]
async fn a_later_workspace_waits_for_the_one_before_it_without_a_plan_of_its_own() {
    let mut team = reviewed(true).await;
    team.merges(&[1], ANA, Method::Merge).await;
    assert_eq!(runs_of_tip(&team), (0, 2));
    assert_eq!(team.waiting().await.unwrap().workspace, workspace(STAGING));
    assert!(team.approves(BOB).await && team.estate.is_empty());
    assert!(team.approves(BOB).await && team.estate.len() == 1);
}

#[tokio::test]
async fn an_older_job_and_a_repeated_one_keep_their_plans_and_one_that_is_ahead_of_the_webhook_makes_none() {
    for (plans_once, loses_webhooks) in [(false, false), (true, true)] {
        let mut team = reviewed(false).await;
        (team.plans_once, team.loses_webhooks) = (plans_once, loses_webhooks);
        team.merges(&[1], ANA, Method::Squash).await;
        team.loses_webhooks = false;
        team.webhook(1).await;
        assert_eq!(runs_of_tip(&team), (usize::from(!plans_once), 1));
    }
    let mut team = reviewed(false).await;
    team.merges(&[1], ANA, Method::Squash).await;
    let tip = team.host.get().tip();
    team.repeats_job_of_merge(tip).await;
    assert_eq!(runs_of_tip(&team), (1, 1));
    assert!(team.approves(BOB).await);
}

#[tokio::test]
async fn the_job_plans_where_no_apply_is_certain() {
    let mut unreviewed = Team::new(json!({ "propose_on_merge": true })).await;
    unreviewed.opens(ANA).await;
    let mut by_command = Team::new(json!({})).await;
    by_command.opens(ANA).await;
    by_command.reviews(1, DAN).await;
    let mut unchanged = reviewed(false).await;
    unchanged.estate = unchanged.host.get().pull(1).own.clone();
    unchanged.waits(1).await;
    let head = unchanged.host.get().pull(1).facts.head.clone();
    unchanged.job(head, Some(1), None).await;
    for mut team in [unreviewed, by_command, unchanged] {
        team.merges(&[1], ANA, Method::Squash).await;
        assert_eq!(runs_of_tip(&team), (1, 0));
    }
}

#[tokio::test]
async fn a_merge_behind_another_one_or_after_a_stop_is_planned_first() {
    for is_rejected in [false, true] {
        let mut team = reviewed(false).await;
        team.opens(BOB).await;
        team.reviews(2, DAN).await;
        team.merges(&[1], ANA, Method::Merge).await;
        if is_rejected {
            assert!(team.decides(CLEO, Choice::Reject).await);
        }
        team.merges(&[2], BOB, Method::Merge).await;
        assert_eq!(runs_of_tip(&team), (1, 1));
    }
}

#[tokio::test]
async fn commands_repeat_the_bundle_of_the_merge_after_its_apply_has_failed() {
    for commands in [&["apply"][..], &["plan", "apply"], &["apply", "cancel", "apply"]] {
        let mut team = reviewed(false).await;
        team.merges(&[1], ANA, Method::Squash).await;
        let first = team.waiting().await.unwrap();
        team.mishaps.insert(workspace(1), Mishap::Fails);
        assert!(team.approves(BOB).await && team.estate.is_empty());
        for command in commands {
            team.says(1, ANA, command).await;
        }
        let again = team.waiting().await.unwrap();
        assert_eq!((again.bundle.digest, again.commit()), (first.bundle.digest, first.commit()));
        assert!(!team.approves(ANA).await && team.approves(BOB).await && team.estate.len() == 1);
    }
}

#[tokio::test]
async fn a_revert_also_cancels_an_apply_that_has_no_plan_yet() {
    let mut team = reviewed(true).await;
    team.opens(BOB).await;
    team.reviews(2, DAN).await;
    team.merges(&[1], ANA, Method::Merge).await;
    team.host.get().reverts = true;
    team.merges(&[2], BOB, Method::Merge).await;
    assert_eq!(Vec::from_iter(team.world.applies().iter().map(|run| run.status)), [Status::Canceled; 2]);
    has(&team.host.get().status(1), "reverted by #2");
    team.says(1, ANA, "apply").await;
    shows(&team, 1, "This change was reverted by `#2`");
    assert!(team.waiting().await.is_none());
}
