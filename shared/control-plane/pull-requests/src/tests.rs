//! Pull requests from their first commit to the merge, over a forge and a table in memory.

mod beside;
mod commands;
mod crashes;
mod fake_git_host;
mod fuse;
mod retries;
mod rules;
mod shown;
mod targets;
mod team;
mod world;

use std::sync::Arc;
use std::time::{Duration, Instant};

use fake_git_host::commit;
use plangate_base::types::Kind;
use plangate_control::ports::store::{Store as _, Write};
use plangate_control::pull_requests::events::{Press, put_press, wake};
use plangate_control::table::keys::config_key;
use plangate_git_hosts::{CallError, State};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;
use world::{ANA, BOB, STRANGER, World, id, workspace};

use crate::wakes::concerned;

/// Rules that need no reviews and checks.
fn before_merge() -> serde_json::Value {
    json!({ "apply": "before-merge", "require": [] })
}

#[tokio::test]
async fn a_change_is_planned_applied_and_merged() {
    let world = World::new(3, json!({ "apply": "before-merge", "always_status": true })).await;
    let (head, merge) = (commit('a'), commit('f'));
    world.reconcile().await.unwrap();
    assert_eq!(
        world.forge.states(&head),
        [("plangate".to_owned(), State::Running)].into(),
        "the pipeline has not begun"
    );
    world.reports(&head, 2, 3).await;
    world.reconcile().await.unwrap();
    let states = |commit| world.forge.states(commit).into_values().collect::<Vec<_>>();
    assert_eq!(states(&head), [State::Running, State::Running, State::Passed, State::Running]);
    assert!(world.forge.page().own_comments.is_empty(), "people are notified when there is something to read");

    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.reconcile().await.unwrap();
    assert_eq!(states(&head), [State::Waiting, State::Waiting, State::Passed, State::Waiting]);
    assert_eq!(world.forge.page().own_comments.len(), 1);

    world.wait(60);
    let comment = world.forge.says(BOB, "/plangate apply production", world.now());
    world.reconcile().await.unwrap();
    assert!(world.forge.page().reactions[&comment]);
    let [run] = world.applies().try_into().unwrap();
    assert_eq!((&run.workspace, run.proposer.person.as_str()), (&workspace(2), "bob"));
    assert_eq!(run.proposer.changed_by, ["ana".parse().unwrap()], "the author counts as a proposer");
    assert_eq!(world.forge.states(&head)["plangate/production"], State::Running);

    world.all_become(Kind::Applicable, Status::AwaitingApproval).await;
    world.reconcile().await.unwrap();
    assert_eq!(world.forge.states(&head)["plangate/production"], State::Waiting);
    world.becomes(&run.id, Status::Applied).await;
    world.reconcile().await.unwrap();
    assert!(world.forge.summary(&head, "plangate/production").starts_with("Applied: 1 added"));

    world.wait(60);
    {
        let mut page = world.forge.page();
        (page.facts.is_open, page.facts.merged_as) = (false, Some(merge.clone()));
    }
    world.reconcile().await.unwrap();
    world.reports(&merge, 1, 3).await;
    world.all_become(Kind::PlanOnly, Status::NoChanges).await;
    world.reconcile().await.unwrap();
    assert!(states(&head).iter().all(|state| *state == State::Passed), "{:?}", world.forge.states(&head));
    assert_eq!((world.forge.page().own_comments.len(), world.applies().len()), (1, 1));
}

#[tokio::test]
async fn a_merged_change_is_applied_from_the_merge_commit() {
    let world = World::new(1, json!({ "require": [] })).await;
    world.reports(&commit('a'), 1, 1).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.forge.says(ANA, "/plangate apply", world.now());
    world.reconcile().await.unwrap();
    let (done, text) = world.answer().await;
    assert!(!done && text.contains("after the merge"), "{text}");

    {
        let mut page = world.forge.page();
        (page.facts.is_open, page.facts.merged_as) = (false, Some(commit('f')));
        page.facts.merged_by = Some(plangate_git_hosts::Account { id: STRANGER, login: "mallory".to_owned() });
    }
    world.wait(60);
    world.forge.says(ANA, "/plangate apply", world.now());
    world.reconcile().await.unwrap();
    let (done, text) = world.answer().await;
    assert!(!done && text.contains("has not reported the latest commit `ffffffff`"), "{text}");

    world.wait(60);
    world.reports(&commit('f'), 1, 1).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.forge.says(ANA, "/plangate apply", world.now());
    world.reconcile().await.unwrap();
    let [run] = world.applies().try_into().unwrap();
    assert_eq!(run.bundle.digest, plangate_base::digest::Digest::of(commit('f').as_str().as_bytes()));
    assert!(run.proposer.unknown_person, "who merged it has no principal");
}

