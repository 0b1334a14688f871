//! The fix of a failed apply, or a change in a frozen workspace, says before its merge what it needs.

use plangate_api::StepCode::{Approve, LiftFreeze, Merge, Review};
use plangate_base::ids::Person;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;

use crate::tests::team::cases::shows;
use crate::tests::team::gate::{Mishap, Team};
use crate::tests::team::on_merge::on_merge_team;
use crate::tests::team::repository::Method;
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};

/// Only Ana and Bob can approve. The apply of Bob's merge has failed.
async fn after_failure() -> (Team, u64) {
    let mut team = on_merge_team(true, false).await;
    for person in ["cleo", "dan"] {
        team.may_approve(person, false).await;
    }
    team.mishaps.insert(workspace(1), Mishap::Fails);
    let failed = team.lands(BOB, ANA).await;
    assert_eq!(team.plan_of(failed).status, Status::Failed);
    (team, failed)
}

impl Team {
    async fn asked(&self, number: u64) -> Vec<String> {
        self.assert_same_everywhere(number, "recovery").await;
        self.checklist(number).await.first_open().unwrap().people.iter().map(Person::to_string).collect()
    }
}

#[tokio::test]
async fn the_authors_own_fix_needs_one_approval_and_a_review_is_not_it() {
    let (mut team, failed) = after_failure().await;
    let fix = team.opens(BOB).await;
    team.reviews(fix, ANA).await;
    assert_eq!((team.open_steps(fix).await, team.asked(fix).await), (vec![Approve, Merge], vec!["ana".to_owned()]));
    assert!(!team.host.get().passes(fix));
    shows(&team, fix, &format!("also applies `#{failed}`"));
    shows(&team, fix, "paused");

    team.decides_before_merge(fix, ANA, Choice::Approve).await;
    assert_eq!((team.open_steps(fix).await, team.host.get().passes(fix)), (vec![Merge], true));
    team.merges(&[fix], BOB, Method::Squash).await;
    assert!(team.has_applied_main() && team.plan_of(fix).status == Status::Applied);
    assert_eq!(team.problems(ANA).await.len(), 0);
}

#[tokio::test]
async fn a_colleagues_fix_needs_both_because_nobody_approves_the_own_merge() {
    for approvers in [&[BOB][..], &[ANA], &[BOB, ANA], &[ANA, BOB]] {
        let (mut team, _) = after_failure().await;
        let fix = team.opens(ANA).await;
        assert_eq!(team.asked(fix).await, ["ana", "bob"]);
        for approver in approvers {
            team.decides_before_merge(fix, *approver, Choice::Approve).await;
        }

        let is_enough = approvers.len() == 2;
        let wanted = if is_enough { vec![Review, Merge] } else { vec![Approve, Review, Merge] };
        assert_eq!(team.open_steps(fix).await, wanted, "{approvers:?}");
        team.assert_same_everywhere(fix, "approved").await;
        team.reviews(fix, DAN).await;
        assert_eq!(team.host.get().passes(fix), is_enough, "{approvers:?}");
        team.squashes(fix).await;
        assert_eq!(team.has_applied_main(), is_enough, "{approvers:?}");
    }
}

#[tokio::test]
async fn a_finding_that_arises_after_the_approval_of_a_fix_asks_again() {
    let (mut team, _) = after_failure().await;
    let fix = team.opens(BOB).await;
    team.reviews(fix, ANA).await;
    team.decides_before_merge(fix, ANA, Choice::Approve).await;

    team.pushes_readme(CLEO).await;
    let pushed = team.pushes_directly(CLEO).await;
    let revert = team.pushes_revert(CLEO, *pushed.first().unwrap());
    team.repeats_job_of_merge(revert).await;
    team.webhook(fix).await;
    assert_ne!(team.open_steps(fix).await, [Merge]);
    team.merges(&[fix], BOB, Method::Squash).await;
    assert!(!team.has_applied_main() && team.waiting().await.unwrap().agreements.is_empty());
}

#[tokio::test]
async fn a_freeze_is_announced_before_the_merge_and_is_the_step_after_it() {
    let mut team = on_merge_team(true, false).await;
    let number = team.opens(ANA).await;
    team.freezes(true).await;
    team.reviews(number, BOB).await;
    shows(&team, number, "frozen");

    team.squashes(number).await;
    team.assert_same_everywhere(number, "frozen").await;
    assert_eq!(team.open_steps(number).await, [LiftFreeze]);
    team.freezes(false).await;
    assert!(team.open_steps(number).await.is_empty() && team.has_applied_main());
}
