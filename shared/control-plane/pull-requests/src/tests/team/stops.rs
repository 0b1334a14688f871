//! A merge applies all that the main branch has, also what people have stopped.

use plangate_api::{ReportedResult, ReportedWorkspace};
use plangate_base::types::Kind;
use plangate_control::actions::dismiss::dismiss;
use plangate_control::memory::MemoryTasks;
use plangate_control::steps::conclude::conclude;
use plangate_control::workspaces::stops::Stops;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use super::gate::{Team, has_stop, told};
use super::repository::Method;
use crate::tests::fake_git_host::commit;
use crate::tests::world::{ANA, BOB, CLEO, DAN, World, workspace};

fn on_merge() -> Value {
    json!({ "propose_on_merge": true })
}

async fn open_stops(world: &World, number: u8) -> Vec<String> {
    let stops = Stops::load_all(&world.store, &[&workspace(number)]).await.unwrap();
    stops[0].open().iter().map(ToString::to_string).collect()
}

/// The waiting run names the stop, and its approval ends it.
async fn is_shown_and_overruled(team: &mut Team, stop: &str) {
    let text = told(&team.waiting().await.unwrap());
    assert!(text.contains(&format!("This may bring back {stop}")), "{text}");
    assert!(team.approves(DAN).await);
    assert_eq!(open_stops(&team.world, 1).await, [""; 0]);
}

/// Somebody merges a pull request that takes every resource back.
async fn reverts(team: &mut Team) {
    team.host.get().reverts = true;
    team.lands(CLEO, DAN).await;
    team.host.get().reverts = false;
}

async fn rolled_back() -> Team {
    let mut team = Team::new(on_merge()).await;
    team.lands(ANA, DAN).await;
    assert!(team.approves(DAN).await);
    team.rolls_back_everything("bob").await;
    assert!(team.approves(DAN).await && team.estate.is_empty());
    team
}

#[tokio::test]
async fn the_merge_after_a_rollback_names_it() {
    let mut team = rolled_back().await;
    team.lands(CLEO, DAN).await;
    is_shown_and_overruled(&mut team, "#1, which bob rolled back").await;
}

#[tokio::test]
async fn a_merged_revert_ends_the_stop_of_a_rollback() {
    let mut team = rolled_back().await;
    team.webhook(1).await;
    assert_eq!(open_stops(&team.world, 1).await.len(), 1);
    reverts(&mut team).await;
    assert_eq!(open_stops(&team.world, 1).await, [""; 0]);
    assert!(team.world.store.table.all_events().iter().any(|event| event.bytes.contains("stop-ended")));
}

#[tokio::test]
async fn the_merge_after_a_rejected_one_names_it() {
    let mut team = Team::new(on_merge()).await;
    team.lands(ANA, DAN).await;
    assert!(team.decides(BOB, Choice::Reject).await);
    team.lands(CLEO, DAN).await;
    is_shown_and_overruled(&mut team, "#1, which bob rejected").await;
}

#[tokio::test]
async fn the_merge_after_an_unreviewed_one_names_it_even_without_a_webhook() {
    for is_noticed in [true, false] {
        let mut team = Team::new(on_merge()).await;
        team.opens(ANA).await;
        team.host.get().pull(1).changes_requested = true;
        if is_noticed {
            team.merges(&[1], ANA, Method::Merge).await;
            assert_eq!(open_stops(&team.world, 1).await.len(), 1, "a proposal from a checkout has to show it, too");
        } else {
            team.host.get().merge(1, ANA, Method::Merge);
        }
        team.lands(CLEO, DAN).await;
        is_shown_and_overruled(&mut team, "#1, which was merged without a required review or check").await;
    }
}

#[tokio::test]
async fn a_review_after_the_merge_takes_its_stop_back_and_a_revert_ends_it_for_good() {
    for is_reviewed in [true, false] {
        let mut team = Team::new(on_merge()).await;
        team.opens(ANA).await;
        team.merges(&[1], ANA, Method::Merge).await;
        assert_eq!(open_stops(&team.world, 1).await.len(), 1);
        if is_reviewed {
            team.reviews(1, DAN).await;
            assert!(!has_stop(&team.waiting().await.unwrap()));
        } else {
            reverts(&mut team).await;
            team.webhook(1).await;
        }
        assert_eq!(open_stops(&team.world, 1).await, [""; 0]);
    }
}

