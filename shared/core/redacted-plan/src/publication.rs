//! The published part of a state: its outputs without secrets, and the addresses of its resources.
//!
//! An output that contains a secret is left out completely, because a reader would otherwise apply a partly redacted
//! value.

use plangate_base::digest::Digest;
use plangate_base::outputs::{OUTPUTS_LIMIT, Output, Outputs, Withheld};
use plangate_plan::address::{AddressParts, steps_of_address};
use plangate_plan::state::State;
use plangate_plan::value::Value;
use plangate_secrets::{DisplayedAddresses, SecretSearch};

const REDACTED_KEY: &str = "[\"(sensitive)\"]";

/// Returns the outputs of a state, and its addresses in the engine's order. Returns `None` if the state cannot be read.
pub fn redact_state(state: &State<'_>, search: &SecretSearch) -> Option<(Outputs, Vec<String>)> {
    if !state.is_complete() {
        return None;
    }
    let lineage = state.lineage.as_ref()?;
    let mut outputs = Outputs { salt: Digest::of(lineage.as_bytes()).hex(), ..Outputs::default() };

    let mut public = Vec::new();
    for (name, object) in state.objects.iter().filter_map(|object| Some((object.output_name()?.to_owned(), object))) {
        let output = object.stored_attributes();
        let value = output.field("value")?;
        let kind = output.field("type")?;
        if object.has_marks() {
            outputs.withheld.insert(name, Withheld::Sensitive);
        } else if search.is_in_value(value) || type_has_secret(kind, search) {
            outputs.withheld.insert(name, Withheld::ContainsSecret);
        } else {
            let [value, kind] = [value, kind].map(Value::to_json);
            public.push((value.len() + kind.len(), name, value, kind));
        }
    }

    // The other half is for the names and causes.
    let mut bytes_left = OUTPUTS_LIMIT / 2;
    public.sort();
    for (size, name, value, kind) in public {
        if let Some(left) = bytes_left.checked_sub(size) {
            bytes_left = left;
            outputs.values.insert(name, Output { value: value.parse().ok()?, kind: kind.parse().ok()? });
        } else {
            outputs.withheld.insert(name, Withheld::TooLarge);
        }
    }

    let instances = state.objects.iter().filter(|object| object.output_name().is_none() && !object.is_deposed);
    Some((outputs, instances.filter_map(|instance| redact_address(&instance.address, search)).collect()))
}

/// The type of an empty list still has the keys of the objects that it was made of.
fn type_has_secret(kind: &Value<'_>, search: &SecretSearch) -> bool {
    kind.fields().iter().any(|(key, _)| search.is_in(key))
        || kind.children().any(|(_, child)| type_has_secret(child, search))
}

pub(super) fn redact_address(address: &str, search: &SecretSearch) -> Option<String> {
    let module = AddressParts::of(address)?.module.unwrap_or_default();
    let (_, key) = steps_of_address(address).pop()?;
    let resource = address.strip_prefix(module)?.strip_suffix(key)?;

    let has_secret = Value::of_document(key).is_some_and(|key| key.texts().any(|text| search.is_in(text)));
    let key = &if has_secret { REDACTED_KEY.to_owned() } else { as_in_plans(key) };
    // The module path is searched as one text, so everything from its first key on is redacted.
    if let Some((first, _)) = module.split_once("[\"")
        && (search.is_in(module) || DisplayedAddresses::new([module].into_iter(), search).has_hidden())
    {
        return Some([first, REDACTED_KEY, resource, key].concat());
    }
    Some([module, resource, key].concat())
}

/// A state has an instance key as JSON, with `<` escaped. An address in a plan has it as a string of HCL.
fn as_in_plans(key: &str) -> String {
    let parsed = Value::of_document(key);
    let Some(text) = parsed.as_ref().and_then(|key| key.element(0)?.text()) else { return key.to_owned() };
    let escape = |letter: char| match letter {
        '"' | '\\' | '\n' | '\r' | '\t' => letter.escape_default().to_string(),
        _ if letter.is_control() => format!("\\u{:04x}", u32::from(letter)),
        _ => letter.to_string(),
    };
    format!("[\"{}\"]", text.chars().map(escape).collect::<String>().replace("${", "$${").replace("%{", "%%{"))
}

#[cfg(test)]
mod tests {
    use plangate_base::pattern::Pattern;
    use serde_json::{Value, json};
    use std::collections::BTreeMap;

    use super::*;
    use plangate_plan::document::PlanDocument;
    use plangate_secrets::{RedactionPolicy, SecretInputs, SensitiveText, find_secrets};

    fn publish(outputs: &Value, redactions: &RedactionPolicy) -> (Outputs, Vec<String>) {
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
        let mut plan = PlanDocument::parse_untrusted(plan).unwrap();
        let mut state = State::parse(state.as_bytes());
        let inputs = SecretInputs {
            plan: Some(&mut plan),
            state: Some(&mut state),
            workspace_secrets: &known,
            only_certain: true,
            ..SecretInputs::default()
        };
        let secrets = find_secrets(redactions, inputs);
        redact_state(&state, &secrets.search).unwrap()
    }

    #[test]
    fn an_output_with_a_copy_of_any_secret_is_withheld() {
        let outputs = json!({
            "vpc": "vpc-0123456789abcdef0", "zones": ["a", 1.50], "owner": "acme-corp", "marked": "a-marked-output",
            "url": "postgres://app:made-by-the-apply@db", "encoded": {"a": ["ZnJvbS1hLXZhcmlhYmxl"]},
            "key": {"token-of-the-runner": 1}, "copy": "a-marked-output", "policy": "only-the-policy",
        });
        let pattern = |text: &str| vec![Pattern::new(text).unwrap()];
        let policy = RedactionPolicy::default()
            .withhold(pattern("db"), pattern("keys*id"))
            .with_public(&["acme-corp".to_owned()]);
        let (published, _) = publish(&outputs, &policy);
        assert_eq!(Vec::from_iter(published.values.keys()), ["owner", "vpc", "zones"]);
        assert_eq!(published.withheld["marked"], Withheld::Sensitive);
        assert_eq!(published.withheld.values().filter(|why| **why == Withheld::ContainsSecret).count(), 5);
        assert_eq!(
            Vec::from_iter(publish(&outputs, &RedactionPolicy::default()).0.values.keys()),
            ["policy", "vpc", "zones"]
        );
    }

    #[test]
    fn addresses_have_no_secret_in_their_keys() {
        let expected = [
            "db.a[0]",
            r#"module.m["x"].data.t.b["plain"]"#,
            r#"module.m["x"].data.t.b["(sensitive)"]"#,
            r#"module.m["(sensitive)"].t.c"#,
        ];
        assert_eq!(publish(&json!({}), &RedactionPolicy::default()).1, expected);
    }

    #[test]
    fn an_instance_key_is_written_as_in_a_plan() {
        for (stored, planned) in [
            (r#"["R\u0026D \u003cé\u003e"]"#, r#"["R&D <é>"]"#),
            (r#"["\"${a}\\\n"]"#, r#"["\"$${a}\\\n"]"#),
            ("[1]", "[1]"),
            ("", ""),
        ] {
            assert_eq!(as_in_plans(stored), planned);
        }
    }

    #[test]
    fn the_largest_outputs_give_way() {
        let outputs = json!({"a": "x".repeat(700_000), "b": "x".repeat(600_000), "c": "x"});
        let (published, _) = publish(&outputs, &RedactionPolicy::default());
        assert_eq!(published.withheld, BTreeMap::from([("a".to_owned(), Withheld::TooLarge)]));
    }
}
