//! Times as the forges write them: GitHub in whole seconds, GitLab in milliseconds, both with any offset.

use plangate_base::time::Timestamp;
use serde::{Deserialize, Deserializer};

/// A time with fractions of a second, which decide whether an approval or a push came first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Moment {
    exact: jiff::Timestamp,
    seconds: Timestamp,
}

impl Moment {
    /// The time in whole seconds.
    pub(crate) const fn timestamp(self) -> Timestamp {
        self.seconds
    }
}

impl<'de> Deserialize<'de> for Moment {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        let exact: jiff::Timestamp = text.parse().map_err(serde::de::Error::custom)?;
        let seconds = Timestamp::from_unix_seconds(exact.as_second()).map_err(serde::de::Error::custom)?;
        Ok(Self { exact, seconds })
    }
}
