//! The schedule that looks for drift: who is due, what a run of it is, and what is told of what it finds.

use plangate_api::{AdvisedWorkspace, ErrorCode, FreezeRequest, StepCode};
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, PlanOptions};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::state_tracker::StateComparison;
use plangate_records::run::{Choice, Origin, Proposer, Run};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::outside_changes::Refresh;
use crate::actions::check_drift::check_drift;
use crate::actions::freeze::{freeze, lift};
use crate::advice::{self, Audience};
use crate::background::drift::{DriftSchedule, propose_drift_checks};
use crate::error::Error;
use crate::ports::store::Store;
use crate::tests::bundles::purge_bundle;
use crate::tests::world::{BUCKET, CREATES, Faults, World, at};
use crate::workspaces::drift_results::{last_check, last_result};

const HOUR: u32 = 3600;

/// A plan that undoes this edit by hand.
fn undoes(edit: &str) -> String {
    Refresh::default().edited("terraform_data.a", json!({ "input": "x" }), json!({ "input": edit })).document()
}

/// A gate whose workspace is looked at every day, with one run that was applied.
pub(super) async fn watched() -> (World, RunId) {
    let world = World::with(|spec| spec["drift_hours"] = 24.into()).await;
    let applied = world.applied_run(1).await;
    (world, applied)
}

/// The schedule strikes.
async fn strikes(world: &World, now: Timestamp) -> DriftSchedule {
    let mut drawn = 100;
    let noise = || {
        drawn += 1;
        Some([drawn; 10])
    };
    propose_drift_checks(&world.context(now), BUCKET, noise).await.unwrap()
}

/// The run that looked last, or looks.
async fn looker(world: &World) -> RunId {
    last_check(world, &world.workspace).await.unwrap().expect("somebody has looked").run
}

/// The schedule strikes, and the run that comes of it ends with this plan.
pub(super) async fn finds(world: &World, now: Timestamp, document: Option<&str>) -> Run {
    assert_eq!(strikes(world, now).await.proposed, 1);
    let run = looker(world).await;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.looks(&run, document).await
}

/// What the ledger tells of drift: the run, and whether it found something.
async fn told(world: &World) -> Vec<(RunId, bool)> {
    let chain = world.chain(Chain::Workspace(world.workspace.clone())).await;
    let news = |what| match what {
        EventKind::DriftFound { run, .. } => Some((run, true)),
        EventKind::DriftGone { run, .. } => Some((run, false)),
        _ => None,
    };
    chain.into_iter().filter_map(news).collect()
}

#[tokio::test]
async fn who_asks_for_it_is_looked_at_by_an_ordinary_plan_only_run_of_what_was_applied() {
    let (world, applied) = watched().await;
    assert_eq!(strikes(&world, at(100)).await, DriftSchedule { seen: 1, proposed: 1, ..DriftSchedule::default() });
    let run = world.run(&looker(&world).await).await;
    assert_eq!((run.kind, run.status, run.origin), (Kind::PlanOnly, Status::Proposed, Origin::Drift));
    assert_eq!(run.started_by, None);
    assert_eq!((&run.proposer, &run.derived_from), (&Proposer::drift(), &Some(applied.clone())));
    assert_eq!(run.bundle.digest, world.run(&applied).await.bundle.digest);
    assert!(world.workflow.executions.lock().unwrap().contains_key(&run.id));
    // Nobody decides on it, as on any plan-only run.
    let refused = world.decide("bob", &run.id, Choice::Approve, at(101)).await;
    assert!(matches!(refused, Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::RunPlanOnly));
    // While it is open there is no second, and after it none before the day is over.
    assert_eq!(strikes(&world, at(100 + 48 * HOUR)).await.proposed, 0);
    world.admit(&run.id).await.unwrap();
    world.prepare(&run.id).await.unwrap();
    world.looks(&run.id, None).await;
    assert_eq!(strikes(&world, at(99 + 24 * HOUR)).await.proposed, 0);
    assert_eq!(strikes(&world, at(100 + 24 * HOUR)).await.proposed, 1);
}

