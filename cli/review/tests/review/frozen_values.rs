//! A provider that gets its credential or its tunnel from a data source.

use serde_json::{Value, json};

use crate::project::{Project, plan, row};

/// The findings about the data source, if `argument` of the provider reads it, and the plan does `action` through that provider.
fn findings(kind: &str, argument: &str, action: &str) -> Vec<Value> {
    let (source, object) = (format!("data.{kind}.main"), json!({ "id": "team" }));
    let before = if action == "create" { Value::Null } else { object.clone() };
    let mut plan = plan([row("kubernetes_namespace_v1.team", action, &before, &object)]);
    let read = json!({ "address": source, "mode": "data", "type": kind, "name": "main", "values": {} });
    plan["prior_state"] = json!({ "values": { "root_module": { "resources": [read] } } });
    plan["configuration"] = json!({
        "provider_config": { "kubernetes": {
            "name": "kubernetes",
            "full_name": "registry.opentofu.org/hashicorp/kubernetes",
            "expressions": { argument: { "references": [format!("{source}.value"), source] } },
        } },
        "root_module": { "resources": [{
            "address": "kubernetes_namespace_v1.team", "mode": "managed", "type": "kubernetes_namespace_v1", "name": "team",
            "provider_config_key": "kubernetes",
        }] },
    });
    let review = Project::with_plan(&plan).json("-");
    let all = review["plans"][0]["findings"].as_array().unwrap().iter();
    all.filter(|one| one.to_string().contains("apply-may-fail")).map(|one| one["severity"].clone()).collect()
}

#[test]
fn only_a_change_through_such_a_provider_will_fail() {
    assert_eq!(findings("aws_eks_cluster_auth", "token", "create"), ["high"]);
    assert_eq!(findings("external", "host", "create"), ["medium"]);
    assert!(findings("aws_eks_cluster_auth", "token", "no-op").is_empty());
    assert!(findings("aws_eks_cluster", "host", "create").is_empty());
}
