//! Whether the reader can use the CLI. That takes an IAM role, which people who come from Slack or single sign-on often lack.

use plangate_control::approvals::places;

use crate::console::visit::Visit;

/// Without a session from the CLI, this lists all people. So a page asks only when it is about to name a command.
pub(in crate::console) async fn has_cli(visit: &Visit<'_>) -> bool {
    if let Some(known) = visit.has_cli.get() {
        return *known;
    }
    let found = places::has_cli(visit.api.store, visit.caller).await.unwrap_or_else(|error| {
        tracing::warn!(%error, "the page does not know whether its reader has the CLI");
        false
    });
    *visit.has_cli.get_or_init(|| found)
}
