//! What comes of interactions, over the stores in memory.

mod batches;
mod changes;
mod on_merge;
mod reasons;
pub(crate) mod review;

use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use hmac::{Hmac, KeyInit as _, Mac as _};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::ports::change_worker::ChangeWorker;
use plangate_control::ports::store::{Store, Write};
use plangate_control::ports::workflow::WorkflowError;
use plangate_control::table::keys::run_key;
use plangate_records::audit::Chain;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};
use plangate_records::settings::DocumentKind;
use plangate_slack::{CallError, Message, SignatureError};
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::events::api_gateway::{HttpAnswer, HttpRequest};
use crate::slack::changes::Changes;
use crate::slack::interactions::{Deferral, Interactions};
use crate::slack::signing::{SigningSecrets, VerificationError};
use crate::slack::web_api::WebApi;
use crate::testing::{
    Fixture, MemoryParameters, SECOND_PERSON, SLACK_TEAM as TEAM, edit_run, now, plan_to_sign, workspace,
    workspace_spec,
};

/// Slack, as far as this function calls it.
#[derive(Default)]
struct Opened {
    views: Mutex<Vec<Value>>,
    /// What the views were filled with.
    filled: Mutex<Vec<Value>>,
    /// Messages for one user, each with the channel and the user.
    private: Mutex<Vec<(String, String, Message)>>,
    broken: bool,
}

#[async_trait]
impl WebApi for Opened {
    async fn open(&self, trigger: &str, view: Value) -> Result<(), CallError> {
        assert_eq!(trigger, "1.2.3");
        if self.broken {
            return Err(CallError::later("timeout"));
        }
        self.views.lock().unwrap().push(view);
        Ok(())
    }

    async fn fill(&self, view: Value) -> Result<(), CallError> {
        if !self.views.lock().unwrap().iter().any(|open| open["external_id"] == view["external_id"]) {
            return Err(CallError::never("not_found"));
        }
        self.filled.lock().unwrap().push(view);
        Ok(())
    }

    async fn post_privately(&self, channel: &str, user: &str, message: &Message) -> Result<(), CallError> {
        if self.broken {
            return Err(CallError::later("timeout"));
        }
        self.private.lock().unwrap().push((channel.to_owned(), user.to_owned(), message.clone()));
        Ok(())
    }
}

/// The function `configure`, as far as it is called.
#[derive(Default)]
struct Calls(AtomicUsize);

#[async_trait]
impl ChangeWorker for Calls {
    async fn start(&self) -> Result<(), WorkflowError> {
        self.0.fetch_add(1, Ordering::SeqCst);
        Err(WorkflowError { call: "Invoke", error: "throttled".to_owned() })
    }
}

#[async_trait]
impl Deferral for Calls {
    async fn defer(&self) -> Result<(), WorkflowError> {
        self.0.fetch_add(1, Ordering::SeqCst);
        Ok(())
    }
}

#[derive(Default)]
struct World {
    fixture: Fixture,
    forms: Opened,
    parameters: MemoryParameters,
    requests: AtomicUsize,
    calls: Calls,
    deferrals: Calls,
    lacks_review_links: bool,
}

fn digest() -> Digest {
    Digest::of(b"projection")
}

fn run() -> RunId {
    RunId::new(now(), [1; 10])
}

impl std::ops::Deref for World {
    type Target = Fixture;

    fn deref(&self) -> &Self::Target {
        &self.fixture
    }
}

impl World {
    /// A run of `ana`'s waits for a decision; `ana`, `bob` and `cleo` may approve, `eve` is known and may do nothing.
    async fn new() -> Self {
        let world = Self { parameters: MemoryParameters::holding(&[("current", "secret")]), ..Self::default() };
        let id = workspace().to_string();
        world.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1" })).await;
        let mut spec = workspace_spec(&id, "payments");
        spec["slack"] = json!({ "channel": "C0CHANGES" });
        world.put(DocumentKind::Workspace, &id, spec).await;
        for person in ["ana", "bob", "cleo", "eve"] {
            let slack = json!([{ "team": TEAM, "user": format!("U0{}", person.to_uppercase()) }]);
            let iam = json!([{ "account": "111122223333", "role": person }]);
            let spec = json!({ "person": person, "iam": iam, "slack": slack });
            world.put(DocumentKind::Principal, person, spec).await;
            if person != "eve" {
                let grant = json!({ "person": person, "workspaces": [id], "actions": ["read", "propose", "approve"] });
                world.put(DocumentKind::Grant, person, grant).await;
            }
        }
        world.waits().await;
        world
    }

