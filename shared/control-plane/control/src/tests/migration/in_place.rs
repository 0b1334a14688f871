//! A workspace that keeps its state in the team's own backend.

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::Offered;
use plangate_records::protocol::receipt::{Applied, OutsideWrite};
use plangate_records::state::StateIdentity;
use serde_json::Value;

use super::*;
use crate::actions::backend_change::note_push;
use crate::documents::find_workspace;
use crate::steps::guard::Route;
use crate::table::rows::RunRow;
use crate::tests::readers::publish;
use crate::tests::reviews::review::automatic;
use crate::workspaces::kept_backend::BranchBackend;
use crate::workspaces::outputs::offers;

pub(super) const OWN: u8 = 5;
const REFUSED: Option<ErrorCode> = Some(ErrorCode::WrongMigrationStatus);

fn backend(key: &str) -> Value {
    json!({ "bucket": "acme-states", "key": key, "region": "eu-central-1", "use_lockfile": true })
}

pub(super) fn kept(key: &str) -> Value {
    json!({ "backend": backend(key) })
}

impl World {
    /// A workspace that approves automatically, and whose state the team has applied.
    pub(super) async fn in_place() -> Self {
        let world = Self::without_kept_state().await;
        world.write_state(&world.workspace, "the team's");
        world
    }

    pub(super) async fn without_kept_state() -> Self {
        Self::with(|spec| {
            automatic(spec);
            spec["backend"] = backend("payments.tfstate");
        })
        .await
    }

    pub(super) async fn route_of(&self, number: u8) -> Route {
        let run = self.propose(Kind::Applicable, number).await;
        self.to_judgement(&run, CREATES).await.route
    }

    /// Applies a run that needs a person.
    pub(super) async fn applies_after_asking(&self, number: u8) -> RunId {
        let run = self.asks(number).await;
        self.runner_applies(&run, 0);
        assert_eq!(self.conclude(&run, None).await.unwrap().status, Status::Applied);
        run
    }

    pub(super) async fn asks(&self, number: u8) -> RunId {
        let run = self.propose(Kind::Applicable, number).await;
        assert_eq!(self.to_judgement(&run, CREATES).await.route, Route::Ask);
        self.ask(&run).await.unwrap();
        self.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
        self.authorize(&run, at(7)).await.unwrap();
        run
    }

    /// Why a plan that finds no state fails.
    async fn failure_without_state(&self, number: u8) -> Option<FailureReason> {
        let run = self.looking(number).await;
        self.runner_has_planned(&run, CREATES, plangate_base::types::PlanExit::Changes, StateIdentity::None);
        let _ = self.intake(&run).await;
        self.run(&run).await.failure.map(|failure| failure.reason)
    }

    /// Writes the state from outside after the apply of `run`. All runs of this world share their times, so that one moves back.
    async fn is_written_after(&self, run: &RunId) {
        let mut row = RunRow::load(self, run).await.unwrap();
        row.run.ended_at = Some(at(1));
        self.store.transact(vec![row.put().unwrap()]).await.unwrap();
        self.write_state(&self.workspace, "from a laptop");
    }

    async fn is_undecided(&self) -> bool {
        migrate::read(self, &self.caller("ana").await, &self.workspace).await.unwrap().undecided
    }
}

#[tokio::test]
async fn the_first_apply_and_the_one_after_a_write_from_outside_need_a_person() {
    let world = World::in_place().await;
    let first = world.applies_after_asking(1).await;
    let order = world.order(&first, plangate_base::types::Phase::Apply).0;
    assert_eq!(order.state.url(), OLD_STATE);
    assert_eq!((world.migration_status().await, world.holds_only_copy().await), (None, false));

    world.is_written_after(&first).await;
    world.applies_after_asking(2).await;
    let ledger = world.chain(Chain::Workspace(world.workspace.clone())).await;
    assert_eq!(ledger.iter().filter(|event| matches!(event, EventKind::ChangedOutsideGate { .. })).count(), 1);
    assert_eq!(world.route_of(3).await, Route::Review);
}

#[tokio::test]
async fn a_missing_state_fails_the_plan_unless_it_was_started_empty_and_none_has_existed_since() {
    let world = World::without_kept_state().await;
    assert_eq!(world.failure_without_state(1).await, Some(FailureReason::StateMissing));
    assert!(world.is_undecided().await);

    assert_eq!(world.records("bob", "1", MigrationStep::StartEmpty {}).await, Some(ErrorCode::NotPermitted));
    assert_eq!(world.records("administrator", "2", MigrationStep::StartEmpty {}).await, None);
    assert_eq!(world.failure_without_state(2).await, None);
    world.applies_after_asking(3).await;

    assert_eq!(world.failure_without_state(4).await, Some(FailureReason::StateMissing));
    assert!(!world.is_undecided().await, "the installer must not start it again");
    assert_eq!(world.records("administrator", "3", MigrationStep::StartEmpty {}).await, None);
    assert_eq!(world.failure_without_state(5).await, None);
}

