//! Rights in namespaces, and pipelines that try to leave the limits of their grants.

use plangate_api::ErrorCode;
use plangate_base::ids::WorkspaceId;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::source::Source;
use serde_json::{Value, json};

use crate::documents::get;
use crate::error::{Error, Refusal};
use crate::ports::store::{Key, Store, Write};
use crate::settings::configure::{WriteMode, write};
use crate::settings::document_write::{ConfigurationRules, Content, DocumentWrite, Outcome, Writer};
use crate::settings::grant_warnings;
use crate::table::keys::namespace_partition;
use crate::tests::world::{World, at};

const RULES: ConfigurationRules = ConfigurationRules { second_person: false };

/// A document of the namespace `payments`, from the folder of its team.
fn document(kind: DocumentKind, id: &str, spec: Value) -> DocumentWrite {
    let content = Content { namespace: "payments".to_owned(), owner: "payments".to_owned(), spec };
    let source = Source::folder("payments").unwrap();
    DocumentWrite {
        kind,
        id: id.to_owned(),
        etag: None,
        content: Some(content),
        source,
        take_over: false,
        whole_spec: None,
        baseline: None,
    }
}

fn id(number: u8) -> WorkspaceId {
    WorkspaceId::new([number; 10])
}

/// The workspace with this number, as a team of the profile `small` writes it.
fn workspace(number: u8) -> DocumentWrite {
    let spec = json!({ "profile": "small", "name": format!("payments-{number}") });
    document(DocumentKind::Workspace, id(number).as_str(), spec)
}

fn change(write: &mut DocumentWrite) -> &mut Content {
    write.content.as_mut().unwrap()
}

async fn try_write(world: &World, caller: &str, wanted: &DocumentWrite) -> Result<Outcome, Refusal> {
    let caller = world.caller(caller).await;
    let read = get(world, wanted.kind, &wanted.id).await.unwrap().filter(|document| document.profile.is_some());
    let etag = wanted.etag.clone().or(read.map(|document| document.etag));
    let wanted = DocumentWrite { etag, ..wanted.clone() };
    match write(&world.context(at(5)), &RULES, Writer::Caller(&caller), &wanted, WriteMode::Commit, None).await {
        Ok(outcome) => Ok(outcome),
        Err(Error::Refused(refusal)) => Err(refusal),
        Err(error) => panic!("{error}"),
    }
}

/// Whether a change was written. Otherwise it waits for a person.
async fn is_written(world: &World, caller: &str, wanted: &DocumentWrite) -> bool {
    let outcome = try_write(world, caller, wanted).await.unwrap();
    assert_ne!(outcome.committed, outcome.waits);
    outcome.committed
}

async fn refused(world: &World, caller: &str, wanted: &DocumentWrite) -> (ErrorCode, String) {
    let refusal = try_write(world, caller, wanted).await.unwrap_err();
    (refusal.reason, refusal.message)
}

async fn grant(world: &World, name: &str, spec: Value) {
    let mut grant = document(DocumentKind::Grant, name, spec);
    grant.source = Source::default();
    grant.etag = get(world, DocumentKind::Grant, name).await.unwrap().map(|document| document.etag);
    assert!(is_written(world, "administrator", &grant).await);
}

fn profile(policy: &str) -> Value {
    let role = |phase: &str| format!("arn:aws:iam::111122223333:role/plangate/{phase}/${{workspace_id}}-{phase}");
    json!({
        "workspace": {
            "engine": { "name": "opentofu", "version": "1.11.6" },
            "state": { "bucket": "state-${workspace_id}", "key": "state/terraform.tfstate", "region": "eu-central-1" },
            "plan_role": role("plan"), "apply_role": role("apply"), "sealed_bucket": "state-${workspace_id}",
            "sealed_key": "arn:aws:kms:eu-central-1:111122223333:key/1", "policy": policy
        },
        "settable": { "name": {}, "drift_hours": { "min": 24 } }
    })
}

