//! `plangate slack`

use crate::api::address::BaseAddress;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;

/// Prints the manifest of the Slack app for the API at `address`. It is always JSON, because Slack accepts only that.
pub(crate) fn manifest(console: &Console, address: &BaseAddress) -> Result<Exit, CliError> {
    let manifest = plangate_slack::manifest::manifest(&address.url());
    if console.json {
        console.out_json(&manifest)?;
    } else {
        console.out(&format!("{manifest:#}\n"))?;
    }
    Ok(Exit::Success)
}
