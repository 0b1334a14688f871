//! The client of the CLI. It uses the proxy and the certificate authorities of the machine.

use std::env;
use std::path::Path;
use std::sync::OnceLock;
use std::time::Duration;

use http::request::Builder;
use http::{Request, Uri};
use plangate_base::outside_call::ConnectionFault;
use rustls_native_certs::{load_certs_from_paths, load_native_certs};
use ureq::tls::{Certificate, RootCerts};
use ureq::unversioned::transport::DefaultConnector;
use ureq::{Agent, AsSendBody, Proxy};

use crate::address::{is_protected, loopback_addresses};
use crate::client::{Response, config};
use crate::error::{SendError, SendErrorKind};
use crate::resolver::LoopbackResolver;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// An audit export has this many requests to one host at a time.
const MAX_IDLE_CONNECTIONS: usize = 64;
const PROXY_VARIABLES: [&str; 6] = ["HTTPS_PROXY", "https_proxy", "ALL_PROXY", "all_proxy", "HTTP_PROXY", "http_proxy"];

/// Sends requests with TLS through the proxy of the environment, and others directly.
#[derive(Debug, Default)]
pub struct WorkstationClient {
    plain: OnceLock<Agent>,
    /// Built on first use, because reading the system's certificates is slow.
    secure: OnceLock<Result<Agent, String>>,
}

impl WorkstationClient {
    /// Sends a request by TLS or to this machine, and waits for the head of the response. It takes at most `within`.
    pub fn send(&self, head: Builder, body: impl AsSendBody, within: Duration) -> Result<Response, SendError> {
        let request = head.body(body).map_err(|error| SendError::unsent(SendErrorKind::InvalidRequest, error))?;
        if !is_protected(request.uri()) {
            return Err(SendError::unsent(SendErrorKind::Forbidden, "the URL does not use HTTPS"));
        }
        self.send_to_any(request, None, within)
    }

    /// Like [`Self::send`], also without TLS: instances and containers get their AWS credentials that way.
    pub fn send_to_any(
        &self,
        request: Request<impl AsSendBody>,
        connect_within: Option<Duration>,
        within: Duration,
    ) -> Result<Response, SendError> {
        let invalid = |detail: &str| SendError::unsent(SendErrorKind::InvalidRequest, detail);
        let agent = if request.uri().scheme_str() == Some("https") {
            self.secure.get_or_init(|| root_certificates().map(new_agent)).as_ref().map_err(|detail| invalid(detail))?
        } else {
            self.plain.get_or_init(|| new_agent(RootCerts::WebPki))
        };
        // The URL can have a password, so the message does not repeat it.
        let proxy = proxy_url(request.uri(), |name| env::var(name).ok()).map(|url| Proxy::new(&url)).transpose();
        let proxy = proxy.map_err(|_| invalid("HTTPS_PROXY is not a URL like http://proxy.example.com:3128"))?;

        let has_proxy = proxy.is_some();
        let connect_within = if has_proxy { CONNECT_TIMEOUT } else { connect_within.unwrap_or(CONNECT_TIMEOUT) };
        let request = agent.configure_request(request).proxy(proxy).timeout_connect(Some(connect_within));
        agent.run(request.timeout_global(Some(within)).build()).map(Response).map_err(|error| {
            let error = explain(error.into());
            // The only host to which the client connects is the proxy.
            let is_of_proxy = has_proxy && !error.reached && error.fault != ConnectionFault::Tls;
            if is_of_proxy { SendError { fault: ConnectionFault::Proxy, ..error } } else { error }
        })
    }
}

fn new_agent(roots: RootCerts) -> Agent {
    let config = config(roots)
        .proxy(None)
        .timeout_resolve(Some(CONNECT_TIMEOUT))
        .max_idle_connections(MAX_IDLE_CONNECTIONS)
        .max_idle_connections_per_host(MAX_IDLE_CONNECTIONS);
    Agent::with_parts(config.build(), DefaultConnector::default(), LoopbackResolver::default())
}

