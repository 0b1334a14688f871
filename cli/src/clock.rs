//! The clock of this machine.

use std::time::SystemTime;

use plangate_base::time::Timestamp;

use crate::error::CliError;

/// The current time, to the second.
///
/// # Errors
/// The clock shows a year before 1970 or after 9999.
pub(crate) fn now() -> Result<Timestamp, CliError> {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    let seconds = i64::try_from(since.as_secs()).unwrap_or(i64::MAX);
    Timestamp::from_unix_seconds(seconds).map_err(|_| {
        CliError::Machine("the clock of this machine shows an invalid time: correct the system clock".to_owned())
    })
}
