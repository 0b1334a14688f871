//! Deleting documents: what still uses them keeps them, and a deleted workspace keeps its record.

use std::cell::Cell;

use async_trait::async_trait;
use plangate_api::{Document, DocumentDelete, DocumentPut, ErrorCode};
use plangate_base::ids::WorkspaceId;
use plangate_base::types::Kind;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde_json::json;

use crate::access::{CallerIdentity, identify};
use crate::background::sweep::sweep;
use crate::context::StepContext;
use crate::documents::live_workspaces::is_live;
use crate::documents::{get, page, workspace_named, workspaces};
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Key, Store, StoreError, Write};
use crate::settings::document_write::ConfigurationRules;
use crate::settings::{change_document, configure, deletion_effects};
use crate::tests::layer::StoreLayer;
use crate::tests::schedule::{Schedule, slice_of, turn};
use crate::tests::world::{ADMINISTRATOR, World, at, futures};
use crate::waiting::former_freezes;
use crate::waiting::freeze_state::active_freeze_of;

const RULES: ConfigurationRules = ConfigurationRules { second_person: false };

fn refusal<T: std::fmt::Debug>(result: Result<T, Error>) -> Refusal {
    match result {
        Err(Error::Refused(refusal)) => refusal,
        other => panic!("{other:?}"),
    }
}

async fn delete_in(world: &World, context: &StepContext<'_>, kind: DocumentKind, id: &str) -> Result<Document, Error> {
    let document = get(context.store, kind, id).await?;
    let etag = document.map_or_else(|| "1-0".to_owned(), |document| document.etag);
    let request_id = format!("delete-{}-{id}-{etag}", kind.as_str()).parse().unwrap();
    let request = DocumentDelete { etag, request_id, validate_only: false };
    let administrator = world.caller("administrator").await;
    let outcome = change_document::delete(context, &RULES, &administrator, kind, id, &request).await?;
    assert!(outcome.committed);
    Ok(outcome.document.unwrap())
}

async fn delete(world: &World, kind: DocumentKind, id: &str) -> Result<Document, Error> {
    delete_in(world, &world.context(at(20)), kind, id).await
}

/// What uses the document, by the refusal to delete it.
async fn used_by(world: &World, kind: DocumentKind, id: &str) -> Vec<String> {
    let refused = refusal(delete(world, kind, id).await);
    assert_eq!(refused.reason, ErrorCode::InUse, "{refused}");
    let users = refused.details["used_by"].as_array().unwrap().iter();
    users.map(|user| format!("{} {}", user["kind"].as_str().unwrap(), user["id"].as_str().unwrap())).collect()
}

/// A second workspace, with the state of the first one if `state`.
fn second(state: bool) -> (String, serde_json::Value) {
    let id = WorkspaceId::new([6; 10]).to_string();
    let mut spec = World::spec(&id, "orders", "sealed-2");
    if state {
        spec["state"]["bucket"] = "sealed".into();
    }
    (id, spec)
}

async fn try_put(world: &World, kind: DocumentKind, id: &str, spec: serde_json::Value) -> Result<Document, Error> {
    put_in(world, &world.context(at(21)), kind, id, spec).await
}

async fn put_in(
    world: &World,
    context: &StepContext<'_>,
    kind: DocumentKind,
    id: &str,
    spec: serde_json::Value,
) -> Result<Document, Error> {
    let etag = get(context.store, kind, id).await?.map(|document| document.etag);
    let request_id = format!("again-{id}-{}", etag.as_deref().unwrap_or("new")).parse().unwrap();
    let (namespace, owner) = ("default".to_owned(), "platform".to_owned());
    let put = DocumentPut { etag, request_id, validate_only: false, namespace, owner, spec };
    let administrator = world.caller("administrator").await;
    configure::put(context, &administrator, kind, id, &put).await.map(|(document, _)| document)
}

