//! Reconciles many pull requests within a deadline.

use std::time::Instant;

use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::pull_requests::records::due;
use plangate_control::table::keys::REPORTS;
use plangate_control::table::metered::emit;
use plangate_records::audit::measure::Measurement;
use plangate_records::pull_request::PullRequestId;
use tracing::Instrument as _;

use crate::reconciler::Worker;
use crate::wakes;

/// Further pull requests wait for the next scheduled call.
const MAX_DUE_PULL_REQUESTS: usize = 200;

impl Worker<'_> {
    /// Reconciles the pull requests that are due without an event. None begins after `deadline`.
    ///
    /// # Errors
    /// The table does not respond.
    pub async fn reconcile_due(&self, now: Timestamp, deadline: Instant) -> Result<(), Error> {
        let clock = clock_from(now);
        for id in due(self.store, now, MAX_DUE_PULL_REQUESTS).await? {
            if Instant::now() >= deadline {
                break;
            }
            self.try_reconcile(&id, true, clock()).await;
        }
        Ok(())
    }

    /// Reconciles the pull requests that `changed` concerns: the positions and partition keys of a batch of the table's stream.
    /// Returns the position from which the batch has to be delivered again, if any. None begins after `deadline`.
    ///
    /// # Errors
    /// The table does not respond.
    pub async fn reconcile_changed(
        &self,
        changed: &[(usize, &str)],
        now: Timestamp,
        deadline: Instant,
    ) -> Result<Option<usize>, Error> {
        let clock = clock_from(now);
        // A new workspace can have its first pull request at once.
        if changed.iter().any(|(_, key)| key.starts_with(REPORTS)) {
            self.workspaces.forget();
        }

        let mut retry_from = None;
        for (position, id) in wakes::concerned(self.store, self.format, changed.iter().copied()).await? {
            if Instant::now() >= deadline || !self.try_reconcile(&id, false, clock()).await {
                retry_from.get_or_insert(position);
            }
        }
        Ok(retry_from)
    }

    /// Returns false if a retry could get further.
    async fn try_reconcile(&self, id: &PullRequestId, is_due: bool, now: Timestamp) -> bool {
        let span = tracing::info_span!("pull_request", pull_request = %id);
        let result = self.reconcile(id, is_due, now).instrument(span.clone()).await;

        span.in_scope(|| match result {
            Ok(()) => true,
            Err(error) if error.is_unreadable() => {
                tracing::error!(%error, "a record of the pull request is corrupt");
                emit(&Measurement::of_call("pull-requests".to_owned(), error.name(), false));
                true
            }
            Err(error) => {
                tracing::warn!(%error, "the reconciliation was interrupted");
                false
            }
        })
    }
}

fn clock_from(start: Timestamp) -> impl Fn() -> Timestamp {
    let began = Instant::now();
    move || start.plus_seconds(u32::try_from(began.elapsed().as_secs()).unwrap_or(u32::MAX))
}
