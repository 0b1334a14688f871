//! `plangate console`

use std::process::{Command, Stdio};

use http::{Method, Uri};
use plangate_api::SignInLink;
use plangate_http::address::is_protected;

use crate::api::{Api, RetryPolicy};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;

/// Asks for a link that signs the caller in, and opens or prints it.
pub(crate) fn sign_in(api: &Api<'_>, console: &Console, print: bool) -> Result<Exit, CliError> {
    // A repeated request makes a second link, and the first one ends unused.
    let link: SignInLink =
        api.send(&Method::POST, &["v1", "sign-in-links"], &serde_json::json!({}), RetryPolicy::Idempotent)?;
    // The system opens other addresses with other programs.
    if !link.url.parse::<Uri>().is_ok_and(|address| is_protected(&address)) {
        return Err(CliError::unexpected_response("a sign-in link that is not a secure web URL"));
    }
    if console.json {
        console.out_json(&link)?;
        return Ok(Exit::Success);
    }
    let is_opened = !print && open_browser(&link.url);
    console.note(if is_opened {
        "The console opens in your browser. If it does not, open this link within a minute:"
    } else {
        "Open this link within a minute. It works once:"
    });
    console.out(&format!("{}\n", inert(&link.url)))?;
    Ok(Exit::Success)
}

/// Starts the browser of `BROWSER`, or that of the desktop. It does not wait, because a new browser runs until it is closed.
fn open_browser(url: &str) -> bool {
    let of_desktop = if cfg!(target_os = "macos") { "open" } else { "xdg-open" };
    let chosen = std::env::var_os("BROWSER").filter(|program| !program.is_empty());
    let mut browser = Command::new(chosen.unwrap_or_else(|| of_desktop.into()));
    browser.arg(url).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn().is_ok()
}
