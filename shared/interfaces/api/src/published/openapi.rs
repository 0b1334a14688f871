//! Writes the table of routes as OpenAPI.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::schema::catalog::{API, Catalog, Side};
use plangate_base::schema::{json_schema, reference};
use plangate_base::schema_type;
use plangate_records::settings::DocumentKind;
use serde_json::{Map, Value, json};

use crate::error_code::{ApiError, ErrorCode};
use crate::published::operation_ids::operation_id;
use crate::release::{RELEASE_HEADER, Release};
use crate::routes::operation::{Body, JSON, LazySchema, Operation, Parameter, id_of, of, with_kind};
use crate::routes::{BODY_LIMIT, Route};

/// The operations, by path and method.
type Paths = BTreeMap<String, Map<String, Value>>;

/// The statuses with which API Gateway also answers itself.
const OF_GATEWAY: [u16; 4] = [403, 429, 500, 503];
const THROTTLED: &str = "API Gateway is throttling requests. Next: wait a moment and send the same request again.";

schema_type!(struct GatewayRefusal = "api.GatewayRefusal", |_| json_schema!({
    "description": "An error from API Gateway: IAM denied the request, requests are being throttled, or plangate did not respond.",
    "type": "object",
    "properties": { "message": { "type": "string" }, "Message": { "type": "string" } },
    "minProperties": 1,
    "not": { "required": ["error"] },
}));

pub(super) fn document(paths: &Paths, schemas: Option<&Value>) -> Value {
    let description = format!(
        "An HTTP API with IAM authorization: the assumed role of a request identifies the caller. A request body is \
         JSON of at most {} KiB, unless its route specifies another limit. Unknown and duplicate fields are errors. \
         Later releases can add fields to responses. A caller without permission gets `not-permitted`, whether or not \
         the resource exists. See docs/guides/api.md.",
        BODY_LIMIT / 1024
    );
    let key = |location: &str, name: &str, text: &str| json!({ "type": "apiKey", "in": location, "name": name, "description": text });
    let schemes = json!({
        "sigv4": {
            "type": "apiKey", "in": "header", "name": "Authorization", "x-amazon-apigateway-authtype": "awsSigv4",
            "description": "AWS Signature Version 4 for the service `execute-api`, with the credentials of an assumed role. IAM users are refused.",
        },
        "slack": key("header", "X-Slack-Signature", "`v0=` and the HMAC-SHA256 of `v0:TIMESTAMP:BODY` under the app's signing secret."),
        "github": key("header", "X-Hub-Signature-256", "`sha256=` and the HMAC-SHA256 of the body under the App's webhook secret."),
        "gitlab": key("header", "X-Gitlab-Token", "The secret token of the webhook."),
        "link": key("query", "signature", "The signature of a link to a plan page. A run's `page` field has the whole link."),
    });
    let throttled =
        json!({ "description": THROTTLED, "content": { JSON: { "schema": component("schemas/GatewayRefusal") } } });
    let release = Release::CURRENT.to_string();
    // Generated clients send a header only if it is required or has a default.
    let release = json!({
        "name": RELEASE_HEADER, "in": "header", "required": true, "schema": { "type": "string", "enum": [release], "default": release },
        "description": "The release that this file describes. A request without the header counts as this release. One that names a release before 0.8 is refused.",
    });
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "plangate",
            "version": "1",
            "summary": "The API of plangate, a review gate for OpenTofu and Terraform.",
            "description": description,
            "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
        },
        "servers": [{
            "url": "https://{api}.execute-api.{region}.amazonaws.com",
            "description": "The output `ApiUrl` of the control plane's stack.",
            "variables": { "api": { "default": "api" }, "region": { "default": "eu-central-1" } },
        }],
        "security": [{ "sigv4": [] }],
        "tags": [
            { "name": "runs", "description": "Propose, read, approve and reject runs." },
            { "name": "configuration", "description": "Workspaces, policies, grants, principals, groups and profiles." },
            { "name": "freezes", "description": "Freeze a workspace or the whole installation." },
            { "name": "slack", "description": "Requests from Slack." },
            { "name": "pull requests", "description": "Webhooks from GitHub and GitLab." },
        ],
        "paths": paths,
        "components": {
            "schemas": schemas,
            "parameters": { "Release": release },
            "responses": { "TooManyRequests": throttled, "LimitReached": refusal(429, &[ErrorCode::LimitReached].into()) },
            "securitySchemes": schemes,
        },
    })
}

/// Describes all routes, and adds their types to the catalog.
pub(super) fn paths(catalog: &mut Catalog) -> Paths {
    catalog.add::<ApiError>(Side::Output);
    catalog.add::<GatewayRefusal>(Side::Output);
    let mut paths = Paths::new();
    for route in Route::ALL {
        let (method, template) = route.code().split_once(' ').unwrap_or_default();
        for kind in DocumentKind::ALL {
            let operation = route.operation(kind);
            let path = match (operation.id_by_kind, kind) {
                (Some(_), DocumentKind::Workspace) => {
                    template.replace("{kind}", kind.plural()).replace("{id}", "{workspace}")
                }
                (Some(_), _) => template.replace("{kind}", kind.plural()),
                (None, DocumentKind::Workspace) => template.to_owned(),
                (None, _) => continue,
            };
            let mut writer = Writer { catalog, kind };
            let mut shared: Vec<_> =
                path.split('/').filter_map(|segment| writer.path_parameter(segment, &operation)).collect();
            shared.extend(operation.scheme.is_none().then(|| component("parameters/Release")));
            let item = paths.entry(path).or_default();
            if !shared.is_empty() {
                item.insert("parameters".to_owned(), shared.into());
            }
            item.insert(method.to_lowercase(), writer.operation(*route, &operation));
        }
    }
    paths
}

