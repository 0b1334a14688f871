//! The built-in functions that configurations use to compute paths and names.

mod collections;
mod documents;
mod strings;

pub use self::strings::Concatenation;
use crate::eval::string::Gap;
use crate::eval::value::AbstractValue;

/// The result of a function, without the origins of its arguments.
pub(super) struct CallResult {
    pub(super) value: AbstractValue,
    /// Whether the engine can reject arguments for which `value` is known.
    pub(super) can_fail: bool,
}

/// Like [`call`], for an evaluator that only takes a result which is fully known.
pub(crate) fn call_function(name: &str, arguments: &[AbstractValue], concatenation: Concatenation) -> AbstractValue {
    call(name, arguments, concatenation).value
}

pub(super) fn call(name: &str, arguments: &[AbstractValue], concatenation: Concatenation) -> CallResult {
    if let Some(value) = strings::call(name, arguments, concatenation).or_else(|| documents::call(name, arguments)) {
        return CallResult { value, can_fail: false };
    }

    let value = collections::call(name, arguments).unwrap_or_else(|| match name {
        "length" | "can" | "contains" | "md5" | "sha1" | "sha256" => AbstractValue::from_gap(Gap::NoParent),
        "base64decode" | "textdecodebase64" | "urldecode" | "base64gunzip" => AbstractValue::unknown(),
        // A provider-defined function.
        _ if name.contains("::") => AbstractValue::unknown().or(unknown_result(arguments)),
        _ => unknown_result(arguments),
    });
    CallResult { value, can_fail: true }
}

/// Over-approximates the result of a function that has no rule. The function may return an argument unchanged, so a
/// string that can point to another directory remains an alternative.
pub fn unknown_result(arguments: &[AbstractValue]) -> AbstractValue {
    let strings = arguments.iter().flat_map(AbstractValue::nested_strings);
    let paths: Vec<AbstractValue> =
        strings.filter(|text| text.to_gap() == Gap::Anything).map(AbstractValue::from_string).collect();

    let gap = if paths.is_empty() { Gap::NoParent } else { Gap::Anything };
    paths.into_iter().chain([AbstractValue::from_gap(gap)]).collect()
}
