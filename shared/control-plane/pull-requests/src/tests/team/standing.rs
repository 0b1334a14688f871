//! A workspace is up to date with its branch, behind it or ahead of it.

use plangate_api::{AheadCause, BehindCause, Standing};
use plangate_control::advice::statuses;
use plangate_control::memory::fixture::administrator;
use plangate_control::workspaces::standing;
use plangate_records::run::Choice;
use serde_json::json;

use super::gate::Team;
use super::repository::Method;
use super::shop::{PLACES, settings, shop_team};
use crate::tests::world::{ANA, APP, BILLING, BOB, CLEO, DAN, NETWORK, workspace};

/// A standing with the number of its pull request.
#[derive(Debug, PartialEq, Eq)]
enum Seen {
    UpToDate,
    Behind(BehindCause, Option<u64>),
    Ahead(AheadCause, Option<u64>),
}

async fn seen(team: &Team, place: u8) -> Seen {
    let (store, id) = (&team.world.store, workspace(place));
    let found = standing::find(store, &id).await.unwrap();
    let listed = statuses(store, &administrator(store).await, &PLACES.map(workspace)).await.unwrap();
    assert_eq!(listed[&id].standing, found);

    match found.unwrap() {
        Standing::UpToDate => Seen::UpToDate,
        Standing::Behind { cause, pull_request, .. } => Seen::Behind(cause, pull_request.map(|id| id.number)),
        Standing::Ahead { cause, pull_request, .. } => Seen::Ahead(cause, pull_request.map(|id| id.number)),
    }
}

async fn approves(team: &mut Team, place: u8) {
    assert!(team.decides_in(place, DAN, Choice::Approve).await);
    team.waits(1).await;
}

#[tokio::test]
async fn a_merge_leaves_its_workspace_behind_until_it_is_applied() {
    let mut team = shop_team(false).await;
    team.opens_change(BOB, &[(APP, "image", "v2")]).await;
    let (number, commit) = team.merges_without_job(&[(BILLING, "alarm", "on"), (BILLING, "budget", "200")]).await;
    assert_eq!(seen(&team, BILLING).await, Seen::Behind(BehindCause::MissingFiles, Some(number)));
    assert_eq!(seen(&team, APP).await, Seen::UpToDate);

    team.repeats_job_of_merge(commit).await;
    assert_eq!(seen(&team, BILLING).await, Seen::Behind(BehindCause::WaitingMerge, Some(number)));

    team.fails_halfway(BILLING);
    approves(&mut team, BILLING).await;
    assert_eq!(seen(&team, BILLING).await, Seen::Behind(BehindCause::FailedApply, Some(number)));

    team.says(number, ANA, "apply").await;
    approves(&mut team, BILLING).await;
    assert_eq!(seen(&team, BILLING).await, Seen::UpToDate);
}

#[tokio::test]
async fn a_merge_without_changes_or_a_change_by_hand_leaves_it_up_to_date() {
    for plans_once in [false, true] {
        let mut team = shop_team(false).await;
        team.plans_once = plans_once;
        team.lands_change(ANA, &[(BILLING, "#note", "only a comment")]).await;
        assert_eq!(seen(&team, BILLING).await, Seen::UpToDate);

        team.changes_by_hand((BILLING, "budget", "900"));
        team.checks_drift().await;
        assert_eq!(seen(&team, BILLING).await, Seen::UpToDate);
    }
}

#[tokio::test]
async fn a_reader_is_behind_until_it_has_the_changed_outputs() {
    let mut team = shop_team(false).await;
    team.lands_change(ANA, &[(NETWORK, "size", "2")]).await;
    approves(&mut team, NETWORK).await;
    assert_eq!(seen(&team, APP).await, Seen::UpToDate);

    let number = team.lands_change(ANA, &[(NETWORK, "subnets", "a,b,c")]).await;
    approves(&mut team, NETWORK).await;
    assert_eq!(seen(&team, NETWORK).await, Seen::UpToDate);
    assert_eq!(seen(&team, APP).await, Seen::Behind(BehindCause::ChangedOutputs, Some(number)));

    approves(&mut team, APP).await;
    assert_eq!(seen(&team, APP).await, Seen::UpToDate);
}

