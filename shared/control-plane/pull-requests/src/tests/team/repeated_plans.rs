//! A commit can be planned more than once. Nobody approves the same plan twice, and no approval moves to another one.

use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::PlanComparison;
use serde_json::json;

use super::gate::Team;
use super::on_merge::{DAY, on_merge_team};
use super::repository::{Method, Resources};
use super::variations::update;
use crate::tests::world::{ANA, BOB, CLEO, STRANGER, workspace};

impl Team {
    /// How the newest plan compares with the one before it.
    fn last_comparison(&self) -> Option<PlanComparison> {
        self.world.runs().pop()?.on_merge?.earlier?.comparison
    }
}

#[tokio::test]
async fn the_same_plan_again_keeps_the_run_with_its_review_or_approval() {
    for (trusts_reviews, way) in [(true, "job"), (false, "job"), (true, "command")] {
        let mut team = on_merge_team(trusts_reviews, true).await;
        let number = match trusts_reviews {
            true => team.reviewed_pull_request(ANA).await,
            false => team.approved_pull_request().await,
        };
        let first = team.plan_of(number).id;
        for _ in 0..2 {
            match way {
                "job" => team.reruns_job(number).await,
                _ => team.says(number, ANA, "plan").await,
            }
            assert_eq!(team.last_comparison(), Some(PlanComparison::Same));
        }

        assert!(team.run(&first).await.is_ready_for_merge() && team.host.get().passes(number), "{way}");
        team.squashes(number).await;
        assert_eq!(team.run(&first).await.status, Status::Applied, "{way}");
        assert_eq!(team.open_runs().await, []);
    }
}

#[tokio::test]
async fn any_other_plan_needs_its_own_approval() {
    use PlanComparison::{AddsNothing, AddsSomething};
    for (cause, comparison) in [
        ("value", Some(AddsSomething)),
        ("secret", Some(AddsSomething)),
        ("finding", Some(AddsSomething)),
        ("settings", Some(AddsNothing)),
        ("expiry", Some(AddsNothing)),
    ] {
        let mut team = on_merge_team(false, false).await;
        team.service_change = Some(update("old", "new", cause == "secret"));
        let number = team.approved_pull_request().await;
        let first = team.plan_of(number).id;
        match cause {
            "value" | "secret" => team.service_change = Some(update("old", "other", cause == "secret")),
            "finding" => team.drifted_at = Some(team.world.now()),
            "settings" => team.configures(1, json!({ "parallelism": 3 })).await,
            _ => team.waits(7 * DAY + 1).await,
        }
        team.reruns_job(number).await;

        let second = team.plan_of(number);
        assert_eq!(team.last_comparison(), comparison, "{cause}");
        assert!(second.id != first && second.collects_approvals() && second.approvals().next().is_none(), "{cause}");
        assert!(team.run(&first).await.status.is_terminal() && !team.host.get().passes(number), "{cause}");
    }
}

#[tokio::test]
async fn a_plan_without_the_changes_of_another_merge_takes_one_review_and_has_no_warning() {
    let mut team = on_merge_team(true, false).await;
    team.has_service = false;
    let other = team.reviewed_pull_request(CLEO).await;
    team.host.get().merge(other, CLEO, Method::Squash);
    let merged = team.host.get().tip();

    // The job of the second pull request plans both changes, before the job of the merge has reported.
    team.reports_base = true;
    let number = team.opens(ANA).await;
    team.webhook(other).await;
    team.repeats_job_of_merge(merged).await;
    assert_eq!(team.plan_of(other).status, Status::Applied);

    team.says(number, ANA, "plan").await;
    assert_eq!((team.last_comparison(), team.is_outdated(number)), (Some(PlanComparison::AddsNothing), false));
    team.reviews(number, BOB).await;
    team.squashes(number).await;
    assert_eq!(team.plan_of(number).status, Status::Applied);
}

#[tokio::test]
async fn a_kept_run_needs_one_approver_once_its_author_is_registered() {
    let mut team = on_merge_team(true, false).await;
    let number = team.host.get().open_with(STRANGER, Resources::from([(STRANGER, 77)]));
    team.reruns_job(number).await;
    team.reviews(number, BOB).await;
    assert!(!team.host.get().passes(number));

    team.adds_account("stranger", STRANGER, false).await;
    team.reruns_job(number).await;
    assert!(team.run_for_merge(number, &workspace(1)).is_ready_for_merge() && team.host.get().passes(number));
}
