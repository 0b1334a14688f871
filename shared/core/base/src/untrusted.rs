//! Strict reading of untrusted JSON: limited size, one value, no unknown fields, no trailing text, and structures only
//! as objects.

mod fields;

use serde::Deserialize;
use serde::de::{DeserializeOwned, Deserializer};

/// Why an untrusted text was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UntrustedError {
    /// The text is too large.
    #[error("the {what} has {bytes} bytes, more than the {limit} allowed")]
    TooLarge {
        /// The name of the text.
        what: &'static str,
        /// The size in bytes.
        bytes: usize,
        /// The limit in bytes.
        limit: usize,
    },
    /// The text does not match its schema. The detail contains names of fields and positions, never values.
    #[error("the {what} does not follow its schema: {detail}")]
    Malformed {
        /// The name of the text.
        what: &'static str,
        /// The field and the position.
        detail: String,
    },
}

/// Reads a JSON value of type `T` from `bytes`, which may have `limit` bytes. `what` names it in errors. `T` must deny
/// unknown fields itself.
///
/// # Errors
/// The text is too large, is not JSON, has trailing text, has a list in place of an object, or does not match the type.
pub fn parse<T: DeserializeOwned>(what: &'static str, bytes: &[u8], limit: usize) -> Result<T, UntrustedError> {
    if bytes.len() > limit {
        return Err(UntrustedError::TooLarge { what, bytes: bytes.len(), limit });
    }
    let mut json = serde_json::Deserializer::from_slice(bytes);
    let read = T::deserialize(fields::ByName(&mut json)).and_then(|value| json.end().map(|()| value));
    read.map_err(|error| UntrustedError::Malformed { what, detail: describe(&error) })
}

/// Reads a field as strictly as [`parse`]. Fields of structures inside an internally tagged enum need this: serde
/// buffers them until it knows the tag, and then reads the buffer without `parse`'s restrictions.
pub fn by_name<'de, D: Deserializer<'de>, T: Deserialize<'de>>(deserializer: D) -> Result<T, D::Error> {
    T::deserialize(fields::ByName(deserializer))
}

/// Reads a variant without fields of an internally tagged enum. Without this, serde would ignore additional fields.
///
/// # Errors
/// There is a field.
pub fn no_fields<'de, D: Deserializer<'de>>(deserializer: D) -> Result<(), D::Error> {
    #[derive(Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Nothing {}
    by_name(deserializer).map(|Nothing {}| ())
}

/// The kind and position of a JSON error, without the text at that position, because it may be a secret.
fn describe(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let kind = ["unknown field", "missing field", "duplicate field", "unknown variant"]
        .into_iter()
        .find_map(|kind| {
            let rest = text.strip_prefix(kind)?;
            // The name comes from the schema or from the sender. Only a short, well-formed name is repeated.
            let name = rest.split('`').nth(1)?;
            let plain = name.len() <= 40 && name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_');
            Some(match kind {
                "unknown variant" => format!("{kind}{}", valid_words(rest)),
                _ if plain => format!("{kind} `{name}`"),
                _ => kind.to_owned(),
            })
        })
        .or_else(|| own_words(&text))
        .unwrap_or_else(|| match error.classify() {
            serde_json::error::Category::Syntax => "not valid JSON".to_owned(),
            serde_json::error::Category::Eof => "unexpected end of input".to_owned(),
            _ => "a value has the wrong type or format".to_owned(),
        });
    format!("{kind} at line {} column {}", error.line(), error.column())
}

/// The end of serde's message about a variant, which lists those of the type. The sender's text stands before it.
fn valid_words(message: &str) -> String {
    let message = message.rsplit_once(" at line ").map_or(message, |(words, _)| words);
    let listed = message.rsplit_once("`, expected ").map(|(_, listed)| listed);
    // A long list would hide the rest of the message.
    listed.filter(|listed| listed.len() <= 200).map(|listed| format!(" (expected {listed})")).unwrap_or_default()
}

