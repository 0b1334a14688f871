//! A merge queue lands several pull requests in one push.

use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;

use super::gate::{STAGING, Team};
use super::on_merge::on_merge_team;
use super::repository::{Method, REVERT_IN_STAGING};
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};

/// Returns a reviewed pull request that changes only staging, and one that changes only production.
async fn one_for_each_workspace(team: &mut Team) -> [u64; 2] {
    let (_, name) = team.resource_of(1);
    let of_staging = team.host.get().open_with(ANA, [(REVERT_IN_STAGING, name)].into());
    team.reruns_job(of_staging).await;
    team.reviews(of_staging, DAN).await;
    // Every third pull request is only for production.
    team.host.get().has_equal_environments = false;
    [of_staging, team.reviewed_pull_request(CLEO).await]
}

#[tokio::test]
async fn each_workspace_that_one_pull_request_changes_applies_its_reviewed_plan() {
    for (has_order, is_reversed) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut team = on_merge_team(true, true).await;
        team.has_order = has_order;
        let [of_staging, of_production] = one_for_each_workspace(&mut team).await;
        let begun = team.begun.len();
        let batch = if is_reversed { [of_production, of_staging] } else { [of_staging, of_production] };
        team.merges(&batch, BOB, Method::Squash).await;

        let runs = [team.run_for_merge(of_staging, &workspace(STAGING)), team.plan_of(of_production)];
        assert_eq!(runs.each_ref().map(|run| run.status), [Status::Applied; 2], "{has_order} {is_reversed}");
        assert!(!has_order || team.begun[begun].run.id == runs[0].id);
        for number in batch {
            assert!(team.host.get().passes(number) && !team.offers_apply(number));
        }
        assert_eq!((team.problems(DAN).await.len(), team.witness.breach), (0, None));
    }
}

#[tokio::test]
async fn a_workspace_that_two_change_has_one_fresh_run_and_the_first_points_to_it() {
    let mut team = on_merge_team(true, true).await;
    let both = team.reviewed_pull_request(ANA).await;
    team.host.get().has_equal_environments = false;
    let of_production = team.reviewed_pull_request(CLEO).await;
    team.merges(&[both, of_production], BOB, Method::Squash).await;

    assert_eq!(team.run_for_merge(both, &workspace(STAGING)).status, Status::Applied);
    assert_eq!(team.cause_of_fresh_run(of_production).await, Outdated::OtherFiles);
    assert!(!team.offers_apply(both) && team.host.get().pull(both).shown.contains(&format!("#{of_production}")));
    assert!(team.approves(DAN).await && team.has_applied_main() && team.host.get().passes(both));
}

#[tokio::test]
async fn a_job_that_hides_its_change_gains_nothing() {
    let mut team = on_merge_team(true, true).await;
    team.has_order = false;
    let batch @ [of_staging, _] = one_for_each_workspace(&mut team).await;
    let applies = team.begun.len();
    // The last pull request changes staging after all, although its job has called that unaffected.
    team.host.get().has_equal_environments = true;
    team.merges(&batch, BOB, Method::Squash).await;

    assert!(team.run_for_merge(of_staging, &workspace(STAGING)).awaits_merge());
    assert!(team.begun[applies..].iter().all(|apply| apply.run.workspace != workspace(STAGING)));
}
