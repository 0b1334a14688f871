use plangate_api::{ChangeStatus, DocumentPut};
use plangate_policy::Policy;
use plangate_records::settings::DocumentKind::{Profile, Workspace};
use plangate_records::settings::history::RecordedSpec;
use plangate_records::settings::loosening::{Controls, relaxed_controls};
use plangate_records::settings::source::Source;

use super::*;
use crate::settings::document_write::{ConfigurationRules, DocumentWrite};
use crate::settings::pending_changes::{carry_out, hold};
use crate::tests::settings::apply_folder::{applied, document};
use crate::tests::settings::pending_changes::make_live;
use crate::tests::world::{Faults, World, at};

const REGION: &str = "eu-west-1";

fn examples(release: u8, name: &str) -> Vec<Value> {
    let root = env!("CARGO_MANIFEST_DIR");
    let path = format!("{root}/../../../tests/upgrade/fixtures/0.{release}/examples/{name}.v1.json");
    serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap()
}

/// The world's workspace, with pull requests and further fields.
fn spec_with(world: &World, fields: &Value) -> Value {
    let mut spec = World::spec(world.workspace.as_str(), "payments", "sealed");
    spec["pull_requests"] = json!({ "repository": "github.com/acme/shop" });
    spec.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    spec
}

fn reviewed_plans() -> Value {
    json!({ "automatic_approval": true, "reviewer": { "binding": "rules", "sets": ["everyday"], "reviewed_plans": true } })
}

/// Puts a document into the table as an earlier release has stored it.
async fn store_old(world: &World, kind: DocumentKind, id: &str, spec: &Value, more: &Value) {
    let mut body = json!({ "kind": kind, "id": id, "namespace": "default", "owner": "platform", "spec": spec });
    body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let mut item = Item::new(config_key(kind, id), body.to_string());
    item.version = world.store.get(&item.key).await.unwrap().map_or(0, |item| item.version);
    item.lists = Some((config_list(kind), id.to_owned()));
    world.store.transact(vec![Write::Put(item)]).await.unwrap();
}

async fn store_workspace(world: &World, spec: &Value) {
    store_old(world, Workspace, world.workspace.as_str(), spec, &json!({})).await;
}

async fn add_item(world: &World, key: Key, body: Value) {
    world.store.transact(vec![Write::Put(Item::new(key, body.to_string()))]).await.unwrap();
}

async fn upgrade(world: &World) -> usize {
    upgrade_documents(&world.context(at(10)), REGION, 100).await.unwrap()
}

async fn stored(world: &World) -> Value {
    documents::get(world, Workspace, world.workspace.as_str()).await.unwrap().unwrap().spec
}

#[tokio::test]
async fn the_workspaces_of_every_release_keep_their_values_and_relax_nothing() {
    for before in (1..=8).flat_map(|release| examples(release, "workspace")) {
        let world = World::new().await;
        store_workspace(&world, &before).await;
        let old_etag = documents::workspace(&world, &world.workspace).await.unwrap().0;
        assert_eq!((upgrade(&world).await, upgrade(&world).await), (1, 0));

        let after = stored(&world).await;
        for (name, value) in before.as_object().unwrap() {
            if name == "pull_requests"
                && let Some(rules) = value.as_object()
            {
                for (rule, value) in rules {
                    assert_eq!(&after[name][rule], value, "{rule}");
                }
            } else {
                assert_eq!(&after[name], value, "{name}");
            }
        }
        assert_eq!(&after["default_region"], before.get("default_region").unwrap_or(&json!(REGION)));
        assert_eq!(&after["apply_minutes"], before.get("apply_minutes").unwrap_or(&json!(360)));

        let read = |spec: &Value| serde_json::from_value::<RecordedSpec>(spec.clone()).unwrap();
        let (old, new, policy) = (read(&before), read(&after), Policy::default());
        let controls = |spec| Controls { spec, policy: &policy };
        assert_eq!(relaxed_controls(Some(controls(&old)), controls(&new)), [].into());

        let event = world.chain(Chain::Workspace(world.workspace.clone())).await.pop().unwrap();
        let EventKind::DocumentChanged { before: from, after: to, spec_before, spec_after, .. } = event else {
            panic!("{event:?}")
        };
        let new_etag = documents::workspace(&world, &world.workspace).await.unwrap().0;
        assert_eq!((from, to, spec_before, spec_after), (Some(old_etag), new_etag, Some(before), after));
    }
}