/// A gate with the profiles `small` and `other`, and the pipeline `ci`, which may write three workspaces of the namespace `payments`.
async fn with_pipeline() -> World {
    let world = World::new().await;
    for name in ["small", "other"] {
        let mut profile = document(DocumentKind::Profile, name, profile("default"));
        profile.source = Source::default();
        assert!(is_written(&world, "administrator", &profile).await);
    }
    let iam = json!([{ "account": "111122223333", "role": "ci" }]);
    world.put(DocumentKind::Principal, "ci", json!({ "person": "ci", "bot": true, "iam": iam })).await;
    let kinds = ["workspace", "grant", "policy", "principal", "group", "profile"];
    let limits = json!({ "kinds": kinds, "names": ["payments-*"], "profiles": ["small", "other"], "workspaces": 3 });
    let spec =
        json!({ "person": "ci", "namespaces": ["payments"], "actions": ["read", "configure"], "limits": limits });
    grant(&world, "ci", spec).await;
    world
}

#[tokio::test]
async fn a_grant_for_a_namespace_covers_its_workspaces_until_it_ends() {
    let world = with_pipeline().await;
    assert!(is_written(&world, "administrator", &workspace(1)).await);
    let spec = json!({ "person": "ana", "namespaces": ["payments"], "actions": ["approve"], "until": "2026-11-30" });
    grant(&world, "ana-in-payments", spec).await;
    assert!(is_written(&world, "administrator", &workspace(2)).await);
    let ana = world.caller("ana").await;
    for (workspace, expected) in [(id(1), true), (id(2), true), (world.workspace.clone(), false)] {
        assert_eq!(ana.may(Action::Approve, Some(&workspace)), expected, "{workspace}");
    }
    assert!(!ana.may(Action::Approve, None) && !ana.may(Action::Propose, Some(&id(1))));
    assert_eq!(ana.workspaces(Action::Approve).unwrap().into_iter().collect::<Vec<_>>(), [id(1), id(2)]);

    let mut moved = workspace(2);
    change(&mut moved).namespace = "orders".to_owned();
    assert!(is_written(&world, "administrator", &moved).await);
    assert!(!world.caller("ana").await.may(Action::Approve, Some(&id(2))), "it has left the namespace");

    let may = async |now| crate::access::person_may(&world, ana.person(), Action::Approve, &id(1), now).await.unwrap();
    assert!(may("2026-11-30T23:59:59Z".parse().unwrap()).await);
    assert!(!may("2026-12-01T00:00:00Z".parse().unwrap()).await);
}

#[tokio::test]
async fn workspaces_that_an_earlier_release_has_written_belong_to_their_namespaces() {
    let world = with_pipeline().await;
    for number in 101..=160 {
        assert!(is_written(&world, "administrator", &workspace(number)).await);
    }
    // Release 0.1 has moved one workspace, and kept no lists.
    let entry = |namespace: &str, number| Key::new(namespace_partition(namespace), id(number).to_string());
    for number in 102..=160 {
        let version = world.get(&entry("payments", number)).await.unwrap().unwrap().version;
        world.store.transact(vec![Write::Delete(entry("payments", number), version)]).await.unwrap();
    }
    let mut moved = workspace(101);
    change(&mut moved).namespace = "orders".to_owned();
    assert!(is_written(&world, "administrator", &moved).await);
    let mut stale = world.get(&entry("orders", 101)).await.unwrap().unwrap();
    let written = Write::Delete(stale.key, stale.version);
    (stale.key, stale.version) = (entry("payments", 101), 0);
    world.store.transact(vec![Write::Put(stale), written]).await.unwrap();

    grant(&world, "bob", json!({ "person": "bob", "namespaces": ["orders", "payments"], "actions": ["propose"] }))
        .await;
    let found = world.caller("bob").await.workspaces(Action::Propose).unwrap();
    assert_eq!(found, (101..=160).map(id).collect());
    grant(&world, "ana", json!({ "person": "ana", "namespaces": ["payments"], "actions": ["propose"] })).await;
    let found = world.caller("ana").await.workspaces(Action::Propose).unwrap();
    assert_eq!(found, (102..=160).map(id).collect());
}

