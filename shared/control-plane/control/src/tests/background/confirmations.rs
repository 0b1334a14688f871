//! Applies that a plan confirms: which run checks them, when it is proposed, and what it says.

use plangate_api::{ConfirmationView, DocumentDelete, FreezeRequest, RunView};
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, PlanOptions};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::confirmation::ConfirmationResult::{self, Changes, Confirmed, Failed, Pending, Unclear};
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Origin, Proposer, Run};
use plangate_records::settings::DocumentKind;

use crate::actions::freeze::freeze;
use crate::background::confirm::{Confirmations, confirm, confirm_all};
use crate::background::drift::propose_drift_checks;
use crate::documents::get;
use crate::runs::confirmations::add_to;
use crate::settings::change_document;
use crate::settings::document_write::ConfigurationRules;
use crate::tests::bundles::purge_bundle;
use crate::tests::world::{BUCKET, CREATES, Faults, World, at};
use crate::workspaces::drift_results::last_result;

const HOUR: u32 = 3600;

/// A gate whose workspace has its applies confirmed.
async fn confirming() -> World {
    World::with(|spec| spec["confirm_applies"] = true.into()).await
}

/// The execution of an applied run has ended: the run that is proposed then.
async fn check_of(world: &World, applied: &RunId, now: Timestamp) -> Option<Run> {
    confirm(&world.context(now), BUCKET, applied, || Some([100; 10])).await.unwrap()
}

/// The schedule strikes: how many runs it proposes.
async fn strikes(world: &World, now: Timestamp) -> u64 {
    let Confirmations { proposed, failed } =
        confirm_all(&world.context(now), BUCKET, || Some([101; 10])).await.unwrap();
    assert_eq!(failed, 0);
    proposed
}

/// Plans a run that checks an apply.
async fn plans(world: &World, check: &RunId, document: Option<&str>) -> Run {
    world.admit(check).await.unwrap();
    world.prepare(check).await.unwrap();
    world.looks(check, document).await
}

async fn shown(world: &World, applied: &RunId) -> Option<ConfirmationView> {
    let mut views = [RunView::from(world.run(applied).await)];
    add_to(world, &mut views).await.unwrap();
    views[0].confirmation.clone()
}

async fn result(world: &World, applied: &RunId) -> (ConfirmationResult, Option<RunId>) {
    let view = shown(world, applied).await.unwrap();
    (view.result, view.run)
}

#[tokio::test]
async fn an_apply_is_confirmed_by_a_plan_only_run_of_the_same_configuration() {
    let world = World::with(|spec| {
        spec["confirm_applies"] = true.into();
        spec["drift_hours"] = 1.into();
    })
    .await;
    let applied = world.applied_run(1).await;
    let record = world.run(&applied).await;
    assert_eq!(result(&world, &applied).await, (Pending, None));
    let check = check_of(&world, &applied, at(20)).await.unwrap();
    assert_eq!((check.kind, check.origin, &check.proposer), (Kind::PlanOnly, Origin::Drift, &Proposer::drift()));
    assert_eq!((&check.derived_from, check.bundle.digest), (&Some(applied.clone()), record.bundle.digest));
    assert!(world.workflow.executions.lock().unwrap().contains_key(&check.id));
    assert_eq!(result(&world, &applied).await, (Pending, Some(check.id.clone())));

    // The event comes twice, and the schedule strikes while the run is planned.
    assert!(check_of(&world, &applied, at(21)).await.is_none());
    assert_eq!(strikes(&world, at(22)).await, 0);
    assert_eq!(plans(&world, &check.id, None).await.status, Status::NoChanges);
    assert_eq!(result(&world, &applied).await, (Confirmed, Some(check.id)));
    assert_eq!(world.run(&applied).await, record, "the record of the applied run never changes");
    assert_eq!([strikes(&world, at(23)).await, strikes(&world, at(24 * HOUR)).await], [0, 0]);

    // It was a drift check, too.
    let drift = async |now| {
        let schedule = propose_drift_checks(&world.context(now), BUCKET, || Some([102; 10])).await.unwrap();
        schedule.proposed
    };
    assert_eq!([drift(at(19 + HOUR)).await, drift(at(20 + HOUR)).await], [0, 1]);
}

