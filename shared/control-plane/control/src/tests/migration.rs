//! The status of a migration: what sets it, and what it lets runs do. The CLI's tests explore the orders of its commands.

mod baselines;
mod first_applies;
mod in_place;
mod old_states;
mod refused_states;

use plangate_api::{AdoptRequest, ErrorCode, FreezeRequest, MigrationRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_overview::{Judged, explain};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::failure::FailureReason;
use plangate_records::migration::{MigrationRecord, MigrationStatus, MigrationStep};
use plangate_records::run::freeze::{FreezeCause, Frozen};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::EngineName;
use serde_json::json;

use super::current_configuration::{judged, proposes};
use super::state_tracker::adoption;
use super::world::{CREATES, NOTHING, World, at};
use crate::actions::adopt::adopt;
use crate::actions::{freeze, migrate};
use crate::advice::statuses;
use crate::error::Error;
use crate::ports::store::{Store, Write};
use crate::table::keys::{format_key, migration_key};
use crate::table::rows::LockRow;
use crate::upgrade;
use crate::waiting::former_freezes;

const OLD_STATE: &str = "s3://acme-states/payments.tfstate";

fn reason<T>(result: Result<T, Error>) -> Option<ErrorCode> {
    result.err().map(|error| if let Error::Refused(refusal) = error { refusal.reason } else { panic!("{error}") })
}

impl World {
    /// A workspace that has planned in side-by-side mode, which has then ended.
    async fn after_trial() -> Self {
        let beside = json!({ "bucket": "acme-states", "key": "payments.tfstate", "region": "eu-central-1" });
        let world = Self::with(|spec| spec["beside"] = beside).await;
        let look = world.looking(200).await;
        world.looks(&look, None).await;
        assert_eq!(world.migration_status().await, Some(MigrationStatus::Beside));

        let id = world.workspace.to_string();
        world.put(DocumentKind::Workspace, &id, Self::spec(&id, "payments", "sealed")).await;
        world
    }

    async fn migration(&self) -> MigrationRecord {
        migrate::read(self, &self.caller("ana").await, &self.workspace).await.unwrap().migration
    }

    /// As `plangate status` gets it.
    async fn migration_status(&self) -> Option<MigrationStatus> {
        let all = statuses(self, &self.caller("ana").await, std::slice::from_ref(&self.workspace)).await.unwrap();
        all[&self.workspace].migration
    }

    async fn adopts(&self, request: &AdoptRequest) -> Result<(), Error> {
        adopt(&self.context(at(1)), &self.caller("administrator").await, &self.workspace, request).await.map(drop)
    }

    async fn copies(&self, text: &str) {
        self.adopts(&adoption(&format!("adoption-{text}"), text)).await.unwrap();
        self.write_state(&self.workspace, text);
    }

    /// Asks to replace the present state.
    async fn replaces(&self, text: &str) -> Option<ErrorCode> {
        let replaces = self.state(&self.workspace).digest();
        reason(self.adopts(&AdoptRequest { replaces, ..adoption(&format!("replace-{text}"), text) }).await)
    }

    async fn records(&self, role: &str, id: &str, step: MigrationStep) -> Option<ErrorCode> {
        let request = MigrationRequest { request_id: format!("migration-{id}").parse().unwrap(), step };
        reason(migrate::record(&self.context(at(1)), &self.caller(role).await, &self.workspace, &request).await)
    }

    async fn changes_freeze(&self, is_frozen: bool, reason: &str) {
        let request =
            FreezeRequest { request_id: format!("frozen-{is_frozen}").parse().unwrap(), reason: reason.to_owned() };
        let (context, caller, scope) = (self.context(at(1)), self.caller("administrator").await, Some(&self.workspace));
        match is_frozen {
            true => freeze::freeze(&context, &caller, scope, &request).await.unwrap(),
            false => freeze::lift(&context, &caller, scope, &request).await.unwrap(),
        }
    }

    /// Stores a freeze as releases before 0.9 did.
    pub(super) async fn has_former_freeze(&self, reason: &str) {
        let mut lock = LockRow::load(self, &self.workspace).await.unwrap();
        let by = self.caller("administrator").await.actor().clone();
        lock.lock.frozen = Some(Frozen { by, at: at(1), reason: reason.to_owned(), cause: None });
        self.transact(vec![lock.put().unwrap()]).await.unwrap();
    }

    /// That release only froze the workspace.
    async fn leaves_as_release_0_5(&self) {
        self.has_former_freeze(former_freezes::LEFT).await;
        assert_eq!(former_freezes::convert(self, 10).await.unwrap(), 1);
    }

    /// Applies a run without changes, as `repo adopt --verify` does.
    async fn verifies(&self, number: u8) -> Run {
        let first = proposes(self, "ana", number, "bundle", json!({})).await.unwrap();
        assert_eq!(judged(self, &first, NOTHING).await, None);
        let again = json!({ "derived_from": first, "make_current": true });
        let run = proposes(self, "ana", number + 1, "bundle", again).await.unwrap();
        assert_eq!(judged(self, &run, NOTHING).await, None);

        self.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
        self.authorize(&run, at(7)).await.unwrap();
        self.runner_applies(&run, 0);
        self.conclude(&run, None).await.unwrap()
    }

    async fn is_refused_at_admission(&self, number: u8) -> bool {
        let run = self.propose(Kind::Applicable, number).await;
        self.admit(&run).await.unwrap();
        self.run(&run).await.failure.is_some_and(|failure| failure.reason == FailureReason::StateNotAdopted)
    }

    /// Leaves what release 0.5 would have stored.
    async fn forgets_migration(&self) {
        let key = migration_key(&self.workspace);
        let version = self.store.get(&key).await.unwrap().unwrap().version;
        self.store.transact(vec![Write::Delete(key, version)]).await.unwrap();
    }

    async fn failure_of_plan(&self, number: u8) -> Option<FailureReason> {
        let run: RunId = self.propose(Kind::Applicable, number).await;
        judged(self, &run, CREATES).await
    }
}

#[tokio::test]
async fn a_workspace_that_never_had_another_tool_has_no_status() {
    let world = World::new().await;
    world.applied_run(1).await;
    assert_eq!(world.migration().await, MigrationRecord::default());
    assert!(world.store.get(&migration_key(&world.workspace)).await.unwrap().is_none());
}

#[tokio::test]
async fn after_a_trial_no_run_starts_until_the_state_is_adopted_or_an_administrator_starts_empty() {
    let world = World::after_trial().await;
    assert_eq!(world.migration_status().await, Some(MigrationStatus::AwaitingState));
    assert!(world.is_refused_at_admission(1).await);
    assert!(world.run(&RunId::new(at(1), [1; 10])).await.failure.unwrap().detail.contains(OLD_STATE));
    let look = world.looking(2).await;
    assert_eq!(world.looks(&look, Some(CREATES)).await.status, Status::Planned);

    assert_eq!(world.records("bob", "1", MigrationStep::StartEmpty {}).await, Some(ErrorCode::NotPermitted));
    assert_eq!(world.records("administrator", "2", MigrationStep::StartEmpty {}).await, None);
    world.applied_run(3).await;
    assert_eq!(world.migration_status().await, None, "only an adopted state is verified");
    assert_eq!(
        world.records("administrator", "3", MigrationStep::Retire {}).await,
        Some(ErrorCode::WrongMigrationStatus)
    );
    let ledger = world.chain(Chain::Workspace(world.workspace.clone())).await;
    assert!(ledger.contains(&EventKind::MigrationRecorded { migration: None }));
}

#[tokio::test]
async fn an_adoption_whose_upload_has_failed_or_was_overwritten_lets_nothing_be_applied() {
    let world = World::after_trial().await;
    world.adopts(&adoption("adoption-1", "copy")).await.unwrap();
    assert_eq!(world.failure_of_plan(1).await, Some(FailureReason::StateNotAdopted));
    world.write_state(&world.workspace, "edited");
    assert_eq!(world.failure_of_plan(2).await, Some(FailureReason::StateNotAdopted));
    assert_eq!(world.replaces("newer").await, Some(ErrorCode::NotAdoptable));

    world.adopts(&AdoptRequest { by_hand: true, ..adoption("adoption-2", "copy") }).await.unwrap();
    world.applied_run(3).await;
    assert_eq!(world.migration_status().await, Some(MigrationStatus::Verified));
}

#[tokio::test]
async fn a_verified_copy_is_replaced_until_an_apply_with_changes_begins_and_then_needs_a_person_again() {
    let world = World::after_trial().await;
    world.copies("first").await;
    world.verifies(1).await;
    assert_eq!(world.migration_status().await, Some(MigrationStatus::Verified));

    assert_eq!(world.replaces("second").await, None);
    world.write_state(&world.workspace, "second");
    let run = world.propose(Kind::Applicable, 3).await;
    world.to_applying(&run).await;
    assert!(world.run(&run).await.findings().iter().any(|finding| finding.reason == "state-written-outside"));
    assert_eq!(world.replaces("third").await, Some(ErrorCode::NotAdoptable));

    world.runner_applies(&run, 1);
    world.conclude(&run, None).await.unwrap();
    assert_eq!(world.replaces("fourth").await, Some(ErrorCode::NotAdoptable));
    assert_eq!(world.migration_status().await, Some(MigrationStatus::Adopted));
    world.applied_run(4).await;
    assert_eq!(world.records("administrator", "1", MigrationStep::Retire {}).await, None);
    assert_eq!(world.migration_status().await, Some(MigrationStatus::Retired));
}

#[tokio::test]
async fn a_verifying_run_has_one_line_and_another_if_the_other_engine_wrote_the_state() {
    for (engine, lines) in [(EngineName::Opentofu, 1), (EngineName::Terraform, 2)] {
        let world = World::new().await;
        world.adopts(&AdoptRequest { engine: Some(engine), ..adoption("adoption-1", "copy") }).await.unwrap();
        world.write_state(&world.workspace, "copy");

        let run = world.verifies(1).await;
        assert_eq!(explain(run.findings(), &Judged::default()).len(), lines);
        assert_eq!(run.findings().iter().any(|finding| finding.reason == "engine-changed"), lines == 2);
        let next = world.applied_run(3).await;
        assert!(world.run(&next).await.findings().iter().all(|finding| finding.reason != "engine-changed"));
    }
}

#[tokio::test]
async fn after_leaving_only_a_new_adoption_of_the_exported_state_lets_plangate_apply() {
    let world = World::after_trial().await;
    world.copies("first").await;
    world.applied_run(1).await;
    let waiting = world.propose(Kind::Applicable, 2).await;
    world.to_approval(&waiting).await;
    world.changes_freeze(true, "year-end change freeze").await;

    assert_eq!(world.records("administrator", "1", MigrationStep::Leave { exported: None }).await, None);
    assert_eq!(world.run(&waiting).await.status, Status::Canceled);
    assert_eq!(world.replaces("early").await, Some(ErrorCode::NotAdoptable), "nothing is exported yet");
    world.changes_freeze(false, "the freeze is over").await;
    assert!(world.is_refused_at_admission(3).await);
    assert_eq!(world.migration_status().await, Some(MigrationStatus::Left));
    for (id, step) in [("2", MigrationStep::StartEmpty {}), ("3", MigrationStep::Retire {})] {
        assert_eq!(world.records("administrator", id, step).await, Some(ErrorCode::WrongMigrationStatus));
    }

    let exported = world.state(&world.workspace).digest();
    assert_eq!(world.records("administrator", "4", MigrationStep::Leave { exported }).await, None);
    let edited = AdoptRequest { replaces: Some(Digest::of(b"edited")), ..adoption("adoption-2", "later") };
    assert_eq!(reason(world.adopts(&edited).await), Some(ErrorCode::NotAdoptable));
    assert_eq!(world.replaces("later").await, None);
    world.write_state(&world.workspace, "later");
    world.applied_run(4).await;
}

#[tokio::test]
async fn an_approved_run_is_not_applied_if_leaving_has_not_canceled_it() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();

    world.leaves_as_release_0_5().await;
    assert_eq!(world.migration_status().await, Some(MigrationStatus::Left));
    world.changes_freeze(false, "by mistake").await;
    world.authorize(&run, at(7)).await.unwrap_err();
    assert_eq!(world.run(&run).await.failure.unwrap().reason, FailureReason::StateNotAdopted);
}

