//! Moments that people type: a day, or a time with its zone.

use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use plangate_base::time::Timestamp;
use plangate_files::typed_time;

/// The first second that `text` names. A day is one in UTC, as all times of the audit.
pub(super) fn first_moment(text: &str) -> Result<Timestamp, String> {
    moment(text, |day| day.at(0, 0, 0, 0))
}

/// The last second that `text` names.
pub(super) fn last_moment(text: &str) -> Result<Timestamp, String> {
    moment(text, |day| day.at(23, 59, 59, 0))
}

/// A day, or one second.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Period {
    pub(crate) first: Timestamp,
    pub(crate) last: Timestamp,
}

/// All seconds that `text` names.
pub(super) fn period(text: &str) -> Result<Period, String> {
    Ok(Period { first: first_moment(text)?, last: last_moment(text)? })
}

fn moment(text: &str, of_day: impl Fn(Date) -> DateTime) -> Result<Timestamp, String> {
    let text = text.trim();
    let in_day = Date::strptime("%Y-%m-%d", text).and_then(|day| TimeZone::UTC.to_timestamp(of_day(day)));
    in_day
        .map_or_else(|_| typed_time::parse(text), |time| Timestamp::from_unix_seconds(time.as_second()).ok())
        .ok_or_else(|| {
            "expected a day such as 2026-11-30, or a time with its zone such as 2026-11-30T06:00:00+01:00".to_owned()
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_and_times_are_read_as_people_type_them() {
        for (text, first, last) in [
            ("2026-11-30", "2026-11-30T00:00:00Z", "2026-11-30T23:59:59Z"),
            (" 2026-11-30 ", "2026-11-30T00:00:00Z", "2026-11-30T23:59:59Z"),
            ("2026-11-30T06:00:00+01:00", "2026-11-30T05:00:00Z", "2026-11-30T05:00:00Z"),
            ("2026-11-30T05:00:00Z", "2026-11-30T05:00:00Z", "2026-11-30T05:00:00Z"),
            ("2026-11-30t05:00:00.25z", "2026-11-30T05:00:00Z", "2026-11-30T05:00:00Z"),
            ("2026-11-30 05:00:00Z", "2026-11-30T05:00:00Z", "2026-11-30T05:00:00Z"),
            ("2026-11-30 05:00:00 UTC", "2026-11-30T05:00:00Z", "2026-11-30T05:00:00Z"),
            ("2026-11-30 05:00 utc", "2026-11-30T05:00:00Z", "2026-11-30T05:00:00Z"),
            ("2026-11-30T05:00Z", "2026-11-30T05:00:00Z", "2026-11-30T05:00:00Z"),
        ] {
            let read = (first_moment(text).unwrap().to_string(), last_moment(text).unwrap().to_string());
            assert_eq!(read, (first.to_owned(), last.to_owned()), "`{text}`");
        }
        for bad in ["", "yesterday", "2026-11", "2026-11-31", "30.11.2026", "2026-11-30T05:00:00", "1969-12-31"] {
            assert!(first_moment(bad).unwrap_err().contains("2026-11-30"), "`{bad}`");
        }
    }
}
