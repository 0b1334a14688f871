//! Private replies, which only one Slack user sees.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_control::Error;
use plangate_control::actions::callbacks::find_reply;
use plangate_control::background::notices::{self, Topic};
use plangate_control::table::metered::emit;
use plangate_records::audit::measure::{Measurement, Metric};
use plangate_slack::CallError;

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;

impl<C> Notifier<'_, C> {
    /// Sends the reply to `action`. It is repeated in this invocation only, because a late reply would confuse the person.
    pub(crate) async fn send_reply<M: Messenger>(&self, action: &str) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let Some((reply, version)) = find_reply(self.store, action).await? else { return Ok(()) };
        // The stream delivers a change again if a later one of its batch fails.
        let mut leased =
            notices::acquire(self.store, Topic::Reply(action, version), &reply.channel, self.lease()).await?;
        let was_sent = leased.notice.shown.replace(Digest::of(reply.text.as_bytes())).is_some();
        notices::release(self.store, leased, None, self.now).await?;
        if was_sent {
            return Ok(());
        }

        let sent = match (self.connect)().await {
            Ok(messenger) => {
                let send = async || messenger.reply(&reply.channel, &reply.user, &reply.text).await;
                self.backoff.retry(send).await
            }
            Err(error) => Err(error),
        };
        if let Err(error) = sent {
            tracing::warn!(run = reply.run.as_ref().map(RunId::as_str), %error, "a reply was not sent");
            match &reply.run {
                Some(run) => notices::record_failure(self.store, run, error.code(), self.now).await?,
                None => emit(&Measurement::of(Metric::NotificationsFailed, 1.0)),
            }
        }
        Ok(())
    }
}
