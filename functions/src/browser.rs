//! Answers to browsers, for `page` and `console`.

use std::collections::BTreeMap;
use std::io::Write as _;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde::Serialize;

use crate::events::api_gateway::HttpRequest;

/// The largest projection that is shown, in bytes. Its page would be too large for a phone, too.
pub(crate) const PROJECTION_LIMIT: u64 = 16_000_000;
/// The most bytes of a body. Lambda allows an answer of 6 MB.
const BODY_LIMIT: usize = 5_900_000;

/// An answer to API Gateway.
#[derive(Serialize)]
#[cfg_attr(test, derive(Debug))]
#[serde(rename_all = "camelCase")]
pub(crate) struct BrowserAnswer {
    pub(crate) status_code: u16,
    pub(crate) headers: BTreeMap<&'static str, String>,
    /// The values of `Set-Cookie`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) cookies: Vec<String>,
    pub(crate) body: String,
    pub(crate) is_base64_encoded: bool,
}

impl BrowserAnswer {
    /// A page with this content security policy. It is neither cached nor indexed.
    pub(crate) fn html(status_code: u16, body: String, policy: &str) -> Self {
        let headers = [
            ("content-type", "text/html; charset=utf-8"),
            ("content-security-policy", policy),
            ("cache-control", "no-store"),
            ("x-robots-tag", "noindex, nofollow"),
            ("referrer-policy", "no-referrer"),
            ("x-content-type-options", "nosniff"),
        ];
        let headers = headers.into_iter().map(|(name, value)| (name, value.to_owned())).collect();
        Self { status_code, headers, cookies: Vec::new(), body, is_base64_encoded: false }
    }

    /// The same with a further header, or another value of one.
    pub(crate) fn with(mut self, name: &'static str, value: impl Into<String>) -> Self {
        self.headers.insert(name, value.into());
        self
    }

    /// The same with gzip, if the browser takes that.
    pub(crate) fn compressed_for(self, request: &HttpRequest) -> Self {
        let takes_gzip = request.header("accept-encoding").is_some_and(|accepted| accepted.contains("gzip"));
        match takes_gzip.then(|| gzip(&self.body)).flatten() {
            Some(bytes) => {
                Self { body: STANDARD.encode(bytes), is_base64_encoded: true, ..self }.with("content-encoding", "gzip")
            }
            None => self,
        }
    }

    /// Whether Lambda passes the answer on. Its body is a JSON text, in which some characters need two bytes.
    pub(crate) fn fits(&self) -> bool {
        let escaped = self.body.bytes().filter(|byte| matches!(byte, b'"' | b'\\' | b'\n' | b'\r')).count();
        self.body.len() + escaped <= BODY_LIMIT
    }
}

/// `None` if there is no memory for it, which then fails elsewhere.
fn gzip(text: &str) -> Option<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(text.as_bytes()).ok()?;
    encoder.finish().ok()
}
