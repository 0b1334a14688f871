//! Addresses: which of them may get credentials, and the encoding of their parts.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use http::Uri;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

/// The addresses of `host` if it is `localhost`, a name below `localhost` (RFC 6761) or a loopback address. The
/// resolver of the C library does not know names below `localhost`.
pub fn loopback_addresses(host: &str) -> Option<Vec<IpAddr>> {
    let host = host.strip_suffix('.').unwrap_or(host).to_ascii_lowercase();
    if host == "localhost" || host.ends_with(".localhost") {
        return Some(vec![Ipv4Addr::LOCALHOST.into(), Ipv6Addr::LOCALHOST.into()]);
    }
    let bare = host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(&host);
    bare.parse().ok().filter(IpAddr::is_loopback).map(|address| vec![address])
}

/// Whether `uri` uses TLS or is on this machine.
pub fn is_protected(uri: &Uri) -> bool {
    match (uri.scheme_str(), uri.host()) {
        (Some("https"), Some(_)) => true,
        (Some("http"), Some(host)) => loopback_addresses(host).is_some(),
        _ => false,
    }
}

/// Parses the address of a service's API: no query, and TLS unless the host is exactly `localhost` or `127.0.0.1`.
pub fn service(text: &str) -> Option<Uri> {
    let uri: Uri = text.parse().ok()?;
    let is_safe = matches!((uri.scheme_str()?, uri.host()?), ("https", _) | ("http", "127.0.0.1" | "localhost"));
    (is_safe && uri.query().is_none()).then_some(uri)
}

/// Percent-encodes all characters except the unreserved ones, for a path or a query.
pub fn encoded(text: &str) -> String {
    const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(text, RESERVED).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_below_localhost_have_loopback_addresses() {
        assert!(loopback_addresses("abc.execute-api.localhost").is_some_and(|all| all.iter().all(IpAddr::is_loopback)));
        assert!(
            loopback_addresses("[::1]").is_some()
                && loopback_addresses("127.8.8.8").is_some()
                && loopback_addresses("LOCALHOST.").is_some()
        );
        assert!(loopback_addresses("10.0.0.1").is_none() && loopback_addresses("localhost.example").is_none());
    }
}
