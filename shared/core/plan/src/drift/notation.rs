//! One text for all the ways in which providers write the same value.

use std::collections::BTreeSet;

use crate::value::Value;

/// Equal for values that differ only in their notation. Empty for an unset value.
pub(crate) fn normalized(value: &Value<'_>) -> String {
    match value {
        _ if value.is_empty() => String::new(),
        Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(element)).join(",")),
        // In a map, a key with an empty value is not the same as no key.
        Value::Object(fields) => object(fields.iter().map(|(key, field)| (key.as_ref(), normalized(field)))),
        Value::String(text) => match Value::of_document(text) {
            Some(document) if document.field("Statement").is_some() => format!("policy {}", policy("", &document)),
            Some(document) => format!("json {}", document.to_json()),
            None => value.to_json(),
        },
        _ => value.to_json(),
    }
}

/// An element of a list.
pub(super) fn element(value: &Value<'_>) -> String {
    match value {
        Value::Object(fields) => block(fields.iter().map(|(key, field)| (key.as_ref(), field))),
        _ => normalized(value),
    }
}

/// A block. The plugin SDK stores its unset fields as null after an apply, and as zero or false after a reading.
pub(super) fn block<'v>(fields: impl Iterator<Item = (&'v str, &'v Value<'v>)>) -> String {
    object(fields.filter(|(_, field)| !field.is_zero()).map(|(key, field)| (key, normalized(field))))
}

fn object<'v>(fields: impl Iterator<Item = (&'v str, String)>) -> String {
    let mut fields: Vec<String> = fields.map(|(key, text)| format!("{key:?}:{text}")).collect();
    fields.sort_unstable();
    format!("{{{}}}", fields.join(","))
}

/// The element `name` of an IAM policy. AWS returns lists in any order, a list of one without brackets, and accounts as ARNs.
fn policy(name: &str, value: &Value<'_>) -> String {
    match value {
        Value::Array(items) => {
            let items = Vec::from_iter(items.iter().map(|item| policy(name, item)).collect::<BTreeSet<_>>());
            if items.len() == 1 { items.concat() } else { format!("[{}]", items.join(",")) }
        }
        Value::Object(fields) => {
            let fields = fields.iter().filter(|(key, field)| key != "Sid" || !field.is_empty());
            object(fields.map(|(key, field)| (key.as_ref(), policy(key, field))))
        }
        Value::String(text) => {
            let account = text.strip_prefix("arn:aws:iam::").and_then(|rest| rest.strip_suffix(":root"));
            format!("{:?}", if name == "AWS" { account.unwrap_or(text) } else { text })
        }
        _ => format!("{:?}", value.to_json()),
    }
}
