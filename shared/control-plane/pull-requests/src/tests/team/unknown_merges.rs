//! The forge does not report the commit of a merge.

use serde_json::json;

use super::gate::Team;
use super::repository::Method;
use crate::tests::world::{ANA, BOB, CLEO, DAN};

#[tokio::test]
async fn the_next_merge_applies_it_and_its_author_cannot_approve_that() {
    let mut team = Team::new(json!({})).await;
    let first = team.opens(ANA).await;
    team.reviews(first, DAN).await;
    {
        let mut repository = team.host.get();
        repository.merge(first, ANA, Method::Rebase);
        let facts = &mut repository.pull(first).facts;
        (facts.merged_as, facts.is_merge_unknown) = (Some(facts.head.clone()), true);
    }
    team.says(first, ANA, "apply").await;
    assert!(team.world.applies().is_empty() && team.host.get().pull(first).shown.contains("a later pull request"));

    let second = team.opens(BOB).await;
    team.reviews(second, DAN).await;
    team.merges(&[second], BOB, Method::Rebase).await;
    team.says(second, BOB, "apply").await;
    assert!(!team.approves(ANA).await && team.approves(CLEO).await);
    assert_eq!(team.estate.len(), 2);
}
