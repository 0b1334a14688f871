//! The style and the script of all pages, and the policy that permits nothing else.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_base::digest::Digest;

/// The style of all pages.
pub const STYLE: &str = include_str!("page.css");
/// Their script.
pub const SCRIPT: &str = include_str!("page.js");

/// The content security policy of the page, which permits its style and its script. A server can send it as a header, too.
pub fn content_security_policy() -> String {
    format!(
        "default-src 'none'; style-src {}; script-src {}; base-uri 'none'; form-action 'none'",
        hash_source(STYLE),
        hash_source(SCRIPT)
    )
}

/// The source in a content security policy that permits exactly this style or script.
pub fn hash_source(text: &str) -> String {
    format!("'sha256-{}'", STANDARD.encode(Digest::of(text.as_bytes()).raw()))
}
