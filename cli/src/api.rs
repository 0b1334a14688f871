//! Client of plangate's API: paths, JSON, refusals and retries.

pub(crate) mod address;
pub(crate) mod credentials;
mod http_client;
pub(crate) mod objects;
pub(crate) mod parallel;
pub(crate) mod parameters;
pub(crate) mod random_ids;
pub(crate) mod s3_object;
pub(crate) mod sdk_connector;
pub(crate) mod settings;
pub(crate) mod signer;
mod upgrade_wait;
pub(crate) mod verbose;

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use http::{Method, Uri};
use plangate_api::{ApiError, ErrorCode, RELEASE_HEADER, Release, RunAnswer, RunView, Shapes};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::outside_call::OutsideCall;
use plangate_http::SendErrorKind;
use plangate_http::address::loopback_addresses;
use plangate_terminal::style::Tone;
use serde::Serialize;
use serde::de::DeserializeOwned;

use self::address::BaseAddress;
use self::http_client::{HttpClient, Response, SendError};
use self::signer::Signer;
use self::upgrade_wait::{MAX_WAIT_MINUTES, UpgradeWait};
use crate::error::{CHECK_NETWORK, CliError};
use crate::format::inert;
use crate::output::console::Console;

/// How often a request is sent at most, except during an upgrade.
pub(crate) const ATTEMPTS: u32 = 6;

/// When a request may be sent again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RetryPolicy {
    /// After any failure, because the request only reads or has an id of its own.
    Idempotent,
    /// Only if the request before did certainly not take effect.
    OnlyIfNotReceived,
}

/// The API of one control plane.
pub(crate) struct Api<'a> {
    base: BaseAddress,
    client: HttpClient,
    signer: Signer,
    console: &'a Console,
    /// The places in answers of a newer control plane that this program could not read.
    unread: Mutex<BTreeSet<String>>,
    upgrade: UpgradeWait,
}

impl<'a> Api<'a> {
    /// A client that signs its requests with the credentials of the AWS credential chain.
    ///
    /// # Errors
    /// There is no region or no credential provider.
    pub(crate) fn new(base: BaseAddress, console: &'a Console) -> Result<Self, CliError> {
        let signer = Signer::from_chain("execute-api", base.region())?;
        Ok(Self {
            base,
            client: HttpClient::default(),
            signer,
            console,
            unread: Mutex::default(),
            upgrade: UpgradeWait::default(),
        })
    }

    /// The region in the API's host name, if AWS assigned the name.
    pub(crate) fn region(&self) -> Option<&str> {
        self.base.region()
    }

    /// Sends a `GET` request.
    ///
    /// # Errors
    /// The API refuses, does not respond, or responds with another type.
    pub(crate) fn get<T: DeserializeOwned>(&self, path: &[&str], query: &[(&str, &str)]) -> Result<T, CliError> {
        self.decode(&Method::GET, path, &self.get_raw(path, query)?)
    }

    /// Sends a `GET` request and returns the exact bytes of the response.
    pub(crate) fn get_raw(&self, path: &[&str], query: &[(&str, &str)]) -> Result<Vec<u8>, CliError> {
        let answer = self.request(&Method::GET, &self.base.join(path, query)?, &[], RetryPolicy::Idempotent);
        answer.map_err(|error| match (error, path) {
            // Details name an unknown caller. Then the run is not the problem.
            (CliError::Refused(mut body), ["v1", "runs", run])
                if body.reason == ErrorCode::NotPermitted && body.details.is_null() =>
            {
                body.message = format!("run `{run}` does not exist, or you are not allowed to read it");
                CliError::Refused(body)
            }
            (error, _) => error,
        })
    }

    /// Reads a run.
    pub(crate) fn run(&self, run: &RunId) -> Result<RunView, CliError> {
        let mut view = self.get::<RunAnswer>(&["v1", "runs", run.as_str()], &[])?.run;
        view.is_for_signer = view.run.approvers().is_some() && !view.run.status.is_terminal();
        Ok(view)
    }

    /// Sends a request with a JSON body.
    ///
    /// # Errors
    /// As [`Api::get`], or the response was lost and the request must not be repeated.
    pub(crate) fn send<T: DeserializeOwned>(
        &self,
        method: &Method,
        path: &[&str],
        body: &impl Serialize,
        retry: RetryPolicy,
    ) -> Result<T, CliError> {
        self.send_with_query(method, path, &[], body, retry)
    }