#[tokio::test]
async fn a_push_ends_the_runs_that_it_replaces_and_nothing_that_is_being_applied() {
    let world = World::new(3, before_merge()).await;
    world.reports(&commit('a'), 3, 3).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.forge.says(ANA, "/plangate apply test production", world.now());
    world.reconcile().await.unwrap();
    let applies = world.applies();
    world.becomes(&applies[0].id, Status::Applying).await;
    assert!(world.runner_claims(&world.applies()[0]).await);

    world.wait(60);
    world.forge.page().facts.head = commit('b');
    world.reconcile().await.unwrap();
    let statuses: Vec<Status> = world.applies().iter().map(|run| run.status).collect();
    assert_eq!(statuses, [Status::Applying, Status::Canceled]);
    world.reports(&commit('b'), 3, 3).await;
    world.reconcile().await.unwrap();
    let shown = world.forge.summary(
        &commit('b'),
        &format!("plangate/{}", if applies[0].workspace == workspace(1) { "test" } else { "production" }),
    );
    assert!(shown.starts_with("Applying"), "{shown}");

    // The end of the pull request ends the plans of its newest commit, too.
    world.forge.page().facts.is_open = false;
    world.reconcile().await.unwrap();
    assert!(world.runs().iter().all(|run| run.status.is_terminal() || run.status == Status::Applying));
    world.all_become(Kind::Applicable, Status::Applied).await;
    world.reconcile().await.unwrap();
    assert!(world.record().await.ended);
}

#[tokio::test]
async fn a_lost_webhook_is_noticed_by_the_schedule() {
    let world = World::new(1, before_merge()).await;
    world.reports(&commit('a'), 1, 1).await;
    world.reconcile().await.unwrap();
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.schedule(600).await;
    assert_eq!(world.forge.states(&commit('a'))["plangate/test"], State::Waiting);
    world.forge.says(ANA, "/plangate apply", world.now());
    world.schedule(600).await;
    assert_eq!(world.applies().len(), 1);
}

#[tokio::test]
async fn a_button_is_pressed_once_however_often_its_message_arrives() {
    let world = World::new(2, before_merge()).await;
    world.reports(&commit('a'), 2, 2).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    let press = |delivery: &str, letter| Press {
        delivery: delivery.to_owned(),
        user: BOB,
        login: "bob".to_owned(),
        status: "plangate/production".to_owned(),
        command: "apply".to_owned(),
        commit: commit(letter),
        at: world.now(),
    };
    for _ in 0..2 {
        put_press(&world.store, &id(), &press("one", 'a')).await.unwrap();
        world.reconcile().await.unwrap();
    }
    assert_eq!((world.applies().len(), &world.applies()[0].workspace), (1, &workspace(2)));
    put_press(&world.store, &id(), &press("two", 'a')).await.unwrap();
    world.reconcile().await.unwrap();
    let (done, text) = world.answer().await;
    assert!(!done && text.contains("An apply is already proposed"), "{text}");
    put_press(&world.store, &id(), &press("three", 'b')).await.unwrap();
    world.reconcile().await.unwrap();
    assert!(world.answer().await.1.contains("older commit"));
    assert_eq!(world.applies().len(), 1);
}

#[tokio::test]
async fn a_look_without_news_costs_two_calls_of_the_forge() {
    let world = World::new(200, before_merge()).await;
    world.reports(&commit('a'), 5, 200).await;
    world.reconcile().await.unwrap();
    let calls = world.forge.calls();
    assert_eq!(calls.iter().filter(|call| **call == "set status").count(), 6);
    assert_eq!(calls.len(), 6 + 3);
    world.reconcile().await.unwrap();
    assert_eq!(world.forge.calls(), ["comments", "pull request"]);
    world.all_become(Kind::PlanOnly, Status::Evaluating).await;
    world.reconcile().await.unwrap();
    assert_eq!(world.forge.calls(), ["comments", "pull request"], "nobody waits for the steps of a plan");
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.reconcile().await.unwrap();
    let calls = world.forge.calls();
    assert_eq!(calls.iter().filter(|call| **call == "set status").count(), 6, "{calls:?}");
}

