//! `jsondecode` and `yamldecode`.

use serde_json::Value as Json;

use crate::eval::number::Decimal;
use crate::eval::string::{Gap, PartialString};
use crate::eval::value::{AbstractValue, PartialObject};

/// Words that some YAML parsers read as booleans or null.
const YAML_KEYWORDS: [&str; 12] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null", "~", "<<", ""];

pub(super) fn call(name: &str, arguments: &[AbstractValue]) -> Option<AbstractValue> {
    match (name, arguments) {
        ("jsondecode", [text]) => {
            Some(AbstractValue::from(&serde_json::from_str::<Json>(&text.to_exact_string()?).ok()?))
        }
        ("yamldecode", [text]) => Some(from_yaml(&serde_saphyr::from_str(&text.to_exact_string()?).ok()?)),
        _ => None,
    }
}

/// Converts parsed YAML. Parsers disagree on numbers, dates and words such as `no`, so only other strings are known.
fn from_yaml(document: &Json) -> AbstractValue {
    match document {
        Json::Array(items) => AbstractValue::tuple(items.iter().map(from_yaml)),
        Json::Object(fields) => {
            let mut object = PartialObject::default();
            let (named, unnamed): (Vec<_>, Vec<_>) = fields.iter().partition(|(key, _)| is_certain_key(key));
            for (key, field) in unnamed {
                let any_key = AbstractValue::from_string(PartialString::from(key.as_str()).to_gap());
                object.insert_optional(&any_key, &from_yaml(field));
            }

            let named = AbstractValue::object(named.into_iter().map(|(key, field)| (key.clone(), from_yaml(field))));
            AbstractValue::literal_object(object).merge(&named)
        }
        Json::String(text) if !can_be_number(text) => AbstractValue::from_string(text.as_str()),
        Json::String(text) => AbstractValue::from_gap(PartialString::from(text.as_str()).to_gap()),
        _ => AbstractValue::from_gap(Gap::NoParent),
    }
}

fn can_be_number(text: &str) -> bool {
    let unsigned = text.trim_start_matches(['+', '-']).to_ascii_lowercase();
    let digits = unsigned.strip_prefix('.').unwrap_or(&unsigned);
    digits.starts_with(|first: char| first.is_ascii_digit()) || unsigned == ".inf" || unsigned == ".nan"
}

/// Whether every parser reads a YAML key as written. For the engines, `no` is `false`, and `010` is `8`.
fn is_certain_key(key: &str) -> bool {
    if can_be_number(key) {
        return Decimal::parse(key).is_some_and(|number| number.as_str() == key);
    }
    !YAML_KEYWORDS.contains(&key.to_ascii_lowercase().as_str())
}
