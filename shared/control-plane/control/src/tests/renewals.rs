//! Renewals of expired runs, and rollbacks that the first proposer may approve.

use plangate_api::{AdvisedWorkspace, CancelRequest, ErrorCode, NextStep, StepReader};
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::current_configuration::proposes;
use super::world::{CREATES, World, at};
use crate::actions::cancel::cancel;
use crate::advice::{self, Audience};
use crate::documents::{get, known_workspace};
use crate::error::Error;
use crate::ports::store::{Store, Write};
use crate::renewals::renew;
use crate::steps::guard::Route;
use crate::table::rows::RunRow;
use crate::tests::reviews::review::automatic;

/// When the plans of these tests have expired.
const LATE: u32 = 4_000;
const WEEK: u32 = 7 * 24 * 3600;

async fn expire(world: &World, run: &RunId) {
    assert!(matches!(world.authorize(run, at(LATE)).await, Err(Error::Ended { .. })));
}

async fn expired(world: &World, request: Value) -> RunId {
    let run = proposes(world, "ana", 1, "bundle", request).await.unwrap();
    world.to_approval(&run).await;
    expire(world, &run).await;
    run
}

async fn renewed_at(world: &World, by: &str, run: &RunId, seconds: u32) -> Result<Run, Error> {
    Ok(renew(&world.context(at(seconds)), &world.caller(by).await, run).await?.run)
}

async fn refusal(world: &World, run: &RunId) -> String {
    let before = world.store.items().len();
    let Err(Error::Refused(refusal)) = renewed_at(world, "bob", run, LATE + 1).await else { panic!("it was renewed") };
    assert_eq!(world.store.items().len(), before);
    refusal.message
}

async fn grant(world: &World, person: &str, actions: Value) {
    world
        .put(
            DocumentKind::Grant,
            person,
            json!({ "person": person, "workspaces": [world.workspace], "actions": actions }),
        )
        .await;
}

/// The commands that `reader` is offered for a run.
pub(super) async fn commands(
    world: &World,
    reader: &StepReader<'_>,
    run: &RunId,
    now: plangate_base::time::Timestamp,
) -> Vec<NextStep> {
    let workspace = AdvisedWorkspace::new(&world.workspace, &known_workspace(world, &world.workspace).await.unwrap());
    let checklist = advice::checklist(world, &workspace, &world.run(run).await, Audience::Caller, now).await.unwrap();
    checklist.map(|checklist| reader.commands(&checklist.steps)).unwrap_or_default()
}

async fn steps(world: &World, run: &RunId) -> Vec<String> {
    commands(world, &StepReader::anybody(), run, at(LATE + 1)).await.iter().map(NextStep::line).collect()
}

fn told(run: &Run, label: &str) -> String {
    let facts = plangate_overview::facts(run, None, &Default::default(), Default::default());
    facts.into_iter().find(|fact| fact.label == label).unwrap().text
}

#[tokio::test]
async fn an_approver_renews_a_run_once_and_is_no_proposer_of_it() {
    let world = World::with(|spec| spec["distinct_approver"] = true.into()).await;
    let first = expired(&world, json!({ "urgent": "the shop is down", "cancel_waiting": true })).await;
    assert_eq!(steps(&world, &first).await, [format!("plangate renew {first}")]);
    let (renewal, first) = (renewed_at(&world, "bob", &first, LATE + 1).await.unwrap(), world.run(&first).await);
    assert_eq!(
        (&renewal.proposer, &renewal.bundle, &renewal.options),
        (&first.proposer, &first.bundle, &first.options)
    );
    assert!(renewal.urgent().is_none() && !renewal.cancels_waiting());
    assert_eq!(renewed_at(&world, "cleo", &first.id, LATE + 9).await.unwrap().id, renewal.id);
    assert_eq!(steps(&world, &first.id).await, [format!("plangate show {}", renewal.id)]);
    let events = world.chain(Chain::Run(renewal.id.clone())).await;
    assert!(matches!(&events[0], EventKind::RunProposed { renews: Some(run), .. } if *run == first.id));

    world.to_approval(&renewal.id).await;
    assert_eq!(
        told(&world.run(&renewal.id).await, "renewed"),
        "by bob, with the same plan as before, but unknown and redacted values were not compared"
    );
    grant(&world, "ana", json!(["read", "propose", "approve"])).await;
    assert!(world.decide("ana", &renewal.id, Choice::Approve, at(7)).await.is_err());
    world.decide("bob", &renewal.id, Choice::Approve, at(7)).await.unwrap();
}

