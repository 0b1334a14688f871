//! Plans that have not seen the infrastructure, or have not found a part of it.

use plangate_base::ids::RunId;
use plangate_base::types::{Kind, Phase, PlanExit};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::reviews::review::automatic;
use super::world::{CREATES, World};
use crate::steps::guard::Route;

fn reasons(run: &Run) -> Vec<&str> {
    run.findings().iter().map(|finding| finding.reason.as_str()).collect()
}

async fn plans(world: &World, document: &str, exit_code: PlanExit) -> RunId {
    let run = world.propose(Kind::Applicable, 1).await;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.runner_plans(&run, document, exit_code);
    world.intake(&run).await.unwrap();
    world.project(&run).await.unwrap();
    run
}

#[tokio::test]
async fn a_plan_without_a_refresh_needs_a_person_whatever_it_changes() {
    for is_skipped in [false, true] {
        let world = World::with(automatic).await;
        *world.skips_refresh.lock().unwrap() = is_skipped;
        let id = plans(&world, CREATES, PlanExit::Changes).await;
        assert!(!world.order(&id, Phase::Plan).0.skip_refresh);
        assert_eq!(world.guard(&id).await.unwrap().route, if is_skipped { Route::Ask } else { Route::Review });

        let run = world.run(&id).await;
        assert_eq!((reasons(&run) == ["refresh-skipped"], run.is_exception()), (is_skipped, is_skipped));
    }
}

#[tokio::test]
async fn a_resource_that_only_its_refresh_takes_out_of_the_state_is_shown() {
    let change = json!({ "actions": ["delete"], "before": { "name": "ingress" }, "after": null });
    let gone = json!({ "address": "helm_release.ingress", "mode": "managed", "type": "helm_release", "name": "ingress", "change": change });
    let document = json!({
        "plangate_plan": { "projection": 2 },
        "format_version": "1.2",
        "planned_values": { "root_module": {} },
        "resource_drift": [gone],
    });
    let world = World::with(automatic).await;
    let id = plans(&world, &document.to_string(), PlanExit::NoChanges).await;
    assert_eq!(world.guard(&id).await.unwrap().route, Route::Ask);
    world.ask(&id).await.unwrap();

    let run = world.run(&id).await;
    assert_eq!((run.status, reasons(&run)), (Status::AwaitingApproval, vec!["drift-present", "resource-not-found"]));
}