#[tokio::test]
async fn the_plan_of_an_older_merge_ends_no_stop() {
    let mut team = Team::new(on_merge()).await;
    let first = team.lands(ANA, DAN).await;
    assert!(team.approves(DAN).await);
    let older = team.host.get().tip();
    team.lands(CLEO, DAN).await;
    assert!(team.decides(BOB, Choice::Reject).await);
    team.repeats_job_of_merge(older).await;
    team.webhook(first).await;
    assert_eq!(open_stops(&team.world, 1).await.len(), 1);
}

#[tokio::test]
async fn the_stop_of_an_open_pull_request_outlives_other_merges_until_it_is_closed() {
    let mut team = Team::new(json!({ "apply": "before-merge" })).await;
    team.opens(ANA).await;
    team.reviews(1, DAN).await;
    team.says(1, ANA, "apply").await;
    assert!(team.decides(BOB, Choice::Reject).await);
    team.lands(CLEO, DAN).await;
    assert_eq!(open_stops(&team.world, 1).await.len(), 1);
    team.host.get().pull(1).facts.is_open = false;
    team.lands(CLEO, DAN).await;
    assert_eq!(open_stops(&team.world, 1).await, [""; 0]);
}

#[tokio::test]
async fn a_merge_that_fails_in_an_earlier_workspace_is_a_stop_where_it_was_not_proposed() {
    let world = World::new(2, json!({ "require": [] })).await;
    let mut reported = Vec::new();
    for (number, after) in [(1, Vec::new()), (2, vec![workspace(1)])] {
        let result = ReportedResult::Planned { run: world.proposes(number, &commit('a')).await };
        reported.push(ReportedWorkspace { workspace: workspace(number), folder: String::new(), result, after });
    }
    world.report(&commit('a'), reported).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.forge.page().facts.is_open = false;
    world.forge.page().facts.merged_as = Some(commit('a'));
    world.forge.says(ANA, "/plangate apply test", world.now());
    world.reconcile().await.unwrap();
    assert_eq!((world.applies().len(), open_stops(&world, 2).await.len()), (1, 0));
    world.all_become(Kind::Applicable, Status::Failed).await;
    world.reconcile().await.unwrap();
    assert!(open_stops(&world, 2).await[0].starts_with("#42, which did not succeed in `test`"));
}

#[tokio::test]
async fn a_merge_for_production_alone_does_not_bring_an_earlier_one_past_staging() {
    for (is_planned, is_proposed, is_in_staging) in
        [(false, false, false), (true, false, false), (true, true, false), (true, true, true)]
    {
        let mut team = Team::new(json!({})).await;
        team.adds_staging(json!({})).await;
        team.configures(1, json!({ "automatic_approval": true, "reviewer": { "binding": "rules" } })).await;
        team.cannot_plan_staging = !is_planned;
        team.lands(ANA, DAN).await;
        if is_proposed {
            team.says(1, ANA, if is_in_staging { "apply production" } else { "apply" }).await;
        }
        assert!(!is_in_staging || team.approves(DAN).await);
        team.opens(BOB).await;
        let number = team.lands(CLEO, DAN).await;
        team.says(number, CLEO, "apply").await;
        assert_eq!(team.estate.len(), if is_in_staging { 2 } else { 0 }, "{is_proposed}");
        let last = team.world.applies().pop().unwrap();
        assert_eq!(
            told(&last).contains("#1, which did not succeed in `production`"),
            !is_in_staging,
            "{}",
            told(&last)
        );
    }
}

#[tokio::test]
async fn a_merge_that_has_failed_before_its_apply_cannot_be_cleared() {
    let mut team = Team::new(on_merge()).await;
    let number = team.lands(ANA, DAN).await;
    let run = team.waiting().await.unwrap().id;
    let tasks = MemoryTasks::default();
    Box::pin(conclude(&team.world.context(), &tasks, &run, Some("States.TaskFailed"), "conclude")).await.unwrap();
    team.webhook(number).await;
    assert_eq!(team.run(&run).await.status, Status::Failed);
    let before = team.problems(DAN).await;
    assert!(before.iter().any(|problem| problem.state == "unapplied"), "{before:?}");

    let dan = team.caller(DAN).await;
    assert!(!Box::pin(dismiss(&team.world.context(), &dan, &run, "it is fine")).await.unwrap());
    assert_eq!(team.problems(DAN).await, before);
}
