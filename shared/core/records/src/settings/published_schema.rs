//! The published schemas of configuration documents (`docs/schemas`): for editors, and for the values that a document leaves out.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use plangate_base::ids::DocumentId;
use plangate_base::pattern::Pattern;
use plangate_base::schema::catalog::{Catalog, Side};
use plangate_base::schema::files::{SchemaFiles, Subschema};
use plangate_base::schema_type;
use plangate_findings::FindingCode;
use plangate_policy::Policy;
use schemars::json_schema;
use serde_json::{Map, Value, json};

use crate::settings::DocumentKind;
use crate::settings::grant::GrantSpec;
use crate::settings::group::GroupSpec;
use crate::settings::principal::PrincipalSpec;
use crate::settings::profile::ProfileSpec;
use crate::settings::workspace::WorkspaceSpec;

static FILES: LazyLock<SchemaFiles> = LazyLock::new(|| {
    let mut catalog = Catalog::default();
    add_specs(&mut catalog);
    SchemaFiles(catalog.files())
});

/// Adds the specs of all kinds.
pub fn add_specs(catalog: &mut Catalog) {
    catalog.add::<GrantSpec>(Side::Input);
    catalog.add::<GroupSpec>(Side::Input);
    catalog.add::<Policy>(Side::Input);
    catalog.add::<PrincipalSpec>(Side::Input);
    catalog.add::<ProfileSpec>(Side::Input);
    catalog.add::<WorkspaceSpec>(Side::Input);
    catalog.add::<WorkspaceOfProfile>(Side::Input);
    catalog.add::<FindingCode>(Side::Input);
    // Schemas of others can refer to these published names.
    catalog.add_as::<Vec<Pattern>>(Side::Input, "policy.v1.patterns");
    catalog.add_as::<Option<u64>>(Side::Input, "policy.v1.bound");
}

schema_type!(struct WorkspaceOfProfile = "profile.v1.workspace", |generator| json_schema!({
    "description": "The settings of a workspace that uses a profile: `profile`, and the fields that the profile allows the \
         workspace to set.",
    "type": "object",
    "required": ["profile"],
    "properties": { "profile": generator.subschema_for::<Option<DocumentId>>() },
}));

/// The schema of a file with a document of this kind. It refers to no other schema.
pub fn of_document(kind: DocumentKind) -> Value {
    let name = kind.as_str();
    let mut definitions = Map::new();
    definitions.insert(name.to_owned(), embedded(name));
    let mut spec = json!({ "$ref": format!("#/$defs/{name}") });
    if kind == DocumentKind::Workspace {
        definitions.insert("profile".to_owned(), embedded("profile"));
        spec = json!({ "anyOf": [spec, { "$ref": "#/$defs/profile/$defs/workspace" }] });
    }
    let mut common = embedded("common");
    keep_used(&mut common, &json!([spec, definitions]));
    definitions.insert("common".to_owned(), common);
    let text = |what: &str| json!({ "description": what, "type": "string", "minLength": 1, "maxLength": 128 });
    json!({
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": format!("A file with a {name}"),
        "type": "object",
        "additionalProperties": false,
        "required": ["id", "namespace", "owner", "spec"],
        "properties": {
            "kind": { "const": name },
            "id": text("The id of the document, which never changes."),
            "namespace": text("The namespace of the document. Grants can give permissions for a whole namespace."),
            "owner": text("The team or person responsible for the document. For information only."),
            "etag": text("The version of the document that this file replaces. If omitted, the file replaces the current \
                 version."),
            "spec": spec,
        },
        "$defs": definitions,
    })
}

/// A spec together with the values that apply because it leaves them out.
pub fn with_defaults(kind: DocumentKind, spec: &Value) -> Value {
    let mut spec = spec.clone();
    follow(kind, &mut spec, &mut |schema, value, _| {
        let described = schema.get("properties").and_then(Value::as_object).into_iter().flatten();
        if let Value::Object(fields) = value {
            for (name, schema) in described.filter(|(name, _)| !fields.contains_key(*name)).collect::<Vec<_>>() {
                fields.extend(schema.get("default").map(|default| (name.clone(), default.clone())));
            }
        }
    });
    spec
}

/// What a schema asks for where a text has a single value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScalarType {
    /// A text.
    Text,
    /// A number.
    Number,
    /// `true` or `false`.
    Boolean,
}

