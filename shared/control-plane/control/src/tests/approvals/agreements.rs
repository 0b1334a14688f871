//! Runs that several people must approve, or people of a group.

use plangate_api::{Document, ErrorCode};
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::decisions::reason;
use crate::error::{Error, Refusal};
use crate::ports::store::{Store, Write};
use crate::settings::too_few_approvers::warnings;
use crate::tests::world::{World, at};

/// Every change is a finding, so the rules apply to each run.
fn policy(approvals: Value) -> Value {
    let protect = json!([{ "types": ["*"], "on": ["any"] }]);
    json!({ "schema": "plangate.policy.v1", "protect": protect, "approvals": approvals })
}

/// A gate with the group `security`, whose only member is `cleo`, and a run that waits for approval.
async fn waiting(approvals: Value) -> (World, RunId) {
    let world = World::new().await;
    world.put(DocumentKind::Group, "security", json!({ "members": ["cleo"] })).await;
    world.put(DocumentKind::Policy, "default", policy(approvals)).await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    (world, run)
}

async fn missing(world: &World, who: &str, run: &RunId) -> Refusal {
    match world.decide(who, run, Choice::Approve, at(7)).await {
        Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::ApprovalsMissing => refusal,
        other => panic!("expected missing approvals, got {other:?}"),
    }
}

fn agreed(run: &Run) -> Vec<&str> {
    run.agreed().collect()
}

#[tokio::test]
async fn the_person_who_completes_the_number_decides() {
    let (world, run) = waiting(json!([{ "people": 2 }])).await;
    let refusal = missing(&world, "bob", &run).await;
    assert!(refusal.message.contains("needs approval by one person"), "{}", refusal.message);
    assert_eq!(refusal.details["approvers"], json!(["cleo"]));
    let record = world.run(&run).await;
    assert_eq!((record.status, agreed(&record), &record.decision), (Status::AwaitingApproval, vec!["bob"], &None));
    assert!(matches!(world.authorize(&run, at(7)).await, Err(Error::NotApproved)));

    missing(&world, "bob", &run).await;
    assert_eq!(world.run(&run).await, record, "one person is one person");

    let (decided, decision) = world.decide("cleo", &run, Choice::Approve, at(8)).await.unwrap();
    assert_eq!((decided.status, decision.by.name(), agreed(&decided)), (Status::Approved, "cleo", vec!["bob"]));
    assert_eq!(reason(world.decide("bob", &run, Choice::Approve, at(8)).await), ErrorCode::AlreadyDecided);
    world.authorize(&run, at(9)).await.unwrap();
    let chain = world.chain(Chain::Run(run)).await;
    let count = |is: fn(&EventKind) -> bool| chain.iter().filter(|what| is(what)).count();
    assert_eq!(count(|what| matches!(what, EventKind::Agreed { missing, .. } if missing.len() == 1)), 1);
    assert_eq!(count(|what| matches!(what, EventKind::Decided { .. })), 1);
    assert!(
        chain
            .iter()
            .any(|what| matches!(what, EventKind::GuardrailsEvaluated { approvals, .. } if !approvals.is_empty()))
    );
}

#[tokio::test]
async fn one_person_of_a_group_is_enough_where_one_is_asked_for() {
    let (world, run) = waiting(json!([{ "group": "security" }])).await;
    let refusal = missing(&world, "bob", &run).await;
    assert!(refusal.message.contains("by one person from security"), "{}", refusal.message);
    world.decide("cleo", &run, Choice::Approve, at(8)).await.unwrap();
    let (world, run) = waiting(json!([{ "group": "security" }])).await;
    let (decided, _) = world.decide("cleo", &run, Choice::Approve, at(8)).await.unwrap();
    assert_eq!(agreed(&decided), [""; 0]);
}

#[tokio::test]
async fn a_group_gives_no_right() {
    let (world, run) = waiting(json!([{ "group": "security" }])).await;
    world.put(DocumentKind::Group, "security", json!({ "members": ["ana", "dora"] })).await;
    assert_eq!(reason(world.decide("ana", &run, Choice::Approve, at(7)).await), ErrorCode::NotPermitted);
    let refusal = missing(&world, "bob", &run).await;
    assert!(refusal.message.contains("ask an administrator"), "{}", refusal.message);
    assert_eq!(world.run(&run).await.status, Status::AwaitingApproval);
}

