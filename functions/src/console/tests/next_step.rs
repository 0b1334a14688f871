//! What comes first on a page: the reader's own approval, critical findings, and the one next step.

use plangate_api::{ChangeState, Checklist, DecisionPlace, Step, StepCode};
use plangate_base::types::Phase;
use plangate_control::pull_requests::checklists::Checklists;

use super::findings::two_runs;
use super::*;

impl World {
    /// Stores a checklist with one step, as the reconciler would.
    async fn needs(&self, run: &RunId, step: Step) {
        let run = self.record(run).await;
        let checklists = Checklists::new([(&run, Checklist::from_steps(vec![step], ChangeState::Waiting))]);
        checklists.store(&self.store, &run.pull_request_id().unwrap(), self.now()).await.unwrap();
    }
}

fn in_slack(code: StepCode, action: &str) -> Step {
    Step { places: vec![DecisionPlace::Slack], ..Step::new(code, action) }
}

fn has_in_order(page: &str, parts: &[&str]) -> bool {
    parts.iter().map(|part| page.find(part)).collect::<Option<Vec<_>>>().is_some_and(|places| places.is_sorted())
}

#[tokio::test]
async fn a_critical_finding_comes_first_and_who_can_approve_is_not_sent_elsewhere() {
    let world = World::new().await;
    let [critical, _] = two_runs(&world).await;
    let step = in_slack(StepCode::Approve, "bob accepts 1 critical finding in Slack.");
    world.needs(&critical, Step { people: vec!["bob".parse().unwrap()], ..step }).await;

    for place in [&format!("/runs/{critical}"), PULL_REQUEST] {
        for (role, can_approve) in [("bob", true), ("ana", false)] {
            let page = world.page(&world.sign_in(role).await, place).await;
            assert!(has_in_order(&page, &["severity critical", "id=\"next\"", "class=\"verdict"]), "{page}");
            assert_eq!((page.contains("\"#decision\""), page.contains("in Slack")), (can_approve, !can_approve));
        }
    }
}

#[tokio::test]
async fn the_approval_of_one_of_two_workspaces_is_confirmed_at_the_top() {
    let world = World::new().await;
    let [critical, harmless] = two_runs(&world).await;
    world.decide_as("bob", &harmless, "approve", "").await;

    let bob = world.sign_in("bob").await;
    let page = world.page(&bob, PULL_REQUEST).await;
    assert!(has_in_order(&page, &["You have approved shop.", "severity critical"]), "{page}");
    for (session, run, is_confirmed) in [(&bob, &harmless, true), (&bob, &critical, false)] {
        assert_eq!(world.page(session, &format!("/runs/{run}")).await.contains("role=\"status\""), is_confirmed);
    }
    assert!(!world.page(&world.sign_in("cleo").await, PULL_REQUEST).await.contains("role=\"status\""));
}

#[tokio::test]
async fn after_an_approval_every_page_has_the_state_of_the_checklist() {
    let (world, run) = World::with_open_pull_request().await;
    world.decide_as("bob", &run, "approve", "").await;
    let (session, place) = (world.sign_in("bob").await, format!("/runs/{run}"));

    for (has_checklist, badge) in [(false, ">waiting<"), (true, ">needs a review<")] {
        if has_checklist {
            world.needs(&run, Step::new(StepCode::Review, "someone reviews it.")).await;
        }
        for place in [place.as_str(), "/", "/runs", PULL_REQUEST] {
            let page = world.page(&session, place).await;
            assert!(page.contains(badge), "{place}: {page}");
        }
        let decisions = world.page(&session, "/decisions").await;
        assert!(decisions.contains(&badge.replace('>', " · ")), "{decisions}");
        let is_live = world.send(Request::get(&session, &place)).await.body.contains("<body data-live");
        assert_eq!(is_live, !has_checklist);
    }
}

#[tokio::test]
async fn who_sees_the_error_is_not_sent_to_slack_for_it() {
    let world = World::new().await;
    let run = world.waiting(1, &workspace(), in_pull_request).await;
    edit_run(&world.store, &run, |run| fail(run, "plan-errored")).await;
    world.archive(&run, Phase::Plan, "Error: Unsupported argument\n  on main.tf line 17\n");
    world.needs(&run, in_slack(StepCode::FixPlan, "see why in Slack, and push a fix.")).await;

    for (role, sees_error) in [("ana", true), ("bob", false)] {
        let page = world.page(&world.sign_in(role).await, &format!("/runs/{run}")).await;
        assert_eq!((page.contains("Unsupported argument"), page.contains("in Slack")), (sees_error, !sees_error));
        assert!(page.contains("id=\"next\""), "{page}");
    }
}

#[tokio::test]
async fn a_rollback_is_not_listed_under_the_pull_request_of_its_files() {
    for is_rollback in [true, false] {
        let world = World::new().await;
        let run = world
            .waiting(1, &workspace(), |run| {
                in_pull_request(run);
                run.provenance = serde_json::from_value(json!({ "rollback": is_rollback })).unwrap();
            })
            .await;
        let session = world.sign_in("bob").await;
        for place in [format!("/runs/{run}").as_str(), "/", "/runs", "/workspaces/payments"] {
            let page = world.page(&session, place).await;
            assert_eq!(page.contains("#42") || page.contains("pull/42"), !is_rollback, "{place}: {page}");
        }
        assert_eq!(world.status(&session, PULL_REQUEST).await == 200, !is_rollback);
    }
}
