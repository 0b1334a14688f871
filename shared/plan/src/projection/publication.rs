//! What is published of a state: the outputs without secrets, and the addresses of the resources.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::outputs::{OUTPUTS_LIMIT, Output, Outputs, Withheld};
use serde::Deserialize;
use serde_json::Value;

use crate::projection::echo::Secrets;

#[derive(Deserialize)]
struct State {
    lineage: String,
    #[serde(default)]
    outputs: BTreeMap<String, StoredOutput>,
    #[serde(default)]
    resources: Vec<Resource>,
}

#[derive(Deserialize)]
struct StoredOutput {
    value: Value,
    #[serde(rename = "type")]
    kind: Value,
    #[serde(default)]
    sensitive: bool,
}

#[derive(Deserialize)]
struct Resource {
    module: Option<String>,
    mode: String,
    #[serde(rename = "type")]
    kind: String,
    name: String,
    #[serde(default)]
    instances: Vec<Instance>,
}

#[derive(Deserialize)]
struct Instance {
    index_key: Option<Value>,
    deposed: Option<String>,
}

/// The outputs of a state, and its addresses in the engine's order. `None` if the bytes are no state.
#[must_use]
pub fn published(state: &[u8], secrets: &Secrets) -> Option<(Outputs, Vec<String>)> {
    let State { lineage, outputs: stored, resources } = serde_json::from_slice(state).ok()?;
    let mut outputs = Outputs { salt: Digest::of(lineage.as_bytes()).hex(), ..Outputs::default() };
    // The other half is for the names and causes.
    let mut room = OUTPUTS_LIMIT / 2;
    let size = |output: &StoredOutput| output.value.to_string().len() + output.kind.to_string().len();
    let mut stored: Vec<_> = stored.into_iter().map(|(name, output)| (size(&output), name, output)).collect();
    stored.sort_by_key(|(size, ..)| *size);
    for (size, name, StoredOutput { value, kind, sensitive }) in stored {
        if sensitive {
            outputs.withheld.insert(name, Withheld::Sensitive);
        } else if has_secret(&value, secrets) || type_has_secret(&kind, secrets) {
            outputs.withheld.insert(name, Withheld::ContainsSecret);
        } else if let Some(left) = room.checked_sub(size) {
            room = left;
            outputs.values.insert(name, Output { value, kind });
        } else {
            outputs.withheld.insert(name, Withheld::TooLarge);
        }
    }
    Some((outputs, resources.iter().flat_map(|resource| addresses(resource, secrets)).collect()))
}

fn has_secret(value: &Value, secrets: &Secrets) -> bool {
    match value {
        Value::Null | Value::Bool(_) => false,
        Value::Number(number) => secrets.is_in_number(&number.to_string()),
        Value::String(text) => secrets.is_in(text),
        Value::Array(items) => items.iter().any(|item| has_secret(item, secrets)),
        Value::Object(fields) => fields.iter().any(|(key, field)| secrets.is_in(key) || has_secret(field, secrets)),
    }
}

/// The type of an empty list still has the keys of the objects that it was made of.
fn type_has_secret(kind: &Value, secrets: &Secrets) -> bool {
    match kind {
        Value::Array(parts) => parts.iter().any(|part| type_has_secret(part, secrets)),
        Value::Object(fields) => fields.iter().any(|(key, kind)| secrets.is_in(key) || type_has_secret(kind, secrets)),
        _ => false,
    }
}

fn addresses(resource: &Resource, secrets: &Secrets) -> Vec<String> {
    const HIDDEN: &str = "[\"(sensitive)\"]";
    let module = match &resource.module {
        None => String::new(),
        // The keys of module calls are in one text with their names, so everything from the first key on is hidden.
        Some(module) => match module.split_once("[\"").filter(|_| secrets.is_in(module)) {
            Some((first, _)) => format!("{first}{HIDDEN}."),
            None => format!("{module}."),
        },
    };
    let mode = if resource.mode == "managed" { String::new() } else { format!("{}.", resource.mode) };
    let current = resource.instances.iter().filter(|instance| instance.deposed.is_none());
    let keys = current.map(|instance| match &instance.index_key {
        None => String::new(),
        Some(Value::String(key)) if secrets.is_in(key) => HIDDEN.to_owned(),
        Some(key) => format!("[{key}]"),
    });
    keys.map(|key| format!("{module}{mode}{}.{}{key}", resource.kind, resource.name)).collect()
}