#[tokio::test]
async fn the_proposer_counts_only_where_one_person_may_do_both() {
    for distinct in [true, false] {
        let (world, run) = waiting(json!([{ "people": 2 }])).await;
        let id = world.workspace.to_string();
        let mut spec = World::spec(&id, "payments", "sealed");
        spec["distinct_approver"] = false.into();
        world.put(DocumentKind::Workspace, &id, spec.clone()).await;
        let actions = json!(["read", "propose", "approve"]);
        world.put(DocumentKind::Grant, "ana", json!({ "person": "ana", "workspaces": [id], "actions": actions })).await;
        // The run was planned while another approver than the proposer was required.
        assert_eq!(
            reason(world.decide("ana", &run, Choice::Approve, at(7)).await),
            ErrorCode::DistinctApproverRequired
        );
        world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
        let run = world.propose(Kind::Applicable, 2).await;
        world.to_approval(&run).await;
        missing(&world, "ana", &run).await;
        if distinct {
            spec["distinct_approver"] = true.into();
            world.put(DocumentKind::Workspace, &id, spec).await;
            missing(&world, "bob", &run).await;
            assert_eq!(agreed(&world.run(&run).await), ["bob"], "the proposer does not count any more");
        } else {
            world.decide("bob", &run, Choice::Approve, at(8)).await.unwrap();
        }
    }
}

#[tokio::test]
async fn an_approval_counts_only_as_long_as_its_person_may_give_it() {
    let (world, run) = waiting(json!([{ "people": 2 }])).await;
    missing(&world, "bob", &run).await;
    let grant = |actions| json!({ "person": "bob", "workspaces": [world.workspace], "actions": actions });
    world.put(DocumentKind::Grant, "bob", grant(json!(["read"]))).await;
    missing(&world, "cleo", &run).await;
    assert_eq!(agreed(&world.run(&run).await), ["cleo"]);
    world.put(DocumentKind::Grant, "bob", grant(json!(["approve"]))).await;
    world.decide("bob", &run, Choice::Approve, at(9)).await.unwrap();
    world.authorize(&run, at(9)).await.unwrap();
}

#[tokio::test]
async fn the_members_of_a_group_are_determined_with_each_approval_and_before_the_apply() {
    let (world, run) = waiting(json!([{ "group": "security" }, { "people": 2 }])).await;
    missing(&world, "cleo", &run).await;
    world.put(DocumentKind::Group, "security", json!({ "members": ["bob"] })).await;
    world.decide("bob", &run, Choice::Approve, at(8)).await.unwrap();
    world.put(DocumentKind::Group, "security", json!({ "members": [] })).await;
    assert!(matches!(world.authorize(&run, at(9)).await, Err(Error::Ended { status: Status::Failed })));
    let ended = world.check_ended(&run).await;
    assert_eq!(ended.failure.unwrap().reason.code(), "approvals-lapsed");
}

#[tokio::test]
async fn anybody_who_may_approve_can_reject_at_any_time() {
    let (world, run) = waiting(json!([{ "people": 2 }])).await;
    missing(&world, "bob", &run).await;
    world.decide("cleo", &run, Choice::Reject, at(8)).await.unwrap();
    let ended = world.check_ended(&run).await;
    assert_eq!((ended.status, agreed(&ended)), (Status::Rejected, vec!["bob"]));
}

#[tokio::test]
async fn an_approval_that_was_never_given_does_not_count() {
    let forge = async |change: fn(&mut Run)| {
        let (world, run) = waiting(json!([{ "people": 2 }])).await;
        missing(&world, "bob", &run).await;
        world.decide("cleo", &run, Choice::Approve, at(8)).await.unwrap();
        let mut item = world.store.get(&crate::table::keys::run_key(&run)).await.unwrap().unwrap();
        let mut record = world.run(&run).await;
        change(&mut record);
        item.body = serde_json::to_string(&record).unwrap();
        world.store.transact(vec![Write::Put(item)]).await.unwrap();
        world.authorize(&run, at(9)).await.map(|_| ())
    };
    forge(|_| {}).await.unwrap();
    let as_dora = |run: &mut Run| {
        let by = serde_json::to_string(&run.agreements[0].decision.by).unwrap().replace("bob", "dora");
        run.agreements[0].decision.by = serde_json::from_str(&by).unwrap();
    };
    for change in [as_dora, |run: &mut Run| run.required_approvals.clear()] {
        assert!(matches!(forge(change).await, Err(Error::RecordInvalid { .. })));
    }
}

