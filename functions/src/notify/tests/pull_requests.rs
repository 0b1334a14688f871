//! The one message of a pull request in each channel.

use plangate_api::{ChangeState, Checklist, DecisionPlace, Step, StepCode};
use plangate_base::purpose::PullRequestId;
use plangate_control::background::run_batches;
use plangate_control::ports::store::{Item, Key};
use plangate_control::pull_requests::checklists::Checklists;
use plangate_control::pull_requests::records;
use plangate_records::run::{EarlierRun, PlanRecord};

use super::*;
use crate::testing::plan_to_sign;

pub(super) fn pull_request() -> PullRequestId {
    PullRequestId { repository: "github.com/acme/shop".parse().unwrap(), number: 42 }
}

impl World {
    /// Adds a workspace for each channel, with a run of the pull request that is being planned.
    pub(super) async fn with_pull_request(channels: &[&str]) -> (Self, Vec<RunId>) {
        let world = Self::new(None).await;
        world.becomes(Status::Planning).await;
        let projection = world.record().await.projection;
        let mut record = records::find(&world.store, &pull_request()).await.unwrap();

        for (number, channel) in (10..).zip(channels) {
            let workspace = WorkspaceId::new([number; 10]);
            let mut spec = workspace_spec(workspace.as_str(), &format!("team-{number}"));
            spec["slack"] = json!({ "channel": channel });
            world.put(DocumentKind::Workspace, workspace.as_str(), spec).await;

            let id = RunId::new(now(), [number; 10]);
            world.propose("ana", &world.proposal(number.into(), workspace.clone(), b"bundle"), &id, now()).await;
            edit_run(&world.store, &id, |run| {
                let source = json!({ "id": pull_request(), "commit": "a".repeat(40), "branch": "main", "merged": true, "includes": [] });
                run.provenance = serde_json::from_value(json!({ "pull_request": source })).unwrap();
                run.plan = Some(PlanRecord { approvers: None, received_at: now(), ..plan_to_sign(at(3600)) });
                run.projection.clone_from(&projection);
                run.status = Status::Planning;
            })
            .await;
            record.runs.insert(workspace, id);
        }

        world
            .store_item(Key::new(format!("PULL#{}", pull_request()), "PULL"), json!({ "record": record, "leases": 0 }))
            .await;
        (world, record.runs.into_values().collect())
    }

    async fn store_item(&self, key: Key, body: serde_json::Value) {
        self.store.transact(vec![Write::Put(Item::new(key, body.to_string()))]).await.unwrap();
    }

    async fn reaches(&self, id: &RunId, status: Status, seconds: u32) -> Result<(), Error> {
        edit_run(&self.store, id, |run| run.status = status).await;
        let run = RunRow::load(&self.store, id).await.unwrap().run;
        self.notifier("call", seconds, async || Ok(self.wall.clone())).update_run_message(&run).await
    }

    /// The reconciler stores a checklist for the run, and the stream brings that here.
    async fn needs(&self, id: &RunId, step: Step, has_failure_links: bool) {
        let run = RunRow::load(&self.store, id).await.unwrap().run;
        let checklists = Checklists::new([(&run, Checklist::from_steps(vec![step], ChangeState::Waiting))]);
        checklists.store(&self.store, &pull_request(), now()).await.unwrap();
        let notifier = Notifier { has_failure_links, ..self.notifier("call", 2, async || Ok(self.wall.clone())) };
        notifier.follow_checklists(&pull_request()).await.unwrap();
    }

    /// The runs behind the Approve button of the last message.
    pub(super) async fn approvable(&self) -> Vec<RunId> {
        let blocks: Vec<serde_json::Value> = serde_json::from_str(&self.wall.text()).unwrap();
        let value = blocks.last().unwrap()["elements"][0]["value"].as_str().unwrap();
        let batch = run_batches::find(&self.store, &value.strip_prefix("v1 batch ").unwrap().parse().unwrap()).await;
        batch.unwrap().unwrap().runs.into_iter().map(|run| run.id).collect()
    }
}

#[tokio::test]
async fn twenty_workspaces_get_one_message_and_one_reminder() {
    let (world, runs) = World::with_pull_request(&["C0CHANGES"; 20]).await;
    for run in &runs {
        world.reaches(run, Status::AwaitingApproval, 1).await.unwrap();
    }
    assert_eq!(world.wall.calls(), ["post C0CHANGES: Pull request 42: 20 runs awaiting approval"]);
    assert_eq!(world.approvable().await, runs);

    for run in &runs[..3] {
        world.reaches(run, Status::AwaitingApproval, 3000).await.unwrap();
    }
    assert_eq!(world.wall.calls()[1..], ["broadcast C0CHANGES/1.2: Pull request 42: 20 runs about to expire"]);

    world.reaches(&runs[0], Status::Applied, 3001).await.unwrap();
    assert_eq!(world.wall.calls(), ["update C0CHANGES/1.2: Pull request 42: 19 runs awaiting approval"]);
    assert_eq!(world.approvable().await, runs[1..]);
}

#[tokio::test]
async fn a_card_names_a_workspace_whose_preview_has_failed_and_no_other_preview() {
    let (world, runs) = World::with_pull_request(&["C0CHANGES"; 3]).await;
    for (id, status) in runs[1..].iter().zip([Status::Failed, Status::Planned]) {
        edit_run(&world.store, id, |run| (run.kind, run.status, run.provenance) = (Kind::PlanOnly, status, None)).await;
    }

    for status in [Status::AwaitingApproval, Status::Applied] {
        world.reaches(&runs[0], status, 1).await.unwrap();
        let text = world.wall.text();
        assert!(text.contains("Plan failed in team-11") && !text.contains("team-12") && !text.contains('✅'), "{text}");
    }
}

