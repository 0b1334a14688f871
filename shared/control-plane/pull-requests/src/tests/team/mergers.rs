//! The reviewer merges, or leaves after the merge.

use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::auto_approval::releasing_team;
use super::cases::shows;
use super::gate::Team;
use super::repository::{Method, Resources};
use crate::tests::world::{ANA, BOB, CLEO, RENOVATE, STRANGER};

async fn team(reviewer_may_merge: bool) -> Team {
    let mut team = Team::new(json!({ "propose_on_merge": true, "reviewer_may_merge": reviewer_may_merge })).await;
    team.adds_account("renovate", RENOVATE, true).await;
    team
}

impl Team {
    /// Ana merges the revert of a pull request, which Bob has reviewed.
    pub(super) async fn reverts(&mut self, number: u64) {
        let unwanted = self.resource_of(number);
        self.host.get().removes = Some(unwanted);
        let revert = self.host.get().open_with(ANA, Resources::new());
        self.reruns_job(revert).await;
        self.reviews(revert, BOB).await;
        self.merges(&[revert], ANA, Method::Squash).await;
    }

    /// Bob reviews and merges. Returns whether he is then free to approve.
    pub(super) async fn bob_merges(&mut self, number: u64) -> bool {
        self.reviews(number, BOB).await;
        self.merges(&[number], BOB, Method::Squash).await;
        self.is_bob_free().await
    }

    async fn is_bob_free(&self) -> bool {
        !self.waiting().await.unwrap().proposer.includes(&"bob".parse().unwrap())
    }
}

#[tokio::test]
async fn the_reviewer_who_merges_approves_only_with_the_setting() {
    for is_on in [true, false] {
        let mut team = team(is_on).await;
        let number = team.opens(ANA).await;
        assert_eq!(team.bob_merges(number).await, is_on);
        assert!(!team.approves(ANA).await);
        assert_eq!((team.approves(BOB).await, team.has_applied_main()), (is_on, is_on));
    }
}

#[tokio::test]
async fn another_known_person_has_opened_the_pull_request_or_pushed_all_of_it() {
    for (opener, pushers, is_free) in [
        (RENOVATE, &[ANA][..], true),
        (RENOVATE, &[RENOVATE], false),
        (RENOVATE, &[RENOVATE, ANA], false),
        (STRANGER, &[STRANGER], false),
    ] {
        let mut team = team(true).await;
        let number = team.host.get().open(opener);
        for pusher in pushers {
            team.pushes(number, *pusher).await;
        }
        assert_eq!(team.bob_merges(number).await, is_free, "{opener} {pushers:?}");
    }
}

#[tokio::test]
async fn a_merger_counts_who_has_pushed_or_merges_without_a_review() {
    let mut pushing = team(true).await;
    let number = pushing.opens(ANA).await;
    pushing.pushes(number, BOB).await;
    pushing.reviews(number, CLEO).await;
    pushing.merges(&[number], BOB, Method::Squash).await;
    assert!(!pushing.is_bob_free().await);

    let mut hasty = Team::new(json!({ "propose_on_merge": true, "reviewer_may_merge": true, "require": [] })).await;
    let number = hasty.opens(ANA).await;
    hasty.merges(&[number], BOB, Method::Squash).await;
    assert!(!hasty.is_bob_free().await);
}

#[tokio::test]
async fn a_merge_that_may_be_local_counts_unless_it_has_the_reviewed_files() {
    for (adds_content, planner, is_free) in
        [(false, "pipeline", true), (true, "pipeline", false), (false, "cleo", false)]
    {
        let mut team = team(true).await;
        team.host.get().hides_merges = true;
        team.planner = planner;
        let number = team.opens(ANA).await;
        team.planner = "pipeline";
        team.host.get().pull(number).own.extend(adds_content.then_some((ANA, 900)));
        assert_eq!(team.bob_merges(number).await, is_free, "{adds_content} {planner}");
    }
}

#[tokio::test]
async fn a_merger_counts_who_has_pushed_a_merge_commit_with_other_files() {
    let mut team = team(true).await;
    let number = team.opens(ANA).await;
    team.reviews(number, BOB).await;
    team.host.get().pull(number).own.insert((ANA, 900));
    team.host.get().merge(number, BOB, Method::Merge);
    team.host.get().updates.last_mut().unwrap().is_push = true;
    team.webhook(number).await;
    let tip = team.host.get().tip();
    team.repeats_job_of_merge(tip).await;
    assert!(!team.is_bob_free().await);
}

#[tokio::test]
async fn with_auto_approval_a_team_of_two_is_warned_and_the_advice_frees_it() {
    let mut team = releasing_team(false).await;
    team.is_routine = |_| false;
    for person in ["cleo", "dan"] {
        team.may_approve(person, false).await;
    }
    let number = team.opens(ANA).await;
    team.reviews(number, BOB).await;
    shows(&team, number, "someone other than bob merges");
    team.merges(&[number], BOB, Method::Squash).await;
    assert_eq!(team.last_production_run().failure.unwrap().reason, FailureReason::NoApprover);
    shows(&team, number, "merge a revert");
    assert!(!team.offers_apply(number));

    team.reverts(number).await;
    team.lands(ANA, BOB).await;
    assert!(team.approves(BOB).await && team.has_applied_main());
}

#[tokio::test]
async fn a_review_counts_after_its_reviewer_has_left_if_they_had_access_at_the_merge() {
    for (leaves_first, withdraws) in [(false, false), (false, true), (true, false)] {
        let mut team = team(false).await;
        let number = team.opens(ANA).await;
        team.reviews(number, BOB).await;
        team.host.get().without_access.extend(leaves_first.then_some(BOB));
        team.merges(&[number], ANA, Method::Squash).await;

        team.host.get().without_access.insert(BOB);
        team.host.get().pull(number).review_required = true;
        if withdraws {
            team.host.get().pull(number).approval = None;
        }
        team.approves(CLEO).await;
        let expected = (!leaves_first).then_some(if withdraws { Status::Canceled } else { Status::Applied });
        assert_eq!(team.world.applies().pop().map(|run| run.status), expected);
    }
}
