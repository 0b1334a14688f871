//! Rollbacks to a configuration that had no changes, and so was never applied.

use plangate_control::pull_requests::merge_status::MergeStatus;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::gate::Team;
use super::repository::{Method, Resources};
use crate::tests::world::{ANA, BOB, CLEO, workspace};

fn newest(team: &Team) -> Run {
    team.world.runs().into_iter().max_by_key(|run| (run.proposed_at, run.id.clone())).unwrap()
}

async fn status(team: &Team, run: &Run) -> Option<MergeStatus> {
    MergeStatus::find(&team.world.store, run).await.unwrap()
}

/// `cleo` applies something else, and `bob` proposes the rollback to `target`.
async fn rolls_back(team: &mut Team, target: &Run) -> Run {
    let other = Resources::from([(99, 0)]);
    team.proposes(CLEO, (&workspace(1), &other), |_| {}).await.unwrap();
    assert!(team.approves(BOB).await);
    team.waits(1).await;
    let id = team.repeats(BOB, target, true).await.unwrap();
    team.run(&id).await
}

#[tokio::test]
async fn the_proposer_of_an_unreviewed_configuration_cannot_approve_the_rollback_to_it() {
    let mut team = Team::new(json!({})).await;
    let id = team.proposes(ANA, (&workspace(1), &Resources::new()), |_| {}).await.unwrap();
    let unchanged = team.run(&id).await;
    assert_eq!((unchanged.status, status(&team, &unchanged).await), (Status::NoChanges, None));
    team.waits(1).await;

    assert!(rolls_back(&mut team, &unchanged).await.returns_to_unreviewed());
    assert!(!team.approves(ANA).await && team.approves(CLEO).await);
}

#[tokio::test]
async fn only_the_last_plan_of_a_merged_pull_request_counts_and_its_review_lets_the_author_approve() {
    for is_reviewed in [true, false] {
        let mut team = Team::new(json!({})).await;
        team.names_merges = true;
        let number = team.opens(ANA).await;
        team.estate = team.resources_of(&newest(&team)).await;
        team.waits(1).await;
        team.says(number, ANA, "plan").await;
        let before_merge = newest(&team);
        assert_eq!(status(&team, &before_merge).await, Some(MergeStatus::Unmerged));

        if is_reviewed {
            team.reviews(number, BOB).await;
        }
        team.waits(1).await;
        team.merges(&[number], ANA, Method::Squash).await;
        let merged = newest(&team);
        let expected = if is_reviewed { MergeStatus::Reviewed } else { MergeStatus::Merged };
        assert_eq!(status(&team, &merged).await, Some(expected));
        assert_eq!(status(&team, &before_merge).await, Some(MergeStatus::Unmerged));

        team.waits(1).await;
        assert_eq!(rolls_back(&mut team, &merged).await.returns_to_unreviewed(), !is_reviewed);
        team.approves(ANA).await;
        assert_eq!(newest(&team).status == Status::Applied, is_reviewed);
    }
}
