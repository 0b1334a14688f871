//! Which checks `checks-passed` counts after the merge.

use plangate_git_hosts::{Check, CheckState, Checks};
use serde_json::json;

use super::auto_approval::{reasons, releasing_team};
use super::cases::{has, shows};
use super::gate::Team;
use super::repository::Method;
use crate::tests::world::{ANA, BOB, spec};

fn tests() -> Vec<String> {
    vec!["tests".to_owned()]
}

impl Team {
    async fn merged_commit_has(&mut self, name: &str, state: CheckState) {
        self.host.get().merge_checks = vec![Check { name: name.to_owned(), state }];
        let commit = self.host.get().tip();
        self.check_ends_on(&commit).await;
    }

    async fn names_checks(&mut self, names: &[&str]) {
        let spec = spec(1, &json!({ "propose_on_merge": true, "merge_checks": names }));
        self.configures(1, json!({ "pull_requests": spec["pull_requests"] })).await;
    }
}

#[tokio::test]
async fn a_check_that_failed_on_the_pull_request_stops_its_merge_in_every_workspace() {
    for counts_all in [false, true] {
        let mut team = releasing_team(false).await;
        if counts_all {
            team.names_checks(&["*"]).await;
        }
        let number = team.reviewed_pull_request(ANA).await;
        team.checks(number, Checks::Failed(tests())).await;
        team.merges(&[number], ANA, Method::Squash).await;
        has(&team.listed_stops().await, "without a required review or check");
        assert!(!team.offers_apply(number) && team.world.applies().len() == 1);

        team.lands(BOB, ANA).await;
        assert!(reasons(&team.waiting().await.unwrap()).contains(&"commit-unreviewed"));
    }
}

#[tokio::test]
async fn a_running_check_is_no_stop_and_its_end_proposes_the_apply() {
    let mut team = releasing_team(false).await;
    let number = team.reviewed_pull_request(ANA).await;
    team.checks(number, Checks::Pending(tests())).await;
    team.merges(&[number], ANA, Method::Squash).await;
    assert_eq!((team.listed_stops().await.as_str(), team.world.applies().len()), ("", 1));
    team.checks(number, Checks::Passed).await;
    assert!(team.has_applied_main());
}

#[tokio::test]
async fn a_later_merge_waits_for_the_checks_of_an_earlier_one() {
    for result in [Checks::Passed, Checks::Failed(tests())] {
        let mut team = releasing_team(false).await;
        let earlier = team.reviewed_pull_request(ANA).await;
        team.checks(earlier, Checks::Pending(tests())).await;
        team.merges(&[earlier], ANA, Method::Squash).await;
        let later = team.lands(BOB, ANA).await;
        shows(&team, later, "wait for the CI jobs");
        team.checks(earlier, result.clone()).await;
        assert_eq!(team.estate.len(), if result == Checks::Passed { 3 } else { 1 });
        assert!(team.waiting().await.is_none());
    }
}

#[tokio::test]
async fn other_jobs_on_the_merged_commit_neither_block_nor_cost_a_plan() {
    for state in [CheckState::Failed, CheckState::Pending] {
        let mut team = releasing_team(false).await;
        team.merged_commit_has("Dependabot", state).await;
        let before = team.world.runs().len();
        team.release_is_auto_approved().await;
        assert_eq!(team.world.runs().len(), before + 2, "the plan of the pull request, and the apply");
    }
}

#[tokio::test]
async fn a_named_check_has_to_appear_and_pass() {
    let mut team = releasing_team(false).await;
    team.names_checks(&["scan"]).await;
    let number = team.lands(ANA, BOB).await;
    shows(&team, number, "pending checks: `scan`");
    assert_eq!(team.listed_stops().await, "");
    team.merged_commit_has("scan", CheckState::Failed).await;
    has(&team.listed_stops().await, "without a required review or check");
    assert!(!team.has_applied_main());
    team.merged_commit_has("scan", CheckState::Passed).await;
    assert!(team.has_applied_main());
}

#[tokio::test]
async fn a_star_counts_every_check_and_the_comment_names_the_setting() {
    let mut team = releasing_team(false).await;
    team.names_checks(&["*"]).await;
    team.lands(ANA, BOB).await;
    assert!(team.has_applied_main(), "no check is named `*`");

    team.merged_commit_has("Dependabot", CheckState::Failed).await;
    let number = team.lands(ANA, BOB).await;
    shows(&team, number, "`pull_requests.merge_checks`");
    assert!(!team.has_applied_main() && !team.offers_apply(number));
    team.names_checks(&[]).await;
    team.webhook(number).await;
    assert!(team.has_applied_main());
}
