//! The address of the API, and those of its routes.

use http::Uri;
use plangate_http::address::{encoded, is_protected};

use crate::error::CliError;
use crate::format::inert;

/// The validated address of the API, to which paths are added.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct BaseAddress {
    origin: String,
    prefix: String,
    host: String,
}

impl BaseAddress {
    /// The address without a slash at its end.
    pub(crate) fn url(&self) -> String {
        format!("{}{}", self.origin, self.prefix)
    }

    /// Parses and validates the address.
    ///
    /// # Errors
    /// The address is not absolute, has parts besides scheme, host, port and a simple path, or uses HTTP to another
    /// machine.
    pub(crate) fn parse(text: &str) -> Result<Self, CliError> {
        let shown = inert(text);
        let refuse = |problem: &str| CliError::Usage(format!("the API URL `{shown}` {problem}"));
        let uri: Uri = text
            .trim()
            .parse()
            .map_err(|_| refuse("is not a valid URL; expected something like `https://abc.example`"))?;
        let (Some(scheme), Some(authority)) = (uri.scheme_str(), uri.authority()) else {
            return Err(refuse("does not start with `https://`"));
        };
        if authority.as_str().contains('@') {
            // The message does not quote the address, because it may contain a password.
            return Err(CliError::Usage("the API URL contains a user name; remove it".to_owned()));
        }
        if uri.query().is_some() {
            return Err(refuse("has a query string; remove it"));
        }
        if !is_protected(&uri) {
            return Err(refuse("must start with `https://`, because the host is not localhost"));
        }
        let prefix = uri.path().trim_end_matches('/');
        let plain = |c: char| c.is_ascii_alphanumeric() || "/-_.~$".contains(c);
        if !prefix.chars().all(plain) || prefix.contains("//") || prefix.split('/').any(|part| part == "..") {
            return Err(refuse(
                "has a path with characters that are not allowed: use only letters, digits and `/-_.~$`, without `//` or `..`. Correct PLANGATE_API or --api",
            ));
        }
        let host = authority.host().to_ascii_lowercase();
        let default = if scheme == "https" { 443 } else { 80 };
        let port = authority.port_u16().filter(|port| *port != default);
        let origin = port.map_or_else(|| format!("{scheme}://{host}"), |port| format!("{scheme}://{host}:{port}"));
        Ok(Self { origin, prefix: prefix.to_owned(), host })
    }

    /// Scheme, host and port, for messages.
    pub(crate) fn origin(&self) -> &str {
        &self.origin
    }

    /// The region in the host name, if AWS assigned the name.
    pub(crate) fn region(&self) -> Option<&str> {
        let mut parts = self.host.split('.').skip_while(|part| *part != "execute-api").skip(1);
        let region = parts.next()?;
        (parts.next() == Some("amazonaws")).then_some(region)
    }

    /// Adds path segments and a query. Both are encoded as in RFC 3986, so that the address and its canonical form have
    /// the same signature.
    ///
    /// # Errors
    /// The result is not an address, which encoded parts make impossible.
    pub(crate) fn join(&self, segments: &[&str], query: &[(&str, &str)]) -> Result<Uri, CliError> {
        let mut text = format!("{}{}", self.origin, self.prefix);
        for segment in segments {
            text.push('/');
            text += &encoded(segment);
        }
        for (number, (name, value)) in query.iter().enumerate() {
            text.push(if number == 0 { '?' } else { '&' });
            text += &format!("{}={}", encoded(name), encoded(value));
        }
        text.parse().map_err(|_| CliError::Usage(format!("`{}` is not a valid URL", inert(&text))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_http_is_accepted_only_for_this_machine() {
        for good in [
            "https://abc.execute-api.eu-central-1.amazonaws.com",
            "http://127.0.0.1:4566",
            "http://abc.execute-api.localhost:4566/",
            "http://localhost",
            "http://[::1]:80/prod",
        ] {
            assert!(BaseAddress::parse(good).is_ok(), "`{good}`");
        }
        for bad in [
            "",
            "abc.example",
            "ftp://abc.example",
            "http://abc.example",
            "http://localhost.example",
            "http://notlocalhost",
            "https://abc.example/?x=1",
            "https://abc.example/a/../b",
            "https://ana:hunter2@abc.example",
        ] {
            let error = BaseAddress::parse(bad).unwrap_err().to_string();
            assert!(!error.contains("hunter2"), "{error}");
        }
    }

    #[test]
    fn addresses_are_normalized_and_encoded() {
        let base = BaseAddress::parse("https://ABC.example:443/prod/").unwrap();
        let uri = base.join(&["v1", "runs"], &[("workspace", "ws-1"), ("cursor", "a b/+=é")]).unwrap();
        assert_eq!(uri, "https://abc.example/prod/v1/runs?workspace=ws-1&cursor=a%20b%2F%2B%3D%C3%A9");
        assert_eq!(base.join(&["v1", "../x"], &[]).unwrap(), "https://abc.example/prod/v1/..%2Fx");
    }

    #[test]
    fn region_comes_from_a_host_name_of_aws() {
        let region = |text: &str| BaseAddress::parse(text).unwrap().region().map(str::to_owned);
        assert_eq!(region("https://abc.execute-api.eu-central-1.amazonaws.com").as_deref(), Some("eu-central-1"));
        assert_eq!(region("https://abc.execute-api.cn-north-1.amazonaws.com.cn").as_deref(), Some("cn-north-1"));
        assert_eq!(region("http://abc.execute-api.localhost:4566"), None);
        assert_eq!(region("https://gate.example"), None);
    }
}
