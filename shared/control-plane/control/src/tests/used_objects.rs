//! Objects that other workspaces use: the finding, and the lists that it comes from.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::{Head, Publication};
use plangate_base::types::Kind;
use plangate_findings::Detail;
use plangate_policy::Policy;
use plangate_policy_checks::NoRuleEngine;
use plangate_policy_checks::objects::Claim;
use plangate_records::protocol::keys::{outputs_head_key, uses_key};
use plangate_records::run::Run;
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::world::{BUCKET, CREATES, World, at, installation};
use crate::background::readers::{check_all, index_publication, request_adoption};
use crate::background::trial::try_policy;
use crate::workspaces::owned_objects::{Relation, matches, other_users};

const GROUP: &str = "sg-0123456789abcdef0";
const LAYER: &str = "arn:aws:lambda:eu-west-1:111122223333:layer:tools:3";

fn plan(kind: &str, actions: &[&str], before: &Value, after: &Value) -> String {
    let mut document: Value = serde_json::from_str(CREATES).unwrap();
    let row = &mut document["resource_changes"][0];
    (row["address"], row["type"]) = (json!(format!("{kind}.db")), json!(kind));
    row["change"] = json!({ "actions": actions, "before": before, "after": after });
    document.to_string()
}

fn destroys_group() -> String {
    plan("aws_security_group", &["delete"], &json!({ "id": GROUP, "name": "db" }), &Value::Null)
}

/// Lets the workspace `app-NUMBER` publish that it uses these identifiers.
async fn uses(world: &World, number: u8, version: u8, identifiers: &[&str]) {
    let (workspace, run) = (WorkspaceId::new([number; 10]), RunId::new(at(0), [version; 10]));
    if version == 1 {
        let name = format!("app-{number}");
        world.put(DocumentKind::Workspace, workspace.as_str(), World::spec(workspace.as_str(), &name, &name)).await;
    }
    let digests = Vec::from_iter(identifiers.iter().map(|text| Digest::of(text.as_bytes())));
    let head = Head { current: Publication { run: run.clone(), digest: Digest::of(b"") }, changing: None, state: None };
    world.objects.replace(&uses_key(&workspace, &run), &serde_json::to_vec(&digests).unwrap());
    world.objects.replace(&outputs_head_key(&workspace), &serde_json::to_vec(&head).unwrap());
    index_publication(&world.context(at(0)), &workspace).await.unwrap();
}

async fn judged(world: &World, number: u8, document: &str) -> Run {
    let run = world.propose(Kind::PlanOnly, number).await;
    world.to_judgement(&run, document).await;
    world.run(&run).await
}

fn users(run: &Run) -> usize {
    let count = |detail| if let Detail::UsedElsewhere(count) = detail { count } else { 0 };
    run.findings().iter().filter_map(|finding| finding.detail()).map(count).sum()
}

#[tokio::test]
async fn destroying_what_others_use_is_a_finding_that_counts_them_and_names_none() {
    let world = World::new().await;
    assert_eq!(users(&judged(&world, 1, &destroys_group()).await), 0);
    uses(&world, 1, 1, &[GROUP]).await;
    uses(&world, 2, 1, &[GROUP]).await;
    uses(&world, 3, 1, &["sg-00000000"]).await;

    let run = judged(&world, 2, &destroys_group()).await;
    assert_eq!((users(&run), matches(&world, Relation::Uses, &run.id).await.unwrap().len()), (2, 2));
    let record = serde_json::to_string(&run).unwrap();
    assert!(!record.contains("app-1") && !record.contains(WorkspaceId::new([1; 10]).as_str()));

    uses(&world, 2, 2, &[]).await;
    assert_eq!(users(&judged(&world, 3, &destroys_group()).await), 1);
    let tried = try_policy(&world.context(at(30)), &NoRuleEngine, &installation(), &run.id, &Policy::default()).await;
    assert_eq!(tried.unwrap().result.unwrap().before.findings, run.findings());
}

#[tokio::test]
async fn replacing_or_disabling_counts_and_an_update_or_a_new_revision_does_not() {
    let world = World::new().await;
    let key = "arn:aws:kms:eu-west-1:111122223333:key/0a1b2c3d-0000-0000-0000-0123456789ab";
    uses(&world, 1, 1, &[GROUP, LAYER, key]).await;

    let group = |name: &str| json!({ "id": GROUP, "name": name });
    let enabled = |is_enabled: bool| json!({ "arn": key, "is_enabled": is_enabled });
    let layer = json!({ "id": LAYER, "arn": LAYER, "layer_name": "tools" });
    let cases = [
        (plan("aws_security_group", &["delete", "create"], &group("a"), &json!({ "name": "b" })), 1),
        (plan("aws_kms_key", &["update"], &enabled(true), &enabled(false)), 1),
        (plan("aws_kms_key", &["update"], &enabled(false), &enabled(true)), 0),
        (plan("aws_security_group", &["update"], &group("a"), &group("b")), 0),
        (plan("aws_lambda_layer_version", &["delete", "create"], &layer, &json!({ "layer_name": "tools" })), 0),
        (plan("aws_lambda_layer_version", &["delete"], &layer, &Value::Null), 1),
    ];
    for (number, (document, expected)) in (1..).zip(cases) {
        assert_eq!(users(&judged(&world, number, &document).await), expected, "{document}");
    }
}

#[tokio::test]
async fn the_list_of_a_plan_in_side_by_side_mode_counts_only_once_it_is_adopted() {
    let beside = json!({ "bucket": "acme-states", "key": "app.tfstate", "region": "us-west-2" });
    let world = World::with(|spec| spec["beside"] = beside).await;
    let instance =
        |group: &str| plan("aws_instance", &["create"], &Value::Null, &json!({ "vpc_security_group_ids": [group] }));
    let is_used = async || {
        check_all(&world.context(at(30)), BUCKET, || Some([1; 10])).await.unwrap();
        let claim = Claim { address: String::new(), deposed: None, object: Digest::of(GROUP.as_bytes()) };
        !other_users(&world, &world.objects, &WorkspaceId::new([1; 10]), vec![claim]).await.unwrap().is_empty()
    };

    let older = judged(&world, 1, &instance("sg-00000000")).await.id;
    let merged = judged(&world, 2, &instance(GROUP)).await.id;
    assert!(!is_used().await);
    request_adoption(&world, &merged).await.unwrap();
    assert!(is_used().await);

    let later = judged(&world, 3, &instance("sg-00000000")).await.id;
    request_adoption(&world, &older).await.unwrap();
    assert!(is_used().await, "neither an older merge nor an unmerged plan replaces it");
    request_adoption(&world, &later).await.unwrap();
    assert!(!is_used().await);
}
