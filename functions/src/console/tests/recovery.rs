//! The buttons for a rollback and for undoing drift, and what the console says after a rejection.

use std::sync::atomic::{AtomicU32, Ordering};

use plangate_api::ProposeRequest;
use plangate_base::types::Kind;
use plangate_control::memory::MemoryTasks;
use plangate_control::steps::conclude::conclude;

use super::*;
use crate::secret::Secret;

/// A token works only once, so each form gets its own.
static SENT: AtomicU32 = AtomicU32::new(0);

impl World {
    /// Sends a form with a token of this session, and returns the run that it has proposed, or the status of the refusal.
    async fn act(&self, role: &str, action: &str) -> Result<Run, u16> {
        let session = self.sign_in(role).await;
        let secret = Secret::parse(session.split_once('=').unwrap().1).unwrap();
        let content = format!("{action}.random{}", SENT.fetch_add(1, Ordering::Relaxed));
        let answer = self
            .send(Request::post(&session, "/act", &[("act", &format!("{content}.{}", secret.sign(&content)))]))
            .await;
        match answer.headers.get("location") {
            Some(address) => Ok(self.record(&address.rsplit('/').next().unwrap().parse().unwrap()).await),
            None => Err(answer.status_code),
        }
    }
}

#[tokio::test]
async fn a_rollback_proposes_the_former_configuration_with_the_checks_of_a_proposal() {
    let mut world = World::new().await;
    let first = world.applied(1, "Good", json!([])).await;
    assert_eq!(world.act("ana", &format!("roll-back.{first}")).await.err(), Some(400), "there is nothing before it");
    let last = world.applied(2, "Bad", json!([])).await;

    assert_eq!(world.act("bob", &format!("roll-back.{last}")).await.err(), Some(403));
    assert_eq!(world.act("ana", &format!("roll-back.{first}")).await.err(), Some(400), "the page is outdated");
    world.enabled.actions = false;
    assert_eq!(world.act("ana", &format!("roll-back.{last}")).await.err(), Some(403));
    world.enabled.actions = true;

    let run = world.act("ana", &format!("roll-back.{last}")).await.unwrap();
    assert!(run.is_proposed_as_rollback() && run.decision.is_none());
    assert_eq!(
        (run.kind, run.status, run.bundle),
        (Kind::Applicable, Status::Proposed, world.record(&first).await.bundle)
    );

    let only = json!({ "repository": "github.com/acme/shop", "only": true });
    world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["pull_requests"] = only).await;
    assert_eq!(world.act("ana", &format!("roll-back.{last}")).await.err(), Some(400));
}

#[tokio::test]
async fn undoing_drift_needs_propose_and_an_applied_configuration() {
    let world = World::new().await;
    let action = format!("undo-drift.{}", workspace());
    assert_eq!((world.act("bob", &action).await.err(), world.act("ana", &action).await.err()), (Some(403), Some(400)));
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
