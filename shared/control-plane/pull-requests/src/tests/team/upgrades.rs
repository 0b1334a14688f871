//! An upgrade plans the runs of pull requests again. No review or approval carries over.

use plangate_control::pull_requests::records;
use plangate_control::upgrade::migrate;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Choice, Run};
use serde_json::json;

use super::gate::Team;
use super::on_merge::on_merge_team;
use super::repository::Method;
use crate::tests::world::{ANA, BOB};

impl Team {
    async fn upgrades(&mut self) {
        self.freezes(true).await;
        self.world.wait(60);
        while !Box::pin(migrate(&self.world.context(), "eu-west-1")).await.unwrap().done {}
        self.freezes(false).await;
        self.waits(1).await;
    }

    fn upgraded_runs(&self) -> Vec<Run> {
        self.world.runs().into_iter().filter(|run| run.outdated() == Some(Outdated::Upgraded)).collect()
    }
}

#[tokio::test]
async fn a_reviewed_pull_request_is_applied_once_after_a_new_review_of_its_new_plan() {
    let mut team = on_merge_team(true, false).await;
    let number = team.reviewed_pull_request(ANA).await;
    let old = team.plan_of(number);
    let applies = team.applies.len();
    assert!(old.has_enough_approvals());

    team.upgrades().await;
    let fresh = team.plan_of(number);
    assert_eq!(team.run(&old.id).await.fresh_run(), Some(&fresh.id));
    assert!(fresh.collects_approvals() && !fresh.has_enough_approvals());

    team.reviews(number, BOB).await;
    team.squashes(number).await;
    assert_eq!(team.run(&fresh.id).await.status, Status::Applied);
    assert!(team.has_applied_main() && team.applies.len() == applies + 1);
}

#[tokio::test]
async fn a_review_or_an_approval_from_before_the_upgrade_applies_nothing() {
    let mut team = on_merge_team(true, false).await;
    let number = team.reviewed_pull_request(ANA).await;
    team.decides_before_merge(number, BOB, Choice::Approve).await;

    team.upgrades().await;
    team.squashes(number).await;
    assert!(!team.has_applied_main());
    assert!(team.approves(BOB).await && team.has_applied_main());
}

#[tokio::test]
async fn a_rejected_pull_request_stays_rejected() {
    let mut team = on_merge_team(true, false).await;
    let number = team.reviewed_pull_request(ANA).await;
    team.decides_before_merge(number, BOB, Choice::Reject).await;

    team.upgrades().await;
    team.squashes(number).await;
    assert!(team.upgraded_runs().is_empty() && team.waiting().await.is_none() && !team.has_applied_main());
}

#[tokio::test]
async fn a_merge_that_waits_is_planned_again_without_a_stopped_change() {
    for is_on_merge in [false, true] {
        let mut team = if is_on_merge {
            on_merge_team(false, false).await
        } else {
            Team::new(json!({ "propose_on_merge": true })).await
        };
        let number = team.reviewed_pull_request(ANA).await;
        team.merges(&[number], ANA, Method::Squash).await;
        let old = team.waiting().await.unwrap();
        let applies = team.applies.len();

        team.upgrades().await;
        let fresh = team.waiting().await.unwrap();
        assert_eq!(team.run(&old.id).await.fresh_run(), Some(&fresh.id));
        assert_eq!((&fresh.proposer, fresh.findings()), (&old.proposer, old.findings()));
        assert!(team.approves(BOB).await);
        assert!(team.has_applied_main() && team.applies.len() == applies + 1);
    }
}

#[tokio::test]
async fn a_pull_request_that_is_opened_during_the_freeze_gets_its_plan() {
    let mut team = on_merge_team(true, false).await;
    team.freezes(true).await;
    let number = team.opens(ANA).await;
    assert_eq!(team.plan_of(number).status, Status::Proposed);

    team.upgrades().await;
    team.reviews(number, BOB).await;
    team.squashes(number).await;
    assert!(team.upgraded_runs().len() == 1 && team.has_applied_main());
}

#[tokio::test]
async fn a_pull_request_that_rests_is_looked_at_again() {
    let mut team = on_merge_team(true, false).await;
    let number = team.opens(ANA).await;
    team.waits(2 * 24 * 60).await;
    let before = records::due(&team.world.store, team.world.now(), 10).await.unwrap();
    assert!(before.is_empty());

    while !Box::pin(migrate(&team.world.context(), "eu-west-1")).await.unwrap().done {}
    let due = records::due(&team.world.store, team.world.now(), 10).await.unwrap();
    assert_eq!(due.iter().map(|id| id.number).collect::<Vec<_>>(), [number]);
}
