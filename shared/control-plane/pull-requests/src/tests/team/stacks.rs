//! A review counts for what was reviewed: not for another target, and not for what was withdrawn afterwards.

use plangate_git_hosts::TargetChange;
use plangate_records::run::Choice;
use serde_json::json;

use super::auto_approval::{reasons, releasing_team};
use super::gate::Team;
use super::repository::{Method, Resources};
use crate::tests::world::{ANA, BOB, CLEO, DAN, id};

impl Team {
    /// Ana begins a branch on that of `bottom`, and opens a pull request into that branch or into `main`.
    pub(super) async fn stacks_on(&mut self, bottom: u64, targets_bottom: bool) -> u64 {
        let bottom = self.host.get().pull(bottom).clone();
        let number = self.host.get().open(ANA);
        self.host.get().pull(number).facts.head = bottom.facts.head;
        self.host.get().pull(number).inherited = &bottom.own | &bottom.inherited;
        if targets_bottom {
            self.host.get().pull(number).facts.target_branch = bottom.facts.branch;
        }
        self.pushes(number, ANA).await;
        number
    }

    pub(super) async fn retargets(&mut self, number: u64, target: &str) {
        self.world.wait(1);
        let from = std::mem::replace(&mut self.host.get().pull(number).facts.target_branch, target.to_owned());
        self.host.get().pull(number).target_changes.push(TargetChange { at: self.world.now(), from });
        self.webhook(number).await;
    }

    /// Merges a reviewed revert, which leaves other branches as they are.
    pub(super) async fn merges_revert_of(&mut self, number: u64) {
        let resource = self.resource_of(number);
        self.host.get().removes = Some(resource);
        let revert = self.host.get().open_with(CLEO, Resources::new());
        self.reruns_job(revert).await;
        self.reviews(revert, DAN).await;
        self.merges(&[revert], CLEO, Method::Squash).await;
        self.host.get().removes = None;
    }

