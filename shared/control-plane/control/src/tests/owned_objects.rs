//! Objects that another workspace owns: the index, the finding, and its repetition.

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::{Head, Publication};
use plangate_base::types::Kind;
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::NoRuleEngine;
use plangate_policy_checks::objects::{Claim, claims};
use plangate_records::protocol::keys::{objects_key, outputs_head_key};
use plangate_records::run::Run;
use plangate_records::settings::DocumentKind;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use serde_json::{Value, json};

use super::world::{BUCKET, CREATES, World, at, installation};
use crate::background::readers::check;
use crate::background::trial::try_policy;
use crate::memory::counted::{Counted, Meter};
use crate::workspaces::owned_objects::{Match, Relation, index, matches, of_others};

fn id(number: u16) -> WorkspaceId {
    let [high, low] = number.to_be_bytes();
    WorkspaceId::new([9, 9, 9, 9, 9, 9, 9, 9, high, low])
}

fn creates_policy_of(bucket: &str) -> String {
    let mut document: Value = serde_json::from_str(CREATES).unwrap();
    let row = &mut document["resource_changes"][0];
    row["address"] = "aws_s3_bucket_policy.a".into();
    row["type"] = "aws_s3_bucket_policy".into();
    row["change"]["after"] = json!({ "bucket": bucket });
    document.to_string()
}

fn claim(bucket: &str) -> Claim {
    let text = creates_policy_of(bucket);
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    claims(
        &document,
        &RedactedPlan::from_plan(&document, &RedactionPolicy::default()),
        &RedactionPolicy::default(),
        None,
    )
    .remove(0)
}

/// Publishes the policies of these buckets, as the runner of an apply does.
fn publish(world: &World, workspace: &WorkspaceId, run: &RunId, buckets: &[&str]) {
    let objects: BTreeSet<Digest> = buckets.iter().map(|bucket| claim(bucket).object).collect();
    let head = Head { current: Publication { run: run.clone(), digest: Digest::of(b"") }, changing: None, state: None };
    world.objects.replace(&objects_key(workspace, run), &serde_json::to_vec(&objects).unwrap());
    world.objects.replace(&outputs_head_key(workspace), &serde_json::to_vec(&head).unwrap());
}

async fn applies(world: &World, workspace: &WorkspaceId, number: u8, buckets: &[&str]) {
    publish(world, workspace, &RunId::new(at(0), [number; 10]), buckets);
    index(world, &world.objects, Relation::Owns, workspace).await.unwrap();
}

/// A world in which the workspace `storage` owns the policy of the bucket `logs`.
async fn with_storage() -> World {
    let world = World::new().await;
    world.put(DocumentKind::Workspace, id(0).as_str(), World::spec(id(0).as_str(), "storage", "storage")).await;
    applies(&world, &id(0), 1, &["logs"]).await;
    world
}

async fn judged(world: &World, number: u8, bucket: &str) -> Run {
    let run = world.propose(Kind::PlanOnly, number).await;
    world.to_judgement(&run, &creates_policy_of(bucket)).await;
    world.run(&run).await
}

fn is_found(run: &Run) -> bool {
    run.findings().iter().any(|one| one.reason == "same-object")
}

#[tokio::test]
async fn a_run_records_the_match_beside_its_record_and_a_trial_repeats_it() {
    let world = with_storage().await;
    let run = judged(&world, 1, "logs").await;
    assert!(is_found(&run) && !is_found(&judged(&world, 2, "reports").await));
    assert_eq!(matches(&world, Relation::Owns, &run.id).await.unwrap(), [Match::new("aws_s3_bucket_policy.a", id(0))]);
    let record = serde_json::to_string(&run).unwrap();
    assert!(!record.contains(id(0).as_str()) && !record.contains("storage"));

    applies(&world, &id(0), 2, &[]).await;
    assert!(!is_found(&judged(&world, 3, "logs").await), "the owner has given it up");
    let context = world.context(at(30));
    let tried = try_policy(&context, &NoRuleEngine, &installation(), &run.id, &Policy::default()).await.unwrap();
    assert_eq!(tried.result.unwrap().before.findings, run.findings());

    applies(&world, &id(0), 3, &["logs"]).await;
    assert!(is_found(&judged(&world, 4, "logs").await));
}

