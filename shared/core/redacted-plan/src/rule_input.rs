//! The input of custom Rego rules: a projection in the shape of plan JSON, for which such rules are written.

pub mod shape;

use plangate_plan::address::AddressParts;
use plangate_plan::canonical::{write_list, write_string};
use plangate_plan::document::PlanDocument;
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_secrets::DisplayedAddresses;

use crate::changes::ResourceChange;
use crate::engine_form::{ChangeSide, write_address, write_field, write_text};
use crate::view::RedactedPlanView;
use crate::write;

/// The projection as JSON with the sections `resource_changes` and `output_changes` of plan JSON. Sensitive values
/// are replaced; unknown values are missing and marked in the mask. `plan` adds the provider of each resource and the
/// engine's reason, which contain no value. [`shape::RULE_INPUT`] lists all fields.
///
/// `None` if the paths contradict each other, or an address is invalid, which no real plan causes.
pub fn rule_input(
    view: &RedactedPlanView<'_>,
    plan: &PlanDocument<'_>,
    addresses: &DisplayedAddresses,
) -> Option<Vec<u8>> {
    let mut is_consistent = true;
    let mut out = br#"{"format_version":"1.2","output_changes":{"#.to_vec();
    write_list(&mut out, &view.outputs, |out, output| {
        let mut after = ChangeSide::default();
        is_consistent &= after.insert(&[], &output.after);
        write_string(out, &output.name);
        out.extend_from_slice(br#":{"actions":"#);
        write::actions(out, &output.actions);
        write_field(out, "after", &after.values, b"null");
        write_field(out, "after_sensitive", &after.sensitive, b"false");
        write_field(out, "after_unknown", &after.unknown, b"false");
        out.push(b'}');
    });

    out.extend_from_slice(br#"},"resource_changes":["#);
    // Both lists have the order of the plan JSON, and a projection leaves entries out.
    let mut entries = plan.planned().rows.iter().zip(&plan.facts().rows);
    write_list(&mut out, &view.resources, |out, resource| {
        let entry = entries
            .find(|(row, _)| row.actions == resource.actions && addresses.displayed(&row.address) == resource.address);
        out.push(b'{');
        let details = entry.and_then(|(row, _)| row.details.as_deref());
        let facts = entry.map(|(_, facts)| facts);
        is_consistent &= facts.is_some() && write_change(out, resource).is_some();
        let provider = facts.and_then(|facts| facts.provider.as_deref()).filter(|name| is_provider(name));
        write_text(out, "provider_name", provider);
        write_text(out, "action_reason", details.and_then(|details| details.reason.as_deref()));
        out.push(b'}');
    });

    out.extend_from_slice(b"]}");
    is_consistent.then_some(out)
}

/// Writes the change and the address of a resource.
fn write_change(out: &mut Vec<u8>, resource: &ResourceChange<'_, Value<'_>>) -> Option<()> {
    let mut before = ChangeSide::default();
    let mut after = ChangeSide::default();
    let mut is_consistent = true;
    for attribute in &resource.attributes {
        let steps = path::parse(&attribute.path)?;
        is_consistent &= attribute.before.as_ref().is_none_or(|shown| before.insert(&steps, shown));
        is_consistent &= attribute.after.as_ref().is_none_or(|shown| after.insert(&steps, shown));
    }

    out.extend_from_slice(br#""change":{"actions":"#);
    write::actions(out, &resource.actions);
    write_field(out, "after", &after.values, b"null");
    write_field(out, "after_sensitive", &after.sensitive, b"false");
    write_field(out, "after_unknown", &after.unknown, b"false");
    write_field(out, "before", &before.values, b"null");
    write_field(out, "before_sensitive", &before.sensitive, b"false");
    out.push(b'}');
    write_address(out, resource, &AddressParts::of(&resource.address)?);
    is_consistent.then_some(())
}

const MAX_PROVIDER_NAME_BYTES: usize = 255;

/// Whether the text is the full name of a provider, such as `registry.terraform.io/hashicorp/aws`.
fn is_provider(text: &str) -> bool {
    text.len() <= MAX_PROVIDER_NAME_BYTES
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-/:".contains(&byte))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::shape::{RULE_INPUT, Shape};
    use crate::{RedactedPlan, RedactedPlanView, rule_input};
    use plangate_plan::document::PlanDocument;
    use plangate_secrets::RedactionPolicy;

    fn input_of(document: &PlanDocument<'_>) -> serde_json::Value {
        let projection = RedactedPlan::from_plan(document, &RedactionPolicy::default());
        let view = RedactedPlanView::parse(projection.bytes()).unwrap();
        serde_json::from_slice(&rule_input(&view, document, projection.addresses()).unwrap()).unwrap()
    }

    fn input_for(change: &str) -> serde_json::Value {
        let text = format!(
            r#"{{"format_version":"1.2","resource_changes":[{{"address":"a.b","type":"a","change":{{{change}}}}}],"output_changes":{{"o":{{"actions":["create"],"after":[1],"after_unknown":false,"after_sensitive":false}}}}}}"#
        );
        let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
        input_of(&document)
    }

    #[test]
    fn sensitive_values_are_replaced_and_unknown_values_are_marked() {
        let input = input_for(
            r#""actions":["update"],"before":{"l":[{"p":"hunter2-secret","n":1}],"a.b":"x"},"after":{"l":[{"p":"hunter2-other","n":2.50}],"a.b":"say hunter2-other"},"after_unknown":{"arn":true},"before_sensitive":{"l":[{"p":true}]},"after_sensitive":{"l":[{"p":true}]}"#,
        );
        let expected = serde_json::json!({
            "format_version": "1.2",
            "output_changes": {"o": {"actions": ["create"], "after": [1], "after_sensitive": false, "after_unknown": false}},
            "resource_changes": [{"address": "a.b", "mode": "managed", "type": "a", "name": "b", "change": {
                "actions": ["update"],
                "before": {"l": [{"p": "(sensitive)", "n": 1}], "a.b": "(sensitive)"},
                "before_sensitive": {"l": [{"p": true}], "a.b": true},
                "after": {"l": [{"p": "(sensitive)", "n": serde_json::from_str::<serde_json::Value>("2.50").unwrap()}], "a.b": "(sensitive)"},
                "after_sensitive": {"l": [{"p": true}], "a.b": true},
                "after_unknown": {"arn": true}
            }}]
        });
        assert_eq!(input, expected);
    }

    #[test]
    fn a_created_resource_has_no_value_before() {
        let created = input_for(r#""actions":["create"],"before":null,"after":{"x":[]},"after_unknown":{}"#);
        assert_eq!(created["resource_changes"][0]["change"]["before"], serde_json::Value::Null);
        assert_eq!(created["resource_changes"][0]["change"]["after"], serde_json::json!({"x": []}));
    }

    /// A document that produces an input with every field of the shape.
    const FULL: &str = r#"{"format_version":"1.2","output_changes":{"o":{"actions":["create"],"after":1,"after_unknown":false,"after_sensitive":false}},"resource_changes":[
        {"address":"a.unchanged","type":"a","change":{"actions":["no-op"],"before":{},"after":{}}},
        {"address":"module.m[\"prod.eu\"].a.b[0]","type":"a","provider_name":"registry.terraform.io/x/a","action_reason":"replace_because_tainted","change":{"actions":["delete","create"],"before":{"x":1},"after":{"x":2}}},
        {"address":"data.a.c[\"hunter2-secret\"]","type":"a","provider_name":"not a provider","action_reason":"NOT A KEYWORD","change":{"actions":["read"],"after":{"p":"hunter2-secret"},"after_sensitive":{"p":true}}}
    ]}"#;

    #[test]
    fn resources_have_the_fields_that_public_rules_use() {
        let document = PlanDocument::parse_untrusted(FULL.as_bytes()).unwrap();
        let input = input_of(&document);
        let mut resources = input["resource_changes"].as_array().unwrap().clone();
        for resource in &mut resources {
            resource.as_object_mut().unwrap().remove("change");
        }
        let expected = serde_json::json!([
            {"address": "module.m[\"prod.eu\"].a.b[0]", "module_address": "module.m[\"prod.eu\"]", "mode": "managed", "type": "a",
             "name": "b", "index": 0, "provider_name": "registry.terraform.io/x/a", "action_reason": "replace_because_tainted"},
            {"address": "data.a.c[\"(sensitive 1)\"]", "mode": "data", "type": "a", "name": "c", "index": "(sensitive 1)"},
        ]);
        assert_eq!(serde_json::Value::from(resources), expected);
    }

    #[test]
    fn the_shape_has_exactly_the_fields_of_the_input() {
        fn check(shape: &Shape, values: &[&serde_json::Value], path: &str) {
            match shape {
                Shape::Any => {}
                Shape::Object(fields) => {
                    let written: BTreeSet<&str> =
                        values.iter().flat_map(|value| value.as_object().unwrap().keys()).map(String::as_str).collect();
                    assert_eq!(written, fields.iter().map(|(name, _)| *name).collect(), "{path}");
                    for (name, shape) in *fields {
                        let below: Vec<_> = values.iter().filter_map(|value| value.get(name)).collect();
                        check(shape, &below, &format!("{path}.{name}"));
                    }
                }
                Shape::List(shape) => {
                    check(shape, &values.iter().flat_map(|value| value.as_array().unwrap()).collect::<Vec<_>>(), path);
                }
                Shape::Map(shape) => {
                    check(
                        shape,
                        &values.iter().flat_map(|value| value.as_object().unwrap().values()).collect::<Vec<_>>(),
                        path,
                    );
                }
            }
        }
        let document = PlanDocument::parse_untrusted(FULL.as_bytes()).unwrap();
        check(&RULE_INPUT, &[&input_of(&document)], "input");
    }
}