#[tokio::test]
async fn only_applies_of_workspaces_that_ask_for_it_are_checked() {
    let world = World::new().await;
    let applied = world.applied_run(1).await;
    assert!(check_of(&world, &applied, at(20)).await.is_none());
    assert_eq!((strikes(&world, at(21)).await, shown(&world, &applied).await), (0, None));

    let world = confirming().await;
    let rejected = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&rejected).await;
    world.decide("bob", &rejected, plangate_records::run::Choice::Reject, at(7)).await.unwrap();
    let broken = world.propose(Kind::Applicable, 2).await;
    world.to_applying(&broken).await;
    world.runner_applies(&broken, 1);
    assert_eq!(world.conclude(&broken, None).await.unwrap().status, Status::Failed);
    for run in [rejected, broken, RunId::new(at(1), [9; 10])] {
        assert!(check_of(&world, &run, at(20)).await.is_none());
    }
    assert_eq!(strikes(&world, at(21)).await, 0);
}

#[tokio::test]
async fn what_is_left_to_change_is_told_and_whether_it_was_there_before() {
    let world = confirming().await;
    let mut first = None;
    for number in 1..=2 {
        let applied = world.applied_run(number).await;
        // The event was lost.
        assert_eq!(strikes(&world, at(20 + u32::from(number))).await, 1);
        let (_, check) = result(&world, &applied).await;
        let check = plans(&world, &check.unwrap(), Some(CREATES)).await;
        let view = shown(&world, &applied).await.unwrap();
        assert_eq!((view.result, view.run.as_ref()), (Changes, Some(&check.id)));
        assert_eq!((view.counts.unwrap().create, &view.known_since), (1, &first));
        first.get_or_insert(check.id);
    }
    let ledger = world.chain(Chain::Workspace(world.workspace.clone())).await;
    assert_eq!(
        ledger.iter().filter(|what| matches!(what, EventKind::DriftFound { .. })).count(),
        0,
        "nobody has changed anything"
    );
}

#[tokio::test]
async fn the_check_has_the_options_of_the_apply_and_replaces_nothing_again() {
    let world = confirming().await;
    world.applied_run(1).await;
    let replaces = PlanOptions { replace: vec!["terraform_data.a".into()], ..PlanOptions::default() };
    let refreshes = PlanOptions { refresh_only: true, ..PlanOptions::default() };
    let destroys = PlanOptions { destroy: true, ..PlanOptions::default() };
    for (number, options, expected) in
        [(2, replaces, PlanOptions::default()), (3, refreshes.clone(), refreshes), (4, destroys.clone(), destroys)]
    {
        *world.options.lock().unwrap() = options;
        let applied = world.applied_run(number).await;
        let before = last_result(&world, &world.workspace).await.unwrap();
        let check = check_of(&world, &applied, at(20 + u32::from(number))).await.unwrap();
        assert_eq!(check.options, expected);
        let ended = plans(&world, &check.id, Some(CREATES)).await;
        assert_eq!(result(&world, &applied).await, (Changes, Some(check.id)));
        // What is left to destroy or to refresh is no drift.
        assert_eq!(ended.drift.is_some(), expected.is_default());
        assert_eq!(last_result(&world, &world.workspace).await.unwrap() == before, !expected.is_default());
    }
}

#[tokio::test]
async fn a_check_that_the_next_apply_has_overtaken_says_nothing() {
    let world = confirming().await;
    let first = world.applied_run(1).await;
    let check = check_of(&world, &first, at(20)).await.unwrap();
    let second = world.applied_run(2).await;
    let ended = plans(&world, &check.id, Some(CREATES)).await;
    assert_eq!(ended.drift, Some(DriftStatus::Unclear));
    assert_eq!(result(&world, &first).await, (Unclear, Some(check.id)));
    // The second apply has a check of its own, and the first one needs no other.
    assert_eq!(strikes(&world, at(21)).await, 1);
    assert_eq!(result(&world, &second).await.0, Pending);
    assert_eq!(result(&world, &first).await.0, Unclear);
}

