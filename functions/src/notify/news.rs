//! One message in each channel about a pause or a merge that is held back. Further workspaces of the same event are added to it.

use std::collections::BTreeMap;

use plangate_control::Error;
use plangate_control::background::notices::{self, Topic};
use plangate_control::documents::{each_of_workspaces, workspace_spec};
use plangate_control::ports::store::Key;
use plangate_control::workspaces::news::{News, NewsEvent};
use plangate_slack::{CallError, Message};

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;

impl<C> Notifier<'_, C> {
    /// # Errors
    /// AWS or Slack does not respond. The stream delivers the change again.
    pub(crate) async fn post_news<M: Messenger>(&self, key: &Key) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let Some(news) = News::find(self.store, key).await? else { return Ok(()) };
        let mut by_channel = BTreeMap::<String, Vec<String>>::new();
        let documents = each_of_workspaces(self.store, &news.workspaces).await?.into_iter().flatten();
        for spec in documents.filter_map(|document| workspace_spec(document.spec).ok()) {
            if let Some(slack) = spec.slack {
                by_channel.entry(slack.channel).or_default().push(spec.name);
            }
        }

        for (channel, names) in by_channel {
            let mut leased =
                self.wait_for_lease(Topic::News { topic: &news.topic, channel: &channel }, &channel).await?;
            leased.notice.workspaces.extend(names);
            let names = Vec::from_iter(leased.notice.workspaces.iter().map(String::as_str));
            let message = match &news.event {
                NewsEvent::Paused { cause } => Message::paused(&names, cause),
                NewsEvent::HeldBack { pull_request, reason } => Message::held_back(&names, *pull_request, reason),
            };

            if leased.notice.shown == Some(message.digest()) {
                notices::release(self.store, leased, None, self.now).await?;
            } else {
                self.show(leased, &message, None).await?;
            }
        }
        Ok(())
    }
}