    /// The same with parameters in the address.
    pub(crate) fn send_with_query<T: DeserializeOwned>(
        &self,
        method: &Method,
        path: &[&str],
        query: &[(&str, &str)],
        body: &impl Serialize,
        retry: RetryPolicy,
    ) -> Result<T, CliError> {
        let body = serde_json::to_vec(body).map_err(|error| CliError::Machine(error.to_string()))?;
        self.decode(method, path, &self.request(method, &self.base.join(path, query)?, &body, retry)?)
    }

    /// Sends a `DELETE` request with an id of its own.
    pub(crate) fn delete<T: DeserializeOwned>(&self, path: &[&str], query: &[(&str, &str)]) -> Result<T, CliError> {
        let body = self.request(&Method::DELETE, &self.base.join(path, query)?, &[], RetryPolicy::Idempotent)?;
        self.decode(&Method::DELETE, path, &body)
    }

    /// Uploads `bytes` to a presigned address, with the headers that its signature covers. `progress` receives the
    /// number of bytes sent so far.
    pub(crate) fn upload(
        &self,
        address: &str,
        headers: &[(String, String)],
        bytes: &[u8],
        progress: &mut dyn FnMut(u64),
    ) -> Result<(), CliError> {
        let uri = presigned(address)?;
        // The HTTP client adds these two headers itself.
        let own = |name: &str| name.eq_ignore_ascii_case("host") || name.eq_ignore_ascii_case("content-length");
        let headers: Vec<_> = headers.iter().filter(|(name, _)| !own(name)).cloned().collect();
        let response =
            self.retry(&origin(&uri), RetryPolicy::Idempotent, || self.client.upload(&uri, &headers, bytes, progress))?;
        match response.status {
            // 412: the same bundle was uploaded meanwhile. The control plane verifies its digest before it uses it.
            200..300 | 412 => Ok(()),
            status => Err(CliError::Upload {
                status,
                call: response.call.as_ref().map(|call| Box::new(call.into())),
                message: response.call.map(|call| call.to_string()).unwrap_or_default(),
            }),
        }
    }

    /// Downloads `length` bytes from a presigned address and verifies their digest.
    ///
    /// # Errors
    /// S3 does not respond, or the bytes have another digest.
    pub(crate) fn download(&self, address: &str, length: u64, digest: Digest) -> Result<Vec<u8>, CliError> {
        let uri = presigned(address)?;
        let response = self.retry(&origin(&uri), RetryPolicy::Idempotent, || self.client.download(&uri, length))?;
        if !(200..300).contains(&response.status) {
            let detail = format!("status {}", response.status);
            return Err(CliError::NoResponse { place: origin(&uri), detail, next: CHECK_NETWORK });
        }
        let found = Digest::of(&response.body);
        if found == digest {
            Ok(response.body)
        } else {
            Err(CliError::DigestMismatch { what: "downloaded file", expected: digest, found })
        }
    }

    /// Parses a response. One of a later release is read without what this program does not know.
    fn decode<T: DeserializeOwned>(&self, method: &Method, path: &[&str], body: &[u8]) -> Result<T, CliError> {
        // Through a `Value`, because serde cannot read arbitrary-precision numbers directly into flattened records.
        let mut answer: serde_json::Value = self.decode_exact(body)?;
        if let Ok(known) = T::deserialize(&answer) {
            return Ok(known);
        }
        let unknown = Shapes::current().fit_answer(method.as_str(), path, &mut answer);
        let fitted = T::deserialize(&answer).map_err(|error| self.unexpected(&error))?;
        let mut unread = self.unread.lock().unwrap_or_else(PoisonError::into_inner);
        let first = unknown.iter().find(|unknown| unknown.code.is_some()).or(unknown.first());
        if unread.is_empty()
            && let Some(first) = first
        {
            self.console.note(&inert(&format!(
                "your plangate installation is newer than this CLI: update the CLI to see {first}"
            )));
        }
        unread.extend(unknown.into_iter().map(|unknown| unknown.place));
        Ok(fitted)
    }

