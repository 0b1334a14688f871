//! Tells of each request of the SDK and its result, and lets errors keep their cause. The SDK's own errors lack the operation.

use std::time::Instant;

use aws_smithy_runtime_api::client::http::{
    HttpClient as _, HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::{ConnectorError, SdkError};
use aws_smithy_types::body::SdkBody;
use aws_smithy_types::byte_stream::ByteStream;
use plangate_base::outside_call::{ConnectionFault, OutsideCall};
use serde_json::Value;

use crate::service::error_code;
use crate::xml;

/// The parameters of S3's requests that name an operation, for a `GET`.
const S3_READS: [(&str, &str); 3] =
    [("list-type", "ListObjectsV2"), ("versions", "ListObjectVersions"), ("encryption", "GetBucketEncryption")];

/// The client, with `report` called after each attempt.
pub fn observed(client: SharedHttpClient, report: fn(&OutsideCall)) -> SharedHttpClient {
    http_client_fn(move |settings, components| {
        SharedHttpConnector::new(Observer { inner: client.http_connector(settings, components), report })
    })
}

/// The call behind an error of an [`observed`] client. `None` if no request was sent, as without credentials.
pub fn failed_call<E>(error: &SdkError<E, HttpResponse>) -> Option<OutsideCall> {
    match error {
        SdkError::DispatchFailure(failure) => {
            let first: &(dyn std::error::Error + 'static) = failure.as_connector_error()?;
            let mut chain = std::iter::successors(Some(first), |error| error.source());
            chain.find_map(|error| Some(error.downcast_ref::<Unanswered>()?.call.clone()))
        }
        _ => error.raw_response()?.extension::<OutsideCall>().cloned(),
    }
}

/// Describes an error of S3 for a presigned request, which does not pass the SDK.
pub fn with_s3_error(call: OutsideCall, body: &[u8]) -> OutsideCall {
    let text = String::from_utf8_lossy(body);
    call.with_error(xml::text(&text, "Code").as_deref(), &xml::text(&text, "Message").unwrap_or_default())
}

#[derive(Debug, thiserror::Error)]
#[error("{call}")]
struct Unanswered {
    call: OutsideCall,
    source: ConnectorError,
}

#[derive(Debug)]
struct Observer {
    inner: SharedHttpConnector,
    report: fn(&OutsideCall),
}

impl HttpConnector for Observer {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let (operation, began, report) = (operation(&request), Instant::now(), self.report);
        let sent = self.inner.call(request);
        HttpConnectorFuture::new(async move {
            let mut response = sent.await.map_err(|error| {
                let fault = if error.is_timeout() { ConnectionFault::Timeout } else { ConnectionFault::of(&error) };
                let call = OutsideCall::unanswered(&operation, fault, began.elapsed());
                report(&call);
                with_call(error, call)
            })?;

            let status = response.status().as_u16();
            let mut call =
                OutsideCall::answered(&operation, status, |name| response.headers().get(name), began.elapsed());
            if status >= 300 {
                let body = ByteStream::new(response.take_body()).collect().await;
                *response.body_mut() =
                    SdkBody::from(body.map_err(|error| ConnectorError::io(error.into()))?.into_bytes());
                let (code, message) = (error_code(&response), message(&response));
                // Any other text is not from AWS, but from a proxy.
                if code.is_some() || message.is_some() || response.body().bytes().is_some_and(<[u8]>::is_empty) {
                    call = call.with_error(code.as_deref(), &message.unwrap_or_default());
                }
                response.add_extension(call.clone());
            }
            report(&call);
            Ok(response)
        })
    }
}

/// The kind decides whether the SDK tries again, so it stays.
fn with_call(source: ConnectorError, call: OutsideCall) -> ConnectorError {
    let (is_timeout, is_io, is_user, other) =
        (source.is_timeout(), source.is_io(), source.is_user(), source.as_other());
    let error = Box::new(Unanswered { call, source });
    if is_timeout {
        ConnectorError::timeout(error)
    } else if is_io {
        ConnectorError::io(error)
    } else if is_user {
        ConnectorError::user(error)
    } else {
        ConnectorError::other(error, other)
    }
}

fn message(response: &HttpResponse) -> Option<String> {
    let body = response.body().bytes()?;
    match serde_json::from_slice::<Value>(body) {
        Ok(json) => ["message", "Message"].iter().find_map(|name| Some(json.get(name)?.as_str()?.to_owned())),
        Err(_) => xml::text(str::from_utf8(body).ok()?, "Message"),
    }
}

/// `SERVICE:OPERATION`, from the signature and from what each protocol has. It takes nothing from a path.
fn operation(request: &HttpRequest) -> String {
    let scope = request.headers().get("authorization").and_then(|value| value.split('/').nth(3));
    let service = scope.unwrap_or("credentials");
    let in_target = request.headers().get("x-amz-target").and_then(|target| target.rsplit('.').next());
    let in_form = || {
        if service == "s3" {
            return None;
        }
        let form = str::from_utf8(request.body().bytes()?.strip_prefix(b"Action=")?).ok()?;
        form.split('&').next()
    };
    let name = in_target.or_else(in_form).unwrap_or(match (service, request.method()) {
        ("s3", "GET") => s3_read(request.uri()),
        ("s3", "HEAD") => "HeadObject",
        ("s3", "PUT") => "PutObject",
        ("s3", "DELETE") => "DeleteObject",
        ("lambda", "GET") => "GetFunction",
        ("lambda", _) => "Invoke",
        ("bedrock", _) => "Converse",
        (_, method) => method,
    });
    format!("{service}:{name}")
}

fn s3_read(uri: &str) -> &'static str {
    let query = uri.split_once('?').map_or("", |(_, query)| query);
    let names = Vec::from_iter(query.split('&').filter_map(|pair| pair.split('=').next()));
    S3_READS.into_iter().find(|(name, _)| names.contains(name)).map_or("GetObject", |(_, operation)| operation)
}
