//! Routine work that needs no person, and trouble that somebody has to hear of.

use plangate_api::ChangeState;
use plangate_auto_approval::is_auto_approved;
use plangate_control::workspaces::news::NewsEvent;
use plangate_git_hosts::{Check, CheckState, Checks};
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::{auto_approval, reasons, releasing_team};
use super::cases::has;
use super::gate::{Team, told};
use super::repository::{Method, Resources};
use crate::tests::world::{ANA, BOB, CLEO, DAN, RENOVATE, spec, workspace};

impl Team {
    /// Merges a pull request that adds `own`.
    async fn lands_with(&mut self, by: u64, own: Resources, is_reviewed: bool) {
        let number = self.host.get().open_with(by, own);
        if is_reviewed {
            self.reviews(number, DAN).await;
        }
        self.merges(&[number], by, Method::Squash).await;
    }

    /// Merges a release, and pushes a commit before its job reports.
    async fn pushes_right_after_a_merge(&mut self, added: Resources) {
        let number = self.reviewed_pull_request(ANA).await;
        self.host.get().merge(number, ANA, Method::Squash);
        let merged = self.host.get().tip();
        self.host.get().push_directly(BOB, added);
        self.webhook(number).await;
        self.repeats_job_of_merge(merged).await;
        assert_eq!(self.last_production_run().status, Status::Approved);
    }
}

#[tokio::test]
async fn any_number_of_reviewed_updates_without_changes_leaves_the_next_release_auto_approved() {
    let mut team = releasing_team(false).await;
    team.adds_account("renovate", RENOVATE, true).await;
    for _ in 0..35 {
        team.lands_with(RENOVATE, Resources::new(), true).await;
    }
    team.release_is_auto_approved().await;
}

#[tokio::test]
async fn an_update_that_is_unreviewed_or_has_changes_still_requires_a_person() {
    for (own, is_reviewed, expected) in
        [(Resources::new(), false, "commit-unreviewed"), ([(RENOVATE, 900)].into(), true, "merged-by-bot")]
    {
        let mut team = releasing_team(false).await;
        team.adds_account("renovate", RENOVATE, true).await;
        team.lands_with(RENOVATE, own, is_reviewed).await;
        team.waits(61).await;
        team.lands(ANA, BOB).await;
        assert_eq!(reasons(&team.waiting().await.unwrap()), [expected]);
    }
}

#[tokio::test]
async fn a_pull_request_without_changes_asks_for_the_review_that_the_next_merge_would_miss() {
    for apply in ["on-merge", "after-merge", "before-merge"] {
        let mut team = Team::new(json!({ "apply": apply })).await;
        team.lands(ANA, DAN).await;
        team.says(1, ANA, "apply").await;
        while team.approves(DAN).await {}
        let number = team.host.get().open_with(ANA, Resources::new());
        team.reruns_job(number).await;
        assert_eq!(team.world.runs().pop().unwrap().status, Status::NoChanges, "{apply}");
        assert!(!team.host.get().passes(number), "{apply}");
        let status = team.host.get().status(number);
        let comment = team.host.get().pull(number).shown.clone();
        let needs_review = ChangeState::NeedsReview.in_words();
        assert!(status.starts_with(needs_review) && comment.contains(needs_review), "{status} {comment}");

        team.reviews(number, DAN).await;
        assert!(team.host.get().passes(number), "{apply}");
        team.checks(number, Checks::Failed(vec!["lint".to_owned()])).await;
        team.webhook(number).await;
        assert!(!team.host.get().passes(number), "{apply}");
        team.checks(number, Checks::Passed).await;
        assert!(team.host.get().passes(number), "{apply}");
    }
}

#[tokio::test]
async fn a_pull_request_without_changes_passes_where_no_review_is_required() {
    let mut team = Team::new(json!({ "apply": "after-merge", "require": [] })).await;
    let number = team.host.get().open_with(ANA, Resources::new());
    team.reruns_job(number).await;
    assert_eq!(team.world.runs().pop().unwrap().status, Status::NoChanges);
    assert!(team.host.get().passes(number));
}

#[tokio::test]
async fn a_reviewed_revert_clears_a_forbidden_push_and_another_merge_does_not() {
    for is_reverted in [true, false] {
        let mut team = releasing_team(false).await;
        let forbid = json!([{ "name": "reviewed", "message": "Use pull requests.", "reasons": ["commit-unreviewed"] }]);
        let policy = json!({ "schema": "plangate.policy.v1", "protect": [], "forbid": forbid });
        team.put(DocumentKind::Policy, "default", policy).await;
        let pushed = team.pushes_directly(ANA).await;
        team.host.get().removes = if is_reverted { pushed.first().copied() } else { None };
        team.lands_with(BOB, Resources::new(), true).await;

        team.lands(CLEO, BOB).await;
        let failure = team.last_production_run().failure.map(|failure| failure.reason);
        assert_eq!(failure, (!is_reverted).then_some(FailureReason::PolicyForbidden));
        assert_eq!(team.has_applied_main(), is_reverted);
    }
}

