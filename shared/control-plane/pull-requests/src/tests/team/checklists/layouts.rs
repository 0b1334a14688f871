//! Each state as people see it: the commit status, the comment, and the card in Slack.

use plangate_api::DecisionSettings;
use plangate_records::failure::FailureReason;
use plangate_records::run::Choice;
use serde_json::json;

use crate::tests::team::gate::{Mishap, STAGING, Team};
use crate::tests::team::on_merge::on_merge_team;
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};
use plangate_control::memory::fixture::edit_run;
use plangate_records::settings::DocumentKind;

const MAX_WORDS_WITHOUT_FINDINGS: usize = 45;
const MAX_WORDS: usize = 150;
const MAX_CARD_LINES: usize = 10;

/// As the installer sets it up. Bob and Cleo approve, and have no AWS credentials.
async fn team(has_staging: bool) -> Team {
    let mut team = on_merge_team(true, has_staging).await;
    team.has_service = false;
    team.world.decisions =
        DecisionSettings { slack: true, slack_review_links: true, slack_failure_links: true, ..team.world.decisions };
    for number in [1].into_iter().chain(has_staging.then_some(STAGING)) {
        team.configures(number, json!({ "slack": { "channel": "C123" } })).await;
    }
    team.may_approve("dan", false).await;
    for (person, account) in [("bob", BOB), ("cleo", CLEO)] {
        let slack = json!([{ "team": "T123", "user": format!("U12{account}") }]);
        let forge = json!([{ "host": "github.com", "user": account }]);
        team.put(DocumentKind::Principal, person, json!({ "person": person, "slack": slack, "forge": forge })).await;
    }
    team
}

/// The lines outside diffs and folds. The title of a fold is visible.
fn visible_lines(text: &str) -> Vec<&str> {
    let (mut folds, mut is_code) = (0, false);
    let is_visible = |line: &&str| {
        let was_hidden = folds > 0 || is_code;
        folds = folds + usize::from(line.starts_with("<details")) - usize::from(line.starts_with("</details"));
        is_code ^= line.starts_with("```");
        !was_hidden && !is_code && !line.is_empty()
    };
    text.rsplit("-->").next().unwrap().lines().filter(is_visible).collect()
}

impl Team {
    async fn assert_layout(&self, name: &str, number: u64, max_words: usize) {
        self.assert_same_everywhere(number, name).await;
        let card = self.card(number).await;
        let comment = self.host.get().pull(number).shown.clone();
        let words = visible_lines(&comment).into_iter().flat_map(str::split_whitespace);
        let words = words.filter(|word| word.contains(char::is_alphanumeric)).count();
        let lines = visible_lines(&card).len();
        assert!(words <= max_words && lines <= MAX_CARD_LINES, "{words} words, {lines} lines:\n{comment}\n{card}");

        let status = self.host.get().overall(number).clone();
        let text = format!("STATUS\n{:?}: {}\n\nCOMMENT\n{comment}\nCARD\n{card}", status.state, status.summary);
        insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
            insta::assert_snapshot!(name, text);
        });
    }
}

#[tokio::test]
async fn a_change_without_findings_from_its_review_to_its_apply() {
    let mut team = team(false).await;
    let number = team.opens(ANA).await;
    team.assert_layout("needs_a_review", number, MAX_WORDS_WITHOUT_FINDINGS).await;
    team.reviews(number, BOB).await;
    team.assert_layout("ready_to_merge", number, MAX_WORDS_WITHOUT_FINDINGS).await;
    team.squashes(number).await;
    team.assert_layout("applied", number, MAX_WORDS_WITHOUT_FINDINGS).await;
}

#[tokio::test]
async fn a_critical_finding_needs_a_review_and_an_approval_in_either_order() {
    for is_reviewed in [true, false] {
        let mut team = team(false).await;
        team.opens_ssh();
        let number = team.opens(ANA).await;
        match is_reviewed {
            true => team.reviews(number, BOB).await,
            false => team.decides_before_merge(number, BOB, Choice::Approve).await,
        }
        assert!(!team.host.get().passes(number));
        team.assert_layout(if is_reviewed { "needs_approval" } else { "approved_without_review" }, number, MAX_WORDS)
            .await;
    }
}

#[tokio::test]
async fn several_workspaces() {
    let mut team = team(true).await;
    let number = team.opens(ANA).await;
    team.assert_layout("several_workspaces", number, MAX_WORDS).await;
}

#[tokio::test]
async fn another_apply_outdates_the_plan() {
    let mut team = team(false).await;
    let number = team.opens(ANA).await;
    team.lands(ANA, BOB).await;
    team.assert_layout("out_of_date", number, MAX_WORDS_WITHOUT_FINDINGS).await;
}

#[tokio::test]
async fn a_rejection() {
    let mut team = team(false).await;
    let number = team.opens(ANA).await;
    team.decides_before_merge(number, BOB, Choice::Reject).await;
    team.assert_layout("rejected", number, MAX_WORDS).await;
}

#[tokio::test]
async fn a_failed_plan() {
    let mut team = team(false).await;
    let number = team.opens(ANA).await;
    let failure = json!({ "reason": FailureReason::PlanErrored, "detail": "`plan` failed; exit code 1: error in main.tf line 5 (Unsupported argument)" });
    edit_run(&team.world.store.table, &team.plan_of(number).id, |run| {
        (run.status, run.ended_at) = (plangate_records::run::lifecycle::Status::Failed, Some(run.updated_at));
        (run.plan, run.projection, run.guardrails) = (None, None, None);
        run.failure = serde_json::from_value(failure.clone()).unwrap();
    })
    .await;
    team.webhook(number).await;
    team.assert_layout("plan_failed", number, MAX_WORDS_WITHOUT_FINDINGS).await;
}

#[tokio::test]
async fn a_failed_apply_and_its_fix() {
    let mut team = team(false).await;
    team.mishaps.insert(workspace(1), Mishap::Fails);
    let failed = team.lands(ANA, BOB).await;
    edit_run(&team.world.store.table, &team.plan_of(failed).id, |run| {
        let failure = run.failure.as_mut().unwrap();
        failure.detail =
            "`apply` failed; exit code 1: error in db.tf line 6, resource \"aws_db_instance\" \"orders\"".to_owned();
        failure.progress = serde_json::from_value(json!({ "done": 1, "total": 3, "not_begun": 1 })).unwrap();
    })
    .await;
    team.webhook(failed).await;
    team.assert_layout("apply_failed", failed, MAX_WORDS).await;

    let fix = team.opens(ANA).await;
    team.reviews(fix, DAN).await;
    team.assert_layout("fix_of_a_failed_apply", fix, MAX_WORDS).await;
}
