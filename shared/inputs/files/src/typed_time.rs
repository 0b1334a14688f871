//! Times as people type them, or paste them from plangate's output.

use plangate_base::time::Timestamp;

/// The second that a time with its zone names, such as `2026-11-30T06:00+01:00` or `2026-11-30 05:00:00 UTC`.
pub fn parse(text: &str) -> Option<Timestamp> {
    let text = text.trim().to_uppercase();
    let with_offset = text.strip_suffix("UTC").map_or_else(|| text.clone(), |civil| format!("{}Z", civil.trim_end()));
    let time: jiff::Timestamp = with_offset.parse().ok()?;
    Timestamp::from_unix_seconds(time.as_second()).ok()
}
