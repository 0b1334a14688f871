//! The clients. A response with any status is a success.

use std::net::IpAddr;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use http::request::Builder;
use http::{HeaderMap, Uri};
use plangate_base::outside_call::OutsideCall;
use ureq::config::ConfigBuilder;
use ureq::tls::{Certificate, PemItem, RootCerts, TlsConfig, parse_pem};
use ureq::typestate::AgentScope;
use ureq::unversioned::resolver::DefaultResolver;
use ureq::unversioned::transport::DefaultConnector;
use ureq::{Agent, AsSendBody, Body, Error};

use crate::calls::log_call;
use crate::error::SendError;
use crate::resolver::CheckedResolver;

/// By default, ureq uses the proxy that the environment names.
pub(crate) fn config(roots: RootCerts) -> ConfigBuilder<AgentScope> {
    #[expect(
        deprecated,
        reason = "ring has no post-quantum key exchange, but it is the one C build that deny.toml allows"
    )]
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let tls = TlsConfig::builder().root_certs(roots).unversioned_rustls_crypto_provider(provider).build();
    let agent = concat!("plangate/", env!("CARGO_PKG_VERSION"));
    Agent::config_builder().http_status_as_error(false).max_redirects(0).user_agent(agent).tls_config(tls)
}

static AUTHORITIES: OnceLock<RootCerts> = OnceLock::new();

/// Makes each later [`Client::new`] of this process trust the authorities in `pem` beside Mozilla's. Only the first call counts.
///
/// # Errors
/// The text has no certificate, or a damaged one.
pub fn trust_authorities(pem: &str) -> Result<(), &'static str> {
    let mut added = Vec::new();
    // `aws ssm put-parameter` stores a file with its byte order mark, which would hide the first certificate.
    for item in parse_pem(pem.trim_start_matches('\u{feff}').as_bytes()) {
        if let PemItem::Certificate(certificate) = item.map_err(|_| "is not valid PEM")? {
            added.push(certificate);
        }
    }
    if added.is_empty() {
        return Err("has no PEM certificate");
    }
    let public = webpki_root_certs::TLS_SERVER_ROOT_CERTS.iter().map(|der| Certificate::from_der(der));
    AUTHORITIES.get_or_init(|| RootCerts::from(public.chain(added)));
    Ok(())
}

/// The client of a function. Its clones share connections.
#[derive(Debug, Clone)]
pub struct Client(Agent);

impl Client {
    /// Uses the proxy of the environment. A request takes at most `within`, from name resolution to the last byte.
    pub fn new(within: Duration) -> Self {
        let roots = AUTHORITIES.get().cloned().unwrap_or(RootCerts::WebPki);
        Self(Agent::new_with_config(config(roots).timeout_global(Some(within)).build()))
    }

    /// Connects only to addresses that `check` allows, and so uses no proxy.
    pub fn restricted(
        within: Duration,
        check: impl Fn(&Uri, IpAddr) -> Result<(), String> + Send + Sync + 'static,
    ) -> Self {
        let config = config(RootCerts::WebPki).proxy(None).timeout_global(Some(within)).build();
        let resolver = CheckedResolver { names: DefaultResolver::default(), check: Box::new(check) };
        Self(Agent::with_parts(config, DefaultConnector::default(), resolver))
    }

    /// Sends a request and waits for the head of the response. `service` names the other side in the log.
    pub fn send(&self, service: &str, head: Builder, body: impl AsSendBody) -> Result<Response, SendError> {
        let request = head.body(body).map_err(Error::Http)?;
        let (operation, began) = (format!("{service}:{}", request.method()), Instant::now());
        let result = self.0.run(request).map(Response).map_err(SendError::from);
        log_call(&to_call(&operation, result.as_ref(), began.elapsed()));
        result
    }
}

/// A response whose body has not been read.
#[derive(Debug)]
pub struct Response(pub(crate) http::Response<Body>);

impl Response {
    /// The HTTP status.
    pub fn status(&self) -> u16 {
        self.0.status().as_u16()
    }

    /// All headers.
    pub fn headers(&self) -> &HeaderMap {
        self.0.headers()
    }

    /// The first header with this name, if it is ASCII.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers().get(name)?.to_str().ok()
    }

    /// Reads the body, or fails at `limit` bytes.
    pub fn read(self, limit: u64) -> Result<Vec<u8>, SendError> {
        self.into_http(limit).map(http::Response::into_body)
    }

    /// Like [`Self::read`], with status and headers.
    pub fn into_http(mut self, limit: u64) -> Result<http::Response<Vec<u8>>, SendError> {
        let body = self.0.body_mut().with_config().limit(limit).read_to_vec();
        let body = body.map_err(|error| SendError { reached: true, ..error.into() })?;
        Ok(self.0.map(|_| body))
    }
}

/// The call that has led to this result.
pub fn to_call(operation: &str, result: Result<&Response, &SendError>, time: Duration) -> OutsideCall {
    match result {
        Ok(response) => OutsideCall::answered(operation, response.status(), |name| response.header(name), time),
        Err(error) => OutsideCall::unanswered(operation, error.fault, time),
    }
}
