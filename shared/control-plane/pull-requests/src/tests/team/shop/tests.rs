//! The shop's cloud, runner and witness do what the stories rely on.

use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::shop_team;
use crate::tests::team::witness::Breach;
use crate::tests::world::{ANA, APP, BILLING, DAN, NETWORK, workspace};

#[tokio::test]
async fn a_value_goes_forth_and_back_and_a_reader_gets_a_new_output() {
    let mut team = shop_team(true).await;
    for size in ["2", "1"] {
        team.lands_change(ANA, &[(NETWORK, "size", size)]).await;
        while team.approves(DAN).await {}
        assert_eq!(team.value(NETWORK, "size"), size);
    }
    team.lands_change(ANA, &[(NETWORK, "subnets", "a,b,c"), (APP, "image", "v2")]).await;
    while team.approves(DAN).await {}

    assert_eq!(team.value(APP, "placement"), "a,b,c");
    team.assert_equal_to_main();
    assert!(team.moves_away_from_main().is_empty() && team.witness.breach.is_none());
}

#[tokio::test]
async fn an_apply_that_fails_halfway_leaves_half_of_its_changes() {
    let mut team = shop_team(false).await;
    team.fails_halfway(APP);
    let number = team.lands_change(ANA, &[(APP, "image", "v2"), (APP, "replicas", "3")]).await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);

    assert_eq!([team.value(APP, "image"), team.value(APP, "replicas")], ["v2", "2"]);
    assert_eq!(team.run_for_merge(number, &workspace(APP)).status, Status::Failed);
}

#[tokio::test]
async fn a_refresh_finds_only_a_change_by_hand_and_the_state_only_a_laptop() {
    let mut team = shop_team(false).await;
    team.applies_from_laptop((NETWORK, "size", "9"));
    team.changes_by_hand((BILLING, "budget", "900"));
    team.checks_drift().await;

    for (place, is_written, drifted) in [(NETWORK, true, 0), (BILLING, false, 1), (APP, false, 0)] {
        let check = team.world.runs().into_iter().rfind(|run| run.workspace == workspace(place)).unwrap();
        let document = team.read_object(&check.plan.as_ref().unwrap().document.key).await;
        let document: serde_json::Value = serde_json::from_slice(&document).unwrap();
        assert_eq!(document["resource_drift"].as_array().unwrap().len(), drifted);
        assert_eq!(check.external_change().is_some(), is_written);
    }
    let outside = team.shop().outside.iter().map(|one| (one.workspace.clone(), one.writes_state));
    assert_eq!(Vec::from_iter(outside), [(workspace(NETWORK), true), (workspace(BILLING), false)]);
    assert!(team.shop().outside.iter().all(|one| one.at < team.world.now()));
}

#[tokio::test]
async fn an_apply_waits_while_the_state_is_locked() {
    let mut team = shop_team(false).await;
    let lock = team.leaves_lock(BILLING);
    team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
    team.decides_in(BILLING, DAN, Choice::Approve).await;
    assert_eq!(team.value(BILLING, "budget"), "100");
    assert!(team.open_runs().await.iter().any(|run| run.state_lock_wait().is_some_and(|wait| wait.lock.id == lock)));

    team.estate_mut(BILLING).lock = None;
    team.waits(1).await;
    team.assert_equal_to_main();
}

#[tokio::test]
async fn the_oracle_sees_a_move_away_from_main_and_the_witness_an_approval_that_it_has_missed() {
    let mut team = shop_team(false).await;
    team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
    let run = team.waiting_in(BILLING).await.unwrap();
    assert_eq!(json!(team.files_of(&run).await), json!({ "budget": "200", "owner": "platform" }));
    team.holds_applies = true;
    team.witness.note_permission("dan", false);
    team.decides_on(DAN, run.clone(), Choice::Approve).await;
    // The main branch goes back while the apply is running.
    let back = team.host.get().edit(ANA, &[(BILLING, "budget", "100")]);
    team.host.get().push_directly(ANA, back);
    team.holds_applies = false;
    team.settle().await;

    let moves = team.moves_away_from_main();
    assert_eq!(Vec::from_iter(moves.iter().map(|one| (&one.run, &one.workspace))), [(&run.id, &run.workspace)]);
    assert_eq!(team.witness.breach, Some(Breach::Unapproved));
}
