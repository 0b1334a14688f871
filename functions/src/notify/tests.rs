//! What people see of a run, whatever Slack does meanwhile.

mod changes;
mod news;
mod on_merge;
mod pull_requests;

use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, Phase};
use plangate_control::Error;
use plangate_control::StepContext;
use plangate_control::actions::callbacks::{PrivateReply, store_reply};
use plangate_control::background::notices::{self, Lease, Topic};
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::ports::store::{Store, Write};
use plangate_control::table::keys::run_key;
use plangate_control::table::rows::RunRow;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::failure::FailureReason;
use plangate_records::run::Run;
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::state_tracker::{ExternalChange, ObservedState, StateComparison};
use plangate_records::settings::DocumentKind;
use plangate_records::state::StateIdentity;
use plangate_slack::{ApprovalRoute, CallError, Message};
use serde_json::json;

use crate::events::dynamodb_stream::StreamEvent;
use crate::notify::messenger::{Backoff, Messenger};
use crate::notify::{Change, LEASE_SECONDS, Notifier};
use crate::testing::{Fixture, edit_run, now, workspace, workspace_spec};

const PROJECTION: &[u8] =
    br#"{"counts":{"create":0,"delete":0,"replace":0,"update":0},"format":1,"outputs":[],"resources":[]}"#;

fn at(seconds: u32) -> Timestamp {
    now().plus_seconds(seconds)
}

/// A place that does what it is told to, and remembers what was asked of it.
#[derive(Clone, Default)]
struct Wall {
    answers: Arc<Mutex<Vec<CallError>>>,
    /// The response to the next reply in a thread, if it is an error.
    next_broadcast: Arc<Mutex<Option<CallError>>>,
    calls: Arc<Mutex<Vec<String>>>,
    /// Whether the last message had buttons.
    buttons: Arc<Mutex<bool>>,
    /// The blocks of the last message.
    blocks: Arc<Mutex<String>>,
}

impl Wall {
    fn fails(&self, times: usize, error: &CallError) {
        self.answers.lock().unwrap().extend(vec![error.clone(); times]);
    }

    fn asked(&self, call: String) -> Result<(), CallError> {
        self.calls.lock().unwrap().push(call);
        self.answers.lock().unwrap().pop().map_or(Ok(()), Err)
    }

    fn text(&self) -> String {
        self.blocks.lock().unwrap().clone()
    }

    fn calls(&self) -> Vec<String> {
        std::mem::take(&mut *self.calls.lock().unwrap())
    }
}

/// The header of a message. A card has none, and is known by its notification.
fn headline(message: &Message) -> &str {
    message.blocks[0]["text"]["text"].as_str().unwrap_or(&message.text)
}

#[async_trait]
impl Messenger for Wall {
    async fn post(&self, channel: &str, message: &Message) -> Result<String, CallError> {
        *self.buttons.lock().unwrap() = message.blocks.iter().any(|block| block["type"] == "actions");
        *self.blocks.lock().unwrap() = serde_json::to_string(&message.blocks).unwrap();
        self.asked(format!("post {channel}: {}", headline(message))).map(|()| "1.2".to_owned())
    }
    async fn update(&self, channel: &str, posted: &str, message: &Message) -> Result<(), CallError> {
        *self.blocks.lock().unwrap() = serde_json::to_string(&message.blocks).unwrap();
        self.asked(format!("update {channel}/{posted}: {}", headline(message)))
    }
    async fn broadcast(&self, channel: &str, thread: &str, message: &Message) -> Result<(), CallError> {
        self.asked(format!("broadcast {channel}/{thread}: {}", message.text))?;
        self.next_broadcast.lock().unwrap().take().map_or(Ok(()), Err)
    }
    async fn reply(&self, channel: &str, user: &str, text: &str) -> Result<(), CallError> {
        self.asked(format!("tell {channel}/{user}: {text}"))
    }
}

fn later() -> CallError {
    CallError::later("timeout")
}

fn never() -> CallError {
    CallError::never("channel_not_found")
}

struct World {
    fixture: Fixture,
    wall: Wall,
    backoff: Backoff,
    run: RunId,
}

impl std::ops::Deref for World {
    type Target = Fixture;

    fn deref(&self) -> &Self::Target {
        &self.fixture
    }
}