    /// Requires that all was read of what a run's record says about its apply.
    ///
    /// # Errors
    /// A part of it is of a later release.
    pub(crate) fn require_whole_change(&self) -> Result<(), CliError> {
        let unread = self.unread.lock().unwrap_or_else(PoisonError::into_inner);
        let is_of_change =
            |place: &&String| ["run.kind", "run.options", "run.providers"].iter().any(|part| place.starts_with(part));
        unread
            .iter()
            .find(is_of_change)
            .map_or(Ok(()), |place| Err(CliError::Projection(format!("`{}` is unknown", inert(place)))))
    }

    /// Parses a response whose parts keep their exact bytes.
    ///
    /// # Errors
    /// The response is not of the type.
    pub(crate) fn decode_exact<T: DeserializeOwned>(&self, body: &[u8]) -> Result<T, CliError> {
        serde_json::from_slice(body).map_err(|error| self.unexpected(&error))
    }

    fn unexpected(&self, error: &serde_json::Error) -> CliError {
        let kind = match error.classify() {
            serde_json::error::Category::Data => "a missing or unexpected field",
            _ => "not JSON",
        };
        CliError::UnexpectedResponse { place: self.base.origin().to_owned(), detail: kind.to_owned() }
    }

    fn request(&self, method: &Method, uri: &Uri, body: &[u8], retry: RetryPolicy) -> Result<Vec<u8>, CliError> {
        const JSON: (&str, &str) = ("content-type", "application/json");
        let once = || -> Result<Result<Response, SendError>, CliError> {
            let headers: &[_] = if body.is_empty() { &[] } else { &[JSON] };
            let mut signed = self.signer.headers(method, uri, headers, body, SystemTime::now())?;
            signed.extend(headers.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
            signed.push((RELEASE_HEADER.to_owned(), Release::CURRENT.to_string()));
            Ok(self.client.call(method, uri, &signed, body))
        };
        // Each attempt has a new signature, because a signature expires after minutes. Signing can fail too; that is
        // not retried.
        let mut failure = None;
        let response = self.retry(self.base.origin(), retry, || match once() {
            Ok(outcome) => outcome,
            Err(error) => {
                failure = Some(error);
                Ok(Response { status: 0, body: Vec::new(), call: None })
            }
        })?;
        if let Some(error) = failure {
            return Err(error);
        }
        if !(200..300).contains(&response.status) {
            return Err(refusal(&response));
        }
        self.upgrade.end();
        Ok(response.body)
    }

    /// Whether the API is on this machine.
    pub(crate) fn is_sandbox(&self) -> bool {
        self.base.join(&[], &[]).is_ok_and(|url| url.host().and_then(loopback_addresses).is_some())
    }

    /// Sends a request until the response is final, as far as `policy` permits.
    fn retry(
        &self,
        place: &str,
        policy: RetryPolicy,
        mut send: impl FnMut() -> Result<Response, SendError>,
    ) -> Result<Response, CliError> {
        let mut attempt = 1;
        loop {
            let outcome = send();
            // The API refuses before it does anything, so every request can be repeated.
            if outcome.as_ref().is_ok_and(reports_upgrade) {
                self.wait_for_upgrade()?;
                attempt = 1;
                continue;
            }

            let Temporary { temporary, harmless, detail } = match &outcome {
                Ok(response) => Temporary::of(response),
                Err(error) => Temporary {
                    temporary: !matches!(error.kind, SendErrorKind::Forbidden | SendErrorKind::InvalidRequest),
                    harmless: !error.reached,
                    detail: error.detail.clone(),
                },
            };
            let repeatable = harmless || policy == RetryPolicy::Idempotent;
            if !temporary || !repeatable || attempt == ATTEMPTS {
                return match outcome {
                    Ok(response) if repeatable || !temporary => Ok(response),
                    Err(error) if repeatable => Err(CliError::no_response(place, &error)),
                    _ => Err(CliError::ResponseLost { detail }),
                };
            }
            attempt += 1;
            let message = format!("`{place}`: {detail}; trying again ({attempt} of {ATTEMPTS})");
            self.console.note(&self.console.err_paint.tone(Tone::Dim, &message));
            std::thread::sleep(pause(attempt));
        }
    }

    fn wait_for_upgrade(&self) -> Result<(), CliError> {
        let announce = || {
            let message = format!("plangate is being upgraded; waiting up to {MAX_WAIT_MINUTES} minutes for it");
            self.console.note(&message);
        };
        let pause = self.upgrade.next_pause(Instant::now(), announce);
        std::thread::sleep(pause.ok_or(CliError::StillUpgrading { minutes: MAX_WAIT_MINUTES })?);
        Ok(())
    }
}

fn reports_upgrade(response: &Response) -> bool {
    serde_json::from_slice(&response.body).is_ok_and(|ApiError { error }| {
        error.reason == ErrorCode::Unavailable && error.details.get("upgrading") == Some(&true.into())
    })
}

/// Whether the same request can succeed later.
struct Temporary {
    temporary: bool,
    /// Whether the request certainly changed nothing.
    harmless: bool,
    detail: String,
}

impl Temporary {
    fn of(response: &Response) -> Self {
        if let Ok(error) = serde_json::from_slice::<ApiError>(&response.body) {
            let unavailable = error.error.reason == ErrorCode::Unavailable;
            return Self { temporary: unavailable, harmless: unavailable, detail: "plangate is busy".to_owned() };
        }
        match response.status {
            429 => Self { temporary: true, harmless: true, detail: "too many requests".to_owned() },
            status @ (502..=504) => Self { temporary: true, harmless: false, detail: format!("status {status}") },
            _ => Self { temporary: false, harmless: true, detail: String::new() },
        }
    }
}

/// The pause before an attempt: half a second, then twice as long each time.
pub(crate) fn pause(attempt: u32) -> Duration {
    Duration::from_millis(125 * (1 << attempt.min(6)))
}

/// The error for a response that is not a success.
fn refusal(response: &Response) -> CliError {
    let status = response.status;
    if let Ok(ApiError { error }) = serde_json::from_slice(&response.body) {
        return CliError::Refused(Box::new(error));
    }
    let body: serde_json::Value = serde_json::from_slice(&response.body).unwrap_or_default();
    let text = |pointer| body.pointer(pointer).and_then(serde_json::Value::as_str).map(inert);
    if let (Some(reason), Some(message)) = (text("/error/reason"), text("/error/message")) {
        return CliError::UnknownRefusal { status, reason, message };
    }
    let cause = response.call.as_ref().filter(|call| call.denial.is_some() || call.advice().is_some());
    let message = cause.map_or_else(|| status_name(response), OutsideCall::to_string);
    let next = match status {
        401 | 403 => {
            "check your AWS credentials, your execute-api:Invoke permission, the region and this machine's clock"
        }
        404 => "check PLANGATE_API",
        429 | 500..600 => "try again",
        _ => "check PLANGATE_API and the version of this CLI",
    };
    let next = response.call.as_ref().and_then(OutsideCall::advice).unwrap_or(next);
    CliError::RequestRefused { status, message, call: cause.map(|call| Box::new(call.into())), next }
}

fn presigned(address: &str) -> Result<Uri, CliError> {
    address.parse().map_err(|_| CliError::unexpected_response("an invalid URL"))
}

/// Scheme and host of a presigned address. The rest must not be shown, because it contains a signature.
fn origin(uri: &Uri) -> String {
    format!("{}://{}", uri.scheme_str().unwrap_or_default(), uri.authority().map_or("", |authority| authority.as_str()))
}

/// The message of API Gateway, if that is only the name of its status. Any other can quote the request.
fn status_name(response: &Response) -> String {
    let name = http::StatusCode::from_u16(response.status).ok().and_then(|status| status.canonical_reason());
    http_client::gateway_message(&response.body).filter(|message| Some(message.as_str()) == name).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn origin_of_a_presigned_address_has_no_signature() {
        let uri = presigned("https://bucket.s3.amazonaws.com/key?X-Amz-Signature=abc").unwrap();
        assert_eq!(origin(&uri), "https://bucket.s3.amazonaws.com");
    }

    #[test]
    fn all_pauses_together_take_5_to_30_seconds() {
        let all: Duration = (2..=ATTEMPTS).map(pause).sum();
        assert!(all > Duration::from_secs(5) && all < Duration::from_secs(30), "{all:?}");
    }
}