#[tokio::test]
async fn a_deleted_grant_gives_no_right_and_a_deleted_principal_has_no_identity() {
    let world = World::new().await;
    assert!(world.caller("bob").await.may(Action::Approve, Some(&world.workspace)));
    assert_eq!(used_by(&world, DocumentKind::Principal, "bob").await, ["grant bob"]);

    let etag = get(&world, DocumentKind::Grant, "bob").await.unwrap().unwrap().etag;
    let deleted = delete(&world, DocumentKind::Grant, "bob").await.unwrap();
    assert_eq!((&deleted.id, &deleted.etag), (&"bob".to_owned(), &etag));
    assert!(!world.caller("bob").await.may(Action::Read, Some(&world.workspace)));
    assert_eq!(get(&world, DocumentKind::Grant, "bob").await.unwrap(), None);

    delete(&world, DocumentKind::Principal, "bob").await.unwrap();
    let bob = CallerIdentity::parse("arn:aws:sts::111122223333:assumed-role/bob/s", None).unwrap();
    assert_eq!(refusal(identify(&world, &bob, ADMINISTRATOR, at(20)).await).reason, ErrorCode::NotPermitted);
    let events = world.chain(Chain::Gate).await;
    let deletions = events.iter().filter_map(|event| match event {
        EventKind::DocumentDeleted { document, id, spec_before, .. } => {
            Some((*document, id.as_str(), spec_before["person"].as_str().unwrap()))
        }
        _ => None,
    });
    let expected = [(DocumentKind::Grant, "bob", "bob"), (DocumentKind::Principal, "bob", "bob")];
    assert_eq!(deletions.collect::<Vec<_>>(), expected);
    // Another person can have the name and the identity, and gets no old right.
    let principal = json!({ "person": "bob", "iam": [{ "account": "111122223333", "role": "bob" }] });
    try_put(&world, DocumentKind::Principal, "bob", principal).await.unwrap();
    assert!(!world.caller("bob").await.may(Action::Read, Some(&world.workspace)));
}

#[tokio::test]
async fn a_document_in_use_stays_and_the_refusal_names_its_users() {
    let world = World::new().await;
    let workspace = format!("workspace {}", world.workspace);
    assert_eq!(used_by(&world, DocumentKind::Policy, "default").await, [workspace]);
    world.put(DocumentKind::Group, "security", json!({ "members": ["bob"] })).await;
    let rules = json!([{ "reasons": ["destroy-requested"], "people": 1, "group": "security" }]);
    world.put(DocumentKind::Policy, "strict", json!({ "schema": "plangate.policy.v1", "approvals": rules })).await;
    assert_eq!(used_by(&world, DocumentKind::Group, "security").await, ["policy strict"]);
    delete(&world, DocumentKind::Policy, "strict").await.unwrap();
    delete(&world, DocumentKind::Group, "security").await.unwrap();
    // A person with two principals keeps the grants when one of them is deleted.
    let other = json!({ "person": "bob", "iam": [{ "account": "111122223333", "role": "robert" }] });
    world.put(DocumentKind::Principal, "robert", other).await;
    delete(&world, DocumentKind::Principal, "bob").await.unwrap();
    assert_eq!(used_by(&world, DocumentKind::Principal, "robert").await, ["grant bob"]);
}

#[tokio::test]
async fn a_deletion_needs_its_right_and_the_etag() {
    let world = World::new().await;
    let (administrator, ana) = (world.caller("administrator").await, world.caller("ana").await);
    let etag = get(&world, DocumentKind::Grant, "cleo").await.unwrap().unwrap().etag;
    let request = DocumentDelete { etag, request_id: "request-a".parse().unwrap(), validate_only: false };
    let context = world.context(at(20));
    let ask = async |caller, context, id, request| {
        change_document::delete(context, &RULES, caller, DocumentKind::Grant, id, request).await
    };
    for id in ["cleo", "nobody"] {
        // Who may not delete does not learn what exists.
        assert_eq!(refusal(ask(&ana, &context, id, &request).await).reason, ErrorCode::NotPermitted);
    }
    assert_eq!(refusal(ask(&administrator, &context, "nobody", &request).await).reason, ErrorCode::NotFound);
    let stale = DocumentDelete { etag: "1-0".to_owned(), ..request.clone() };
    assert_eq!(refusal(ask(&administrator, &context, "cleo", &stale).await).reason, ErrorCode::EtagMismatch);
    let tried = DocumentDelete { validate_only: true, ..request.clone() };
    assert!(!ask(&administrator, &context, "cleo", &tried).await.unwrap().committed);

    let first = ask(&administrator, &context, "cleo", &request).await.unwrap();
    let again = ask(&administrator, &context, "cleo", &request).await.unwrap();
    assert!(first.committed && again.committed);
    assert_eq!(first.document, again.document);
}

