//! Finds the objects, items and other states that the resources of a state or a plan read.

pub use plangate_catalog::data_reads::{ANY, DataKind, DataRead, entries, includes, is_pattern_character, literal};
use plangate_catalog::plan_needs;

use crate::state::State;
use crate::value::Value;

/// What an instance with these attributes reads. `text` turns a value into a pattern.
pub fn of_attributes(
    kind: DataKind,
    attributes: &Value<'_>,
    text: impl Fn(&str, &Value<'_>) -> Option<String>,
) -> Option<DataRead> {
    kind.read(|path| text(path.last()?, path.iter().fold(attributes, |value, name| value.get(name))))
}

/// What the instances of a state read, each with its address. One with a name that is marked as sensitive, or not
/// `is_public`, is left out.
pub fn of_state<'s>(state: &'s State<'_>, is_public: impl Fn(&str) -> bool) -> Vec<(&'s str, DataRead)> {
    let mut found = Vec::new();
    for object in &state.objects {
        let Some(kind) = plan_needs().data_kind(&object.kind) else { continue };
        let attributes = object.attributes();
        let secrets: Vec<&str> = object.sensitive_values(&attributes).flat_map(|(_, value)| value.texts()).collect();

        let text = |_: &str, value: &Value<'_>| {
            value.text().filter(|text| !secrets.contains(text) && is_public(text)).map(literal)
        };
        let read = of_attributes(kind, &attributes, text).filter(|read| read.container != ANY && read.key != ANY);
        found.extend(read.map(|read| (object.address.as_str(), read)));
    }
    found
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_state_names_its_objects_items_and_remote_states_but_no_marked_key() {
        let resource = |mode: &str, kind: &str, instance| json!({"mode": mode, "type": kind, "name": "a", "instances": [instance]});
        let config = json!({"value": {"bucket": "states", "key": "dns"}, "type": ["object", {"bucket": "string", "key": "string"}]});
        let marked = json!([[{"type": "get_attr", "value": "key"}]]);
        let state = json!({"version": 4, "resources": [
            resource("managed", "aws_s3_object", json!({"attributes": {"bucket": "site", "key": "index.html"}})),
            resource("managed", "aws_s3_bucket", json!({"attributes": {"bucket": "site"}})),
            resource("data", "aws_dynamodb_table_item", json!({"attributes": {"table_name": "flags", "key": "{}"}})),
            resource("data", "terraform_remote_state", json!({"attributes": {"backend": "s3", "config": config}})),
            resource("data", "aws_s3_object", json!({"attributes": {"bucket": "b", "key": "hush"}, "sensitive_attributes": marked})),
        ]})
        .to_string();

        let state = State::parse(state.as_bytes());
        let arns: Vec<String> = of_state(&state, |_| true).iter().map(|(_, read)| read.arn("aws")).collect();
        assert_eq!(
            arns,
            ["arn:aws:s3:::site/index.html", "arn:aws:dynamodb:*:*:table/flags", "arn:aws:s3:::states/dns"]
        );
    }
}
