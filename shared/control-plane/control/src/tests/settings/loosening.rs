//! What one person can change alone once a run was applied: no order of steps avoids the second person.

use plangate_base::ids::WorkspaceId;
use plangate_base::types::PlanOptions;
use plangate_records::settings::DocumentKind::{self, Grant, Group, Policy, Principal, Workspace};
use plangate_records::settings::source::Source;
use serde_json::{Value, json};

use crate::documents::get;
use crate::settings::configure::{WriteMode, write};
use crate::settings::document_write::{ConfigurationRules, Content, DocumentWrite, Outcome, Writer};
use crate::tests::world::{World, at};

const RULES: ConfigurationRules = ConfigurationRules { second_person: true };

impl World {
    fn change(&self, kind: DocumentKind, id: &str, etag: Option<String>, spec: Option<Value>) -> DocumentWrite {
        let (namespace, owner) = ("default".to_owned(), "platform".to_owned());
        let content = spec.map(|spec| Content { namespace, owner, spec });
        DocumentWrite {
            kind,
            id: id.to_owned(),
            etag,
            content,
            source: Source::default(),
            take_over: false,
            whole_spec: None,
            baseline: None,
        }
    }

    /// Changes or deletes a document as one person. It stays as it is if the change waits for a second one.
    async fn alone(&self, kind: DocumentKind, id: &str, spec: Option<Value>) -> Outcome {
        let etag = get(self, kind, id).await.unwrap().map(|document| document.etag);
        let administrator = self.caller("administrator").await;
        let change = self.change(kind, id, etag, spec);
        let outcome =
            write(&self.context(at(60)), &RULES, Writer::Caller(&administrator), &change, WriteMode::Commit, None)
                .await;
        let outcome = outcome.unwrap_or_else(|error| panic!("{kind:?} {id}: {error}"));
        assert_eq!(outcome.waits, !outcome.effects.is_empty(), "{outcome:?}");
        assert_eq!(outcome.committed, !outcome.waits);
        outcome
    }

    async fn at_once(&self, kind: DocumentKind, id: &str, spec: Option<Value>) {
        let outcome = self.alone(kind, id, spec).await;
        assert!(!outcome.waits, "{kind:?} {id}: {:?}", outcome.effects);
    }

    /// The effects of a change that waits, as one text.
    async fn waits(&self, kind: DocumentKind, id: &str, spec: Option<Value>) -> String {
        let outcome = self.alone(kind, id, spec).await;
        assert!(outcome.waits, "{kind:?} {id} was changed by one person");
        outcome.effects.into_iter().map(|effect| effect.text).collect::<Vec<_>>().join("\n")
    }

    async fn spec_of(&self, kind: DocumentKind, id: &str, changes: Value) -> Option<Value> {
        let mut spec = get(self, kind, id).await.unwrap().unwrap().spec;
        spec.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        Some(spec)
    }
}

fn principal(person: &str, session: Option<&str>) -> Option<Value> {
    let mut role =
        json!({"account": "111122223333", "role": if session.is_some() { "AWSReservedSSO_ops" } else { person }});
    if let Some(session) = session {
        role["session"] = session.into();
    }
    Some(json!({"person": person, "iam": [role]}))
}

fn grant(person: &str, workspaces: Value, actions: &[&str]) -> Option<Value> {
    Some(json!({"person": person, "workspaces": workspaces, "actions": actions}))
}

fn lax_policy() -> Option<Value> {
    Some(json!({"schema": "plangate.policy.v1", "protect": [], "max_changes": {}}))
}

/// The steps with which one person can get a run applied alone.
async fn steps(world: &World) -> Vec<(DocumentKind, &'static str, Option<Value>)> {
    let workspace = json!([world.workspace]);
    vec![
        (Principal, "eve", principal("eve", None)),
        (Principal, "ana", principal("bob", Some("ana"))),
        (Grant, "more", grant("ana", workspace.clone(), &["approve"])),
        (Grant, "all", grant("eve", json!(["*"]), &["propose"])),
        (
            Grant,
            "shop",
            Some(json!({"person": "ana", "workspaces": [], "namespaces": ["shop"], "actions": ["administer"]})),
        ),
        (Grant, "future", grant("ana", json!([WorkspaceId::new([9; 10])]), &["approve"])),
        (Group, "security", Some(json!({"members": ["ana"]}))),
        (Policy, "default", lax_policy()),
    ]
}