#[tokio::test]
async fn a_grant_can_name_a_profile_twice() {
    let world = with_pipeline().await;
    let mut spec = get(&world, DocumentKind::Grant, "ci").await.unwrap().unwrap().spec;
    spec["limits"]["profiles"] = json!(["small", "small"]);
    grant(&world, "ci", spec).await;
}

#[tokio::test]
async fn a_pipeline_creates_workspaces_within_its_limits() {
    let world = with_pipeline().await;
    assert!(is_written(&world, "ci", &workspace(1)).await);
    let written = get(&world, DocumentKind::Workspace, id(1).as_str()).await.unwrap().unwrap();
    assert_eq!(written.spec["state"]["bucket"], format!("state-{}", id(1)));
    assert_eq!(written.profile.unwrap().to_spec(), json!({ "profile": "small", "name": "payments-1" }));

    for (problem, expected) in [
        (json!({ "name": "orders-1" }), "the name `orders-1` does not match `payments-*`"),
        (json!({ "name": null }), "the name `` does not match"),
        (World::spec(id(2).as_str(), "payments-2", "sealed-2"), "to use one of the profiles `small`, `other`"),
    ] {
        let mut wanted = workspace(2);
        match problem.get("state") {
            Some(_) => change(&mut wanted).spec = problem,
            None => change(&mut wanted).spec["name"] = problem["name"].clone(),
        }
        let (reason, message) = refused(&world, "ci", &wanted).await;
        assert_eq!(reason, ErrorCode::NotPermitted);
        assert!(message.contains(expected), "{message}");
    }
    let mut elsewhere = workspace(2);
    change(&mut elsewhere).namespace = "orders".to_owned();
    assert!(refused(&world, "ci", &elsewhere).await.1.contains("does not include the namespace `orders`"));
    let mut weaker = workspace(2);
    change(&mut weaker).spec["distinct_approver"] = false.into();
    let (reason, message) = refused(&world, "ci", &weaker).await;
    assert_eq!(reason, ErrorCode::InvalidDocument);
    assert!(message.contains("`distinct_approver`, which the profile does not allow"), "{message}");
    // Somebody without any right to write learns nothing, not even whether the profile exists.
    let mut unknown = workspace(2);
    change(&mut unknown).spec["profile"] = "unknown".into();
    assert_eq!(refused(&world, "ana", &unknown).await, refused(&world, "ana", &workspace(2)).await);
}

#[tokio::test]
async fn a_workspace_leaves_its_profile_only_on_purpose() {
    let world = with_pipeline().await;
    assert!(is_written(&world, "ci", &workspace(1)).await);
    let read = async || get(&world, DocumentKind::Workspace, id(1).as_str()).await.unwrap().unwrap();
    let mut whole = workspace(1);
    change(&mut whole).spec = read().await.spec;
    assert!(is_written(&world, "administrator", &whole).await);
    assert!(read().await.profile.is_some(), "writing back what was read changes nothing");
    change(&mut whole).spec["policy"] = "other".into();
    let (reason, message) = refused(&world, "administrator", &whole).await;
    assert_eq!(reason, ErrorCode::InvalidDocument);
    assert!(message.contains("specify `profile: small` with only the fields"), "{message}");
    change(&mut whole).spec = read().await.spec;
    change(&mut whole).spec["drift_hours"] = 1.into();
    change(&mut whole).spec["profile"] = Value::Null;
    assert!(is_written(&world, "administrator", &whole).await);
    assert_eq!(read().await.profile, None);
}