#[tokio::test]
async fn who_does_not_ask_or_has_nothing_applied_is_not_looked_at() {
    let world = World::new().await;
    world.applied_run(1).await;
    assert_eq!(strikes(&world, at(100)).await, DriftSchedule { seen: 1, ..DriftSchedule::default() });
    let world = World::with(|spec| spec["drift_hours"] = 24.into()).await;
    assert_eq!(strikes(&world, at(100)).await, DriftSchedule { seen: 1, ..DriftSchedule::default() });
    assert_eq!(last_check(&world, &world.workspace).await.unwrap(), None);
}

#[tokio::test]
async fn who_is_frozen_or_being_applied_to_is_looked_at_afterwards_and_who_is_closed_at_once() {
    let (world, _) = watched().await;
    let administrator = world.caller("administrator").await;
    let request = |id: &str| FreezeRequest { request_id: id.parse().unwrap(), reason: "an incident".into() };
    freeze(&world.context(at(90)), &administrator, Some(&world.workspace), &request("freeze-1")).await.unwrap();
    assert_eq!(strikes(&world, at(100)).await, DriftSchedule { seen: 1, waiting: 1, ..DriftSchedule::default() });
    lift(&world.context(at(110)), &administrator, Some(&world.workspace), &request("lift-111")).await.unwrap();
    freeze(&world.context(at(120)), &administrator, None, &request("freeze-2")).await.unwrap();
    assert_eq!(strikes(&world, at(130)).await.waiting, 1);
    lift(&world.context(at(140)), &administrator, None, &request("lift-222")).await.unwrap();

    let run = world.propose(Kind::Applicable, 2).await;
    world.to_applying(&run).await;
    assert_eq!(strikes(&world, at(150)).await.waiting, 1);
    assert!(world.runner_claims(&run));
    world.conclude(&run, Some("States.TaskFailed")).await.unwrap();
    // Closed: a fresh plan is what whoever opens it needs.
    assert_eq!(strikes(&world, at(160)).await.proposed, 1);
}

#[tokio::test]
async fn a_workspace_whose_applied_bundle_was_purged_waits_for_the_next_apply() {
    let (world, applied) = watched().await;
    purge_bundle(&world, &applied).await;
    assert_eq!(strikes(&world, at(100)).await, DriftSchedule { seen: 1, waiting: 1, ..DriftSchedule::default() });
}

#[tokio::test]
async fn one_workspaces_trouble_does_not_keep_the_others_from_being_looked_at() {
    let (world, applied) = watched().await;
    for number in 1..=3_u8 {
        let id = plangate_base::ids::WorkspaceId::new([number; 10]).to_string();
        world.put(DocumentKind::Workspace, &id, World::spec(&id, &format!("w-{number}"), &format!("b-{number}"))).await;
    }
    let bundle = world.run(&applied).await.bundle.key;
    world.objects.replace(&bundle, b"another");
    assert_eq!(strikes(&world, at(100)).await, DriftSchedule { seen: 4, failed: 1, ..DriftSchedule::default() });
}

#[tokio::test]
async fn whoever_dies_while_it_proposes_leaves_one_run_and_no_second() {
    for happened in [false, true] {
        let (mut world, _) = watched().await;
        world.faults = Faults::at(1, happened);
        assert_eq!(strikes(&world, at(100)).await.failed, 1);
        let again = strikes(&world, at(101)).await.proposed;
        assert_eq!(again, u64::from(!happened));
        let opened = world.chain(Chain::Workspace(world.workspace.clone())).await;
        let opened = opened.iter().filter(|what| matches!(what, EventKind::RunOpened { .. })).count();
        assert_eq!(opened, 2, "the one that was applied, and the one that looks");
    }
}

#[tokio::test]
async fn a_finding_is_told_once_until_it_is_another_and_that_it_is_gone_is_told_too() {
    let (world, _) = watched().await;
    let day = |number: u32| at(100 + number * 24 * HOUR);
    assert_eq!(finds(&world, day(0), None).await.drift, Some(DriftStatus::Nothing));
    assert!(told(&world).await.is_empty());

    let first = finds(&world, day(1), Some(&undoes("one"))).await;
    assert_eq!(first.drift, Some(DriftStatus::Found { previous: None }));
    let stands = finds(&world, day(2), Some(&undoes("one"))).await;
    assert_eq!(stands.drift, Some(DriftStatus::Standing { first: first.id.clone() }));
    let finding = last_result(&world, &world.workspace).await.unwrap().unwrap().finding.unwrap();
    assert_eq!((finding.run, finding.counts.update), (first.id.clone(), 1));
    assert_eq!(Some(finding.projection), stands.projection.map(|made| made.object.digest));
    assert_eq!(told(&world).await, [(first.id.clone(), true)]);

    let other = finds(&world, day(3), Some(&undoes("other"))).await;
    assert_eq!(other.drift, Some(DriftStatus::Found { previous: Some(finding.projection) }));
    let gone = finds(&world, day(4), None).await;
    assert!(matches!(gone.drift, Some(DriftStatus::Gone { .. })));
    assert_eq!(finds(&world, day(5), None).await.drift, Some(DriftStatus::Nothing));
    assert_eq!(told(&world).await, [(first.id, true), (other.id, true), (gone.id, false)]);
    assert_eq!(last_result(&world, &world.workspace).await.unwrap().unwrap().finding, None);
}

