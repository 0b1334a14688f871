//! `/plangate cancel` before the merge holds for that commit and its merge.

use plangate_control::actions::report::put_report;
use plangate_records::pull_request::PullRequestId;
use serde_json::json;

use super::auto_approval::{reasons, releasing_team};
use super::pauses::PAUSED;
use super::repository::Method;
use crate::tests::world::{ANA, BOB, CLEO, DAN, EVE, id, workspace};

#[tokio::test]
async fn the_merge_of_a_canceled_commit_is_applied_only_on_request_and_by_a_person() {
    for (method, by) in [(Method::Merge, ANA), (Method::Squash, BOB), (Method::Rebase, BOB), (Method::FastForward, BOB)]
    {
        let mut team = releasing_team(false).await;
        let number = team.reviewed_pull_request(ANA).await;
        assert!(team.cancels(number, by).await.done);
        // Neither a newer review nor the end of the canceler's access lifts it.
        team.reviews(number, CLEO).await;
        team.removes("bob").await;
        team.merges(&[number], ANA, method).await;
        assert!(team.world.applies().len() == 1 && !team.host.get().passes(number), "{method:?}");

        team.says(number, ANA, "apply").await;
        assert_eq!(reasons(&team.waiting().await.unwrap()), ["stopped-change", PAUSED]);
        assert!(team.approves(DAN).await);
        team.release_is_auto_approved().await;
    }
}

#[tokio::test]
async fn a_cancel_holds_up_neither_other_pull_requests_nor_a_new_commit_but_returns_with_its_own() {
    for returns in [false, true] {
        let mut team = releasing_team(false).await;
        let number = team.reviewed_pull_request(ANA).await;
        let canceled = team.host.get().pull(number).facts.head.clone();
        assert!(team.cancels(number, BOB).await.done);
        team.release_is_auto_approved().await;

        team.pushes(number, ANA).await;
        if returns {
            team.host.get().pull(number).facts.head = canceled;
        }
        team.reviews(number, DAN).await;
        team.merges(&[number], ANA, Method::Squash).await;
        assert_eq!(team.has_applied_main(), !returns);
    }
}

#[tokio::test]
async fn the_next_merge_does_not_bring_a_canceled_one_of_which_no_event_has_told() {
    let mut team = releasing_team(false).await;
    let number = team.opens(ANA).await;
    assert!(team.cancels(number, BOB).await.done);
    team.reviews(number, DAN).await;
    team.host.get().merge(number, ANA, Method::Squash);

    team.lands(CLEO, DAN).await;
    assert!(reasons(&team.waiting().await.unwrap()).contains(&"commit-unreviewed"));
}

#[tokio::test]
async fn a_cancel_also_holds_where_the_preview_said_that_nothing_is_affected() {
    for is_merged_first in [false, true] {
        let mut team = releasing_team(false).await;
        let number = team.host.get().open_with(ANA, [(ANA, 900)].into());
        let report = json!({
            "pull_request": PullRequestId { number, ..id() }, "commit": team.host.get().pull(number).facts.head,
            "workspaces": [{ "workspace": workspace(1), "folder": "", "result": { "kind": "unaffected" } }],
        });
        put_report(&team.world.context(), &team.world.pipeline().await, &serde_json::from_value(report).unwrap())
            .await
            .unwrap();
        team.reviews(number, DAN).await;
        if is_merged_first {
            team.host.get().merge(number, ANA, Method::Squash);
            team.cancels(number, BOB).await;
            let merged = team.host.get().tip();
            team.repeats_job_of_merge(merged).await;
        } else {
            team.cancels(number, BOB).await;
            team.merges(&[number], ANA, Method::Squash).await;
        }
        assert_eq!(team.world.applies().len(), 1);
    }
}

#[tokio::test]
async fn a_canceled_commit_is_not_auto_approved_before_the_merge_either() {
    let mut team = releasing_team(false).await;
    team.configures(1, json!({ "pull_requests": { "repository": id().repository, "apply": "before-merge" } })).await;
    let number = team.opens(ANA).await;
    assert!(team.cancels(number, BOB).await.done);
    team.reviews(number, DAN).await;
    team.says(number, ANA, "apply").await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["commit-unreviewed"]);

    assert!(team.approves(BOB).await);
    team.merges(&[number], ANA, Method::Squash).await;
    let next = team.reviewed_pull_request(ANA).await;
    team.says(next, ANA, "apply").await;
    assert!(team.estate.contains(&team.resource_of(next)));
}

#[tokio::test]
async fn a_cancel_without_effect_is_refused() {
    let mut team = releasing_team(false).await;
    let number = team.reviewed_pull_request(ANA).await;
    assert!(!team.cancels(number, EVE).await.done);
    team.merges(&[number], ANA, Method::Squash).await;
    assert!(team.has_applied_main() && !team.cancels(number, BOB).await.done);
}
