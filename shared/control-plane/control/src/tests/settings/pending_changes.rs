//! Changes of the configuration that wait for a second person.

use std::sync::atomic::{AtomicBool, Ordering};

use async_trait::async_trait;
use plangate_api::{
    ChangeChoice, ChangeDecisionRequest, ChangeStatus, ChangeView, DocumentAction, ErrorCode, FolderDocument,
};
use plangate_base::ids::{ChangeId, Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::{Effect, EffectKind};
use plangate_records::settings::source::Source;
use serde_json::{Value, json};

use crate::access::Caller;
use crate::context::StepContext;
use crate::documents::get;
use crate::error::Error;
use crate::ports::store::{Item, Key, Store, StoreError, Write};
use crate::settings::change_document;
use crate::settings::document_write::{ConfigurationRules, Content, DocumentWrite};
use crate::settings::pending_changes::{ExecutedChanges, carry_out, carry_out_due, decide, find, hold, list};
use crate::table::keys::change_key;
use crate::tests::layer::StoreLayer;
use crate::tests::world::{Faults, World, at, futures};
use crate::workspaces::state_tracker::StateTrackerRow;

const RULES: ConfigurationRules = ConfigurationRules { second_person: true };
const DAY: u32 = 24 * 3600;

/// A gate with these administrators.
async fn gate(administrators: &[&str]) -> World {
    let world = World::new().await;
    for name in administrators {
        person(&world, name, false).await;
        grant(&world, name, json!(["*"])).await;
    }
    world
}

async fn person(world: &World, name: &str, bot: bool) {
    let iam = json!([{ "account": "111122223333", "role": name }]);
    world.put(DocumentKind::Principal, name, json!({ "person": name, "iam": iam, "bot": bot })).await;
}

async fn grant(world: &World, name: &str, workspaces: Value) {
    let spec = json!({ "person": name, "workspaces": workspaces, "actions": ["read", "administer"] });
    world.put(DocumentKind::Grant, &format!("{name}-administers"), spec).await;
}

fn effect() -> Effect {
    Effect::new(EffectKind::WeakerPolicy, "the policy `default` allows more changes")
}

/// The policy `default` with another limit.
async fn weaker_policy(world: &World, max_changes: u32) -> Vec<(DocumentWrite, Vec<Effect>)> {
    let etag = get(world, DocumentKind::Policy, "default").await.unwrap().map(|document| document.etag);
    let spec = json!({ "schema": "plangate.policy.v1", "max_changes": { "total": max_changes } });
    vec![(write(DocumentKind::Policy, "default", etag, spec), vec![effect()])]
}

fn write(kind: DocumentKind, id: &str, etag: Option<String>, spec: Value) -> DocumentWrite {
    let content = Some(Content { namespace: "default".into(), owner: "platform".into(), spec });
    DocumentWrite {
        kind,
        id: id.into(),
        etag,
        content,
        source: Source::default(),
        take_over: false,
        whole_spec: None,
        baseline: None,
    }
}

async fn ask(world: &World, author: &Caller, max_changes: u32) -> Result<ChangeView, Error> {
    hold(&world.context(at(10)), &RULES, author, None, weaker_policy(world, max_changes).await).await
}

fn accept(change: &ChangeView) -> ChangeDecisionRequest {
    ChangeDecisionRequest { decision: ChangeChoice::Accept, digest: change.digest, reason: None }
}

fn reject(change: &ChangeView) -> ChangeDecisionRequest {
    let reason = Some("too many changes".to_owned());
    ChangeDecisionRequest { decision: ChangeChoice::Reject, digest: change.digest, reason }
}

async fn decide_at(
    world: &World,
    now: Timestamp,
    person: &str,
    change: &ChangeView,
    request: &ChangeDecisionRequest,
) -> Result<ChangeView, Error> {
    decide(&world.context(now), &RULES, &world.caller(person).await, &change.id, request).await
}

fn reason<T: std::fmt::Debug>(answer: Result<T, Error>) -> ErrorCode {
    match answer {
        Err(Error::Refused(refusal)) => refusal.reason,
        other => panic!("not refused: {other:?}"),
    }
}

async fn max_changes(world: &World) -> Value {
    get(world, DocumentKind::Policy, "default").await.unwrap().unwrap().spec["max_changes"]["total"].clone()
}

async fn events(world: &World) -> Vec<String> {
    let told = |event: EventKind| match event {
        EventKind::ChangeHeld { documents, effects, .. } => Some(format!("held {} {}", documents.len(), effects.len())),
        EventKind::ChangeAccepted { alone, .. } => Some(if alone { "accepted alone" } else { "accepted" }.to_owned()),
        EventKind::ChangeDropped { reason, .. } => Some(reason),
        _ => None,
    };
    world.chain(Chain::Gate).await.into_iter().filter_map(told).collect()
}

#[tokio::test]
async fn a_change_is_written_when_a_second_person_has_accepted_it() {
    let world = gate(&["ana", "bob"]).await;
    person(&world, "robot", true).await;
    grant(&world, "robot", json!(["*"])).await;
    let change = ask(&world, &world.caller("ana").await, 50).await.unwrap();
    assert_eq!((change.status, change.alone_at), (ChangeStatus::Waiting, None));
    assert_eq!((change.documents[0].action, &change.effects), (DocumentAction::Update, &vec![effect()]));

    assert_eq!(
        reason(decide_at(&world, at(20), "ana", &change, &accept(&change)).await),
        ErrorCode::DistinctApproverRequired
    );
    assert_eq!(
        reason(decide_at(&world, at(20), "robot", &change, &accept(&change)).await),
        ErrorCode::DistinctApproverRequired
    );
    assert_eq!(
        reason(decide_at(&world, at(20), "administrator", &change, &accept(&change)).await),
        ErrorCode::DistinctApproverRequired
    );
    assert_eq!(reason(decide_at(&world, at(20), "cleo", &change, &accept(&change)).await), ErrorCode::NotPermitted);
    let other = ChangeDecisionRequest { digest: plangate_base::digest::Digest::of(b"other"), ..accept(&change) };
    assert_eq!(reason(decide_at(&world, at(20), "bob", &change, &other).await), ErrorCode::ChangeMoved);
    assert_eq!(carry_out(&world.context(at(20)), &RULES, &change.id).await.unwrap().status, ChangeStatus::Waiting);
    assert!(max_changes(&world).await.is_null(), "nothing is written before the decision");

    let decided = decide_at(&world, at(30), "bob", &change, &accept(&change)).await.unwrap();
    assert_eq!(decided.status, ChangeStatus::Accepted);
    assert_eq!(reason(decide_at(&world, at(30), "ana", &change, &reject(&change)).await), ErrorCode::ChangeMoved);
    let done = carry_out(&world.context(at(31)), &RULES, &change.id).await.unwrap();
    assert_eq!((done.status, done.decided_by.unwrap().name()), (ChangeStatus::Written, "bob"));
    assert_eq!(max_changes(&world).await, 50);
    assert_eq!(events(&world).await, ["held 1 1", "accepted"]);
    let chain = world.chain(Chain::Gate).await;
    assert!(matches!(chain.last(), Some(EventKind::DocumentChanged { id, .. }) if id == "default"));
    assert_eq!(carry_out(&world.context(at(40)), &RULES, &change.id).await.unwrap().status, ChangeStatus::Written);
    assert_eq!(world.chain(Chain::Gate).await.len(), chain.len(), "carrying it out again changes nothing");
}

#[tokio::test]
async fn the_same_change_is_found_again_and_a_new_one_by_the_same_author_replaces_it() {
    let world = gate(&["ana", "bob", "dora"]).await;
    let (ana, dora) = (world.caller("ana").await, world.caller("dora").await);
    let first = ask(&world, &ana, 50).await.unwrap();
    assert_eq!(ask(&world, &ana, 50).await.unwrap(), first);
    let by_dora = ask(&world, &dora, 70).await.unwrap();
    let second = ask(&world, &ana, 60).await.unwrap();
    let changes = list(&world.context(at(11)), &ana).await.unwrap();
    let status: Vec<_> = changes.iter().map(|change| (change.id.clone(), change.status)).collect();
    assert!(status.contains(&(first.id.clone(), ChangeStatus::Lapsed)), "{status:?}");
    assert!(status.contains(&(second.id.clone(), ChangeStatus::Waiting)), "{status:?}");
    assert!(status.contains(&(by_dora.id.clone(), ChangeStatus::Waiting)), "{status:?}");
    assert!(changes.iter().all(|change| change.documents[0].after.is_none()), "a list has no content");
    assert!(list(&world.context(at(11)), &world.caller("cleo").await).await.unwrap().is_empty());
    assert_eq!(reason(decide_at(&world, at(12), "bob", &first, &accept(&first)).await), ErrorCode::ChangeMoved);

    // After its end, the same change can be asked for again. An earlier decision does not count for it.
    decide_at(&world, at(13), "bob", &second, &reject(&second)).await.unwrap();
    carry_out(&world.context(at(13)), &RULES, &second.id).await.unwrap();
    let again = ask(&world, &ana, 60).await.unwrap();
    assert_eq!((again.id.clone(), again.status), (second.id, ChangeStatus::Waiting));
    assert_ne!(again.digest, second.digest);
    assert_eq!(carry_out(&world.context(at(14)), &RULES, &again.id).await.unwrap().status, ChangeStatus::Waiting);
}

#[tokio::test]
async fn a_change_can_replace_more_changes_than_fit_in_one_transaction() {
    let world = gate(&["ana", "bob"]).await;
    let (ana, context) = (world.caller("ana").await, world.context(at(10)));
    let policy = |number: usize| {
        let spec = json!({ "schema": "plangate.policy.v1" });
        (write(DocumentKind::Policy, &format!("policy-{number}"), None, spec), vec![effect()])
    };
    for number in 0..101 {
        hold(&context, &RULES, &ana, None, vec![policy(number)]).await.unwrap();
    }
    let all = hold(&context, &RULES, &ana, None, (0..101).map(policy).collect()).await.unwrap();
    let changes = list(&context, &ana).await.unwrap();
    let waiting: Vec<_> = changes.iter().filter(|change| change.status == ChangeStatus::Waiting).collect();
    assert_eq!((changes.len(), waiting.len(), &waiting[0].id), (102, 1, &all.id));
}

#[tokio::test]
async fn a_change_lapses_after_a_week_or_with_its_document_and_its_author_can_withdraw_it() {
    let world = gate(&["ana", "bob"]).await;
    let ana = world.caller("ana").await;
    let late = ask(&world, &ana, 50).await.unwrap();
    assert_eq!(reason(decide_at(&world, late.until, "bob", &late, &accept(&late)).await), ErrorCode::ChangeMoved);
    let done = carry_out_due(&world.context(late.until), &RULES).await.unwrap();
    assert_eq!(done, ExecutedChanges { dropped: 1, ..ExecutedChanges::default() });

    let moved = ask(&world, &ana, 60).await.unwrap();
    world
        .put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 1 } }))
        .await;
    let listed = list(&world.context(at(20)), &ana).await.unwrap();
    assert_eq!(listed.iter().find(|change| change.id == moved.id).unwrap().status, ChangeStatus::Lapsed);
    assert_eq!(reason(decide_at(&world, at(20), "bob", &moved, &accept(&moved)).await), ErrorCode::ChangeMoved);
    assert_eq!(carry_out(&world.context(at(20)), &RULES, &moved.id).await.unwrap().status, ChangeStatus::Lapsed);

    let withdrawn = ask(&world, &ana, 70).await.unwrap();
    let without_reason = ChangeDecisionRequest { reason: None, ..reject(&withdrawn) };
    assert_eq!(reason(decide_at(&world, at(20), "ana", &withdrawn, &without_reason).await), ErrorCode::InvalidRequest);
    decide_at(&world, at(20), "ana", &withdrawn, &reject(&withdrawn)).await.unwrap();
    assert_eq!(carry_out(&world.context(at(20)), &RULES, &withdrawn.id).await.unwrap().status, ChangeStatus::Rejected);
    assert_eq!(max_changes(&world).await, 1);
    let told = events(&world).await;
    assert_eq!(
        told.iter().map(String::as_str).filter(|told| !told.starts_with("held")).collect::<Vec<_>>(),
        ["nobody accepted the change within a week", "the policy `default` has changed", "too many changes"]
    );
}