#[tokio::test]
async fn a_person_s_plan_says_nothing_of_drift() {
    let (world, _) = watched().await;
    finds(&world, at(100), Some(&undoes("one"))).await;
    let before = last_result(&world, &world.workspace).await.unwrap();
    let run = world.looking(2).await;
    assert_eq!(world.looks(&run, Some(&undoes("other"))).await.drift, None);
    assert_eq!(last_result(&world, &world.workspace).await.unwrap(), before);
}

#[tokio::test]
async fn a_run_that_another_apply_has_overtaken_says_nothing_and_is_made_again_soon() {
    let (world, _) = watched().await;
    // Ordered before an apply that ends while it is planned.
    strikes(&world, at(100)).await;
    let run = looker(&world).await;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    let applied = world.applied_run(2).await;
    let ended = world.looks(&run, Some(CREATES)).await;
    assert_eq!((ended.compared, ended.drift), (Some(StateComparison::Unclear), Some(DriftStatus::Unclear)));

    // Planned before it, and judged afterwards: what it would change is no drift, but what has been applied since.
    assert_eq!(strikes(&world, at(100 + 899)).await.proposed, 0);
    assert_eq!(strikes(&world, at(100 + 900)).await.proposed, 1);
    let run = looker(&world).await;
    assert_eq!(world.run(&run).await.derived_from, Some(applied));
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.runner_plans(&run, CREATES, plangate_base::types::PlanExit::Changes);
    world.intake(&run).await.unwrap();
    world.applied_run(3).await;
    let ended = world.ends_planned(&run).await;
    assert_eq!((ended.compared, ended.drift), (Some(StateComparison::AsKnown), Some(DriftStatus::Unclear)));
    assert!(told(&world).await.is_empty() && last_result(&world, &world.workspace).await.unwrap().is_none());
}

#[tokio::test]
async fn that_drift_cannot_be_looked_for_any_more_is_told_once() {
    let (world, _) = watched().await;
    let mut told = Vec::new();
    for number in 0..3 {
        strikes(&world, at(100 + number * 24 * HOUR)).await;
        let run = looker(&world).await;
        world.admit(&run).await.unwrap();
        world.prepare(&run).await.unwrap();
        world.conclude(&run, Some("States.TaskFailed")).await.unwrap();
        told.push(world.check_ended(&run).await.drift.unwrap());
    }
    let chain = world.chain(Chain::Workspace(world.workspace.clone())).await;
    let not_seen = |what: &EventKind| match what {
        EventKind::DriftNotSeen { run, reason } => Some((run.clone(), reason.code())),
        _ => None,
    };
    let first: Vec<_> = chain.iter().filter_map(not_seen).collect();
    let [(run, "plan-task-failed")] = first.as_slice() else { panic!("{first:?}") };
    let still = DriftStatus::StillFailing { first: run.clone() };
    assert_eq!(told, [DriftStatus::Failing, still.clone(), still]);
    assert_eq!(last_result(&world, &world.workspace).await.unwrap().unwrap().failing.unwrap().run, *run);

    let spec = crate::documents::known_workspace(&world, &world.workspace).await.unwrap();
    let (workspace, run) = (AdvisedWorkspace::new(&world.workspace, &spec), world.run(run).await);
    let checklist = advice::checklist(&world, &workspace, &run, Audience::Channel, run.updated_at).await.unwrap();
    assert_eq!(checklist.unwrap().first_open().map(|step| step.code), Some(StepCode::FixPlan));
}

