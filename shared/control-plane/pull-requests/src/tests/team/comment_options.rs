//! `--replace`, `--destroy` and `--refresh-only` in comments. Only a comment and an approval apply such a plan.

use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::reasons;
use super::cases::{has, shows};
use super::gate::Team;
use super::on_merge::on_merge_team;
use super::repository::Method;
use crate::tests::world::{ANA, BOB, CLEO, DAN};

/// Each option, with its finding.
const OPTIONS: [(&str, &str); 3] = [
    ("--replace terraform_data.r1", "replacement-requested"),
    ("--destroy", "destroy-requested"),
    ("--refresh-only", "refresh-only"),
];

async fn lets_ana_destroy(team: &mut Team) {
    let grant = json!({ "person": "ana", "workspaces": ["*"], "actions": ["read", "propose", "destroy"] });
    team.put(DocumentKind::Grant, "ana", grant).await;
}

#[tokio::test]
async fn the_pull_request_that_was_applied_last_takes_each_option_and_a_person_decides() {
    for (option, finding) in OPTIONS {
        let mut team = on_merge_team(true, false).await;
        lets_ana_destroy(&mut team).await;
        // The machines of these tests ignore options, and need something else to plan.
        team.breaks_glass(CLEO);
        team.says(1, ANA, &format!("plan test {option}")).await;
        assert!(team.waiting().await.is_none(), "{option}");
        assert!(team.problems(BOB).await.iter().all(|problem| problem.state != "unapplied"), "{option}");

        team.says(1, ANA, &format!("apply test {option}")).await;
        let run = team.waiting().await.unwrap();
        assert!(!run.options.is_default() && reasons(&run).contains(&finding), "{option}: {:?}", reasons(&run));
        shows(&team, 1, &format!("/plangate approve test {}", run.projection.as_ref().unwrap().object.digest));
        assert!(team.approves(DAN).await);
        assert_eq!(team.run(&run.id).await.status, Status::Applied);
        assert!(team.problems(BOB).await.iter().all(|problem| problem.state != "unapplied"), "{option}");
    }
}

#[tokio::test]
async fn neither_a_merge_nor_a_review_applies_a_plan_with_options() {
    for (option, _) in OPTIONS {
        let mut team = on_merge_team(true, false).await;
        lets_ana_destroy(&mut team).await;
        let number = team.opens(ANA).await;
        team.says(number, ANA, &format!("plan test {option}")).await;
        team.reviews(number, DAN).await;
        assert!(!team.host.get().passes(number), "{option}");
        team.says(number, ANA, &format!("apply test {option}")).await;
        shows(&team, number, "a merge applies no options");

        team.merges(&[number], ANA, Method::Squash).await;
        while team.approves(BOB).await {}
        assert!(team.world.applies().iter().all(|run| run.options.is_default()), "{option}");
        assert!(team.has_applied_main(), "{option}");
    }
}

#[tokio::test]
async fn a_refresh_does_not_count_as_the_apply_of_its_pull_request() {
    let mut team = Team::new(json!({})).await;
    team.lands(BOB, ANA).await;
    team.lands(ANA, BOB).await;
    team.says(2, ANA, "apply --refresh-only").await;
    assert!(team.approves(CLEO).await);
    team.webhook(1).await;
    has(&team.host.get().status(1), "Waiting");
    has(&team.host.get().status(2), "Not applied");

    team.says(2, ANA, "apply").await;
    assert_eq!(Vec::from_iter(team.world.applies().iter().map(|run| run.options.is_default())), [false, true]);
}

#[tokio::test]
async fn a_plain_apply_follows_no_plan_with_options() {
    let mut team = Team::new(json!({})).await;
    team.lands(ANA, BOB).await;
    team.says(1, ANA, "plan --replace terraform_data.r1").await;
    team.says(1, ANA, "apply").await;
    assert!(team.world.applies().is_empty());
}

#[tokio::test]
async fn destroying_needs_the_permission_and_the_name() {
    let mut team = Team::new(json!({})).await;
    lets_ana_destroy(&mut team).await;
    team.lands(ANA, BOB).await;
    team.says(1, CLEO, "apply test --destroy").await;
    team.says(1, ANA, "apply --destroy").await;
    assert!(team.world.applies().is_empty());

    team.says(1, ANA, "apply test --destroy").await;
    assert!(team.waiting().await.unwrap().options.destroy);
}
