//! Credentials that nothing marks. They are found by their form or by their name, and only hide more. Rules 4 depend on every detail.

mod forms;
mod names;
mod settings;

use std::sync::LazyLock;

use aho_corasick::AhoCorasick;

use crate::path::{self, PathStep};
use crate::projection::echo::Cause;
use crate::projection::echo::clean::CleanTexts;
use crate::projection::echo::layers::{self, Layer};
use crate::value::Value;

/// What tells that a text is a credential.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Sign {
    /// It is a well-known token, a private key, the password of a URL or the address of a webhook.
    Form,
    /// Only its name tells, such as `DB_PASSWORD`.
    Name,
    /// Only a name such as `DB_SECRET` tells, which can also mean where a secret is.
    AmbiguousName,
    /// It cannot be decoded within the limits, so it can have anything.
    Undecodable,
}

impl Sign {
    pub(super) const fn cause(self) -> Cause {
        match self {
            Self::Form | Self::Name => Cause::Credential,
            Self::AmbiguousName => Cause::CredentialOrName,
            Self::Undecodable => Cause::Undecodable,
        }
    }

    pub(super) const fn is_name(self) -> bool {
        matches!(self, Self::Name | Self::AmbiguousName)
    }
}

/// Gets each credential of a text.
type Found<'f> = &'f mut dyn FnMut(&str, Sign);

/// Searches many values. A plan repeats its keys and most of its texts, so this remembers those that have nothing.
#[derive(Default)]
pub(super) struct Search(CleanTexts);

impl Search {
    /// Calls `found` with the path, the text and the sign of each credential in `value`. `name` is its attribute or variable.
    pub(super) fn in_value(&self, name: &str, value: &Value<'_>, found: &mut dyn FnMut(&str, &str, Sign)) {
        visit(name, value, &mut String::new(), &mut |path, name, text| {
            let mut search = || {
                let mut has_one = false;
                in_text(name, text, &mut |credential, sign| {
                    has_one = true;
                    found(path, credential, sign);
                });
                has_one
            };
            // Under all other names, a text has the same result.
            if names::may_name_credential(name) || forms::says_hook(name) {
                search();
            } else {
                self.0.search(text, search);
            }
        });
    }
}

/// The credentials in a text of a log.
#[must_use]
pub fn credentials_in(text: &str) -> Vec<String> {
    let mut all = Vec::new();
    in_text("", text, &mut |credential, _| all.push(credential.to_owned()));
    all
}

/// Whether the JSON `source` can have a credential whose copies only its name or its place would reveal. It is much faster than the search.
pub(super) fn may_be_in(source: &str) -> bool {
    static HINTS: LazyLock<Option<AhoCorasick>> = LazyLock::new(|| {
        let words = ["pass", "pwd", "secret", "token", "key", "authorization", "hook"];
        let cases = words.iter().flat_map(|word| {
            let (first, rest) = word.split_at(1);
            [(*word).to_owned(), word.to_uppercase(), first.to_uppercase() + rest]
        });
        AhoCorasick::new(cases.chain(["@".to_owned()])).ok()
    });
    HINTS.as_ref().is_none_or(|hints| hints.is_match(source))
}

/// Calls `text` with the path, the name and the text of each string, number and key.
fn visit(name: &str, value: &Value<'_>, path: &mut String, text: &mut dyn FnMut(&str, &str, &str)) {
    let length = path.len();
    match value {
        Value::Null | Value::Bool(_) => {}
        Value::Number(digits) => text(path, name, digits),
        Value::String(string) => text(path, name, string),
        Value::Array(items) => {
            let mut option = None;
            for (position, item) in items.iter().enumerate() {
                path::push(path, PathStep::Position(position));
                let is_option = item.text().is_some_and(|text| text.starts_with("--"));
                visit(option.filter(|_| !is_option).unwrap_or(name), item, path, text);
                path.truncate(length);
                // In the arguments of a command, `--token` names the next one.
                option = item.text().filter(|text| is_option && !text.contains('='));
            }
        }
        Value::Object(fields) => {
            for (key, field) in fields {
                text(path, "", key);
                path::push(path, PathStep::Key(key));
                visit(name_of_field(value, key), field, path, text);
                path.truncate(length);
            }
        }
    }
}

/// In a list of settings, the field `name` names the field `value`.
fn name_of_field<'v>(object: &'v Value<'_>, key: &'v str) -> &'v str {
    let names: &[&str] = match key {
        "value" => &["name", "key"],
        "Value" => &["Name", "Key"],
        "insecure_value" => &["name"],
        "ParameterValue" => &["ParameterKey", "ParameterName"],
        "parameter_value" => &["parameter_key", "parameter_name"],
        "values" => &["http_header_name"],
        _ => &[],
    };
    names.iter().find_map(|name| object.field(name)?.text()).unwrap_or(key)
}

fn in_text(name: &str, text: &str, found: Found<'_>) {
    in_layer(name, text, found);
    let read = layers::read(text, &mut |layer| {
        if let Layer::Text(decoded) = layer {
            in_layer("", decoded, found);
        }
    });
    if read.is_err() {
        found(text, Sign::Undecodable);
    }
}

fn in_layer(name: &str, text: &str, found: Found<'_>) {
    if let Some(sign) = names::sign_of(name, text.trim()) {
        found(text.trim(), sign);
    }
    match Value::of_document(text) {
        Some(document) => visit("", &document, &mut String::new(), &mut |_, name, text| in_layer(name, text, found)),
        None => {
            forms::find(name, text, found);
            settings::find(text, found);
        }
    }
}

#[cfg(test)]
mod tests;