#[tokio::test]
async fn only_an_applied_configuration_is_checked_for_drift() {
    let (world, applied) = watched().await;
    *world.options.lock().unwrap() = PlanOptions { refresh_only: true, ..PlanOptions::default() };
    let refreshed = world.applied_run(2).await;
    assert!(world.run(&refreshed).await.options.refresh_only);
    assert_eq!(strikes(&world, at(100 + 24 * HOUR)).await.proposed, 1);
    let check = world.run(&looker(&world).await).await;
    assert_eq!((check.derived_from, check.options), (Some(applied), PlanOptions::default()));

    let (world, _) = watched().await;
    *world.options.lock().unwrap() = PlanOptions { destroy: true, ..PlanOptions::default() };
    world.applied_run(2).await;
    assert_eq!(strikes(&world, at(100 + 24 * HOUR)).await.proposed, 0, "everything was destroyed on purpose");
}

#[tokio::test]
async fn repaired_drift_does_not_return_to_the_status_with_a_failed_apply() {
    let (world, applied) = watched().await;
    // The steps of this world have fixed times, and the check has to come after the first apply.
    let mut row = crate::table::rows::RunRow::load(&world, &applied).await.unwrap();
    row.run.ended_at = Some(at(0));
    world.transact(vec![row.put().unwrap()]).await.unwrap();
    finds(&world, at(100), Some(&undoes("one"))).await;
    let caller = world.caller("bob").await;
    let drift = async || {
        let statuses = advice::statuses(&world, &caller, std::slice::from_ref(&world.workspace)).await;
        statuses.unwrap()[&world.workspace].drift.is_some()
    };
    assert!(drift().await);
    for (number, exit_code) in [(7, 0), (8, 1)] {
        let run = world.try_propose_at(Kind::Applicable, number, at(200 + u32::from(number))).await.unwrap().id;
        world.to_applying(&run).await;
        world.runner_applies(&run, exit_code);
        crate::steps::conclude::conclude(&world.context(at(300)), &world.tasks, &run, None, "conclude").await.unwrap();
        assert!(!drift().await, "{exit_code}");
    }
}

async fn asks_for_check(world: &World, role: &str, number: u8) -> Result<Run, ErrorCode> {
    let new = RunId::new(at(100), [number; 10]);
    check_drift(&world.context(at(100)), &world.caller(role).await, &world.workspace, &new).await.map_err(|error| {
        match error {
            Error::Refused(refusal) => refusal.reason,
            error => panic!("{error}"),
        }
    })
}

#[tokio::test]
async fn a_check_on_request_needs_no_schedule_names_its_person_and_records_its_result() {
    let world = World::new().await;
    assert_eq!(asks_for_check(&world, "ana", 50).await, Err(ErrorCode::InvalidRequest), "nothing is applied");
    world.applied_run(1).await;
    assert_eq!(asks_for_check(&world, "administrator", 50).await, Err(ErrorCode::NotPermitted));

    let run = asks_for_check(&world, "ana", 50).await.unwrap().id;
    assert_eq!(asks_for_check(&world, "ana", 51).await.unwrap().id, run, "one check at a time");
    let check = asks_for_check(&world, "ana", 50).await.unwrap();
    assert_eq!((check.listed_author().as_str(), &check.proposer), ("ana", &Proposer::drift()));
    let first = world.store.events(&Chain::Run(run.clone()), 1, 1).await.unwrap().remove(0);
    assert_eq!(serde_json::from_str::<plangate_records::audit::AuditEvent>(&first.bytes).unwrap().actor.name(), "ana");

    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.looks(&run, Some(&undoes("one"))).await;
    assert_eq!(told(&world).await, [(run.clone(), true)]);
    assert_ne!(asks_for_check(&world, "ana", 52).await.unwrap().id, run);
}

#[tokio::test]
async fn a_check_on_request_is_refused_where_the_schedule_would_wait() {
    let (world, applied) = watched().await;
    purge_bundle(&world, &applied).await;
    assert_eq!(asks_for_check(&world, "ana", 50).await, Err(ErrorCode::BundleMissing));

    let (world, _) = watched().await;
    let request = FreezeRequest { request_id: "freeze-1".parse().unwrap(), reason: "an incident".into() };
    freeze(&world.context(at(90)), &world.caller("administrator").await, None, &request).await.unwrap();
    assert_eq!(asks_for_check(&world, "ana", 50).await, Err(ErrorCode::InvalidRequest));
}
