//! A run's message: one hand at a time, and a failure recorded once.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::audit::measure::Metric;
use plangate_records::audit::{Chain, EventKind};

use crate::background::notices::{Lease, LeasedNotice, Topic, acquire, find, record_failure, release};
use crate::background::sweep::sweep;
use crate::error::Error;
use crate::table::rows::RunRow;
use crate::tests::world::{Faults, World, at};

fn lease(by: &str, now: u32) -> Lease<'_> {
    Lease { by, at: at(now), seconds: 60 }
}

async fn take<'r>(world: &World, run: &'r RunId, by: &str, now: u32) -> Result<LeasedNotice<'r>, Error> {
    acquire(world, Topic::Run(run), "C0CHANGES", lease(by, now)).await
}

fn failures(chain: &[EventKind]) -> Vec<&str> {
    let failed = chain.iter().filter_map(|event| match event {
        EventKind::NotificationFailed { problem, .. } => Some(problem.as_str()),
        _ => None,
    });
    failed.collect()
}

#[tokio::test]
async fn one_at_a_time_holds_a_message_and_finds_it_as_the_last_one_left_it() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    assert_eq!(find(&world, Topic::Run(&run)).await.unwrap(), None);
    let mut held = take(&world, &run, "one", 0).await.unwrap();
    assert!(matches!(take(&world, &run, "two", 59).await, Err(Error::Contended)));
    held.notice.posted = Some("1.2".to_owned());
    held.notice.shown = Some(Digest::of(b"waits"));
    release(&world, held, None, at(1)).await.unwrap();
    let held = take(&world, &run, "two", 2).await.unwrap();
    assert_eq!((held.notice.posted.as_deref(), held.notice.shown), (Some("1.2"), Some(Digest::of(b"waits"))));
    // A place that was changed in the configuration meanwhile does not move a message that stands.
    release(&world, held, None, at(3)).await.unwrap();
    let held = acquire(&world, Topic::Run(&run), "C0OTHER", lease("three", 4)).await.unwrap();
    assert_eq!(held.notice.channel, "C0CHANGES");
    // What is told of it besides is a message of its own.
    assert_eq!(find(&world, Topic::Drift(&run)).await.unwrap(), None);
    assert_eq!(acquire(&world, Topic::Drift(&run), "C0OTHER", lease("four", 4)).await.unwrap().notice.posted, None);
}

#[tokio::test]
async fn whoever_was_too_slow_changes_nothing_any_more() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    let mut slow = take(&world, &run, "slow", 0).await.unwrap();
    let mut next = take(&world, &run, "next", 60).await.unwrap();
    next.notice.shown = Some(Digest::of(b"newer"));
    release(&world, next, None, at(61)).await.unwrap();
    slow.notice.shown = Some(Digest::of(b"older"));
    assert!(matches!(release(&world, slow, Some("timeout"), at(62)).await, Err(Error::Contended)));
    assert_eq!(find(&world, Topic::Run(&run)).await.unwrap().unwrap().shown, Some(Digest::of(b"newer")));
    assert!(failures(&world.chain(Chain::Run(run)).await).is_empty());
}

#[tokio::test]
async fn that_people_could_not_be_told_is_recorded_and_changes_nothing_of_the_run() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    let before = world.run(&run).await;
    let held = take(&world, &run, "one", 0).await.unwrap();
    release(&world, held, Some("channel_not_found"), at(1)).await.unwrap();
    record_failure(&world, &run, "user_not_in_channel", at(2)).await.unwrap();
    assert_eq!(world.run(&run).await, before);
    assert_eq!(world.counted(Metric::NotificationsFailed, &run), 2);
    assert_eq!(failures(&world.chain(Chain::Run(run)).await), ["channel_not_found", "user_not_in_channel"]);
    let nobody = RunId::new(at(0), [9; 10]);
    record_failure(&world, &nobody, "user_not_in_channel", at(2)).await.unwrap();
    assert!(world.chain(Chain::Run(nobody)).await.is_empty());
}

#[tokio::test]
async fn a_failure_recorded_by_whoever_died_at_once_is_not_recorded_twice() {
    for happened in [false, true] {
        let mut world = World::new().await;
        let run = world.propose(Kind::Applicable, 1).await;
        world.faults = Faults::at(2, happened);
        let mut held = take(&world, &run, "one", 0).await.unwrap();
        held.notice.shown = Some(Digest::of(b"waits"));
        release(&world, held, Some("timeout"), at(1)).await.unwrap_err();
        // The next one sees what is shown, or given up on, and does not begin again.
        let mut held = take(&world, &run, "two", 100).await.unwrap();
        assert_eq!(held.notice.shown.is_some(), happened);
        let problem = (!happened).then_some("timeout");
        held.notice.shown = Some(Digest::of(b"waits"));
        release(&world, held, problem, at(101)).await.unwrap();
        assert_eq!(failures(&world.chain(Chain::Run(run)).await), ["timeout"]);
    }
}

#[tokio::test]
async fn the_sweeper_writes_a_run_again_until_slack_has_reminded_of_its_plan() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    let is_written = async |seconds: u32| {
        let before = RunRow::load(&world, &run).await.unwrap();
        sweep(&world.context(at(seconds)), &world.tasks).await.unwrap();
        let after = RunRow::load(&world, &run).await.unwrap();
        assert_eq!((after.run, after.token), (before.run, before.token));
        after.version > before.version
    };
    let post = async |topic| {
        let mut leased = acquire(&world, topic, "C1", Lease { by: "notify", at: at(6), seconds: 60 }).await.unwrap();
        (leased.notice.posted, leased.notice.shown) = (Some("1.2".to_owned()), Some(Digest::of(b"message")));
        release(&world, leased, None, at(6)).await.unwrap();
    };
    assert!(!is_written(3000).await, "Slack has no message about the run");
    post(Topic::Run(&run)).await;
    assert_eq!([is_written(2600).await, is_written(2800).await, is_written(4000).await], [false, true, false]);
    post(Topic::Reminder(&run)).await;
    assert!(!is_written(3000).await);
}