#[tokio::test]
async fn a_default_that_depended_on_the_age_of_the_workspace_is_stored() {
    let history = |inherited: bool| Some(json!({ "inherited": inherited, "applies": [], "reserved_for": null }));
    for (was_created_since_0_5, has_applied, history, checks, status) in [
        (true, true, history(false), json!(null), json!(null)),
        (false, false, None, json!(["*"]), json!(null)),
        (false, true, history(false), json!(["*"]), json!(null)),
        (false, true, history(true), json!(["*"]), json!(true)),
        (false, true, None, json!(["*"]), json!(true)),
    ] {
        let world = World::new().await;
        store_workspace(&world, &spec_with(&world, &json!({}))).await;
        if was_created_since_0_5 {
            add_item(&world, creation_key(&world.workspace), json!("0.5")).await;
        }
        if has_applied {
            make_live(&world, &world.workspace).await;
        }
        if let Some(history) = history {
            add_item(&world, apply_history_key(&world.workspace), history).await;
        }

        upgrade(&world).await;
        let rules = stored(&world).await["pull_requests"].take();
        assert_eq!((&rules["merge_checks"], &rules["always_status"]), (&checks, &status));
        assert_eq!(rules["critical_needs_reason"], true);
    }
}

#[tokio::test]
async fn a_document_with_explicit_values_is_not_written() {
    let world = World::new().await;
    let rules = json!({ "repository": "github.com/acme/shop", "critical_needs_reason": false, "merge_checks": [], "always_status": false });
    let spec = spec_with(&world, &json!({ "apply_minutes": 50, "default_region": "none", "pull_requests": rules }));
    store_workspace(&world, &spec).await;
    make_live(&world, &world.workspace).await;
    assert_eq!((upgrade(&world).await, stored(&world).await), (0, spec));
}

#[tokio::test]
async fn the_files_of_an_upgraded_directory_change_nothing() {
    for has_profile in [false, true] {
        let world = World::new().await;
        let (id, spec) = (world.workspace.as_str(), spec_with(&world, &json!({})));
        let mut more = json!({ "source": Source::folder("github.com/acme/plangate-config").unwrap() });
        let mut files = vec![document(Workspace, id, "default", spec.clone())];
        if has_profile {
            let profile = json!({ "workspace": spec, "settable": { "apply_minutes": { "max": 90 } } });
            store_old(&world, Profile, "small", &profile, &more).await;
            more["profile"] = json!({ "profile": "small", "set": {} });
            files = vec![
                document(Profile, "small", "default", profile),
                document(Workspace, id, "default", json!({ "profile": "small" })),
            ];
        }
        store_old(&world, Workspace, id, &spec, &more).await;
        make_live(&world, &world.workspace).await;

        assert_eq!(upgrade(&world).await, 1);
        let answer = applied(&world, files.clone()).await;
        assert_eq!((answer.unchanged, answer.results), (files.len() as u64, Vec::new()));
    }
}

