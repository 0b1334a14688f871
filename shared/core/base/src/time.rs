//! Timestamps in UTC, in whole seconds. The current time is always a parameter, because the core has no clock.

use std::fmt;
use std::str::FromStr;

use jiff::SignedDuration;
use jiff::civil::{DateTime, datetime};
use schemars::json_schema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::schema;

// Civil times, because jiff's own timestamps end before the year 9999 does.
const EPOCH: DateTime = datetime(1970, 1, 1, 0, 0, 0, 0);
const END_OF_9999: i64 = 253_402_300_799;

/// A time in UTC, written as `2026-11-30T05:00:00Z`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Timestamp(i64);

/// The error for a text or number that is not a time between the years 1970 and 9999.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("not a time: expected the form `2026-11-30T05:00:00Z`")]
pub struct TimestampError;

impl Timestamp {
    /// The earliest time.
    pub const EPOCH: Self = Self(0);

    /// The time `seconds` after 1970-01-01T00:00:00Z.
    ///
    /// # Errors
    /// The time is before 1970 or after 9999.
    pub fn from_unix_seconds(seconds: i64) -> Result<Self, TimestampError> {
        (0..=END_OF_9999).contains(&seconds).then_some(Self(seconds)).ok_or(TimestampError)
    }

    /// The day in UTC, such as `2026-11-30`.
    pub fn day(self) -> String {
        self.to_string().chars().take(10).collect()
    }

    /// Seconds since 1970-01-01T00:00:00Z.
    pub const fn unix_seconds(self) -> i64 {
        self.0
    }

    /// The time `seconds` later, at most the end of the year 9999.
    #[must_use]
    pub fn plus_seconds(self, seconds: u32) -> Self {
        Self::from_unix_seconds(self.0 + i64::from(seconds)).unwrap_or(Self(END_OF_9999))
    }

    /// The time `seconds` earlier, or `self` if that is before 1970.
    #[must_use]
    pub fn minus_seconds(self, seconds: u32) -> Self {
        Self::from_unix_seconds(self.0 - i64::from(seconds)).unwrap_or(self)
    }

    /// The seconds from `self` to `later`, or 0 if `later` is in the past.
    pub fn seconds_until(self, later: Self) -> u32 {
        u32::try_from((later.0 - self.0).max(0)).unwrap_or(u32::MAX)
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let moment = EPOCH.checked_add(SignedDuration::from_secs(self.0)).map_err(|_| fmt::Error)?;
        write!(f, "{moment}Z")
    }
}

impl fmt::Debug for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for Timestamp {
    type Err = TimestampError;

    fn from_str(text: &str) -> Result<Self, TimestampError> {
        let moment: DateTime = text.strip_suffix('Z').and_then(|civil| civil.parse().ok()).ok_or(TimestampError)?;
        let parsed = Self::from_unix_seconds(moment.duration_since(EPOCH).as_secs())?;
        // A time has one spelling, because digests cover it.
        (parsed.to_string() == text).then_some(parsed).ok_or(TimestampError)
    }
}

impl Serialize for Timestamp {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Timestamp {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(serde::de::Error::custom)
    }
}

schema_type!(impl Timestamp = "common.v1.timestamp", |_| json_schema!({
    "description": "A time in UTC, in whole seconds.",
    "type": "string",
    "format": "date-time",
    "pattern": schema::expand("^<day>T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9]Z$"),
}));

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timestamp_reads_what_it_wrote() {
        let moment: Timestamp = "2026-11-30T05:09:21Z".parse().unwrap();
        assert_eq!(moment.to_string(), "2026-11-30T05:09:21Z");
        assert_eq!(moment.plus_seconds(60).to_string(), "2026-11-30T05:10:21Z");
        assert_eq!(moment.seconds_until(moment.plus_seconds(9)), 9);
        assert_eq!(moment.plus_seconds(9).seconds_until(moment), 0);
        for edge in ["1970-01-01T00:00:00Z", "9999-12-31T23:59:59Z"] {
            assert_eq!(edge.parse::<Timestamp>().unwrap().to_string(), edge);
        }
        for bad in [
            "",
            "2026-11-30T23:59:60Z",
            "2026-11-30 05:09:21Z",
            "2026-11-30T05:09:21.5Z",
            "2026-11-30",
            "2026-11-30T05:09:21+01:00",
            "2026-11-30T05:09:61Z",
            "1969-12-31T23:59:59Z",
        ] {
            assert!(bad.parse::<Timestamp>().is_err(), "`{bad}`");
        }
    }
}