impl World {
    /// A workspace with a channel, or without, and a run in it that is being planned.
    async fn new(channel: Option<&str>) -> Self {
        let (fixture, id) = (<Fixture>::default(), workspace());
        let mut spec = workspace_spec(id.as_str(), "payments");
        if let Some(channel) = channel {
            spec["slack"] = json!({ "channel": channel });
        }
        fixture.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1" })).await;
        fixture.put(DocumentKind::Workspace, id.as_str(), spec).await;
        fixture.objects.replace("projections/p", PROJECTION);
        let run = RunId::new(now(), [1; 10]);
        fixture.propose("ana", &fixture.proposal(1, id, b"bundle"), &run, now()).await;
        Self { fixture, wall: Wall::default(), backoff: Backoff::none(60), run }
    }

    /// Makes the run stand at `status`, as its steps would.
    async fn becomes(&self, status: Status) {
        edit_run(&self.store, &self.run, |run| {
        run.status = status;
        let object = json!({
            "bucket": "exchange", "key": "projections/p", "digest": Digest::of(PROJECTION), "bytes": PROJECTION.len()
        });
        let projection = json!({ "object": object, "counts": { "create": 0, "update": 0, "delete": 0, "replace": 0 } });
        run.projection = Some(serde_json::from_value(projection).unwrap());
}).await;
    }

    /// Ends the run's apply, after which the state is still locked.
    async fn leaves_a_lock(&self) {
        edit_run(&self.store, &self.run, |run| {
        let lock = json!({"id": "4f0c", "operation": "OperationTypeApply", "created": "then"});
        let apply = json!({"order": Digest::of(b"order"), "ordered_at": at(0), "state_lock": {"locking": true, "orphan": lock}});
        run.apply = Some(serde_json::from_value(apply).unwrap());
}).await;
    }

    /// Makes the run have noticed something.
    async fn notices(&self, compared: Option<StateComparison>, drift: Option<DriftStatus>) {
        edit_run(&self.store, &self.run, |run| {
            (run.compared, run.drift) = (compared, drift);
        })
        .await;
    }

    async fn record(&self) -> Run {
        RunRow::load(&self.store, &self.run).await.unwrap().run
    }

    async fn told(&self, now: u32) -> Result<(), Error> {
        let (run, by) = (self.record().await, format!("call-{now}"));
        let notifier = self.notifier(&by, now, async || Ok(self.wall.clone()));
        notifier.post_findings(&run).await
    }

    async fn informed(&self, now: u32) -> Result<(), Error> {
        let (run, by) = (self.record().await, format!("call-{now}"));
        let notifier = self.notifier(&by, now, async || Ok(self.wall.clone()));
        notifier.tell_proposer(&run).await
    }

    async fn changed(&self, now: u32) -> Result<(), Error> {
        let (run, by) = (self.record().await, format!("call-{now}"));
        let notifier = self.notifier(&by, now, async || Ok(self.wall.clone()));
        notifier.update_run_message(&run).await
    }

    async fn replied(&self, action: &str, now: u32) {
        let notifier = self.notifier("call", now, async || Ok(self.wall.clone()));
        notifier.send_reply(action).await.unwrap();
    }

    fn notifier<'a, C: AsyncFn() -> Result<Wall, CallError>>(
        &'a self,
        by: &'a str,
        now: u32,
        connect: C,
    ) -> Notifier<'a, C> {
        let backoff = &self.backoff;
        Notifier {
            store: &self.store,
            objects: &self.objects,
            connect,
            backoff,
            pages: None,
            console: ConsoleUrls::new("https://console.example"),
            route: ApprovalRoute::Cli,
            has_failure_links: false,
            by,
            now: at(now),
        }
    }

    async fn recorded(&self) -> Vec<String> {
        let events = self.store.events(&Chain::Run(self.run.clone()), 1, 100).await.unwrap();
        let problem = |event: &plangate_control::ports::store::StoredEvent| match serde_json::from_str::<
            plangate_records::audit::AuditEvent,
        >(&event.bytes)
        .unwrap()
        .what
        {
            EventKind::NotificationFailed { problem, .. } => Some(problem),
            _ => None,
        };
        events.iter().filter_map(problem).collect()
    }
}