#[tokio::test]
async fn a_pipeline_cannot_leave_its_limits_with_a_workspace() {
    let world = with_pipeline().await;
    assert!(is_written(&world, "ci", &workspace(1)).await);
    let changed = |change_it: fn(&mut Content)| {
        let mut wanted = workspace(1);
        change_it(change(&mut wanted));
        wanted
    };
    assert!(
        refused(&world, "ci", &changed(|content| content.spec["name"] = "orders-1".into()))
            .await
            .1
            .contains("orders-1")
    );
    assert!(!is_written(&world, "ci", &changed(|content| content.spec["profile"] = "other".into())).await);
    let mut taken = workspace(1);
    (taken.source, taken.take_over) = (Source::folder("other").unwrap(), true);
    assert!(!is_written(&world, "ci", &taken).await, "another source waits for a person");

    // A second namespace does not let it move a workspace there alone.
    let limits = json!({ "kinds": ["workspace"], "names": ["*"], "workspaces": 9 });
    let spec = json!({ "person": "ci", "namespaces": ["orders"], "actions": ["configure"], "limits": limits });
    grant(&world, "ci-in-orders", spec).await;
    assert!(!is_written(&world, "ci", &changed(|content| content.namespace = "orders".to_owned())).await);

    // The workspace of `World` is in another namespace, and has a valid name.
    let mut other = workspace(1);
    other.id = world.workspace.to_string();
    other.take_over = true;
    other.etag = get(&world, DocumentKind::Workspace, &other.id).await.unwrap().map(|document| document.etag);
    change(&mut other).spec["name"] = "payments-2".into();
    assert_eq!(refused(&world, "ci", &other).await.0, ErrorCode::NotPermitted);
    other.content = None;
    assert_eq!(refused(&world, "ci", &other).await.0, ErrorCode::NotPermitted);

    assert!(is_written(&world, "ci", &DocumentWrite { content: None, ..workspace(1) }).await, "it can delete its own");
    // The id comes back only under the same conditions.
    assert!(!is_written(&world, "ci", &changed(|content| content.spec["profile"] = "other".into())).await);
    assert!(is_written(&world, "ci", &workspace(1)).await);
}

#[tokio::test]
async fn what_decides_about_rights_waits_for_a_person() {
    let world = with_pipeline().await;
    let grant = json!({ "person": "ci", "workspaces": ["*"], "actions": ["administer"] });
    let iam = json!([{ "account": "111122223333", "role": "eve" }]);
    for (kind, spec) in [
        (DocumentKind::Grant, grant),
        (DocumentKind::Principal, json!({ "person": "eve", "iam": iam })),
        (DocumentKind::Policy, json!({ "schema": "plangate.policy.v1" })),
        (DocumentKind::Group, json!({ "members": ["eve"] })),
        (DocumentKind::Profile, profile("default")),
    ] {
        assert!(!is_written(&world, "ci", &document(kind, "payments-x", spec.clone())).await, "{kind:?}");
        assert!(get(&world, kind, "payments-x").await.unwrap().is_none(), "{kind:?}");
        assert_eq!(refused(&world, "ci", &document(kind, "x", spec)).await.0, ErrorCode::NotPermitted, "{kind:?}");
    }
    // Its own profile is not written, so no workspace can be made from it.
    let mut own = workspace(1);
    change(&mut own).spec["profile"] = "payments-x".into();
    assert!(refused(&world, "ci", &own).await.1.contains("to use one of the profiles"));
}

