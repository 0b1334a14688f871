//! A process dies at each of its calls. The next one ends in the same state as if nothing had happened. So do events in any order, twice or
//! never.

use plangate_base::types::Kind;
use plangate_records::run::lifecycle::Status;
use proptest::prelude::*;
use proptest::test_runner::{RngSeed, TestRunner};
use serde_json::json;

use super::fake_git_host::commit;
use super::world::{ANA, BOB, World};

/// What people can see in the end.
async fn result(world: &World) -> String {
    let mut runs: Vec<_> =
        world.runs().iter().map(|run| format!("{} {} {}", run.workspace, run.kind, run.status)).collect();
    runs.sort();
    let record = world.record().await;
    let answers: Vec<_> =
        record.answers.iter().map(|answer| (answer.command.clone(), answer.done, answer.text.clone())).collect();
    let statuses: Vec<_> = ['a', 'b'].iter().map(|letter| world.forge.states(&commit(*letter))).collect();
    let page = world.forge.page();
    let reactions: Vec<bool> = page.reactions.values().copied().collect();
    format!("{runs:?}\n{answers:?}\n{statuses:?}\n{} comments\n{reactions:?}", page.own_comments.len())
}

/// A reconciliation by a process that dies at a call, the reconciliation after the repeated event, and those of the schedule that follow.
async fn look_and_die(world: &World, call: usize, happens: bool) -> bool {
    world.store.fuse.arm(call, happens);
    let _ = world.reconcile().await;
    let has_died = world.store.fuse.renew();
    world.reconcile().await.unwrap();
    world.schedule(900).await;
    has_died
}

#[tokio::test]
async fn a_crash_at_any_call_loses_nothing_and_repeats_nothing() {
    // A command is carried out, and in another look a push replaces what it has proposed.
    let story = async |call: usize, happens: bool, dies_in: usize| {
        let world = World::new(2, json!({ "apply": "before-merge" })).await;
        world.reports(&commit('a'), 2, 2).await;
        world.all_become(Kind::PlanOnly, Status::Planned).await;
        world.forge.says(ANA, "/plangate apply production", world.now());
        world.forge.says(BOB, "/plangate help", world.now());
        let first = look_and_die(&world, if dies_in == 0 { call } else { 0 }, happens).await;
        world.forge.page().facts.head = commit('b');
        world.reports(&commit('b'), 1, 2).await;
        world.forge.says(ANA, "/plangate cancel", world.now());
        let second = look_and_die(&world, if dies_in == 1 { call } else { 0 }, happens).await;
        (result(&world).await, first || second)
    };
    let (expected, _) = story(0, false, 0).await;
    for dies_in in 0..2 {
        for happens in [false, true] {
            let mut deaths = 0;
            for call in 1.. {
                let (result, has_died) = story(call, happens, dies_in).await;
                assert_eq!(result, expected, "died in look {dies_in} at call {call}, which had its effect: {happens}");
                if !has_died {
                    break;
                }
                deaths += 1;
            }
            assert!(deaths > 15, "{deaths} calls are too few for a look");
        }
    }
}

#[tokio::test]
async fn a_push_ends_an_apply_whose_command_was_interrupted() {
    let (mut deaths, mut applies) = (0, 0);
    for call in 1.. {
        let world = World::new(2, json!({ "apply": "before-merge" })).await;
        world.reports(&commit('a'), 2, 2).await;
        world.all_become(Kind::PlanOnly, Status::Planned).await;
        world.forge.says(ANA, "/plangate apply production", world.now());
        world.store.fuse.arm(call, true);
        let _ = world.reconcile().await;
        if !world.store.fuse.renew() {
            break;
        }
        deaths += 1;
        world.forge.page().facts.head = commit('b');
        world.reports(&commit('b'), 1, 2).await;
        world.schedule(900).await;
        let statuses: Vec<Status> = world.applies().iter().map(|run| run.status).collect();
        assert!(statuses.iter().all(|status| *status == Status::Canceled), "{statuses:?} after call {call}");
        applies += statuses.len();
    }
    assert!(deaths > 15 && applies > 3, "{deaths} deaths, {applies} applies");
}

/// What can happen in a pull request, whenever the function looks.
#[derive(Debug, Clone, Copy)]
enum Happening {
    Look,
    Time,
    PlansEnd,
    AppliesEnd,
}

#[test]
fn events_can_come_in_any_order_twice_or_never() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    let config = ProptestConfig {
        cases: 40,
        rng_seed: RngSeed::Fixed(0x706c_616e),
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    let happening =
        prop::sample::select(vec![Happening::Look, Happening::Time, Happening::PlansEnd, Happening::AppliesEnd]);
    let story = async |happenings: &[Happening]| {
        let world = World::new(2, json!({ "apply": "before-merge", "require": [] })).await;
        world.reports(&commit('a'), 2, 2).await;
        for happening in happenings {
            match happening {
                Happening::Look => world.reconcile().await.unwrap(),
                Happening::Time => world.wait(30),
                Happening::PlansEnd => world.all_become(Kind::PlanOnly, Status::Planned).await,
                Happening::AppliesEnd => world.all_become(Kind::Applicable, Status::Applied).await,
            }
        }
        world.all_become(Kind::PlanOnly, Status::Planned).await;
        // Only the schedule looks from now on.
        world.reconcile().await.unwrap();
        world.forge.says(ANA, "/plangate apply", world.now());
        world.schedule(1200).await;
        world.all_become(Kind::Applicable, Status::Applied).await;
        world.schedule(3600).await;
        result(&world).await
    };
    let expected = runtime.block_on(story(&[]));
    assert!(expected.contains("applicable applied"), "{expected}");
    TestRunner::new(config)
        .run(&prop::collection::vec(happening, 0..12), |happenings| {
            prop_assert_eq!(runtime.block_on(story(&happenings)), expected.clone());
            Ok(())
        })
        .unwrap();
}