#[tokio::test]
async fn a_check_that_fails_is_repeated_twice_and_one_that_was_canceled_is_not() {
    let world = confirming().await;
    let applied = world.applied_run(1).await;
    let mut checks = Vec::new();
    for number in 1..=3 {
        assert_eq!(strikes(&world, at(20 + number)).await, 1);
        let check = result(&world, &applied).await.1.unwrap();
        world.admit(&check).await.unwrap();
        world.prepare(&check).await.unwrap();
        world.conclude(&check, Some("States.TaskFailed")).await.unwrap();
        assert_eq!(result(&world, &applied).await, (Failed, Some(check.clone())));
        checks.push(check);
    }
    checks.dedup();
    assert_eq!((checks.len(), strikes(&world, at(30)).await), (3, 0));

    let applied = world.applied_run(2).await;
    let check = check_of(&world, &applied, at(40)).await.unwrap().id;
    let administrator = world.caller("administrator").await;
    crate::actions::cancel::cancel(&world.context(at(41)), &administrator, &check, &Default::default()).await.unwrap();
    assert_eq!((strikes(&world, at(42)).await, result(&world, &applied).await), (0, (Failed, Some(check))));
}

#[tokio::test]
async fn a_check_waits_for_the_end_of_a_freeze_as_every_run() {
    let world = confirming().await;
    let applied = world.applied_run(1).await;
    let administrator = world.caller("administrator").await;
    let request = FreezeRequest { request_id: "freeze-1".parse().unwrap(), reason: "an incident".into() };
    freeze(&world.context(at(15)), &administrator, Some(&world.workspace), &request).await.unwrap();
    let check = check_of(&world, &applied, at(20)).await.unwrap().id;
    world.admit(&check).await.unwrap();
    assert_eq!(world.run(&check).await.status, Status::Proposed);
    assert_eq!((strikes(&world, at(HOUR)).await, result(&world, &applied).await), (0, (Pending, Some(check))));
}

#[tokio::test]
async fn without_its_bundle_or_its_workspace_no_apply_can_be_checked() {
    let world = confirming().await;
    let applied = world.applied_run(1).await;
    purge_bundle(&world, &applied).await;
    assert_eq!((strikes(&world, at(20)).await, result(&world, &applied).await), (0, (Failed, None)));

    let world = confirming().await;
    let applied = world.applied_run(1).await;
    let (kind, id) = (DocumentKind::Workspace, world.workspace.as_str());
    let etag = get(&world, kind, id).await.unwrap().unwrap().etag;
    let request = DocumentDelete { etag, request_id: "delete-1".parse().unwrap(), validate_only: false };
    let rules = ConfigurationRules { second_person: false };
    let administrator = world.caller("administrator").await;
    change_document::delete(&world.context(at(20)), &rules, &administrator, kind, id, &request).await.unwrap();
    assert_eq!((strikes(&world, at(21)).await, result(&world, &applied).await), (0, (Failed, None)));
}

#[tokio::test]
async fn whoever_dies_while_it_proposes_leaves_one_check_and_no_second() {
    for happened in [false, true] {
        let mut world = confirming().await;
        let applied = world.applied_run(1).await;
        world.faults = Faults::at(1, happened);
        confirm(&world.context(at(20)), BUCKET, &applied, || Some([100; 10])).await.unwrap_err();
        assert_eq!(strikes(&world, at(21)).await, u64::from(!happened));
        let opened = world.chain(Chain::Workspace(world.workspace.clone())).await;
        assert_eq!(opened.iter().filter(|what| matches!(what, EventKind::RunOpened { .. })).count(), 2);
    }
}
