//! Finds the built-in functions of Rego that a reviewer's rules could not call until release 0.8.
//!
//! It reads words, because rules are only parsed in a sandbox. So it can find a function that is not called, but misses none.

use serde_json::Value;

/// The first part of each name, with how its second part can begin. `walk` has only one part.
const FUNCTIONS: [(&str, &[&str]); 10] = [
    ("base64", &["encode", "decode", "is_valid"]),
    ("base64url", &["encode", "decode"]),
    ("crypto", &[""]),
    ("glob", &["match", "quote_meta"]),
    ("graph", &["reachable"]),
    ("hex", &["encode", "decode"]),
    ("json", &["patch"]),
    ("net", &["cidr_"]),
    ("urlquery", &["encode", "decode"]),
    ("yaml", &["marshal", "unmarshal", "is_valid"]),
];

/// Whether the `reviewer` in the fields of a workspace has a module that names such a function.
pub(super) fn calls_formerly_unavailable(fields: &Value) -> bool {
    let modules = fields.pointer("/reviewer/modules").and_then(Value::as_object);
    modules.into_iter().flat_map(|modules| modules.values()).filter_map(Value::as_str).any(names_one)
}

fn names_one(module: &str) -> bool {
    let code = module.lines().filter(|line| !line.trim_start().starts_with('#'));
    let words = code.flat_map(|line| line.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_'));
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();

    let is_function = |(first, second): (&&str, &&str)| {
        FUNCTIONS.iter().any(|(name, starts)| name == first && starts.iter().any(|start| second.starts_with(start)))
    };
    words.contains(&"walk") || words.iter().zip(words.iter().skip(1)).any(is_function)
}
