//! In a workspace that follows a branch, being behind is no outside change, and hides none.

use plangate_control::ports::store::Store as _;
use plangate_records::audit::outside_changes::{OutsideChange, OutsideKind};
use plangate_records::audit::{AuditEvent, Chain};
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::{Choice, Run};

use super::gate::Team;
use super::repository::Method;
use super::shop::shop_team;
use crate::tests::world::{ANA, APP, BOB, DAN, NETWORK, workspace};

/// What the audit report lists of a workspace.
async fn listed(team: &Team, place: u8) -> Vec<OutsideKind> {
    let stored = team.world.store.events(&Chain::Workspace(workspace(place)), 1, 1000).await.unwrap();
    let events: Vec<AuditEvent> = stored.iter().map(|one| serde_json::from_str(&one.bytes).unwrap()).collect();
    OutsideChange::all_in(&events).into_iter().filter(|one| one.certain).map(|one| one.kind).collect()
}

async fn checks(team: &mut Team, place: u8) -> Run {
    team.checks_drift().await;
    team.world.runs().into_iter().rfind(|run| run.workspace == workspace(place) && run.looks_for_drift()).unwrap()
}

#[tokio::test]
async fn a_failed_apply_and_a_changed_output_blame_nobody_and_an_edit_meanwhile_is_listed() {
    let mut team = shop_team(false).await;
    team.fails_halfway(APP);
    team.lands_change(ANA, &[(APP, "image", "v2"), (APP, "replicas", "3")]).await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    team.lands_change(ANA, &[(NETWORK, "subnets", "a,b,c")]).await;
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);

    let check = checks(&mut team, APP).await;
    assert!(check.projection.is_some(), "the workspace is behind");
    assert_eq!(check.drift, Some(DriftStatus::Nothing));
    assert_eq!(listed(&team, APP).await, []);

    team.changes_by_hand((APP, "image", "patched"));
    let check = checks(&mut team, APP).await;
    assert_eq!(check.drift, Some(DriftStatus::Found { previous: None }));
    assert!(check.outside_edits.unwrap().other_files);
    assert_eq!(listed(&team, APP).await, [OutsideKind::Resources]);
}

#[tokio::test]
async fn an_edit_that_a_merge_undoes_is_listed_once_without_any_drift_check() {
    let mut team = shop_team(false).await;
    team.changes_by_hand((APP, "replicas", "9"));
    let number = team.opens_change(ANA, &[(APP, "image", "v2")]).await;
    team.host.get().pull(number).facts.title = "Release v2".to_owned();
    team.reviews(number, BOB).await;
    team.merges(&[number], ANA, Method::Squash).await;
    while team.approves(DAN).await {}

    team.assert_equal_to_main();
    assert_eq!(listed(&team, APP).await, [OutsideKind::Resources]);
    assert_eq!(team.run_for_merge(number, &workspace(APP)).title(), Some("Release v2"));
}

#[tokio::test]
async fn a_hotfix_from_a_laptop_is_listed_once_and_no_check_offers_to_undo_it_beside_a_merge() {
    let mut team = shop_team(false).await;
    team.lands_change(ANA, &[(APP, "image", "v2")]).await;
    team.applies_from_laptop((APP, "replicas", "9"));

    assert_eq!(checks(&mut team, APP).await.drift, Some(DriftStatus::Nothing));
    assert_eq!(listed(&team, APP).await, [OutsideKind::State]);
}

#[tokio::test]
async fn a_waiting_merge_does_not_resolve_the_drift_of_a_hotfix() {
    let mut team = shop_team(false).await;
    team.applies_from_laptop((APP, "replicas", "9"));
    let first = checks(&mut team, APP).await;
    assert_eq!(first.drift, Some(DriftStatus::Found { previous: None }));

    team.lands_change(ANA, &[(APP, "image", "v2")]).await;
    assert_eq!(checks(&mut team, APP).await.drift, Some(DriftStatus::Standing { first: first.id }));
}

#[tokio::test]
async fn changed_inputs_are_reported_after_a_merge_without_changes() {
    let mut team = shop_team(false).await;
    team.lands_change(ANA, &[(APP, "#note", "only a comment")]).await;
    team.applies_from_laptop((NETWORK, "subnets", "a,b,c"));
    assert_eq!(checks(&mut team, APP).await.drift, Some(DriftStatus::Behind { first: None, previous: None }));
}
