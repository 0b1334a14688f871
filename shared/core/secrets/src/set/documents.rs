//! Sorts the values in a secret that is JSON or YAML. Providers convert between the two, so only the values survive.

use std::collections::BTreeSet;

use plangate_plan::value::Value;
use plangate_plan::yaml;

use crate::search::encodings::{is_simple, url_password};
use crate::set::exceptions::{is_host, is_too_short};
use crate::set::parts::{CREDENTIAL_SUFFIXES, MIN_PART_BYTES, NAME_FIELDS};

/// A document can be a string in another one, as a Helm values file is in a JSON secret.
const MAX_NESTED_DOCUMENTS: usize = 3;
/// `Rw7x2q` switches five times between lowercase, uppercase and digits. `512Mi` and `IPv4` do twice.
const MIN_GENERATED_SWITCHES: usize = 3;

/// The values in a secret.
#[derive(Default)]
pub(crate) struct DocumentValues {
    /// These are searched for alone.
    pub(crate) secrets: BTreeSet<String>,
    /// The `image` of a container definition and the `host`, in JSON. Approvers need to see them in other resources.
    pub(crate) names: BTreeSet<String>,
    /// These would redact too much of a plan. They are only removed from errors.
    pub(crate) short: BTreeSet<String>,
}

/// Where a value stands.
#[derive(Clone, Copy)]
struct Field<'f> {
    /// In lowercase. The items of a list have the name of the list.
    name: &'f str,
    /// Whether the same object has a `name`, as a container definition does.
    is_in_named_object: bool,
    is_in_json: bool,
    nesting: usize,
}

impl DocumentValues {
    /// The result is empty if `text` is no document.
    pub(crate) fn from_text(text: &str) -> Self {
        let mut values = Self::default();
        values.add_document(text, 0);
        values
    }

    fn add_document(&mut self, text: &str, nesting: usize) {
        let top = Field { name: "", is_in_named_object: false, is_in_json: false, nesting };
        if let Some(json) = Value::of_document(text) {
            self.add(&json, Field { is_in_json: true, ..top });
        } else if !is_simple(text) {
            yaml::read(text).documents.iter().for_each(|document| self.add(document, top));
        }
    }

    fn add(&mut self, value: &Value<'_>, field: Field<'_>) {
        let is_credential = CREDENTIAL_SUFFIXES.iter().any(|suffix| field.name.ends_with(suffix));
        match value {
            Value::String(text) => self.add_text(text.trim(), field, is_credential),
            Value::Number(digits) if is_credential || !field.is_in_json => self.add_text(digits, field, is_credential),
            _ => value.elements().iter().for_each(|item| self.add(item, field)),
        }

        // The actions and principals of one marked IAM policy would redact those of all others.
        let is_policy = value.field("Statement").is_some() || field.name == "statement";
        let is_in_named_object = value.field("name").is_some();
        for (name, child) in value.fields() {
            if !is_policy || matches!(name.as_ref(), "Statement" | "Condition") {
                self.add(child, Field { name: &name.to_ascii_lowercase(), is_in_named_object, ..field });
            }
        }
    }

    fn add_text(&mut self, text: &str, field: Field<'_>, is_credential: bool) {
        let is_name = match field.name {
            "host" => is_host(text),
            "image" => field.is_in_named_object && is_image(text),
            _ => false,
        };
        let values = match text.len() {
            _ if NAME_FIELDS.contains(&field.name) || is_too_short(text) => return,
            MIN_PART_BYTES.. if is_name && field.is_in_json => &mut self.names,
            MIN_PART_BYTES.. => &mut self.secrets,
            _ if is_credential || looks_generated(text) => &mut self.secrets,
            _ => &mut self.short,
        };
        values.insert(text.to_owned());

        self.secrets.extend(url_password(text).map(Into::into));
        if field.nesting < MAX_NESTED_DOCUMENTS {
            self.add_document(text, field.nesting + 1);
        }
    }
}

/// Whether `text` is a reference such as `registry.example.com/shop:1` or `shop@sha256:…`, which has no room for a password.
fn is_image(text: &str) -> bool {
    let reference = text.replacen("@sha256:", ":", 1);
    !text.contains("://") && reference.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_./:".contains(&byte))
}

fn looks_generated(text: &str) -> bool {
    let classes = text.bytes().filter(u8::is_ascii_alphanumeric);
    let classes = Vec::from_iter(classes.map(|byte| (byte.is_ascii_digit(), byte.is_ascii_uppercase())));
    classes.chunk_by(PartialEq::eq).count() > MIN_GENERATED_SWITCHES
}