#[tokio::test]
async fn a_persons_freeze_with_the_words_of_leaving_is_only_a_freeze() {
    let world = World::new().await;
    world.changes_freeze(true, former_freezes::LEFT).await;
    assert_eq!(former_freezes::convert(&world, 10).await.unwrap(), 0);
    assert_eq!(world.migration_status().await, None);
    world.changes_freeze(false, "over").await;
    world.applied_run(1).await;
}

#[tokio::test]
async fn the_upgrade_gives_each_freeze_its_cause() {
    for (reason, cause, status) in [
        (former_freezes::LEFT, FreezeCause::Left, Some(MigrationStatus::Left)),
        (former_freezes::DELETED, FreezeCause::Requested, None),
        ("an incident", FreezeCause::Requested, None),
    ] {
        let world = World::new().await;
        world.has_former_freeze(reason).await;
        assert!(world.get(&format_key()).await.unwrap().is_none(), "the table has an older format");
        while !upgrade::migrate(&world.context(at(7)), "eu-west-1").await.unwrap().done {}

        let frozen = LockRow::load(&world, &world.workspace).await.unwrap().lock.frozen.unwrap();
        assert_eq!((frozen.cause, frozen.reason.as_str(), frozen.at), (Some(cause), reason, at(1)));
        assert_eq!(world.migration_status().await, status);
    }
}

