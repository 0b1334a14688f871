//! HTTP as a binding needs it: one request, bounded in time and size, to one address, no redirects.

use std::time::Duration;

use http::HeaderValue;
use http::header::CONTENT_TYPE;
use plangate_http::{Client, Response, SendError, SendErrorKind};
use plangate_records::automated_review::Cause;
use serde_json::Value;

use crate::failure::{Failure, message};
use crate::network::Network;

/// The most bytes of an answer that are read: a verdict of the greatest size, escaped, and what surrounds it.
const ANSWER_LIMIT: u64 = 512 * 1024;
/// The most bytes of an error that are read.
const ERROR_LIMIT: u64 = 64 * 1024;

/// Posts JSON and gives the body of a success. Of a failure, it gives what the provider said about it.
pub(crate) async fn post(
    network: Network,
    url: String,
    headers: Vec<(&'static str, HeaderValue)>,
    body: Vec<u8>,
    within: Duration,
) -> Result<Vec<u8>, Failure> {
    let sent = tokio::task::spawn_blocking(move || send(network, &url, headers, &body, within)).await;
    sent.unwrap_or_else(|_| Err(Cause::Unavailable.into()))
}

fn send(
    network: Network,
    url: &str,
    headers: Vec<(&'static str, HeaderValue)>,
    body: &[u8],
    within: Duration,
) -> Result<Vec<u8>, Failure> {
    let client = Client::restricted(within, move |uri, ip| network.check(uri, ip));
    let secret = headers.iter().find(|(_, value)| value.is_sensitive()).and_then(|(_, value)| value.to_str().ok());
    let secret = secret.and_then(|value| value.split(' ').next_back()).map(str::to_owned);
    let mut request = http::Request::post(url).header(CONTENT_TYPE, "application/json");
    for (name, value) in headers {
        request = request.header(name, value);
    }
    let response = client.send("model", request, body).map_err(failed)?;
    let status = response.status();
    let cause = match status {
        200 => return response.read(ANSWER_LIMIT).map_err(failed),
        429 => Cause::Throttled,
        408 | 500..=599 => Cause::Unavailable,
        _ => Cause::RequestRefused,
    };
    let retry_after = retry_after(&response);
    let said = if (400..500).contains(&status) {
        message(&response.read(ERROR_LIMIT).unwrap_or_default())
    } else {
        format!("HTTP status {status}")
    };
    Err(Failure { retry_after, ..Failure::from(cause).saying(&said, secret.as_deref()) })
}

/// The header `Retry-After` in seconds, as the providers send it.
fn retry_after(response: &Response) -> Option<Duration> {
    let seconds: f64 = response.header("retry-after")?.trim().parse().ok()?;
    Duration::try_from_secs_f64(seconds).ok()
}

fn failed(error: SendError) -> Failure {
    match error.kind {
        SendErrorKind::Timeout => Cause::TimedOut.into(),
        SendErrorKind::TooLarge => Cause::AnswerTooLarge.into(),
        SendErrorKind::InvalidRequest => Cause::RequestRefused.into(),
        SendErrorKind::Forbidden => Failure::from(Cause::AddressForbidden).saying(&error.detail, None),
        SendErrorKind::Connection => Cause::Unavailable.into(),
    }
}

/// `path` behind a base address.
pub(crate) fn join(base: &str, path: &str) -> String {
    format!("{}{path}", base.trim_end_matches('/'))
}

/// `body` with the fields of `more`.
pub(crate) fn merged(mut body: Value, more: Value) -> Vec<u8> {
    if let (Value::Object(body), Value::Object(more)) = (&mut body, more) {
        body.extend(more);
    }
    body.to_string().into_bytes()
}
