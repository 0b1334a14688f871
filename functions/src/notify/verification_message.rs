//! One message in each channel about all runs without changes that verify migrated states. Later runs only edit it.

use plangate_control::Error;
use plangate_control::background::notices::{self, Announcement, LeasedNotice, Topic};
use plangate_control::background::run_batches;
use plangate_control::documents::find_workspace;
use plangate_control::workspaces::migration::MigrationRow;
use plangate_records::migration::MigrationStatus;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_slack::CallError;

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;
use crate::notify::pull_request_message::Update;
use crate::notify::pull_request_runs;

/// After this time without a new run, nobody looks at the message any more.
const MAX_PAUSE_SECONDS: u32 = 12 * 3600;

impl<C> Notifier<'_, C> {
    /// Brings the message up to date after `run` has changed. Returns false if the run does not belong there.
    pub(super) async fn update_verification_message<M: Messenger>(&self, run: &Run) -> Result<bool, Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        if !run.makes_current() || run.status < Status::AwaitingApproval {
            return Ok(false);
        }
        let Some(slack) = find_workspace(self.store, &run.workspace).await?.and_then(|spec| spec.slack) else {
            return Ok(false);
        };
        let topic = Topic::Verification { channel: &slack.channel, run: &run.id };
        let is_listed = notices::find(self.store, topic).await?.is_some_and(|notice| notice.runs.contains_key(&run.id));
        let is_new = run.status == Status::AwaitingApproval
            && MigrationRow::load(self.store, &run.workspace).await?.migration.is(MigrationStatus::Adopted);
        if !is_listed && !is_new {
            return Ok(false);
        }

        // The runs are read after the lease, so no other process shows older statuses later.
        let mut leased = self.wait_for_lease(topic, &slack.channel).await?;
        match self.prepare_verification(run, &mut leased).await {
            Ok(Some(update)) => self.send(leased, update).await?,
            nothing => notices::release(self.store, leased, None, self.now).await.and(nothing.map(drop))?,
        }
        Ok(true)
    }

    /// Returns `None` if there is nothing to send.
    async fn prepare_verification(
        &self,
        changed: &Run,
        leased: &mut LeasedNotice<'_>,
    ) -> Result<Option<Update>, Error> {
        let notice = &mut leased.notice;
        let ids = notice.runs.keys().chain([&changed.id]).cloned().collect();
        let mut runs = pull_request_runs::load(self.store, &notice.channel, ids).await?;

        let is_past =
            |run: &Run| run.status.is_terminal() && run.updated_at.seconds_until(self.now) >= MAX_PAUSE_SECONDS;
        let mut others = runs.iter().map(|listed| &listed.run).filter(|run| run.id != changed.id);
        if !notice.runs.contains_key(&changed.id) && others.all(is_past) {
            notice.posted = None;
            runs.retain(|listed| listed.run.id == changed.id);
        }

        let (built, short) = self.build(&runs, &notice.channel, None, None, |_| false).await?;
        // They are stored also if Slack fails, so that the next change shows these runs.
        notice.runs = runs.iter().map(|listed| (listed.run.id.clone(), Announcement::Announced)).collect();
        if notice.posted.is_some() && notice.shown == Some(built.message.digest()) {
            return Ok(None);
        }
        for batch in &built.batches {
            run_batches::store(self.store, batch, self.now).await?;
        }
        Ok(Some(Update {
            message: built.message,
            short,
            news: None,
            announcements: notice.runs.clone(),
            has_failure: false,
        }))
    }
}