#[tokio::test]
async fn the_only_administrator_waits_for_a_day() {
    let world = gate(&["ana"]).await;
    let change = ask(&world, &world.caller("ana").await, 50).await.unwrap();
    assert_eq!(change.alone_at, Some(at(10).plus_seconds(DAY)));
    assert_eq!(
        reason(decide_at(&world, at(10).plus_seconds(DAY), "ana", &change, &accept(&change)).await),
        ErrorCode::DistinctApproverRequired
    );
    let early = carry_out_due(&world.context(at(9).plus_seconds(DAY)), &RULES).await.unwrap();
    assert_eq!(early, ExecutedChanges { waiting: 1, ..ExecutedChanges::default() });
    let done = carry_out_due(&world.context(at(10).plus_seconds(DAY)), &RULES).await.unwrap();
    assert_eq!(done, ExecutedChanges { written: 1, ..ExecutedChanges::default() });
    assert_eq!(events(&world).await, ["held 1 1", "accepted alone"]);

    // If there is a second administrator by then, the change waits for this person.
    let change = ask(&world, &world.caller("ana").await, 60).await.unwrap();
    person(&world, "bob", false).await;
    grant(&world, "bob", json!(["*"])).await;
    assert_eq!(
        carry_out(&world.context(change.alone_at.unwrap()), &RULES, &change.id).await.unwrap().status,
        ChangeStatus::Waiting
    );
    decide_at(&world, change.alone_at.unwrap(), "bob", &change, &accept(&change)).await.unwrap();
    assert_eq!(
        carry_out(&world.context(change.alone_at.unwrap()), &RULES, &change.id).await.unwrap().status,
        ChangeStatus::Written
    );
}

