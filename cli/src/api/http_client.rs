//! The limits of time and size for calls of the API, uploads and downloads.

use std::io::Read;
use std::time::{Duration, Instant};

use http::{Method, Request, Uri};
use plangate_api::ApiError;
use plangate_base::outside_call::OutsideCall;
pub(crate) use plangate_http::SendError;
use plangate_http::{SendBody, WorkstationClient};

use super::verbose;
use crate::format::inert;

/// The maximum size of a response of the API, in bytes: a projection of five million bytes and the fields around it.
const RESPONSE_LIMIT: u64 = 16 * 1024 * 1024;

/// The maximum duration of a request to the API, from name resolution to the last byte.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);

/// Large transfers fail if they are slower than this, in bytes a second.
const MINIMUM_RATE: u64 = 10_000;

/// An HTTP response.
#[derive(Debug)]
pub(crate) struct Response {
    /// The HTTP status.
    pub(crate) status: u16,
    /// The body.
    pub(crate) body: Vec<u8>,
    /// What can be told of the request, if it was sent.
    pub(crate) call: Option<OutsideCall>,
}

#[derive(Debug, Default)]
pub(crate) struct HttpClient(WorkstationClient);

/// A request body that reports how many bytes were read from it.
struct Progress<'a> {
    rest: &'a [u8],
    sent: u64,
    report: &'a mut dyn FnMut(u64),
}

impl Read for Progress<'_> {
    fn read(&mut self, into: &mut [u8]) -> std::io::Result<usize> {
        let read = self.rest.read(into)?;
        self.sent += read as u64;
        (self.report)(self.sent);
        Ok(read)
    }
}

impl HttpClient {
    /// Sends a request with a small body and reads at most [`RESPONSE_LIMIT`] bytes.
    ///
    /// # Errors
    /// There is no response in time, or it is too large.
    pub(crate) fn call(
        &self,
        method: &Method,
        uri: &Uri,
        headers: &[(String, String)],
        body: &[u8],
    ) -> Result<Response, SendError> {
        if body.is_empty() && method == Method::GET {
            return self.send(method, uri, headers, None, SendBody::none(), REQUEST_TIMEOUT, RESPONSE_LIMIT);
        }
        let mut reader = body;
        let sent = SendBody::from_reader(&mut reader);
        self.send(method, uri, headers, Some(body.len() as u64), sent, REQUEST_TIMEOUT, RESPONSE_LIMIT)
    }

    /// Uploads `bytes` with `PUT`. `progress` receives the number of bytes sent so far.
    ///
    /// # Errors
    /// There is no response in time.
    pub(crate) fn upload(
        &self,
        uri: &Uri,
        headers: &[(String, String)],
        bytes: &[u8],
        progress: &mut dyn FnMut(u64),
    ) -> Result<Response, SendError> {
        let length = bytes.len() as u64;
        let mut reader = Progress { rest: bytes, sent: 0, report: progress };
        let body = SendBody::from_reader(&mut reader);
        self.send(
            &Method::PUT,
            uri,
            headers,
            Some(length),
            body,
            REQUEST_TIMEOUT + transfer_time(length),
            RESPONSE_LIMIT,
        )
    }

    /// Downloads `length` bytes, or the body of an error.
    ///
    /// # Errors
    /// There is no response in time, or it is larger.
    pub(crate) fn download(&self, uri: &Uri, length: u64) -> Result<Response, SendError> {
        self.send(
            &Method::GET,
            uri,
            &[],
            None,
            SendBody::none(),
            REQUEST_TIMEOUT + transfer_time(length),
            length.saturating_add(1).max(64 * 1024),
        )
    }

    #[expect(clippy::too_many_arguments, reason = "the three methods above are its only callers")]
    fn send(
        &self,
        method: &Method,
        uri: &Uri,
        headers: &[(String, String)],
        length: Option<u64>,
        body: SendBody<'_>,
        within: Duration,
        limit: u64,
    ) -> Result<Response, SendError> {
        let mut request = Request::builder().method(method).uri(uri);
        for (name, value) in headers {
            request = request.header(name, value);
        }
        if let Some(length) = length {
            // S3 refuses a body of unknown length.
            request = request.header(http::header::CONTENT_LENGTH, length);
        }
        let printable = |error: SendError| SendError { detail: inert(&error.detail), ..error };
        let began = Instant::now();
        let sent = self.0.send(request, body, within);
        let mut call = plangate_http::to_call(&operation(method, uri), sent.as_ref(), began.elapsed());
        let received = sent.and_then(|response| Ok((response.status(), response.read(limit)?)));
        if let Ok((400.., body)) = &received {
            call = match serde_json::from_slice::<ApiError>(body) {
                Ok(refusal) => OutsideCall { code: refusal.error.reason.code().to_owned(), ..call },
                Err(_) if is_presigned(uri) => plangate_aws::with_s3_error(call, body),
                Err(_) => with_gateway_error(call, body),
            };
        }
        verbose::report(&call);
        let (status, body) = received.map_err(printable)?;
        Ok(Response { status, body, call: Some(call) })
    }
}

/// API Gateway's bare `Forbidden` does not say that IAM has denied the request.
fn with_gateway_error(call: OutsideCall, body: &[u8]) -> OutsideCall {
    let Some(message) = gateway_message(body) else { return call };
    let told = call.clone().with_error(None, &message);
    if told.denial.as_ref().is_some_and(|denial| denial.action == call.operation) { call } else { told }
}

/// The message of a refusal by API Gateway. It can quote the request with its session token, so it is not for showing.
pub(super) fn gateway_message(body: &[u8]) -> Option<String> {
    let value: serde_json::Value = serde_json::from_slice(body).ok()?;
    Some(value.get("message").or_else(|| value.get("Message"))?.as_str()?.to_owned())
}

fn is_presigned(uri: &Uri) -> bool {
    uri.query().is_some_and(|query| query.contains("X-Amz-Signature="))
}

/// Of a path it takes only the kind of resource, such as `runs`.
fn operation(method: &Method, uri: &Uri) -> String {
    if is_presigned(uri) {
        return if method == Method::PUT { "s3:PutObject" } else { "s3:GetObject" }.to_owned();
    }
    let kind = uri.path().split('/').skip_while(|part| *part != "v1").nth(1).unwrap_or_default();
    format!("plangate:{method}:{kind}")
}

fn transfer_time(bytes: u64) -> Duration {
    Duration::from_secs(bytes / MINIMUM_RATE)
}
