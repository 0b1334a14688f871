//! A request from API Gateway (HTTP API, payload 2.0), and the answer.

use std::borrow::Cow;
use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_api::{ApiError, ApiErrorBody, ErrorCode, RELEASE_HEADER};
use plangate_control::Refusal;
use serde::{Deserialize, Serialize};

/// A request. `api`, `console` and `slack` add methods that read it for their purposes.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HttpRequest {
    #[serde(default)]
    raw_path: String,
    /// The query as it was sent.
    #[serde(default)]
    pub(crate) raw_query_string: String,
    /// The cookies, each as `name=value`. They are not among the headers.
    #[serde(default)]
    pub(crate) cookies: Vec<String>,
    /// The parameters of the query.
    #[serde(default)]
    pub(crate) query_string_parameters: BTreeMap<String, String>,
    #[serde(default)]
    headers: BTreeMap<String, String>,
    request_context: RequestContext,
    #[serde(default)]
    body: Option<String>,
    #[serde(default)]
    is_base64_encoded: bool,
    /// Whether the function has passed the request on to itself. API Gateway never sets this.
    #[serde(default)]
    pub(crate) deferred: bool,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct RequestContext {
    #[serde(default)]
    request_id: String,
    #[serde(default)]
    http: Http,
    #[serde(default)]
    authorizer: Option<Authorizer>,
}

#[derive(Debug, Default, Deserialize)]
struct Http {
    method: String,
}

#[derive(Debug, Deserialize)]
struct Authorizer {
    #[serde(default)]
    iam: Option<IamIdentity>,
}

/// The identity that API Gateway has authenticated.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct IamIdentity {
    pub(crate) user_arn: String,
    #[serde(default)]
    pub(crate) user_id: Option<String>,
}

impl HttpRequest {
    pub(crate) fn method(&self) -> &str {
        &self.request_context.http.method
    }

    pub(crate) fn request_id(&self) -> &str {
        &self.request_context.request_id
    }

    /// The segments of the path.
    pub(crate) fn path(&self) -> Vec<&str> {
        self.raw_path.trim_matches('/').split('/').collect()
    }

    /// A header. The letter case of its name does not matter: API Gateway writes names in lower case, and a proxy may not. Repeated headers
    /// are joined with a comma.
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, value)| value.as_str())
    }

    pub(crate) fn iam(&self) -> Option<&IamIdentity> {
        self.request_context.authorizer.as_ref()?.iam.as_ref()
    }

    /// The bytes of the body; `None` if its encoding is invalid.
    pub(crate) fn body(&self) -> Option<Cow<'_, [u8]>> {
        let text = self.body.as_deref().unwrap_or_default();
        if self.is_base64_encoded {
            STANDARD.decode(text).ok().map(Cow::Owned)
        } else {
            Some(Cow::Borrowed(text.as_bytes()))
        }
    }
}

/// An answer.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct HttpAnswer {
    pub(crate) status_code: u16,
    pub(crate) headers: BTreeMap<&'static str, &'static str>,
    pub(crate) body: String,
}

impl HttpAnswer {
    /// An answer that contains `value`.
    pub(crate) fn of<T: Serialize>(status_code: u16, value: &T) -> Result<Self, Refusal> {
        let body = serde_json::to_string(value)
            .map_err(|_| Refusal::new(ErrorCode::Internal, "the response could not be serialized"))?;
        Ok(Self::with_json(status_code, body))
    }

    /// A refusal, with the suggested next step.
    pub(crate) fn refusal(refusal: Refusal) -> Self {
        let Refusal { reason, message, details } = refusal;
        let message = format!("{message}; {}", reason.next_step_for(&details));
        let error = ApiError { error: ApiErrorBody { reason, message, details } };
        let fallback = || format!("{{\"error\":{{\"reason\":\"{reason}\",\"message\":\"{}\"}}}}", reason.next_step());
        Self::with_json(reason.status(), serde_json::to_string(&error).unwrap_or_else(|_| fallback()))
    }

    fn with_json(status_code: u16, body: String) -> Self {
        let headers = BTreeMap::from([
            ("content-type", "application/json"),
            ("cache-control", "no-store"),
            ("x-content-type-options", "nosniff"),
            (RELEASE_HEADER, plangate_version::VERSION),
        ]);
        Self { status_code, headers, body }
    }
}
