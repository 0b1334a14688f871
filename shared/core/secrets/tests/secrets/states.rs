//! The secrets of a state.

use plangate_plan::state::State;
use plangate_secrets::{RedactionPolicy, SecretInputs, SensitiveText, find_secrets};

fn texts(inputs: SecretInputs<'_, '_, '_>) -> Vec<String> {
    find_secrets(&RedactionPolicy::default(), inputs).texts.into_iter().map(|secret| secret.text).collect()
}

fn texts_of_state(state: &[u8]) -> Vec<String> {
    texts(SecretInputs { state: Some(&mut State::parse(state)), ..SecretInputs::default() })
}

#[test]
fn a_state_gives_what_it_marks_and_no_exception() {
    let state = br#"{"version":4,"serial":3,"lineage":"l","outputs":{"shown":{"value":"n0t-a-s3cret-1","type":"string"},
        "url":{"value":"0utput-s3cret-2","type":"string","sensitive":true}},
        "resources":[{"mode":"managed","type":"aws_db_instance","name":"a","instances":[{"schema_version":1,
        "attributes":{"password":"p4ssw0rd-attr-3","region":"eu-central-1","id":"db-4f2a9c1e77",
            "users":[{"name":"app","key":"k9xq27ab4"}],"map":{"a.b":"m7rz81cd5"},
            "dynamic":{"value":"dyn4mic-value-6","type":"string"}},
        "sensitive_attributes":[[{"type":"get_attr","value":"password"}],[{"type":"get_attr","value":"region"}],
            [{"type":"get_attr","value":"users"},{"type":"index","value":{"value":0,"type":"number"}},{"type":"get_attr","value":"key"}],
            [{"type":"get_attr","value":"map"},{"type":"index","value":{"value":"a.b","type":"string"}}],
            [{"type":"get_attr","value":"dynamic"},{"type":"get_attr","value":"gone"}]]}]}]}"#;

    assert_eq!(
        texts_of_state(state),
        ["0utput-s3cret-2", "dyn4mic-value-6", "k9xq27ab4", "m7rz81cd5", "p4ssw0rd-attr-3"]
    );
    assert_eq!(texts_of_state(&state[..state.len() - 3]).len(), 5, "what comes before damage is still known");
    assert!(texts_of_state(b"{\"encrypted_data\":\"x\"}").is_empty());
}

#[test]
fn the_value_of_a_variable_is_secret_unless_it_is_an_exception() {
    let sensitive_values = &["dragon", "eu-central-1", "eu", "true", "Allow", "111122223333"].map(str::to_owned);
    let inputs = || SecretInputs { sensitive_values, account: Some("111122223333"), ..SecretInputs::default() };
    assert_eq!(texts(inputs()), ["dragon"]);

    let workspace_secrets = &["Allow", "111122223333"].map(SensitiveText::new);
    assert_eq!(texts(SecretInputs { workspace_secrets, ..inputs() }), ["111122223333", "Allow", "dragon"]);
}
