//! Downloads objects of the control plane's buckets.

pub(super) use crate::api::objects::{get, get_with_metadata};
use crate::error::CliError;
use crate::output::console::Console;

/// How many objects are read at the same time. Each needs a request of its own, and there are a million for a hundred thousand runs.
pub(super) const CONCURRENCY: usize = 64;

/// The exchange bucket of the control plane `gate` with this archive: both have its name, the account and the region in their names.
///
/// # Errors
/// The archive belongs to another control plane.
pub(super) fn exchange_bucket(gate: &str, archive: &str) -> Result<String, CliError> {
    let place = archive.strip_prefix(&format!("{gate}-audit-"));
    place.map(|place| format!("{gate}-exchange-{place}")).ok_or_else(|| {
        CliError::Usage(format!("`{archive}` is not the audit archive of the installation `{gate}`: pass the installation's name with --gate"))
    })
}

/// Says that a `part` is missing in an export, if a store has failed.
///
/// # Errors
/// Those of `exported`.
pub(super) fn report_missing(exported: Result<(), CliError>, part: &str, console: &Console) -> Result<(), CliError> {
    if let Err(CliError::Store { .. }) = &exported {
        console.note(&format!("{part} are not exported. The export has everything else"));
    }
    exported
}