#[tokio::test]
async fn a_run_is_shown_once_it_waits_and_followed_to_its_end() {
    let world = World::new(Some("C0CHANGES")).await;
    world.changed(1).await.unwrap();
    assert!(world.wall.calls().is_empty(), "nobody is told of a plan that is being made");
    let mut seen = Vec::new();
    for (now, status) in [
        (2, Status::AwaitingApproval),
        (3, Status::AwaitingApproval),
        (4, Status::Approved),
        (5, Status::Applying),
        (6, Status::Applied),
        (7, Status::Applied),
    ] {
        world.becomes(status).await;
        world.changed(now).await.unwrap();
        seen.extend(world.wall.calls());
    }
    assert_eq!(
        seen,
        [
            "post C0CHANGES: payments: a change is awaiting approval",
            "update C0CHANGES/1.2: payments: approved",
            "update C0CHANGES/1.2: payments: applying",
            "update C0CHANGES/1.2: payments: applied",
        ]
    );
    assert!(world.recorded().await.is_empty());
}

#[tokio::test]
async fn nobody_is_asked_about_a_run_that_ends_as_planned() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::Planned).await;
    world.changed(1).await.unwrap();
    assert!(world.wall.calls().is_empty());
}

#[tokio::test]
async fn the_message_of_a_canceled_run_says_so() {
    let world = World::new(Some("C0CHANGES")).await;
    for (now, status) in [(1, Status::AwaitingApproval), (2, Status::Canceled)] {
        world.becomes(status).await;
        world.changed(now).await.unwrap();
    }
    assert_eq!(world.wall.calls().last().unwrap(), "update C0CHANGES/1.2: payments: canceled");
}

#[tokio::test]
async fn no_channel_sends_no_message() {
    let world = World::new(None).await;
    world.becomes(Status::AwaitingApproval).await;
    world.changed(1).await.unwrap();
    assert!(
        world.wall.calls().is_empty() && notices::find(&world.store, Topic::Run(&world.run)).await.unwrap().is_none()
    );
}

#[tokio::test]
async fn a_run_that_was_decided_before_anybody_saw_it_is_not_shown() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    world.wall.fails(3, &later());
    world.changed(1).await.unwrap_err();
    world.becomes(Status::Approved).await;
    world.wall.calls();
    world.changed(2).await.unwrap();
    assert!(world.wall.calls().is_empty());
}

#[tokio::test]
async fn what_passes_is_tried_again_and_the_last_state_is_what_is_shown() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    world.wall.fails(2, &later());
    world.changed(1).await.unwrap();
    assert_eq!(world.wall.calls().len(), 3);
    world.becomes(Status::Approved).await;
    world.wall.fails(3, &later());
    world.changed(2).await.unwrap_err();
    world.becomes(Status::Applied).await;
    world.wall.calls();
    world.changed(3).await.unwrap();
    assert_eq!(world.wall.calls(), ["update C0CHANGES/1.2: payments: applied"]);
    assert!(world.recorded().await.is_empty());
}

#[tokio::test]
async fn what_goes_on_failing_is_given_up_in_time_and_recorded_once_for_each_state() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    world.wall.fails(100, &later());
    for now in [1, 30, 60] {
        world.changed(now).await.unwrap_err();
    }
    assert!(world.recorded().await.is_empty());
    world.changed(61).await.unwrap();
    world.changed(62).await.unwrap();
    assert_eq!(world.recorded().await, ["timeout"]);
    assert_eq!(world.wall.calls().len(), 4 * 3);
}

#[tokio::test]
async fn what_will_never_work_is_recorded_at_once() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    world.wall.fails(1, &never());
    world.changed(1).await.unwrap();
    world.changed(2).await.unwrap();
    assert_eq!((world.recorded().await, world.wall.calls().len()), (vec!["channel_not_found".to_owned()], 1));
}

