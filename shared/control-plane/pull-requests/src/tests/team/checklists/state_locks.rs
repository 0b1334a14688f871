//! A stale state lock is removed from the pull request, and costs no approval of the change.

use plangate_api::{ChangeState, DecisionPlace, StepCode};
use plangate_base::purpose::PullRequestId;
use plangate_control::documents::known_workspace;
use plangate_control::pull_requests::records;
use plangate_control::table::rows::LockRow;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_records::failure::FailureCause;
use plangate_records::pull_request::CommandAnswer;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use crate::tests::team::gate::Team;
use crate::tests::team::repository::Method;
use crate::tests::team::shop::{settings, shop_team};
use crate::tests::world::{ANA, BILLING, BOB, DAN, id, workspace};

impl Team {
    async fn first_step(&self, number: u64) -> Option<StepCode> {
        self.open_steps(number).await.first().copied()
    }

    async fn answer_to(&mut self, number: u64, by: u64, command: &str) -> CommandAnswer {
        self.says(number, by, command).await;
        records::find(&self.world.store, &PullRequestId { number, ..id() }).await.unwrap().answers.pop().unwrap()
    }

    /// Writes the comment that "Next" names, and returns the run that it proposes.
    async fn unlocks(&mut self, number: u64) -> Run {
        let step = self.checklist(number).await.first_open().cloned().unwrap();
        assert_eq!(step.code, StepCode::RemoveStateLock);
        let answer = self.answer_to(number, ANA, step.comment.unwrap().strip_prefix("/plangate ").unwrap()).await;
        assert!(answer.done, "{answer:?}");
        let removal = self.world.runs().into_iter().rfind(Run::unlocks).unwrap();
        // The card and the audit report read it there.
        let asked_in = removal.purpose.as_ref().and_then(|purpose| purpose.pull_request.as_ref());
        assert_eq!((asked_in.unwrap().number(), removal.pull_request_id()), (number.to_string().as_str(), None));
        removal
    }
}

/// A reviewed merge whose apply waits for a lock that a laptop has left after the plan.
async fn waiting_merge(trusts_reviews: bool) -> (Team, u64, Run) {
    let mut team = shop_team(trusts_reviews).await;
    let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
    team.leaves_lock(BILLING);
    team.reviews(number, BOB).await;
    team.merges(&[number], ANA, Method::Squash).await;
    team.decides_in(BILLING, DAN, Choice::Approve).await;
    let run = team.run_for_merge(number, &workspace(BILLING));
    assert!(run.state_lock_wait().is_some(), "{run:?}");
    (team, number, run)
}

#[tokio::test]
async fn the_lock_that_a_preview_has_seen_is_removed_before_the_merge() {
    let mut team = shop_team(true).await;
    team.leaves_lock(BILLING);
    let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
    team.assert_same_everywhere(number, "the preview").await;
    assert!(team.host.get().pull(number).shown.contains("ana@laptop"));

    let removal = team.unlocks(number).await;
    assert_eq!(team.first_step(number).await, Some(StepCode::Approve));
    team.decides_on(DAN, removal, Choice::Approve).await;
    assert_eq!(team.open_steps(number).await, [StepCode::Review, StepCode::Merge]);

    team.reviews(number, BOB).await;
    team.merges(&[number], ANA, Method::Squash).await;
    team.assert_equal_to_main();
    assert_eq!(team.witness.breach, None);
}

#[tokio::test]
async fn a_lock_that_was_released_costs_neither_an_approval_nor_the_review() {
    for is_reviewed in [false, true] {
        let mut team = shop_team(true).await;
        team.leaves_lock(BILLING);
        let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
        if is_reviewed {
            team.reviews(number, BOB).await;
        }
        team.estate_mut(BILLING).lock = None;

        team.says(number, ANA, "plan").await;
        if is_reviewed {
            assert_eq!(team.unlocks(number).await.status, Status::Failed);
        }
        assert_eq!(team.first_step(number).await, Some(if is_reviewed { StepCode::Merge } else { StepCode::Review }));
        assert!(!team.answer_to(number, ANA, "unlock").await.done);
    }
}

#[tokio::test]
async fn the_approved_plan_waits_for_the_removal_however_long_that_takes_and_is_then_applied() {
    let (mut team, number, waiting) = waiting_merge(true).await;
    team.assert_same_everywhere(number, "the wait").await;
    let removal = team.unlocks(number).await;
    assert!(!team.answer_to(number, ANA, "unlock").await.done, "one removal is enough");

    team.waits(30).await;
    assert!(team.estate_in(BILLING).lock.is_some());
    let step = team.checklist(number).await.first_open().cloned().unwrap();
    assert!(step.code == StepCode::Approve && step.to_item().contains("ana@laptop"), "{step:?}");
    assert!(!team.decides_on(ANA, removal.clone(), Choice::Approve).await, "she has proposed it");
    assert!(team.decides_on(DAN, removal, Choice::Approve).await);
    team.waits(1).await;

    let applied = team.run(&waiting.id).await;
    assert_eq!((applied.status, applied.decision, applied.plan), (Status::Applied, waiting.decision, waiting.plan));
    team.assert_equal_to_main();
    assert_eq!((team.checklist(number).await.state, team.witness.breach), (ChangeState::Applied, None));
}

#[tokio::test]
async fn a_comment_approves_the_removal_only_with_decide() {
    for decide in [true, false] {
        let (mut team, number, _) = waiting_merge(decide).await;
        let removal = team.unlocks(number).await;
        let command = format!("approve billing {}", removal.projection.unwrap().object.digest);
        assert_eq!(team.host.get().pull(number).shown.contains(&command), decide);

        assert_eq!(team.answer_to(number, DAN, &command).await.done, decide);
        team.waits(1).await;
        assert_eq!(team.value(BILLING, "budget"), if decide { "200" } else { "100" });
    }
}

