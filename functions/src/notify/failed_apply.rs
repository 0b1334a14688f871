//! The channel message about a failed apply. It is a new one, because an edit notifies nobody and an auto-approved run has no message.

use plangate_control::Error;
use plangate_control::background::notices::Topic;
use plangate_control::documents::find_workspace;
use plangate_control::pull_requests::events;
use plangate_records::run::Run;
use plangate_slack::{CallError, Message, Subject};

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;

impl<C> Notifier<'_, C> {
    /// # Errors
    /// AWS or Slack does not respond. The stream delivers the change again.
    pub(crate) async fn post_failed_apply<M: Messenger>(&self, run: &Run) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        if !run.has_failed_after_approval() || !self.has_just_ended(run) {
            return Ok(());
        }
        let Some(workspace) = find_workspace(self.store, &run.workspace).await? else { return Ok(()) };
        let Some(slack) = &workspace.slack else { return Ok(()) };

        let next = &self.next_steps(run, &workspace).await?;
        let subject = Subject { run, workspace: &workspace.name, projection: None, limits: None, next };
        let Some(message) = Message::failed_apply(&subject, self.has_failure_links) else { return Ok(()) };
        let message = self.link_to(run, message);
        self.post_once(Topic::FailedApply(&run.id), &slack.channel, &message, None).await?;
        if self.has_failure_links
            && let Some(id) = run.pull_request_id()
        {
            events::wake_for_card(self.store, &id, self.now).await?;
        }
        Ok(())
    }
}
