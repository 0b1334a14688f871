//! Writes the request of a lookup.

use std::collections::BTreeMap;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use plangate_base::digest::Digest;
use plangate_catalog::lookups::{Api, Call, Protocol};
use plangate_plan::document::Lookup;
use plangate_plan::provider_target::partition_of;
use serde_json::Value;

use crate::service::Post;

const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// What the templates of a call can insert.
pub(super) struct Variables(BTreeMap<String, String>);

impl Variables {
    pub(super) fn new(lookup: &Lookup, account: &str, region: &str) -> Self {
        let object = &lookup.object;
        let place =
            [("partition", partition_of(region)), ("region", region), ("account", account), ("name", &object.name)];
        let mut variables = Self(object.parts.clone());
        variables.0.extend(place.map(|(name, value)| (name.to_owned(), value.to_owned())));

        let id = object.arn.clone().or_else(|| variables.fill(lookup.kind.id.as_ref()?));
        variables.0.insert("id".to_owned(), id.unwrap_or_else(|| object.name.clone()));
        variables
    }

    /// `None` if a variable has no value.
    pub(super) fn fill(&self, template: &str) -> Option<String> {
        self.fill_with(template, str::to_owned)
    }

    fn fill_with(&self, template: &str, encode: fn(&str) -> String) -> Option<String> {
        let pieces = template.split(['{', '}']).enumerate();
        pieces
            .map(
                |(position, piece)| {
                    if position % 2 == 0 {
                        Some(piece.to_owned())
                    } else {
                        self.0.get(piece).map(|value| encode(value))
                    }
                },
            )
            .collect()
    }

    fn fill_json(&self, template: &Value) -> Option<Value> {
        match template {
            Value::String(text) => self.fill(text).map(Value::from),
            Value::Array(items) => items.iter().map(|item| self.fill_json(item)).collect(),
            Value::Object(fields) => {
                let fields = fields.iter().map(|(name, field)| Some((name.clone(), self.fill_json(field)?)));
                fields.collect::<Option<_>>().map(Value::Object)
            }
            other => Some(other.clone()),
        }
    }
}

/// Returns the method and the request.
pub(super) fn build(call: &'static Call, api: &Api, variables: &Variables) -> Option<(&'static str, Post)> {
    let input = variables.fill_json(&call.input)?;
    let post = |content_type: &str, target: Option<&String>, body: String| {
        let target = target.map(|prefix| ("x-amz-target", format!("{prefix}.{}", call.operation)));
        let headers = [("content-type", format!("application/{content_type}"))].into_iter().chain(target).collect();
        ("POST", Post { path: "/".to_owned(), headers, body: body.into_bytes() })
    };

    Some(match &api.protocol {
        Protocol::Json(target) => post("x-amz-json-1.1", Some(target), input.to_string()),
        Protocol::OlderJson(target) => post("x-amz-json-1.0", Some(target), input.to_string()),
        Protocol::Query(version) => {
            let mut form = form_urlencoded::Serializer::new(String::new());
            form.append_pair("Action", &call.operation).append_pair("Version", version);
            for (name, value) in input.as_object()? {
                form.append_pair(name, &value.as_str().map_or_else(|| value.to_string(), str::to_owned));
            }
            post("x-www-form-urlencoded", None, form.finish())
        }
        Protocol::Rest => {
            let (method, path) = call.request.as_ref()?.split_once(' ')?;
            let path = variables.fill_with(path, |value| utf8_percent_encode(value, RESERVED).to_string())?;
            // S3 refuses a request without it.
            let headers = vec![("x-amz-content-sha256", Digest::of(b"").hex())];
            (method, Post { path, headers, body: Vec::new() })
        }
    })
}
