//! Finds the parts of an expression that are secrets by their names or their forms.

use plangate_hcl::Expression;

use crate::sources::credentials::names::{classify, is_telling};
use crate::sources::declared::MANIFEST_FIELDS;
use crate::taint::is_credential;

/// A secret, with the key of the innermost field that it is in.
pub(super) type NamedPart<'e> = (Option<&'e str>, &'e Expression);

/// In a list of settings, `name` names the `value`.
pub(super) fn setting_name<'e>(key: &'e str, name: Option<&'e Expression>) -> &'e str {
    if key == "value" { name.and_then(Expression::as_str).unwrap_or(key) } else { key }
}

/// Returns the parts of the value of `name` that are secrets by their names, their forms, or a call of `sensitive`.
pub(super) fn secret_parts<'e>(name: &str, value: &'e Expression) -> Vec<NamedPart<'e>> {
    let is_secret = match value {
        Expression::Null | Expression::Bool(_) => false,
        Expression::String(text) | Expression::Number(text) => classify(name, text).is_some() || is_credential(value),
        _ if is_telling(name) => true,
        Expression::Call(call) => call.name == "sensitive",
        _ => is_credential(value),
    };

    match value {
        _ if is_secret => vec![(None, value)],
        Expression::Object(fields) => {
            let is_manifest = value.field("kind").and_then(Expression::as_str) == Some("Secret");
            let mut parts = Vec::new();
            for (key, field) in fields {
                let own = match key.as_str().unwrap_or_default() {
                    name if is_manifest && MANIFEST_FIELDS.contains(&name) => vec![(None, field)],
                    name => secret_parts(setting_name(name, value.field("name")), field),
                };
                parts.extend(own.into_iter().map(|(inner, part)| (inner.or(key.as_str()), part)));
            }
            parts
        }
        // `var.settings.password`
        Expression::Traversal(..)
            if matches!(value.reference(), Some(("var" | "local", _)))
                && value.address().split('.').skip(2).any(is_telling) =>
        {
            vec![(None, value)]
        }
        _ => value.parts().into_iter().flat_map(|part| secret_parts("", part)).collect(),
    }
}

/// Whether the `value` that a variable gets from outside the configuration has a part with the name or the form of a credential.
pub fn has_secret_part(value: &Expression) -> bool {
    !secret_parts("", value).is_empty()
}
