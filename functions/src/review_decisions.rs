//! A decision that a person has made behind a review link, on its way from `console` to `slack`.
//!
//! `slack` checks and records it as it does the press of a button, so the console needs no permission to record decisions.

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_control::Refusal;
use plangate_control::ports::workflow::WorkflowError;
use serde::{Deserialize, Serialize};

/// It has secrets, and so no `Debug`.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReviewDecision {
    /// The secret of the link.
    pub(crate) link: String,
    /// The secret with which the browser has opened it.
    pub(crate) session: String,
    pub(crate) runs: Vec<ShownRun>,
    /// The reason to reject the runs. Without one, they are approved.
    pub(crate) rejection: Option<String>,
    pub(crate) approval_reason: Option<String>,
}

/// A run as its page has shown it.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ShownRun {
    pub(crate) id: RunId,
    /// The digest to approve.
    pub(crate) shown: Digest,
    /// Names the form, which decides once however often it is sent.
    pub(crate) form: Digest,
}

/// The function `slack`, as the console sees it.
#[async_trait(?Send)]
pub(crate) trait ReviewDecider: Sync {
    /// Returns for each run why the decision has not taken effect, if it has not.
    async fn decide(&self, decision: &ReviewDecision) -> Result<Vec<Option<Refusal>>, WorkflowError>;
}
