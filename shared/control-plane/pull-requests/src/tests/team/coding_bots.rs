//! A bot that writes what a person asks for needs two approvers, because either may have asked.

use plangate_auto_approval::is_auto_approved;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::auto_approval;
use super::gate::Team;
use super::on_merge::on_merge_team;
use super::repository::Method;
use crate::tests::world::{ANA, BOB, CLEO, RENOVATE};

const CODING_BOT: u64 = RENOVATE + 1;

/// Ana and Bob are the only approvers.
async fn team_with_bot(name: &str, writes_on_request: Option<bool>) -> Team {
    let mut team = on_merge_team(true, false).await;
    let rules = json!({ "repository": "github.com/Acme/shop", "apply": "on-merge", "decide": true,
        "reviewer_may_merge": true, "reviewer_may_merge_bots": true });
    team.configures(1, json!({ "pull_requests": rules })).await;
    team.configures(1, auto_approval(true)).await;
    for person in ["cleo", "dan"] {
        team.may_approve(person, false).await;
    }
    let mut spec = json!({ "person": name, "bot": true, "forge": [{ "host": "github.com", "user": CODING_BOT }] });
    if let Some(answer) = writes_on_request {
        spec["writes_on_request"] = json!(answer);
    }
    team.world.put(DocumentKind::Principal, name, spec).await;
    team
}

#[tokio::test]
async fn one_person_cannot_apply_what_a_bot_writes_on_request() {
    for (name, answer, needs_two) in
        [("coder", Some(true), true), ("coder", None, true), ("coder", Some(false), false), ("renovate", None, false)]
    {
        let mut team = team_with_bot(name, answer).await;
        let number = team.opens(CODING_BOT).await;
        team.reviews(number, ANA).await;
        assert_eq!(team.host.get().passes(number), !needs_two, "{name} {answer:?}");
        team.squashes(number).await;
        assert_eq!(team.has_applied_main(), !needs_two, "{name} {answer:?}");

        assert!(!team.approves(ANA).await);
        assert_eq!(team.approves(BOB).await, needs_two, "{name} {answer:?}");
        assert!(team.has_applied_main() && !is_auto_approved(&team.plan_of(number)));
    }
}

#[tokio::test]
async fn either_of_its_two_approvers_may_merge_also_after_updating_the_branch() {
    for merger in [ANA, BOB] {
        let mut team = team_with_bot("coder", Some(true)).await;
        let number = team.opens(CODING_BOT).await;
        team.pushes_readme(CLEO).await;
        team.host.get().update_branch(number, ANA);
        team.reruns_job(number).await;
        team.reviews(number, ANA).await;
        team.decides_before_merge(number, BOB, Choice::Approve).await;
        assert!(team.host.get().passes(number));
        team.merges(&[number], merger, Method::Squash).await;
        assert_eq!(team.plan_of(number).status, Status::Applied);
    }
}

#[tokio::test]
async fn its_push_to_another_pull_request_counts_once_an_administrator_has_said_so() {
    for (answer, is_applied) in [(Some(true), false), (None, true)] {
        let mut team = team_with_bot("coder", answer).await;
        let number = team.opens(ANA).await;
        team.pushes(number, CODING_BOT).await;
        team.reviews(number, BOB).await;
        team.squashes(number).await;
        assert_eq!(team.has_applied_main(), is_applied, "{answer:?}");
    }
}
