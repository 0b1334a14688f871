//! The ids in the engine's lines about its progress. A new one is printed before any state tells whether it is a secret, and that of
//! a `random_*` resource is its value.

use std::borrow::Cow;

use serde_json::{Map, Value};

use crate::search::layers::has_encoding;
use crate::sources::random::has_generated_id;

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
    let is_doubtful = is_checksum || (has_encoding(id) && !id.starts_with("arn:"));
    match text.strip_suffix(&format!("={id}]")) {
        Some(beginning) if field("type", "") == "apply_complete" && is_doubtful => format!("{beginning}={NOT_SHOWN}]"),
        _ => redact_generated_id(text).into_owned(),
    }
}

/// Redacts the ids of `random_*` resources in the lines of a log, which an earlier release may have written.
pub fn redact_generated_ids(lines: &str) -> String {
    Vec::from_iter(lines.split('\n').map(redact_generated_id)).join("\n")
}

fn redact_generated_id(line: &str) -> Cow<'_, str> {
    // An instance key can have any text, so each colon may be the end of the address.
    let is_about_random = |start: &str| {
        let mut addresses = start.match_indices([':', ' ']).filter_map(|(end, _)| start.get(..end));
        start.contains("random_") && addresses.any(has_generated_id)
    };
    let mut splits = line.match_indices(" [id=").map(|(at, _)| line.split_at(at));
    match splits.find(|(start, id)| *id != " [id=none]" && is_about_random(start)) {
        Some((start, _)) => format!("{start} [id={NOT_SHOWN}]").into(),
        None => line.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_line_about_a_random_resource_has_its_id() {
        for (start, is_shown) in [
            ("random_id.a: Refreshing state...", false),
            ("random_string.a[0]: Destroying...", false),
            ("random_pet.a (deposed object 1a2b): Refresh complete", false),
            (r#"module.a["b: c [id=d"].random_id.e["f g"]: Preparing import..."#, false),
            ("aws_s3_bucket.random_name: Refreshing state...", true),
            ("module.random_names.aws_s3_bucket.a: Refreshing state...", true),
        ] {
            let log = redact_generated_ids(&format!("first\n{start} [id=wal]nut, 10s elapsed]\nlast"));
            assert!(log.contains(start) && log.ends_with("]\nlast"), "{log}");
            assert_eq!([log.contains("wal"), log.contains("nut")], [is_shown; 2], "{log}");
        }
    }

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
            let message = serde_json::json!({"@message": format!("{kind}.b: Complete [id={id}]"), "type": "apply_complete", "hook": hook});
            let expected = format!("{kind}.b: Complete [id={}]", if is_shown { id } else { NOT_SHOWN });
            assert_eq!(redact_new_id(message.as_object().unwrap()), expected);
        }
    }
}