#[tokio::test]
async fn a_pipeline_names_the_person_for_whom_it_asks_and_never_changes_anything_without_a_person() {
    let world = gate(&["ana"]).await;
    person(&world, "robot", true).await;
    grant(&world, "robot", json!(["*"])).await;
    let (robot, ana): (Caller, Person) = (world.caller("robot").await, "ana".parse().unwrap());
    assert_eq!(reason(ask(&world, &robot, 50).await), ErrorCode::InvalidRequest);
    let ask_for = async |person: &Person, now| {
        hold(&world.context(now), &RULES, &robot, Some(person), weaker_policy(&world, 50).await).await
    };
    for nobody in ["robot", "eve"] {
        assert_eq!(reason(ask_for(&nobody.parse().unwrap(), at(10)).await), ErrorCode::InvalidRequest);
    }
    let change = ask_for(&ana, at(10)).await.unwrap();
    let alone_at = change.alone_at.unwrap();
    assert_eq!(
        reason(decide_at(&world, at(11), "ana", &change, &accept(&change)).await),
        ErrorCode::DistinctApproverRequired
    );
    assert_eq!(carry_out(&world.context(alone_at), &RULES, &change.id).await.unwrap().status, ChangeStatus::Waiting);
    decide_at(&world, alone_at, "ana", &change, &accept(&change)).await.unwrap();
    assert_eq!(carry_out(&world.context(alone_at), &RULES, &change.id).await.unwrap().status, ChangeStatus::Written);
    assert_eq!(events(&world).await, ["held 1 1", "accepted alone"]);
    let behind = |event| if let EventKind::ChangeHeld { on_behalf_of, .. } = event { Some(on_behalf_of) } else { None };
    let people: Vec<_> = world.chain(Chain::Gate).await.into_iter().filter_map(behind).collect();
    assert_eq!(people, [Some(ana.clone())]);

    // Without the setting, the change of a pipeline still waits for a person, who can be anybody who administers.
    let rules = ConfigurationRules { second_person: false };
    let change = hold(&world.context(at(50)), &rules, &robot, None, weaker_policy(&world, 60).await).await.unwrap();
    assert_eq!(carry_out(&world.context(alone_at), &rules, &change.id).await.unwrap().status, ChangeStatus::Waiting);
    decide(&world.context(at(51)), &rules, &world.caller("ana").await, &change.id, &accept(&change)).await.unwrap();
    assert_eq!(carry_out(&world.context(at(51)), &rules, &change.id).await.unwrap().status, ChangeStatus::Written);
}

