//! The links from a comment to the cards in Slack that its steps name.

use std::collections::{BTreeMap, btree_map::Entry};

use plangate_api::DecisionPlace;
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::background::notices::{self, Topic};
use plangate_control::ports::store::Store;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::display::{PullRequestView, Row};

/// For so long after a failure its card is expected, in seconds. After that the link leads to the channel.
const MAX_POSTING_SECONDS: u32 = 300;

#[derive(Debug, Default)]
pub(crate) struct SlackCards {
    /// The URL for each workspace, and whether it is for a failure.
    urls: BTreeMap<WorkspaceId, (String, bool)>,
    /// Whether the card of a failure is not posted yet. `notify` asks for another look when it is.
    pub(crate) is_one_due: bool,
}

impl SlackCards {
    pub(crate) async fn find(
        store: &dyn Store,
        id: &PullRequestId,
        display: &PullRequestView<'_>,
        now: Timestamp,
    ) -> Result<Self, Error> {
        let mut cards = Self::default();
        let mut posted = BTreeMap::new();
        for row in display.rows.iter().filter(|row| names_slack(row)) {
            let (Some(run), Some(channel)) = (row.run(), row.channel) else { continue };
            let topic = match run.has_failed_after_approval() {
                true => Topic::FailedApply(&run.id),
                false => Topic::PullRequest { id, channel, run: &run.id },
            };
            let message = match posted.entry(topic.key()) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => new.insert(notices::find(store, topic).await?.and_then(|notice| notice.posted)),
            };

            cards.is_one_due |= message.is_none() && has_just_failed(run, now);
            let message = message.as_ref().map(|posted| format!("/p{}", posted.replace('.', ""))).unwrap_or_default();
            let url = format!("https://slack.com/archives/{channel}{message}");
            cards.urls.insert(row.id.clone(), (url, run.status == Status::Failed));
        }
        Ok(cards)
    }

    pub(crate) fn url(&self, workspace: &WorkspaceId) -> Option<&str> {
        self.urls.get(workspace).map(|(url, _)| url.as_str())
    }

    /// Only these links are worth another write of the comment. A card that asks for an approval is the channel's newest anyway.
    pub(crate) fn of_failures(&self) -> Vec<&str> {
        self.urls.values().filter(|(_, has_failed)| *has_failed).map(|(url, _)| url.as_str()).collect()
    }
}

fn names_slack(row: &Row<'_>) -> bool {
    let mut places = row.checklist.open().flat_map(|step| &step.places);
    places.any(|place| matches!(place, DecisionPlace::Slack | DecisionPlace::SlackMessage))
}

fn has_just_failed(run: &Run, now: Timestamp) -> bool {
    run.status == Status::Failed && run.ended_at.is_some_and(|at| at.seconds_until(now) < MAX_POSTING_SECONDS)
}
