//! `jsondecode` and `yamldecode`.

use serde_json::Value as Json;

use crate::evaluator::number::Number;
use crate::evaluator::text::{Gap, Text};
use crate::evaluator::value::{Object, Value};

/// Words that some readers of YAML take for booleans or null.
const YAML_KEYWORDS: [&str; 12] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null", "~", "<<", ""];

pub(super) fn call(name: &str, arguments: &[Value]) -> Option<Value> {
    match (name, arguments) {
        ("jsondecode", [text]) => Some(Value::from(&serde_json::from_str::<Json>(&text.exact()?).ok()?)),
        ("yamldecode", [text]) => Some(of_yaml(&serde_saphyr::from_str(&text.exact()?).ok()?)),
        _ => None,
    }
}

/// Readers of YAML differ in numbers, dates and words such as `no`, so only other texts count as known.
fn of_yaml(read: &Json) -> Value {
    match read {
        Json::Array(items) => Value::tuple(items.iter().map(of_yaml)),
        Json::Object(fields) => {
            let mut object = Object::default();
            let (named, unnamed): (Vec<_>, Vec<_>) = fields.iter().partition(|(key, _)| is_certain_key(key));
            for (key, field) in unnamed {
                let any_key = Value::text(Text::from(key.as_str()).as_gap());
                object.insert_optional(&any_key, &of_yaml(field));
            }
            let named = Value::object(named.into_iter().map(|(key, field)| (key.clone(), of_yaml(field))));
            Value::literal_object(object).overridden(&named)
        }
        Json::String(text) if !can_be_number(text) => Value::text(text.as_str()),
        Json::String(text) => Value::unknown_of(Text::from(text.as_str()).as_gap()),
        _ => Value::unknown_of(Gap::NoParent),
    }
}

fn can_be_number(text: &str) -> bool {
    let unsigned = text.trim_start_matches(['+', '-']).to_ascii_lowercase();
    let digits = unsigned.strip_prefix('.').unwrap_or(&unsigned);
    digits.starts_with(|first: char| first.is_ascii_digit()) || unsigned == ".inf" || unsigned == ".nan"
}

/// For the engines, the key `no` is `false`, and `010` is `8`.
fn is_certain_key(key: &str) -> bool {
    if can_be_number(key) {
        return Number::parse(key).is_some_and(|number| number.as_str() == key);
    }
    !YAML_KEYWORDS.contains(&key.to_ascii_lowercase().as_str())
}
