//! Single stories of a team.

use plangate_base::ids::RunId;
use plangate_control::actions::report::applied_before;
use plangate_control::table::rows::LockRow;
use plangate_records::failure::FailureReason;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use serde_json::{Value, json};

use super::gate::{Team, told};
use super::repository::{Method, Pull};
use crate::tests::world::{ANA, BOB, CLEO, DAN, RENOVATE, STRANGER, id, workspace};

/// Two reviewed pull requests: the first by `ana`, the second by `bob`.
async fn two(rules: Value) -> Team {
    let mut team = Team::new(rules).await;
    for author in [ANA, BOB] {
        let number = team.opens(author).await;
        team.reviews(number, DAN).await;
    }
    team
}

fn before_merge() -> Value {
    json!({ "apply": "before-merge" })
}

#[track_caller]
pub(super) fn has(text: &str, part: &str) {
    assert!(text.contains(part), "`{part}` is not in:\n{text}");
}

#[track_caller]
pub(super) fn shows(team: &Team, number: u64, part: &str) {
    has(&team.host.get().pull(number).shown, part);
}

#[tokio::test]
async fn an_older_merge_is_applied_with_the_newer_one_whose_approver_wrote_neither() {
    for method in [Method::Merge, Method::Squash, Method::Rebase] {
        let mut team = two(json!({})).await;
        team.merges(&[1], ANA, method).await;
        team.merges(&[2], BOB, method).await;
        team.says(2, BOB, "apply").await;
        let run = team.waiting().await.unwrap();
        has(
            &told(&run),
            "this plan differs from the one in #2 (target branch: main). It also changes terraform_data.r1",
        );
        assert!(!team.approves(ANA).await && team.approves(CLEO).await);
        assert_eq!(team.host.get().status(1), "Applied: included in the apply of #2");
        team.says(1, ANA, "apply").await;
        shows(&team, 1, "is already live");
        assert_eq!((team.world.applies().len(), team.estate.len()), (1, 2));
    }
}

#[tokio::test]
async fn an_older_merge_follows_the_run_of_a_newer_one() {
    let mut team = two(json!({})).await;
    team.merges(&[1], ANA, Method::Merge).await;
    team.merges(&[2], BOB, Method::Merge).await;
    team.says(2, BOB, "apply").await;
    team.says(1, ANA, "apply").await;
    shows(&team, 1, "follow `#2`");
    has(&team.host.get().status(1), "Waiting");
    assert!(team.approves(CLEO).await && !team.approves(CLEO).await);
    assert_eq!(team.host.get().status(1), "Applied: included in the apply of #2");
}

#[tokio::test]
async fn a_workspace_is_reserved_from_the_apply_to_the_merge() {
    let mut team = two(before_merge()).await;
    team.says(1, ANA, "apply").await;
    team.says(2, BOB, "apply").await;
    has(&told(&team.waiting().await.unwrap()), "the same plan as in #1");
    assert!(team.approves(CLEO).await);
    assert_eq!(team.world.applies()[1].failure.as_ref().unwrap().reason, FailureReason::WorkspaceReserved);
    team.says(2, BOB, "unlock").await;
    team.says(2, BOB, "apply").await;
    shows(&team, 2, "which is applied but not merged");
    assert_eq!(team.world.applies().len(), 2);

    team.merges(&[1], ANA, Method::Squash).await;
    shows(&team, 1, "✅ Applied");
    team.pushes(2, BOB).await;
    team.reviews(2, DAN).await;
    team.says(2, BOB, "apply").await;
    assert!(!told(&team.waiting().await.unwrap()).contains("rollback"));
    assert!(team.approves(ANA).await && team.estate.len() == 3);
}

#[tokio::test]
async fn closing_says_what_remains_and_the_apply_after_an_unlock_is_a_rollback() {
    let mut team = two(before_merge()).await;
    team.says(1, ANA, "apply").await;
    team.approves(CLEO).await;
    team.host.get().pull(1).facts.is_open = false;
    team.webhook(1).await;
    shows(&team, 1, "The applied change is still live");
    team.says(1, BOB, "unlock").await;
    let events = team.world.store.table.all_events();
    assert!(events.iter().any(|event| event.bytes.contains("reservation-ended") && event.bytes.contains("bob")));
    team.says(2, BOB, "apply").await;
    let text = told(&team.waiting().await.unwrap());
    has(&text, "This is a rollback, which can undo #1");
    has(&text, "also destroys terraform_data.r1");
    team.approves(CLEO).await;
    has(&team.host.get().status(1), "replaced by #2");
}

