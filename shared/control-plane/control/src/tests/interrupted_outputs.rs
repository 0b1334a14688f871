//! After an interrupted apply, the usual steps publish the outputs again, and name the lock on the state.

use plangate_api::AcknowledgeRequest;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, PlanExit};
use plangate_records::protocol::receipt::OrphanedLock;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::current_configuration::proposes;
use super::readers::{network, publish, told};
use super::world::{NOTHING, World, at};
use crate::actions::acknowledge::acknowledge;
use crate::documents::get;
use crate::ports::store::Store;
use crate::steps::guard::Route;
use crate::steps::project::Projected;
use crate::table::rows::RunRow;

async fn killed(world: &World) -> RunId {
    let run = world.propose(Kind::Applicable, 2).await;
    world.to_applying(&run).await;
    assert!(world.runner_claims(&run));
    world.conclude(&run, Some("States.TaskFailed")).await.unwrap();
    run
}

/// A plan-only run that finds no changes, and perhaps a lock on the state.
async fn looked(world: &World, is_locked: bool) -> Run {
    let run = world.try_propose_at(Kind::PlanOnly, 3, at(11)).await.unwrap().id;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.looks(&run, None).await;
    let mut row = RunRow::load(world, &run).await.unwrap();
    let lock = OrphanedLock { id: "4f0c".into(), operation: "OperationTypeApply".into(), created: "today".into() };
    row.run.plan.as_mut().unwrap().state_lock.orphan = is_locked.then_some(lock);
    world.store.transact(vec![row.put().unwrap()]).await.unwrap();
    row.run
}

/// The commands that `acknowledge` names.
async fn acknowledged(world: &World, is_locked: bool) -> Vec<String> {
    let run = looked(world, is_locked).await.id;
    let request = AcknowledgeRequest {
        request_id: "acknowledge-1".parse().unwrap(),
        run: Some(run),
        accept_state: None,
        discard_state: None,
        note: "looked".into(),
    };
    let caller = world.caller("administrator").await;
    let steps = acknowledge(&world.context(at(20)), &caller, &world.workspace, &request).await.unwrap();
    steps.into_iter().map(|step| step.command).collect()
}

/// Takes a run without changes through the step `project`.
async fn without_changes(world: &World, number: u8, request: Value) -> (RunId, Projected) {
    let run = proposes(world, "ana", number, "bundle", request).await.unwrap();
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.runner_plans(&run, NOTHING, PlanExit::NoChanges);
    world.intake(&run).await.unwrap();
    let projected = world.project(&run).await.unwrap();
    assert_eq!(world.project(&run).await.unwrap(), projected, "a repeated step");
    (run, projected)
}

#[tokio::test]
async fn a_run_without_changes_is_applied_after_a_persons_approval_while_readers_wait() {
    for is_rollback in [true, false] {
        let world = network(1).await;
        let applied = world.applied_run(1).await;
        publish(&world, &applied, Some(&killed(&world).await));
        // The state can have changed since the run to which a rollback returns.
        world.write_state(&world.workspace, "half");
        let unlock = format!("plangate state unlock {} 4f0c --watch", world.workspace);
        let propose = format!("plangate propose FOLDER --workspace {} --watch", world.workspace);
        assert_eq!(acknowledged(&world, true).await, [unlock, propose], "no step has older files than the failed run");

        let request = if is_rollback { json!({ "rollback": true, "derived_from": applied }) } else { json!({}) };
        let (run, projected) = without_changes(&world, 21, request).await;
        assert_eq!((projected, world.guard(&run).await.unwrap().route), (Projected::Changes, Route::Ask));
        world.ask(&run).await.unwrap();
        assert!(told(&world.run(&run).await).is_some() && world.authorize(&run, at(7)).await.is_err());
        world.decide("bob", &run, Choice::Approve, at(22)).await.unwrap();
        world.authorize(&run, at(22)).await.unwrap();
        world.runner_applies(&run, 0);
        publish(&world, &run, None);
        assert_eq!(world.conclude(&run, None).await.unwrap().status, Status::Applied);
        assert_eq!(without_changes(&world, 23, json!({})).await.1, Projected::NoChanges);
    }
}

#[tokio::test]
async fn an_interrupted_first_apply_is_published_too() {
    let world = network(1).await;
    assert_eq!(without_changes(&world, 1, json!({})).await.1, Projected::NoChanges, "nothing was interrupted");
    killed(&world).await;
    let propose = format!("plangate propose FOLDER --workspace {} --watch", world.workspace);
    assert_eq!(acknowledged(&world, false).await, [propose]);
    assert_eq!(without_changes(&world, 21, json!({})).await.1, Projected::Changes);
}

#[tokio::test]
async fn nothing_is_left_to_do_without_readers_or_a_change_of_outputs() {
    for (readers, changes_outputs) in [(0, true), (1, false)] {
        let world = network(readers).await;
        let (applied, killed) = (world.applied_run(1).await, killed(&world).await);
        publish(&world, &applied, changes_outputs.then_some(&killed));
        assert!(acknowledged(&world, false).await.is_empty());
        assert_eq!(without_changes(&world, 21, json!({})).await.1, Projected::NoChanges);
    }
}

#[tokio::test]
async fn a_workspace_that_only_applies_pull_requests_gets_their_commands() {
    let world = network(1).await;
    publish(&world, &world.applied_run(1).await, Some(&killed(&world).await));
    let mut spec = get(&world, DocumentKind::Workspace, world.workspace.as_str()).await.unwrap().unwrap().spec;
    spec["pull_requests"] = json!({ "repository": "github.com/acme/shop", "only": true });
    world.put(DocumentKind::Workspace, world.workspace.as_str(), spec).await;
    assert_eq!(acknowledged(&world, false).await, ["/plangate plan", "/plangate accept"]);
}

#[tokio::test]
async fn nobody_is_told_to_remove_the_lock_of_a_running_apply() {
    let world = World::new().await;
    world.to_applying(&world.propose(Kind::Applicable, 1).await).await;
    assert_eq!(looked(&world, true).await.found_state_lock(), None);
}

#[tokio::test]
async fn a_rollback_that_was_to_publish_can_be_renewed() {
    let world = network(1).await;
    let applied = world.applied_run(1).await;
    publish(&world, &applied, Some(&killed(&world).await));
    world.write_state(&world.workspace, "half");
    acknowledged(&world, false).await;
    let (run, _) = without_changes(&world, 21, json!({ "rollback": true, "derived_from": applied })).await;
    world.guard(&run).await.unwrap();
    world.ask(&run).await.unwrap();
    assert!(world.authorize(&run, at(4_000)).await.is_err());

    let renewal =
        crate::renewals::renew(&world.context(at(4_001)), &world.caller("bob").await, &run).await.unwrap().run.id;
    world.admit(&renewal).await.unwrap();
    world.prepare(&renewal).await.unwrap();
    world.runner_plans(&renewal, NOTHING, PlanExit::NoChanges);
    world.intake(&renewal).await.unwrap();
    assert_eq!(world.project(&renewal).await.unwrap(), Projected::Changes);
}