    async fn waits(&self) {
        self.propose("ana", &self.proposal(1, workspace(), b"bundle"), &run(), now()).await;
        edit_run(&self.store, &run(), |run| {
            run.status = Status::AwaitingApproval;
            let object = json!({ "bucket": "b", "key": "k", "digest": digest(), "bytes": 10 });
            let projection =
                json!({ "object": object, "counts": { "create": 1, "update": 0, "delete": 0, "replace": 0 } });
            run.projection = Some(serde_json::from_value(projection).unwrap());
        })
        .await;
    }

    async fn run(&self) -> Run {
        serde_json::from_str(&self.store.get(&run_key(&run())).await.unwrap().unwrap().body).unwrap()
    }

    async fn events(&self) -> usize {
        self.store.events(&Chain::Run(run()), 1, 100).await.unwrap().len()
    }

    /// What people were told, by user.
    fn told(&self) -> Vec<(String, String)> {
        let words = self.store.items().into_iter().filter(|item| item.key.pk.starts_with("WORD#"));
        let word = |body: String| serde_json::from_str::<Value>(&body).unwrap();
        let text = |value: &Value| value.as_str().unwrap().to_owned();
        words.map(|item| word(item.body)).map(|word| (text(&word["user"]), text(&word["text"]))).collect()
    }

    /// Sends an event as API Gateway does.
    async fn send(&self, event: Value) -> HttpAnswer {
        let request = format!("request-{}", self.requests.fetch_add(1, Ordering::SeqCst));
        let mut event = event;
        if event["requestContext"].is_null() {
            event["requestContext"] = json!({ "requestId": request, "http": { "method": "POST" } });
        }
        let event: HttpRequest = serde_json::from_value(event).unwrap();
        let Some(body) = event.body() else { return HttpAnswer::status(400) };
        let secrets = SigningSecrets::new();
        let verified = match secrets.verify(&self.parameters, ("current", "previous"), event.signed(&body), now()).await
        {
            Ok(verified) => verified,
            Err(VerificationError::Signature(_)) => return HttpAnswer::status(401),
            Err(error) => panic!("{error:?}"),
        };
        let call_until = Instant::now() + Duration::from_secs(60);
        let changes = Changes { rules: SECOND_PERSON, worker: &self.calls, call_until };
        let interactions = Interactions {
            context: self.context(),
            web_api: &self.forms,
            review_console: if self.lacks_review_links { None } else { ConsoleUrls::new("https://console.example") },
            has_failure_links: !self.lacks_review_links,
            changes,
            deferral: (!event.deferred).then_some(&self.deferrals as &dyn Deferral),
            refused_callers: &Default::default(),
        };
        interactions.answer(&verified, event.request_id()).await
    }

    async fn press(&self, button: &str, person: &str, press: &str) -> HttpAnswer {
        self.send(signed(&pressed(button, person, press), 0)).await
    }
}

fn encoded(payload: &Value) -> String {
    plangate_test_support::form_field("payload", &payload.to_string())
}

/// A payload, signed `ago` seconds ago.
fn signed(payload: &Value, ago: i64) -> Value {
    signed_body(&encoded(payload), "secret", ago)
}

fn signed_body(body: &str, secret: &str, ago: i64) -> Value {
    let timestamp = now().unix_seconds() - ago;
    let mut hmac = Hmac::<sha2::Sha256>::new_from_slice(secret.as_bytes()).unwrap();
    hmac.update(format!("v0:{timestamp}:{body}").as_bytes());
    let signature = format!("v0={}", hex::encode(hmac.finalize().into_bytes()));
    json!({
        "headers": { "x-slack-request-timestamp": timestamp.to_string(), "x-slack-signature": signature },
        "body": body, "isBase64Encoded": false
    })
}

fn user(person: &str) -> Value {
    json!({ "id": format!("U0{}", person.to_uppercase()), "name": "somebody", "team_id": TEAM })
}

fn pressed(button: &str, person: &str, press: &str) -> Value {
    json!({
        "type": "block_actions", "trigger_id": "1.2.3", "team": { "id": TEAM }, "user": user(person),
        "channel": { "id": "C0CHANGES" },
        "actions": [{ "type": "button", "action_id": format!("plangate.{button}"), "action_ts": press,
            "value": format!("v1 {} {}", run(), digest()) }]
    })
}

