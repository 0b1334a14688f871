//! Reads from the name of a TLS policy which versions it admits.

use plangate_plan::value::Value;

use crate::harm::quantity::numbers_in;

/// The oldest version that is accepted: 12 for `ELBSecurityPolicy-TLS13-1-2-2021-06`, `TLS1_2`, `Tls12` and `1.2`.
pub(super) fn oldest_version(value: &Value<'_>) -> Option<u32> {
    let name = value.text()?.to_ascii_lowercase();
    // The path of a resource, such as an SSL policy of Google, can have any name.
    if name.contains('/') {
        return None;
    }
    let numbers = numbers_in(&name);
    let minor = numbers.windows(2).find_map(|pair| match pair {
        [1, minor @ 0..=3] => Some(*minor),
        _ => None,
    });
    match (minor, name.as_str()) {
        (Some(minor), _) => Some(10 + minor),
        (None, "sslv3") => Some(3),
        (None, "tls11" | "tls12" | "tls13") => numbers.first().copied(),
        // These names have no version because they are older than the choice.
        (None, "tls" | "tlsv1" | "tlsv1_2016" | "tlsenforcementdisabled") => Some(10),
        (None, _) => name.starts_with("elbsecuritypolicy-").then_some(10),
    }
}
