//! States from which no plan may start, and states that an apply could not save. Each rule holds for sealed and kept states.

use plangate_api::{AcknowledgeRequest, DocumentDelete};
use plangate_base::types::{Phase, PlanExit, StoredObject};
use plangate_records::failure::FailureCause;
use plangate_records::protocol::receipt::{Applied, RECEIPT_LIMIT, Receipt, Recovery, UnsavedStateCheck};
use plangate_records::run::failure;
use plangate_records::run::lock::LockState;
use plangate_records::run::state_tracker::{StateComparison, StateTracker};
use plangate_records::state::StateIdentity;

use super::*;
use crate::actions::acknowledge::acknowledge;
use crate::documents;
use crate::ports::objects::{Objects, receipt_key};
use crate::settings::change_document;
use crate::settings::document_write::ConfigurationRules;
use crate::workspaces::state_tracker::StateTrackerRow;

const STALE: Option<ErrorCode> = Some(ErrorCode::NothingToAcknowledge);
const NOT_ACCEPTED: Option<FailureReason> = Some(FailureReason::StateNotAccepted);

fn state(lineage: &str, serial: u64) -> StateIdentity {
    let text = format!("{lineage}-{serial}");
    StateIdentity::Present { lineage: lineage.into(), serial, digest: Digest::of(text.as_bytes()), version_id: text }
}

fn copy_of(run: &RunId) -> Digest {
    Digest::of(format!("unsaved by {run}").as_bytes())
}

fn reason_of(run: &Run) -> Option<FailureReason> {
    run.failure.as_ref().map(|failure| failure.reason)
}

/// The digest in the command that the failure prints.
fn printed_digest(run: &Run) -> Digest {
    let detail = &run.failure.as_ref().unwrap().detail;
    let command = format!("`plangate workspace acknowledge {} --accept-state ", run.workspace);
    detail.split_once(&command).unwrap().1.strip_suffix(" --note TEXT`").unwrap().parse().unwrap()
}

/// A sealed and a kept state, each with serial 2 after an apply of plangate.
async fn worlds() -> [World; 2] {
    let backend = json!({ "bucket": "acme-states", "key": "a", "region": "eu-central-1", "use_lockfile": true });
    let worlds = [World::new().await, World::with(|spec| spec["backend"] = backend.clone()).await];
    // A sealed state that plangate has not created would be the only copy of a migrated one.
    worlds[0].applied_run(100).await;
    worlds[1].write_state(&worlds[1].workspace, "the team's");
    for world in &worlds {
        world.applied_run(1).await;
    }
    worlds
}

impl World {
    fn puts(&self, state: StateIdentity) {
        self.states.lock().unwrap().insert(self.workspace.clone(), state);
    }

    async fn tracker(&self) -> StateTracker {
        StateTrackerRow::load(self, &self.workspace).await.unwrap().tracker
    }

    async fn orders(&self, kind: Kind, number: u8) -> RunId {
        let run = self.try_propose_at(kind, number, at(11)).await.unwrap().id;
        self.admit(&run).await.unwrap();
        self.prepare(&run).await.unwrap();
        run
    }

    /// Ends an ordered plan of the present state. `recovery` is the runner's result, if it finds the copy that the order names.
    async fn ends(&self, run: &RunId, recovery: Option<Recovery>) -> Run {
        self.runner_plans(run, NOTHING, PlanExit::NoChanges);
        if let Some(recovery) = recovery {
            let key = receipt_key(&self.workspace, run, Phase::Plan);
            let stored = Objects::get(&self.objects, &key, None, RECEIPT_LIMIT as u64).await.unwrap().unwrap();
            let mut receipt = Receipt::parse_untrusted(&stored.bytes).unwrap();
            let apply = self.order(run, Phase::Plan).0.unsaved.unwrap().run;
            let check = UnsavedStateCheck { digest: copy_of(&apply), run: apply, recovery };
            receipt.planned.as_mut().unwrap().unsaved = Some(check);
            self.objects.replace(&key, &serde_json::to_vec(&receipt).unwrap());
        }
        if self.intake(run).await.is_ok() {
            self.project(run).await.unwrap();
        }
        self.run(run).await
    }

    async fn reads(&self, number: u8, recovery: Option<Recovery>) -> Run {
        self.ends(&self.orders(Kind::PlanOnly, number).await, recovery).await
    }

