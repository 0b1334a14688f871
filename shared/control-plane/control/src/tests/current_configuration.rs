//! What a workspace runs: rollbacks, repeated runs, plans that destroy everything, and configurations without changes.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, PlanExit};
use plangate_overview::{Waiting, facts};
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Origin, Proposer};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::world::{BUCKET, CREATES, NOTHING, World, at};
use crate::actions::propose::propose;
use crate::documents::live_workspaces::is_any_live;
use crate::error::Error;
use crate::ports::objects::bundle_key;
use crate::ports::store::{Store, Write};
use crate::table::keys::apply_history_key;
use crate::table::rows::RunRow;
use crate::workspaces::state_tracker::StateTrackerRow;

/// Proposes a bundle at the second `number`, with further fields of the request.
pub(super) async fn proposes(
    world: &World,
    person: &str,
    number: u8,
    bundle: &str,
    mut request: Value,
) -> Result<RunId, Error> {
    let (digest, now) = (Digest::of(bundle.as_bytes()), at(number.into()));
    world.objects.replace(&bundle_key(&world.workspace, &digest), bundle.as_bytes());
    let fields = json!({ "request_id": format!("proposal-{number}"), "workspace": world.workspace, "kind": "applicable", "bundle": digest });
    request.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let proposer = Proposer { person: person.parse().unwrap(), arn: "arn".to_owned(), ..Proposer::drift() };
    let request = serde_json::from_value(request).unwrap();
    Ok(propose(&world.context(now), BUCKET, &request, &proposer, &[], &RunId::new(now, [number; 10])).await?.id)
}

/// Applies a proposal, and returns whether it was shown as a rollback.
async fn applies(world: &World, number: u8, bundle: &str, request: Value) -> bool {
    let run = proposes(world, "ana", number, bundle, request).await.unwrap();
    world.to_applying(&run).await;
    world.runner_applies(&run, 0);
    world.conclude(&run, None).await.unwrap().findings().iter().any(|finding| finding.reason == "rollback")
}

pub(super) async fn judged(world: &World, run: &RunId, document: &str) -> Option<FailureReason> {
    world.admit(run).await.unwrap();
    world.prepare(run).await.unwrap();
    world.runner_plans(run, document, if document == NOTHING { PlanExit::NoChanges } else { PlanExit::Changes });
    world.intake(run).await.unwrap();
    if world.project(run).await.is_ok()
        && world.guard(run).await.is_ok()
        && let Err(error) = world.ask(run).await
    {
        world.conclude(run, Some(error.name())).await.unwrap();
    }
    world.run(run).await.failure.map(|failure| failure.reason)
}

#[tokio::test]
async fn an_earlier_bundle_commit_or_run_is_a_rollback() {
    let world = World::new().await;
    let of = |letter: &str| json!({ "purpose": { "commit": letter.repeat(40) } });
    let never_applied = proposes(&world, "ana", 1, "old", json!({})).await.unwrap();
    assert!(!applies(&world, 2, "one", of("a")).await);
    assert!(!applies(&world, 3, "two", of("b")).await);
    assert!(!applies(&world, 4, "two", of("b")).await, "the current one again");
    assert!(!applies(&world, 5, "two with other values", of("b")).await);
    assert!(applies(&world, 6, "one with other values", of("a")).await);
    assert!(applies(&world, 7, "two", json!({})).await);
    assert!(applies(&world, 8, "old", json!({ "derived_from": never_applied })).await);
    let older = proposes(&world, "ana", 9, "ancestor", json!({ "rollback": true })).await.unwrap();
    assert!(applies(&world, 10, "ancestor", json!({ "derived_from": older })).await);
}

#[tokio::test]
async fn a_repeated_run_keeps_its_proposers_and_shows_the_rejection_and_the_bypass() {
    let world = World::with(|spec| spec["pull_requests"] = json!({ "repository": "github.com/acme/shop" })).await;
    let first = proposes(&world, "bob", 1, "one", json!({})).await.unwrap();
    world.to_approval(&first).await;
    world.decide("cleo", &first, Choice::Reject, at(7)).await.unwrap();
    let second = proposes(&world, "ana", 2, "one", json!({ "derived_from": first })).await.unwrap();
    let third = proposes(&world, "ana", 3, "one", json!({ "derived_from": second })).await.unwrap();
    world.to_approval(&third).await;
    let told = format!("{:?}", facts(&world.run(&third).await, None, &Default::default(), Waiting::default()));
    assert!(
        ["a change by bob", "rejected by cleo", "bypasses pull requests"].iter().all(|part| told.contains(part)),
        "{told}"
    );
    assert!(world.decide("bob", &third, Choice::Approve, at(8)).await.is_err());
    world.decide("cleo", &third, Choice::Approve, at(8)).await.unwrap();
}