#[tokio::test]
async fn a_message_that_is_refused_for_its_size_is_replaced_by_its_short_form() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    world.wall.fails(1, &CallError::never("msg_blocks_too_long"));
    world.changed(1).await.unwrap();
    assert_eq!(world.wall.calls(), ["post C0CHANGES: payments: a change is awaiting approval"; 2]);
    assert!(!world.wall.text().contains("plangate.approve"), "nothing is approved without the change");
    world.changed(2).await.unwrap();
    assert!(world.wall.calls().is_empty() && world.recorded().await.is_empty(), "that is the message");
    // A refusal of both is like any other.
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    world.wall.fails(2, &CallError::never("invalid_blocks"));
    world.changed(1).await.unwrap();
    assert_eq!((world.recorded().await, world.wall.calls().len()), (vec!["invalid_blocks".to_owned()], 2));
    // Otherwise there are buttons.
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    world.changed(1).await.unwrap();
    assert!(*world.wall.buttons.lock().unwrap());
}

#[tokio::test]
async fn a_call_is_left_to_a_later_invocation_if_slack_asks_for_a_longer_pause() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    world.wall.fails(1, &CallError::Later { code: "ratelimited".to_owned(), after: Some(30) });
    world.changed(1).await.unwrap_err();
    assert_eq!(world.wall.calls().len(), 1);
    world.changed(31).await.unwrap();
    assert_eq!(world.wall.calls().len(), 1);
    assert!(world.recorded().await.is_empty());
}

#[tokio::test]
async fn a_place_that_cannot_be_reached_is_a_failure_like_any_other() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    let nowhere = async || Err::<Wall, _>(CallError::later("no_token"));
    let run = world.record().await;
    world.notifier("call-1", 1, nowhere).update_run_message(&run).await.unwrap_err();
    world.notifier("call-2", 61, nowhere).update_run_message(&run).await.unwrap();
    assert_eq!(world.recorded().await, ["no_token"]);
}

#[tokio::test]
async fn two_at_once_never_cross() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::AwaitingApproval).await;
    world.changed(1).await.unwrap();
    // Somebody died while he held it, or goes on: the next one waits until he cannot be alive.
    let lease = Lease { by: "somebody", at: at(2), seconds: LEASE_SECONDS };
    notices::acquire(&world.store, Topic::Run(&world.run), "C0CHANGES", lease).await.unwrap();
    world.becomes(Status::Applied).await;
    world.wall.calls();
    assert!(matches!(world.changed(2 + LEASE_SECONDS - 1).await, Err(Error::Contended)));
    assert!(world.wall.calls().is_empty());
    world.changed(2 + LEASE_SECONDS).await.unwrap();
    assert_eq!(world.wall.calls(), ["update C0CHANGES/1.2: payments: applied"]);
}

fn outside(run: &RunId) -> StateComparison {
    let sighting = |second: u32| ObservedState {
        state: StateIdentity::Present {
            lineage: "l".into(),
            serial: second.into(),
            version_id: "v".into(),
            digest: Digest::of(&second.to_be_bytes()),
        },
        run: run.clone(),
        phase: Phase::Plan,
        from: at(second),
        to: at(second),
    };
    StateComparison::ChangedOutside { change: Box::new(ExternalChange { before: sighting(1), after: sighting(2) }) }
}

#[tokio::test]
async fn what_a_run_has_noticed_is_told_once_each_in_a_message_of_its_own() {
    let world = World::new(Some("C0CHANGES")).await;
    world.notices(Some(StateComparison::AsKnown), Some(DriftStatus::Nothing)).await;
    world.told(1).await.unwrap();
    assert!(world.wall.calls().is_empty());
    world.notices(Some(outside(&world.run)), None).await;
    for now in 2..5 {
        world.told(now).await.unwrap();
    }
    assert_eq!(world.wall.calls(), ["post C0CHANGES: State changed outside plangate"]);
    world.becomes(Status::Planned).await;
    world.notices(Some(outside(&world.run)), Some(DriftStatus::Found { previous: None })).await;
    for now in 5..8 {
        world.told(now).await.unwrap();
    }
    assert_eq!(world.wall.calls(), ["post C0CHANGES: Drift: the infrastructure differs from the last apply"]);
    // The run's own message is another matter.
    assert_eq!(notices::find(&world.store, Topic::Run(&world.run)).await.unwrap(), None);
    assert!(world.recorded().await.is_empty());
}

