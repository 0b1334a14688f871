//! Reads arbitrary bytes as a state, and does with it what the runner does after an apply.

#![no_main]

use libfuzzer_sys::fuzz_target;
use plangate_plan::state::State;
use plangate_secrets::{HiddenPlaces, RedactionPolicy, SecretInputs, find_secrets};

fuzz_target!(|bytes: &[u8]| {
    let mut state = State::parse(bytes);
    if state.error_offset.is_none() {
        assert!(serde_json::from_slice::<&serde_json::value::RawValue>(bytes).is_ok(), "only JSON is accepted");
    }
    for object in &mut state.objects {
        object.add_marks(&object.exact_mask(&object.attributes()));
    }

    let inputs = SecretInputs { state: Some(&mut state), ..SecretInputs::default() };
    let found = find_secrets(&RedactionPolicy::default(), inputs);
    assert!(found.texts.iter().all(|secret| found.search.is_in(&secret.text)), "each secret is found");

    let places = found.hidden_places(&state);
    assert!(!HiddenPlaces::recall(Some(&places), &state).is_incomplete);
});