#[tokio::test]
async fn a_deleted_workspace_ends_its_runs_frees_its_name_and_keeps_its_record() {
    let world = World::new().await;
    let id = world.workspace.to_string();
    let (waiting, queued) = (world.propose(Kind::Applicable, 1).await, world.propose(Kind::Applicable, 2).await);
    world.to_approval(&waiting).await;
    world.admit(&queued).await.unwrap();
    let planning = world.looking(3).await;

    let administrator = world.caller("administrator").await;
    let effects = deletion_effects::of_workspace(&world.context(at(20)), &administrator, &world.workspace).await;
    let announced = Vec::from_iter(effects.unwrap().unwrap().canceled_runs.into_iter().map(|one| one.run));
    assert!(announced.len() == 3 && [&waiting, &queued, &planning].iter().all(|run| announced.contains(run)));

    delete(&world, DocumentKind::Workspace, &id).await.unwrap();
    for run in [&waiting, &queued] {
        assert_eq!(world.check_ended(run).await.status, Status::Canceled);
    }
    assert!(world.run(&planning).await.cancel.is_some(), "it ends when its task has stopped");
    assert!(world.line().await.is_empty());
    assert_eq!(get(&world, DocumentKind::Workspace, &id).await.unwrap(), None);
    assert!(page(&world, DocumentKind::Workspace, None, 10).await.unwrap().is_empty());
    assert!(workspaces(&world).await.unwrap().is_empty(), "no drift check is due");
    assert_eq!(workspace_named(&world, "payments").await.unwrap(), None);
    assert!(active_freeze_of(&world, &world.workspace).await.unwrap().is_some());
    let ledger = world.chain(Chain::Workspace(world.workspace.clone())).await;
    assert!(ledger.iter().any(|event| matches!(event, EventKind::DocumentDeleted { .. })));

    // A run that was proposed at the moment of the deletion is left to the sweeper.
    let late = world.propose(Kind::Applicable, 4).await;
    sweep(&world.context(at(30)), &world.tasks).await.unwrap();
    assert_eq!(world.check_ended(&late).await.status, Status::Canceled);

    // Another workspace can have the name, and then the same id comes back with another one.
    let (other, mut spec) = second(false);
    spec["name"] = "payments".into();
    try_put(&world, DocumentKind::Workspace, &other, spec).await.unwrap();
    try_put(&world, DocumentKind::Workspace, &id, World::spec(&id, "payments-2", "sealed")).await.unwrap();
    assert_eq!(workspaces(&world).await.unwrap().len(), 2);
    let run = world.propose(Kind::Applicable, 5).await;
    world.to_approval(&run).await;
    assert_eq!(world.run(&run).await.status, Status::AwaitingApproval);
}

#[tokio::test]
async fn a_workspace_is_not_deleted_while_a_run_is_applied() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_applying(&run).await;
    let id = world.workspace.to_string();
    assert_eq!(used_by(&world, DocumentKind::Workspace, &id).await, [format!("run {run}")]);
    world.runner_applies(&run, 0);
    assert_eq!(world.conclude(&run, None).await.unwrap().status, Status::Applied);
    delete(&world, DocumentKind::Workspace, &id).await.unwrap();
}

#[tokio::test]
async fn a_freeze_by_a_person_outlives_the_workspace_whatever_its_words() {
    let world = World::new().await;
    let id = world.workspace.to_string();
    let administrator = world.caller("administrator").await;
    let reason = former_freezes::DELETED.to_owned();
    let request = plangate_api::FreezeRequest { request_id: "request-f".parse().unwrap(), reason };
    let context = world.context(at(19));
    crate::actions::freeze::freeze(&context, &administrator, Some(&world.workspace), &request).await.unwrap();
    delete(&world, DocumentKind::Workspace, &id).await.unwrap();
    try_put(&world, DocumentKind::Workspace, &id, World::spec(&id, "payments", "sealed")).await.unwrap();
    assert_eq!(active_freeze_of(&world, &world.workspace).await.unwrap().unwrap().reason, former_freezes::DELETED);
}

#[tokio::test]
async fn a_workspace_that_an_older_release_has_deleted_comes_back_without_its_freeze() {
    let world = World::new().await;
    let id = world.workspace.to_string();
    delete(&world, DocumentKind::Workspace, &id).await.unwrap();
    world.has_former_freeze(former_freezes::DELETED).await;
    try_put(&world, DocumentKind::Workspace, &id, World::spec(&id, "payments", "sealed")).await.unwrap();
    assert!(active_freeze_of(&world, &world.workspace).await.unwrap().is_none());
}