    async fn acknowledges(&self, who: &str, fields: serde_json::Value) -> Option<ErrorCode> {
        let events = self.chain(Chain::Workspace(self.workspace.clone())).await.len();
        let mut request = json!({ "request_id": format!("acknowledge-{events}"), "note": "checked" });
        request.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        let request: AcknowledgeRequest = serde_json::from_value(request).unwrap();
        reason(acknowledge(&self.context(at(20)), &self.caller(who).await, &self.workspace, &request).await)
    }

    async fn accepts(&self, digest: Digest) -> Option<ErrorCode> {
        self.acknowledges("administrator", json!({ "accept_state": digest })).await
    }

    async fn discards(&self, digest: Digest) -> Option<ErrorCode> {
        self.acknowledges("administrator", json!({ "discard_state": digest })).await
    }

    async fn lifts(&self, run: &Run) -> Option<ErrorCode> {
        self.acknowledges("administrator", json!({ "run": run.id })).await
    }

    /// An apply with an unknown result. With an exit code, it reports a copy of its state.
    async fn fails_to_save(&self, number: u8, exit_code: Option<i32>) -> RunId {
        let run = self.propose(Kind::Applicable, number).await;
        self.to_applying(&run).await;
        assert!(self.runner_claims(&run));
        if let Some(exit_code) = exit_code {
            let copy = StoredObject { digest: copy_of(&run), ..self.run(&run).await.plan.unwrap().artifact };
            let state = self.state(&self.workspace);
            let errored_state = Some(copy);
            self.runner_tells(
                &run,
                Applied {
                    exit_code,
                    state_before: state.clone(),
                    state_after: state,
                    errored_state,
                    outside_write: None,
                },
            );
        }
        self.conclude(&run, None).await.unwrap();
        assert!(matches!(self.lock().await, LockState::Quarantined { .. }));
        run
    }

    /// The message with which the deletion of the workspace is refused.
    async fn deletion_advice(&self) -> String {
        let (kind, id) = (DocumentKind::Workspace, self.workspace.as_str());
        let etag = documents::get(self, kind, id).await.unwrap().unwrap().etag;
        let request = DocumentDelete { request_id: "delete-1".parse().unwrap(), etag, validate_only: true };
        let (rules, caller) = (ConfigurationRules::default(), self.caller("administrator").await);
        match change_document::delete(&self.context(at(20)), &rules, &caller, kind, id, &request).await {
            Err(Error::Refused(refusal)) => refusal.message,
            _ => panic!("it was not refused"),
        }
    }

    async fn outside_changes(&self) -> usize {
        let ledger = self.chain(Chain::Workspace(self.workspace.clone())).await;
        ledger.iter().filter(|event| matches!(event, EventKind::ChangedOutsideGate { .. })).count()
    }
}

#[tokio::test]
async fn an_older_or_foreign_state_fails_every_plan_until_an_administrator_accepts_its_digest() {
    for replaced in [state("l", 1), state("other", 1), state(&"long".repeat(500), u64::MAX)] {
        for world in worlds().await {
            world.puts(replaced.clone());
            let applicable = world.ends(&world.orders(Kind::Applicable, 2).await, None).await;
            let preview = world.reads(3, None).await;
            assert_eq!([reason_of(&applicable), reason_of(&preview)], [NOT_ACCEPTED; 2]);
            assert_eq!((world.outside_changes().await, world.lock().await), (1, LockState::Free));

            let digest = printed_digest(&applicable);
            let by_an_approver = world.acknowledges("bob", json!({ "accept_state": digest })).await;
            assert_eq!(by_an_approver, Some(ErrorCode::NotPermitted));
            assert_eq!(world.accepts(Digest::of(b"another")).await, STALE);
            assert_eq!(world.accepts(digest).await, None);
            assert_eq!(world.accepts(digest).await, STALE);

            let ledger = world.chain(Chain::Workspace(world.workspace.clone())).await;
            let accepted = |event: &EventKind| matches!(event, EventKind::LockAcknowledged { accepted, .. } if *accepted == Some(digest));
            assert!(ledger.last().is_some_and(accepted));
            assert_eq!(world.reads(4, None).await.compared, Some(StateComparison::AsKnown));
        }
    }
}