#[tokio::test]
async fn an_apply_waits_for_the_job_of_a_push_and_goes_on_only_if_that_affects_nothing() {
    for report in ["unaffected", "affected", "none"] {
        let mut team = releasing_team(false).await;
        team.pushes_right_after_a_merge(Resources::new()).await;
        let pushed = team.host.get().tip();
        match report {
            "unaffected" => team.reports_no_change().await,
            "affected" => {
                let commit = team.host.get().push_directly(BOB, [(BOB, 900)].into());
                assert_ne!(commit, pushed);
                team.repeats_job_of_merge(commit).await;
            }
            _ => team.waits(31).await,
        }

        match report {
            "unaffected" => assert!(team.has_applied_main() && is_auto_approved(&team.last_production_run())),
            _ => team.assert_lapsed("was pushed without a pull request"),
        }
    }
}

#[tokio::test]
async fn a_merge_that_a_failed_check_holds_back_is_announced_once_and_is_not_green() {
    let mut team = releasing_team(false).await;
    team.adds_channel(1).await;
    let number = team.reviewed_pull_request(ANA).await;
    team.checks(number, Checks::Pending(vec!["links".to_owned()])).await;
    team.merges(&[number], ANA, Method::Squash).await;
    assert!(team.news().is_empty() && !team.host.get().passes(number));

    team.checks(number, Checks::Failed(vec!["links".to_owned()])).await;
    team.waits(60).await;
    let [news] = &team.news()[..] else { panic!("{:?}", team.news()) };
    assert!(matches!(&news.event, NewsEvent::HeldBack { pull_request: 2, reason } if reason.contains("`links`")));
    assert!(news.workspaces == [workspace(1)] && !team.host.get().passes(number));

    team.checks(number, Checks::Passed).await;
    assert!(team.has_applied_main() && team.host.get().passes(number));
}

#[tokio::test]
async fn only_the_named_checks_count_and_each_of_them_has_to_pass() {
    for tests in [Some(CheckState::Passed), Some(CheckState::Pending), Some(CheckState::Failed), None] {
        let mut team = releasing_team(false).await;
        let rules = spec(1, &json!({ "propose_on_merge": true, "checks": ["tests"] }))["pull_requests"].take();
        team.configures(1, json!({ "pull_requests": rules })).await;
        team.host.get().further_checks = Vec::from_iter(tests.map(|state| Check { name: "tests".to_owned(), state }));

        let number = team.reviewed_pull_request(ANA).await;
        team.checks(number, Checks::Failed(vec!["links".to_owned()])).await;
        team.merges(&[number], ANA, Method::Squash).await;
        assert_eq!(team.has_applied_main(), tests == Some(CheckState::Passed), "{tests:?}");
    }
}

#[tokio::test]
async fn a_merge_that_only_waited_for_another_has_the_plan_that_was_reviewed() {
    for has_surprise in [false, true] {
        let mut team = releasing_team(false).await;
        team.configures(1, auto_approval(false)).await;
        team.lands(ANA, BOB).await;
        let number = team.reviewed_pull_request(CLEO).await;
        team.host.get().pull(number).own.extend(has_surprise.then_some((CLEO, 900)));
        team.approves_without_task(DAN).await;
        team.merges(&[number], CLEO, Method::Squash).await;
        team.lets_apply_begin().await;

        let run = team.waiting().await.unwrap();
        let difference = run.pull_request().unwrap().difference.as_ref().unwrap();
        assert_eq!(difference.total, if has_surprise { 2 } else { 0 }, "{difference:?}");
    }
}

#[tokio::test]
async fn the_first_merge_of_a_queue_needs_no_attention_while_their_run_awaits_approval() {
    let mut team = Team::new(json!({ "propose_on_merge": true })).await;
    let queue = [team.reviewed_pull_request(ANA).await, team.reviewed_pull_request(BOB).await];
    team.merges(&queue, CLEO, Method::Squash).await;
    assert_eq!(team.problems(DAN).await, []);
    has(&told(&team.waiting().await.unwrap()), "one person for each of 2 merges");

    team.waits(61).await;
    assert!(team.problems(DAN).await.iter().any(|problem| problem.state == "unapplied"));
}