#[tokio::test]
async fn a_state_is_free_when_no_open_run_uses_it() {
    let world = World::new().await;
    let id = world.workspace.to_string();
    let (other, spec) = second(true);
    let taken = refusal(try_put(&world, DocumentKind::Workspace, &other, spec.clone()).await);
    assert_eq!(taken.reason, ErrorCode::NotUnique);

    // The run was planned with the old state. If it was approved before, it can still be applied to it.
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    let mut moved = World::spec(&id, "payments", "sealed");
    moved["state"]["bucket"] = "sealed-3".into();
    try_put(&world, DocumentKind::Workspace, &id, moved).await.unwrap();
    let used = refusal(try_put(&world, DocumentKind::Workspace, &other, spec.clone()).await);
    assert_eq!((used.reason, &used.details["used_by"][0]["id"]), (ErrorCode::InUse, &json!(run.as_str())));

    // The rights in the workspace can be others by now.
    let approved = world.decide("bob", &run, Choice::Approve, at(22)).await;
    assert!(matches!(approved, Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::PlanExpired));
    world.decide("bob", &run, Choice::Reject, at(22)).await.unwrap();
    try_put(&world, DocumentKind::Workspace, &other, spec).await.unwrap();
    // The first workspace cannot go back.
    let back = try_put(&world, DocumentKind::Workspace, &id, World::spec(&id, "payments", "sealed")).await;
    assert_eq!(refusal(back).reason, ErrorCode::NotUnique);
}

#[tokio::test]
async fn a_workspace_with_the_state_of_a_live_one_is_live() {
    let world = World::new().await;
    let (other, spec) = second(true);
    let state = serde_json::from_value::<WorkspaceSpec>(spec.clone()).unwrap().state;
    let (other_id, third) = (other.parse().unwrap(), WorkspaceId::new([7; 10]));
    assert!(!is_live(&world, &other_id, &state).await.unwrap());
    world.applied_run(1).await;
    delete(&world, DocumentKind::Workspace, world.workspace.as_str()).await.unwrap();
    try_put(&world, DocumentKind::Workspace, &other, spec).await.unwrap();
    assert!(is_live(&world, &other_id, &state).await.unwrap());
    // So is the next one, although no run was applied in the second.
    delete(&world, DocumentKind::Workspace, &other).await.unwrap();
    assert!(is_live(&world, &third, &state).await.unwrap());
}

/// A table in which each call takes a moment.
struct Slow<'a>(&'a World);

#[async_trait]
impl StoreLayer for Slow<'_> {
    fn inner(&self) -> &dyn Store {
        self.0
    }
    async fn on_get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        turn().await;
        self.0.get(key).await
    }
    async fn on_transact(&self, writes: Vec<Write>) -> Result<(), StoreError> {
        turn().await;
        self.0.transact(writes).await
    }
}

#[test]
fn a_policy_that_a_workspace_gets_at_this_moment_is_not_deleted() {
    let (deleted, refused) = (&Cell::new(0), &Cell::new(0));
    for seed in 1..=slice_of(200) {
        println!("PLANGATE_SEED={seed}");
        let world = &futures(World::new());
        futures(world.put(DocumentKind::Policy, "strict", json!({ "schema": "plangate.policy.v1" })));
        let id = world.workspace.as_str();
        let mut spec = World::spec(id, "payments", "sealed");
        spec["policy"] = "strict".into();
        let store = &Slow(world);
        let context = &StepContext { store, ..world.context(at(20)) };
        let mut schedule = Schedule::new(seed);
        schedule.start(async move {
            if delete_in(world, context, DocumentKind::Policy, "strict").await.is_ok() {
                deleted.set(deleted.get() + 1);
            }
        });
        schedule.start(async move {
            if put_in(world, context, DocumentKind::Workspace, id, spec).await.is_err() {
                refused.set(refused.get() + 1);
            }
        });
        schedule.run();
        let policy = futures(get(world, DocumentKind::Policy, "strict")).unwrap();
        let workspace = futures(get(world, DocumentKind::Workspace, id)).unwrap().unwrap();
        assert!(policy.is_some() || workspace.spec["policy"] == "default", "the workspace names a policy that is gone");
    }
    assert_eq!(deleted, refused);
    assert!(deleted.get() > 0 && deleted.get() < slice_of(200), "both win sometimes");
}
