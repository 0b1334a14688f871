//! Credentials that nothing marks. They are found by their form or by their name, and only redact more.

mod forms;
pub(crate) mod names;
mod settings;

use std::sync::LazyLock;

use aho_corasick::AhoCorasick;
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;
use plangate_plan::yaml;

use crate::search::encodings::{BASE64_DIGIT, MIN_BASE64_CHARS, classify};
use crate::search::layers::{self, Layer};
use crate::search::memo::Memo;
use crate::set::SecretCause;

/// Helm values can have a manifest that has a configuration file.
const MAX_NESTED_YAML: usize = 3;

/// The evidence that a text is a credential.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sign {
    /// A well-known token, a private key, the password of a URL or a webhook URL.
    Form,
    /// Only a name such as `DB_PASSWORD`.
    Name,
    /// Only a name such as `DB_SECRET`, which can also mean the location of a secret.
    AmbiguousName,
    /// The text cannot be decoded within the limits, so it can contain anything.
    Undecodable,
}

impl Sign {
    pub(crate) const fn cause(self) -> SecretCause {
        match self {
            Self::Form | Self::Name => SecretCause::Credential,
            Self::AmbiguousName => SecretCause::CredentialOrName,
            Self::Undecodable => SecretCause::Undecodable,
        }
    }

    pub(crate) const fn is_name(self) -> bool {
        matches!(self, Self::Name | Self::AmbiguousName)
    }
}

/// A callback for each credential in a text.
type OnCredential<'f> = &'f mut dyn FnMut(&str, Sign);

/// Scans many values, and each distinct text about once.
#[derive(Default)]
pub(crate) struct CredentialScanner {
    texts: Memo,
    names: Memo,
}

impl CredentialScanner {
    /// Calls `found` with the path, the text and the sign of each credential in `value`. `name` is its attribute or variable.
    pub(crate) fn scan_value(
        &self,
        name: &str,
        value: &Value<'_>,
        path: Option<&mut String>,
        found: &mut dyn FnMut(&str, &str, Sign),
    ) {
        visit(name, value, path, &mut |path, name, text| {
            let mut scan = || {
                let mut is_found = false;
                scan_text(name, text, &mut |credential, sign| {
                    is_found = true;
                    found(path, credential, sign);
                });
                is_found
            };

            // Under all other names, a text has the same result.
            if name.len() >= "key".len()
                && self.names.search(name, || names::may_name_credential(name) || forms::mentions_hook(name))
            {
                scan();
            } else if text.len() >= MIN_BASE64_CHARS || classify(text) & !BASE64_DIGIT != 0 {
                self.texts.search(text, scan);
            }
        });
    }
}

/// Finds the credentials in log text.
pub fn find_credentials(text: &str) -> Vec<String> {
    let mut all = Vec::new();
    scan_text("", text, &mut |credential, _| all.push(credential.to_owned()));
    all
}

/// Whether the JSON `source` can have a credential whose copies only its name or its place would reveal. It is much faster than the search.
pub(crate) fn may_be_in(source: &str) -> bool {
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

/// Calls `scan` with the path, the name and the text of each string, number and key. Without a `path`, none is built.
fn visit(name: &str, value: &Value<'_>, mut path: Option<&mut String>, scan: &mut dyn FnMut(&str, &str, &str)) {
    if let Some(text) = value.scalar() {
        return scan(path.map_or("", |path| path), name, text);
    }

    // Among the arguments of a command, `--token` names the next one.
    let mut option = None;
    for (step, child) in value.children() {
        let name = if let PathStep::Key(key) = step {
            scan(path.as_ref().map_or("", |path| path), "", key);
            setting_name(value, key)
        } else {
            let flag = child.text().filter(|text| text.starts_with("--"));
            let previous = std::mem::replace(&mut option, flag.filter(|flag| !flag.contains('=')));
            if flag.is_none() { previous.unwrap_or(name) } else { name }
        };

        match &mut path {
            Some(path) => path::descend(path, step, |path| visit(name, child, Some(path), scan)),
            None => visit(name, child, None, scan),
        }
    }
}

/// In a list of settings, the field `name` names the field `value`.
fn setting_name<'v>(object: &'v Value<'_>, key: &'v str) -> &'v str {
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

fn scan_text(name: &str, text: &str, found: OnCredential<'_>) {
    let proof = names::domain_proof(text);
    scan_layer(name, text, &mut |credential, sign| {
        if !(sign.is_name() && Some(credential) == proof) {
            found(credential, sign);
        }
    });
    scan_yaml(text, 0, found);
    let read = layers::decode_all(text, &mut |layer| {
        if let Layer::Text(decoded) = layer {
            scan_layer("", decoded, found);
        }
    });
    if read.is_err() {
        found(text, Sign::Undecodable);
    }
}

fn scan_layer(name: &str, text: &str, found: OnCredential<'_>) {
    if let Some(sign) = names::classify(name, text.trim()) {
        found(text.trim(), sign);
    }
    match Value::of_document(text) {
        Some(document) => visit("", &document, None, &mut |_, name, text| scan_layer(name, text, found)),
        None => {
            forms::find(name, text, found);
            settings::find(text, found);
        }
    }
}

/// In YAML, a value can stand far from its name: on another line, or behind an alias.
fn scan_yaml(text: &str, nesting: usize, found: OnCredential<'_>) {
    if nesting == MAX_NESTED_YAML || !text.contains('\n') || !may_be_in(text) {
        return;
    }

    for document in yaml::parse(text).unwrap_or_default() {
        visit("", &document, None, &mut |_, name, text| {
            names::classify(name, text.trim()).into_iter().for_each(|sign| found(text.trim(), sign));
            scan_yaml(text, nesting + 1, found);
        });
    }
}

#[cfg(test)]
mod tests;