#[tokio::test]
async fn a_rejected_removal_leaves_the_lock_and_the_plan_goes_on_after_its_release() {
    let (mut team, number, waiting) = waiting_merge(true).await;
    let digest = team.unlocks(number).await.projection.unwrap().object.digest;
    assert!(team.answer_to(number, DAN, &format!("reject billing {digest} ana is still applying")).await.done);
    team.waits(1).await;
    assert!(team.estate_in(BILLING).lock.is_some());
    assert_eq!(team.first_step(number).await, Some(StepCode::RemoveStateLock));

    team.estate_mut(BILLING).lock = None;
    team.waits(1).await;
    assert_eq!(team.run(&waiting.id).await.status, Status::Applied);
}

#[tokio::test]
async fn a_lock_that_has_taken_the_place_of_the_shown_one_stays() {
    let (mut team, number, _) = waiting_merge(true).await;
    let removal = team.unlocks(number).await;
    let newer = team.leaves_lock(BILLING);
    team.decides_on(DAN, removal, Choice::Approve).await;
    team.waits(1).await;

    assert_eq!(team.estate_in(BILLING).lock.as_ref().unwrap().id, newer);
    let step = team.checklist(number).await.first_open().cloned().unwrap();
    assert!(step.comment.unwrap().ends_with(&newer));
}

#[tokio::test]
async fn a_cancel_during_the_removal_stops_the_change_and_frees_the_workspace_afterwards() {
    let (mut team, number, waiting) = waiting_merge(true).await;
    let removal = team.unlocks(number).await;
    assert!(team.answer_to(number, ANA, "cancel").await.done);
    assert!(team.decides_on(DAN, removal, Choice::Approve).await);
    team.waits(1).await;

    assert_eq!((team.run(&waiting.id).await.status, team.value(BILLING, "budget")), (Status::Canceled, "100"));
    let lock = LockRow::load(&team.world.store, &workspace(BILLING)).await.unwrap().lock;
    assert_eq!((lock.lock, lock.lent_to, &team.estate_in(BILLING).lock), (LockState::Free, None, &None));
}

#[tokio::test]
async fn after_the_wait_has_run_out_the_lock_comes_before_the_retry() {
    let (mut team, number, waiting) = waiting_merge(true).await;
    for _ in 0..4 {
        team.waits(5).await;
    }
    assert_eq!(team.run(&waiting.id).await.failure.unwrap().cause, Some(FailureCause::StateLocked));
    assert_eq!(team.open_steps(number).await, [StepCode::RemoveStateLock, StepCode::FixApply]);
    team.assert_same_everywhere(number, "the failure").await;

    let removal = team.unlocks(number).await;
    team.decides_on(DAN, removal, Choice::Approve).await;
    assert_eq!(team.open_steps(number).await, [StepCode::FixApply]);
    team.says(number, ANA, "apply billing").await;
    assert_eq!(team.value(BILLING, "budget"), "100", "the approval of the failed run does not count");
    team.decides_in(BILLING, DAN, Choice::Approve).await;
    team.assert_equal_to_main();
}

#[tokio::test]
async fn the_id_keeps_a_reservation_and_the_bare_command_ends_it() {
    let mut team = shop_team(false).await;
    let mut spec = settings(BILLING, false);
    spec["pull_requests"] = json!({ "repository": id().repository, "apply": "before-merge", "require": [] });
    team.put(DocumentKind::Workspace, workspace(BILLING).as_str(), spec).await;
    let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
    team.says(number, ANA, "apply").await;
    assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
    team.leaves_lock(BILLING);
    team.pushes_change(number, ANA, &[(BILLING, "budget", "300")]).await;
    let is_reserved = async |team: &Team| {
        let spec = known_workspace(&team.world.store, &workspace(BILLING)).await.unwrap();
        ApplyHistory::load(&team.world.store, &workspace(BILLING)).await.unwrap().reserved_for(&spec).is_some()
    };

    assert!(!team.answer_to(number, ANA, "unlock billing 77aa").await.done);
    team.unlocks(number).await;
    assert!(is_reserved(&team).await);
    assert!(team.answer_to(number, ANA, "unlock billing").await.done);
    assert!(!is_reserved(&team).await);
}

#[tokio::test]
async fn the_comment_has_the_digest_of_a_removal_also_where_slack_is_the_better_place() {
    let mut team = shop_team(true).await;
    (team.world.decisions.slack, team.world.decisions.slack_review_links) = (true, true);
    team.configures(BILLING, json!({ "slack": { "channel": "C123" } })).await;
    for person in ["bob", "cleo"] {
        team.may_approve(person, false).await;
    }
    let (slack, forge) = (json!([{ "team": "T123", "user": "U123" }]), json!([{ "host": "github.com", "user": DAN }]));
    team.put(DocumentKind::Principal, "dan", json!({ "person": "dan", "slack": slack, "forge": forge })).await;
    team.leaves_lock(BILLING);
    let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;

    let removal = team.unlocks(number).await;
    assert_eq!(team.checklist(number).await.first_open().unwrap().places, [DecisionPlace::Slack]);
    let command = format!("approve billing {}", removal.projection.unwrap().object.digest);
    assert!(team.host.get().pull(number).shown.contains(&command));
    assert!(team.answer_to(number, DAN, &command).await.done);
    assert_eq!(team.estate_in(BILLING).lock, None);
}