#[tokio::test]
async fn many_small_requests_stay_within_the_number_of_workspaces() {
    let world = with_pipeline().await;
    let wanted: Vec<DocumentWrite> = (1..=6).map(workspace).collect();
    let written = futures_util::future::join_all(wanted.iter().map(|wanted| try_write(&world, "ci", wanted))).await;
    assert_eq!(written.iter().filter(|outcome| outcome.is_ok()).count(), 3);
    let refusal = written.into_iter().find_map(Result::err).unwrap();
    assert_eq!(refusal.reason, ErrorCode::LimitReached);
    assert!(refusal.message.contains("allows at most 3 workspaces"), "{}", refusal.message);
    // A deleted workspace makes room, and a change of one that exists needs none.
    let existing = crate::access::namespaces::workspaces(&world, "payments").await.unwrap();
    let first = wanted.iter().find(|wanted| existing.iter().any(|id| id.as_str() == wanted.id)).unwrap();
    let mut changed = first.clone();
    change(&mut changed).spec["drift_hours"] = 24.into();
    assert!(is_written(&world, "ci", &changed).await);
    assert!(is_written(&world, "ci", &DocumentWrite { content: None, ..first.clone() }).await);
    let other = wanted.iter().find(|wanted| !existing.iter().any(|id| id.as_str() == wanted.id)).unwrap();
    assert!(is_written(&world, "ci", other).await);
}

#[tokio::test]
async fn an_administrator_of_one_workspace_cannot_give_it_to_other_people() {
    let world = with_pipeline().await;
    assert!(is_written(&world, "administrator", &workspace(1)).await);
    let spec = json!({ "person": "ana", "workspaces": [id(1)], "actions": ["read", "administer"] });
    grant(&world, "ana", spec).await;
    let mut moved = workspace(1);
    change(&mut moved).namespace = "orders".to_owned();
    assert!(is_written(&world, "ana", &moved).await, "the namespace is only a text as long as no grant names it");
    grant(&world, "bob", json!({ "person": "bob", "namespaces": ["stock"], "actions": ["approve"] })).await;
    change(&mut moved).namespace = "stock".to_owned();
    assert_eq!(refused(&world, "ana", &moved).await.0, ErrorCode::NotPermitted);
    // An administrator of both namespaces can, and can create workspaces there.
    grant(&world, "ana", json!({ "person": "ana", "namespaces": ["orders", "stock"], "actions": ["administer"] }))
        .await;
    assert!(is_written(&world, "ana", &moved).await);
    let mut new = workspace(2);
    change(&mut new).namespace = "stock".to_owned();
    assert!(is_written(&world, "ana", &new).await);
    assert_eq!(refused(&world, "ana", &workspace(3)).await.0, ErrorCode::NotPermitted);
}

#[tokio::test]
async fn grants_that_give_too_much_or_nothing_have_a_warning() {
    let world = with_pipeline().await;
    let warned = async |kind, id: &str, spec: Value| {
        let mut found = get(&world, DocumentKind::Grant, "ci").await.unwrap().unwrap();
        (found.kind, found.id, found.spec) = (kind, id.to_owned(), spec);
        grant_warnings::warnings(&world, &found, at(5)).await.unwrap().join("; ")
    };
    let of = async |spec| warned(DocumentKind::Grant, "x", spec).await;
    let administer = |person: &str| json!({ "person": person, "workspaces": ["*"], "actions": ["administer"] });
    assert!(of(administer("ci")).await.starts_with("`ci` is a bot, and `administer` lets it change who can approve"));
    assert_eq!(of(administer("ana")).await, "");
    let ended = json!({ "person": "ana", "workspaces": ["*"], "actions": ["read"], "until": "2026-11-01" });
    assert_eq!(of(ended).await, "the grant expired at 2026-11-02T00:00:00Z and gives no permissions");
    let typo = json!({ "person": "ana", "namespaces": ["paymnets"], "actions": ["read"] });
    assert_eq!(of(typo).await, "no workspace is in the namespace `paymnets` yet");
    let mut free = get(&world, DocumentKind::Grant, "ci").await.unwrap().unwrap().spec;
    assert_eq!(of(free.clone()).await, "");
    free["limits"]["profiles"] = json!([]);
    assert!(of(free).await.contains("can choose any policy"));

    world.put(DocumentKind::Grant, "ci-too", administer("ci")).await;
    let principal = get(&world, DocumentKind::Principal, "ci").await.unwrap().unwrap();
    assert!(warned(DocumentKind::Principal, "ci", principal.spec).await.contains("is a bot"));
}