fn submission(person: &str, reason: Value) -> Value {
    json!({
        "type": "view_submission", "team": { "id": TEAM }, "user": user(person),
        "view": { "id": "V1", "callback_id": "plangate.reason", "private_metadata": format!("v1 {} {}", run(), digest()),
            "state": { "values": { "reason": { "reason": { "type": "plain_text_input", "value": reason } } } } }
    })
}

#[tokio::test]
async fn an_approver_presses_approve_and_it_is_approved() {
    let world = World::new().await;
    assert_eq!(world.press("approve", "bob", "1.1").await, HttpAnswer::status(200));
    let record = world.run().await;
    assert_eq!(record.status, Status::Approved);
    assert!(matches!(record.decision.unwrap().by, Actor::Slack { person, .. } if person.as_str() == "bob"));
    assert!(world.told().is_empty(), "the message tells it");
}

#[tokio::test]
async fn a_press_approves_no_run_that_needs_a_signature_and_can_reject_it() {
    let world = World::new().await;
    let mut item = world.store.get(&run_key(&run())).await.unwrap().unwrap();
    let record = Run { plan: Some(plan_to_sign(now().plus_seconds(3600))), ..world.run().await };
    item.body = serde_json::to_string(&record).unwrap();
    world.store.transact(vec![Write::Put(item)]).await.unwrap();

    world.press("approve", "bob", "1.1").await;
    assert_eq!(world.run().await.status, Status::AwaitingApproval);
    let (user, text) = world.told().remove(0);
    assert!(user == "U0BOB" && text.contains(&format!("`plangate approve {}`", run())), "{text}");
    let answer = world.send(signed(&submission("bob", "not today".into()), 0)).await;
    assert_eq!((answer.status_code, world.run().await.status), (200, Status::Rejected));
}

#[tokio::test]
async fn a_body_in_base64_is_the_same_request() {
    use base64::Engine as _;
    let world = World::new().await;
    let mut event = signed(&pressed("approve", "bob", "1.1"), 0);
    let body = event["body"].as_str().unwrap().to_owned();
    event["body"] = base64::engine::general_purpose::STANDARD.encode(body).into();
    event["isBase64Encoded"] = true.into();
    assert_eq!(world.send(event.clone()).await.status_code, 200);
    assert_eq!(world.run().await.status, Status::Approved);
    event["body"] = "no base64".into();
    assert_eq!(world.send(event).await.status_code, 400);
}

#[tokio::test]
async fn the_same_bytes_again_are_refused_and_the_same_action_signed_again_is_answered_as_before() {
    let world = World::new().await;
    let event = signed(&pressed("approve", "bob", "1.1"), 0);
    assert_eq!(world.send(event.clone()).await.status_code, 200);
    let events = world.events().await;
    assert_eq!(world.send(event).await.status_code, 409);
    assert_eq!(world.send(signed(&pressed("approve", "bob", "1.1"), 5)).await, HttpAnswer::status(200));
    assert_eq!((world.events().await, world.told().len()), (events, 0));
}

#[tokio::test]
async fn a_refusal_is_told_to_whoever_acted_in_words() {
    let world = World::new().await;
    for (person, press, part) in [
        ("ana", "1.1", "Approvers: bob, cleo."),
        ("eve", "1.2", "You are not allowed to decide on this run, or it does not exist. Ask an administrator"),
        ("dora", "1.3", "user U0DORA of team T0AAAAAAA"),
    ] {
        assert_eq!(world.press("approve", person, press).await, HttpAnswer::status(200));
        let found = world.told();
        let told = found.iter().find(|(user, _)| *user == format!("U0{}", person.to_uppercase()));
        assert!(told.is_some_and(|(_, text)| text.contains(part)), "{person}: {found:?}");
    }
    assert_eq!(world.run().await.status, Status::AwaitingApproval);
    world.press("approve", "bob", "2.1").await;
    world.press("approve", "cleo", "2.2").await;
    assert!(world.told().iter().any(|(user, text)| user == "U0CLEO" && text.contains("`bob` approved this run at")));
    assert!(world.told().iter().all(|(_, text)| !text.contains("`plangate ")), "its reader may have only Slack");
}

