//! The ids in the lines with which the engine ends the creation or the reading of an object. They are printed before any state tells
//! whether they are secrets.

use serde_json::{Map, Value};

use crate::rules::RulesVersion;
use crate::search::layers::has_encoding;

/// The placeholder for a redacted id.
const NOT_SHOWN: &str = "(not shown)";

/// The text of a message, without an id that is random or may be computed from a secret.
pub fn redact_new_id(message: &Map<String, Value>) -> String {
    let field = |name: &str, pointer: &str| {
        message.get(name).and_then(|value| value.pointer(pointer)?.as_str()).unwrap_or_default()
    };

    let text = field("@message", "");
    let id = field("hook", "/id_value");
    // Data sources that render a text have its checksum as their id.
    let is_checksum =
        field("hook", "/action") == "read" && id.len() != "111122223333".len() && id.parse::<i64>().is_ok();
    let is_random = field("hook", "/resource/resource_type").starts_with("random_") && id != "none";
    let is_doubtful = is_random || is_checksum || (has_encoding(id, RulesVersion::NEWEST) && !id.starts_with("arn:"));
    match text.strip_suffix(&format!("={id}]")).filter(|_| field("type", "") == "apply_complete" && is_doubtful) {
        Some(beginning) => format!("{beginning}={NOT_SHOWN}]"),
        None => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_id_is_printed_unless_it_can_be_a_secret_or_its_digest() {
        for (kind, action, id, is_shown) in [
            ("random_id", "create", "xtjunWaj", false),
            ("local_file", "create", "3f786850e387550fdab836ed7e6dc881de23001b", false),
            ("cloudinit_config", "read", "2867236070", false),
            ("aws_caller_identity", "read", "111122223333", true),
            ("aws_instance", "create", "i-0123456789abcdef0", true),
        ] {
            let hook = serde_json::json!({"resource": {"resource_type": kind}, "action": action, "id_value": id});
            let message = serde_json::json!({"@message": format!("a.b: Complete [id={id}]"), "type": "apply_complete", "hook": hook});
            let expected = format!("a.b: Complete [id={}]", if is_shown { id } else { NOT_SHOWN });
            assert_eq!(redact_new_id(message.as_object().unwrap()), expected);
        }
    }
}