#[tokio::test]
async fn a_person_does_not_make_the_other_administrator_an_author() {
    let world = gate(&["ana", "bob"]).await;
    let (ana, bob) = (world.caller("ana").await, "bob".parse().unwrap());
    let asked = hold(&world.context(at(10)), &RULES, &ana, Some(&bob), weaker_policy(&world, 50).await).await;
    assert_eq!(reason(asked), ErrorCode::InvalidRequest);
}

#[tokio::test]
async fn nobody_without_the_right_to_administer_is_the_only_administrator() {
    let world = gate(&[]).await;
    let change = ask(&world, &world.caller("ana").await, 50).await.unwrap();
    assert_eq!(change.alone_at, None);
    let later = at(20).plus_seconds(DAY);
    assert_eq!(carry_out(&world.context(later), &RULES, &change.id).await.unwrap().status, ChangeStatus::Waiting);
}

#[tokio::test]
async fn without_an_administrator_with_a_name_a_refusal_says_how_to_accept_the_change_of_a_pipeline() {
    let world = gate(&[]).await;
    person(&world, "robot", true).await;
    let (robot, ana) = (world.caller("robot").await, "ana".parse().unwrap());
    let change =
        hold(&world.context(at(10)), &RULES, &robot, Some(&ana), weaker_policy(&world, 50).await).await.unwrap();
    let Err(Error::Refused(refusal)) = decide_at(&world, at(20), "administrator", &change, &accept(&change)).await
    else {
        panic!("it was accepted")
    };
    assert!(refusal.message.ends_with("a principal and a grant for `administer`"), "{}", refusal.message);
    grant(&world, "bob", json!(["*"])).await;
    decide_at(&world, at(20), "bob", &change, &accept(&change)).await.unwrap();
}

/// Puts a document as somebody who needs no second person for that.
async fn put(world: &World, by: &str, rules: &ConfigurationRules, name: (DocumentKind, &str, &str), spec: Value) {
    let (kind, id, namespace) = name;
    let etag = get(world, kind, id).await.unwrap().map(|document| document.etag);
    let request = plangate_api::DocumentPut {
        request_id: format!("put-{by}-{id}-{}", etag.as_deref().unwrap_or_default()).parse().unwrap(),
        etag,
        validate_only: false,
        namespace: namespace.into(),
        owner: "platform".into(),
        spec,
    };
    let written =
        change_document::put(&world.context(at(5)), rules, &world.caller(by).await, kind, id, &request).await.unwrap();
    assert!(written.committed);
}

#[tokio::test]
async fn a_corrupt_change_stops_no_other_one() {
    let world = gate(&["ana", "bob"]).await;
    let ana = world.caller("ana").await;
    let change = hold(&world.context(at(10)), &RULES, &ana, None, weaker_policy(&world, 50).await).await.unwrap();
    decide_at(&world, at(20), "bob", &change, &accept(&change)).await.unwrap();
    let key = change_key(&"chg-0000000000000000".parse().unwrap());
    world.store.transact(vec![Write::Put(Item::new(key, "{}".to_owned()))]).await.unwrap();
    assert!(carry_out_due(&world.context(at(30)), &RULES).await.is_err());
    let written = find(&world.context(at(40)), &change.id).await.unwrap().unwrap();
    assert_eq!(written.status, ChangeStatus::Written);
}