#[tokio::test]
async fn what_stands_is_not_told_again_and_without_a_channel_nothing_is() {
    let world = World::new(Some("C0CHANGES")).await;
    world.becomes(Status::Planned).await;
    for word in [DriftStatus::Standing { first: world.run.clone() }, DriftStatus::Unclear, DriftStatus::Nothing] {
        world.notices(Some(StateComparison::AsKnown), Some(word)).await;
        world.told(1).await.unwrap();
    }
    assert!(world.wall.calls().is_empty());
    let world = World::new(None).await;
    world.notices(Some(outside(&world.run)), None).await;
    world.told(1).await.unwrap();
    assert!(world.wall.calls().is_empty());
}

#[tokio::test]
async fn news_that_cannot_be_told_now_are_told_later_or_that_is_recorded() {
    let world = World::new(Some("C0CHANGES")).await;
    world.notices(Some(outside(&world.run)), None).await;
    world.wall.fails(3, &later());
    world.told(1).await.unwrap_err();
    world.wall.calls();
    world.told(2).await.unwrap();
    assert_eq!(world.wall.calls(), ["post C0CHANGES: State changed outside plangate"]);
    let world = World::new(Some("C0CHANGES")).await;
    world.notices(Some(outside(&world.run)), None).await;
    world.wall.fails(1, &never());
    world.told(1).await.unwrap();
    world.told(2).await.unwrap();
    assert_eq!((world.recorded().await, world.wall.calls().len()), (vec!["channel_not_found".to_owned()], 1));
}

#[tokio::test]
async fn a_lock_that_remained_on_the_state_is_reported_once() {
    let world = World::new(Some("C0CHANGES")).await;
    world.told(1).await.unwrap();
    world.leaves_a_lock().await;
    world.told(2).await.unwrap();
    world.told(3).await.unwrap();
    assert_eq!(world.wall.calls(), ["post C0CHANGES: State still locked after an apply"]);
}

#[tokio::test]
async fn a_person_is_told_and_what_cannot_be_told_is_recorded() {
    let world = World::new(Some("C0CHANGES")).await;
    let action = Digest::of(b"a");
    let said = |text: &str| PrivateReply {
        run: Some(world.run.clone()),
        channel: "C0CHANGES".into(),
        user: "U0BOB".into(),
        text: text.into(),
    };
    store_reply(&world.store, &action, &said("no"), at(1)).await.unwrap();
    world.replied(&action.hex(), 1).await;
    world.replied(&action.hex(), 1).await;
    assert_eq!(world.wall.calls(), ["tell C0CHANGES/U0BOB: no"], "the stream has delivered it twice");
    store_reply(&world.store, &action, &said("no"), at(2)).await.unwrap();
    world.wall.fails(3, &later());
    world.replied(&action.hex(), 2).await;
    assert_eq!(world.recorded().await, ["timeout"]);
    world.wall.calls();
    world.replied("another", 3).await;
    assert!(world.wall.calls().is_empty());
}

/// A run of `ana`, who may read the workspace and has a Slack user, that has ended in this way.
async fn ended(world: &World, change: impl FnOnce(&mut Run)) {
    let mut item = world.store.get(&run_key(&world.run)).await.unwrap().unwrap();
    let mut run: Run = serde_json::from_str(&item.body).unwrap();
    run.ended_at = Some(at(10));
    change(&mut run);
    item.body = serde_json::to_string(&run).unwrap();
    world.store.transact(vec![Write::Put(item)]).await.unwrap();
}

async fn known(world: &World, person: &str, actions: &[&str]) {
    let iam = json!([{ "account": "111122223333", "role": person }]);
    let slack = json!([{ "team": "T0TEAM", "user": format!("U0{}", person.to_uppercase()) }]);
    let grant = json!({ "person": person, "workspaces": [WorkspaceId::new([5; 10])], "actions": actions });
    world.put(DocumentKind::Principal, person, json!({ "person": person, "iam": iam, "slack": slack })).await;
    world.put(DocumentKind::Grant, person, grant).await;
}

fn rejected(by: &str) -> impl FnOnce(&mut Run) {
    let by = json!({ "kind": "person", "person": by, "arn": "arn" });
    let decision = json!({
        "choice": "reject", "by": by, "surface": "api", "projection": Digest::of(b"p"), "reason": "not on a Friday", "at": at(9)
    });
    move |run| {
        run.status = Status::Rejected;
        run.decision = Some(serde_json::from_value(decision).unwrap());
    }
}

fn failed(run: &mut Run) {
    run.status = Status::Failed;
    run.failure = Some(plangate_records::run::failure(FailureReason::PlanErrored, "exit code 1: hunter2"));
}

