//! HTTP client with limits for time and size and without redirects.

use std::io::Read;
use std::net::SocketAddr;
use std::time::Duration;

use http::{Method, Request, Uri};
use plangate_wire::{RELEASE_HEADER, Release};
use ureq::unversioned::resolver::{DefaultResolver, ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{DefaultConnector, NextTimeout};
use ureq::{Agent, Error, Proxy, SendBody, Timeout};

use super::address;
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
    /// The release of the control plane, if it states one.
    pub(crate) release: Option<Release>,
    /// The body.
    pub(crate) body: Vec<u8>,
}

/// The failure of a request without a response.
#[derive(Debug)]
pub(crate) struct SendError {
    /// Whether the server may have received the request.
    pub(crate) reached: bool,
    /// The cause in one line.
    pub(crate) detail: String,
}

/// The client.
#[derive(Debug)]
pub(crate) struct HttpClient {
    agent: Agent,
}

/// Resolves names below `localhost` to this machine (RFC 6761), and all other names as usual.
#[derive(Debug, Default)]
struct LoopbackResolver(DefaultResolver);

impl Resolver for LoopbackResolver {
    fn resolve(
        &self,
        uri: &Uri,
        config: &ureq::config::Config,
        timeout: NextTimeout,
    ) -> Result<ResolvedSocketAddrs, Error> {
        let Some(addresses) = uri.host().and_then(address::loopback_addresses) else {
            // The request was not sent if the name cannot be resolved.
            return self.0.resolve(uri, config, timeout).map_err(|error| match error {
                Error::Io(_) => Error::HostNotFound,
                other => other,
            });
        };
        let port = uri.port_u16().unwrap_or(if uri.scheme_str() == Some("https") { 443 } else { 80 });
        let mut resolved = self.empty();
        for ip in addresses {
            resolved.push(SocketAddr::new(ip, port));
        }
        Ok(resolved)
    }
}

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
    /// A client that uses the proxy settings of the environment.
    pub(crate) fn new() -> Self {
        let config = Agent::config_builder()
            .http_status_as_error(false)
            .max_redirects(0)
            .proxy(Proxy::try_from_env())
            .timeout_resolve(Some(Duration::from_secs(10)))
            .timeout_connect(Some(Duration::from_secs(10)))
            .user_agent(concat!("plangate/", env!("CARGO_PKG_VERSION")))
            .build();
        Self { agent: Agent::with_parts(config, DefaultConnector::default(), LoopbackResolver::default()) }
    }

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
        if !address::is_protected(uri) {
            return Err(SendError { reached: false, detail: "the address is not protected by TLS".to_owned() });
        }
        let mut request = Request::builder().method(method).uri(uri);
        for (name, value) in headers {
            request = request.header(name, value);
        }
        if let Some(length) = length {
            // S3 refuses a body of unknown length.
            request = request.header(http::header::CONTENT_LENGTH, length);
        }
        let request = request.body(body).map_err(|error| SendError { reached: false, detail: error.to_string() })?;
        let mut configured = self.agent.configure_request(request).timeout_global(Some(within));
        if uri.host().and_then(address::loopback_addresses).is_some() {
            configured = configured.proxy(None);
        }
        let mut response = self.agent.run(configured.build()).map_err(failed)?;
        let status = response.status().as_u16();
        let release = response.headers().get(RELEASE_HEADER).and_then(|text| Release::parse(text.to_str().ok()?));
        let body = response.body_mut().with_config().limit(limit).read_to_vec().map_err(|error| {
            // The server has received the request, so only the response is lost.
            SendError { reached: true, ..failed(error) }
        })?;
        Ok(Response { status, release, body })
    }
}

fn transfer_time(bytes: u64) -> Duration {
    Duration::from_secs(bytes / MINIMUM_RATE)
}

fn failed(error: Error) -> SendError {
    use std::io::ErrorKind;
    let unsent = match &error {
        Error::HostNotFound | Error::ConnectionFailed | Error::ConnectProxyFailed(_) | Error::Tls(_) => true,
        Error::Rustls(_) | Error::BadUri(_) | Error::TlsRequired | Error::InvalidProxyUrl => true,
        Error::Timeout(at) => matches!(at, Timeout::Resolve | Timeout::Connect),
        Error::Io(error) => matches!(
            error.kind(),
            ErrorKind::ConnectionRefused | ErrorKind::NetworkUnreachable | ErrorKind::HostUnreachable
        ),
        _ => false,
    };
    let detail = match &error {
        Error::HostNotFound => "the host was not found".to_owned(),
        Error::Timeout(_) => "no response in time".to_owned(),
        Error::Io(error) if error.kind() == ErrorKind::ConnectionRefused => "the connection was refused".to_owned(),
        Error::Io(error) if matches!(error.kind(), ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset) => {
            "the connection was closed".to_owned()
        }
        Error::Protocol(_) => "the connection was closed during the response".to_owned(),
        // The message does not quote the address, because a presigned address is a credential.
        Error::BadUri(_) => "the address is invalid".to_owned(),
        Error::BodyExceedsLimit(limit) => format!("the response has more than {limit} bytes"),
        other => other.to_string(),
    };
    SendError { reached: !unsent, detail: inert(&detail) }
}
