//! Policies: their test cases are run before they are written, and they can be tried on past runs.

use plangate_base::digest::Digest;
use plangate_control::ports::objects::document_key;
use plangate_control::ports::store::{Item, Key, Store, Write};
use plangate_control::table::keys::run_key;
use plangate_policy::Policy;
use plangate_records::run::Run;
use serde_json::{Value, json};

use super::World;

fn put(request: &str, spec: Value) -> Option<Value> {
    Some(json!({ "request_id": request, "validate_only": true, "namespace": "n", "owner": "o", "spec": spec }))
}

#[tokio::test]
async fn a_policy_with_a_failing_test_case_is_refused() {
    let world = World::new().await;
    let policy = |findings: Value| {
        let changes = json!([{ "address": "aws_db_instance.main", "action": "delete" }]);
        let case = json!({ "name": "databases stay", "changes": changes, "findings": findings });
        json!({ "schema": "plangate.policy.v1", "tests": [case] })
    };
    let held = policy(json!(["protected-resource-deleted"]));
    let (status, body) = world.ask("administrator", "PUT", "/v1/policies/new", put("request-one", held)).await;
    assert_eq!(status, 200, "{body}");
    let (status, body) =
        world.ask("administrator", "PUT", "/v1/policies/new", put("request-two", policy(json!([])))).await;
    assert_eq!(status, 400);
    let error: Value = serde_json::from_str(&body).unwrap();
    assert_eq!(error["error"]["reason"], "invalid-document");
    let message = error["error"]["message"].as_str().unwrap();
    for part in ["`databases stay`", "expects no finding", "`protected-resource-deleted aws_db_instance.main`"] {
        assert!(message.contains(part), "{message}");
    }
}

/// A run with a judged plan, whose document is this one. Without one, the document has expired.
async fn planned(world: &World, number: u8, document: Option<&str>) -> Run {
    let run = world.run(number).await;
    let examples: Vec<Run> =
        serde_json::from_str(include_str!("../../../../docs/schemas/examples/run.v1.json")).unwrap();
    let example = examples.into_iter().find(|run| run.plan.is_some() && run.projection.is_some()).unwrap();
    let mut run = Run { id: run.id, workspace: run.workspace, ..example };
    let policy = Policy::default();
    run.pinned.as_mut().unwrap().policy = policy.digest();
    let stored = &mut run.plan.as_mut().unwrap().document;
    stored.key = document_key(&run.workspace, &run.id);
    stored.version_id = None;
    if let Some(document) = document {
        stored.digest = Digest::of(document.as_bytes());
        stored.bytes = document.len() as u64;
        world.objects.replace(&stored.key, document.as_bytes());
    }
    let item = world.store.get(&run_key(&run.id)).await.unwrap().unwrap();
    let mut writes = vec![Write::Put(Item { body: serde_json::to_string(&run).unwrap(), ..item })];
    let key = Key::new(format!("POLICY#{}", policy.digest()), "POLICY");
    if world.store.get(&key).await.unwrap().is_none() {
        writes.push(Write::Put(Item::new(key, String::from_utf8(policy.to_bytes().unwrap()).unwrap())));
    }
    world.store.transact(writes).await.unwrap();
    run
}

#[tokio::test]
async fn a_past_run_is_judged_again_by_another_policy() {
    let world = World::new().await;
    let document = r#"{"format_version":"1.2","resource_changes":[{"address":"random_pet.a","type":"random_pet",
        "change":{"actions":["delete"],"before":{"prefix":"s3cret"},"after":null,"before_sensitive":{"prefix":true}}}]}"#;
    let run = planned(&world, 1, Some(document)).await;
    let path = format!("/v1/runs/{}/trial", run.id);
    let trial = |fields: Value| {
        let mut policy = json!({ "schema": "plangate.policy.v1" });
        policy.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        Some(json!({ "policy": policy }))
    };
    let result = async |fields: Value| -> Value {
        let (status, body) = world.ask("administrator", "POST", &path, trial(fields)).await;
        assert_eq!(status, 200, "{body}");
        serde_json::from_str(&body).unwrap()
    };
    let before = world.store.get(&run_key(&run.id)).await.unwrap();
    let answer = result(json!({ "protect": [] })).await;
    assert_eq!(answer["result"]["before"]["findings"][0]["reason"], "protected-resource-deleted");
    assert_eq!(
        (&answer["result"]["after"]["eligible"], &answer["result"]["after"]["findings_total"]),
        (&json!(true), &json!(0))
    );
    // A pattern that matches a hidden value has no effect: otherwise trials could guess it.
    assert_eq!(result(json!({ "protect": [], "gate_resources": ["s3*"] })).await["result"]["after"]["eligible"], true);
    assert_eq!(world.store.get(&run_key(&run.id)).await.unwrap(), before, "nothing is recorded");

    for role in ["ana", "eve"] {
        assert_eq!(world.reason(role, "POST", &path, trial(json!({}))).await, "not-permitted");
    }
    assert_eq!(world.reason("administrator", "POST", &path, trial(json!({ "protct": [] }))).await, "invalid-document");
    let old = planned(&world, 2, None).await;
    let (_, body) = world.ask("administrator", "POST", &format!("/v1/runs/{}/trial", old.id), trial(json!({}))).await;
    assert_eq!(serde_json::from_str::<Value>(&body).unwrap()["not_judged"], "document-expired");
}