#[tokio::test]
async fn one_person_who_removes_the_other_administrator_cannot_loosen_control_alone() {
    let read = json!({ "person": "bob", "workspaces": ["*"], "actions": ["read"] });
    let bot = json!({ "person": "bob", "iam": [{ "account": "111122223333", "role": "bob" }], "bot": true });
    for (kind, id, spec) in [(DocumentKind::Grant, "bob-administers", read), (DocumentKind::Principal, "bob", bot)] {
        let world = gate(&["ana", "bob"]).await;
        put(&world, "ana", &RULES, (kind, id, "default"), spec).await;
        let refused = ask(&world, &world.caller("ana").await, 50).await;
        assert_eq!(reason(refused), ErrorCode::DistinctApproverRequired, "{id}");
        assert!(list(&world.context(at(10)), &world.caller("ana").await).await.unwrap().is_empty());
    }
}

#[tokio::test]
async fn the_role_that_removes_the_administrators_with_a_name_cannot_loosen_control_alone() {
    let read = |person: &str| json!({ "person": person, "workspaces": ["*"], "actions": ["read"] });
    for is_named in [false, true] {
        let world = gate(&["bob"]).await;
        if is_named {
            let iam = json!([{ "account": "111122223333", "role": "administrator" }]);
            world.put(DocumentKind::Principal, "dora", json!({ "person": "dora", "iam": iam })).await;
            grant(&world, "dora", json!(["*"])).await;
            put(&world, "administrator", &RULES, (DocumentKind::Grant, "dora-administers", "default"), read("dora"))
                .await;
        }
        put(&world, "administrator", &RULES, (DocumentKind::Grant, "bob-administers", "default"), read("bob")).await;
        let refused = ask(&world, &world.caller("administrator").await, 50).await;
        assert_eq!(reason(refused), ErrorCode::DistinctApproverRequired, "{is_named}");
    }
}

/// A gate with `ana`, who administers everything, and `bob`, who administers the namespace `default`.
async fn gate_with_namespace() -> World {
    let world = gate(&["ana"]).await;
    person(&world, "bob", false).await;
    let spec = json!({ "person": "bob", "workspaces": [], "namespaces": ["default"], "actions": ["administer"] });
    let alone = ConfigurationRules { second_person: false };
    put(&world, "administrator", &alone, (DocumentKind::Grant, "bob-administers", "default"), spec).await;
    world
}

#[tokio::test]
async fn a_change_does_not_take_effect_alone_after_its_author_was_removed() {
    let world = gate(&["ana"]).await;
    let change = ask(&world, &world.caller("ana").await, 50).await.unwrap();
    let read = json!({ "person": "ana", "workspaces": ["*"], "actions": ["read"] });
    put(&world, "administrator", &RULES, (DocumentKind::Grant, "ana-administers", "default"), read).await;
    let later = change.alone_at.unwrap();
    assert_eq!(carry_out(&world.context(later), &RULES, &change.id).await.unwrap().status, ChangeStatus::Waiting);
}

#[tokio::test]
async fn an_administrator_of_one_namespace_counts_there_alone() {
    let world = gate_with_namespace().await;
    let id = world.workspace.as_str();
    let ana = world.caller("ana").await;
    let workspace = async |owner: &str| {
        let document = get(&world, DocumentKind::Workspace, id).await.unwrap().unwrap();
        let mut write = write(DocumentKind::Workspace, id, Some(document.etag), document.spec);
        let content = write.content.as_mut().unwrap();
        (content.namespace, content.owner) = (document.namespace, owner.into());
        hold(&world.context(at(10)), &RULES, &ana, None, vec![(write, vec![effect()])]).await
    };
    let change = workspace("shop").await.unwrap();
    assert_eq!(change.alone_at, None, "bob can accept a change of this workspace");
    decide_at(&world, at(11), "bob", &change, &accept(&change)).await.unwrap();
    assert!(ask(&world, &ana, 50).await.unwrap().alone_at.is_some(), "nobody else can accept a change of a policy");

    // Moving the workspace takes it from bob, so it does not help ana.
    let spec = get(&world, DocumentKind::Workspace, id).await.unwrap().unwrap().spec;
    put(&world, "ana", &RULES, (DocumentKind::Workspace, id, "elsewhere"), spec).await;
    assert_eq!(reason(workspace("others").await), ErrorCode::DistinctApproverRequired);
}