#[tokio::test]
async fn a_bundle_without_changes_becomes_current_by_an_approval_while_the_state_is_the_same() {
    let world = World::new().await;
    world.write_state(&world.workspace, "adopted");
    assert!(!is_any_live(&world).await.unwrap());
    let first = world.looks(&world.looking(1).await, None).await;
    assert!(first.status == Status::NoChanges && is_any_live(&world).await.unwrap());
    let request = json!({ "derived_from": first.id, "make_current": true });
    assert!(proposes(&world, "ana", 2, "another", request.clone()).await.is_err());
    let drifted = proposes(&world, "ana", 3, "bundle", request.clone()).await.unwrap();
    assert_eq!(judged(&world, &drifted, CREATES).await, Some(FailureReason::StateIdentityMismatch));

    let run = proposes(&world, "ana", 4, "bundle", request.clone()).await.unwrap();
    assert_eq!(judged(&world, &run, NOTHING).await, None);
    assert!(!world.run(&run).await.guardrails.unwrap().eligible && world.authorize(&run, at(7)).await.is_err());
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(7)).await.unwrap();
    world.runner_applies(&run, 0);
    world.conclude(&run, None).await.unwrap();
    assert_eq!(StateTrackerRow::load(&world, &world.workspace).await.unwrap().tracker.applied, Some(run));

    let late = proposes(&world, "ana", 5, "bundle", request).await.unwrap();
    assert_eq!(judged(&world, &late, NOTHING).await, Some(FailureReason::StateIdentityMismatch));
}

#[tokio::test]
async fn a_plan_that_destroys_everything_needs_the_right_in_every_workspace() {
    for (other, may, is_new, has_finding, fails) in [
        ("delete", false, true, true, true),
        ("create", false, true, true, true),
        ("no-op", false, true, false, false),
        ("delete", true, true, true, false),
        ("delete", false, false, true, true),
        ("delete", true, false, true, false),
    ] {
        let world = World::new().await;
        world.applied_run(1).await;
        if !is_new {
            // Release 0.2 has left no history.
            world.transact(vec![Write::Delete(apply_history_key(&world.workspace), 1)]).await.unwrap();
            world.applied_run(2).await;
        }
        if may {
            world
                .put(
                    DocumentKind::Grant,
                    "more",
                    json!({ "person": "ana", "workspaces": ["*"], "actions": ["destroy"] }),
                )
                .await;
        }
        // More findings than a run records.
        let rows = (0..150).map(|n| {
            let change = json!({ "actions": [if n == 0 { other } else { "delete" }] });
            json!({ "address": format!("aws_db_instance.a{n}"), "mode": "managed", "type": "aws_db_instance", "change": change })
        });
        let document = json!({ "format_version": "1.2", "prior_state": {}, "resource_changes": Vec::from_iter(rows) });
        let run = world.propose(Kind::Applicable, 3).await;
        assert_eq!(
            judged(&world, &run, &document.to_string()).await,
            fails.then_some(FailureReason::DestroyNotPermitted)
        );
        assert_eq!(world.run(&run).await.findings().iter().any(|one| one.reason == "destroy-requested"), has_finding);
    }
}

#[tokio::test]
async fn two_people_approve_what_a_pipeline_has_planned_for_nobody() {
    let world = World::new().await;
    let plan = world.looks(&world.looking(1).await, None).await;
    let mut row = RunRow::load(&world, &plan.id).await.unwrap();
    row.run.origin = Origin::Ci;
    world.transact(vec![row.put().unwrap()]).await.unwrap();
    let run =
        proposes(&world, "ana", 2, "bundle", json!({ "derived_from": plan.id, "make_current": true })).await.unwrap();
    assert_eq!(judged(&world, &run, NOTHING).await, None);
    assert!(world.decide("bob", &run, Choice::Approve, at(7)).await.is_err());
    world.decide("cleo", &run, Choice::Approve, at(7)).await.unwrap();
}