#[tokio::test]
async fn a_renewal_is_not_approved_automatically_and_shows_how_its_plan_differs() {
    let world = World::with(automatic).await;
    let renewal = renewed_at(&world, "ana", &expired(&world, json!({})).await, LATE + 1).await.unwrap().id;
    let other = CREATES.replace("terraform_data.a", "terraform_data.b");
    assert_eq!(world.to_judgement(&renewal, &other).await.route, Route::Ask);
    let run = world.run(&renewal).await;
    assert!(run.guardrails.as_ref().unwrap().eligible);
    let text = told(&run, "renewed");
    assert!(text.contains("and the plan has changed") && text.contains("terraform_data.b"), "{text}");
}

#[tokio::test]
async fn a_plan_that_expired_after_its_approval_needs_a_new_one() {
    let world = World::new().await;
    let run = proposes(&world, "ana", 1, "bundle", json!({ "rollback": true })).await.unwrap();
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    expire(&world, &run).await;
    let renewal = renewed_at(&world, "bob", &run, LATE + 1).await.unwrap();
    assert!(renewal.decision.is_none() && renewal.is_proposed_as_rollback());
}

#[tokio::test]
async fn a_rejected_canceled_or_open_run_is_not_renewed() {
    let world = World::new().await;
    let rejected = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&rejected).await;
    assert!(refusal(&world, &rejected).await.contains("is `awaiting_approval`"));
    world.decide("bob", &rejected, Choice::Reject, at(7)).await.unwrap();
    assert!(refusal(&world, &rejected).await.contains("is `rejected`"));
    let canceled = world.propose(Kind::Applicable, 2).await;
    cancel(&world.context(at(7)), &world.caller("bob").await, &canceled, &CancelRequest::default()).await.unwrap();
    assert!(refusal(&world, &canceled).await.contains("is `canceled`"));
}

#[tokio::test]
async fn the_seven_days_begin_with_the_first_expiry() {
    let world = World::new().await;
    let first = expired(&world, json!({})).await;
    assert!(renewed_at(&world, "bob", &first, LATE + WEEK + 1).await.is_err());
    let second = renewed_at(&world, "bob", &first, LATE + WEEK).await.unwrap().id;
    world.to_approval(&second).await;
    assert!(world.authorize(&second, at(LATE + WEEK)).await.is_err());
    let late = renewed_at(&world, "bob", &second, LATE + WEEK + 1).await.unwrap_err();
    assert!(late.to_string().contains("seven days"), "{late}");
}

#[tokio::test]
async fn a_newer_proposal_ends_the_time_for_a_renewal_and_a_plan_only_run_does_not() {
    let world = World::new().await;
    let first = expired(&world, json!({})).await;
    world.propose(Kind::PlanOnly, 2).await;
    assert_eq!(steps(&world, &first).await, [format!("plangate renew {first}")]);
    let newer = world.propose(Kind::Applicable, 3).await;
    assert_eq!(
        refusal(&world, &first).await,
        format!("the newer run {newer} was proposed after {first}, so {first} cannot be renewed")
    );
    assert_eq!(steps(&world, &first).await, [format!("plangate show {newer}")]);
}

#[tokio::test]
async fn an_older_proposal_that_is_applied_later_ends_it_too() {
    let world = World::new().await;
    let older = proposes(&world, "ana", 0, "older", json!({})).await.unwrap();
    let urgent = expired(&world, json!({ "urgent": "the shop is down" })).await;
    world.to_applying(&older).await;
    world.runner_applies(&older, 0);
    world.conclude(&older, None).await.unwrap();
    assert!(refusal(&world, &urgent).await.contains("was applied after"));
}

#[tokio::test]
async fn a_renewal_passes_the_checks_of_a_proposal() {
    let world = World::new().await;
    let run = expired(&world, json!({})).await;
    grant(&world, "cleo", json!(["read"])).await;
    let reader = renewed_at(&world, "cleo", &run, LATE + 1).await;
    assert!(matches!(reader, Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::NotPermitted));

    grant(&world, "ana", json!(["read"])).await;
    assert!(refusal(&world, &run).await.contains("no longer has permission"));
    grant(&world, "ana", json!(["read", "propose"])).await;

    let mut spec = get(&world, DocumentKind::Workspace, world.workspace.as_str()).await.unwrap().unwrap().spec;
    spec["pull_requests"] = json!({ "repository": "github.com/acme/shop", "only": true });
    world.put(DocumentKind::Workspace, world.workspace.as_str(), spec).await;
    assert!(refusal(&world, &run).await.contains("only from pull requests"));
    assert_eq!(steps(&world, &run).await, ["merge a new pull request"]);

    let mut row = RunRow::load(&world, &run).await.unwrap();
    row.run.proposer.changed_by = vec!["leaver".parse().unwrap()];
    world.store.transact(Vec::<Write>::from([row.put().unwrap()])).await.unwrap();
    assert!(refusal(&world, &run).await.contains("`leaver` is a proposer"));
}