#[tokio::test]
async fn a_change_of_two_workspaces_does_not_avoid_the_administrators_of_each() {
    let world = gate(&["ana"]).await;
    let other = WorkspaceId::new([6; 10]);
    world.put(DocumentKind::Workspace, other.as_str(), World::spec(other.as_str(), "orders", "sealed-2")).await;
    let mut writes = Vec::new();
    for (name, workspace) in [("bob", &world.workspace), ("dora", &other)] {
        person(&world, name, false).await;
        grant(&world, name, json!([workspace])).await;
        let document = get(&world, DocumentKind::Workspace, workspace.as_str()).await.unwrap().unwrap();
        writes.push((write(DocumentKind::Workspace, &document.id, Some(document.etag), document.spec), vec![effect()]));
    }
    let ana = world.caller("ana").await;
    let asked = hold(&world.context(at(10)), &RULES, &ana, None, writes.clone()).await;
    assert_eq!(reason(asked), ErrorCode::DistinctApproverRequired);

    // One after the other, each has somebody who accepts it.
    for (name, write) in ["bob", "dora"].into_iter().zip(writes) {
        let change = hold(&world.context(at(11)), &RULES, &ana, None, vec![write]).await.unwrap();
        assert_eq!(change.alone_at, None);
        decide_at(&world, at(12), name, &change, &accept(&change)).await.unwrap();
    }
}

#[tokio::test]
async fn a_workspace_that_comes_back_in_another_namespace_keeps_its_second_person() {
    let world = gate_with_namespace().await;
    let ana = world.caller("ana").await;
    let deleted = get(&world, DocumentKind::Workspace, world.workspace.as_str()).await.unwrap().unwrap();
    let request = plangate_api::DocumentDelete {
        request_id: "delete-payments".parse().unwrap(),
        etag: deleted.etag,
        validate_only: false,
    };
    change_document::delete(&world.context(at(5)), &RULES, &ana, DocumentKind::Workspace, &deleted.id, &request)
        .await
        .unwrap();
    let mut write = write(DocumentKind::Workspace, &deleted.id, None, deleted.spec);
    write.content.as_mut().unwrap().namespace = "elsewhere".into();
    let asked = hold(&world.context(at(10)), &RULES, &ana, None, vec![(write, vec![effect()])]).await;
    assert_eq!(reason(asked), ErrorCode::DistinctApproverRequired);
}

#[tokio::test]
async fn the_role_without_a_name_loosens_nothing_as_soon_as_there_is_an_administrator_with_a_name() {
    let world = gate(&[]).await;
    let administrator = world.caller("administrator").await;
    assert!(ask(&world, &administrator, 50).await.unwrap().alone_at.is_some());
    person(&world, "dora", false).await;
    grant(&world, "dora", json!(["*"])).await;
    assert_eq!(reason(ask(&world, &administrator, 60).await), ErrorCode::DistinctApproverRequired);
}

#[tokio::test]
async fn the_role_that_administers_without_a_grant_is_no_second_person() {
    let world = gate(&["ana", "bob"]).await;
    let change = ask(&world, &world.caller("ana").await, 50).await.unwrap();
    // The author can be any session of the role.
    let iam = json!([{ "account": "111122223333", "role": "administrator" }]);
    world.put(DocumentKind::Principal, "team", json!({ "person": "team", "iam": iam })).await;
    let accepted = decide_at(&world, at(20), "administrator", &change, &accept(&change)).await;
    assert_eq!(reason(accepted), ErrorCode::DistinctApproverRequired);
    grant(&world, "team", json!(["*"])).await;
    decide_at(&world, at(20), "administrator", &change, &accept(&change)).await.unwrap();
}

/// Records that a run was applied in a workspace.
pub(crate) async fn make_live(world: &World, workspace: &WorkspaceId) {
    let mut row = StateTrackerRow::load(world, workspace).await.unwrap();
    row.tracker.applied = Some(RunId::new(at(0), [1; 10]));
    world.store.transact(vec![row.put().unwrap()]).await.unwrap();
}

#[tokio::test]
async fn nobody_gets_more_than_the_second_person_has_accepted() {
    let world = gate(&["ana", "bob"]).await;
    let orders = WorkspaceId::new([6; 10]);
    world.put(DocumentKind::Policy, "other", json!({ "schema": "plangate.policy.v1" })).await;
    let mut spec = World::spec(orders.as_str(), "orders", "sealed-2");
    spec["policy"] = "other".into();
    world.put(DocumentKind::Workspace, orders.as_str(), spec.clone()).await;
    make_live(&world, &world.workspace).await;
    make_live(&world, &orders).await;
    let ana = world.caller("ana").await;
    let (write, _) = weaker_policy(&world, 50).await.remove(0);
    let request = plangate_api::DocumentPut {
        request_id: "weaker-policy".parse().unwrap(),
        etag: write.etag,
        validate_only: false,
        namespace: "default".into(),
        owner: "platform".into(),
        spec: write.content.unwrap().spec,
    };
    let asked = change_document::put(&world.context(at(10)), &RULES, &ana, DocumentKind::Policy, "default", &request)
        .await
        .unwrap();
    assert!(asked.waits && !asked.committed);
    let change = find(&world.context(at(10)), &asked.change.unwrap()).await.unwrap().unwrap();
    assert!(change.effects.iter().all(|effect| effect.workspace.as_ref() != Some(&orders)), "{:?}", change.effects);

    // The policies are still the same, so this changes at once. But it would make the change weaken another workspace.
    spec["policy"] = "default".into();
    put(&world, "ana", &RULES, (DocumentKind::Workspace, orders.as_str(), "default"), spec).await;
    decide_at(&world, at(11), "bob", &change, &accept(&change)).await.unwrap();
    let done = carry_out(&world.context(at(11)), &RULES, &change.id).await.unwrap();
    assert_eq!(done.status, ChangeStatus::Lapsed, "{:?}", done.reason);
    assert!(done.reason.unwrap().contains("would now have an effect that was not accepted"));
    assert!(max_changes(&world).await.is_null());
}

