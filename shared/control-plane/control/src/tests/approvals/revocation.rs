//! People leave, and lose rights.

use plangate_api::{ChangeChoice, ChangeDecisionRequest, DocumentDelete};
use plangate_base::types::Kind;
use plangate_records::failure::FailureReason;
use plangate_records::run::Choice;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use serde_json::{Value, json};
use tokio::time::{Duration, Instant};

use crate::access::{Caller, identify_slack};
use crate::documents::get;
use crate::settings::document_write::ConfigurationRules;
use crate::settings::{apply_folder, change_document, pending_changes, revocation};
use crate::tests::current_configuration::judged;
use crate::tests::world::{CREATES, World, at};

const RULES: ConfigurationRules = ConfigurationRules { second_person: true };

/// Deletes a document, and returns the warnings.
async fn delete(world: &World, kind: DocumentKind, id: &str) -> Vec<String> {
    let (etag, caller) = (get(world, kind, id).await.unwrap().unwrap().etag, world.caller("administrator").await);
    let request_id = format!("deletion-{}-{id}", kind.as_str()).parse().unwrap();
    let request = DocumentDelete { etag, request_id, validate_only: false };
    change_document::delete(&world.context(at(8)), &RULES, &caller, kind, id, &request).await.unwrap();
    revocation::warnings(world, world, &RULES, &caller, at(8)).await.unwrap()
}

/// The principal of a person gets another role.
async fn replace_identity(world: &World, person: &str, bot: bool) {
    let iam = json!([{ "account": "111122223333", "role": "another" }]);
    world.put(DocumentKind::Principal, person, json!({ "person": person, "iam": iam, "bot": bot })).await;
}

#[tokio::test]
async fn an_approval_lapses_with_the_grant_or_the_identity_of_any_approver() {
    for (approvers, loses_grant) in
        [(&["bob"][..], true), (&["bob"], false), (&["bob", "cleo"], true), (&["cleo", "bob"], false)]
    {
        let world = World::new().await;
        if approvers.len() > 1 {
            let policy = json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 0 }, "approvals": [{ "people": 2 }] });
            world.put(DocumentKind::Policy, "default", policy).await;
        }
        let run = world.propose(Kind::Applicable, 1).await;
        world.to_approval(&run).await;
        for person in approvers {
            assert_eq!(
                world.decide(person, &run, Choice::Approve, at(7)).await.is_ok(),
                Some(person) == approvers.last()
            );
        }
        if loses_grant {
            assert_eq!(
                delete(&world, DocumentKind::Grant, "bob").await,
                [format!("the approval of {run} by `bob` no longer counts")]
            );
        } else {
            replace_identity(&world, "bob", false).await;
        }
        assert!(world.authorize(&run, at(9)).await.is_err());
        assert_eq!(world.check_ended(&run).await.failure.unwrap().reason, FailureReason::ApprovalsLapsed);
    }
}

#[tokio::test]
async fn a_member_has_the_rights_of_the_group_until_leaving_it() {
    let world = World::new().await;
    let slack = json!([{ "team": "T123", "user": "U123" }]);
    world.put(DocumentKind::Principal, "dora", json!({ "person": "dora", "slack": slack })).await;
    world.put(DocumentKind::Group, "team", json!({ "members": ["bob", "dora"] })).await;
    world
        .put(DocumentKind::Grant, "bob", json!({ "group": "team", "namespaces": ["default"], "actions": ["approve"] }))
        .await;
    delete(&world, DocumentKind::Grant, "cleo").await;
    let may = |caller: Caller| caller.may(Action::Approve, Some(&world.workspace));
    assert!(may(identify_slack(&world, "T123", "U123", at(1)).await.unwrap()) && !may(world.caller("cleo").await));

    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    let named = crate::approvals::candidates::awaited(&world, &world.run(&run).await, at(7)).await.unwrap();
    assert_eq!(json!(named), json!(["bob", "dora"]));
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    for (kind, id, user) in
        [(DocumentKind::Group, "team", "the grant `bob`"), (DocumentKind::Principal, "bob", "the group `team`")]
    {
        let (etag, caller) = (get(&world, kind, id).await.unwrap().unwrap().etag, world.caller("administrator").await);
        let request =
            DocumentDelete { etag, request_id: format!("in-use-{id}").parse().unwrap(), validate_only: false };
        let refused =
            change_document::delete(&world.context(at(8)), &RULES, &caller, kind, id, &request).await.unwrap_err();
        assert!(refused.to_string().contains(user), "{refused}");
    }
    world.put(DocumentKind::Group, "team", json!({ "members": ["dora"] })).await;
    assert!(world.authorize(&run, at(9)).await.is_err());
    assert_eq!(world.check_ended(&run).await.failure.unwrap().reason, FailureReason::ApprovalsLapsed);
}