#[tokio::test]
async fn a_retired_setting_leaves_workspaces_and_profiles_once_however_often_it_is_interrupted() {
    for (write, happened) in [(1, false), (1, true), (2, false), (2, true)] {
        let mut world = World::new().await;
        let spec = spec_with(&world, &reviewed_plans());
        store_workspace(&world, &spec).await;
        store_old(&world, Profile, "small", &json!({ "workspace": spec }), &json!({})).await;
        for (number, profile) in examples(2, "profile").iter().enumerate() {
            store_old(&world, Profile, &format!("example-{number}"), profile, &json!({})).await;
        }
        let events = world.store.all_events().len();

        world.faults = Faults::at(write, happened);
        for _ in 0..3 {
            let written = upgrade_documents(&world.context(at(10)), REGION, 1).await;
            assert!(written.is_err() || written.is_ok_and(|written| written <= 1));
        }
        assert!(world.faults.struck());
        assert_eq!((upgrade(&world).await, world.store.all_events().len()), (0, events + 2));

        let profile = documents::get(&world, Profile, "small").await.unwrap().unwrap().spec;
        for fields in [&stored(&world).await, &profile["workspace"]] {
            assert_eq!(fields["reviewer"], json!({ "binding": "rules", "sets": ["everyday"] }));
            assert_eq!(fields["automatic_approval"], true);
        }
        let last = world.chain(Chain::Gate).await.pop().unwrap();
        assert!(matches!(last, EventKind::DocumentChanged { document: Profile, .. }), "{last:?}");
    }
}

#[tokio::test]
async fn rules_that_have_always_failed_do_not_begin_to_approve() {
    for (condition, stays_on) in [
        ("regex.match(`a`, json.marshal(input.net))", true),
        ("\n  # We could walk it.\n  true", true),
        ("not net.cidr_contains(`10.0.0.0/8`, input.policy)", false),
        ("base64[\"decode\"](input.policy)", false),
        ("lower(`YQ==`) == `a` with lower as base64.decode", false),
        ("walk(input, [_, _])", false),
    ] {
        let world = World::new().await;
        let modules = json!({ "own.rego": format!("package main\naccept contains {{}} if {{ {condition} }}") });
        let fields = json!({ "automatic_approval": true, "reviewer": { "binding": "rules", "modules": modules } });
        store_workspace(&world, &spec_with(&world, &fields)).await;
        upgrade(&world).await;
        assert_eq!(stored(&world).await["automatic_approval"], stays_on, "{condition}");
    }
}

#[tokio::test]
async fn a_waiting_change_of_a_rewritten_document_stays_readable_and_lapses() {
    let world = World::new().await;
    store_workspace(&world, &spec_with(&world, &json!({}))).await;
    let put = DocumentPut {
        etag: Some(documents::workspace(&world, &world.workspace).await.unwrap().0),
        request_id: "request-reviewed-plans".parse().unwrap(),
        validate_only: false,
        namespace: "default".into(),
        owner: "platform".into(),
        spec: spec_with(&world, &reviewed_plans()),
    };
    let (rules, author) = (ConfigurationRules { second_person: true }, world.caller("administrator").await);
    let writes = vec![(DocumentWrite::put(Workspace, world.workspace.as_str(), &put), Vec::new())];
    let held = hold(&world.context(at(5)), &rules, &author, None, writes).await.unwrap();

    upgrade(&world).await;
    let ended = carry_out(&world.context(at(20)), &rules, &held.id).await.unwrap();
    assert_eq!((ended.status, ended.documents), (ChangeStatus::Lapsed, held.documents));
    assert_eq!(stored(&world).await.get("reviewer"), None);
}

#[tokio::test]
async fn a_deleted_workspace_stays_readable_and_comes_back_in_its_region() {
    let world = World::new().await;
    let id = world.workspace.as_str();
    store_old(&world, Workspace, id, &spec_with(&world, &reviewed_plans()), &json!({ "retired": true })).await;
    assert_eq!(upgrade(&world).await, 0);
    assert!(documents::find_workspace(&world, &world.workspace).await.unwrap().is_some());

    world.put(Workspace, id, spec_with(&world, &json!({}))).await;
    assert_eq!(stored(&world).await.get("default_region"), None);
}

#[tokio::test]
async fn a_corrupt_document_does_not_hold_up_the_others() {
    let world = World::new().await;
    store_old(&world, Profile, "broken", &json!({}), &json!({ "unknown": 1 })).await;
    store_workspace(&world, &spec_with(&world, &json!({}))).await;
    assert_eq!((upgrade(&world).await, upgrade(&world).await), (1, 0));
}