/// `ana` and `bob` are alone. `approver` has approved her first configuration, and he proposes to return to it.
async fn rollback_by_bob(approver: &str, options: Value, request: Value) -> (World, RunId, RunId) {
    let world = World::with(|spec| spec["distinct_approver"] = false.into()).await;
    for (person, actions) in [("ana", "approve"), ("bob", "approve"), ("cleo", "read")] {
        grant(&world, person, json!(["propose", actions])).await;
    }
    let first = proposes(&world, "ana", 1, "first", json!({ "options": options })).await.unwrap();
    world.to_approval(&first).await;
    world.decide(approver, &first, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&first, at(7)).await.unwrap();
    world.runner_applies(&first, 0);
    assert_eq!(world.conclude(&first, None).await.unwrap().status, Status::Applied);
    let mut request = request;
    (request["derived_from"], request["urgent"]) = (json!(first), json!("my change broke it"));
    let rollback = proposes(&world, "bob", 2, "first", request).await.unwrap();
    (world, first, rollback)
}

#[tokio::test]
async fn the_first_proposer_approves_the_rollback_of_another_person_who_cannot() {
    let (world, _, rollback) = rollback_by_bob("bob", json!({}), json!({ "rollback": true })).await;
    world.to_approval(&rollback).await;
    assert!(world.decide("bob", &rollback, Choice::Approve, at(7)).await.is_err());
    world.decide("ana", &rollback, Choice::Approve, at(7)).await.unwrap();
}

#[tokio::test]
async fn she_stays_a_proposer_unless_a_second_person_approved_the_whole_configuration_and_it_is_a_rollback() {
    for (approver, options, is_rollback) in
        [("ana", json!({}), true), ("bob", json!({ "refresh_only": true }), true), ("bob", json!({}), false)]
    {
        let (world, _, run) = rollback_by_bob(approver, options, json!({ "rollback": is_rollback })).await;
        assert!(world.run(&run).await.proposer.includes(&"ana".parse().unwrap()), "{approver} {is_rollback}");
    }
}

#[tokio::test]
async fn a_rollback_that_nobody_can_approve_names_who_has_to_propose_it() {
    let (world, first, rollback) = rollback_by_bob("ana", json!({}), json!({ "rollback": true })).await;
    world.to_judgement(&rollback, CREATES).await;
    assert!(matches!(world.ask(&rollback).await, Err(Error::NoApprover)));
    world.conclude(&rollback, Some("NoApprover")).await.unwrap();
    assert_eq!(steps(&world, &rollback).await, [format!("`plangate rollback payments --to {first}`, by `ana`")]);
}

#[tokio::test]
async fn a_renewed_urgent_fix_is_a_stop() {
    let world = World::new().await;
    let first = expired(&world, json!({ "urgent": "the shop is down" })).await;
    let renewal = renewed_at(&world, "bob", &first, LATE + 1).await.unwrap().id;
    world.to_applying(&renewal).await;
    world.runner_applies(&renewal, 0);
    assert_eq!(told(&world.conclude(&renewal, None).await.unwrap(), "was urgent"), "the shop is down");
    let later = proposes(&world, "ana", 2, "without the fix", json!({})).await.unwrap();
    world.to_approval(&later).await;
    assert!(world.run(&later).await.findings().iter().any(|finding| finding.reason == "stopped-change"));
}

#[tokio::test]
async fn the_last_approver_is_not_told_to_repeat_a_failed_run() {
    let world = World::new().await;
    grant(&world, "bob", json!(["read", "propose", "approve"])).await;
    grant(&world, "cleo", json!(["read"])).await;
    let run = proposes(&world, "ana", 1, "bundle", json!({})).await.unwrap();
    world.to_applying(&run).await;
    world.runner_applies(&run, 1);
    world.conclude(&run, None).await.unwrap();
    for (reader, by) in [("ana", None), ("bob", Some("somebody other than `bob`"))] {
        let caller = world.caller(reader).await;
        let steps = commands(&world, &advice::reader(&caller, &world.workspace), &run, at(11)).await;
        assert_eq!(Vec::from_iter(steps.iter().map(|step| step.by.as_deref())), [by]);
    }
}
