//! Situations from which a team has to find out by itself, and failures that it has to hear of.

use plangate_api::{ProblemKind, StepKind};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::{reasons, releasing_team};
use super::cases::{has, shows};
use super::gate::Team;
use super::repository::Method;
use crate::tests::world::{ANA, BOB, BOT, CLEO, DAN, EVE, RENOVATE, STRANGER};

async fn team_without(people: &[&str]) -> Team {
    let mut team = Team::new(json!({ "propose_on_merge": true, "only": true })).await;
    for person in people {
        team.may_approve(person, false).await;
    }
    team
}

impl Team {
    pub(super) fn offers_apply(&self, number: u64) -> bool {
        let is_step = |line: &&str| line.starts_with("**Next") || line.starts_with('⬜');
        self.host.get().pull(number).shown.lines().filter(is_step).any(|line| line.contains("/plangate apply"))
    }

    async fn status_text(&self) -> String {
        self.problems(BOB).await.into_iter().map(|problem| problem.text + "\n").collect()
    }

    /// A merge queue lands one pull request of each author in one push.
    async fn queue_lands(&mut self, authors: [u64; 2]) {
        let numbers = [self.reviewed_pull_request(authors[0]).await, self.reviewed_pull_request(authors[1]).await];
        self.merges(&numbers, BOT, Method::Squash).await;
    }
}

#[tokio::test]
async fn a_team_of_two_clears_a_merge_queue_together_and_neither_alone() {
    for (first, second) in [(ANA, BOB), (BOB, ANA)] {
        let mut team = team_without(&["cleo", "dan"]).await;
        team.queue_lands([ANA, BOB]).await;
        assert!(!team.approves(first).await && !team.approves(first).await && team.estate.is_empty());
        team.waits(5).await;
        assert!(team.approves(second).await && team.has_applied_main());
    }
}

#[tokio::test]
async fn only_the_merge_of_an_unknown_account_needs_two_approvals() {
    let mut team = team_without(&["cleo", "dan"]).await;
    team.queue_lands([STRANGER, BOB]).await;
    assert!(!team.approves(ANA).await && team.approves(BOB).await && team.has_applied_main());
}

#[tokio::test]
async fn each_merge_needs_its_full_number_and_its_groups() {
    for (rule, approvers) in
        [(json!({ "people": 2 }), [ANA, BOB, CLEO]), (json!({ "group": "owners" }), [ANA, CLEO, BOB])]
    {
        let mut team = team_without(&["dan"]).await;
        team.world.put(DocumentKind::Group, "owners", json!({ "members": ["ana", "bob"] })).await;
        team.put(
            DocumentKind::Policy,
            "default",
            json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 0 }, "approvals": [rule] }),
        )
        .await;
        team.queue_lands([ANA, BOB]).await;
        for (index, person) in approvers.into_iter().enumerate() {
            assert_eq!(team.approves(person).await, index == 2, "{rule}");
        }
        assert!(team.has_applied_main());
    }
}

#[tokio::test]
async fn a_merge_that_nobody_can_approve_is_named_and_its_revert_is_the_way_out() {
    let mut team = team_without(&["cleo", "dan"]).await;
    let first = team.reviewed_pull_request(ANA).await;
    team.merges(&[first], BOB, Method::Squash).await;
    let second = team.lands(ANA, BOB).await;
    shows(&team, second, "add an approver, or revert");
    assert!(!team.offers_apply(first) && !team.offers_apply(second) && team.world.applies().is_empty());

    let unwanted = team.resource_of(first);
    team.host.get().removes = Some(unwanted);
    team.lands(ANA, BOB).await;
    while team.approves(BOB).await {}
    assert!(team.has_applied_main() && team.applies.iter().all(|(_, _, after)| !after.contains(&unwanted)));
}

#[tokio::test]
async fn the_merge_of_a_leaver_needs_one_approver() {
    let mut team = team_without(&["dan"]).await;
    team.lands(CLEO, BOB).await;
    team.waits(61).await;
    team.removes("cleo").await;
    team.lands(ANA, BOB).await;
    assert!(team.approves(BOB).await && team.has_applied_main());
}

#[tokio::test]
async fn the_status_waits_while_the_newest_commit_lacks_a_review() {
    let mut team = team_without(&[]).await;
    let number = team.reviewed_pull_request(ANA).await;
    assert!(team.host.get().passes(number));
    team.pushes(number, ANA).await;
    assert!(!team.host.get().passes(number));
    team.reviews(number, BOB).await;
    assert!(team.host.get().passes(number));
}

#[tokio::test]
async fn the_reviewed_merge_of_a_bot_without_grants_waits_for_a_person() {
    let mut team = releasing_team(false).await;
    team.adds_account("renovate", RENOVATE, true).await;
    team.lands(RENOVATE, BOB).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["merged-by-bot"]);
    assert!(team.approves(BOB).await && team.has_applied_main());

    // Neither its commands nor a merger without grants gain anything.
    let number = team.reviewed_pull_request(RENOVATE).await;
    team.merges(&[number], EVE, Method::Squash).await;
    team.says(number, RENOVATE, "apply").await;
    assert!(team.world.applies().len() == 2 && team.offers_apply(number));
}

#[tokio::test]
async fn a_merge_whose_job_never_ran_is_listed_until_it_is_applied() {
    let mut team = releasing_team(false).await;
    let number = team.reviewed_pull_request(ANA).await;
    team.host.get().merge(number, ANA, Method::Squash);
    team.webhook(number).await;
    team.pushes_readme(BOB).await;
    assert_eq!(team.status_text().await, "");
    for minutes in [20, 48 * 60] {
        team.waits(minutes).await;
        has(&team.status_text().await, "its CI job has not planned it");
    }
    team.release_is_auto_approved().await;
    assert_eq!(team.status_text().await, "");
}

#[tokio::test]
async fn after_a_rollback_the_first_advice_is_a_revert() {
    let mut team = releasing_team(false).await;
    team.release_is_auto_approved().await;
    team.rolls_back(1).await;
    let problem =
        team.problems(ANA).await.into_iter().find(|problem| problem.kind == ProblemKind::MergeRolledBack).unwrap();
    assert_eq!(
        Vec::from_iter(problem.steps.iter().map(|step| step.action)),
        [StepKind::Show, StepKind::OpenPullRequest, StepKind::Comment]
    );
}

#[tokio::test]
async fn a_refused_token_shows_in_the_status_until_it_works_again() {
    let mut team = team_without(&[]).await;
    team.lands(ANA, BOB).await;
    team.host.get().refuses_token = true;
    assert!(team.approves(DAN).await && team.estate.is_empty());
    has(&team.status_text().await, "401");
    team.host.get().refuses_token = false;
    team.waits(5).await;
    assert_eq!((team.status_text().await.as_str(), team.estate.len()), ("", 1));
}

#[tokio::test]
async fn a_run_that_nobody_can_complete_after_a_removal_frees_the_lock() {
    let mut team = team_without(&["dan"]).await;
    let policy =
        json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 0 }, "approvals": [{ "people": 2 }] });
    team.put(DocumentKind::Policy, "default", policy).await;
    team.lands(ANA, BOB).await;
    assert!(!team.approves(CLEO).await);
    team.removes("cleo").await;
    assert!(!team.approves(BOB).await);
    team.waits(5).await;
    assert_eq!(team.last_production_run().failure.unwrap().reason.code(), "no-approver");
}
