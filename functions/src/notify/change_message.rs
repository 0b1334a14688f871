//! The message about a change of the configuration: posted when the change needs a second person, and updated until its end.

use plangate_api::{ChangeStatus, ChangeView};
use plangate_base::ids::ChangeId;
use plangate_control::background::notices::{self, Topic};
use plangate_control::settings::pending_changes;
use plangate_control::{Error, StepContext};
use plangate_slack::{CallError, Message};

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;

impl<C> Notifier<'_, C> {
    /// Posts or updates the message about a change. A new one is posted in `channel`.
    ///
    /// # Errors
    /// AWS or Slack does not answer. The stream delivers the change again.
    pub(crate) async fn update_change_message<M: Messenger>(
        &self,
        context: &StepContext<'_>,
        id: &ChangeId,
        channel: &str,
    ) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let Some(found) = pending_changes::find(context, id).await? else { return Ok(()) };
        let leased = notices::acquire(self.store, Topic::Change(id, &found.digest), channel, self.lease()).await?;
        // The change is read after the lease, so no other process shows an older status later.
        let change = pending_changes::find(context, id).await?.filter(|change| change.digest == found.digest);
        let decided_before =
            |change: &ChangeView| leased.notice.posted.is_none() && change.status != ChangeStatus::Waiting;
        let Some(change) = change.filter(|change| !decided_before(change)) else {
            return notices::release(self.store, leased, None, self.now).await;
        };
        let message = Message::of_change(&change);
        if leased.notice.shown == Some(message.digest()) {
            return notices::release(self.store, leased, None, self.now).await;
        }
        self.show(leased, &message, Some(&Message::of_change_in_short(&change))).await
    }
}
