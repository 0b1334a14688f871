use plangate_plan::document::PlanDocument;
use plangate_secrets::RedactionPolicy;
use serde_json::{Value as Json, json};

use crate::{RedactedPlan, RedactedPlanView, plan_json};

const SECRET: &str = "hunter2-Zq8vLx41";

fn export(document: &Json) -> Json {
    let text = document.to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let exported = plan_json(&RedactedPlanView::parse(projection.bytes()).unwrap()).unwrap();
    serde_json::from_slice(&exported).unwrap()
}

fn export_of(rows: &[Json]) -> Json {
    export(&json!({"format_version": "1.2", "resource_changes": rows}))
}

fn row(address: &str, change: &Json) -> Json {
    json!({"address": address, "type": "a", "change": change})
}

fn addresses(module: &Json) -> Vec<&str> {
    module["resources"].as_array().unwrap().iter().map(|resource| resource["address"].as_str().unwrap()).collect()
}

#[test]
fn unknown_values_are_missing_or_null_as_the_engines_write_them() {
    let after = json!({"name": "x", "groups": ["sg-1", null], "rule": [{"port": 22}, {}]});
    let unknown = json!({"arn": true, "groups": [false, true], "rule": [{"id": true}, {"id": true}]});
    let exported = export_of(&[row("a.b", &json!({"actions": ["create"], "after": after, "after_unknown": unknown}))]);
    let expected = json!({"name": "x", "groups": ["sg-1", null], "rule": [{"port": 22}, null]});
    assert_eq!(exported["planned_values"]["root_module"]["resources"][0]["values"], expected);
    let change = &exported["resource_changes"][0]["change"];
    assert_eq!((&change["before"], &change["after"]), (&Json::Null, &expected));
    assert_eq!(change["after_unknown"], json!({"arn": true, "groups": [false, true], "rule": [{"id": true}, true]}));
}

#[test]
fn a_secret_is_nowhere_and_the_text_around_it_stays() {
    let after = json!({"password": SECRET, "token": null, "script": format!("set -e\nlogin {SECRET}\nstart")});
    let change = json!({"actions": ["create"], "after": after, "after_sensitive": {"password": true, "token": true}});
    let exported = export(&json!({
        "format_version": "1.2",
        "resource_changes": [row(&format!("module.m[\"{SECRET}\"].a.b[\"{SECRET}\"]"), &change)],
        "output_changes": {"o": {"actions": ["create"], "after": SECRET, "after_unknown": false, "after_sensitive": true}},
    }));
    assert!(!exported.to_string().contains("Zq8vLx41"));
    let resource = &exported["planned_values"]["root_module"]["child_modules"][0]["resources"][0];
    let expected =
        json!({"password": "(sensitive value)", "token": null, "script": "set -e\n(sensitive value)\nstart"});
    assert_eq!(resource["values"], expected);
    assert_eq!(resource["sensitive_values"], json!({"password": true, "token": true, "script": true}));
    assert_eq!(exported["output_changes"]["o"]["after_sensitive"], true);
}

#[test]
fn each_side_has_the_resources_that_change_and_exist_on_it() {
    let values = json!({"id": "1", "size": 1});
    let mut moved = row("a.moved", &json!({"actions": ["no-op"], "before": values, "after": values}));
    moved["previous_address"] = json!("a.old");
    let mut deposed = row("a.updated", &json!({"actions": ["delete"], "before": values}));
    deposed["deposed"] = json!("00000001");
    let exported = export_of(&[
        row("a.created", &json!({"actions": ["create"], "after": values})),
        row("a.updated", &json!({"actions": ["update"], "before": values, "after": {"id": "1", "size": 2}})),
        deposed,
        row("a.replaced", &json!({"actions": ["delete", "create"], "before": values, "after": values})),
        row("a.deleted", &json!({"actions": ["delete"], "before": values})),
        row("a.forgotten", &json!({"actions": ["forget"], "before": values})),
        row("a.same", &json!({"actions": ["no-op"], "before": values, "after": values})),
        moved,
    ]);
    assert_eq!(addresses(&exported["planned_values"]["root_module"]), ["a.created", "a.updated", "a.replaced"]);
    assert_eq!(addresses(&exported["prior_state"]["values"]["root_module"]), ["a.updated", "a.replaced", "a.deleted"]);
    let changes = exported["resource_changes"].as_array().unwrap();
    assert_eq!((changes.len(), &changes[6]["previous_address"]), (7, &json!("a.old")));
    assert_eq!(changes[1]["change"]["after"], json!({"id": "1", "size": 2}));
}

