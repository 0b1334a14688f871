//! The form that Slack sends: one field, `payload`.

use percent_encoding::percent_decode;

/// The value of the one field `payload` of a form in `application/x-www-form-urlencoded`.
pub(crate) fn payload(body: &[u8]) -> Option<Vec<u8>> {
    let value = std::str::from_utf8(body).ok()?.strip_prefix("payload=")?;
    // The decoder would pass malformed text on.
    let is_one_field = value.bytes().all(|b| b.is_ascii_graphic() && !b"&=".contains(&b));
    let is_escape = |rest: &str| rest.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    let is_valid = is_one_field && value.split('%').skip(1).all(is_escape);
    is_valid.then(|| percent_decode(value.replace('+', " ").as_bytes()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_field_is_decoded_and_anything_else_is_refused() {
        assert_eq!(payload(b"payload=%7B%22a%22%3A+1%7d").unwrap(), br#"{"a": 1}"#);
        assert_eq!(payload(b"payload=").unwrap(), b"");
        for bad in
            ["", "payload", "other=1", "payload=1&payload=2", "payload=%7", "payload=%zz", "payload=a b", "x&payload=1"]
        {
            assert!(payload(bad.as_bytes()).is_none(), "`{bad}`");
        }
    }
}