#[tokio::test]
async fn a_press_for_another_projection_an_unknown_run_or_an_ended_one_decides_nothing() {
    let (other, nowhere) = (Digest::of(b"another"), RunId::new(now(), [2; 10]));
    for (status, id, projection, part) in [
        (Status::AwaitingApproval, run(), other, "have changed since you read them"),
        (Status::AwaitingApproval, nowhere, digest(), "or it does not exist"),
        (Status::Canceled, run(), digest(), "finished with the status `canceled`"),
    ] {
        let world = World::new().await;
        edit_run(&world.store, &run(), |run| run.status = status).await;
        let mut press = pressed("approve", "bob", "1.1");
        press["actions"][0]["value"] = json!(format!("v1 {id} {projection}"));
        assert_eq!(world.send(signed(&press, 0)).await, HttpAnswer::status(200));
        assert!(world.told()[0].1.contains(part), "{:?}", world.told());
        let record = world.run().await;
        assert_eq!((record.status, record.decision), (status, None));
    }
}

#[tokio::test]
async fn a_press_for_a_plan_only_run_or_an_expired_plan_decides_nothing() {
    let expired = plan_to_sign("2020-01-01T00:00:00Z".parse().unwrap());
    for (kind, plan, part) in
        [(Kind::PlanOnly, None, "never applied"), (Kind::Applicable, Some(expired), "The plan has expired")]
    {
        let world = World::new().await;
        edit_run(&world.store, &run(), |run| (run.kind, run.plan) = (kind, plan)).await;
        assert_eq!(world.press("approve", "bob", "1.1").await, HttpAnswer::status(200));
        assert!(world.told()[0].1.contains(part), "{:?}", world.told());
        assert_eq!(world.run().await.decision, None);
    }
}

#[tokio::test]
async fn an_approval_that_is_not_enough_is_recorded_and_its_sender_learns_who_can_complete_it() {
    let world = World::new().await;
    let mut item = world.store.get(&run_key(&run())).await.unwrap().unwrap();
    let mut record = world.run().await;
    record.required_approvals = serde_json::from_value(json!([{ "people": 2, "reasons": [] }])).unwrap();
    item.body = serde_json::to_string(&record).unwrap();
    world.store.transact(vec![Write::Put(item)]).await.unwrap();

    assert_eq!(world.press("approve", "bob", "1.1").await, HttpAnswer::status(200));
    let told = world.told();
    let expected = "Your approval is recorded, and the run still needs approval by one person. The missing approval can come from: cleo.";
    assert_eq!(told, [("U0BOB".to_owned(), expected.to_owned())]);
    assert_eq!(world.run().await.status, Status::AwaitingApproval, "the message keeps its buttons");
    // Slack delivers the same action again.
    world.send(signed(&pressed("approve", "bob", "1.1"), 5)).await;
    assert_eq!(world.run().await.agreements.len(), 1);

    world.press("approve", "cleo", "1.2").await;
    let record = world.run().await;
    assert_eq!((record.status, record.decision.unwrap().by.name()), (Status::Approved, "cleo"));
}

#[tokio::test]
async fn strangers_leave_no_trace_in_the_run() {
    let world = World::new().await;
    let events = world.events().await;
    for person in ["eve", "dora"] {
        world.press("approve", person, person).await;
        world.press("reject", person, person).await;
        world.send(signed(&submission(person, json!("no")), 0)).await;
    }
    assert_eq!(world.events().await, events);
    let refused = world.store.events(&Chain::RefusedCallers, 1, 10).await.unwrap();
    assert_eq!(refused.iter().filter(|event| event.bytes.contains("slack:")).count(), 6, "the audit has each attempt");
    assert!(world.forms.views.lock().unwrap().is_empty(), "no form for whoever may not decide");
    let told = world.told();
    assert!(!told.is_empty());
    assert!(told.iter().all(|(_, text)| !text.contains("payments") && !text.contains("cleo")), "{told:?}");
}

