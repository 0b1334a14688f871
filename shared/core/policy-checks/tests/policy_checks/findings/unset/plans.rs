//! The plans of these tests. The tests of their display in `overview` use them too.

use super::*;

/// A plan that creates a resource in a module, from a block with these expressions.
pub(super) fn created(kind: &str, after: Value, expressions: Value) -> Value {
    let mut plan = plan([row(kind, Value::Null, after)]);
    plan["resource_changes"][0]["address"] = format!(r#"module.m["a.b[0]"].aws_{kind}.x[0]"#).into();
    let block = |expressions| json!([{ "address": format!("aws_{kind}.x"), "mode": "managed", "type": format!("aws_{kind}"), "expressions": expressions }]);
    let calls = json!({ "m": { "module": { "resources": block(expressions) } } });
    plan["configuration"] = json!({ "root_module": { "resources": block(json!({})), "module_calls": calls } });
    plan
}

pub(super) fn bucket(expressions: Value) -> Value {
    created("s3_bucket", json!({ "acl": "?", "cors_rule": "?", "grant": "?", "policy": "?" }), expressions)
}
