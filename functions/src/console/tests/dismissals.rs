//! What a dismissal says and leaves behind, and the button that clears a failed plan.

use plangate_api::ProposeRequest;
use plangate_base::types::Kind;
use plangate_control::memory::MemoryTasks;
use plangate_control::ports::store::Key;
use plangate_control::steps::conclude::conclude;
use plangate_records::audit::{AuditEvent, Chain, DismissalEffect, EventKind};

use super::*;

const PAGE: &str = "/workspaces/payments";

impl World {
    async fn with_auto_approval() -> Self {
        let world = Self::new().await;
        let turn_on = |spec: &mut Value| spec["automatic_approval"] = json!(true);
        world.change(DocumentKind::Workspace, workspace().as_str(), turn_on).await;
        world
    }

    async fn loses_task(&self, run: &RunId) {
        conclude(&self.context(), &MemoryTasks::default(), run, Some("States.TaskFailed"), "conclude").await.unwrap();
        assert_eq!(self.record(run).await.status, Status::Failed);
    }

    async fn failed_plan(&self, number: u8) -> RunId {
        let id = RunId::new(self.now(), [number; 10]);
        let request = ProposeRequest { kind: Kind::PlanOnly, ..self.proposal(number.into(), workspace(), b"bundle") };
        self.propose("ana", &request, &id, self.now()).await;
        self.loses_task(&id).await;
        id
    }

    /// An apply with an unknown result, which leaves a quarantine, a pause and a stopped change.
    async fn lost_apply(&self, number: u8) -> RunId {
        let run = self.waiting(number, &workspace(), begin_apply).await;
        self.runner_claims(&run).await;
        self.loses_task(&run).await;
        run
    }

    async fn workspace_status(&self) -> Value {
        let (_, body) = self.ask("bob", "GET", "/v1/workspaces?status=true", None).await;
        let mut list: Value = serde_json::from_str(&body).unwrap();
        let status = list["documents"][0]["status"].take();
        assert!(status.is_object(), "{body}");
        status
    }

    /// Who has dismissed what, according to the run's audit log.
    async fn dismissals(&self, run: &RunId) -> Vec<(String, DismissalEffect)> {
        let stored = self.store.events(&Chain::Run(run.clone()), 1, 100).await.unwrap();
        let events = stored.iter().map(|one| serde_json::from_str::<AuditEvent>(&one.bytes).unwrap());
        let dismissals = events.filter_map(|event| match event.what {
            EventKind::RunDismissed { ended, .. } => Some((event.actor.name().to_owned(), ended)),
            _ => None,
        });
        dismissals.collect()
    }
}

#[tokio::test]
async fn a_dismissal_stays_with_its_workspace_and_its_run_and_says_whether_it_ends_a_pause() {
    for is_paused in [true, false] {
        let world = World::with_auto_approval().await;
        let run = if is_paused {
            world.lost_apply(1).await
        } else {
            let run = world.waiting(1, &workspace(), |_| ()).await;
            world.decide_as("cleo", &run, "reject", "no").await;
            run
        };
        let page = world.page(&world.sign_in("bob").await, PAGE).await;
        let confirmation = page.split_once("Dismiss…").unwrap().1.split_once("</form>").unwrap().0;
        assert!(confirmation.contains(run.as_str()));
        assert_eq!(confirmation.contains("ends the pause"), is_paused);

        let mut request = world.button("bob", PAGE, "dismiss").await.unwrap();
        request.form = request.form.map(|form| form.replace("good", "%3Cb%3Egood"));
        let answer = world.send(request).await;
        assert!(answer.headers["location"].ends_with("#dismissals"));

        let ended =
            DismissalEffect { stopped_change: true, failed_plan: false, pause_causes_left: is_paused.then_some(0) };
        assert_eq!(world.dismissals(&run).await, [("bob".to_owned(), ended)]);
        for place in [PAGE.to_owned(), format!("/runs/{run}")] {
            let page = world.page(&world.sign_in("ana").await, &place).await;
            let entry = page.split_once(&format!("bob {ended}: ")).unwrap().1.split_once("</li>").unwrap().0;
            assert!(entry.contains("good reason") && entry.contains("<time") && !entry.contains("<b>"), "{entry}");
        }
    }
}

