//! The functions that the engines and Terragrunt share, as far as paths and names are made with them.

mod collections;
mod documents;
mod texts;

pub(crate) use self::texts::Concatenation;
use crate::evaluator::text::Gap;
use crate::evaluator::value::Value;

/// The result of a function, without the origins of its arguments.
pub(super) struct Outcome {
    pub(super) value: Value,
    /// Whether the engine can refuse arguments for which `value` is known.
    pub(super) can_fail: bool,
}

pub(super) fn call(name: &str, arguments: &[Value], concatenation: Concatenation) -> Outcome {
    if let Some(value) = texts::call(name, arguments, concatenation).or_else(|| documents::call(name, arguments)) {
        return Outcome { value, can_fail: false };
    }
    let value = collections::call(name, arguments).unwrap_or_else(|| match name {
        "length" | "can" | "contains" | "md5" | "sha1" | "sha256" => Value::unknown_of(Gap::NoParent),
        "base64decode" | "textdecodebase64" | "urldecode" | "base64gunzip" => Value::unknown(),
        // A function of a provider.
        _ if name.contains("::") => Value::unknown().or(unknown_result(arguments)),
        _ => unknown_result(arguments),
    });
    Outcome { value, can_fail: true }
}

/// The result of any function. An argument that can lead to another folder stays an alternative, because it may be passed on.
pub(crate) fn unknown_result(arguments: &[Value]) -> Value {
    let texts = arguments.iter().flat_map(Value::all_texts);
    let paths: Vec<Value> = texts.filter(|text| text.as_gap() == Gap::Anything).map(Value::text).collect();
    let gap = if paths.is_empty() { Gap::NoParent } else { Gap::Anything };
    paths.into_iter().chain([Value::unknown_of(gap)]).collect()
}
