use serde_json::json;

use super::*;

fn state_with(attributes: &serde_json::Value, marks: &serde_json::Value) -> String {
    // `json!` sorts the keys, so the instances come before the type.
    let instance = json!({"index_key": "k", "attributes": attributes, "sensitive_attributes": marks});
    let resource = json!({"module": "module.m", "mode": "data", "type": "t", "name": "n", "instances": [instance]});
    json!({"version": 4, "serial": 3, "lineage": "l", "outputs": null, "resources": [resource]}).to_string()
}

#[test]
fn keys_can_come_in_any_order_and_null_is_missing() {
    let text = state_with(&json!({}), &json!(null));
    let state = State::parse(text.as_bytes());

    assert!(state.is_complete() && !state.is_encrypted());
    assert_eq!(state.identity(), Some(("l", 3)));
    assert_eq!(state.objects[0].address, r#"module.m.data.t.n["k"]"#);
    assert!(!state.objects[0].is_managed && !state.objects[0].has_marks());
}

#[test]
fn a_path_that_leads_nowhere_is_redacted_widely_and_still_followed() {
    let attributes = json!({"list": [{"pin": "a"}], "any": {"type": ["object", {}], "value": {"pin": "b"}}});
    let name = |name: &str| json!({"type": "get_attr", "value": name});
    let index = |index: serde_json::Value| json!({"type": "index", "value": {"type": "number", "value": index}});

    for (path, sensitive, is_exact) in [
        (json!([name("list"), index(json!(0)), name("pin")]), "list[0].pin", true),
        (json!([name("any"), name("pin")]), "any.pin", true),
        (json!([name("list"), index(json!(1)), name("pin")]), "list", false),
        (json!([name("list"), index(json!({"pin": "a"}))]), "list", false),
        (json!([name("gone")]), "", false),
    ] {
        let text = state_with(&attributes, &json!([path]));
        let state = State::parse(text.as_bytes());
        let object = &state.objects[0];
        let values = object.attributes();

        assert_eq!(Vec::from_iter(object.sensitive_values(&values).map(|(path, _)| path)), [sensitive]);
        assert_eq!(object.exact_mask(&values).is_clear(), !is_exact, "{sensitive}");
    }
}

#[test]
fn a_damaged_state_keeps_its_first_objects_and_has_no_identity() {
    let text = state_with(&json!({}), &json!([]));

    for damaged in [&text[..text.len() - 1], &format!("{text}x")] {
        let state = State::parse(damaged.as_bytes());
        assert_eq!((state.objects.len(), state.identity(), state.is_complete()), (1, None, false));
    }
}

#[test]
fn a_value_that_is_too_deep_leaves_the_identity_readable() {
    let text = state_with(&json!("deep"), &json!([])).replace("\"deep\"", &("[".repeat(500) + &"]".repeat(500)));
    let state = State::parse(text.as_bytes());

    assert_eq!((state.identity(), state.is_complete()), (Some(("l", 3)), false));
}
