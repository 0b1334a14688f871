//! What a pull request shows where there is no plan.

use plangate_api::{ReportedResult, ReportedWorkspace};
use plangate_base::types::Kind;
use plangate_git_hosts::State;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::fake_git_host::commit;
use super::world::{ANA, World, workspace};

#[tokio::test]
async fn a_pipeline_that_does_not_report_is_asked_for() {
    let world = World::new(2, json!({})).await;
    world.reconcile().await.unwrap();
    assert!(world.forge.summary(&commit('a'), "plangate").contains("wait for the pipeline"));
    world.schedule(900).await;
    let text = world.forge.summary(&commit('a'), "plangate");
    assert!(text.contains("check that the pipeline runs `plangate repo plan`"), "{text}");
    assert_eq!(world.forge.states(&commit('a')), [("plangate".to_owned(), State::Waiting)].into());
    assert!(world.forge.page().own_comments.is_empty());
}

#[tokio::test]
async fn a_fork_gets_no_plan_and_one_explanation() {
    let world = World::new(1, json!({ "require": [] })).await;
    world.forge.page().facts.is_from_fork = true;
    let reviews = std::mem::take(&mut world.forge.page().readiness.approved_by);
    world.reports(&commit('a'), 1, 1).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.reconcile().await.unwrap();
    world.forge.says(ANA, "/plangate plan", world.now());
    world.reconcile().await.unwrap();
    assert!(world.answer().await.1.starts_with("Pull requests from forks are not planned"));
    assert_eq!(world.forge.states(&commit('a')), [("plangate".to_owned(), State::Waiting)].into());
    assert_eq!((world.forge.page().own_comments.len(), world.runs().len()), (1, 1));
    world.forge.page().readiness.approved_by = reviews;
    world.reconcile().await.unwrap();
    assert_eq!(world.forge.states(&commit('a')), [("plangate".to_owned(), State::Passed)].into());
}

#[tokio::test]
async fn on_request_each_workspace_of_the_repository_has_a_status_whatever_the_report_has() {
    let world = World::new(4, json!({ "always_status": true })).await;
    let reported = |number, result| ReportedWorkspace {
        workspace: workspace(number),
        folder: String::new(),
        result,
        after: Vec::new(),
    };
    let message = "no lock file".to_owned();
    let workspaces = vec![
        reported(1, ReportedResult::Failed { message, left_state: None }),
        reported(2, ReportedResult::Waiting {}),
        reported(3, ReportedResult::Unaffected {}),
    ];
    world.report(&commit('a'), workspaces).await;
    world.reconcile().await.unwrap();
    let states = world.forge.states(&commit('a'));
    let expected = [
        ("plangate", State::Failed),
        ("plangate/production", State::Running),
        ("plangate/shop-3", State::Passed),
        ("plangate/shop-4", State::Passed),
        ("plangate/test", State::Failed),
    ];
    assert_eq!(states, expected.map(|(name, state)| (name.to_owned(), state)).into());
    assert!(world.forge.summary(&commit('a'), "plangate/shop-4").contains("no directory in `plangate.yaml`"));
}

#[tokio::test]
async fn nobody_hears_of_an_old_pull_request() {
    let world = World::new(1, json!({})).await;
    {
        let mut page = world.forge.page();
        (page.facts.is_open, page.facts.merged_as) = (false, Some(commit('f')));
    }
    world.reconcile().await.unwrap();
    assert_eq!(world.forge.calls(), ["comments", "pull request"]);
}
