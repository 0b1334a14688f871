//! What the API reads of a request, and its answers.

use std::collections::BTreeMap;

use plangate_api::{ApiError, ApiErrorBody, BODY_LIMIT, ErrorCode, RELEASE_HEADER, Route, RouteMatch};
use plangate_base::untrusted;
use plangate_control::Refusal;
use plangate_control::access::CallerIdentity;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::events::api_gateway::{HttpAnswer, HttpRequest};

impl HttpRequest {
    /// The ARN that IAM has authenticated, of whatever kind.
    pub(crate) fn identity(&self) -> Option<&str> {
        Some(self.iam()?.user_arn.as_str())
    }

    /// The caller, if IAM has authenticated an assumed role (`R45`).
    pub(crate) fn caller(&self) -> Option<CallerIdentity> {
        let iam = self.iam()?;
        CallerIdentity::parse(&iam.user_arn, iam.user_id.as_deref())
    }

    pub(crate) fn route(&self) -> Option<RouteMatch<'_>> {
        Route::find(self.method(), &self.path())
    }

    /// The parameters of the query, if its route has them all.
    pub(crate) fn query(&self) -> Result<&BTreeMap<String, String>, Refusal> {
        let known = self.route().map(|found| found.query_names()).unwrap_or_default();
        match self.query_string_parameters.keys().find(|name| !known.contains(&name.as_str())) {
            None => Ok(&self.query_string_parameters),
            Some(_) => {
                let message = format!("unknown query parameter; this route accepts {}", known.join(", "));
                Err(Refusal::new(ErrorCode::InvalidRequest, message))
            }
        }
    }

    /// The body, parsed strictly.
    pub(crate) fn json<T: DeserializeOwned>(&self) -> Result<T, Refusal> {
        self.json_up_to(BODY_LIMIT)
    }

    /// The body of at most `limit` bytes, parsed strictly.
    pub(crate) fn json_up_to<T: DeserializeOwned>(&self, limit: usize) -> Result<T, Refusal> {
        let invalid = |message: String| Refusal::new(ErrorCode::InvalidRequest, message);
        let bytes = self.body().ok_or_else(|| invalid("the body is not valid base64".to_owned()))?;
        untrusted::parse("body", &bytes, limit).map_err(|error| invalid(error.to_string()))
    }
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