#[tokio::test]
async fn an_accepted_effect_is_recognized_by_its_code_or_if_stored_without_one_by_its_text() {
    type Edit = fn(&mut Effect);
    let reword: Edit = |effect| effect.text = "as another release words it".into();
    let cases: [(Edit, ChangeStatus); 5] = [
        (|effect| *effect = effect.clone().without_code(), ChangeStatus::Written),
        (
            |effect| *effect = Effect { text: "in other words".into(), ..effect.clone().without_code() },
            ChangeStatus::Lapsed,
        ),
        (reword, ChangeStatus::Written),
        (|effect| effect.parameters.truncate(2), ChangeStatus::Lapsed),
        (|effect| effect.code = Some("another".into()), ChangeStatus::Lapsed),
    ];
    for (edit, expected) in cases {
        let world = gate(&["ana", "bob"]).await;
        make_live(&world, &world.workspace).await;
        let (ana, context) = (world.caller("ana").await, world.context(at(10)));
        let (write, _) = weaker_policy(&world, 50).await.remove(0);
        let request = plangate_api::DocumentPut {
            request_id: "weaker-policy".parse().unwrap(),
            etag: write.etag.clone(),
            validate_only: true,
            namespace: "default".into(),
            owner: "platform".into(),
            spec: write.content.clone().unwrap().spec,
        };
        let asked = change_document::put(&context, &RULES, &ana, DocumentKind::Policy, "default", &request).await;
        let mut effects = asked.unwrap().effects;
        assert_eq!(Vec::from_iter(effects.iter().map(|effect| effect.code.is_some())), [true]);

        effects.iter_mut().for_each(edit);
        let change = hold(&context, &RULES, &ana, None, vec![(write, effects)]).await.unwrap();
        decide_at(&world, at(11), "bob", &change, &accept(&change)).await.unwrap();
        let done = carry_out(&world.context(at(11)), &RULES, &change.id).await.unwrap();
        assert_eq!(done.status, expected, "{:?}", change.effects);
    }
}

#[tokio::test]
async fn a_workspace_with_a_profile_becomes_what_the_second_person_has_seen() {
    let world = gate(&["ana", "bob"]).await;
    make_live(&world, &world.workspace).await;
    let (ana, id) = (world.caller("ana").await, world.workspace.to_string());
    let mut fixed = World::spec("${workspace_id}", "payments", "sealed");
    let mirror = |fixed: &mut Value, host: &str| {
        fixed["providers"] = json!({ "network_mirror": format!("https://{host}.example.com/") });
        json!({ "workspace": fixed })
    };
    put(&world, "ana", &RULES, (DocumentKind::Profile, "standard", "default"), mirror(&mut fixed, "one")).await;
    let ask = async |now| {
        let etag = get(&world, DocumentKind::Workspace, &id).await.unwrap().map(|document| document.etag);
        let request = plangate_api::DocumentPut {
            request_id: format!("asked-at-{now}").parse().unwrap(),
            etag,
            validate_only: false,
            namespace: "default".into(),
            owner: "platform".into(),
            spec: json!({ "profile": "standard" }),
        };
        let context = world.context(at(now));
        let asked = change_document::put(&context, &RULES, &ana, DocumentKind::Workspace, &id, &request).await.unwrap();
        find(&context, &asked.change.unwrap()).await.unwrap().unwrap()
    };
    let mirrors = |change: &ChangeView| {
        let document = &change.documents[0];
        let host = |content: &Option<FolderDocument>| {
            content.as_ref().unwrap().spec["providers"]["network_mirror"].as_str().map(str::to_owned)
        };
        (document.action, host(&document.before), host(&document.after))
    };
    let (one, two) = ("https://one.example.com/".to_owned(), "https://two.example.com/".to_owned());

    let change = ask(10).await;
    assert_eq!(mirrors(&change), (DocumentAction::Update, None, Some(one.clone())));
    decide_at(&world, at(11), "bob", &change, &accept(&change)).await.unwrap();
    // The effects of the change stay the same, because they only name the field.
    put(&world, "ana", &RULES, (DocumentKind::Profile, "standard", "default"), mirror(&mut fixed, "two")).await;
    let done = carry_out(&world.context(at(12)), &RULES, &change.id).await.unwrap();
    assert_eq!(done.status, ChangeStatus::Lapsed);
    assert!(done.reason.unwrap().contains("profile has changed"));

    put(&world, "ana", &RULES, (DocumentKind::Profile, "standard", "default"), mirror(&mut fixed, "one")).await;
    let change = ask(20).await;
    decide_at(&world, at(21), "bob", &change, &accept(&change)).await.unwrap();
    assert_eq!(carry_out(&world.context(at(22)), &RULES, &change.id).await.unwrap().status, ChangeStatus::Written);

    // What the author writes stays the same, and the second person still sees the difference.
    put(&world, "ana", &RULES, (DocumentKind::Profile, "standard", "default"), mirror(&mut fixed, "two")).await;
    assert_eq!(mirrors(&ask(30).await), (DocumentAction::Update, Some(one), Some(two)));
}