#[tokio::test]
async fn own_objects_and_those_of_a_deleted_workspace_are_no_match() {
    let world = World::new().await;
    applies(&world, &world.workspace, 1, &["logs"]).await;
    applies(&world, &id(7), 1, &["logs"]).await;
    assert!(!is_found(&judged(&world, 1, "logs").await));
}

#[tokio::test]
async fn a_damaged_list_fails_no_run_of_another_workspace() {
    let world = with_storage().await;
    world.objects.replace(&objects_key(&id(0), &RunId::new(at(0), [1; 10])), b"[1]");
    index(&world, &world.objects, Relation::Owns, &id(0)).await.unwrap();
    assert!(is_found(&judged(&world, 1, "logs").await));
    world.objects.replace(&outputs_head_key(&id(0)), b"{");
    assert!(is_found(&judged(&world, 2, "logs").await));
    world.objects.replace(&outputs_head_key(&id(0)), &[b' '; 5000]);
    assert!(is_found(&judged(&world, 3, "logs").await));
}

#[tokio::test]
async fn the_end_of_an_apply_indexes_its_list() {
    let world = World::new().await;
    let run = world.applied_run(1).await;
    publish(&world, &world.workspace, &run, &["logs"]);
    let owners = async || of_others(&world, &world.objects, &id(0), vec![claim("logs")]).await.unwrap();
    assert_eq!(owners().await, []);
    check(&world.context(at(30)), BUCKET, &run, || Some([1; 10])).await.unwrap();
    assert_eq!(owners().await, [(claim("logs"), world.workspace.clone())]);
}

#[tokio::test]
async fn requests_grow_with_what_is_new_and_not_with_the_workspaces() {
    let world = with_storage().await;
    for number in 1..1000 {
        applies(&world, &id(number), 1, &[&format!("bucket-{number}")]).await;
    }
    let meter = Meter::default();
    let (store, objects) = (Counted::new(&world.store, &meter), Counted::new(&world.objects, &meter));
    let found = of_others(&store, &objects, &world.workspace, vec![claim("logs"), claim("new")]).await.unwrap();
    assert_eq!(found, [(claim("logs"), id(0))]);
    assert_eq!(meter.take().requests, 4, "the index, and the document, head and list of the one owner");

    let names: Vec<String> = (0..1001).map(|number| format!("many-{number}")).collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let requests = async |number: u8, buckets: &[&str]| {
        publish(&world, &id(0), &RunId::new(at(0), [number; 10]), buckets);
        index(&store, &objects, Relation::Owns, &id(0)).await.unwrap();
        meter.take().requests
    };
    assert!(requests(2, &names[1..]).await < 30);
    assert!(requests(3, &names).await < 12);
}

#[tokio::test]
async fn the_plan_role_of_one_workspace_cannot_become_the_apply_role_of_another() {
    let world = World::new().await;
    let arn = |name: &str| format!("arn:aws:iam::444455556666:role/{name}");
    let put = async |number: u16, plan: &str, apply: &str| {
        let name = format!("app-{number}");
        let mut spec = World::spec(id(number).as_str(), &name, &name);
        spec["aws_roles"] = json!([{ "profile": "a", "plan_role": arn(plan), "apply_role": arn(apply) }]);
        let request = plangate_api::DocumentPut {
            etag: None,
            request_id: format!("put-{name}-{}", Digest::of(spec.to_string().as_bytes()).hex().split_at(8).0)
                .parse()
                .unwrap(),
            validate_only: false,
            namespace: "default".to_owned(),
            owner: "platform".to_owned(),
            spec,
        };
        let (context, caller) = (world.context(at(0)), world.caller("administrator").await);
        let written =
            crate::settings::configure::put(&context, &caller, DocumentKind::Workspace, id(number).as_str(), &request)
                .await;
        written.map(drop).map_err(|error| error.to_string())
    };
    put(1, "read", "write").await.unwrap();
    assert!(put(2, "team/Write", "other").await.unwrap_err().contains("is also the `apply_role` of another workspace"));
    assert!(put(2, "other", "read").await.unwrap_err().contains("is also the `plan_role` of another workspace"));
    put(2, "read", "write").await.unwrap();
}
