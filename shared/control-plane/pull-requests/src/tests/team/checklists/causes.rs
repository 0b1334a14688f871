//! "Next" follows from what plangate knows of a failure or a wait.

use plangate_api::{ChangeState, Role, StepCode};
use plangate_base::outside_call::Denial;
use plangate_control::memory::fixture::edit_run;
use plangate_control::workspaces::standing;
use plangate_findings::{Detail, MissingPermission, PermissionObstacle};
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::{Choice, failure};
use serde_json::json;

use crate::tests::team::gate::Team;
use crate::tests::team::repository::Method;
use crate::tests::team::shop::shop_team;
use crate::tests::world::{ANA, APP, BILLING, BOB, CLEO, DAN, NETWORK, workspace};

#[tokio::test]
async fn each_cause_of_a_failed_apply_is_a_step_and_a_taken_name_gets_no_retry() {
    use FailureCause::{NameTaken, PermissionDenied};
    use StepCode::{FixApply, GrantPermission, ImportOrRename};
    for (cause, is_denied, steps) in [
        (Some(PermissionDenied), true, &[GrantPermission, FixApply][..]),
        (Some(NameTaken), false, &[ImportOrRename]),
        (Some(NameTaken), true, &[GrantPermission, ImportOrRename]),
        (None, true, &[GrantPermission, FixApply]),
        (None, false, &[FixApply]),
    ] {
        let mut team = shop_team(true).await;
        let denied = Vec::from_iter(is_denied.then(|| Denial::new("sns:CreateTopic")));
        team.fails_halfway_with(BILLING, PhaseFailure { cause, denied, ..failure(FailureReason::ApplyErrored, "") });
        let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;

        assert_eq!(team.open_steps(number).await, steps, "{cause:?}");
        team.assert_same_everywhere(number, "the failure").await;
        let checklist = team.checklist(number).await;
        assert_eq!(checklist.first_open().unwrap().role == Role::Administrator, is_denied);
        assert_eq!(checklist.open().any(|step| step.comment.is_some()), cause != Some(NameTaken));
        let comment = team.host.get().pull(number).shown.clone();
        for text in [comment, team.card(number).await] {
            assert_eq!(text.contains("sns:CreateTopic"), is_denied, "{text}");
            assert_eq!(text.contains("`import`") || text.contains(" import "), cause == Some(NameTaken), "{text}");
        }
    }
}

#[tokio::test]
async fn a_missing_permission_comes_before_the_review_until_a_new_plan_has_it() {
    let mut team = shop_team(true).await;
    let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
    let missing = Detail::MissingPermission(MissingPermission {
        actions: vec!["sns:CreateTopic".to_owned()],
        obstacle: PermissionObstacle::NotInApplyPolicies,
    });
    let finding = json!({ "reason": "apply-may-fail", "address": "terraform_data.budget", "path": missing.to_path() });
    edit_run(&team.world.store.table, &team.run_for_merge(number, &workspace(BILLING)).id, |run| {
        let outcome = run.guardrails.as_mut().unwrap();
        outcome.findings.push(serde_json::from_value(finding.clone()).unwrap());
        outcome.findings_total += 1;
    })
    .await;
    team.webhook(number).await;

    assert_eq!(team.open_steps(number).await, [StepCode::GrantPermission, StepCode::Review, StepCode::Merge]);
    team.assert_same_everywhere(number, "the preview").await;
    assert!(team.checklist(number).await.next().unwrap().contains("sns:CreateTopic"));

    team.says(number, ANA, "plan").await;
    assert_eq!(team.open_steps(number).await, [StepCode::Review, StepCode::Merge]);
}

#[tokio::test]
async fn a_reader_of_a_new_output_waits_and_only_one_of_a_missing_output_fails() {
    for is_added in [true, false] {
        let mut team = shop_team(true).await;
        let mut lines = vec![(APP, "spread", "@gateway")];
        lines.extend(is_added.then_some((NETWORK, "gateway", "nat")));
        let number = team.opens_change(ANA, &lines).await;

        assert_eq!(team.checklist(number).await.state == ChangeState::PlanFailed, !is_added);
        let comment = team.host.get().pull(number).shown.clone();
        for text in [comment, team.card(number).await] {
            assert_eq!(text.contains("failed"), !is_added, "{text}");
        }
    }
}

#[tokio::test]
async fn workspaces_that_wait_for_their_turn_need_no_command() {
    let mut team = shop_team(false).await;
    // The apply of an earlier merge takes its time.
    team.lands_change(CLEO, &[(NETWORK, "size", "2")]).await;
    team.holds_applies = true;
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    let number = team.opens_change(ANA, &[(NETWORK, "subnets", "a,b,c"), (APP, "image", "v2")]).await;
    team.reviews(number, BOB).await;
    team.merges(&[number], ANA, Method::Squash).await;

    let checklist = team.checklist(number).await;
    assert!(checklist.open().all(|step| step.role == Role::Nobody && step.comment.is_none()), "{checklist:?}");
    assert_eq!(checklist.state, ChangeState::Waiting);
    assert!(!team.card(number).await.contains("/plangate"));

    team.holds_applies = false;
    team.waits(1).await;
    while team.approves(DAN).await {}
    team.assert_equal_to_main();
}

