//! Sends the decision on a run.

use http::Method;
use plangate_base::ids::RunId;
use plangate_records::run::Choice;
use plangate_terminal::style::Tone;
use plangate_wire::{DecisionAnswer, DecisionRequest};

use crate::api::{Api, RetryPolicy};
use crate::error::CliError;
use crate::format::actor;
use crate::output::console::Console;

/// Approves or rejects a run.
///
/// # Errors
/// The API refuses or does not respond.
pub(crate) fn decide(
    api: &Api<'_>,
    console: &Console,
    run: &RunId,
    request: &DecisionRequest,
) -> Result<DecisionAnswer, CliError> {
    let path = ["v1", "runs", run.as_str(), "decision"];
    // A run has one decision. If the response was lost, a second request would be refused because of the first.
    let answer: DecisionAnswer = api.send(&Method::POST, &path, request, RetryPolicy::OnlyIfNotReceived)?;
    let (text, tone) = match answer.decision.choice {
        Choice::Approve => ("approved", Tone::Good),
        Choice::Reject => ("rejected", Tone::Bad),
    };
    let text = console.err_paint.tone(tone, text);
    console.note(&format!("{text} {run} by {}", actor(&answer.decision.by)));
    Ok(answer)
}