#[tokio::test]
async fn a_new_gate_is_set_up_at_once() {
    let world = World::new().await;
    for (kind, id, spec) in steps(&world).await {
        world.at_once(kind, id, spec).await;
    }
    let id = world.workspace.to_string();
    let alone = world.spec_of(Workspace, &id, json!({"distinct_approver": false, "automatic_approval": true})).await;
    world.at_once(Workspace, &id, alone).await;
}

#[tokio::test]
async fn after_the_first_apply_each_loosening_change_waits() {
    let world = World::new().await;
    world.applied_run(1).await;
    for (kind, id, spec) in steps(&world).await {
        world.waits(kind, id, spec).await;
    }
    let id = world.workspace.to_string();
    for change in
        [json!({"distinct_approver": false}), json!({"automatic_approval": true}), json!({"plan_expiry_seconds": 7200})]
    {
        let spec = world.spec_of(Workspace, &id, change).await;
        assert!(world.waits(Workspace, &id, spec).await.starts_with("`payments`: "));
    }

    // Tightening, reading, deleting, and workspaces without an applied run never wait.
    let other = WorkspaceId::new([6; 10]).to_string();
    let strict = world.spec_of(Workspace, &id, json!({"plan_expiry_seconds": 600, "manages_gate": true})).await;
    world.at_once(Workspace, &id, strict).await;
    world.at_once(Grant, "reader", grant("ana", json!(["*"]), &["read", "read-logs"])).await;
    world.at_once(Grant, "cleo", None).await;
    let mut spec = World::spec(&other, "sandbox", "sealed-2");
    spec["distinct_approver"] = false.into();
    world.at_once(Workspace, &other, Some(spec)).await;
    world.at_once(Grant, "sandbox", grant("ana", json!([other]), &["propose", "approve"])).await;
}

#[tokio::test]
async fn a_workspace_in_which_everything_was_destroyed_still_needs_a_second_person() {
    let world = World::new().await;
    world.applied_run(1).await;
    *world.options.lock().unwrap() = PlanOptions { destroy: true, ..PlanOptions::default() };
    world.applied_run(2).await;
    for (kind, id, spec) in steps(&world).await {
        world.waits(kind, id, spec).await;
    }
    let id = world.workspace.to_string();
    let alone = world.spec_of(Workspace, &id, json!({"distinct_approver": false})).await;
    world.waits(Workspace, &id, alone).await;
}

#[tokio::test]
async fn a_right_that_was_taken_back_or_ends_does_not_come_back_alone() {
    let world = World::new().await;
    world.applied_run(1).await;
    let bob = |until: Value| {
        Some(json!({"person": "bob", "workspaces": [world.workspace], "actions": ["approve"], "until": until}))
    };
    world.at_once(Grant, "bob", bob(json!("2026-12-31T00:00:00Z"))).await;
    assert!(
        world.waits(Grant, "bob", bob(json!("2027-01-01T00:00:00Z"))).await.ends_with(" until 2027-01-01T00:00:00Z")
    );
    assert_eq!(world.waits(Grant, "bob", bob(Value::Null)).await, "`bob` can approve runs in `payments`");
    // A second grant would survive when the first one is deleted.
    world.waits(Grant, "again", bob(json!("2026-12-31T00:00:00Z"))).await;
    world.at_once(Grant, "bob", bob(json!("2026-11-30T00:00:00Z"))).await;
    world.waits(Grant, "bob", bob(json!("2026-12-31T00:00:00Z"))).await;
    world.at_once(Grant, "bob", None).await;
    world.waits(Grant, "bob", bob(json!("2026-12-31T00:00:00Z"))).await;
}

#[tokio::test]
async fn a_deleted_workspace_still_needs_a_second_person() {
    let world = World::new().await;
    world.applied_run(1).await;
    let id = world.workspace.to_string();
    let before = world.spec_of(Workspace, &id, json!({})).await;
    world.at_once(Workspace, &id, None).await;
    // No other workspace is live, and still nobody can prepare for its return.
    for (kind, id, spec) in steps(&world).await {
        if (kind, id) != (Policy, "default") {
            world.waits(kind, id, spec).await;
        }
    }
    world.at_once(Policy, "default", lax_policy()).await;
    let text = world.waits(Workspace, &id, before.clone()).await;
    assert!(text.contains("can change its infrastructure again, under the policy `default`, version "), "{text}");

    // Its state has the infrastructure, so another workspace does not get it alone either.
    let other = WorkspaceId::new([6; 10]).to_string();
    let mut spec = World::spec(&other, "sandbox", "sealed-2");
    world.at_once(Workspace, &other, Some(spec.clone())).await;
    spec["state"] = before.unwrap()["state"].clone();
    spec["distinct_approver"] = false.into();
    let text = world.waits(Workspace, &other, Some(spec)).await;
    assert!(text.contains("`sandbox`: one person alone can propose and approve a run"), "{text}");
}

