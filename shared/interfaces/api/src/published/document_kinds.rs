//! One set of types carries all configuration documents. The API describes them for each kind, with its id and its spec.

use plangate_base::schema::catalog::{Catalog, Side};
use plangate_base::schema::{JsonSchema, Schema, define, json_schema, reference};
use plangate_records::settings::DocumentKind;
use serde_json::Value;

use crate::documents::{Document, DocumentAnswer, DocumentPut, DocumentsAnswer};
use crate::routes::operation::{id_of, with_kind};

/// The fields of [`Document`] and [`DocumentAnswer`] that only workspaces have.
const OF_WORKSPACES: [&str; 10] = [
    "profile",
    "status",
    "lock",
    "known",
    "migration",
    "drift",
    "automatic_approvals",
    "shadow_reviews",
    "platform",
    "reassembly",
];

pub(super) fn add(catalog: &mut Catalog) {
    for kind in DocumentKind::ALL {
        let (spec, document) = (reference(&with_kind("<kind>.v1", kind)), reference(&with_kind("api.<Kind>", kind)));
        let written = match kind {
            DocumentKind::Workspace => json_schema!({ "anyOf": [spec, reference("profile.v1.workspace")] }),
            _ => spec.clone(),
        };
        let fields = [("kind", json_schema!({ "const": kind })), ("id", id_of(kind)), ("spec", spec)];
        let page = [("documents", json_schema!({ "type": "array", "items": document })), ("cursor", id_of(kind))];
        add_for::<DocumentPut>(catalog, Side::Input, "api.<Kind>Put", kind, &[("spec", written)]);
        add_for::<Document>(catalog, Side::Output, "api.<Kind>", kind, &fields);
        add_for::<DocumentAnswer>(catalog, Side::Output, "api.<Kind>Answer", kind, &[("document", document)]);
        add_for::<DocumentsAnswer>(catalog, Side::Output, "api.<Kinds>Answer", kind, &page);
    }
}

fn add_for<T: JsonSchema>(
    catalog: &mut Catalog,
    side: Side,
    place: &str,
    kind: DocumentKind,
    replaced: &[(&str, Schema)],
) {
    let generator = catalog.generator(side);
    let mut schema = T::json_schema(generator);
    if let Some(Value::Object(fields)) = schema.get_mut("properties") {
        fields.retain(|name, _| kind == DocumentKind::Workspace || !OF_WORKSPACES.contains(&name.as_str()));
        for (name, replacement) in replaced {
            if let Some(Value::Object(field)) = fields.get_mut(*name) {
                field.retain(|keyword, _| keyword == "description");
                field.append(replacement.clone().ensure_object());
            }
        }
    }
    define(generator, &with_kind(place, kind), schema);
}