#[tokio::test]
async fn twenty_verifying_runs_get_one_message_and_a_later_migration_another() {
    let (world, runs) = World::with_pull_request(&["C0CHANGES"; 21]).await;
    for id in &runs {
        edit_run(&world.store, id, |run| {
            run.provenance = serde_json::from_value(json!({ "makes_current": true })).unwrap()
        })
        .await;
        let workspace = RunRow::load(&world.store, id).await.unwrap().run.workspace;
        world.store_item(Key::new(format!("WS#{workspace}"), "MIGRATION"), json!({ "status": "adopted" })).await;
    }
    let posts = || Vec::from_iter(world.wall.calls().into_iter().filter(|call| !call.starts_with("update ")));

    // Two layers, with the approvals of the first in between.
    for layer in runs[..20].chunks(10) {
        for run in layer {
            world.reaches(run, Status::AwaitingApproval, 1).await.unwrap();
        }
        assert_eq!(world.approvable().await, layer);
        for run in layer {
            world.reaches(run, Status::Applied, 2).await.unwrap();
        }
    }
    assert_eq!(posts().len(), 1);

    world.reaches(&runs[20], Status::AwaitingApproval, 24 * 3600).await.unwrap();
    assert_eq!(posts().len(), 1);
}

#[tokio::test]
async fn a_slow_plan_holds_the_others_for_five_minutes_and_then_notifies_the_channel() {
    let (world, runs) = World::with_pull_request(&["C0CHANGES"; 2]).await;
    world.reaches(&runs[0], Status::AwaitingApproval, 299).await.unwrap();
    assert_eq!(world.wall.calls(), [""; 0]);
    let held = RunRow::load(&world.store, &runs[0]).await.unwrap().run;
    assert!(notices::is_due(&world.store, &held, at(300)).await.unwrap());

    world.reaches(&runs[0], Status::AwaitingApproval, 300).await.unwrap();
    assert_eq!(world.approvable().await, runs[..1]);
    assert!(!notices::is_due(&world.store, &held, at(301)).await.unwrap());

    // The notification is repeated until Slack has it.
    world.wall.fails(3, &later());
    world.reaches(&runs[1], Status::AwaitingApproval, 301).await.unwrap_err();
    world.wall.calls();
    world.reaches(&runs[1], Status::AwaitingApproval, 302).await.unwrap();
    assert_eq!(world.wall.calls()[1..], ["broadcast C0CHANGES/1.2: Pull request 42: 1 run now awaiting a decision"]);
    assert_eq!(world.approvable().await, runs);
}

#[tokio::test]
async fn a_channel_sees_nothing_of_an_upstream_workspace_that_posts_elsewhere() {
    for (staging, is_shown) in [("C0CHANGES", true), ("C0PRIVATE", false)] {
        let (world, runs) = World::with_pull_request(&[staging, "C0CHANGES"]).await;
        let comparison = json!({
            "workspace": WorkspaceId::new([10; 10]), "name": "staging", "runs": [runs[0]], "from_same_repository": true,
            "differences": ["a value of staging"], "differences_total": 1,
        });
        world.store_item(Key::new(format!("CHAIN#run/{}", runs[1]), "UPSTREAM"), json!([comparison])).await;
        edit_run(&world.store, &runs[1], |run| {
            run.after = vec![EarlierRun { run: runs[0].clone(), name: "staging".to_owned() }]
        })
        .await;

        world.reaches(&runs[0], Status::Applied, 1).await.unwrap();
        world.reaches(&runs[1], Status::AwaitingApproval, 1).await.unwrap();

        assert_eq!(world.wall.calls().len(), 1);
        for text in ["Same as applied in staging, except: a value of staging", "team-10"] {
            assert_eq!(world.wall.text().contains(text), is_shown, "{}", world.wall.text());
        }
    }
}

#[tokio::test]
async fn a_card_follows_its_checklist_although_no_run_has_changed() {
    let (world, runs) = World::with_pull_request(&["C0CHANGES"]).await;
    world.reaches(&runs[0], Status::AwaitingApproval, 1).await.unwrap();
    world.wall.calls();

    for calls in [1, 0] {
        world.needs(&runs[0], Step::new(StepCode::Review, "cleo reviews it."), false).await;
        assert_eq!((world.wall.calls().len(), world.wall.text().contains("cleo reviews it")), (calls, true));
    }
}

#[tokio::test]
async fn a_failed_plan_gets_a_card_only_where_that_has_see_why() {
    for has_failure_links in [false, true] {
        let (world, runs) = World::with_pull_request(&["C0CHANGES"]).await;
        edit_run(&world.store, &runs[0], |run| {
            (run.status, run.ended_at, run.plan) = (Status::Failed, Some(now()), None);
            run.failure = serde_json::from_value(json!({ "reason": "plan-errored", "detail": "hunter2" })).unwrap();
        })
        .await;
        let step = Step { places: vec![DecisionPlace::Slack], ..Step::new(StepCode::FixPlan, "see why in Slack.") };
        world.needs(&runs[0], step, has_failure_links).await;

        assert_eq!(world.wall.calls().len(), usize::from(has_failure_links));
        let wakes = world.store.items().into_iter().filter(|item| item.key.sk == "FAILURE#POSTED");
        let woken =
            Vec::from_iter(wakes.filter_map(|item| plangate_control::table::keys::pull_request_of_key(&item.key)));
        assert_eq!(woken, Vec::from_iter(has_failure_links.then(pull_request)));
        assert!(!has_failure_links || world.wall.text().contains("See why") && !world.wall.text().contains("hunter2"));
    }
}
