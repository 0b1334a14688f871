//! Signed approvals: which count, where the signatures go, and what nobody can do without one.

use plangate_api::{DecisionRequest, ErrorCode};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::{Kind, Phase};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::approvers::{ApproverKey, ApproversSummary, SignedApproval};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, DecisionRecord, Run, Surface};
use plangate_signed_approvals::test_keys::TestKey;
use plangate_signed_approvals::{APPROVAL_NAMESPACE, LONGEST, Statement};

use super::decisions::reason;
use crate::actions::decide::decide;
use crate::approvals::signed_approvals::plan_of;
use crate::error::{Error, Refusal};
use crate::ports::objects::{Objects, approvals_key, order_key};
use crate::ports::store::{Store, Write};
use crate::steps::guard::Route;
use crate::table::keys::signed_approval_key;
use crate::tests::world::{CREATES, Faults, World, at, futures};

/// The numbers of the keys of `bob` and `cleo`, and of one that is in no list.
const BOB: u8 = 1;
const CLEO: u8 = 2;
const UNKNOWN: u8 = 3;

type Change = fn(&mut Statement);

fn approvers(required: u8, people: &[(&str, u8)]) -> ApproversSummary {
    let key = |(person, number): &(&str, u8)| ApproverKey {
        person: person.parse().unwrap(),
        key: TestKey::new(*number).public(),
    };
    let approvers = people.iter().map(key).collect();
    ApproversSummary { version: 1, digest: Digest::of(b"list"), required, approvers }
}

/// A run that waits for the signed approvals of so many people.
async fn waiting(required: u8) -> (World, RunId) {
    let world = World::new().await;
    *world.approvers.lock().unwrap() = Some(approvers(required, &[("bob", BOB), ("cleo", CLEO)]));
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    (world, run)
}

/// What the command line signs for a run, changed by `change`.
async fn signed(world: &World, run: &RunId, key: u8, change: impl FnOnce(&mut Statement)) -> SignedApproval {
    let record = world.run(run).await;
    let expires_at = record.plan.as_ref().unwrap().expires_at;
    let mut statement = Statement::approving(&plan_of(&record).unwrap(), at(7), expires_at);
    change(&mut statement);
    let statement = statement.text();
    SignedApproval { signature: TestKey::new(key).sign(APPROVAL_NAMESPACE, &statement), statement }
}

async fn approve(
    world: &World,
    who: &str,
    run: &RunId,
    signed: Option<SignedApproval>,
) -> Result<(Run, DecisionRecord), Error> {
    let projection = world.run(run).await.projection.unwrap().object.digest;
    let request = DecisionRequest { decision: Choice::Approve, projection, reason: None, signed };
    decide(&world.context(at(7)), &world.caller(who).await, run, &request, Surface::Api).await
}

fn object(world: &World, key: &str) -> Option<Vec<u8>> {
    futures(Objects::get(&world.objects, key, None, 1 << 20)).unwrap().map(|object| object.bytes)
}

#[tokio::test]
async fn a_run_is_approved_with_a_signature_and_the_runner_gets_it_before_the_order() {
    let (mut world, run) = waiting(1).await;
    assert!(world.run(&run).await.needs_confirmation(), "the role that applies is not the only witness");
    let Err(Error::Refused(Refusal { reason, message, details })) = approve(&world, "bob", &run, None).await else {
        panic!("it was approved without a signature")
    };
    let command = format!("plangate approve {run}");
    assert_eq!((reason, &details["command"]), (ErrorCode::SignatureRequired, &command.clone().into()));
    assert!(message.contains(&command), "{message}");

    let signed = signed(&world, &run, BOB, |_| {}).await;
    let (record, decision) = approve(&world, "bob", &run, Some(signed.clone())).await.unwrap();
    let fingerprint = decision.signed_with.clone().unwrap();
    assert!(record.status == Status::Approved && fingerprint.starts_with("SHA256:"), "{fingerprint}");
    let events = world.chain(Chain::Run(run.clone())).await;
    assert!(events.iter().any(|what| matches!(what, EventKind::Decided { decision: told, .. } if *told == decision)));

    let (approvals, order) = (approvals_key(&world.workspace, &run), order_key(&world.workspace, &run, Phase::Apply));
    // The first write is the transaction, the second one the approvals.
    world.faults = Faults::at(3, false);
    world.authorize(&run, at(8)).await.unwrap_err();
    let written = object(&world, &approvals).unwrap();
    assert_eq!(serde_json::from_slice::<Vec<SignedApproval>>(&written).unwrap(), [signed]);
    assert_eq!(object(&world, &order), None);
    world.faults = Faults::default();
    for _ in 0..2 {
        world.authorize(&run, at(9)).await.unwrap();
        assert_eq!(object(&world, &approvals).as_ref(), Some(&written));
    }
    assert!(object(&world, &order).is_some());
}