#[tokio::test]
async fn a_digest_is_stale_once_a_plan_has_found_another_state() {
    for world in worlds().await {
        world.puts(state("l", 1));
        let older = printed_digest(&world.reads(2, None).await);
        world.puts(state("other", 7));
        let foreign = printed_digest(&world.reads(3, None).await);
        assert_eq!(world.accepts(older).await, STALE);

        // The same serial with other content is only an outside write.
        world.puts(state("l", 2));
        let restored = world.reads(4, None).await;
        assert_eq!((restored.status, restored.external_change().is_some()), (Status::NoChanges, true));
        assert_eq!(world.accepts(foreign).await, STALE);
    }
}

#[tokio::test]
async fn a_state_that_comes_back_after_a_loss_is_compared_with_the_lost_one() {
    let [sealed, kept] = worlds().await;
    for (world, missing) in [(&sealed, NOT_ACCEPTED), (&kept, Some(FailureReason::StateMissing))] {
        world.puts(StateIdentity::None);
        for number in [2, 3] {
            assert_eq!(reason_of(&world.reads(number, None).await), missing);
        }
        world.puts(state("l", 1));
        assert_eq!(reason_of(&world.reads(4, None).await), NOT_ACCEPTED);
        world.puts(state("l", 2));
        assert_eq!(reason_of(&world.reads(5, None).await), None);
    }

    sealed.puts(StateIdentity::None);
    assert_eq!(sealed.accepts(printed_digest(&sealed.reads(6, None).await)).await, None);
    sealed.applied_run(7).await;
}

#[tokio::test]
async fn a_plan_is_compared_with_what_was_recorded_at_its_order_unless_it_overlapped_an_apply() {
    for world in worlds().await {
        let before = world.state(&world.workspace);
        let slow = world.orders(Kind::PlanOnly, 2).await;
        let misled = world.orders(Kind::PlanOnly, 3).await;
        let overlapping = world.orders(Kind::PlanOnly, 4).await;
        let newer = world.write_state(&world.workspace, "the team's");
        world.reads(5, None).await;

        world.puts(before.clone());
        assert_eq!(world.ends(&slow, None).await.status, Status::NoChanges, "it read the state before the team wrote");
        world.puts(state("other", 1));
        assert_eq!(reason_of(&world.ends(&misled, None).await), NOT_ACCEPTED);
        assert!(world.tracker().await.is_current(&newer));

        world.puts(newer);
        world.applied_run(6).await;
        world.puts(state("l", 1));
        let run = world.ends(&overlapping, None).await;
        assert_eq!((run.status, run.compared), (Status::NoChanges, Some(StateComparison::Unclear)));
        assert!(!world.tracker().await.is_current(&state("l", 1)), "no merge applies that plan");
    }
}

#[tokio::test]
async fn a_wrong_checksum_names_the_older_state_that_causes_it() {
    for (found, expected) in [(state("l", 1), NOT_ACCEPTED), (state("l", 3), Some(FailureReason::InitFailed))] {
        let [_, world] = worlds().await;
        let run = world.orders(Kind::PlanOnly, 2).await;
        let mut receipt = world.receipt(&run, Phase::Plan);
        receipt.failure = Some(failure(FailureReason::InitFailed, "the checksum"));
        receipt.failure.as_mut().unwrap().cause = Some(FailureCause::StateChecksum);
        receipt.state = Some(found);
        world.write_receipt(&receipt);
        world.intake(&run).await.unwrap_err();

        let run = world.run(&run).await;
        assert_eq!(
            (reason_of(&run), run.failure.as_ref().unwrap().cause),
            (expected, Some(FailureCause::StateChecksum))
        );
        if expected == NOT_ACCEPTED {
            assert_eq!(world.accepts(printed_digest(&run)).await, None);
        }
    }
}