impl ScalarType {
    /// `None` if the schema asks for a list or an object, or permits everything.
    fn of(schema: &Value) -> Option<Self> {
        let types = schema.get("type").map(|types| types.as_array().map_or(std::slice::from_ref(types), Vec::as_slice));
        let is_text = schema.get("const").is_some_and(Value::is_string)
            || schema.get("enum").and_then(Value::as_array).is_some_and(|values| values.iter().all(Value::is_string));
        types
            .into_iter()
            .flatten()
            .find_map(|name| match name.as_str()? {
                "string" => Some(Self::Text),
                "integer" | "number" => Some(Self::Number),
                "boolean" => Some(Self::Boolean),
                _ => None,
            })
            .or(is_text.then_some(Self::Text))
    }
}

/// Calls `change` for each value of a spec for which its schema has a [`ScalarType`], with its JSON pointer. YAML reads `account: 111122223333`
/// as a number, and `distinct_approver: yes` as a text.
pub fn for_scalars(kind: DocumentKind, spec: &mut Value, mut change: impl FnMut(&mut Value, &str, ScalarType)) {
    let mut change = |schema: &Value, value: &mut Value, pointer: &str| {
        if let Some(expected) = ScalarType::of(schema) {
            change(value, pointer, expected);
        }
    };
    follow(kind, spec, &mut change);
    // The schema of profiles does not describe these fields again.
    if let (DocumentKind::Profile, Some(fields)) = (kind, spec.get_mut("workspace")) {
        follow(DocumentKind::Workspace, fields, &mut |schema, value, pointer| {
            change(schema, value, &format!("/workspace{pointer}"));
        });
    }
}

/// Whether the specs of a kind can have this field.
pub fn has_field(kind: DocumentKind, name: &str) -> bool {
    let mut found = false;
    follow(kind, &mut json!({ name: null }), &mut |_, _, pointer| {
        found |= !pointer.is_empty();
    });
    found
}

/// The JSON pointer of the field `name` of the value at `pointer`.
pub fn field_pointer(pointer: &str, name: &str) -> String {
    format!("{pointer}/{}", name.replace('~', "~0").replace('/', "~1"))
}

/// Calls `change` for each value of a spec and each schema that describes it. A value comes before those in it.
fn follow(kind: DocumentKind, spec: &mut Value, change: &mut impl FnMut(&Value, &mut Value, &str)) {
    let mut schemas = Vec::from_iter(FILES.document(kind.as_str()));
    if kind == DocumentKind::Workspace {
        schemas.extend(FILES.at("profile.v1.json", "/$defs/workspace"));
    }
    for schema in schemas {
        visit(schema, spec, "", change);
    }
}

/// Unlike a reader, it follows every choice that the tags of a value allow, because the value may not have its types yet.
fn visit(schema: Subschema<'_>, value: &mut Value, pointer: &str, change: &mut impl FnMut(&Value, &mut Value, &str)) {
    change(schema.json, value, pointer);
    let mut parts = Vec::from_iter(schema.referenced());
    for choice in schema.each("anyOf").chain(schema.each("oneOf")) {
        let choice = choice.referenced().unwrap_or(choice);
        if describes(choice.json, value) {
            parts.push(choice);
        }
    }
    for part in parts {
        visit(part, value, pointer, change);
    }
    match value {
        Value::Object(fields) => {
            for (name, value) in fields {
                if let Some(schema) = schema.field(name) {
                    visit(schema, value, &field_pointer(pointer, name), change);
                }
            }
        }
        Value::Array(items) => {
            let Some(schema) = schema.get("items") else { return };
            for (index, item) in items.iter_mut().enumerate() {
                visit(schema, item, &format!("{pointer}/{index}"), change);
            }
        }
        _ => {}
    }
}

/// Whether a choice of a schema is the one for this value, by the fields that can only have one value.
fn describes(choice: &Value, value: &Value) -> bool {
    let fields = choice.get("properties").and_then(Value::as_object).into_iter().flatten();
    let mut constants = fields.filter_map(|(name, schema)| Some((name, schema.get("const")?)));
    constants.all(|(name, only)| value.get(name) == Some(only))
}