#[tokio::test]
async fn a_signed_approval_with_a_credential_in_its_reason_is_refused() {
    let (world, run) = waiting(1).await;
    let projection = world.run(&run).await.projection.unwrap().object.digest;
    let signed = Some(signed(&world, &run, BOB, |_| {}).await);
    for (reason, status) in
        [(crate::tests::written_text::REASON, Status::AwaitingApproval), ("as agreed", Status::Approved)]
    {
        let request = DecisionRequest {
            decision: Choice::Approve,
            projection,
            reason: Some(reason.to_owned()),
            signed: signed.clone(),
        };
        let decided = decide(&world.context(at(7)), &world.caller("bob").await, &run, &request, Surface::Api).await;
        assert_eq!((decided.is_ok(), world.run(&run).await.status), (status == Status::Approved, status));
    }
}

#[tokio::test]
async fn a_signature_for_anything_else_does_not_count() {
    let (world, run) = waiting(1).await;
    let expires_at = world.run(&run).await.plan.unwrap().expires_at;
    let changes: [(&str, u8, Change); 10] = [
        ("another workspace", BOB, |statement| statement.workspace = WorkspaceId::new([6; 10])),
        ("another run", BOB, |statement| statement.run = RunId::new(at(1), [9; 10])),
        ("another configuration", BOB, |statement| statement.bundle = Digest::of(b"other")),
        ("another plan file", BOB, |statement| statement.artifact = Digest::of(b"other")),
        ("another projection", BOB, |statement| statement.projection = Digest::of(b"other")),
        ("in the future", BOB, |statement| statement.signed_at = at(2000)),
        ("expired at", BOB, |statement| (statement.signed_at, statement.expires_at) = (at(1), at(6))),
        ("must stay valid until the plan expires", BOB, |statement| statement.expires_at = at(60)),
        ("belongs to `cleo`, but you are `bob`", CLEO, |_| {}),
        ("does not contain the key", UNKNOWN, |_| {}),
    ];
    for (why, key, change) in changes {
        let Err(Error::Refused(refusal)) =
            approve(&world, "bob", &run, Some(signed(&world, &run, key, change).await)).await
        else {
            panic!("{why}: it counted")
        };
        assert_eq!(refusal.reason, ErrorCode::SignatureInvalid, "{why}");
        assert!(refusal.message.contains(why), "{why}: {}", refusal.message);
    }
    let mut changed = signed(&world, &run, BOB, |_| {}).await;
    changed.statement = changed.statement.replace(&expires_at.to_string(), &expires_at.plus_seconds(1).to_string());
    assert_eq!(reason(approve(&world, "bob", &run, Some(changed)).await), ErrorCode::SignatureInvalid);
    assert_eq!(world.run(&run).await.status, Status::AwaitingApproval);
    let later = signed(&world, &run, BOB, |statement| statement.expires_at = at(7 + LONGEST)).await;
    approve(&world, "bob", &run, Some(later)).await.unwrap();
}

