//! Hands the secrets of a prediction to the ordinary redaction, which finds them by their text.

use plangate_secrets::SecretSearch;
use serde_json::Value as Json;

/// Stands for a secret that no search would find: one that is short, computed or only chosen.
pub(super) const STAND_IN: &str = "plangate-redacts-this-value";

/// Returns `real` with [`STAND_IN`] for each string in which `masked` differs, also inside a JSON document.
pub(super) fn conceal(real: &Json, masked: &Json, search: &SecretSearch) -> Json {
    conceal_part(real, masked, search, false)
}

fn conceal_part(real: &Json, masked: &Json, search: &SecretSearch, is_in_document: bool) -> Json {
    let part = |(real, masked)| conceal_part(real, masked, search, is_in_document);
    match (real, masked) {
        _ if real == masked => real.clone(),
        (Json::Array(real), Json::Array(masked)) if real.len() == masked.len() => {
            real.iter().zip(masked).map(part).collect()
        }
        (Json::Object(real), Json::Object(masked)) if real.keys().eq(masked.keys()) => {
            real.keys().zip(real.values().zip(masked.values()).map(part)).collect()
        }
        // The whole string is redacted anyway, and the reader learns whether it changes.
        (Json::String(text), Json::String(_)) if is_in_document && search.is_in(text) => real.clone(),
        (Json::String(real), Json::String(masked)) if !is_in_document => {
            match to_document(real).zip(to_document(masked)) {
                Some((real, masked)) => match conceal_part(&real, &masked, search, true) {
                    whole @ Json::String(_) => whole,
                    document => document.to_string().into(),
                },
                None => STAND_IN.into(),
            }
        }
        _ => STAND_IN.into(),
    }
}

fn to_document(text: &str) -> Option<Json> {
    // Unlike serde, this parser rejects duplicate keys.
    plangate_plan::value::Value::of_document(text)?;
    serde_json::from_str(text).ok()
}