#[tokio::test]
async fn a_hotfix_from_a_laptop_is_ahead_until_the_branch_has_it() {
    for has_waiting_merge in [false, true] {
        let mut team = shop_team(false).await;
        team.applies_from_laptop((BILLING, "budget", "900"));
        team.checks_drift().await;
        if has_waiting_merge {
            team.lands_change(BOB, &[(BILLING, "alarm", "on")]).await;
        }
        assert_eq!(seen(&team, BILLING).await, Seen::Ahead(AheadCause::OutsideWrite, None));
        assert!(standing::is_ahead(&team.world.store, &workspace(BILLING)).await.unwrap());

        team.lands_change(ANA, &[(BILLING, "budget", "900")]).await;
        while team.approves(DAN).await {}
        assert_eq!(seen(&team, BILLING).await, Seen::UpToDate);
        team.assert_equal_to_main();
    }
}

#[tokio::test]
async fn a_rollback_says_that_the_branch_differs_and_is_ahead_until_the_revert() {
    // `propose --again` of older files is a rollback too.
    for is_named_rollback in [true, false] {
        let mut team = shop_team(false).await;
        let former = team.current_run(BILLING).await;
        let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
        approves(&mut team, BILLING).await;

        let id = team.repeats(CLEO, &former, is_named_rollback).await.unwrap();
        let rollback = team.run(&id).await;
        assert!(rollback.is_known_rollback() && rollback.is_exception());
        assert_eq!(rollback.differing_branch(), Some("main"));
        approves(&mut team, BILLING).await;
        assert_eq!(team.value(BILLING, "budget"), "100");
        team.checks_drift().await;
        assert_eq!(seen(&team, BILLING).await, Seen::Ahead(AheadCause::Rollback, Some(number)));
        assert!(team.waiting_in(BILLING).await.is_none());

        team.lands_change(ANA, &[(BILLING, "budget", "100")]).await;
        assert_eq!(seen(&team, BILLING).await, Seen::UpToDate);
    }
}

#[tokio::test]
async fn a_run_from_the_command_line_is_ahead_and_its_rollback_returns_to_the_branch() {
    for (urgent, cause) in [(Some("an outage"), AheadCause::Urgent), (None, AheadCause::Unmerged)] {
        let mut team = shop_team(false).await;
        let former = team.current_run(BILLING).await;
        let urgent = urgent.map(|reason| reason.parse().unwrap());
        team.proposes_line((BILLING, "budget", "900"), |request| request.urgent = urgent).await;
        assert_eq!(seen(&team, BILLING).await, Seen::UpToDate);
        approves(&mut team, BILLING).await;
        assert_eq!(seen(&team, BILLING).await, Seen::Ahead(cause, None));

        let id = team.repeats(CLEO, &former, true).await.unwrap();
        assert_eq!(team.run(&id).await.differing_branch(), None);
        approves(&mut team, BILLING).await;
        assert_eq!(seen(&team, BILLING).await, Seen::UpToDate);
    }
}

#[tokio::test]
async fn an_apply_before_the_merge_is_ahead_until_the_merge() {
    let mut team = shop_team(false).await;
    let mut rules = settings(BILLING, false)["pull_requests"].clone();
    rules["apply"] = json!("before-merge");
    team.configures(BILLING, json!({ "pull_requests": rules })).await;

    let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
    team.reviews(number, BOB).await;
    team.says(number, ANA, "apply").await;
    approves(&mut team, BILLING).await;
    assert_eq!(seen(&team, BILLING).await, Seen::Ahead(AheadCause::Unmerged, Some(number)));

    team.merges(&[number], ANA, Method::Squash).await;
    assert_eq!(seen(&team, BILLING).await, Seen::UpToDate);
}
