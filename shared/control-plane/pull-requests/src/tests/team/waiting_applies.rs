//! A merge whose apply is ordered, and waits for a task.

use plangate_api::StepCode;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use serde_json::json;

use super::auto_approval::{auto_approval, releasing_team};
use super::gate::Team;
use super::on_merge::on_merge_team;
use super::variations::update;
use crate::tests::world::{ANA, BOB, CLEO, DAN};

/// A team whose reviewed pull request is merged while Fargate has no room.
async fn merged(require: &[&str]) -> (Team, u64) {
    let mut team = on_merge_team(true, false).await;
    let rules =
        json!({ "repository": "github.com/Acme/shop", "apply": "on-merge", "decide": true, "require": require });
    team.configures(1, json!({ "pull_requests": rules })).await;
    team.service_change = Some(update("web:0", "web:1", false));
    let number = team.reviewed_pull_request(ANA).await;
    team.lacks_capacity = true;
    team.squashes(number).await;
    assert_eq!((team.plan_of(number).status, team.applies.len()), (Status::Applying, 1));
    (team, number)
}

impl Team {
    /// Returns whether anything was applied.
    async fn gets_room_after(&mut self, minutes: u32) -> bool {
        let before = self.applies.len();
        self.lacks_capacity = false;
        self.waits(minutes).await;
        self.applies.len() > before
    }
}

#[tokio::test]
async fn the_wait_costs_no_approval() {
    for minutes in [1, 3, 30] {
        let (mut team, number) = merged(&[]).await;
        let checks = team.checks_of(&team.plan_of(number)).len();
        assert!(team.gets_room_after(minutes).await);
        assert_eq!(team.plan_of(number).status, Status::Applied);
        assert_eq!(team.checks_of(&team.plan_of(number)).len() - checks, usize::from(minutes > 10));
    }
}

#[tokio::test]
async fn a_change_in_the_cloud_during_the_wait_stops_the_apply() {
    let (mut team, number) = merged(&[]).await;
    team.service_change = Some(update("web:0", "web:2", false));
    assert!(!team.gets_room_after(11).await);
    assert_eq!(team.cause_of_fresh_run(number).await, Outdated::OtherChanges);
}

#[tokio::test]
async fn a_cancel_stops_it_also_if_its_webhook_is_lost() {
    for loses_webhooks in [false, true] {
        let (mut team, number) = merged(&[]).await;
        team.loses_webhooks = loses_webhooks;
        team.says(number, ANA, "cancel").await;
        assert!(!team.gets_room_after(if loses_webhooks { 3 } else { 0 }).await);
        assert_eq!(team.plan_of(number).status, Status::Canceled);
    }
}

#[tokio::test]
async fn a_dismissed_review_stops_it_until_the_claim() {
    for require in [&[][..], &["approved-review"]] {
        for is_claimed in [false, true] {
            let (mut team, number) = merged(require).await;
            if is_claimed {
                (team.lacks_capacity, team.holds_applies) = (false, true);
                team.settle().await;
            }
            team.host.get().pull(number).approval = None;
            team.webhook(number).await;
            let status = if is_claimed { Status::Applying } else { Status::Canceled };
            assert_eq!(team.plan_of(number).status, status);

            team.holds_applies = false;
            assert_eq!(team.gets_room_after(0).await, is_claimed);
        }
    }
}

#[tokio::test]
async fn a_rejection_in_the_pull_request_stops_it() {
    let (mut team, number) = merged(&[]).await;
    team.says(number, BOB, "reject test the wrong image").await;
    assert!(!team.gets_room_after(0).await);
    assert_eq!(team.plan_of(number).status, Status::Canceled);
}

#[tokio::test]
async fn a_freeze_holds_it_and_the_plan_is_checked_afterwards() {
    for has_changed in [false, true] {
        let (mut team, number) = merged(&[]).await;
        team.freezes(true).await;
        assert!(!team.gets_room_after(11).await);
        assert_eq!(team.plan_of(number).status, Status::Approved);
        assert_eq!(team.open_steps(number).await, [StepCode::LiftFreeze]);

        team.service_change = Some(update("web:0", if has_changed { "web:2" } else { "web:1" }, false));
        team.freezes(false).await;
        team.waits(5).await;
        assert_eq!(team.plan_of(number).status, if has_changed { Status::Canceled } else { Status::Applied });
    }
}

#[tokio::test]
async fn withdrawing_an_earlier_merge_stops_the_ordered_apply_that_contains_it() {
    let mut team = releasing_team(false).await;
    team.release_waits_in(1).await;
    team.configures(1, auto_approval(false)).await;
    team.waits(61).await;
    team.lands(CLEO, BOB).await;
    team.lacks_capacity = true;
    assert!(team.approves(DAN).await);
    assert_eq!(team.last_production_run().status, Status::Applying);

    assert!(team.cancels(2, ANA).await.done);
    assert!(!team.gets_room_after(0).await);
    assert_eq!(team.last_production_run().failure.unwrap().reason, FailureReason::ApprovalsLapsed);
}

#[tokio::test]
async fn a_revert_stops_it() {
    let (mut team, number) = merged(&[]).await;
    let revert = team.pushes_revert(CLEO, team.resource_of(number));
    team.repeats_job_of_merge(revert).await;
    assert!(!team.gets_room_after(0).await);
    let ended = team.plan_of(number);
    assert_eq!((ended.status, ended.failure), (Status::Canceled, None));
}