#[tokio::test]
async fn starting_empty_ends_with_a_state_that_the_team_creates_and_with_another_location() {
    let world = World::without_kept_state().await;
    assert_eq!(world.records("administrator", "1", MigrationStep::StartEmpty {}).await, None);
    world.write_state(&world.workspace, "the team's");
    world.looks(&world.looking(1).await, None).await;
    assert_eq!(world.failure_without_state(2).await, Some(FailureReason::StateMissing));

    let world = World::without_kept_state().await;
    assert_eq!(world.records("administrator", "1", MigrationStep::StartEmpty {}).await, None);
    assert_eq!(world.sets(OWN, kept("typo.tfstate")).await, None);
    assert_eq!(world.failure_without_state(1).await, Some(FailureReason::StateMissing));
}

#[tokio::test]
async fn a_location_has_one_workspace() {
    let world = World::in_place().await;
    let location = json!({ "bucket": "acme-states", "key": "payments.tfstate", "region": "eu-central-1" });
    for fields in [kept("payments.tfstate"), json!({ "beside": location }), json!({ "old_state": OLD_STATE })] {
        assert!(world.sets(6, fields.clone()).await.is_some(), "{fields}");
    }
    assert_eq!(world.sets(6, kept("other.tfstate")).await, None);

    assert_eq!(world.deletes(false).await, None);
    assert_eq!(world.sets(7, kept("payments.tfstate")).await, None);
}

#[tokio::test]
async fn a_plan_is_not_applied_after_the_locks_have_changed_and_they_do_not_change_during_an_apply() {
    let mut other = kept("payments.tfstate");
    other["backend"]["dynamodb_table"] = json!("arn:aws:dynamodb:eu-central-1:111122223333:table/locks");

    let world = World::in_place().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    assert_eq!(world.sets(OWN, other.clone()).await, None);
    assert_eq!(world.run(&run).await.status, Status::Canceled);

    let world = World::in_place().await;
    world.asks(1).await;
    assert_eq!(world.sets(OWN, other).await, Some(ErrorCode::InUse));
}

/// A plan of a configuration whose backend has these locks.
fn plan_with(locks: &Value) -> String {
    let mut document: Value = serde_json::from_str(CREATES).unwrap();
    document["plangate_setup"] = json!({ "backend_locks": locks });
    document.to_string()
}

#[tokio::test]
async fn every_configuration_is_planned_and_only_one_with_a_common_lock_is_applied() {
    for (locks, has_finding, is_applied) in [
        (json!({ "use_lockfile": true }), false, true),
        (json!({ "use_lockfile": true, "dynamodb_table": "locks" }), true, true),
        (json!({ "dynamodb_table": "locks" }), true, false),
        (json!({}), true, false),
    ] {
        let world = World::in_place().await;
        let preview = world.propose(Kind::PlanOnly, 1).await;
        assert_eq!(world.to_judgement(&preview, &plan_with(&locks)).await.route, Route::Planned);
        let findings = world.run(&preview).await.findings().to_vec();
        assert_eq!(findings.iter().any(|finding| finding.reason == "locks-changed"), has_finding, "{locks}");

        let run = world.propose(Kind::Applicable, 2).await;
        world.admit(&run).await.unwrap();
        world.prepare(&run).await.unwrap();
        world.runner_plans(&run, &plan_with(&locks), plangate_base::types::PlanExit::Changes);
        world.intake(&run).await.unwrap();
        world.project(&run).await.unwrap();
        assert_eq!(world.guard(&run).await.is_ok(), is_applied, "{locks}");
        let failure = world.run(&run).await.failure.map(|failure| failure.reason);
        assert_eq!(failure, (!is_applied).then_some(FailureReason::BackendChanged));
    }
}

#[tokio::test]
async fn a_waiting_plan_outlives_a_further_lock_but_not_a_branch_that_has_left_its_own() {
    let mut both = kept("payments.tfstate");
    both["backend"]["dynamodb_table"] = json!("arn:aws:dynamodb:eu-central-1:111122223333:table/locks");

    for (of_branch, is_applied) in
        [(json!({ "use_lockfile": true }), true), (json!({ "dynamodb_table": "locks" }), false)]
    {
        let world = World::in_place().await;
        let run = world.propose(Kind::Applicable, 1).await;
        world.plans_to_approval(&run, &plan_with(&json!({ "use_lockfile": true }))).await;
        assert_eq!(world.sets(OWN, both.clone()).await, None);
        let pushed = world.propose(Kind::PlanOnly, 2).await;
        world.to_judgement(&pushed, &plan_with(&of_branch)).await;
        BranchBackend::Named(Some(pushed)).record(&world, &world.workspace).await.unwrap();

        world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
        assert_eq!(world.authorize(&run, at(7)).await.is_ok(), is_applied);
        let failure = world.run(&run).await.failure.map(|failure| failure.reason);
        assert_eq!(failure, (!is_applied).then_some(FailureReason::BackendChanged));
    }
}