#[tokio::test]
async fn a_proposer_learns_once_why_the_run_was_rejected() {
    let world = World::new(Some("C0CHANGES")).await;
    known(&world, "ana", &["read", "propose"]).await;
    ended(&world, rejected("bob")).await;
    world.informed(11).await.unwrap();
    world.informed(12).await.unwrap();
    assert_eq!(world.wall.calls(), ["post U0ANA: payments: your change was rejected"]);
    assert!(world.wall.text().contains("bob rejected it: not on a Friday"));
}

#[tokio::test]
async fn all_proposers_learn_once_that_an_urgent_run_has_taken_the_place_of_theirs() {
    for (by, told) in [("queue", &["U0ANA", "U0CLEO"][..]), ("pull-requests", &[])] {
        let world = World::new(Some("C0CHANGES")).await;
        known(&world, "ana", &["read", "propose"]).await;
        known(&world, "cleo", &["read"]).await;
        let cancel =
            json!({ "by": { "kind": "gate", "function": by }, "reason": "it has taken its place", "at": at(9) });
        ended(&world, |run| {
            (run.status, run.cancel) = (Status::Canceled, serde_json::from_value(cancel).unwrap());
            run.proposer.changed_by = vec!["cleo".parse().unwrap()];
        })
        .await;
        world.informed(11).await.unwrap();
        world.informed(12).await.unwrap();
        let expected = told.iter().map(|user| format!("post {user}: payments: your change was canceled"));
        assert_eq!(world.wall.calls(), Vec::from_iter(expected));
    }
}

#[tokio::test]
async fn an_urgent_run_in_the_queue_is_announced_once() {
    let world = World::new(Some("C0CHANGES")).await;
    edit_run(&world.store, &world.run, |run| run.status = Status::Queued).await;
    world.told(1).await.unwrap();
    assert_eq!(world.wall.calls(), [""; 0]);
    let urgent = serde_json::from_value(json!({ "urgent": "the shop is down" })).unwrap();
    edit_run(&world.store, &world.run, |run| run.provenance = urgent).await;
    world.told(2).await.unwrap();
    world.told(3).await.unwrap();
    assert_eq!(world.wall.calls(), ["post C0CHANGES: An urgent change needs an approver soon"]);
    assert!(world.wall.text().contains("the shop is down"));
}

#[tokio::test]
async fn a_failure_before_a_decision_reaches_the_person_behind_a_pipeline() {
    let world = World::new(Some("C0CHANGES")).await;
    known(&world, "cleo", &["read"]).await;
    let behind = |run: &mut Run| run.proposer.on_behalf_of = Some("cleo".parse().unwrap());
    ended(&world, |run| {
        failed(run);
        behind(run);
    })
    .await;
    world.wall.fails(3, &later());
    world.informed(11).await.unwrap_err();
    world.wall.calls();
    world.informed(12).await.unwrap();
    assert_eq!(world.wall.calls(), ["post U0CLEO: payments: your change failed before a decision"]);
    let text = world.wall.text();
    assert!(text.contains("Reason: plan-errored.") && text.contains("Next: ") && !text.contains("hunter2"), "{text}");
}

#[tokio::test]
async fn nobody_is_informed_who_knows_may_not_read_or_has_no_slack_user() {
    let none = async |world: World, why: &str| {
        world.informed(11).await.unwrap();
        assert_eq!(world.wall.calls(), [""; 0], "{why}");
        assert!(world.recorded().await.is_empty(), "{why}");
    };
    let world = async |channel, actions: &[&str]| {
        let world = World::new(channel).await;
        known(&world, "ana", actions).await;
        world
    };
    let channel = Some("C0CHANGES");
    let stranger = World::new(channel).await;
    ended(&stranger, rejected("bob")).await;
    none(stranger, "no Slack user").await;
    let blind = world(channel, &["propose"]).await;
    ended(&blind, rejected("bob")).await;
    none(blind, "may not read the workspace").await;
    let own = world(channel, &["read"]).await;
    ended(&own, rejected("ana")).await;
    none(own, "rejected it herself").await;
    let plan = world(channel, &["read"]).await;
    ended(&plan, |run| {
        failed(run);
        run.kind = Kind::PlanOnly;
    })
    .await;
    none(plan, "plan-only").await;
    let applied = world(channel, &["read"]).await;
    ended(&applied, |run| run.status = Status::Applied).await;
    none(applied, "applied").await;
    let old = world(channel, &["read"]).await;
    ended(&old, |run| {
        failed(run);
        run.ended_at = Some(at(0).minus_seconds(2 * 24 * 3600));
    })
    .await;
    none(old, "ended long ago").await;
    let without = world(None, &["read"]).await;
    ended(&without, failed).await;
    none(without, "no channel").await;
    let off = world(channel, &["read"]).await;
    ended(&off, failed).await;
    off.wall.fails(1, &CallError::never("messages_tab_disabled"));
    off.informed(11).await.unwrap();
    assert_eq!(off.wall.calls().len(), 1);
    none(off, "the app allows no private messages").await;
}

