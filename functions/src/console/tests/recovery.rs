//! The buttons for a rollback and for undoing drift, and what the console says after a rejection.

use plangate_api::ProposeRequest;
use plangate_base::types::Kind;
use plangate_control::memory::MemoryTasks;
use plangate_control::ports::store::Key;
use plangate_control::retry_run::Recovery;
use plangate_control::steps::conclude::conclude;
use plangate_records::run::Actor;
use plangate_records::run::state_tracker::StateTracker;

use super::*;
use crate::console::action_token::{ActionToken, ConsoleAction};
use crate::secret::Secret;

const PAGE: &str = "/workspaces/payments";

impl World {
    /// An applied run that is the workspace's current configuration.
    async fn current(&self, number: u8, message: &str) -> RunId {
        let run = self.applied(number, message, json!([])).await;
        self.list_status(&run).await;
        let key = Key::new(format!("WS#{}", workspace()), "KNOWN");
        let version = self.store.get(&key).await.unwrap().map_or(0, |item| item.version);
        let mut tracker = StateTracker::new(workspace());
        tracker.applied = Some(run.clone());
        let item = Item { version, ..Item::new(key, serde_json::to_string(&tracker).unwrap()) };
        self.store.transact(vec![Write::Put(item)]).await.unwrap();
        run
    }

    /// The form that a page has for undoing the drift of `current`.
    async fn undo_drift(&self, role: &str, current: &RunId) -> Request {
        let session = self.sign_in(role).await;
        let secret = Secret::parse(session.split_once('=').unwrap().1).unwrap();
        let action = ConsoleAction::Recover(Recovery::UndoDrift, workspace());
        let token = ActionToken::issue(&secret, &action, &format!("{current}/")).unwrap();
        Request::post(&session, "/act", &[("act", &token)])
    }
}

#[tokio::test]
async fn a_rollback_names_its_runs_and_proposes_the_former_configuration() {
    let world = World::new().await;
    let first = world.current(1, "Good").await;
    assert!(world.button("ana", PAGE, "roll-back").await.is_none(), "there is nothing before it");
    let last = world.current(2, "Bad <b>").await;
    assert!(world.button("bob", PAGE, "roll-back").await.is_none());

    let page = world.page(&world.sign_in("ana").await, PAGE).await;
    let confirmation = page.split_once("Roll back…").unwrap().1;
    assert!(confirmation.find(first.as_str()).unwrap() < confirmation.find(last.as_str()).unwrap());
    assert!(confirmation.contains("Good") && !confirmation.contains("<b>"));

    let run = world.press(world.button("ana", PAGE, "roll-back").await.unwrap()).await;
    assert!(run.is_proposed_as_rollback() && run.decision.is_none());
    assert_eq!(
        (run.kind, run.status, run.bundle),
        (Kind::Applicable, Status::Proposed, world.record(&first).await.bundle)
    );
}

#[tokio::test]
async fn a_rollback_is_offered_exactly_where_its_press_works() {
    for case in ["nothing", "rollback", "only", "purged", "frozen", "permission"] {
        let world = World::new().await;
        let first = world.current(1, "Good").await;
        let last = world.current(2, "Bad").await;
        let request = world.button("ana", PAGE, "roll-back").await.unwrap();

        let only = json!({ "repository": "github.com/acme/shop", "only": true });
        match case {
            "rollback" => {
                edit_run(&world.store, &last, |run| run.provenance.get_or_insert_default().rollback = true).await
            }
            "only" => {
                world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["pull_requests"] = only).await
            }
            "purged" => {
                let digest = world.record(&first).await.bundle.digest;
                let purge =
                    json!({ "run": first, "by": Actor::gate("purge"), "reason": "a password", "at": world.now() });
                let item = Item::new(Key::new(format!("PURGED#{}", workspace()), digest.hex()), purge.to_string());
                world.store.transact(vec![Write::Put(item)]).await.unwrap();
            }
            "frozen" => {
                let freeze = json!({ "request_id": "request-1", "reason": "an incident" });
                assert_eq!(world.ask("administrator", "POST", "/v1/freeze", Some(freeze)).await.0, 200);
            }
            "permission" => world.allow("ana", &["read"]).await,
            _ => {}
        }

        let is_offered = world.button("ana", PAGE, "roll-back").await.is_some();
        let works = world.send(request).await.status_code == 303;
        assert_eq!((is_offered, works), (case == "nothing", case == "nothing"), "{case}");
    }
}

#[tokio::test]
async fn a_recovery_is_refused_if_its_confirmation_has_named_other_runs() {
    let world = World::new().await;
    world.current(1, "Good").await;
    let second = world.current(2, "Bad").await;
    let forms = [world.button("ana", PAGE, "roll-back").await.unwrap(), world.undo_drift("ana", &second).await];
    world.current(3, "Better").await;
    for form in forms {
        assert_eq!(world.send(form).await.status_code, 400);
    }
}