#[tokio::test]
async fn a_group_without_grants_that_keeps_a_leaver_is_named() {
    let world = World::new().await;
    world.put(DocumentKind::Group, "security", json!({ "members": ["bob", "cleo"] })).await;
    let caller = world.caller("administrator").await;
    assert_eq!(revocation::leftovers(&world, &caller).await.unwrap(), Vec::<String>::new());
    delete(&world, DocumentKind::Grant, "bob").await;
    delete(&world, DocumentKind::Principal, "bob").await;
    assert_eq!(
        revocation::leftovers(&world, &caller).await.unwrap(),
        ["remove `bob` from the group `security`; otherwise a new principal with the same name becomes a member"]
    );
}

#[tokio::test]
async fn a_run_that_nobody_can_approve_ends_and_frees_the_lock() {
    let world = World::new().await;
    world
        .put(DocumentKind::Grant, "bob", json!({ "person": "ana", "workspaces": ["*"], "actions": ["approve"] }))
        .await;
    replace_identity(&world, "cleo", true).await;
    let run = world.propose(Kind::Applicable, 1).await;
    judged(&world, &run, CREATES).await;
    assert_eq!(world.check_ended(&run).await.failure.unwrap().reason, FailureReason::NoApprover);
}

async fn with_administrators() -> World {
    let world = World::new().await;
    world.applied_run(1).await;
    for person in ["bob", "cleo"] {
        let grant = json!({ "person": person, "workspaces": ["*"], "actions": ["read", "administer"] });
        world.put(DocumentKind::Grant, &format!("{person}-administers"), grant).await;
    }
    world
}

#[tokio::test]
async fn shorter_hours_need_no_second_person() {
    let policy = |to: &str| {
        let hours = json!({ "time_zone": "UTC", "windows": [{ "days": ["mon"], "from": "09:00", "to": to }] });
        json!({ "schema": "plangate.policy.v1", "apply_hours": hours })
    };
    for (to, is_written) in [("16:00", true), ("18:00", false)] {
        let (world, kind) = (with_administrators().await, DocumentKind::Policy);
        world.put(kind, "default", policy("17:00")).await;
        let old = get(&world, kind, "default").await.unwrap().unwrap();
        let request = json!({ "etag": old.etag, "request_id": "other-hours", "namespace": old.namespace, "owner": old.owner, "spec": policy(to) });
        let (bob, request) = (world.caller("bob").await, serde_json::from_value(request).unwrap());
        let outcome = change_document::put(&world.context(at(20)), &RULES, &bob, kind, "default", &request).await;
        assert_eq!(outcome.unwrap().committed, is_written);
    }
}

#[tokio::test]
async fn removing_one_of_two_administrators_warns() {
    let warnings = delete(&with_administrators().await, DocumentKind::Grant, "cleo-administers").await;
    assert!(warnings.concat().contains("no second administrator"), "{warnings:?}");
}

#[tokio::test]
async fn what_a_change_takes_away_does_not_wait_for_what_it_gives() {
    let group = |members: Value| json!({ "members": members });
    let grant = |namespaces: Value| json!({ "person": "ana", "workspaces": [], "namespaces": namespaces, "actions": ["approve"] });
    for (kind, before, after, meanwhile) in [
        (DocumentKind::Group, group(json!(["bob", "cleo"])), group(json!(["bob", "ana"])), Some(group(json!(["bob"])))),
        (DocumentKind::Grant, grant(json!(["a", "b"])), grant(json!(["b", "c"])), Some(grant(json!(["b"])))),
        (DocumentKind::Grant, grant(json!(["a"])), grant(json!(["b"])), None),
    ] {
        for by_folder in [false, true] {
            let world = with_administrators().await;
            world.put(kind, "it", before.clone()).await;
            let (context, bob) = (world.context(at(20)), world.caller("bob").await);
            let stored = async || get(&world, kind, "it").await.unwrap();
            if by_folder {
                let document =
                    json!({ "kind": kind, "id": "it", "namespace": "default", "owner": "platform", "spec": after });
                let request =
                    serde_json::from_value(json!({ "source": "platform", "take_over": true, "documents": [document] }))
                        .unwrap();
                let until = Instant::now() + Duration::from_secs(3600);
                let answer =
                    apply_folder::apply(&context, &RULES, &bob, &request, &|_, _| Ok(Vec::new()), until).await.unwrap();
                assert!(answer.complete, "{answer:?}");
            } else {
                let etag = stored().await.unwrap().etag;
                let request = json!({ "etag": etag, "request_id": "replacement", "namespace": "default", "owner": "platform", "spec": after });
                change_document::put(&context, &RULES, &bob, kind, "it", &serde_json::from_value(request).unwrap())
                    .await
                    .unwrap();
            }
            assert_eq!(stored().await.map(|document| document.spec), meanwhile);
            let change = pending_changes::list(&context, &bob).await.unwrap().remove(0);
            let request = ChangeDecisionRequest { decision: ChangeChoice::Accept, digest: change.digest, reason: None };
            pending_changes::decide(&context, &RULES, &world.caller("cleo").await, &change.id, &request).await.unwrap();
            pending_changes::carry_out(&context, &RULES, &change.id).await.unwrap();
            assert_eq!(stored().await.unwrap().spec, after);
        }
    }
}