#[tokio::test]
async fn a_forge_that_wants_a_pause_gets_it() {
    let mut world = World::new(50, json!({ "always_status": true })).await;
    world.reports(&commit('a'), 1, 50).await;
    world.forge.page().room = 20;
    world.reconcile().await.unwrap();
    assert_eq!(world.record().await.next, Some(world.now().plus_seconds(600)));
    assert_eq!(world.forge.states(&commit('a'))["plangate/test"], State::Running, "what is affected comes first");
    world.forge.page().room = usize::MAX;
    world.forge.calls();
    world.reconcile().await.unwrap();
    assert!(world.forge.calls().is_empty(), "an event does not end the pause");
    world.forge.pause = Arc::default();
    world.schedule(300).await;
    assert!(world.forge.calls().is_empty());
    world.schedule(300).await;
    assert_eq!(world.forge.states(&commit('a')).len(), 51);

    // What is refused for good is tried again after an hour, because somebody may have corrected it.
    world.forge.page().errors.push(CallError::never("app_not_installed"));
    world.reconcile().await.unwrap();
    assert_eq!(world.record().await.next, Some(world.now().plus_seconds(3600)));
}

#[tokio::test]
async fn a_batch_leads_to_each_pull_request_once_and_runs_without_one_to_none() {
    let world = World::new(2, before_merge()).await;
    world.reports(&commit('a'), 2, 2).await;
    wake(&world.store, &id(), world.now()).await.unwrap();
    let items = world.store.table.items();
    let mut keys: Vec<&str> = items.iter().map(|item| item.key.pk.as_str()).collect();
    keys.push("RUN#run-01kbv0h6y80123456789abcdef");
    let found = concerned(&world.store, keys.iter().copied().enumerate()).await.unwrap();
    let first = keys.iter().position(|pk| pk.starts_with("EVENT#") || pk.starts_with("REPORT#")).unwrap();
    assert_eq!(found.pull_requests, [(first, id())]);
    assert!(concerned(&world.store, [(0, "DOC#workspace#x")].into_iter()).await.unwrap().pull_requests.is_empty());
}

#[tokio::test]
async fn a_repository_without_workspaces_costs_no_call() {
    let world = World::new(0, json!({})).await;
    world.reconcile().await.unwrap();
    assert!(world.forge.calls().is_empty());
    assert!(!world.store.table.items().iter().any(|item| item.key.pk.starts_with("PULL#")));
}

#[tokio::test]
async fn a_corrupt_workspace_stops_no_look_at_another_repository() {
    let world = World::new(3, before_merge()).await;
    let change = async |number, change: &dyn Fn(&str) -> String| {
        let key = config_key(DocumentKind::Workspace, workspace(number).as_str());
        let mut item = world.store.table.get(&key).await.unwrap().unwrap();
        item.body = change(&item.body);
        world.store.table.transact(vec![Write::Put(item)]).await.unwrap();
    };
    change(2, &|_| "{".to_owned()).await;
    change(3, &|body| body.replace("github.com/Acme/shop", "github.com/acme/other").replace("engine", "motor")).await;
    world.reconcile().await.unwrap();
    assert!(!world.forge.calls().is_empty());

    // Its own repository would miss it.
    change(3, &|body| body.replace("github.com/acme/other", "github.com/acme/shop")).await;
    assert!(world.reconcile().await.unwrap_err().is_unreadable());
}

#[tokio::test]
async fn looks_end_in_time_and_lambda_delivers_the_rest_again() {
    let world = World::new(1, before_merge()).await;
    let changed = [(0, "DOC#x"), (1, "EVENT#github.com/acme/shop#42"), (2, "EVENT#github.com/acme/shop#42")];
    let answer = async |deadline: Instant| {
        world.with_worker(async |worker| worker.reconcile_changed(&changed, world.now(), deadline).await.unwrap()).await
    };
    assert_eq!(answer(Instant::now()).await, Some(1));
    assert!(world.forge.calls().is_empty());
    assert_eq!(answer(Instant::now() + Duration::from_secs(60)).await, None);
    assert!(!world.forge.calls().is_empty());
}
