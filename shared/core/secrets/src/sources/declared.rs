//! Values that nothing marks, although their place says that they are secrets.

use std::sync::LazyLock;

use plangate_base::pattern::Pattern;
use plangate_plan::address::steps_of_address;
use plangate_plan::document::RowChange;
use plangate_plan::value::Value;
use plangate_plan::yaml;

use crate::search::layers::decode_whole;
use crate::set::parts::split_parts;
use crate::set::{SecretCause, SecretSet};
use crate::sources::credentials::names::is_telling;
use crate::sources::objects::ScannedObject;
use crate::sources::random::{is_random, random_values};

/// Helm values can have a manifest as a text.
const MAX_NESTED_TEXTS: usize = 3;
/// The fields of a Kubernetes `Secret` that have its values.
pub(crate) const MANIFEST_FIELDS: [&str; 2] = ["data", "stringData"];

pub(super) fn add(objects: &[ScannedObject<'_>], set: &mut SecretSet<'_>) {
    for object in objects {
        if is_random(object) && has_telling_label(object) {
            set.add_unmarked(object.address, random_values(object), SecretCause::Credential);
        }

        let mut texts = Vec::new();
        if object.kind == "external" && has_telling_label(object) {
            object.sides().for_each(|side| texts.extend(side.get("result").scalars().map(str::to_owned)));
        }
        if is_api_key(object.kind) {
            for side in object.sides() {
                let keys = side.get("items").elements().iter().chain([&side]);
                texts.extend(keys.filter_map(|key| key.get("value").text().map(str::to_owned)));
            }
        }
        if object.sources().any(may_have_manifest) {
            object.sides().for_each(|side| collect_manifests(&side, 0, &mut texts));
        }

        // Such a value is often a whole file, in base64.
        texts.extend(Vec::from_iter(texts.iter().filter_map(|text| decode_whole(text))));
        let parts = Vec::from_iter(texts.iter().flat_map(|text| split_parts(text.trim())));
        set.add_unmarked(object.address, texts, SecretCause::Credential);
        set.add_unmarked(object.address, parts, SecretCause::CredentialOrName);
    }
}

/// Returns the paths of a `Secret` manifest's values, which can be too short or too common for the search.
pub fn manifest_secret_paths(change: &RowChange<'_, '_>) -> &'static [Pattern] {
    const ATTRIBUTES: [&str; 2] = ["manifest", "object"];
    static PATHS: LazyLock<Vec<Pattern>> = LazyLock::new(|| {
        let maps = ATTRIBUTES.iter().flat_map(|name| MANIFEST_FIELDS.map(|field| format!("{name}.{field}")));
        maps.flat_map(|map| [format!("{map}.*"), format!("{map}[*")]).flat_map(Pattern::new).collect()
    });

    let mut manifests =
        change.before.iter().chain(&change.after).flat_map(|side| ATTRIBUTES.map(|name| side.get(name)));
    if manifests.any(is_secret_manifest) { &PATHS } else { &[] }
}

fn has_telling_label(object: &ScannedObject<'_>) -> bool {
    steps_of_address(object.address).last().is_some_and(|(label, _)| is_telling(label))
}

fn is_api_key(kind: &str) -> bool {
    let name = kind.strip_prefix("aws_api_gateway_").or_else(|| kind.strip_prefix("awscc_apigateway_"));
    matches!(name, Some("api_key" | "api_keys" | "usage_plan_key"))
}

fn may_have_manifest(text: &str) -> bool {
    text.contains("Secret") && text.contains("kind")
}

fn is_secret_manifest(value: &Value<'_>) -> bool {
    value.get("kind").text() == Some("Secret")
}

/// Collects the values of each `Secret`, also from JSON and YAML texts.
pub(crate) fn collect_manifests(value: &Value<'_>, nesting: usize, found: &mut Vec<String>) {
    if is_secret_manifest(value) {
        found.extend(MANIFEST_FIELDS.iter().flat_map(|field| value.get(field).scalars()).map(str::to_owned));
    }
    value.children().for_each(|(_, child)| collect_manifests(child, nesting, found));

    if let Some(text) = value.text().filter(|text| nesting < MAX_NESTED_TEXTS && may_have_manifest(text)) {
        let documents = Value::of_document(text).map_or_else(|| yaml::read(text).documents, |json| vec![json]);
        documents.iter().for_each(|document| collect_manifests(document, nesting + 1, found));
    }
}