#[tokio::test]
async fn who_has_pushed_neither_reviews_nor_approves() {
    let mut team = two(before_merge()).await;
    team.pushes(1, CLEO).await;
    team.reviews(1, CLEO).await;
    shows(&team, 1, "Needs a review");
    team.reviews(1, DAN).await;
    assert!(!team.host.get().pull(1).shown.contains("Needs a review"));
    team.says(1, ANA, "apply").await;
    assert!(!team.approves(CLEO).await && team.approves(DAN).await);
}

#[tokio::test]
async fn the_forge_is_asked_again_after_the_approval_even_without_a_webhook() {
    let changes: [fn(&mut Pull); 5] = [
        |pull| pull.facts.is_draft = true,
        |pull| pull.changes_requested = true,
        |pull| pull.review_required = true,
        |pull| pull.approval = None,
        |pull| pull.facts.target_branch = "wip".to_owned(),
    ];
    for (change, why) in changes.into_iter().zip([
        "a draft",
        "has requested changes",
        "code owner",
        "Needs a review",
        "the target branch is now `wip`",
    ]) {
        let mut team = two(before_merge()).await;
        team.says(1, ANA, "apply").await;
        change(team.host.get().pull(1));
        assert!(team.approves(CLEO).await);
        shows(&team, 1, why);
        team.says(1, ANA, "apply").await;
        assert_eq!(Vec::from_iter(team.world.applies().iter().map(|run| run.status)), [Status::Canceled], "{why}");
    }
}

#[tokio::test]
async fn closing_a_pull_request_cancels_the_apply_that_awaits_approval_and_frees_the_lock() {
    let mut team = two(before_merge()).await;
    team.says(1, ANA, "apply").await;
    let run = team.waiting().await.unwrap().id;
    let held = LockRow::load(&team.world.store, &workspace(1)).await.unwrap();
    assert_eq!(held.lock.lock, LockState::Held { run: run.clone() });
    team.host.get().pull(1).facts.is_open = false;
    team.webhook(1).await;
    let freed = LockRow::load(&team.world.store, &workspace(1)).await.unwrap();
    assert_eq!((team.run(&run).await.status, freed.lock.lock), (Status::Canceled, LockState::Free));
}

#[tokio::test]
async fn a_missing_review_of_a_code_owner_is_shown_before_the_merge() {
    let mut team = Team::new(json!({})).await;
    team.opens(ANA).await;
    team.host.get().pull(1).review_required = true;
    team.reviews(1, BOB).await;
    shows(&team, 1, "Before the merge");
    shows(&team, 1, "code owner");
}

#[tokio::test]
async fn an_approved_run_waits_while_the_forge_is_down() {
    let mut team = two(before_merge()).await;
    team.says(1, ANA, "apply").await;
    team.host.get().is_down = true;
    assert!(team.approves(CLEO).await && team.estate.is_empty());
    team.host.get().is_down = false;
    team.waits(5).await;
    assert_eq!(team.estate.len(), 1);
}

#[tokio::test]
async fn another_target_is_refused_also_where_an_earlier_release_has_applied() {
    let mut team = two(before_merge()).await;
    team.says(1, ANA, "apply").await;
    team.approves(CLEO).await;
    team.edit_history("inherited", json!(true)).await;
    team.host.get().pull(1).facts.target_branch = "develop".to_owned();
    team.pushes(1, ANA).await;
    team.reviews(1, DAN).await;
    team.says(1, ANA, "apply").await;
    assert!(team.waiting().await.is_none());

    let rules = json!({ "repository": "github.com/Acme/shop", "apply": "before-merge", "branch": "develop" });
    team.configures(1, json!({ "pull_requests": rules })).await;
    team.says(1, ANA, "apply").await;
    has(&told(&team.waiting().await.unwrap()), "into develop");
}

