//! One press decides exactly the runs that its message has shown.

use plangate_base::ids::WorkspaceId;
use plangate_control::background::run_batches;
use plangate_control::table::rows::RunRow;
use plangate_records::run::batch::RunBatch;

use super::*;

impl World {
    /// Adds runs that await approval, in workspaces of their own. `bob` may approve the first `permitted`.
    pub(super) async fn with_runs(count: u8, permitted: usize) -> (Self, RunBatch) {
        let world = Self::new().await;
        let projection = world.run().await.projection;
        let mut runs = Vec::new();
        for number in 10..10 + count {
            let workspace = WorkspaceId::new([number; 10]);
            world
                .put(
                    DocumentKind::Workspace,
                    workspace.as_str(),
                    workspace_spec(workspace.as_str(), &format!("team-{number}")),
                )
                .await;
            let id = RunId::new(now(), [number; 10]);
            world.propose("ana", &world.proposal(number.into(), workspace, b"bundle"), &id, now()).await;
            edit_run(&world.store, &id, |run| {
                (run.status, run.projection) = (Status::AwaitingApproval, projection.clone())
            })
            .await;
            runs.push(RunRow::load(&world.store, &id).await.unwrap().run);
        }

        let workspaces = Vec::from_iter(runs.iter().take(permitted).map(|run| &run.workspace));
        world
            .put(
                DocumentKind::Grant,
                "teams",
                json!({ "person": "bob", "workspaces": workspaces, "actions": ["approve"] }),
            )
            .await;
        (world, RunBatch::new("C0CHANGES", &runs))
    }

    /// Sends a request as Slack does, and again as the function itself does. Lambda may deliver that event twice.
    pub(super) async fn send_with_deferral(&self, payload: &Value) {
        let mut event = signed(payload, 0);
        event["requestContext"] = json!({ "requestId": "first" });
        assert_eq!(self.send(event.clone()).await, HttpAnswer::status(200));

        event["deferred"] = true.into();
        for _ in 0..2 * self.deferrals.0.load(Ordering::SeqCst) {
            assert_eq!(self.send(event.clone()).await, HttpAnswer::status(200));
        }
    }

    pub(super) async fn statuses(&self, batch: &RunBatch) -> Vec<Status> {
        let mut statuses = Vec::new();
        for run in &batch.runs {
            statuses.push(RunRow::load(&self.store, &run.id).await.unwrap().run.status);
        }
        statuses
    }
}

pub(super) fn approval(batch: &RunBatch, person: &str) -> Value {
    let mut payload = pressed("approve", person, "1.1");
    payload["actions"][0]["value"] = format!("v1 batch {}", batch.digest()).into();
    payload
}

#[tokio::test]
async fn one_press_approves_a_hundred_runs_each_with_one_audit_event() {
    let (world, batch) = World::with_runs(100, 100).await;
    run_batches::store(&world.store, &batch, now()).await.unwrap();

    world.send_with_deferral(&approval(&batch, "bob")).await;

    assert_eq!(world.statuses(&batch).await, [Status::Approved; 100]);
    assert_eq!((world.run().await.status, world.told()), (Status::AwaitingApproval, Vec::new()));
    for run in batch.runs {
        let events = world.store.events(&Chain::Run(run.id), 1, 100).await.unwrap();
        assert_eq!(events.iter().filter(|event| event.bytes.contains("U0BOB")).count(), 1);
    }
}

#[tokio::test]
async fn another_plan_a_new_finding_and_a_missing_grant_are_refused_and_reported() {
    let (world, mut batch) = World::with_runs(4, 3).await;
    batch.runs[1].projection = Digest::of(b"what was shown");
    batch.runs[2].findings += 1;
    run_batches::store(&world.store, &batch, now()).await.unwrap();

    world.send_with_deferral(&approval(&batch, "bob")).await;

    assert_eq!(world.statuses(&batch).await[1..], [Status::AwaitingApproval; 3]);
    let (_, reply) = world.told().remove(0);
    assert!(reply.starts_with("Approved 1 of 4 runs."), "{reply}");
    for (run, why) in batch.runs[1..].iter().zip(["have changed", "have changed", "You are not allowed"]) {
        assert!(reply.lines().any(|line| line.contains(&run.workspace) && line.contains(why)), "{reply}");
    }
}

#[tokio::test]
async fn a_changed_batch_and_an_unsigned_second_invocation_decide_nothing() {
    let (world, batch) = World::with_runs(2, 2).await;
    let shown = RunBatch { runs: batch.runs[..1].to_vec(), ..batch.clone() };
    run_batches::store(&world.store, &shown, now()).await.unwrap();

    let mut forged = signed_body(&encoded(&approval(&shown, "bob")), "another secret", 0);
    forged["deferred"] = true.into();
    assert_eq!(world.send(forged).await, HttpAnswer::status(401));

    let mut item = world.store.items().into_iter().find(|item| item.key.sk == "BATCH").unwrap();
    item.body = json!(batch).to_string();
    world.store.transact(vec![Write::Put(item)]).await.unwrap();
    world.send_with_deferral(&approval(&shown, "bob")).await;

    assert_eq!(world.statuses(&batch).await, [Status::AwaitingApproval; 2]);
    assert!(world.told()[0].1.contains("out of date"));
}

#[tokio::test]
async fn one_reason_rejects_every_run() {
    let (world, batch) = World::with_runs(3, 3).await;
    run_batches::store(&world.store, &batch, now()).await.unwrap();
    let mut payload = submission("bob", json!("not this week"));
    payload["view"]["private_metadata"] = format!("v1 batch {}", batch.digest()).into();

    world.send_with_deferral(&payload).await;

    assert_eq!(world.statuses(&batch).await, [Status::Rejected; 3]);
}
