//! Deciding on changes of the configuration. This function only records the decision; `configure` carries it out.

use plangate_api::{ChangeChoice, ChangeDecisionRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::ChangeId;
use plangate_control::access::Caller;
use plangate_control::ports::change_worker::ChangeWorker;
use plangate_control::settings::document_write::ConfigurationRules;
use plangate_control::settings::pending_changes;
use plangate_control::{Error, Refusal, StepContext};
use tokio::time::Instant;

/// What decisions on changes are made with.
#[derive(Clone, Copy)]
pub(crate) struct Changes<'a> {
    pub(crate) rules: ConfigurationRules,
    pub(crate) worker: &'a dyn ChangeWorker,
    /// When a call of the worker is given up.
    pub(crate) call_until: Instant,
}

impl Changes<'_> {
    /// Accepts the change that was shown, or rejects it for a reason. Returns the refusal, if there is one. The same decision again has no
    /// further effect.
    ///
    /// # Errors
    /// AWS does not answer. The decision may have been recorded.
    pub(crate) async fn decide(
        &self,
        context: &StepContext<'_>,
        caller: &Caller,
        change: &ChangeId,
        shown: Digest,
        rejection: Option<&str>,
    ) -> Result<Option<Refusal>, Error> {
        let request = ChangeDecisionRequest {
            decision: if rejection.is_some() { ChangeChoice::Reject } else { ChangeChoice::Accept },
            digest: shown,
            reason: rejection.map(str::to_owned),
        };
        match pending_changes::decide(context, &self.rules, caller, change, &request).await {
            Ok(_) => {}
            Err(Error::Refused(refusal)) => return Ok(Some(refusal)),
            Err(error) => return Err(error),
        }
        // Without this call, the schedule of `configure` finds the decision.
        match tokio::time::timeout_at(self.call_until, self.worker.start()).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::warn!(%change, %error, "`configure` was not called"),
            Err(_) => tracing::warn!(%change, "`configure` was not called in time"),
        }
        Ok(None)
    }
}