#[tokio::test]
async fn a_team_of_two_is_warned_before_the_merge_and_gets_no_run_that_nobody_can_approve() {
    let mut team = Team::new(json!({})).await;
    team.may_approve("cleo", false).await;
    team.may_approve("dan", false).await;
    team.opens(ANA).await;
    shows(&team, 1, "someone other than bob merges");
    has(&team.host.get().status(1), "Needs a review");
    team.reviews(1, BOB).await;
    team.merges(&[1], BOB, Method::Merge).await;
    team.says(1, ANA, "apply").await;
    shows(&team, 1, "Nobody would be allowed to approve an apply");
    assert!(team.world.applies().is_empty());
}

#[tokio::test]
async fn quick_merges_and_a_batch_end_in_one_run() {
    let mut team = two(json!({ "propose_on_merge": true })).await;
    team.merges(&[1], ANA, Method::Squash).await;
    team.merges(&[2], BOB, Method::Squash).await;
    assert!(!team.approves(BOB).await && team.approves(ANA).await && team.estate.len() == 2);

    let mut team = two(json!({ "propose_on_merge": true })).await;
    team.merges(&[1, 2], BOB, Method::Rebase).await;
    assert!(!team.approves(ANA).await && team.approves(CLEO).await);
    assert_eq!(
        (team.world.applies().len(), team.host.get().status(1).as_str()),
        (1, "Applied: included in the apply of #2")
    );
}

#[tokio::test]
async fn a_pull_request_without_changes_can_become_the_current_configuration() {
    let mut team = two(json!({})).await;
    team.estate = team.host.get().pull(1).own.clone();
    team.merges(&[1], ANA, Method::Merge).await;
    team.says(1, ANA, "accept").await;
    has(&told(&team.waiting().await.unwrap()), "will use this configuration");
    assert!(!team.approves(ANA).await && team.approves(BOB).await && team.applies.len() == 1);
}

#[tokio::test]
async fn a_reservation_holds_also_where_an_earlier_release_has_applied_unless_it_is_turned_off() {
    for reserve in [None, Some(false)] {
        let mut team = two(json!({ "apply": "before-merge", "reserve": reserve })).await;
        team.says(1, ANA, "apply").await;
        team.approves(CLEO).await;
        team.edit_history("inherited", json!(true)).await;
        team.webhook(2).await;
        shows(&team, 2, if reserve.is_none() { "The workspace is reserved for" } else { "An apply can undo" });
        team.says(2, BOB, "apply").await;
        assert_eq!(team.waiting().await.map(|run| run.is_rollback()), reserve.is_some().then_some(true));
    }
}

#[tokio::test]
async fn the_pull_request_of_an_update_bot_with_a_principal_needs_its_merger_and_one_approver() {
    for (author, is_enough) in [(RENOVATE, true), (STRANGER, false)] {
        let mut team = Team::new(json!({ "propose_on_merge": true })).await;
        team.adds_account("renovate", RENOVATE, true).await;
        team.opens(author).await;
        team.reviews(1, ANA).await;
        team.merges(&[1], ANA, Method::Squash).await;
        assert!(team.waiting().await.is_some() && !team.approves(ANA).await);
        assert_eq!(team.approves(BOB).await, is_enough);
    }
}

#[tokio::test]
async fn a_person_who_has_made_the_bundle_instead_of_the_pipeline_does_not_approve() {
    let mut team = Team::new(before_merge()).await;
    team.planner = "cleo";
    team.opens(ANA).await;
    team.reviews(1, DAN).await;
    team.says(1, ANA, "apply").await;
    assert!(!team.approves(CLEO).await && team.approves(BOB).await);
}

#[tokio::test]
async fn a_pull_request_that_is_merged_while_its_apply_waits_reserves_nothing() {
    let mut team = two(before_merge()).await;
    team.says(1, ANA, "apply").await;
    team.merges(&[1], ANA, Method::Squash).await;
    team.approves_without_task(CLEO).await;
    team.merges(&[2], BOB, Method::Squash).await;
    team.says(2, BOB, "apply").await;
    team.lets_apply_begin().await;
    assert!(!team.waiting().await.unwrap().is_rollback());
    assert!(team.approves(CLEO).await && team.estate.len() == 2);
}