#[tokio::test]
async fn a_state_in_a_target_account_is_adopted_by_hand() {
    let world = World::with(|spec| spec["state"]["bucket"] = json!("in-the-target-account")).await;
    assert_eq!(reason(world.adopts(&adoption("adoption-1", "copy")).await), Some(ErrorCode::NotAdoptable));
    world.adopts(&AdoptRequest { by_hand: true, ..adoption("adoption-2", "copy") }).await.unwrap();
    assert_eq!(world.failure_of_plan(1).await, Some(FailureReason::StateNotAdopted), "it is not there yet");

    world.write_state(&world.workspace, "copy");
    world.verifies(2).await;
    assert_eq!(world.records("administrator", "1", MigrationStep::Retire {}).await, None);
}

#[tokio::test]
async fn the_status_of_release_0_5_is_derived_at_each_stage() {
    let world = World::after_trial().await;
    world.forgets_migration().await;
    assert_eq!(world.migration_status().await, Some(MigrationStatus::AwaitingState));
    assert_eq!(world.failure_of_plan(1).await, Some(FailureReason::StateNotAdopted));

    world.copies("copy").await;
    let adopted = world.migration().await;
    world.forgets_migration().await;
    assert_eq!(world.migration().await, MigrationRecord { source: None, ..adopted });

    world.verifies(2).await;
    let verified = world.migration().await;
    assert_eq!((verified.status, verified.adopted), (Some(MigrationStatus::Verified), Some(Digest::of(b"copy"))));
    assert_eq!(verified.replaceable, Vec::from_iter(world.state(&world.workspace).digest()));
    assert_eq!(world.migration_status().await, None, "`status` cannot know whether it is retired");

    world.applied_run(4).await;
    assert_eq!(world.replaces("newer").await, Some(ErrorCode::NotAdoptable));
    world.leaves_as_release_0_5().await;
    assert_eq!(world.replaces("after-leaving").await, None);
}

#[tokio::test]
async fn a_state_that_was_copied_by_hand_after_a_trial_of_release_0_5_is_applied() {
    let world = World::after_trial().await;
    world.forgets_migration().await;
    world.write_state(&world.workspace, "copy");
    world.applied_run(1).await;
    assert_eq!(world.migration().await.adopted, Some(Digest::of(b"copy")));
}