#[tokio::test]
async fn a_backend_waits_when_it_begins_changes_or_ends_also_before_any_run() {
    let backend =
        |key: &str| json!({"bucket": "acme-states", "key": key, "region": "eu-central-1", "use_lockfile": true});
    for (before, after) in [(Value::Null, backend("a")), (backend("a"), backend("b")), (backend("a"), Value::Null)] {
        let world = World::with(|spec| spec["backend"] = before).await;
        let id = world.workspace.to_string();
        let seen = world.waits(Workspace, &id, world.spec_of(Workspace, &id, json!({ "backend": after })).await).await;
        assert!(seen.contains("backend"), "{seen}");
    }
}

#[tokio::test]
async fn a_policy_is_not_exchanged_in_two_steps() {
    let world = World::new().await;
    world.applied_run(1).await;
    let id = world.workspace.to_string();
    let strict = json!({"schema": "plangate.policy.v1"});
    world.at_once(Policy, "sandbox", lax_policy()).await;
    let sandbox = world.spec_of(Workspace, &id, json!({"policy": "sandbox"})).await;
    let seen = world.waits(Workspace, &id, sandbox.clone()).await;
    assert!(seen.contains("the policy `sandbox` is weaker than `default` in `protect` and `max_changes`"), "{seen}");
    // Nobody can replace the policy while the change waits: the accepted effect is another one then.
    world
        .at_once(
            Policy,
            "sandbox",
            Some(json!({"schema": "plangate.policy.v1", "protect": [], "max_changes": {"total": 900}})),
        )
        .await;
    assert_ne!(world.waits(Workspace, &id, sandbox.clone()).await, seen);

    world.at_once(Policy, "sandbox", Some(strict)).await;
    world.at_once(Workspace, &id, sandbox).await;
    world.at_once(Policy, "default", lax_policy()).await;
    world.waits(Policy, "sandbox", lax_policy()).await;
}

#[tokio::test]
async fn nobody_becomes_somebody_else_by_losing_an_identity() {
    let world = World::new().await;
    let role = json!([{"account": "111122223333", "role": "AWSReservedSSO_ops"}]);
    world.put(Principal, "team", json!({"person": "team", "iam": role})).await;
    world.put(Principal, "eve", principal("eve", Some("eve")).unwrap()).await;
    world.put(Principal, "ida", principal("ida", Some("ida")).unwrap()).await;
    world.applied_run(1).await;
    world.at_once(Principal, "ida", None).await;
    world.put(Grant, "team", grant("team", json!([world.workspace]), &["approve"]).unwrap()).await;
    assert_eq!(
        world.waits(Principal, "eve", None).await,
        "the session `eve` of the role `AWSReservedSSO_ops` in the account 111122223333 acts as `team`, because it belongs to nobody else any more"
    );
}

#[tokio::test]
async fn a_new_member_waits_with_the_rights_of_the_group_and_so_does_a_grant_for_another_group() {
    let world = World::new().await;
    let members = |members: &[&str]| Some(json!({ "members": members }));
    let grant = |group: &str| {
        Some(json!({ "group": group, "workspaces": [world.workspace], "actions": ["propose", "urgent"] }))
    };
    world.at_once(Group, "on-call", members(&["ana", "bob"])).await;
    world.at_once(Group, "everybody", members(&["ana", "bob", "cleo"])).await;
    world.at_once(Grant, "night", grant("on-call")).await;
    world.applied_run(1).await;
    let effects = world.waits(Group, "on-call", members(&["ana", "bob", "cleo"])).await;
    assert!(effects.starts_with("`cleo` can use the grants"), "{effects}");
    assert!(
        effects
            .ends_with("the new members of the group `on-call` can propose runs and propose urgent runs in `payments`"),
        "{effects}"
    );
    assert!(world.waits(Grant, "night", grant("everybody")).await.starts_with("the group `everybody` can"));
    world.at_once(Group, "on-call", members(&["ana"])).await;
}
