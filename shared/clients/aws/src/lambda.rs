//! Asks Lambda about the variables of a function.

use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use plangate_base::arn::Arn;
use plangate_base::outside_call::Denial;
use serde_json::Value;

use crate::service::{CallError, Names, Post, Service};

/// The names of Lambda.
pub const LAMBDA: Names = Names { id: "Lambda", host: "lambda", target: "" };

/// What Lambda tells a caller about the variables of a function.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FunctionVariables {
    /// It has none.
    Absent,
    /// It has some.
    Readable,
    /// Lambda cannot decrypt them for the caller, with the denial if it names one.
    Undecrypted(Option<Denial>),
}

/// Calls `GetFunction`, as the AWS provider does. The values do not leave this function.
pub async fn function_variables(lambda: &Service, arn: &str) -> Result<FunctionVariables, CallError> {
    // The ARN comes from a plan, so it must not lead to another path.
    let mut parts = Arn::parse(arn).map_or("", |arn| arn.resource).split(':').skip(1);
    let name = parts.next().unwrap_or_default().replace(|c: char| !c.is_ascii_alphanumeric() && !"-_".contains(c), "");
    let query = parts.next().map(|one| format!("?Qualifier={}", utf8_percent_encode(one, NON_ALPHANUMERIC)));
    let path = format!("/2015-03-31/functions/{name}{}", query.unwrap_or_default());
    lambda.send_as("GET", "GetFunction", Post { path, headers: Vec::new(), body: Vec::new() }, read).await
}

fn read(response: &HttpResponse) -> Option<FunctionVariables> {
    let function: Value = serde_json::from_slice(response.body().bytes()?).ok()?;
    let configuration = function.get("Configuration")?;
    if let Some(error) = configuration.pointer("/Environment/Error").filter(|error| !error.is_null()) {
        let message = error.get("Message").and_then(Value::as_str).unwrap_or_default();
        return Some(FunctionVariables::Undecrypted(Denial::parse(message)));
    }
    let variables = configuration.pointer("/Environment/Variables").and_then(Value::as_object);
    Some(if variables.is_none_or(serde_json::Map::is_empty) {
        FunctionVariables::Absent
    } else {
        FunctionVariables::Readable
    })
}
