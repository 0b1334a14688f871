//! Comments and answers name only what the installation and their readers have.

use plangate_api::DecisionSettings;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::gate::Team;
use crate::tests::world::{ANA, BOB};

/// Only Bob can approve. He has Slack, and perhaps an IAM role.
async fn waiting_for_bob(decisions: DecisionSettings<'static>, has_role: bool) -> (Team, u64) {
    let mut team = Team::new(json!({ "propose_on_merge": true })).await;
    team.world.decisions = decisions;
    team.configures(1, json!({ "slack": { "channel": "C123" } })).await;
    for person in ["cleo", "dan"] {
        team.may_approve(person, false).await;
    }
    let iam = Vec::from_iter(has_role.then(|| json!({ "account": "111122223333", "role": "bob" })));
    let (slack, forge) = (json!([{ "team": "T123", "user": "U123" }]), json!([{ "host": "github.com", "user": BOB }]));
    team.put(DocumentKind::Principal, "bob", json!({ "person": "bob", "iam": iam, "slack": slack, "forge": forge }))
        .await;
    let number = team.lands(ANA, BOB).await;
    (team, number)
}

#[tokio::test]
async fn the_comment_and_the_answer_to_an_approval_name_the_places_that_the_approver_has() {
    for (slack, has_role) in [(true, false), (false, true), (false, false)] {
        let decisions = DecisionSettings { slack, slack_review_links: slack, ..DecisionSettings::default() };
        let (mut team, number) = waiting_for_bob(decisions, has_role).await;
        team.says(number, BOB, "approve").await;

        let comment = team.host.get().pull(number).shown.clone();
        let (answer, rest): (Vec<_>, Vec<_>) = comment.lines().partition(|line| line.starts_with("- ❌"));
        for text in [answer.concat(), rest.concat()] {
            let named = ["in Slack", "`plangate approve run-", "an administrator"].map(|words| text.contains(words));
            assert_eq!(named, [slack, has_role, !slack && !has_role], "{text}");
        }
    }
}

#[tokio::test]
async fn a_link_to_the_console_says_so_if_not_everybody_can_sign_in() {
    for (issuer, has_role, is_open) in [("", false, false), ("", true, true), ("https://sso.example", false, true)] {
        let (team, number) =
            waiting_for_bob(DecisionSettings { issuer, ..DecisionSettings::default() }, has_role).await;
        let comment = team.host.get().pull(number).shown.clone();
        assert_eq!(comment.contains("https://console.example/runs/"), is_open, "{comment}");
        assert_eq!(comment.contains("(needs AWS credentials)"), !is_open, "{comment}");
    }
}
