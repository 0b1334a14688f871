//! The forge's reads can be one write behind, and none of them gives a lasting verdict.

use plangate_records::run::lifecycle::Status;

use super::on_merge::on_merge_team;
use crate::tests::world::{ANA, BOB};

#[tokio::test]
async fn a_review_of_a_commit_whose_plan_was_not_shown_yet_approves_nothing() {
    let mut team = on_merge_team(true, false).await;
    team.host.get().has_late_reads = true;
    let number = team.opens(ANA).await;
    team.waits(1).await;
    team.host.get().push(number, ANA);
    team.reviews(number, BOB).await;
    team.reruns_job(number).await;
    assert!(!team.host.get().passes(number));

    team.squashes(number).await;
    assert_eq!((team.plan_of(number).status, team.applies.len()), (Status::AwaitingApproval, 1));
}

#[tokio::test]
async fn a_pull_request_or_comment_that_is_not_found_at_first_still_takes_one_review() {
    let mut team = on_merge_team(true, false).await;
    team.host.get().has_late_reads = true;
    let number = team.opens(ANA).await;
    team.pushes(number, ANA).await;
    team.reviews(number, BOB).await;
    team.squashes(number).await;
    assert_eq!(team.plan_of(number).status, Status::Applied);
}

#[tokio::test]
async fn a_late_read_conceals_neither_an_edit_nor_the_commit_that_a_cancel_is_for() {
    for event in ["edit", "cancel"] {
        let mut team = on_merge_team(true, false).await;
        let number = team.opens(ANA).await;
        team.host.get().has_late_reads = true;
        team.webhook(number).await;
        team.reruns_job(number).await;
        if event == "edit" {
            team.edits_comment(number);
        } else {
            team.host.get().push(number, ANA);
            team.says(number, ANA, "cancel").await;
            team.reruns_job(number).await;
        }
        team.reviews(number, BOB).await;
        team.squashes(number).await;
        assert_eq!(team.applies.len(), 1, "{event}");
    }
}

#[tokio::test]
async fn a_merge_that_comes_while_its_review_is_read_applies_the_plan() {
    let mut team = on_merge_team(true, false).await;
    let number = team.opens(ANA).await;
    team.host.get().merges_meanwhile = Some((number, ANA));
    team.reviews(number, BOB).await;
    assert!(team.host.get().merges_meanwhile.is_none());

    team.webhook(number).await;
    let merge = team.host.get().tip();
    team.repeats_job_of_merge(merge).await;
    assert_eq!(team.plan_of(number).status, Status::Applied);
}