#[tokio::test]
async fn a_hotfix_is_merged_before_any_approval_that_would_undo_it() {
    for is_written_before_the_preview in [false, true] {
        let mut team = shop_team(true).await;
        if is_written_before_the_preview {
            team.applies_from_laptop((NETWORK, "size", "9"));
            team.checks_drift().await;
        }
        let number = team.opens_change(ANA, &[(NETWORK, "owner", "payments")]).await;
        team.reviews(number, BOB).await;
        if !is_written_before_the_preview {
            team.applies_from_laptop((NETWORK, "size", "9"));
        }
        let story = async |team: &Team| {
            let standing = standing::find(&team.world.store, &workspace(NETWORK)).await.unwrap();
            let findings = Vec::from_iter(team.views(number).await.iter().map(|view| view.run.findings().to_vec()));
            format!("{is_written_before_the_preview} {standing:?} {findings:?}\n{}", team.host.get().pull(number).shown)
        };
        assert_ne!(team.open_steps(number).await[0], StepCode::Approve, "{}", story(&team).await);
        team.merges(&[number], ANA, Method::Squash).await;
        assert_eq!(
            team.open_steps(number).await,
            [StepCode::MergeOrRevert, StepCode::Approve],
            "{}",
            story(&team).await
        );
        team.assert_same_everywhere(number, "the hotfix").await;

        // The pull request with the hotfix also changes something else, and is not sent after itself.
        let fix = team.opens_change(CLEO, &[(NETWORK, "size", "9"), (NETWORK, "zones", "3")]).await;
        assert!(!team.open_steps(fix).await.contains(&StepCode::MergeOrRevert));
        team.reviews(fix, BOB).await;
        team.merges(&[fix], CLEO, Method::Squash).await;
        assert_eq!(team.open_steps(fix).await, [StepCode::Approve]);
    }
}

#[tokio::test]
async fn a_rejected_merge_is_reverted_before_a_later_one_is_approved() {
    let revert = (BILLING, "budget", "100");
    for is_rejected_before_the_merge in [false, true] {
        let mut team = shop_team(false).await;
        let rejected = team.opens_change(CLEO, &[(BILLING, "budget", "200")]).await;
        team.reviews(rejected, BOB).await;
        if is_rejected_before_the_merge {
            assert!(team.decides_on(DAN, team.run_for_merge(rejected, &workspace(BILLING)), Choice::Reject).await);
        }
        team.merges(&[rejected], CLEO, Method::Squash).await;
        assert!(is_rejected_before_the_merge || team.decides_in(BILLING, DAN, Choice::Reject).await);

        let later = team.lands_change(ANA, &[(BILLING, "alarm", "on")]).await;
        assert_eq!(team.open_steps(later).await, [StepCode::MergeOther, StepCode::Approve]);
        team.assert_same_everywhere(later, "the later merge").await;

        let reverting = team.lands_change(CLEO, &[revert]).await;
        assert_eq!(team.open_steps(reverting).await, [StepCode::Approve]);
        while team.approves(DAN).await {}
        team.assert_equal_to_main();
    }
}

#[tokio::test]
async fn nobody_is_told_to_wait_for_a_readers_failed_merge() {
    let mut team = shop_team(false).await;
    team.fails_halfway(APP);
    team.lands_change(CLEO, &[(APP, "image", "v2"), (APP, "replicas", "3")]).await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);

    let upstream = team.lands_change(ANA, &[(NETWORK, "subnets", "a,b,c")]).await;
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    assert!(team.host.get().pull(upstream).shown.contains(ChangeState::Blocked.in_words()));
}

#[tokio::test]
async fn a_failed_retry_does_not_advise_the_same_retry() {
    let mut team = shop_team(false).await;
    team.fails_halfway(APP);
    let number = team.lands_change(ANA, &[(APP, "image", "v2"), (APP, "replicas", "3")]).await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    let first = team.checklist(number).await.next();

    team.fails_halfway(APP);
    team.says(number, ANA, "apply app").await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    let second = team.checklist(number).await.next();
    let says_so = |next: &Option<String>| next.as_ref().unwrap().contains("The retry has failed too");
    assert!(!says_so(&first) && says_so(&second), "{first:?} {second:?}");
}

#[tokio::test]
async fn an_earlier_merge_leads_to_the_later_one_whose_upstream_apply_has_failed() {
    let mut team = shop_team(false).await;
    let earlier = team.lands_change(ANA, &[(APP, "image", "v2")]).await;
    team.fails_halfway(NETWORK);
    let later =
        team.lands_change(CLEO, &[(NETWORK, "size", "2"), (NETWORK, "zones", "3"), (APP, "replicas", "3")]).await;
    assert_ne!(team.open_steps(earlier).await, [StepCode::MergeOther]);
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    team.waits(61).await;

    let checklist = team.checklist(earlier).await;
    let next = checklist.next().unwrap();
    assert_eq!(team.open_steps(earlier).await, [StepCode::MergeOther], "{next}");
    assert!(next.contains(&format!("#{later}")) && next.contains("`network`"), "{next}");
}
