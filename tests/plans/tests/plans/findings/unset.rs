//! Attributes that nobody has set, and tags that nobody decides by.

#[path = "../../../../../shared/core/policy-checks/tests/policy_checks/findings/unset/plans.rs"]
mod plans;

use plangate_plan::document::{Reference, Referred};

use super::*;
use plans::*;

#[test]
fn an_unknown_value_passes_only_if_it_is_proven_unset_and_its_default_is_harmless() {
    let passes = |plan: &Value| judge_by(plan, json!({ "protect": [] }), GuardContext::default()).outcome.is_eligible();
    assert!(passes(&bucket(json!({ "policy": { "constant_value": null } }))));
    for expression in [json!({}), json!({ "references": ["var.policy"] })] {
        assert!(judge(&bucket(json!({ "policy": expression }))).texts[0].contains("may widen"));
    }
    let [mut unproven, mut replaced] = [bucket(json!({})), bucket(json!({}))];
    unproven["configuration"]["root_module"]["module_calls"]["m"] = json!({});
    replaced["resource_changes"][0]["change"]["actions"] = json!(["delete", "create"]);
    assert!(!passes(&unproven) && !passes(&replaced));
    assert!(!passes(&created("instance", json!({ "vpc_security_group_ids": "?" }), json!({}))));
    let group =
        |vpc, expressions| created("default_security_group", json!({ "vpc_id": vpc, "ingress": "?" }), expressions);
    let mut of_new_vpc = group("?", json!({ "vpc_id": {} }));
    assert!(!passes(&of_new_vpc), "without a proof, it can be an existing VPC");
    let address = of_new_vpc["resource_changes"][0]["address"].as_str().unwrap().to_owned();
    let vpc = Referred::One(Reference { address: "aws_vpc.x".into(), attribute: "id".into() });
    of_new_vpc["plangate_proofs"] = json!({ "references": { address: { "vpc_id": vpc } }, "nulls": {} });
    assert!(passes(&of_new_vpc));
    assert!(!passes(&group("vpc-1", json!({ "vpc_id": {} }))) && !passes(&group("?", json!({}))));
    let instance =
        |from| created("instance", json!({ "iam_instance_profile": "?", "launch_template": from }), json!({}));
    assert!(passes(&instance(json!([]))) && !passes(&instance(json!([{ "id": "lt-1" }]))));
}
