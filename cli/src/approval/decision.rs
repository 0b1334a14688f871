//! Sends the decision on a run.

use http::Method;
use plangate_api::{DecisionAnswer, DecisionRequest, RunView};
use plangate_base::ids::RunId;
use plangate_records::run::Choice;
use plangate_terminal::style::Tone;
use serde::Serialize;

use crate::api::{Api, RetryPolicy};
use crate::error::CliError;
use crate::format::actor;
use crate::output::console::Console;

/// The result of an approval after which nobody else has to approve.
#[derive(Serialize)]
#[serde(untagged)]
pub(crate) enum Approved {
    /// The run is applied next.
    Decided(Box<DecisionAnswer>),
    /// The merge of its pull request applies it. The API reports that as an error.
    ForMerge { run: NamedRun, awaits_merge: bool },
}

/// A run that the approver may not be allowed to read.
#[derive(Serialize)]
pub(crate) struct NamedRun {
    id: RunId,
}

impl Approved {
    /// The run, if there is an apply to follow.
    pub(crate) fn applying(&mut self) -> Option<&mut RunView> {
        match self {
            Self::Decided(answer) => Some(&mut answer.run),
            Self::ForMerge { .. } => None,
        }
    }
}

/// Sends an approval.
///
/// # Errors
/// As [`decide`], also if further people have to approve.
pub(crate) fn send_approval(
    api: &Api<'_>,
    console: &Console,
    run: &RunId,
    request: &DecisionRequest,
) -> Result<Approved, CliError> {
    match decide(api, console, run, request) {
        Err(CliError::Refused(body)) if body.reason.awaits_merge(&body.details) => {
            let text = console.err_paint.tone(Tone::Good, "approved");
            console.note(&format!(
                "{text} {run}; nothing is applied now, and the merge of the pull request applies this plan"
            ));
            Ok(Approved::ForMerge { run: NamedRun { id: run.clone() }, awaits_merge: true })
        }
        answer => answer.map(|answer| Approved::Decided(Box::new(answer))),
    }
}

/// Approves or rejects a run.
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
