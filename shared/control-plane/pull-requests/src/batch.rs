//! Reconciles many pull requests within a deadline.

use std::time::Instant;

use plangate_base::purpose::RepositoryName;
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::pull_requests::pushes::unfinished;
use plangate_control::pull_requests::records::{concerns_approved_run, due, find};
use plangate_control::table::keys::REPORTS;
use plangate_control::table::metered::emit;
use plangate_records::audit::measure::Measurement;
use plangate_records::pull_request::PullRequestId;
use tracing::Instrument as _;

use crate::progress::Occasion;
use crate::reconciler::Worker;
use crate::survey::ReconcileError;
use crate::wakes::Concerned;
use crate::{changes, wakes};

/// Further pull requests wait for the next scheduled call.
const MAX_DUE_PULL_REQUESTS: usize = 200;

/// The same for pushes.
const MAX_DUE_PUSHES: usize = 100;

type Positioned = Vec<(usize, PullRequestId)>;

impl Worker<'_> {
    /// Reconciles the pull requests that are due without an event. None begins after `deadline`.
    pub async fn reconcile_due(&self, now: Timestamp, deadline: Instant) -> Result<(), Error> {
        let clock = clock_from(now);
        self.workspaces.forget();
        let due = Vec::from_iter(due(self.store, now, MAX_DUE_PULL_REQUESTS).await?.into_iter().enumerate());
        let (urgent, others) = self.split_urgent(due, now).await;
        let is_late = || Instant::now() >= deadline;
        for (_, id) in &urgent {
            if is_late() {
                break;
            }
            self.try_reconcile(id, Occasion::Due, clock()).await;
        }

        let mut others = Vec::from_iter(others.into_iter().map(|(_, id)| id));
        for pushed in &unfinished(self.store, MAX_DUE_PUSHES).await? {
            if is_late() {
                break;
            }
            match self.follow_push(pushed, clock()).await {
                Ok(merged) => {
                    let merged = merged.filter(|id| !others.contains(id));
                    others.extend(merged);
                }
                Err(error) => tracing::warn!(commit = %pushed.commit, %error, "a push was not followed"),
            }
        }
        for repository in self.workspaces.repositories(self.store).await?.iter() {
            if is_late() {
                break;
            }
            match self.want_changed(repository, clock()).await {
                Ok(mut changed) => {
                    changed.retain(|id| !others.contains(id));
                    others.extend(changed);
                }
                Err(error) => tracing::warn!(%repository, %error, "the changed pull requests were not listed"),
            }
        }
        for id in &others {
            if is_late() {
                break;
            }
            self.try_reconcile(id, Occasion::Due, clock()).await;
        }
        Ok(())
    }

    async fn want_changed(
        &self,
        repository: &RepositoryName,
        now: Timestamp,
    ) -> Result<Vec<PullRequestId>, ReconcileError> {
        let pause = self.forges.pause(repository);
        let forge = self.forges.client(repository).await?;
        let may_ask = pause.seconds_left(Instant::now()).is_none();
        let Some(forge) = forge.filter(|forge| may_ask && forge.reserved_for().is_none()) else {
            return Ok(Vec::new());
        };

        let changed = changes::want_changed(self.store, forge.as_ref(), repository, now).await;
        if let Err(ReconcileError::Forge(error)) = &changed {
            self.pause_if_asked(repository, error);
        }
        changed
    }

    /// Separates the pull requests that concern an approved run from the others. Both keep their order, so that no apply overtakes
    /// a withdrawal.
    async fn split_urgent(&self, all: Positioned, now: Timestamp) -> (Positioned, Positioned) {
        if all.len() < 2 {
            return (all, Vec::new());
        }
        let (mut urgent, mut others) = (Vec::new(), Vec::new());
        for (position, id) in all {
            let is_urgent = async { concerns_approved_run(self.store, &find(self.store, &id).await?, now).await };
            // The reconciliation reports the error.
            if is_urgent.await.unwrap_or(true) { &mut urgent } else { &mut others }.push((position, id));
        }
        (urgent, others)
    }

    /// Reconciles the pull requests that `changed` concerns: the positions and partition keys of a batch of the table's stream.
    /// Returns the position from which the batch has to be delivered again, if any. None begins after `deadline`.
    pub async fn reconcile_changed(
        &self,
        changed: &[(usize, &str)],
        now: Timestamp,
        deadline: Instant,
    ) -> Result<Option<usize>, Error> {
        let clock = clock_from(now);
        let Concerned { mut pull_requests, progressed, pushes } =
            wakes::concerned(self.store, changed.iter().copied()).await?;
        // A report can be the first sign of a new workspace.
        if changed.iter().any(|(_, key)| key.starts_with(REPORTS)) {
            self.workspaces.forget();
        }
        self.workspaces.forget_unless_listed(pull_requests.iter().map(|(_, id)| &id.repository));
        if pull_requests.iter().any(|(_, id)| !progressed.contains(id)) {
            self.workspaces.forget_unless_complete(self.store).await?;
        }

        let mut left = Vec::new();
        for (position, pushed) in pushes {
            if Instant::now() >= deadline {
                left.push(position);
                continue;
            }
            match self.follow_push(&pushed, clock()).await {
                Ok(merged) => {
                    let merged = merged.filter(|id| pull_requests.iter().all(|(_, other)| other != id));
                    pull_requests.extend(merged.map(|id| (position, id)));
                }
                Err(error) if error.is_unreadable() => {
                    tracing::error!(commit = %pushed.commit, %error, "a record of the push is corrupt");
                }
                Err(error) => {
                    tracing::warn!(commit = %pushed.commit, %error, "a push was not followed");
                    left.push(position);
                }
            }
        }

        let (urgent, others) = self.split_urgent(pull_requests, now).await;
        for (position, id) in urgent.into_iter().chain(others) {
            let occasion = if progressed.contains(&id) { Occasion::Progress } else { Occasion::Event };
            if Instant::now() >= deadline || !self.try_reconcile(&id, occasion, clock()).await {
                left.push(position);
            }
        }
        Ok(left.into_iter().min())
    }

    /// Returns false if a retry could get further.
    async fn try_reconcile(&self, id: &PullRequestId, occasion: Occasion, now: Timestamp) -> bool {
        let span = tracing::info_span!("pull_request", pull_request = %id);
        let result = self.reconcile(id, occasion, now).instrument(span.clone()).await;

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