#[tokio::test]
async fn a_press_on_another_page_leads_to_the_open_rollback_or_undo() {
    let world = World::new().await;
    world.current(1, "Good").await;
    let last = world.current(2, "Bad").await;
    let mut rollbacks = Vec::new();
    for _ in 0..3 {
        rollbacks.push(world.button("ana", PAGE, "roll-back").await.unwrap());
    }

    let rollback = world.press(rollbacks.remove(0)).await.id;
    assert!(world.button("ana", PAGE, "roll-back").await.is_none());
    let undo = world.press(world.undo_drift("ana", &last).await).await;
    assert!(undo.undoes_drift() && undo.derived_from == Some(last.clone()));

    world.run(7).await;
    assert_eq!(world.press(rollbacks.remove(0)).await.id, rollback);
    assert_eq!(world.press(world.undo_drift("ana", &last).await).await.id, undo.id);

    let cancel = world.button("ana", &format!("/runs/{rollback}"), "cancel").await.unwrap();
    assert_eq!(world.press(cancel).await.status, Status::Canceled);
    assert_ne!(world.press(rollbacks.remove(0)).await.id, rollback);
}

#[tokio::test]
async fn undoing_drift_needs_propose_and_an_applied_configuration() {
    let world = World::new().await;
    let run = world.run(1).await.id;
    for (role, status) in [("bob", 403), ("ana", 400)] {
        assert_eq!(world.send(world.undo_drift(role, &run).await).await.status_code, status);
    }
}

#[tokio::test]
async fn a_repeated_press_shows_the_first_drift_check_also_after_its_end() {
    let world = World::new().await;
    assert!(world.button("ana", PAGE, "check-drift").await.is_none(), "nothing is applied");
    world.current(1, "Good").await;

    let request = world.button("ana", PAGE, "check-drift").await.unwrap();
    let check = world.press(request.clone()).await.id;
    edit_run(&world.store, &check, |run| run.status = Status::NoChanges).await;
    assert_eq!(world.press(request).await.id, check);
    assert_ne!(world.press(world.button("ana", PAGE, "check-drift").await.unwrap()).await.id, check);
}

#[tokio::test]
async fn the_reason_of_a_rejection_comes_before_the_change_and_is_one_entry_of_the_inbox() {
    let world = World::new().await;
    world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["automatic_approval"] = json!(true)).await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    world.decide_as("bob", &run, "reject", "Wrong <b>port</b>").await;

    let session = world.sign_in("ana").await;
    let page = world.page(&session, &format!("/runs/{run}")).await;
    assert!(page.find("Wrong ").unwrap() < page.find("terraform_data.run1").unwrap() && !page.contains("<b>port"));
    assert_eq!(world.page(&session, "/").await.matches("See the run").count(), 1);
}

#[tokio::test]
async fn a_failed_plan_of_a_pull_request_is_in_no_inbox() {
    for is_preview in [true, false] {
        let world = World::new().await;
        let id = RunId::new(world.now(), [1; 10]);
        let request = ProposeRequest { kind: Kind::PlanOnly, ..world.proposal(1, workspace(), b"bundle") };
        world.propose("ana", &request, &id, world.now()).await;
        edit_run(&world.store, &id, |run| {
            if is_preview {
                in_pull_request(run)
            }
        })
        .await;
        conclude(&world.context(), &MemoryTasks::default(), &id, Some("States.TaskFailed"), "conclude").await.unwrap();
        assert_eq!(world.record(&id).await.status, Status::Failed);

        assert_eq!(world.page(&world.sign_in("bob").await, "/").await.contains(id.as_str()), !is_preview);
    }
}

#[tokio::test]
async fn the_list_and_the_page_of_a_workspace_have_the_same_status() {
    let world = World::new().await;
    let session = world.sign_in("bob").await;
    let expect = async |label: &str| {
        for (place, start) in [("/workspaces", "<tbody>"), ("/workspaces/payments", "<dt>status")] {
            let page = world.page(&session, place).await;
            assert!(page.split_once(start).unwrap().1.contains(&format!(">{label}<")), "{label}: {page}");
        }
    };
    expect("never applied").await;

    let run = world.waiting(1, &workspace(), |_| ()).await;
    expect("awaiting approval").await;

    world.decide_as("bob", &run, "reject", "no").await;
    expect("never applied").await;
    assert!(!world.page(&session, "/").await.contains(run.as_str()), "every run needs manual approval anyway");

    world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["automatic_approval"] = json!(true)).await;
    expect("stopped change").await;
    assert_eq!(world.page(&session, "/").await.matches(">needs approval<").count(), 1);
}