#[tokio::test]
async fn as_many_people_sign_as_the_list_requires() {
    let (world, run) = waiting(2).await;
    assert_eq!(world.run(&run).await.missing_approvals().unwrap()[0].people, 2);
    let of_bob = signed(&world, &run, BOB, |_| {}).await;
    for _ in 0..2 {
        assert_eq!(reason(approve(&world, "bob", &run, Some(of_bob.clone())).await), ErrorCode::ApprovalsMissing);
    }
    assert_eq!(reason(approve(&world, "cleo", &run, None).await), ErrorCode::SignatureRequired);
    let of_cleo = signed(&world, &run, CLEO, |_| {}).await;
    let (record, decision) = approve(&world, "cleo", &run, Some(of_cleo.clone())).await.unwrap();
    assert!(record.agreements[0].decision.signed_with.is_some() && decision.signed_with.is_some());
    world.authorize(&run, at(8)).await.unwrap();
    let written = object(&world, &approvals_key(&world.workspace, &run)).unwrap();
    assert_eq!(serde_json::from_slice::<Vec<SignedApproval>>(&written).unwrap(), [of_bob, of_cleo]);
}

#[tokio::test]
async fn who_has_no_key_is_told_who_has_one_and_everybody_can_reject() {
    let world = World::new().await;
    *world.approvers.lock().unwrap() = Some(approvers(1, &[("cleo", CLEO), ("zoe", BOB)]));
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    let Err(Error::Refused(refusal)) = approve(&world, "bob", &run, None).await else { panic!("it was approved") };
    assert_eq!(refusal.reason, ErrorCode::DistinctApproverRequired);
    assert_eq!(refusal.details["approvers"], serde_json::json!(["cleo"]), "`zoe` has no grant");
    let (record, decision) = world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
    assert_eq!((record.status, decision.signed_with), (Status::Rejected, None));
}

#[tokio::test]
async fn nothing_is_approved_automatically_where_approvals_are_signed() {
    for (is_signed, route) in [(false, Route::Review), (true, Route::Ask)] {
        let world = World::with(|spec| spec["automatic_approval"] = true.into()).await;
        let list = approvers(1, &[("bob", BOB), ("cleo", CLEO)]);
        *world.approvers.lock().unwrap() = is_signed.then_some(list);
        let run = world.propose(Kind::Applicable, 1).await;
        assert_eq!(world.to_judgement(&run, CREATES).await.route, route);
        assert!(world.run(&run).await.guardrails.unwrap().eligible);
    }
    let world = World::with(|spec| {
        spec["shadow_review"] = true.into();
        spec["reviewer"] = serde_json::json!({ "binding": "rules" });
    })
    .await;
    *world.approvers.lock().unwrap() = Some(approvers(1, &[("bob", BOB), ("cleo", CLEO)]));
    let run = world.propose(Kind::Applicable, 1).await;
    assert!(world.to_judgement(&run, CREATES).await.in_shadow);
}

#[tokio::test]
async fn an_approved_run_without_its_signature_fails_before_the_order() {
    let (world, run) = waiting(1).await;
    let signed = signed(&world, &run, BOB, |_| {}).await;
    approve(&world, "bob", &run, Some(signed)).await.unwrap();
    let key = signed_approval_key(&run, &"bob".parse().unwrap());
    world.store.transact(vec![Write::Delete(key, 1)]).await.unwrap();
    assert!(matches!(world.authorize(&run, at(8)).await, Err(Error::Ended { status: Status::Failed })));
    assert_eq!(world.check_ended(&run).await.failure.unwrap().reason, FailureReason::ApprovalNotSigned);
    assert_eq!(object(&world, &order_key(&world.workspace, &run, Phase::Apply)), None);
}

#[tokio::test]
async fn a_plan_with_an_unusable_list_is_refused() {
    let world = World::new().await;
    *world.approvers.lock().unwrap() = Some(approvers(3, &[("bob", BOB), ("cleo", CLEO)]));
    let run = world.propose(Kind::Applicable, 1).await;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.runner_plans(&run, CREATES, plangate_base::types::PlanExit::Changes);
    world.intake(&run).await.unwrap_err();
    assert_eq!(world.check_ended(&run).await.failure.unwrap().reason, FailureReason::ReceiptInvalid);
}
