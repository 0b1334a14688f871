//! Canonical JSON: each value has exactly one byte sequence, so that its digest is the same on every machine.
//!
//! The form has no white space and only the escapes that JSON requires. It looks like RFC 8785 (JCS), but it is not:
//! - Keys are sorted by their UTF-8 bytes. RFC 8785 sorts by UTF-16 code units, which is another order for some keys
//!   with characters beyond U+FFFF.
//! - Numbers of a plan keep the digits of their source. RFC 8785 writes every number as a double, and a plan contains
//!   numbers that a double cannot hold. So `1` and `1.0` have different bytes here.

use serde::Serialize;

use crate::json::plain_length;
use crate::value::Value;

/// Writes `text` as a JSON string.
pub fn write_string(out: &mut Vec<u8>, text: &str) {
    out.push(b'"');
    let mut rest = text;
    loop {
        let (plain, tail) = rest.split_at(plain_length(rest.as_bytes()));
        out.extend_from_slice(plain.as_bytes());
        let Some((special, after)) = tail.split_at_checked(1) else { break };
        match special {
            "\"" => out.extend_from_slice(b"\\\""),
            "\\" => out.extend_from_slice(b"\\\\"),
            "\u{8}" => out.extend_from_slice(b"\\b"),
            "\u{c}" => out.extend_from_slice(b"\\f"),
            "\n" => out.extend_from_slice(b"\\n"),
            "\r" => out.extend_from_slice(b"\\r"),
            "\t" => out.extend_from_slice(b"\\t"),
            other => out.extend(other.bytes().flat_map(|byte| format!("\\u{byte:04x}").into_bytes())),
        }
        rest = after;
    }
    out.push(b'"');
}

/// Writes the elements of a list, or the fields of an object, with commas between them.
pub fn write_list<T>(
    out: &mut Vec<u8>,
    items: impl IntoIterator<Item = T>,
    mut write_item: impl FnMut(&mut Vec<u8>, T),
) {
    for (position, item) in items.into_iter().enumerate() {
        if position > 0 {
            out.push(b',');
        }
        write_item(out, item);
    }
}

/// Writes a value of a plan document.
pub fn write_value(out: &mut Vec<u8>, value: &Value<'_>) {
    match value {
        Value::Null => out.extend_from_slice(b"null"),
        Value::Bool(true) => out.extend_from_slice(b"true"),
        Value::Bool(false) => out.extend_from_slice(b"false"),
        Value::Number(digits) => out.extend_from_slice(digits.as_bytes()),
        Value::String(text) => write_string(out, text),
        Value::Array(items) => {
            out.push(b'[');
            write_list(out, items, write_value);
            out.push(b']');
        }
        Value::Object(fields) => {
            out.push(b'{');
            write_list(out, fields, |out, (key, value)| {
                write_string(out, key);
                out.push(b':');
                write_value(out, value);
            });
            out.push(b'}');
        }
        // These are no JSON, so they differ from every value of a plan.
        Value::Unknown => out.extend_from_slice(b"unknown"),
        Value::Redacted(identity) => {
            out.extend_from_slice(b"redacted");
            write_string(out, identity);
        }
        Value::Reference(text) => {
            out.extend_from_slice(b"reference");
            write_string(out, text);
        }
    }
}

/// The canonical bytes of a document that plangate itself defines, such as a policy.
///
/// # Errors
/// If the type has no representation in JSON.
pub fn to_bytes<T: Serialize + ?Sized>(document: &T) -> Result<Vec<u8>, serde_json::Error> {
    let mut out = Vec::new();
    write_json(&mut out, &serde_json::to_value(document)?);
    Ok(out)
}

fn write_json(out: &mut Vec<u8>, json: &serde_json::Value) {
    match json {
        serde_json::Value::String(text) => write_string(out, text),
        serde_json::Value::Array(items) => {
            out.push(b'[');
            write_list(out, items, write_json);
            out.push(b']');
        }
        serde_json::Value::Object(fields) => {
            // Sort explicitly: the order of the map depends on a feature flag of `serde_json`.
            let mut sorted: Vec<_> = fields.iter().collect();
            sorted.sort_unstable_by(|(one, _), (other, _)| one.as_bytes().cmp(other.as_bytes()));
            out.push(b'{');
            write_list(out, sorted, |out, (key, value)| {
                write_string(out, key);
                out.push(b':');
                write_json(out, value);
            });
            out.push(b'}');
        }
        scalar => out.extend_from_slice(scalar.to_string().as_bytes()),
    }
}

impl Value<'_> {
    /// The canonical text, as a key of sets. It can contain secrets.
    pub fn to_json(&self) -> String {
        let mut out = Vec::new();
        write_value(&mut out, self);
        String::from_utf8(out).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::json::Reader;

    fn rewrite(text: &str) -> String {
        let value = Value::read(&mut Reader::new(text.as_bytes()).unwrap()).unwrap();
        let mut out = Vec::new();
        write_value(&mut out, &value);
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn keys_are_sorted_digits_kept_and_needless_escapes_dropped() {
        assert_eq!(
            rewrite(r#" { "b" : [ 1.50 , 1E5, -0 ], "a" : "\u0041\/\u00e9\u007f\u0001\n", "B":null } "#),
            "{\"B\":null,\"a\":\"A/é\u{7f}\\u0001\\n\",\"b\":[1.50,1E5,-0]}"
        );
    }

    #[test]
    fn documents_of_plangate_have_the_same_form() {
        let document = serde_json::json!({"b": {"z": 1, "a": "\u{1}"}, "a": [true, null]});
        assert_eq!(to_bytes(&document).unwrap(), br#"{"a":[true,null],"b":{"a":"\u0001","z":1}}"#);
    }
}