#[tokio::test]
async fn a_workspace_can_name_another_branch_than_the_default_one() {
    let mut team = two(json!({ "apply": "before-merge", "branch": "release" })).await;
    team.host.get().pull(2).facts.target_branch = "release".to_owned();
    team.pushes(2, BOB).await;
    team.reviews(2, DAN).await;
    team.says(1, ANA, "apply").await;
    team.says(2, BOB, "apply").await;
    assert_eq!(Vec::from_iter(team.world.applies().iter().map(|run| run.short_name())), ["#2"]);
}

#[tokio::test]
async fn a_revert_that_was_planned_before_the_apply_of_its_change_is_applied_after_it() {
    for propose_on_merge in [false, true] {
        let mut team = two(json!({ "propose_on_merge": propose_on_merge })).await;
        team.merges(&[1], ANA, Method::Merge).await;
        team.says(1, ANA, "apply").await;
        team.holds_applies = true;
        assert!(team.approves(CLEO).await);
        team.host.get().reverts = true;
        team.merges(&[2], BOB, Method::Merge).await;
        team.holds_applies = false;
        team.settle().await;
        assert_eq!(team.estate.len(), 1);
        if !propose_on_merge {
            has(&team.host.get().status(2), "Not applied");
            team.says(2, BOB, "apply").await;
        }
        assert!(team.approves(CLEO).await && team.estate.is_empty());
    }
}

#[tokio::test]
async fn the_job_of_a_merge_plans_what_only_an_earlier_commit_has_applied() {
    let mut team = two(before_merge()).await;
    team.says(1, ANA, "apply").await;
    team.approves(CLEO).await;
    team.host.get().reverts = true;
    team.pushes(1, ANA).await;
    for (number, expected) in [(2, vec![]), (1, vec![workspace(1)])] {
        team.host.get().merge(number, ANA, Method::Squash);
        team.webhook(number).await;
        let push = json!({ "repository": id().repository, "branch": "main", "earlier": [] });
        let unaffected = json!({ "workspace": workspace(1), "folder": "", "result": { "kind": "unaffected" } });
        let report = json!({ "push": push, "commit": team.host.get().tip(), "workspaces": [unaffected] });
        assert_eq!(
            applied_before(&team.world.store, &serde_json::from_value(report).unwrap()).await.unwrap(),
            expected
        );
    }
}

#[tokio::test]
async fn the_last_merge_brings_its_branch_back_after_an_abandoned_pull_request() {
    let mut team = two(before_merge()).await;
    team.merges(&[1], ANA, Method::Merge).await;
    team.pushes(2, BOB).await;
    team.reviews(2, DAN).await;
    team.says(2, BOB, "apply").await;
    assert!(team.approves(CLEO).await);
    team.says(2, BOB, "unlock").await;
    team.says(1, ANA, "plan").await;
    team.says(1, ANA, "apply").await;
    assert!(team.waiting().await.unwrap().is_rollback() && team.approves(CLEO).await && team.estate.len() == 1);
}

#[tokio::test]
async fn a_rejection_is_shown_with_the_next_merge_and_ends_with_an_apply_of_its_bundle() {
    let mut team = two(json!({ "propose_on_merge": true })).await;
    team.merges(&[1], ANA, Method::Merge).await;
    assert!(team.decides(CLEO, Choice::Reject).await);
    team.merges(&[2], BOB, Method::Merge).await;
    let run = team.waiting().await.unwrap();
    has(&told(&run), "rejected by cleo");
    team.decides(CLEO, Choice::Reject).await;

    let mut again = team.world.proposal(99, workspace(1), b"");
    (again.bundle, again.purpose) = (run.bundle.digest, run.purpose.map(|purpose| *purpose));
    team.world.propose("bob", &again, &RunId::new(team.world.now(), [9; 10]), team.world.now()).await;
    team.webhook(2).await;
    assert!(team.approves(DAN).await);
    has(&team.host.get().status(2), "Applied: included in the apply of");
}
