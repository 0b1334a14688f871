//! Says who can approve a waiting run, and where. It names `plangate approve` only if one of those people has the CLI.

use plangate_api::{ApproversAnswer, DecisionPlace};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;

use crate::api::Api;

/// `None` if the request fails. The run is useful without that.
pub(crate) fn find(api: &Api<'_>, run: &RunId) -> Option<ApproversAnswer> {
    api.get(&["v1", "runs", run.as_str(), "approvers"], &[]).ok()
}

/// The places, and the commands with the digest that was shown.
pub(crate) fn how_to_decide(api: &Api<'_>, run: &RunId, digest: Digest) -> String {
    let commands = format!("  plangate approve {run} --projection {digest}\n  plangate reject {run} --reason TEXT\n");
    let Some(found) = find(api, run) else { return format!("To decide (usually not the proposer):\n{commands}") };

    let sentences = found.sentences().join(".\n");
    if found.offers(DecisionPlace::Cli) { format!("{sentences}:\n{commands}") } else { format!("{sentences}.\n") }
}
