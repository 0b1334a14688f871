//! What the API reads of a request.

use std::collections::BTreeMap;

use plangate_api::{BODY_LIMIT, ErrorCode, Route, RouteMatch};
use plangate_base::untrusted;
use plangate_control::Refusal;
use plangate_control::access::CallerIdentity;
use serde::de::DeserializeOwned;

use crate::events::api_gateway::HttpRequest;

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