#[tokio::test]
async fn a_refused_document_ends_the_change_and_names_what_was_written() {
    let world = gate(&["ana", "bob"]).await;
    let mut writes = weaker_policy(&world, 50).await;
    let missing = json!({ "schema": "plangate.policy.v1", "approvals": [{ "people": 1, "group": "nobody" }] });
    writes.push((write(DocumentKind::Policy, "strict", None, missing), Vec::new()));
    let ana = world.caller("ana").await;
    let change = hold(&world.context(at(10)), &RULES, &ana, None, writes).await.unwrap();
    decide_at(&world, at(11), "bob", &change, &accept(&change)).await.unwrap();
    let done = carry_out(&world.context(at(11)), &RULES, &change.id).await.unwrap();
    assert_eq!(done.status, ChangeStatus::Lapsed);
    let reason = done.reason.unwrap();
    assert!(reason.starts_with("1 of 2 documents were written; the policy `strict` was refused: "), "{reason}");
}

#[tokio::test]
async fn an_interrupted_change_is_carried_out_once() {
    for happened in [false, true] {
        for call in 1.. {
            let mut world = gate(&["ana", "bob"]).await;
            let mut writes = weaker_policy(&world, 50).await;
            let group = json!({ "members": ["ana"] });
            writes.push((write(DocumentKind::Group, "leads", None, group), vec![effect()]));
            let ana = world.caller("ana").await;
            let change = hold(&world.context(at(10)), &RULES, &ana, None, writes).await.unwrap();
            decide_at(&world, at(11), "bob", &change, &accept(&change)).await.unwrap();
            world.faults = Faults::at(call, happened);
            let first = carry_out(&world.context(at(12)), &RULES, &change.id).await;
            let struck = world.faults.struck();
            assert_eq!(first.is_err(), struck, "call {call}");
            let done = carry_out(&world.context(at(13)), &RULES, &change.id).await.unwrap();
            assert_eq!(done.status, ChangeStatus::Written, "call {call}");
            let chain = world.chain(Chain::Gate).await;
            let written =
                |event: &&EventKind| matches!(event, EventKind::DocumentChanged { after, .. } if !after.is_empty());
            let from = chain.iter().position(|event| matches!(event, EventKind::ChangeHeld { .. })).unwrap();
            assert_eq!(chain[from..].iter().filter(written).count(), 2, "call {call}");
            if !struck {
                assert!(call > 4, "each status and each document is a transaction");
                break;
            }
        }
    }
}

/// A table in which another process writes the documents of a change after this one has looked whether that was done. It fails before it ends
/// the change.
struct Overtaken<'a> {
    world: &'a World,
    change: ChangeId,
    happened: AtomicBool,
}

#[async_trait]
impl StoreLayer for Overtaken<'_> {
    fn inner(&self) -> &dyn Store {
        self.world
    }

    async fn on_get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        let found = self.world.get(key).await;
        if key.sk.contains("#WRITTEN#") && !self.happened.swap(true, Ordering::SeqCst) {
            futures(carry_out(&self.world.context(at(12)), &RULES, &self.change)).unwrap_err();
        }
        found
    }
}

#[tokio::test]
async fn two_processes_that_carry_out_a_change_at_the_same_time_agree() {
    let mut world = gate(&["ana", "bob"]).await;
    let change = ask(&world, &world.caller("ana").await, 50).await.unwrap();
    decide_at(&world, at(11), "bob", &change, &accept(&change)).await.unwrap();
    // The first process records the decision, and the other one writes the document.
    world.faults = Faults::at(3, false);
    let store = Overtaken { world: &world, change: change.id.clone(), happened: AtomicBool::new(false) };
    let context = StepContext { store: &store, ..world.context(at(12)) };
    let done = carry_out(&context, &RULES, &change.id).await.unwrap();
    assert_eq!((done.status, done.reason), (ChangeStatus::Written, None));
    assert_eq!(max_changes(&world).await, 50);
}