#[test]
fn modules_are_nested_and_references_are_those_of_their_module() {
    let created = |address: &str, unknown: Json| {
        row(address, &json!({"actions": ["create"], "after": {}, "after_unknown": unknown}))
    };
    let block = |name: &str, expressions: Json| json!({"address": format!("a.{name}"), "mode": "managed", "type": "a", "name": name, "expressions": expressions});
    let blocks =
        [block("bucket", json!({})), block("rule", json!({"bucket": {"references": ["a.bucket.id", "a.bucket"]}}))];
    let exported = export(&json!({
        "format_version": "1.2",
        "resource_changes": [
            created("module.m[\"x.y\"].module.n.a.bucket", json!({"id": true})),
            created("module.m[\"x.y\"].module.n.a.rule", json!({"bucket": true})),
        ],
        "configuration": {"root_module": {"module_calls": {"m": {"module": {"module_calls": {"n": {"module": {"resources": blocks}}}}}}}},
    }));
    let outer = &exported["planned_values"]["root_module"]["child_modules"][0];
    assert_eq!(outer["address"], "module.m[\"x.y\"]");
    assert_eq!(outer["child_modules"][0]["address"], "module.m[\"x.y\"].module.n");
    assert_eq!(addresses(&outer["child_modules"][0]).len(), 2);
    let inner = &exported["configuration"]["root_module"]["module_calls"]["m"]["module"]["module_calls"]["n"]["module"];
    assert_eq!(inner["resources"], json!(blocks));
}

#[test]
fn a_resource_that_is_hidden_as_a_whole_has_no_values() {
    let change = json!({"actions": ["create"], "after": {"key": SECRET}, "after_sensitive": true});
    let exported = export_of(&[row("a.b", &change)]);
    assert_eq!(exported["planned_values"]["root_module"]["resources"][0]["values"], json!({}));
    let change = &exported["resource_changes"][0]["change"];
    assert_eq!((&change["after"], &change["after_sensitive"]), (&json!({}), &json!(true)));
}

#[test]
fn a_known_name_refers_to_the_resource_of_the_type_that_the_argument_names() {
    let created = |kind: &str, name: &str, after: Json| json!({"address": format!("{kind}.{name}"), "type": kind, "change": {"actions": ["create"], "after": after}});
    let exported = export_of(&[
        created("aws_db_instance", "main", json!({"parameter_group_name": "orders", "description": "orders"})),
        created("aws_db_subnet_group", "main", json!({"name": "orders"})),
        created("aws_db_parameter_group", "main", json!({"name": "orders"})),
        created("aws_s3_bucket", "all[0]", json!({"bucket": "zero"})),
        created("aws_s3_bucket", "all[1]", json!({"bucket": "one"})),
        created("aws_s3_bucket_policy", "all[0]", json!({"bucket": "zero"})),
        created("aws_s3_bucket_policy", "all[1]", json!({"bucket": "one"})),
    ]);
    let blocks = exported["configuration"]["root_module"]["resources"].as_array().unwrap();
    let expected = json!([
        {"parameter_group_name": {"references": ["aws_db_parameter_group.main.name", "aws_db_parameter_group.main"]}},
        {}, {}, {},
        {"bucket": {"references": ["aws_s3_bucket.all"]}},
    ]);
    assert_eq!(Json::from_iter(blocks.iter().map(|block| block["expressions"].clone())), expected);
}

#[test]
fn the_configuration_lists_nested_blocks_and_no_maps() {
    let after = json!({
        "rule": [{"ports": [22], "filter": [{"prefix": "a"}, {"prefix": "b"}]}, {"ports": [], "filter": [{"prefix": "c"}]}],
        "tags": {"team": "a", "list": [{"x": 1}]},
    });
    for unknown in [json!({}), json!({"rule": [{"id": true}, {}], "tags": {"other": true}})] {
        let exported =
            export_of(&[row("a.b", &json!({"actions": ["create"], "after": after, "after_unknown": unknown}))]);
        let expressions = &exported["configuration"]["root_module"]["resources"][0]["expressions"];
        assert_eq!(*expressions, json!({"rule": [{"filter": [{}, {}]}, {"filter": [{}]}]}));
    }
}