    /// Ana merges. Returns the findings of the run, which is applied if there are none.
    async fn findings_of_merge(&mut self, number: u64) -> Vec<String> {
        self.merges(&[number], ANA, Method::Squash).await;
        let run = self.last_production_run();
        assert_eq!(run.pull_request().unwrap().id.number, number);
        assert_eq!(self.has_applied_main(), run.findings().is_empty());
        reasons(&run).into_iter().map(str::to_owned).collect()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Withdrawal {
    Rejected,
    Canceled,
    RolledBack,
    OnlyReverted,
    AppliedAndReverted,
}

/// Merges `bottom`, withdraws it, and reverts it.
async fn withdraws(team: &mut Team, bottom: u64, how: Withdrawal) {
    let is_routine = std::mem::replace(&mut team.is_routine, |_| false);
    team.merges(&[bottom], ANA, Method::Squash).await;
    match how {
        Withdrawal::Rejected => assert!(team.decides(CLEO, Choice::Reject).await),
        Withdrawal::Canceled => assert!(team.cancels(bottom, CLEO).await.done),
        Withdrawal::RolledBack => {
            assert!(team.approves(CLEO).await);
            team.rolls_back(1).await;
        }
        Withdrawal::OnlyReverted => {}
        Withdrawal::AppliedAndReverted => assert!(team.approves(CLEO).await),
    }
    team.is_routine = is_routine;
    team.merges_revert_of(bottom).await;
    assert!(team.has_applied_main() && team.waiting().await.is_none());
}

#[tokio::test]
async fn a_withdrawn_change_returns_only_with_a_person_or_unless_rejected_with_a_newer_review() {
    for how in [
        Withdrawal::Rejected,
        Withdrawal::Canceled,
        Withdrawal::RolledBack,
        Withdrawal::OnlyReverted,
        Withdrawal::AppliedAndReverted,
    ] {
        for reviews_again in [true, false] {
            let mut team = releasing_team(false).await;
            let unrelated = team.reviewed_pull_request(ANA).await;
            let bottom = team.reviewed_pull_request(ANA).await;
            let top = team.stacks_on(bottom, false).await;
            team.reviews(top, BOB).await;
            Box::pin(withdraws(&mut team, bottom, how)).await;
            assert!(team.findings_of_merge(unrelated).await.is_empty(), "{how:?}");

            if reviews_again {
                team.reviews(top, BOB).await;
            }
            if reviews_again && !matches!(how, Withdrawal::Rejected) {
                assert!(team.findings_of_merge(top).await.is_empty(), "{how:?}");
            } else {
                assert_eq!(team.findings_of_merge(top).await, ["stopped-change"], "{how:?}");
                assert!(team.approves(DAN).await && team.has_applied_main());
            }
        }
    }
}

#[tokio::test]
async fn a_canceled_pull_request_does_not_come_with_the_branch_on_top_of_it() {
    let mut team = releasing_team(false).await;
    let bottom = team.reviewed_pull_request(ANA).await;
    let top = team.stacks_on(bottom, false).await;
    team.reviews(top, BOB).await;
    assert!(team.cancels(bottom, CLEO).await.done);
    assert_eq!(team.findings_of_merge(top).await, ["stopped-change"]);
}

#[tokio::test]
async fn a_review_for_another_target_does_not_count_even_if_no_webhook_told_of_it() {
    for reviews_again in [true, false] {
        let mut team = releasing_team(false).await;
        let bottom = team.opens(ANA).await;
        let top = team.stacks_on(bottom, false).await;
        team.loses_webhooks = true;
        team.retargets(top, "change-2").await;
        team.reviews(top, BOB).await;
        team.retargets(top, "main").await;
        team.loses_webhooks = false;
        if reviews_again {
            team.reviews(top, BOB).await;
        }

        assert_eq!(team.findings_of_merge(top).await, Vec::from_iter((!reviews_again).then_some("commit-unreviewed")));
        let has_new_code = team.world.store.table.items().iter().any(|item| item.body.contains("for-other-target"));
        assert_eq!(has_new_code, !reviews_again);
    }
}

#[tokio::test]
async fn nor_does_it_count_for_an_apply_before_the_merge() {
    let mut team = releasing_team(false).await;
    team.configures(1, json!({ "pull_requests": { "repository": id().repository, "apply": "before-merge" } })).await;
    let bottom = team.opens(ANA).await;
    let top = team.stacks_on(bottom, true).await;
    team.reviews(top, BOB).await;
    team.retargets(top, "main").await;
    team.reruns_job(top).await;
    team.says(top, ANA, "apply").await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["commit-unreviewed"]);
}

#[tokio::test]
async fn a_stack_that_is_reviewed_and_merged_from_the_bottom_needs_no_further_review() {
    let mut team = releasing_team(false).await;
    let bottom = team.opens(ANA).await;
    team.pushes(bottom, ANA).await;
    let middle = team.stacks_on(bottom, true).await;
    let top = team.stacks_on(middle, true).await;
    for number in [top, middle, bottom] {
        team.reviews(number, BOB).await;
    }

    assert!(team.findings_of_merge(bottom).await.is_empty());
    for number in [middle, top] {
        team.retargets(number, "main").await;
        assert!(team.findings_of_merge(number).await.is_empty(), "#{number}");
    }
}

#[tokio::test]
async fn a_merged_bottom_does_not_cover_what_was_taken_out_of_it() {
    for is_force_pushed in [true, false] {
        let mut team = releasing_team(false).await;
        let bottom = team.opens(ANA).await;
        let harmless = team.host.get().pull(bottom).clone();
        team.pushes(bottom, ANA).await;
        let top = team.stacks_on(bottom, true).await;
        team.reviews(top, BOB).await;

        {
            let mut repository = team.host.get();
            let harmful = repository.pull(bottom).clone();
            repository.removes = harmful.own.last().copied();
            let head = if is_force_pushed {
                harmless.facts.head
            } else {
                repository.commit(&[harmful.facts.head], Resources::new())
            };
            repository.removes = None;
            let pull = repository.pull(bottom);
            pull.pushed.push(head.clone());
            (pull.facts.head, pull.own) = (head, harmless.own);
        }
        team.reviews(bottom, BOB).await;
        assert!(team.findings_of_merge(bottom).await.is_empty());

        team.retargets(top, "main").await;
        assert_eq!(team.findings_of_merge(top).await, ["commit-unreviewed"]);
    }
}

#[tokio::test]
async fn a_later_review_against_a_withdrawn_bottom_has_not_seen_it() {
    let mut team = releasing_team(false).await;
    let bottom = team.reviewed_pull_request(ANA).await;
    let top = team.stacks_on(bottom, true).await;
    Box::pin(withdraws(&mut team, bottom, Withdrawal::Rejected)).await;
    team.reviews(top, BOB).await;
    team.retargets(top, "main").await;
    assert_eq!(team.findings_of_merge(top).await, ["stopped-change"]);
}