#[tokio::test]
async fn an_approver_clears_a_failed_plan_from_every_inbox_until_the_next_one_fails() {
    let world = World::new().await;
    let session = world.sign_in("ana").await;
    let run = world.failed_plan(1).await;
    assert!(world.page(&session, "/").await.contains(run.as_str()));
    assert!(world.button("ana", "/", "clear").await.is_none());

    let outdated = world.button("cleo", "/", "clear").await.unwrap();
    assert_eq!(world.send(world.button("bob", "/", "clear").await.unwrap()).await.status_code, 303);
    assert!(!world.page(&session, "/").await.contains(run.as_str()));

    let later = world.failed_plan(2).await;
    world.send(outdated).await;
    assert!(world.page(&session, "/").await.contains(later.as_str()));
    let ended = DismissalEffect { failed_plan: true, ..DismissalEffect::default() };
    assert_eq!(world.dismissals(&run).await, [("bob".to_owned(), ended)]);

    let path = format!("/v1/runs/{later}/dismiss-stop");
    for (role, status) in [("ana", 403), ("bob", 200)] {
        assert_eq!(world.ask(role, "POST", &path, Some(json!({ "reason": "a trial" }))).await.0, status);
        assert_eq!(world.page(&session, "/").await.contains(later.as_str()), role == "ana");
    }
}

#[tokio::test]
async fn clearing_a_failed_plan_ends_no_stop_pause_or_quarantine_and_hides_no_failed_apply() {
    let world = World::with_auto_approval().await;
    let apply = world.lost_apply(1).await;
    assert!(world.button("bob", PAGE, "clear").await.is_none());
    world.failed_plan(2).await;
    let mut expected = world.workspace_status().await;
    assert_eq!((&expected["lock"], &expected["failed_apply"]), (&json!("quarantined"), &json!(apply)));
    assert_eq!((&expected["stops"][0]["run"], &expected["paused"][0]["run"]), (&json!(apply), &json!(apply)));

    world.send(world.button("bob", "/", "clear").await.unwrap()).await;
    expected["last_run"]["is_obsolete"] = json!(true);
    assert_eq!(world.workspace_status().await, expected);
}

#[tokio::test]
async fn clearing_a_failed_plan_leaves_the_stop_of_the_same_run() {
    let world = World::with_auto_approval().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    world.decide_as("cleo", &run, "reject", "no").await;
    edit_run(&world.store, &run, |run| fail(run, "earlier-run-failed")).await;
    world.list_status(&run).await;

    world.send(world.button("bob", "/", "clear").await.unwrap()).await;
    let status = world.workspace_status().await;
    assert_eq!((&status["last_run"]["is_obsolete"], &status["stops"][0]["run"]), (&json!(true), &json!(run)));
}

#[tokio::test]
async fn a_long_history_of_dismissals_says_how_many_are_left() {
    let world = World::new().await;
    let mut runs = Vec::new();
    for number in 1..=12 {
        runs.push(world.failed_plan(number).await);
        world.send(world.button("bob", "/", "clear").await.unwrap()).await;
    }

    let session = world.sign_in("ana").await;
    for (query, shown) in [("", 2..12), ("?dismissal=2", 0..2), ("?dismissal=99", 2..12)] {
        let page = world.page(&session, &format!("{PAGE}{query}")).await;
        let list = page.split_once("id=\"dismissals\"").unwrap().1;
        assert!(runs.iter().enumerate().all(|(index, run)| list.contains(run.as_str()) == shown.contains(&index)));
        assert_eq!(list.contains("?dismissal=2#"), shown.start > 0);
    }
}

#[tokio::test]
async fn a_damaged_record_of_stops_keeps_neither_the_inbox_nor_the_button_from_working() {
    let world = World::new().await;
    let run = world.failed_plan(1).await;
    let damaged = Item::new(Key::new(format!("WS#{}", workspace()), "STOPS"), "damaged".to_owned());
    world.store.transact(vec![Write::Put(damaged)]).await.unwrap();

    world.send(world.button("bob", "/", "clear").await.unwrap()).await;
    assert_eq!(world.dismissals(&run).await.len(), 1);
}
