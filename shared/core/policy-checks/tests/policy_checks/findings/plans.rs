//! Builds the plans of these tests. The tests of their display in `overview` use it too.

use serde_json::{Value, json};

pub(super) const ACCOUNT: &str = "111122223333";

/// An entry for `aws_KIND.x`, or for `PROVIDER_KIND.x` if `kind` is `PROVIDER:KIND`. Its sides tell the action, and an attribute `"?"` is unknown.
pub(super) fn row(kind: &str, before: Value, mut after: Value) -> Value {
    let action = match (&before, &after) {
        (Value::Null, _) => "create",
        (_, Value::Null) => "delete",
        _ if before == after => "no-op",
        _ => "update",
    };
    let mut unknown = json!({});
    if let Some(fields) = after.as_object_mut() {
        fields.iter().filter(|(_, value)| *value == "?").for_each(|(name, _)| unknown[name] = true.into());
        fields.retain(|_, value| value != "?");
    }
    let change = json!({ "actions": [action], "before": before, "after": after, "after_unknown": unknown });
    let (provider, kind) = kind.split_once(':').unwrap_or(("aws", kind));
    json!({ "address": format!("{provider}_{kind}.x"), "type": format!("{provider}_{kind}"), "change": change })
}

pub(super) fn plan(rows: impl IntoIterator<Item = Value>) -> Value {
    json!({ "format_version": "1.2", "resource_changes": Vec::from_iter(rows) })
}

pub(super) fn iam(statements: Value) -> Value {
    json!({ "Version": "2012-10-17", "Statement": statements }).to_string().into()
}

/// The lines of a table without its comments, each split into its columns.
pub(super) fn table<const N: usize>(text: &str) -> impl Iterator<Item = [&str; N]> {
    text.lines().filter(|line| !line.starts_with('#')).map(|line| Vec::from_iter(line.split(" | ")).try_into().unwrap())
}

/// JSON in which `{"iam": STATEMENTS}` stands for the text of a policy.
pub(super) fn parsed(text: &str) -> Value {
    let mut value: Value = serde_json::from_str(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    for field in value.as_object_mut().into_iter().flat_map(|fields| fields.values_mut()) {
        if let Some(statements) = field.get("iam") {
            *field = iam(statements.clone());
        }
    }
    value
}