#[tokio::test]
async fn a_policy_names_groups_that_exist_and_findings_that_it_reports() {
    let world = World::new().await;
    let administrator = world.caller("administrator").await;
    let put = async |approvals: Value, more: Value| {
        let mut spec = policy(approvals);
        spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let request = serde_json::from_value(json!({
            "etag": null, "request_id": "request-1", "validate_only": true, "namespace": "n", "owner": "o", "spec": spec
        }));
        let request = request.unwrap();
        crate::settings::configure::put(&world.context(at(0)), &administrator, DocumentKind::Policy, "new", &request)
            .await
    };
    assert_eq!(reason(put(json!([{ "group": "security" }]), json!({})).await), ErrorCode::MissingReference);
    world.put(DocumentKind::Group, "security", json!({ "members": ["cleo"] })).await;
    put(json!([{ "group": "security" }]), json!({})).await.unwrap();
    let access = json!([{ "reasons": ["access-widened"], "people": 2 }]);
    put(access.clone(), json!({})).await.unwrap();
    assert_eq!(reason(put(access, json!({ "access_widening": "allow" })).await), ErrorCode::InvalidDocument);
    assert_eq!(reason(put(json!([{ "reasons": ["typo"], "people": 2 }]), json!({})).await), ErrorCode::InvalidDocument);
}

#[tokio::test]
async fn too_few_approvers_are_noticed_when_a_document_is_written() {
    let (world, _) = waiting(json!([{ "people": 2 }, { "group": "security" }])).await;
    let read = async |kind, id: &str| crate::documents::get(&world, kind, id).await.unwrap().unwrap();
    let warned = async |document: &Document| warnings(&world, Some(document), at(0)).await.unwrap();
    let group = read(DocumentKind::Group, "security").await;
    let workspace = read(DocumentKind::Workspace, world.workspace.as_str()).await;
    assert_eq!(warned(&workspace).await, [""; 0], "ana proposes, bob and cleo approve");

    let empty = Document { spec: json!({ "members": ["dora"] }), ..group };
    let [warning] = &warned(&empty).await[..] else { panic!("one warning") };
    assert_eq!(
        warning,
        "the policy `default` can ask for approval by one person from security, and 0 may approve runs of `payments`: such runs cannot be approved"
    );
    let mut grant = read(DocumentKind::Grant, "bob").await;
    grant.spec["actions"] = json!(["read"]);
    assert_eq!(warned(&grant).await.len(), 1, "one of two approvers is left");
    grant.spec["actions"] = json!(["approve", "propose"]);
    let [warning] = &warned(&grant).await[..] else { panic!("one warning") };
    assert!(warning.ends_with("such runs that `bob` proposes cannot be approved"), "{warning}");
}

#[tokio::test]
async fn the_approval_of_a_leaver_is_not_shown_and_a_run_that_needs_it_ends() {
    for (leaver, status) in [("cleo", Status::Failed), ("bob", Status::AwaitingApproval)] {
        let (world, run) = waiting(json!([{ "people": 2 }, { "group": "security" }])).await;
        world
            .put(
                DocumentKind::Principal,
                "dan",
                json!({ "person": "dan", "iam": [{ "account": "111122223333", "role": "dan" }] }),
            )
            .await;
        let grant = |person, action| json!({ "person": person, "workspaces": [world.workspace], "actions": [action] });
        world.put(DocumentKind::Grant, "dan", grant("dan", "approve")).await;
        missing(&world, leaver, &run).await;
        world.put(DocumentKind::Grant, leaver, grant(leaver, "read")).await;

        let mut shown = world.run(&run).await;
        assert!(crate::approvals::agreements::drop_lapsed(&world, &mut shown, at(8)).await.unwrap());
        assert_eq!(shown.agreed().count(), 0);
        crate::background::sweep::sweep(&world.context(at(8)), &world.tasks).await.unwrap();
        assert_eq!(world.run(&run).await.status, status, "{leaver}");
    }
}
