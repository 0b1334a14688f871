//! The buttons of a pull request that is not merged yet.

use plangate_control::background::run_batches;

use super::batches::approval;
use super::*;
use crate::testing::claim_for_merge;

impl World {
    async fn await_merge(&self, id: &RunId, people: u8) {
        edit_run(&self.store, id, |run| {
            run.on_merge = Some(claim_for_merge('a'));
            run.required_approvals = serde_json::from_value(json!([{ "people": people, "reasons": [] }])).unwrap();
        })
        .await;
    }
}

#[tokio::test]
async fn an_approval_before_the_merge_is_collected_and_the_run_can_still_be_read_and_rejected() {
    let world = World::new().await;
    world.await_merge(&run(), 2).await;

    world.press("approve", "bob", "1.1").await;
    assert!(!world.run().await.has_enough_approvals());
    world.press("approve", "cleo", "1.2").await;
    assert!(world.run().await.has_enough_approvals() && world.run().await.collects_approvals());
    let mut told = world.told();
    told.sort();
    let asks_for_more = |(_, reply): &(String, String)| reply.contains("can come from") || reply.contains("remaining");
    assert_eq!(Vec::from_iter(told.iter().map(asks_for_more)), [true, false], "{told:?}");
    assert!(told.iter().all(|(_, reply)| reply.starts_with("Your approval is recorded")), "{told:?}");

    world.press_review("bob").await;
    assert_eq!(world.forms.links().len(), 1);
    world.send(signed(&submission("bob", "not after all".into()), 0)).await;
    assert_eq!(world.run().await.status, Status::Rejected);
}

#[tokio::test]
async fn a_batch_counts_collected_approvals_as_given_and_refused_ones_not() {
    let (world, batch) = World::with_runs(4, 3).await;
    for (run, people) in batch.runs.iter().zip([1, 1, 2, 1]) {
        world.await_merge(&run.id, people).await;
    }
    run_batches::store(&world.store, &batch, now()).await.unwrap();

    world.send_with_deferral(&approval(&batch, "bob")).await;

    assert_eq!(world.statuses(&batch).await, [Status::AwaitingApproval; 4]);
    let (_, reply) = world.told().remove(0);
    let (given, others) = reply.split_once("The others").unwrap();
    assert!(given.starts_with("Approved 3 of 4 runs."), "{reply}");
    for (run, part) in batch.runs.iter().zip([given, given, given, others]) {
        assert!(part.contains(&run.workspace), "{reply}");
    }
}
