//! A rejection holds for its change, in whichever commit that comes back.

use plangate_auto_approval::is_auto_approved;
use plangate_control::actions::dismiss::dismiss;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};

use super::auto_approval::auto_approval;
use super::gate::{Team, has_stop};
use super::on_merge::on_merge_team;
use super::repository::Resources;
use super::variations::update;
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};

fn names_bob(run: &Run) -> bool {
    run.findings().iter().any(|one| one.reason == "stopped-change" && one.path.as_ref().unwrap().contains("bob"))
}

impl Team {
    /// Bob rejects a new pull request of Ana.
    async fn rejected_pull_request(&mut self) -> u64 {
        let number = self.opens(ANA).await;
        self.decides_before_merge(number, BOB, Choice::Reject).await;
        number
    }
}

#[tokio::test]
async fn neither_a_review_nor_auto_approval_overrules_a_rejection_in_a_later_commit() {
    for way in ["update", "new pull request"] {
        let mut team = on_merge_team(true, false).await;
        team.configures(1, auto_approval(true)).await;
        let mut number = team.rejected_pull_request().await;
        team.pushes_readme(CLEO).await;
        if way == "update" {
            team.host.get().update_branch(number, ANA);
        } else {
            let own = team.host.get().pull(number).own.clone();
            number = team.host.get().open_with(ANA, own);
        }
        team.reruns_job(number).await;
        team.reviews(number, CLEO).await;
        assert!(names_bob(&team.plan_of(number)) && !team.host.get().passes(number), "{way}");

        team.squashes(number).await;
        assert_eq!((team.plan_of(number).status, team.applies.len()), (Status::AwaitingApproval, 1), "{way}");
        assert!(team.approves(CLEO).await && team.has_applied_main());
        team.lands(ANA, DAN).await;
        assert!(team.has_applied_main(), "{way}: the approval has ended the rejection");
    }
}

#[tokio::test]
async fn other_values_pass_and_do_not_end_the_rejection() {
    let mut team = on_merge_team(false, false).await;
    team.configures(1, auto_approval(true)).await;
    team.service_change = Some(update("2", "30", false));
    team.rejected_pull_request().await;

    team.service_change = Some(update("2", "3", false));
    let corrected = team.lands(CLEO, DAN).await;
    assert!(is_auto_approved(&team.plan_of(corrected)));
    team.service_change = Some(update("3", "4", false));
    team.configures(1, auto_approval(false)).await;
    team.lands(CLEO, DAN).await;
    assert!(team.approves(DAN).await);

    let replacement = |value: &str| {
        let mut change = update("4", value, false);
        change["actions"] = serde_json::json!(["delete", "create"]);
        change
    };
    for (change, may_return) in [
        (update("4", "30", false), true),
        (update("4", "5", true), true),
        (update("4", "5", false), false),
        (replacement("30"), true),
        (replacement("4"), false),
    ] {
        team.service_change = Some(change.clone());
        let number = team.opens(CLEO).await;
        assert_eq!(names_bob(&team.plan_of(number)), may_return, "{change}");
    }
}

#[tokio::test]
async fn approving_a_part_of_a_rejected_change_leaves_the_rest_rejected() {
    let mut team = on_merge_team(false, false).await;
    team.has_service = false;
    let [first, second] = [(ANA, 901), (ANA, 902)];
    let rejected = team.host.get().open_with(ANA, [first, second].into());
    team.reruns_job(rejected).await;
    team.decides_before_merge(rejected, BOB, Choice::Reject).await;

    for resource in [first, second] {
        let number = team.host.get().open_with(ANA, [resource].into());
        team.reruns_job(number).await;
        assert!(names_bob(&team.plan_of(number)), "{resource:?}");
        team.reviews(number, DAN).await;
        team.decides_before_merge(number, DAN, Choice::Approve).await;
        team.squashes(number).await;
        assert_eq!(team.plan_of(number).status, Status::Applied);
    }
}

#[tokio::test]
async fn the_rejection_of_a_run_outlasts_its_stop_unless_that_is_dismissed() {
    for is_dismissed in [false, true] {
        let mut team = on_merge_team(true, false).await;
        team.has_service = false;
        let added = Resources::from([(ANA, 900)]);
        let wanted = &team.estate | &added;
        let run = team.proposes(ANA, (&workspace(1), &wanted), |_| {}).await.unwrap();
        assert!(team.decides(BOB, Choice::Reject).await);
        if is_dismissed {
            let dan = team.caller(DAN).await;
            assert!(Box::pin(dismiss(&team.world.context(), &dan, &run, "it is fine")).await.unwrap());
        }

        // The plan of the branch does not have the change, which ends the stop.
        team.waits(1).await;
        team.lands(CLEO, DAN).await;
        while team.approves(DAN).await {}
        assert_eq!(team.listed_stops().await, "");
        let number = team.host.get().open_with(ANA, added);
        team.reruns_job(number).await;
        assert_eq!(has_stop(&team.plan_of(number)), !is_dismissed);
    }
}

#[tokio::test]
async fn beyond_the_limit_no_rejection_is_forgotten() {
    let mut team = on_merge_team(false, false).await;
    team.has_service = false;
    let oldest = team.rejected_pull_request().await;
    for _ in 0..20 {
        team.rejected_pull_request().await;
    }
    team.host.get().update_branch(oldest, ANA);
    team.reruns_job(oldest).await;
    assert!(has_stop(&team.plan_of(oldest)));
}