/// A schema with references that lead to it in `$defs/NAME` of another one.
fn embedded(name: &str) -> Value {
    let mut schema = FILES.document(name).map(|schema| schema.json.clone()).unwrap_or_default();
    if let Some(fields) = schema.as_object_mut() {
        fields.remove("$schema");
        fields.remove("$id");
    }
    for_references(&mut schema, &mut |reference| {
        let (file, pointer) = reference.split_once('#').unwrap_or((reference, ""));
        let owner = if file.is_empty() { name } else { file.split('.').next().unwrap_or_default() };
        *reference = format!("#/$defs/{owner}{pointer}");
    });
    schema
}

fn for_references(schema: &mut Value, change: &mut impl FnMut(&mut String)) {
    match schema {
        Value::Object(fields) => {
            for (name, value) in fields {
                match value {
                    Value::String(reference) if name == "$ref" => change(reference),
                    value => for_references(value, change),
                }
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| for_references(item, change)),
        _ => {}
    }
}

/// Removes the shared definitions that `spec` does not use.
fn keep_used(common: &mut Value, spec: &Value) {
    let mut used = BTreeSet::new();
    let mut unread = vec![spec.clone()];
    while let Some(mut schema) = unread.pop() {
        for_references(&mut schema, &mut |reference| {
            let name = reference.strip_prefix("#/$defs/common/$defs/").and_then(|rest| rest.split('/').next());
            if let Some(name) = name.filter(|name| used.insert((*name).to_owned())) {
                unread.extend(common.pointer(&format!("/$defs/{name}")).cloned());
            }
        });
    }
    let definitions = common.get("$defs").and_then(Value::as_object).into_iter().flatten();
    let kept =
        definitions.filter(|(name, _)| used.contains(*name)).map(|(name, schema)| (name.clone(), schema.clone()));
    *common = json!({ "$defs": kept.collect::<Map<_, _>>() });
}

#[cfg(test)]
mod tests {
    use super::*;

    fn examples(kind: DocumentKind) -> Vec<Value> {
        let path = format!("{}/../../../docs/schemas/examples/{}.v1.json", env!("CARGO_MANIFEST_DIR"), kind.as_str());
        let examples: Value = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
        examples.as_array().cloned().unwrap_or_else(|| vec![examples])
    }

    /// Whether two specs mean the same to the control plane.
    fn mean_the_same(kind: DocumentKind, left: &Value, right: &Value) -> bool {
        fn same<T: serde::de::DeserializeOwned + PartialEq>(left: &Value, right: &Value) -> bool {
            serde_json::from_value::<T>(left.clone()).unwrap() == serde_json::from_value::<T>(right.clone()).unwrap()
        }
        match kind {
            DocumentKind::Workspace => same::<WorkspaceSpec>(left, right),
            DocumentKind::Policy => same::<Policy>(left, right),
            DocumentKind::Grant => same::<GrantSpec>(left, right),
            DocumentKind::Principal => same::<PrincipalSpec>(left, right),
            DocumentKind::Group => same::<GroupSpec>(left, right),
            DocumentKind::Profile => left == right,
        }
    }

    /// Each way to leave out one optional field of a spec, at any depth.
    fn without_a_field(spec: &Value) -> Vec<Value> {
        let mut found = Vec::new();
        match spec {
            Value::Object(fields) => {
                for (name, value) in fields {
                    let with = |value: Option<Value>| {
                        let mut fields = fields.clone();
                        fields.remove(name);
                        fields.extend(value.map(|value| (name.clone(), value)));
                        Value::Object(fields)
                    };
                    found.push(with(None));
                    found.extend(without_a_field(value).into_iter().map(|value| with(Some(value))));
                }
            }
            Value::Array(items) => {
                for (index, item) in items.iter().enumerate() {
                    for changed in without_a_field(item) {
                        let mut items = items.clone();
                        items[index] = changed;
                        found.push(Value::Array(items));
                    }
                }
            }
            _ => {}
        }
        found
    }

    #[test]
    fn added_defaults_are_those_of_the_control_plane() {
        let mut added = 0;
        for kind in DocumentKind::ALL {
            for example in examples(kind) {
                for spec in without_a_field(&example).into_iter().chain([example.clone()]) {
                    let valid = match kind {
                        DocumentKind::Workspace => serde_json::from_value::<WorkspaceSpec>(spec.clone()).is_ok(),
                        DocumentKind::Policy => serde_json::from_value::<Policy>(spec.clone()).is_ok(),
                        DocumentKind::Principal => serde_json::from_value::<PrincipalSpec>(spec.clone()).is_ok(),
                        DocumentKind::Grant => serde_json::from_value::<GrantSpec>(spec.clone()).is_ok(),
                        DocumentKind::Group => serde_json::from_value::<GroupSpec>(spec.clone()).is_ok(),
                        DocumentKind::Profile => serde_json::from_value::<ProfileSpec>(spec.clone()).is_ok(),
                    };
                    if valid {
                        let whole = with_defaults(kind, &spec);
                        assert!(mean_the_same(kind, &spec, &whole), "{}: {spec}\n{whole}", kind.as_str());
                        added += usize::from(whole != spec);
                    }
                }
            }
        }
        assert!(added > 20, "{added}");
    }

    #[test]
    fn defaults_are_added_where_they_are_missing() {
        let spec = json!({ "distinct_approver": false, "slack": { "channel": "C1" },
            "reviewer": { "binding": "bedrock", "model": "m", "budgets": { "attempts": 1 } } });
        let whole = with_defaults(DocumentKind::Workspace, &spec);
        assert_eq!((&whole["distinct_approver"], &whole["plan_expiry_seconds"]), (&json!(false), &json!(3600)));
        assert_eq!(whole["slack"]["private_messages"], json!(true));
        assert_eq!(whole["reviewer"]["budgets"], json!({ "seconds": 60, "attempts": 1, "tokens": 150_000 }));
        assert_eq!(whole.get("pull_requests"), None);
        assert_eq!(
            with_defaults(DocumentKind::Workspace, &json!({}))["reviewer"],
            json!({ "binding": "always-escalate" })
        );
    }

    #[test]
    fn single_values_have_the_type_that_the_schema_asks_for() {
        use ScalarType::{Boolean, Number, Text};
        let engine = json!({ "engine": { "version": 1.11 }, "distinct_approver": "yes", "variables": { "port": 443 } });
        for (kind, mut spec, expected) in [
            (
                DocumentKind::Principal,
                json!({ "person": 7, "bot": "no", "iam": [{ "account": 111_122_223_333_u64, "session": false }] }),
                vec![("/bot", Boolean), ("/iam/0/account", Text), ("/iam/0/session", Text), ("/person", Text)],
            ),
            (DocumentKind::Workspace, engine.clone(), vec![("/distinct_approver", Boolean), ("/engine/version", Text)]),
            (
                DocumentKind::Profile,
                json!({ "workspace": engine }),
                vec![("/workspace/distinct_approver", Boolean), ("/workspace/engine/version", Text)],
            ),
            (
                DocumentKind::Policy,
                json!({ "allowed_types": [1], "max_changes": { "total": 1 } }),
                vec![("/allowed_types/0", Text), ("/max_changes/total", Number)],
            ),
            (DocumentKind::Grant, json!({ "workspaces": [1] }), vec![("/workspaces/0", Text)]),
        ] {
            let mut found = Vec::new();
            for_scalars(kind, &mut spec, |_, pointer, expected| found.push((pointer.to_owned(), expected)));
            found.dedup();
            let found: Vec<_> = found.iter().map(|(pointer, expected)| (pointer.as_str(), *expected)).collect();
            assert_eq!(found, expected, "{}", kind.as_str());
        }
    }

    #[test]
    fn fields_belong_to_the_specs_of_a_kind() {
        for (kind, name, expected) in [
            (DocumentKind::Workspace, "profile", true),
            (DocumentKind::Workspace, "variables", true),
            (DocumentKind::Workspace, "status", false),
            (DocumentKind::Group, "members", true),
            (DocumentKind::Group, "profile", false),
        ] {
            assert_eq!(has_field(kind, name), expected, "{} {name}", kind.as_str());
        }
    }

    #[test]
    fn schema_of_a_document_refers_to_itself_only() {
        for kind in DocumentKind::ALL {
            let schema = of_document(kind);
            let mut references = Vec::new();
            for_references(&mut schema.clone(), &mut |reference| references.push(reference.clone()));
            assert!(!references.is_empty());
            for reference in references {
                let target = reference.strip_prefix('#').and_then(|place| schema.pointer(place));
                assert!(target.is_some_and(|target| !target.is_null()), "{}: {reference}", kind.as_str());
            }
        }
        let common = of_document(DocumentKind::Group)["$defs"]["common"]["$defs"].clone();
        assert_eq!(common.as_object().unwrap().keys().collect::<Vec<_>>(), ["person"]);
    }
}