struct Writer<'a> {
    catalog: &'a mut Catalog,
    kind: DocumentKind,
}

impl Writer<'_> {
    fn operation(&mut self, route: Route, operation: &Operation) -> Value {
        let mut id = operation.id_by_kind.map_or_else(|| operation_id(route).to_owned(), |id| with_kind(id, self.kind));
        if let Some(first) = id.get_mut(..1) {
            first.make_ascii_lowercase();
        }
        let text = format!("{} Needs: {}.", route.meaning().trim(), operation.needs);
        let (summary, description) = text.split_once(". ").unwrap_or_default();
        let parameters: Vec<_> = operation.parameters.iter().map(|each| self.parameter(each)).collect();
        present(json!({
            "operationId": id,
            "tags": [operation.tag],
            "summary": format!("{summary}."),
            "description": description,
            "security": operation.scheme.map(|scheme| json!([{ scheme: [] }])),
            "parameters": (!parameters.is_empty()).then_some(parameters),
            "requestBody": operation.request.map(|body| json!({ "required": true, "content": self.content(body, Side::Input) })),
            "responses": self.responses(operation),
        }))
    }

    fn responses(&mut self, operation: &Operation) -> BTreeMap<u16, Value> {
        let mut refusals = BTreeMap::<u16, BTreeSet<ErrorCode>>::new();
        for reason in &operation.refusals {
            refusals.entry(reason.status()).or_default().insert(*reason);
        }
        let mut responses: BTreeMap<_, _> =
            refusals.iter().map(|(status, reasons)| (*status, refusal(*status, reasons))).collect();
        responses.entry(429).or_insert(component("responses/TooManyRequests"));
        if refusals.get(&429).is_some_and(|reasons| reasons.iter().eq(&[ErrorCode::LimitReached])) {
            responses.insert(429, component("responses/LimitReached"));
        }
        for response in &operation.responses {
            let content = response.body.map(|body| self.content(body, Side::Output));
            responses
                .insert(response.status, present(json!({ "description": response.description, "content": content })));
        }
        responses
    }

    fn path_parameter(&mut self, segment: &str, operation: &Operation) -> Option<Value> {
        let name = segment.strip_prefix('{')?.strip_suffix('}')?;
        let schema: LazySchema = match name {
            "run" if operation.scheme.is_none() => |_, _| reference("common.v1.run_id"),
            "workspace" => |_, _| reference("common.v1.workspace_id"),
            "change" => |_, _| reference("common.v1.change_id"),
            "phase" => |_, _| reference("common.v1.phase"),
            "kind" => |_, _| json_schema!({ "enum": DocumentKind::ALL.map(DocumentKind::plural) }),
            "id" if operation.id_by_kind.is_some() => |_, kind| id_of(kind),
            "id" => |_, _| json_schema!({ "anyOf": [id_of(DocumentKind::Workspace), id_of(DocumentKind::Policy)] }),
            _ => of::<String>,
        };
        Some(json!({ "name": name, "in": "path", "required": true, "schema": self.schema(schema, Side::Input) }))
    }

    fn parameter(&mut self, parameter: &Parameter) -> Value {
        let schema = self.schema(parameter.schema, Side::Input);
        let is_list = schema.get("items").is_some();
        present(json!({
            "name": parameter.name,
            "in": parameter.location,
            "description": parameter.description,
            "required": parameter.required.then_some(true),
            "style": is_list.then_some("form"),
            "explode": is_list.then_some(false),
            "schema": schema,
        }))
    }

    fn content(&mut self, (media_type, schema): Body, side: Side) -> Value {
        json!({ media_type: { "schema": self.schema(schema, side) } })
    }

    fn schema(&mut self, schema: LazySchema, side: Side) -> Value {
        let mut schema = schema(self.catalog.generator(side), self.kind);
        self.catalog.publish(&mut schema, side, API);
        schema.into()
    }
}

fn refusal(status: u16, reasons: &BTreeSet<ErrorCode>) -> Value {
    let described =
        reasons.iter().map(|reason| format!("`{reason}`: {} Next: {}.", reason.meaning().trim(), reason.next_step()));
    let description: Vec<_> =
        described.chain((status == 429).then(|| format!("Without a reason: {THROTTLED}"))).collect();
    let only = json!({ "properties": { "error": { "properties": { "reason": { "enum": reasons } } } } });
    let mut schema = json!({ "allOf": [component("schemas/Refusal"), only] });
    if OF_GATEWAY.contains(&status) {
        schema = json!({ "anyOf": [schema, component("schemas/GatewayRefusal")] });
    }
    json!({ "description": description.join(" "), "content": { JSON: { "schema": schema } } })
}

fn component(name: &str) -> Value {
    json!({ "$ref": format!("#/components/{name}") })
}

/// An object without its fields that are `null`.
fn present(mut object: Value) -> Value {
    if let Value::Object(fields) = &mut object {
        fields.retain(|_, value| !value.is_null());
    }
    object
}