#[tokio::test]
async fn an_unsaved_state_is_the_only_copy_until_its_content_is_back_whatever_the_serial() {
    // Without an exit code, the apply has stored its copy and reported nothing.
    for (exit_code, serial, recovery) in
        [(Some(1), 9, Recovery::Extended), (Some(1), 1, Recovery::Exact), (None, 3, Recovery::Exact)]
    {
        for world in worlds().await {
            let outdated = world.state(&world.workspace);
            world.fails_to_save(2, exit_code).await;
            let look = world.reads(3, Some(Recovery::Incomplete)).await;
            assert_eq!((reason_of(&look), world.lifts(&look).await), (NOT_ACCEPTED, STALE));
            assert!(!world.tracker().await.is_current(&outdated));

            world.write_state(&world.workspace, "an unrelated change");
            assert_eq!(reason_of(&world.reads(4, Some(Recovery::Incomplete)).await), NOT_ACCEPTED);
            assert_eq!(reason_of(&world.reads(5, None).await), NOT_ACCEPTED);
            assert!(world.holds_only_copy().await);

            world.puts(state("l", serial));
            let look = world.reads(6, Some(recovery)).await;
            assert_eq!((look.status, world.holds_only_copy().await), (Status::NoChanges, false));
            assert_eq!(world.order(&world.orders(Kind::PlanOnly, 7).await, Phase::Plan).0.unsaved, None);
            assert_eq!(world.lifts(&look).await, None);
            world.applied_run(8).await;
        }
    }
}

#[tokio::test]
async fn accepting_the_outdated_state_keeps_each_copy_until_it_is_discarded() {
    for world in worlds().await {
        let mut copies = Vec::new();
        for number in [10, 20] {
            copies.push(copy_of(&world.fails_to_save(number, Some(1)).await));
            let refused = world.reads(number + 1, Some(Recovery::Incomplete)).await;
            assert_eq!(world.accepts(printed_digest(&refused)).await, None);
            assert!(matches!(world.lock().await, LockState::Quarantined { .. }), "nobody has read a plan of it");
            assert_eq!(world.lifts(&world.reads(number + 2, Some(Recovery::Incomplete)).await).await, None);
        }
        world.applied_run(30).await;

        assert_eq!(world.discards(Digest::of(b"another")).await, STALE);
        for copy in copies.into_iter().rev() {
            assert!(world.deletion_advice().await.contains(&format!("--discard-state {copy} ")));
            assert_eq!(world.discards(copy).await, None);
        }
        assert!(!world.holds_only_copy().await);
    }
}

#[tokio::test]
async fn discarding_the_copy_does_not_accept_the_outdated_state() {
    for world in worlds().await {
        let run = world.fails_to_save(2, Some(1)).await;
        assert_eq!(world.discards(copy_of(&run)).await, None);
        assert!(!world.holds_only_copy().await);
        assert_eq!(reason_of(&world.reads(3, None).await), NOT_ACCEPTED);
    }
}

#[tokio::test]
async fn without_a_whole_copy_acknowledging_ends_it() {
    for exit_code in [None, Some(2)] {
        let [_, world] = worlds().await;
        world.fails_to_save(2, exit_code).await;
        let advice = world.deletion_advice().await;
        assert!(advice.contains("plangate workspace get") && !advice.contains("#recover-a-state"), "{advice}");
        let backend = json!({ "bucket": "acme-states", "key": "b", "region": "eu-central-1", "use_lockfile": true });
        assert_eq!(world.sets(5, json!({ "backend": backend })).await, Some(ErrorCode::WrongMigrationStatus));

        let look = world.reads(3, None).await;
        assert_eq!(look.unsaved_state.is_some(), exit_code.is_none(), "a crash leaves only a part of the state");
        assert_eq!(world.lifts(&look).await, None);
        assert!(!world.holds_only_copy().await);
    }
}

#[tokio::test]
async fn the_unsaved_state_of_an_earlier_release_is_found_in_its_run() {
    for world in worlds().await {
        let run = world.fails_to_save(2, Some(1)).await;
        let mut row = StateTrackerRow::load(&world, &world.workspace).await.unwrap();
        let mut stored = serde_json::to_value(&row.tracker).unwrap();
        let fields = stored.as_object_mut().unwrap();
        fields.retain(|name, _| {
            ["schema", "workspace", "moves", "seen", "unsettled", "applied"].contains(&name.as_str())
        });
        // That release had it only for a kept state, also after the acknowledgement.
        if world.run(&run).await.kept_backend().is_some() {
            fields.remove("unsettled");
            fields.insert("unsaved".into(), json!({ "run": run, "outdated": world.state(&world.workspace) }));
        }
        row.tracker = serde_json::from_value(stored).unwrap();
        world.store.transact(vec![row.put().unwrap()]).await.unwrap();

        assert!(world.holds_only_copy().await);
        assert_eq!(reason_of(&world.reads(3, None).await), NOT_ACCEPTED);
        assert_eq!(world.discards(copy_of(&run)).await, None);
        assert!(!world.holds_only_copy().await);
    }
}
