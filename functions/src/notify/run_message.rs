//! The message about a run: posted when the run waits for a decision, and updated with each status until its end.

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_control::Error;
use plangate_control::background::notices::{self, LeasedNotice, Topic};
use plangate_control::credentials::{self, Service};
use plangate_control::documents::{find_workspace, judged_limits};
use plangate_control::runs::judgements;
use plangate_control::table::rows::{LockRow, RunRow};
use plangate_control::waiting::decision::waiting;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::upstream_comparisons;
use plangate_overview::Waiting;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_slack::message::PROJECTION_LIMIT;
use plangate_slack::{ApprovalRoute, CallError, Message, Subject, Surroundings, is_token_refused};

use crate::notify::messenger::Messenger;
use crate::notify::{Notifier, pull_request_runs};

impl<C> Notifier<'_, C> {
    /// Posts or updates the message about a run.
    ///
    /// # Errors
    /// AWS or Slack does not answer. The stream delivers the change again. If Slack fails for too long, that is recorded in the run's
    /// chain, and is no error any more.
    pub(crate) async fn update_run_message<M: Messenger>(&self, run: &Run) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let known = notices::find(self.store, Topic::Run(&run.id)).await?;
        // A run that an earlier release has posted keeps its own message.
        if let (None, Some(id)) = (&known, pull_request_runs::pull_request_of(run)) {
            return Box::pin(self.update_pull_request_message(id, run)).await;
        }
        if known.is_none() && Box::pin(self.update_verification_message(run)).await? {
            return Ok(());
        }
        if known.is_none() && run.status != Status::AwaitingApproval {
            return Ok(());
        }
        let Some(workspace) = find_workspace(self.store, &run.workspace).await? else { return Ok(()) };
        let channel =
            known.map(|notice| notice.channel).or(workspace.slack.as_ref().map(|slack| slack.channel.clone()));
        let Some(channel) = channel else { return Ok(()) };

        let leased = notices::acquire(self.store, Topic::Run(&run.id), &channel, self.lease()).await?;
        // The run is read after the lease, so no other process shows an older status later.
        let Some(RunRow { run, .. }) = RunRow::find(self.store, &run.id).await? else { return Ok(()) };
        let projection = if run.status == Status::AwaitingApproval { self.projection(&run).await? } else { None };
        let limits = judged_limits(self.store, &run).await;
        let next = &self.next_steps(&run, &workspace).await?;
        let subject =
            Subject { run: &run, workspace: &workspace.name, projection: projection.as_deref(), limits, next };
        let unfinished = Box::pin(ApplyHistory::unfinished_before(self.store, &run)).await?;
        let surroundings = Surroundings { unfinished, ..self.surroundings(&run, &channel).await? };
        let message_of = |subject: &Subject<'_>| Message::of(subject, &surroundings);
        let message = message_of(&subject);
        let decided_before = leased.notice.posted.is_none() && run.status != Status::AwaitingApproval;
        if decided_before || leased.notice.shown == Some(message.digest()) {
            return notices::release(self.store, leased, None, self.now).await;
        }
        self.show(leased, &message, Some(&message_of(&subject.without_change()))).await
    }

    /// Reads what a message in `channel` says besides the run itself.
    pub(crate) async fn surroundings(&self, run: &Run, channel: &str) -> Result<Surroundings, Error> {
        let page = if self.route != ApprovalRoute::ReviewLink
            && let Some(links) = &self.pages
        {
            links.of(run, self.now).await.unwrap_or_else(|error| {
                // The message is useful without the link.
                tracing::warn!(run = %run.id, %error, "the message has no link to the page");
                None
            })
        } else {
            None
        };
        // The end of a freeze would not update the message. A press during one is answered with its reason.
        let waiting = Waiting { frozen: false, ..waiting(self.store, run, self.now).await? };

        let mut upstream = Vec::new();
        for comparison in upstream_comparisons::find(self.store, run).await? {
            let slack = find_workspace(self.store, &comparison.workspace).await?.and_then(|spec| spec.slack);
            if slack.is_some_and(|slack| slack.channel == channel) {
                upstream.push(comparison);
            }
        }
        let judgement = judgements::find(self.objects, run).await;
        let console = self.console.map(|urls| urls.run(&run.id));
        Ok(Surroundings { judgement, waiting, upstream, page, console, ..self.of_installation() })
    }

    pub(super) fn of_installation(&self) -> Surroundings {
        Surroundings { route: self.route, has_failure_links: self.has_failure_links, ..Surroundings::default() }
    }

    /// If `run` has joined or left the queue, updates the message about the run that it waits for.
    pub(crate) async fn update_holder_message<M: Messenger>(&self, run: &Run) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let ended_without_lock = !run.is_preview() && run.status.is_terminal() && run.fence == 0;
        if run.status != Status::Queued && !ended_without_lock {
            return Ok(());
        }
        let LockState::Held { run: holder } = LockRow::load(self.store, &run.workspace).await?.lock.lock else {
            return Ok(());
        };
        match RunRow::find(self.store, &holder).await? {
            Some(row) if row.run.status == Status::AwaitingApproval => self.update_run_message(&row.run).await,
            _ => Ok(()),
        }
    }

    /// Posts a message, or replaces the one that was posted, and stores the result. If Slack refuses its size or form, `short` is shown.
    pub(crate) async fn show<M: Messenger>(
        &self,
        leased: LeasedNotice<'_>,
        message: &Message,
        short: Option<&Message>,
    ) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let (channel, posted) = (&leased.notice.channel, leased.notice.posted.as_deref());
        let called = match (self.connect)().await {
            Err(error) => Err(error),
            Ok(messenger) => self.backoff.show(&messenger, channel, posted, message, short).await,
        };
        self.release(leased, called, message.digest()).await
    }

    /// Stores the result of posting the message with this digest.
    ///
    /// # Errors
    /// AWS does not answer, or Slack has failed and the stream must deliver the change again.
    pub(crate) async fn release(
        &self,
        mut leased: LeasedNotice<'_>,
        called: Result<String, CallError>,
        digest: Digest,
    ) -> Result<(), Error> {
        let (store, now) = (self.store, self.now);
        let recorded = match &called {
            Ok(_) => credentials::record_accepted(store, Service::Slack).await,
            Err(error) if is_token_refused(error) => {
                credentials::record_refused(store, Service::Slack, error.code(), &BTreeSet::new(), now).await
            }
            Err(_) => Ok(()),
        };
        // An error here would post the message a second time.
        if let Err(error) = recorded {
            tracing::warn!(%error, "the state of the bot token was not recorded");
        }
        match called {
            Ok(posted) => {
                leased.notice.posted = Some(posted);
                leased.notice.shown = Some(digest);
                leased.notice.failing_since = None;
                notices::release(store, leased, None, now).await
            }
            Err(error) => {
                tracing::warn!(%error, "a message was not posted");
                let since = *leased.notice.failing_since.get_or_insert(now);
                let temporary = matches!(error, CallError::Later { .. });
                if temporary && since.plus_seconds(self.backoff.give_up_after) > now {
                    notices::release(store, leased, None, now).await?;
                    // An error makes the stream deliver the change again.
                    return Err(Error::Contended);
                }
                // This status is given up. The next one is posted again.
                leased.notice.shown = Some(digest);
                leased.notice.failing_since = None;
                notices::release(store, leased, Some(error.code()), now).await
            }
        }
    }

    /// The bytes of the run's projection, unless it is too large for a message.
    pub(crate) async fn projection(&self, run: &Run) -> Result<Option<Vec<u8>>, Error> {
        let Some(stored) = run.projection.as_ref().map(|projection| &projection.object) else { return Ok(None) };
        if stored.bytes > PROJECTION_LIMIT {
            return Ok(None);
        }
        let found = self.objects.get(&stored.key, stored.version_id.as_deref(), PROJECTION_LIMIT).await?;
        Ok(found.map(|object| object.bytes))
    }
}