#[test]
fn of_the_stream_runs_and_words_matter_and_what_is_gone_does_not() {
    let record = |name: &str, pk: &str| {
        json!({
            "eventID": "1", "eventName": name, "eventSource": "aws:dynamodb",
            "dynamodb": { "Keys": { "pk": { "S": pk }, "sk": { "S": "chg-0123456789abcdef" } }, "SequenceNumber": "1" }
        })
    };
    let run = RunId::new(at(0), [1; 10]);
    let event: StreamEvent = serde_json::from_value(json!({ "Records": [
        record("INSERT", &format!("RUN#{run}")), record("MODIFY", "WORD#abc"), record("REMOVE", "WORD#abc"),
        record("INSERT", "MAC#abc"), record("MODIFY", "RUN#none"), record("MODIFY", "CHANGES"), record("INSERT", "DEC#chg-0123456789abcdef"),
    ]}))
    .unwrap();
    let changes: Vec<Change> = event.written().filter_map(|key| Change::of(&key)).collect();
    let change = || Change::Configuration("chg-0123456789abcdef".parse().unwrap());
    assert_eq!(changes, [Change::Run(run), Change::Reply("abc".to_owned()), change(), change()]);
}

#[tokio::test]
async fn a_failed_apply_reaches_the_channel_and_its_proposer_once_without_the_error() {
    for by in [json!({ "kind": "automatic" }), json!({ "kind": "person", "person": "ana", "arn": "arn" })] {
        for (status, expected) in [(Status::Failed, &["C0CHANGES", "U0ANA"][..]), (Status::Applied, &[])] {
            let world = World::new(Some("C0CHANGES")).await;
            known(&world, "ana", &["read"]).await;
            let decision = json!({ "choice": "approve", "by": by, "surface": "api", "projection": Digest::of(PROJECTION), "at": at(5) });
            ended(&world, |run| {
                run.status = status;
                run.decision = serde_json::from_value(decision).unwrap();
                run.failure =
                    serde_json::from_value(json!({ "reason": "apply-errored", "detail": "hunter2" })).unwrap();
            })
            .await;

            for now in [11, 12] {
                let notifier = world.notifier("call", now, async || Ok(world.wall.clone()));
                notifier.post_failed_apply(&world.record().await).await.unwrap();
                world.informed(now).await.unwrap();
            }

            let posts = expected.iter().map(|to| format!("post {to}: payments: the apply failed"));
            assert_eq!(world.wall.calls(), Vec::from_iter(posts));
            let link = format!("https://console.example/runs/{}", world.run);
            assert_eq!(world.wall.text().contains(&link), status == Status::Failed);
            assert!(!world.wall.text().contains("hunter2"));
        }
    }
}

#[tokio::test]
async fn a_refused_token_is_recorded_until_a_message_is_posted() {
    use plangate_control::credentials::{Service, find_refused};
    for (code, expected) in [("token_revoked", Some("token_revoked")), ("channel_not_found", None)] {
        let world = World::new(Some("C0CHANGES")).await;
        let refused = async || find_refused(&world.store, Service::Slack).await.unwrap().map(|one| one.code);
        world.becomes(Status::AwaitingApproval).await;
        world.wall.fails(3, &CallError::later(code));
        assert!(world.changed(1).await.is_err());
        assert_eq!(refused().await.as_deref(), expected);

        world.changed(2).await.unwrap();
        assert_eq!(refused().await, None);
    }
}