#[tokio::test]
async fn another_location_in_the_setting_or_on_the_branch_ends_the_waiting_runs() {
    for is_on_branch in [false, true] {
        let world = World::in_place().await;
        let holder = world.propose(Kind::Applicable, 1).await;
        world.to_approval(&holder).await;
        let queued = world.propose(Kind::Applicable, 2).await;

        if is_on_branch {
            let result = ReportedResult::Failed { message: "moved".into(), left_state: Some(OLD_STATE.into()) };
            let backend = serde_json::from_value(backend("payments.tfstate")).unwrap();
            note_push(&world.context(at(6)), &world.workspace, &backend, &result).await.unwrap();
        } else {
            assert_eq!(world.sets(OWN, kept("moved.tfstate")).await, None);
        }
        for run in [holder, queued] {
            assert_eq!(world.run(&run).await.status, Status::Canceled);
        }
    }
}

#[tokio::test]
async fn nothing_is_applied_to_a_state_that_the_branch_has_left() {
    for (left, is_applied) in [(OLD_STATE, false), ("s3://acme-states/earlier.tfstate", true)] {
        let world = World::in_place().await;
        let run = world.propose(Kind::Applicable, 1).await;
        world.to_approval(&run).await;
        world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();

        BranchBackend::Left(left.to_owned()).record(&world, &world.workspace).await.unwrap();
        assert_eq!(world.authorize(&run, at(7)).await.is_ok(), is_applied);
    }
}

#[tokio::test]
async fn a_write_during_an_apply_is_in_the_ledger_and_the_next_run_needs_a_person() {
    for is_found in [true, false] {
        let world = World::in_place().await;
        let run = world.asks(1).await;
        assert!(world.runner_claims(&run));
        let version = StateIdentity::Present {
            lineage: "l".into(),
            serial: 3,
            version_id: "lost".into(),
            digest: Digest::of(b"lost"),
        };
        let write =
            if is_found { OutsideWrite::Found { version: version.clone() } } else { OutsideWrite::Unchecked {} };
        world.runner_tells(&run, Applied { outside_write: Some(write), ..world.engine(&run, 0) });
        assert_eq!(world.conclude(&run, None).await.unwrap().status, Status::Applied);

        let ledger = world.chain(Chain::Workspace(world.workspace.clone())).await;
        let named = ledger.into_iter().find_map(|event| match event {
            EventKind::ChangedOutsideGate { after, .. } => Some(after.state),
            _ => None,
        });
        assert_eq!(named, is_found.then_some(version));
        assert_eq!(world.route_of(2).await, if is_found { Route::Ask } else { Route::Review });
    }
}

#[tokio::test]
async fn a_sealed_state_is_not_left_behind_and_a_kept_one_is_sealed_by_an_adoption() {
    let sealed = World::new().await;
    sealed.applied_run(1).await;
    assert_eq!(sealed.sets(OWN, kept("payments.tfstate")).await, REFUSED);
    assert_eq!(World::after_trial().await.sets(OWN, kept("payments.tfstate")).await, None);

    let world = World::in_place().await;
    world.applies_after_asking(1).await;
    assert_eq!(reason(world.adopts(&adoption("adoption-1", "copy")).await), Some(ErrorCode::NotAdoptable));
    for (id, step) in [("1", MigrationStep::Retire {}), ("2", MigrationStep::Leave { exported: None })] {
        assert_eq!(world.records("administrator", id, step).await, REFUSED);
    }

    assert_eq!(world.sets(OWN, json!({})).await, None);
    assert_eq!(world.migration().await.source.as_deref(), Some(OLD_STATE));
    assert!(world.is_refused_at_admission(2).await);
    world.copies("copy").await;
    world.verifies(3).await;
    assert_eq!(world.sets(OWN, kept("payments.tfstate")).await, REFUSED);
    world.exports().await;
    assert_eq!(world.sets(OWN, kept("payments.tfstate")).await, None);
    world.applied_run(5).await;
}

#[tokio::test]
async fn after_a_write_from_outside_only_a_reader_with_its_own_backend_gets_outputs() {
    let (keeping, sealed) = (WorkspaceId::new([6; 10]), WorkspaceId::new([7; 10]));
    let world = World::in_place().await;
    let reads = json!([{ "workspace": world.workspace }]);
    let source = json!({ "backend": backend("payments.tfstate"), "output_readers": [keeping, sealed] });
    assert_eq!(world.sets(OWN, source).await, None);
    assert_eq!(world.sets(6, json!({ "backend": backend("app.tfstate"), "reads": reads })).await, None);
    assert_eq!(world.sets(7, json!({ "reads": reads })).await, None);
    let offered = async |reader: &WorkspaceId| {
        let spec = find_workspace(&world, reader).await.unwrap().unwrap();
        let offer = offers(&world, &world, reader, &spec).await.unwrap().remove(0);
        (matches!(offer.outputs, Offered::Published(_)), offer.live.is_some())
    };

    let first = world.applied_run(1).await;
    publish(&world, &first, None);
    assert_eq!([offered(&keeping).await, offered(&sealed).await], [(true, true), (true, false)]);
    world.is_written_after(&first).await;
    world.looks(&world.looking(2).await, None).await;
    assert_eq!([offered(&keeping).await, offered(&sealed).await], [(true, true), (false, false)]);
    publish(&world, &world.applied_run(3).await, None);
    assert_eq!(offered(&sealed).await, (true, false));
}
