//! What the step `guard` stores for the approver's summary.

use plangate_control::workspaces::upstream_comparisons;
use plangate_findings::Detail;
use plangate_records::run::Choice;
use serde_json::json;

use super::auto_approval::{auto_approval, releasing_team};
use crate::tests::world::{ANA, BOB, DAN, workspace};

#[tokio::test]
async fn production_is_compared_with_the_staging_runs_that_it_has_not_followed_yet() {
    let mut team = releasing_team(true).await;
    team.configures(1, auto_approval(false)).await;

    // The second pull request does not affect staging. The last one reaches production only after staging has been applied.
    for (applies, choice) in
        [(Some(1), Choice::Approve), (None, Choice::Approve), (Some(1), Choice::Reject), (Some(2), Choice::Approve)]
    {
        let number = team.lands(ANA, BOB).await;
        let run = team.waiting().await.unwrap();
        let comparison = upstream_comparisons::find(&team.world.store, &run).await.unwrap().pop();

        assert_eq!(comparison.as_ref().map(|comparison| comparison.runs.len()), applies, "#{number}");
        // The service lists all resources, so it differs once production has one of its own.
        if let Some(comparison) = comparison {
            assert_eq!(comparison.differences.len(), usize::from(number > 3), "{comparison:?}");
            assert!(comparison.from_same_repository);
        }
        assert!(team.decides(DAN, choice).await);
    }
}

#[tokio::test]
async fn a_run_stores_the_severities_of_its_findings() {
    let mut team = releasing_team(true).await;
    team.configures(1, auto_approval(false)).await;

    // The second run brings back what was rejected.
    for high_findings in [0, 1] {
        team.lands(ANA, BOB).await;
        let run = team.waiting().await.unwrap();

        assert_eq!(run.severities.map_or(0, |severities| severities.high), high_findings);
        assert!(team.decides(DAN, Choice::Reject).await);
    }
}

#[tokio::test]
async fn the_first_comparison_leaves_out_what_both_workspaces_had_applied() {
    let mut team = releasing_team(true).await;
    team.has_order = false;
    team.release_is_auto_approved().await;
    team.release_is_auto_approved().await;

    team.has_order = true;
    team.configures(1, auto_approval(false)).await;
    team.lands(ANA, BOB).await;
    let run = team.waiting().await.unwrap();
    let comparison = upstream_comparisons::find(&team.world.store, &run).await.unwrap().pop().unwrap();

    assert_eq!(comparison.runs.len(), 1, "{comparison:?}");
}

#[tokio::test]
async fn a_pull_request_after_an_apply_of_an_unknown_commit_is_not_called_a_rollback() {
    let mut team = releasing_team(false).await;
    let mut resources = team.estate.clone();
    resources.insert((900, 0));
    let purpose = serde_json::from_value(json!({ "commit": "f".repeat(40) })).unwrap();
    let applied = team.proposes(ANA, (&workspace(1), &resources), |request| request.purpose = purpose).await.unwrap();
    if team.waiting().await.is_some() {
        assert!(team.approves(DAN).await);
    }

    team.lands(ANA, BOB).await;
    let run = team.waiting().await.unwrap();

    assert!(run.findings().iter().any(|finding| finding.detail() == Some(Detail::MayUndo(applied.to_string()))));
    assert!(run.is_rollback() && !run.is_known_rollback());
}