#[tokio::test]
async fn rejecting_asks_for_the_reason_and_is_done_with_it() {
    let world = World::new().await;
    assert_eq!(world.press("reject", "bob", "1.1").await, HttpAnswer::status(200));
    let view = world.forms.views.lock().unwrap().pop().unwrap();
    assert_eq!(view["private_metadata"], format!("v1 {} {}", run(), digest()));
    assert_eq!(world.run().await.status, Status::AwaitingApproval);
    for reason in [Value::Null, json!("  "), json!("two\nlines")] {
        let answer = world.send(signed(&submission("bob", reason), 0)).await;
        let told: Value = serde_json::from_str(&answer.body).unwrap();
        assert_eq!((answer.status_code, &told["response_action"]), (200, &json!("errors")), "{told}");
    }
    assert_eq!(world.send(signed(&submission("bob", json!("too much at once")), 0)).await, HttpAnswer::status(200));
    let record = world.run().await;
    assert_eq!(
        (record.status, record.decision.unwrap().reason.as_deref()),
        (Status::Rejected, Some("too much at once"))
    );
    // The form of somebody else who was slower says who decided.
    let late = world.send(signed(&submission("cleo", json!("not like this")), 0)).await;
    assert!(late.body.contains("`bob` rejected this run at"), "{}", late.body);
}

#[tokio::test]
async fn a_form_that_does_not_open_is_told_of() {
    let mut world = World::new().await;
    world.forms.broken = true;
    world.press("reject", "bob", "1.1").await;
    assert_eq!(world.told(), [("U0BOB".to_owned(), crate::slack::replies::NO_MODAL.to_owned())]);
}

#[tokio::test]
async fn what_was_not_signed_is_not_read_and_what_is_not_ours_is_not_done() {
    let world = World::new().await;
    let good = signed(&pressed("approve", "bob", "1.1"), 0);
    let with = |pointer: &str, to: Value| {
        let mut event = good.clone();
        *event.pointer_mut(pointer).unwrap() = to;
        event
    };
    let other = encoded(&pressed("approve", "cleo", "1.1"));
    for event in [
        with("/headers", json!({})),
        with("/headers/x-slack-signature", json!(format!("v0={}", "0".repeat(64)))),
        with("/body", json!(other)),
        with("/body", Value::Null),
        signed(&pressed("approve", "bob", "1.1"), 301),
        signed(&pressed("approve", "bob", "1.1"), -301),
        signed_body(&encoded(&pressed("approve", "bob", "1.1")), "another secret", 0),
    ] {
        assert_eq!(world.send(event.clone()).await.status_code, 401, "{event}");
    }
    for body in ["payload=%7B%7D", "payload=nonsense", "other=1", ""] {
        assert_eq!(world.send(signed_body(body, "secret", 0)).await.status_code, 400, "{body}");
    }
    assert_eq!(world.run().await.status, Status::AwaitingApproval);
    assert!(world.told().is_empty());
}

#[tokio::test]
async fn secrets_are_read_again_when_a_signature_is_by_another_and_not_for_each_stranger() {
    let parameters = MemoryParameters::holding(&[("current", "old")]);
    let keys = SigningSecrets::new();
    let check = async |secret: &str| {
        let event: HttpRequest = serde_json::from_value({
            let mut event = signed_body("payload=", secret, 0);
            event["requestContext"] = json!({ "requestId": "r" });
            event
        })
        .unwrap();
        let body = event.body().unwrap();
        keys.verify(&parameters, ("current", "previous"), event.signed(&body), now()).await.map(drop)
    };
    assert_eq!(check("old").await, Ok(()));
    assert_eq!(parameters.asked.load(Ordering::SeqCst), 2);
    for _ in 0..20 {
        assert_eq!(check("strange").await, Err(VerificationError::Signature(SignatureError::Mismatch)));
    }
    assert_eq!(parameters.asked.load(Ordering::SeqCst), 2, "they were read a moment ago");
    // While a secret is replaced, both are good.
    parameters.put(&[("current", "new"), ("previous", "old")]);
    let fresh = SigningSecrets::new();
    for secret in ["new", "old"] {
        let event = signed_body("payload=", secret, 0);
        let header = |name: &str| event["headers"][name].as_str();
        let signed = plangate_slack::Signed {
            timestamp: header("x-slack-request-timestamp"),
            signature: header("x-slack-signature"),
            body: b"payload=",
        };
        assert!(fresh.verify(&parameters, ("current", "previous"), signed, now()).await.is_ok(), "{secret}");
    }
    // No secret at all checks nothing, and takes nothing for Slack's.
    let none = MemoryParameters::holding(&[("current", " ")]);
    let signed = plangate_slack::Signed { timestamp: None, signature: None, body: b"" };
    let checked = SigningSecrets::new().verify(&none, ("current", ""), signed, now()).await;
    assert!(matches!(checked, Err(VerificationError::Unavailable(_))));
}