/// Returns Mozilla's authorities, those of the system or of `SSL_CERT_FILE`, and those of `AWS_CA_BUNDLE`.
fn root_certificates() -> Result<RootCerts, String> {
    let system = load_native_certs().certs;
    let usual = system.iter().chain(webpki_root_certs::TLS_SERVER_ROOT_CERTS);
    let added = certificates_from_variable("AWS_CA_BUNDLE")?;
    Ok(RootCerts::from(usual.map(|der| Certificate::from_der(der).to_owned()).chain(added)))
}

/// Reads the PEM file that an environment variable points to, if it is set.
fn certificates_from_variable(name: &str) -> Result<Vec<Certificate<'static>>, String> {
    let Some(file) = env::var_os(name).filter(|file| !file.is_empty()) else { return Ok(Vec::new()) };

    let found = load_certs_from_paths(Some(Path::new(&file)), None).certs;
    if found.is_empty() {
        return Err(format!(
            "{name} is set to `{}`, which is not a readable PEM file with certificates",
            file.display()
        ));
    }
    Ok(found.iter().map(|der| Certificate::from_der(der).to_owned()).collect())
}

fn explain(error: SendError) -> SendError {
    if !error.detail.contains("UnknownIssuer") {
        return error;
    }

    // A stale `SSL_CERT_FILE` is harmless while Mozilla's authorities suffice, so it is only reported here.
    let invalid_store = certificates_from_variable("SSL_CERT_FILE").err();
    let advice = invalid_store.as_deref().unwrap_or(
        "behind a proxy that inspects TLS, add the proxy's certificate authority to the system, or set AWS_CA_BUNDLE \
         to its PEM file",
    );
    let detail = format!("the server's certificate is from an unknown authority ({advice})");
    SendError { fault: ConnectionFault::Tls, ..SendError::unsent(SendErrorKind::Forbidden, detail) }
}

/// ureq's own reading of `NO_PROXY` misses subdomains and entries after a space, unlike curl's and the AWS CLI's.
fn proxy_url(uri: &Uri, variable: impl Fn(&str) -> Option<String>) -> Option<String> {
    let first_set =
        |names: &[&str]| names.iter().filter_map(|name| variable(name)).find(|value| !value.trim().is_empty());
    let host = uri.host()?.to_ascii_lowercase();
    let port = format!(":{}", uri.port_u16().unwrap_or(443));
    let covers = |entry: &str| {
        let entry = entry.strip_suffix(&port).unwrap_or(entry);
        match (entry.strip_prefix('*'), entry.strip_suffix('*')) {
            (Some(suffix), _) => host.ends_with(suffix),
            (_, Some(prefix)) => host.starts_with(prefix),
            _ => !entry.is_empty() && format!(".{host}").ends_with(&format!(".{}", entry.trim_matches('.'))),
        }
    };

    let exceptions = first_set(&["NO_PROXY", "no_proxy"]).unwrap_or_default().to_ascii_lowercase();
    if uri.scheme_str() != Some("https")
        || loopback_addresses(&host).is_some()
        || exceptions.split([',', ' ']).any(covers)
    {
        return None;
    }
    first_set(&PROXY_VARIABLES).map(|url| url.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_proxy_is_read_as_people_write_it() {
        let is_proxied = |url: &str, exceptions: &str| {
            let variable = |name: &str| match name {
                "https_proxy" => Some("http://proxy:3128".to_owned()),
                "NO_PROXY" => Some(exceptions.to_owned()),
                _ => None,
            };
            proxy_url(&url.parse().unwrap(), variable).is_some()
        };
        for exceptions in
            ["*", "example.com", ".example.com", "*.example.com", "a, STS.example.com", "example.com:443", "sts.*"]
        {
            assert!(!is_proxied("https://sts.example.com/", exceptions), "{exceptions}");
        }
        for exceptions in ["", "a,,b", "ample.com", "example.com:8443", "other.example.com"] {
            assert!(is_proxied("https://sts.example.com/", exceptions), "{exceptions}");
        }
        assert!(!is_proxied("https://localhost/", "") && !is_proxied("http://credentials.example.com/", ""));
    }
}
