//! What a workspace gets for the fields that its author omits, whichever way it is written.

use std::time::Duration;

use plangate_api::{ConfigurationRequest, ErrorCode, FolderDocument};
use plangate_base::ids::WorkspaceId;
use plangate_records::settings::DocumentKind::{Profile, Workspace};
use serde_json::{Value, json};

use super::apply_folder::{applied, document, request, send};
use crate::documents::get;
use crate::tests::world::World;

fn id() -> String {
    WorkspaceId::new([6; 10]).to_string()
}

/// A workspace with pull requests, and further fields at the top and in `pull_requests`.
fn orders(fields: &Value, rules: &Value) -> Value {
    let mut spec = World::spec(&id(), "orders", "sealed-2");
    spec["pull_requests"] = rules.clone();
    spec["pull_requests"]["repository"] = "github.com/acme/shop".into();
    spec.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    spec
}

fn plain() -> Value {
    orders(&json!({}), &json!({}))
}

fn safe() -> Value {
    orders(&json!({ "apply_minutes": 360, "default_region": "none" }), &json!({ "critical_needs_reason": true }))
}

fn file(spec: Value) -> FolderDocument {
    document(Workspace, &id(), "default", spec)
}

fn profile(apply_minutes: &Value) -> FolderDocument {
    let spec = json!({ "workspace": plain(), "settable": { "apply_minutes": apply_minutes } });
    let spec = serde_json::from_str(&spec.to_string().replace(&id(), "${workspace_id}")).unwrap();
    document(Profile, "small", "default", spec)
}

async fn stored(world: &World) -> Value {
    get(world, Workspace, &id()).await.unwrap().unwrap().spec
}

#[tokio::test]
async fn a_new_workspace_gets_the_same_defaults_from_the_api_a_directory_and_a_profile() {
    let nulls = orders(&json!({ "apply_minutes": null, "default_region": null }), &json!({}));
    for spec in [plain(), nulls] {
        let world = World::new().await;
        world.put(Workspace, &id(), spec).await;
        assert_eq!(stored(&world).await, safe());
    }

    for files in [vec![file(plain())], vec![profile(&json!({})), file(json!({ "profile": "small" }))]] {
        let world = World::new().await;
        assert_eq!(applied(&world, files.clone()).await.results.len(), files.len());
        assert_eq!(stored(&world).await, safe());
        assert!(applied(&world, files).await.results.is_empty(), "the same files again change nothing");
    }
}

#[tokio::test]
async fn the_default_time_limit_is_one_that_the_profile_allows() {
    for (bounds, expected) in
        [(json!({ "max": 120 }), 120), (json!({ "one_of": [90, 30] }), 90), (json!({ "max": 720 }), 360)]
    {
        let world = World::new().await;
        applied(&world, vec![profile(&bounds), file(json!({ "profile": "small" }))]).await;
        assert_eq!(stored(&world).await["apply_minutes"], expected, "{bounds}");
    }
}

#[tokio::test]
async fn an_explicit_value_stays_and_an_omitted_one_is_safe_or_as_before() {
    let world = World::new().await;
    let fields = json!({ "apply_minutes": 20, "default_region": "us-west-2" });
    let rules = json!({ "critical_needs_reason": false, "always_status": true, "merge_checks": ["*"], "decide": true });
    world.put(Workspace, &id(), orders(&fields, &rules)).await;
    assert_eq!(stored(&world).await, orders(&fields, &rules));

    world.put(Workspace, &id(), plain()).await;
    let fields = json!({ "apply_minutes": 360, "default_region": "us-west-2" });
    let rules = json!({ "critical_needs_reason": true, "always_status": true, "merge_checks": ["*"] });
    assert_eq!(stored(&world).await, orders(&fields, &rules));

    let fields = json!({ "apply_minutes": 360, "default_region": "none" });
    let rules = json!({ "critical_needs_reason": true, "always_status": false, "merge_checks": ["scan"] });
    world.put(Workspace, &id(), orders(&fields, &rules)).await;
    assert_eq!(stored(&world).await, orders(&fields, &rules));

    world.put(Workspace, &id(), plain()).await;
    assert_eq!(stored(&world).await["pull_requests"].get("merge_checks"), None);
}

#[tokio::test]
async fn a_preview_shows_an_omitted_field_only_if_its_value_changes() {
    let world = World::new().await;
    applied(&world, vec![file(orders(&json!({ "apply_minutes": 20, "default_region": "us-west-2" }), &json!({})))])
        .await;

    let preview = ConfigurationRequest { validate_only: true, ..request(vec![file(plain())]) };
    let mut answer = send(&world, &preview, Duration::from_secs(60)).await.unwrap();
    assert_eq!(answer.results.remove(0).before.unwrap().spec, orders(&json!({ "apply_minutes": 20 }), &json!({})));
}

#[tokio::test]
async fn a_retired_setting_is_refused_with_what_replaces_it() {
    let reviewer = json!({ "binding": "rules", "reviewed_plans": true });
    let mut in_profile = profile(&json!({}));
    in_profile.spec["workspace"]["reviewer"] = reviewer.clone();

    for retired in [file(orders(&json!({ "reviewer": reviewer }), &json!({}))), in_profile] {
        let world = World::new().await;
        let answer = send(&world, &request(vec![retired.clone()]), Duration::from_secs(60)).await.unwrap();
        let [problem] = answer.problems.as_slice() else { panic!("{answer:?}") };
        assert_eq!(problem.reason, ErrorCode::InvalidDocument.code());
        assert!(problem.message.contains("`on-merge`"), "{}", problem.message);
        assert_eq!(get(&world, retired.kind, &retired.id).await.unwrap(), None);
    }
}