#[cfg(test)]
mod tests {
    use plangate_base::pattern::Pattern;
    use serde_json::json;

    use super::*;
    use crate::document::PlanDocument;
    use crate::projection::{AfterApply, Redactions, SensitiveText};

    fn of(outputs: &Value, redactions: &Redactions) -> (Outputs, Vec<String>) {
        let outputs: BTreeMap<_, _> = (outputs.as_object().unwrap().iter())
            .map(|(name, value)| (name, json!({"value": value, "type": "dynamic", "sensitive": name == "marked"})))
            .collect();
        let resources = r#"[
            {"mode": "managed", "type": "db", "name": "a", "instances": [{"index_key": 0,
                "attributes": {"password": "made-by-the-apply", "owner": "acme-corp", "keys": [{"id": "only-the-policy"}]},
                "sensitive_attributes": [[{"type": "get_attr", "value": "password"}], [{"type": "get_attr", "value": "owner"}]]},
                {"index_key": 0, "deposed": "0a"}]},
            {"module": "module.m[\"x\"]", "mode": "data", "type": "t", "name": "b", "instances": [
                {"index_key": "plain"}, {"index_key": "made-by-the-apply"}]},
            {"module": "module.m[\"from-a-variable\"].module.n", "mode": "managed", "type": "t", "name": "c", "instances": [{}]}]"#;
        let state = format!(r#"{{"lineage": "l", "outputs": {}, "resources": {resources}}}"#, json!(outputs));
        let plan =
            br#"{"format_version": "1.2", "resource_changes": [], "variables": {"v": {"value": "from-a-variable"}},
            "configuration": {"root_module": {"variables": {"v": {"sensitive": true}}}}}"#;
        let known = [SensitiveText { text: "token-of-the-runner".to_owned(), is_word: false }];
        let document = PlanDocument::parse_untrusted(plan).unwrap();
        published(state.as_bytes(), &AfterApply::of(&document, state.as_bytes(), redactions, &known).unwrap().secrets)
            .unwrap()
    }

    #[test]
    fn an_output_with_a_copy_of_any_secret_is_withheld() {
        let outputs = json!({
            "vpc": "vpc-0123456789abcdef0", "zones": ["a", 1.50], "owner": "acme-corp", "marked": "a-marked-output",
            "url": "postgres://app:made-by-the-apply@db", "encoded": {"a": ["ZnJvbS1hLXZhcmlhYmxl"]},
            "key": {"token-of-the-runner": 1}, "copy": "a-marked-output", "policy": "only-the-policy",
        });
        let pattern = |text: &str| vec![Pattern::new(text).unwrap()];
        let policy =
            Redactions::nothing().and(pattern("db"), pattern("keys*id")).with_public(&["acme-corp".to_owned()]);
        let (published, _) = of(&outputs, &policy);
        assert_eq!(Vec::from_iter(published.values.keys()), ["owner", "vpc", "zones"]);
        assert_eq!(published.withheld["marked"], Withheld::Sensitive);
        assert_eq!(published.withheld.values().filter(|why| **why == Withheld::ContainsSecret).count(), 5);
        assert_eq!(Vec::from_iter(of(&outputs, &Redactions::nothing()).0.values.keys()), ["policy", "vpc", "zones"]);
    }

    #[test]
    fn addresses_have_no_secret_in_their_keys() {
        let expected = [
            "db.a[0]",
            r#"module.m["x"].data.t.b["plain"]"#,
            r#"module.m["x"].data.t.b["(sensitive)"]"#,
            r#"module.m["(sensitive)"].t.c"#,
        ];
        assert_eq!(of(&json!({}), &Redactions::nothing()).1, expected);
    }

    #[test]
    fn the_largest_outputs_give_way() {
        let outputs = json!({"a": "x".repeat(700_000), "b": "x".repeat(600_000), "c": "x"});
        let (published, _) = of(&outputs, &Redactions::nothing());
        assert_eq!(published.withheld, BTreeMap::from([("a".to_owned(), Withheld::TooLarge)]));
    }
}
