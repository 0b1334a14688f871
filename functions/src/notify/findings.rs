//! Messages about what a run has found: a change outside plangate, new drift, a lock that remained on the state, that it is urgent, or a plan that expires soon. Each is
//! posted once.

use plangate_control::Error;
use plangate_control::background::notices::{self, Topic};
use plangate_control::documents::find_workspace;
use plangate_records::run::Run;
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::lifecycle::Status;
use plangate_slack::{CallError, Message, Subject};

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;

/// Makes the message on a topic, if the run has found something.
type MessageOf = fn(&Subject<'_>) -> Option<Message>;

impl<C> Notifier<'_, C> {
    /// Posts the findings of a run that have no message yet, in the workspace's channel.
    ///
    /// # Errors
    /// AWS or Slack does not answer. The stream delivers the change again.
    pub(crate) async fn post_findings<M: Messenger>(&self, run: &Run) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let drift = run.drift.as_ref().is_some_and(DriftStatus::is_news);
        let reminds = notices::needs_reminder(self.store, run, self.now).await?;
        // From `awaiting_approval` on, it has its own message. As long as it is `proposed`, it is not known whether it has to wait.
        let is_admitted = run.status != Status::Proposed || !run.after.is_empty();
        let is_urgent = run.urgent().is_some() && is_admitted && run.status < Status::AwaitingApproval;
        let is_outside =
            run.external_change().is_some() || run.change_during_apply().is_some() || run.edits_to_announce().is_some();
        if !is_outside && !drift && !reminds && !is_urgent && run.remaining_state_lock().is_none() {
            return Ok(());
        }
        let Some(workspace) = find_workspace(self.store, &run.workspace).await? else { return Ok(()) };
        let Some(slack) = &workspace.slack else { return Ok(()) };
        let shown = if run.status == Status::Planned && drift { self.projection(run).await? } else { None };
        let next = &self.next_steps(run, &workspace).await?;
        let subject = Subject { run, workspace: &workspace.name, projection: shown.as_deref(), limits: None, next };
        let messages: [(Topic<'_>, MessageOf); 4] = [
            (Topic::ExternalChange(&run.id), Message::outside),
            (Topic::OutsideEdits(&run.id), Message::outside_edits),
            (Topic::Drift(&run.id), Message::drift),
            (Topic::StateLock(&run.id), Message::state_lock),
        ];
        let reminder = reminds.then_some((Topic::Reminder(&run.id), Message::reminder as MessageOf));
        let urgent = is_urgent.then_some((Topic::Urgent(&run.id), Message::urgent as MessageOf));
        for (topic, message_of) in messages.into_iter().chain(reminder).chain(urgent) {
            let message_of = |subject: &Subject<'_>| message_of(subject).map(|message| self.link_to(run, message));
            let Some(message) = message_of(&subject) else { continue };
            self.post_once(topic, &slack.channel, &message, message_of(&subject.without_change()).as_ref()).await?;
        }
        Ok(())
    }

    pub(super) fn link_to(&self, run: &Run, message: Message) -> Message {
        // Not everybody who can press See why can sign in.
        let console = if self.has_failure_links && run.status == Status::Failed { None } else { self.console };
        message.with_console_link(console.map(|urls| urls.run(&run.id)).as_deref())
    }

    /// Posts the message on a topic, unless it was posted before.
    pub(super) async fn post_once<M: Messenger>(
        &self,
        topic: Topic<'_>,
        channel: &str,
        message: &Message,
        short: Option<&Message>,
    ) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        if notices::find(self.store, topic).await?.is_some_and(|notice| notice.shown.is_some()) {
            return Ok(());
        }
        let leased = notices::acquire(self.store, topic, channel, self.lease()).await?;
        if leased.notice.shown.is_some() {
            return notices::release(self.store, leased, None, self.now).await;
        }
        self.show(leased, message, short).await
    }
}
