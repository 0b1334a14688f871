//! What a row of the table of routes can state: rights, parameters, bodies and refusals.

use plangate_base::schema::{JsonSchema, Schema, SchemaGenerator, json_schema, reference};
use plangate_records::settings::DocumentKind;

use crate::error_code::ErrorCode;

pub(crate) const JSON: &str = "application/json";

/// A schema that is computed only for the description of the API, and not for a request.
pub(crate) type LazySchema = fn(&mut SchemaGenerator, DocumentKind) -> Schema;

pub(crate) struct Parameter {
    pub(crate) location: &'static str,
    pub(crate) name: &'static str,
    pub(crate) required: bool,
    pub(crate) description: &'static str,
    pub(crate) schema: LazySchema,
}

/// The media type and the schema.
pub(crate) type Body = (&'static str, LazySchema);

pub(crate) const HTML: Option<Body> = Some(("text/html", of::<String>));
pub(crate) const TEXT: Option<Body> = Some(("text/plain", of::<String>));

pub(crate) struct Response {
    pub(crate) status: u16,
    pub(crate) description: &'static str,
    pub(crate) body: Option<Body>,
}

#[derive(Default)]
pub(crate) struct Operation {
    pub(crate) tag: &'static str,
    pub(crate) needs: &'static str,
    /// The security scheme, if it is not IAM.
    pub(crate) scheme: Option<&'static str>,
    /// The id of an operation that is described once for each kind of document.
    pub(crate) id_by_kind: Option<&'static str>,
    pub(crate) parameters: Vec<Parameter>,
    pub(crate) request: Option<Body>,
    pub(crate) responses: Vec<Response>,
    pub(crate) refusals: Vec<ErrorCode>,
}

/// An operation with IAM authorization. `needs` only describes the grant: the handler checks it.
pub(crate) fn iam(tag: &'static str, needs: &'static str) -> Operation {
    let refusals = vec![ErrorCode::NotPermitted, ErrorCode::Unavailable, ErrorCode::Internal];
    Operation { tag, needs, refusals, ..Operation::default() }
}

/// An operation whose function verifies the caller itself.
pub(crate) fn without_iam(tag: &'static str, scheme: &'static str, needs: &'static str) -> Operation {
    Operation { tag, needs, scheme: Some(scheme), ..Operation::default() }
}

impl Operation {
    pub(crate) fn for_each_kind(self, id: &'static str) -> Self {
        Self { id_by_kind: Some(id), ..self }
    }

    pub(crate) fn query(mut self, name: &'static str, schema: LazySchema, description: &'static str) -> Self {
        self.parameters.push(Parameter { location: "query", name, required: false, description, schema });
        self.refuses(&[ErrorCode::InvalidRequest])
    }

    pub(crate) fn requires(
        mut self,
        location: &'static str,
        name: &'static str,
        schema: LazySchema,
        description: &'static str,
    ) -> Self {
        self.parameters.push(Parameter { location, name, required: true, description, schema });
        self
    }

    pub(crate) fn takes(self, schema: LazySchema) -> Self {
        self.takes_as(JSON, schema).refuses(&[ErrorCode::InvalidRequest])
    }

    pub(crate) fn takes_as(self, media_type: &'static str, schema: LazySchema) -> Self {
        Self { request: Some((media_type, schema)), ..self }
    }

    pub(crate) fn answers(self, status: u16, schema: LazySchema) -> Self {
        self.responds(status, Some((JSON, schema)), "Success.")
    }

    pub(crate) fn responds(mut self, status: u16, body: Option<Body>, description: &'static str) -> Self {
        self.responses.push(Response { status, description, body });
        self
    }

    pub(crate) fn refuses(mut self, reasons: &[ErrorCode]) -> Self {
        self.refusals.extend(reasons);
        self
    }
}

pub(crate) fn of<T: JsonSchema>(generator: &mut SchemaGenerator, _: DocumentKind) -> Schema {
    generator.subschema_for::<T>()
}

pub(crate) fn list_of<T: JsonSchema>(generator: &mut SchemaGenerator, _: DocumentKind) -> Schema {
    json_schema!({ "type": "array", "minItems": 1, "items": generator.subschema_for::<T>() })
}

pub(crate) fn id_of(kind: DocumentKind) -> Schema {
    reference(if kind == DocumentKind::Workspace { "common.v1.workspace_id" } else { "common.v1.document_id" })
}

/// Puts the name of a kind in place of `<kind>`, `<Kind>` and the plural `<Kinds>`.
pub(crate) fn with_kind(text: &str, kind: DocumentKind) -> String {
    let capital =
        |name: &str| name.split_at_checked(1).map(|(first, rest)| first.to_uppercase() + rest).unwrap_or_default();
    text.replace("<kind>", kind.as_str())
        .replace("<Kind>", &capital(kind.as_str()))
        .replace("<Kinds>", &capital(kind.plural()))
}