/// The expected form, if a type of this crate has refused the text. Such errors have no values in them.
fn own_words(text: &str) -> Option<String> {
    let words = text.rsplit_once(" at line ").map_or(text, |(words, _)| words);
    (words.starts_with("not a ") && words.contains(": expected ")).then(|| words.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, serde::Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Door {
        open: bool,
    }

    #[test]
    fn an_error_names_the_expected_form() {
        let error = parse::<crate::ids::Person>("name", br#""Hunter2 Secret""#, 100).unwrap_err().to_string();
        assert!(error.contains("not a person: expected 1 to 64 characters of a-z"), "{error}");
        assert!(!error.to_lowercase().contains("hunter2"), "{error}");
    }

    #[test]
    fn an_error_names_the_field_and_never_the_value() {
        let error = parse::<Door>("door", br#"{"open":"hunter2-secret"}"#, 100).unwrap_err().to_string();
        assert_eq!(
            error,
            "the door does not follow its schema: a value has the wrong type or format at line 1 column 24"
        );
        let error = parse::<Door>("door", br#"{"open":true,"lock":1}"#, 100).unwrap_err().to_string();
        assert!(error.contains("unknown field `lock`"), "{error}");
    }

    #[derive(Debug, serde::Deserialize)]
    #[serde(tag = "kind", rename_all = "lowercase", deny_unknown_fields)]
    enum Roof {
        #[serde(deserialize_with = "no_fields")]
        Flat,
        Gable {
            #[serde(deserialize_with = "by_name")]
            hatch: Door,
        },
    }

    #[test]
    fn internally_tagged_enums_are_read_strictly() {
        let read = |text: &str| parse::<Roof>("roof", text.as_bytes(), 1000);
        assert!(matches!(read(r#"{"kind":"flat"}"#), Ok(Roof::Flat)));
        assert!(matches!(
            read(r#"{"kind":"gable","hatch":{"open":true}}"#),
            Ok(Roof::Gable { hatch: Door { open: true } })
        ));
        let error = read(r#"{"kind":"flat","hatch":{"open":true}}"#).unwrap_err().to_string();
        assert!(error.contains("unknown field `hatch`"), "{error}");
        assert!(read(r#"{"kind":"gable","hatch":[true]}"#).is_err());
        assert!(read(r#"["flat"]"#).is_err());
    }

    #[derive(Debug, serde::Deserialize)]
    #[serde(deny_unknown_fields)]
    struct House {
        front: Option<Door>,
        rooms: std::collections::BTreeMap<String, Vec<Opening>>,
        size: (u8, u8),
        exact: serde_json::Number,
        any: serde_json::Value,
        raw: Box<serde_json::value::RawValue>,
    }

    #[derive(Debug, serde::Deserialize)]
    enum Opening {
        Door(Door),
        Window { width: u8 },
        Hole,
    }

    #[test]
    fn structures_are_read_only_from_objects() {
        let house = r#"{"front":{"open":true},"rooms":{"hall":[{"Door":{"open":false}},{"Window":{"width":1}},"Hole"]},"size":[1,2],"exact":1.50,"any":[1,{"a":[]}],"raw":[ 1 ]}"#;
        let read: House = parse("house", house.as_bytes(), 1000).unwrap();
        let doors = [
            read.front.map(|door| door.open),
            read.rooms["hall"].iter().find_map(|opening| match opening {
                Opening::Door(door) => Some(door.open),
                Opening::Window { width: 1 } | Opening::Hole => None,
                Opening::Window { .. } => Some(true),
            }),
        ];
        assert_eq!(doors, [Some(true), Some(false)]);
        assert_eq!((read.size, read.exact.to_string(), read.raw.get()), ((1, 2), "1.50".to_owned(), "[ 1 ]"));
        assert_eq!(read.any, serde_json::json!([1, {"a": []}]));
        for (object, list) in [
            (r#""front":{"open":true}"#, r#""front":[true]"#),
            (r#"{"Door":{"open":false}}"#, r#"{"Door":[false]}"#),
            (r#"{"Window":{"width":1}}"#, r#"{"Window":[1]}"#),
            (house, r#"[{"open":true},{},[1,2],1.50,[],1]"#),
        ] {
            let other = house.replace(object, list);
            assert_ne!(other, house);
            let error = parse::<House>("house", other.as_bytes(), 1000).unwrap_err().to_string();
            assert!(error.contains("a value has the wrong type or format"), "{other}: {error}");
        }
    }

    #[test]
    fn large_or_repeated_input_is_refused() {
        assert!(matches!(parse::<Door>("door", br#"{"open":true}"#, 5), Err(UntrustedError::TooLarge { .. })));
        assert!(parse::<Door>("door", br#"{"open":true}{"open":true}"#, 100).is_err());
        assert!(parse::<Door>("door", br#"{"open":true,"open":false}"#, 100).is_err());
    }
}
