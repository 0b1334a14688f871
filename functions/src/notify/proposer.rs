//! Private messages to proposers: their run was rejected, has failed, or has made way for an urgent one. Each is sent once.

use std::collections::BTreeSet;

use plangate_base::ids::Person;
use plangate_control::Error;
use plangate_control::background::notices::{self, Topic};
use plangate_control::documents::find_workspace;
use plangate_control::principals::slack_users;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_slack::{CallError, Message, Subject};

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;

/// Slack's answer if the app does not allow private messages.
const SWITCHED_OFF: &str = "messages_tab_disabled";

impl<C> Notifier<'_, C> {
    /// Informs the proposer of a run about its end, if nobody else does.
    ///
    /// # Errors
    /// AWS or Slack does not answer. The stream delivers the change again.
    pub(crate) async fn tell_proposer<M: Messenger>(&self, run: &Run) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let recipients = recipients(run);
        if !self.has_just_ended(run) || recipients.is_empty() {
            return Ok(());
        }
        let Some(workspace) = find_workspace(self.store, &run.workspace).await? else { return Ok(()) };
        if !workspace.slack.as_ref().is_some_and(|slack| slack.private_messages) {
            return Ok(());
        }
        let next = &self.next_steps(run, &workspace).await?;
        let subject = Subject { run, workspace: &workspace.name, projection: None, limits: None, next };
        let message = Message::failed_apply(&subject, self.has_failure_links)
            .or_else(|| Message::for_proposer(&subject, self.has_failure_links));
        let Some(message) = message.map(|message| self.link_to(run, message)) else { return Ok(()) };
        for person in recipients {
            let topic = if person == proposer(run) { Topic::Proposer(&run.id) } else { Topic::Author(&run.id, person) };
            self.tell(run, person, topic, &message).await?;
        }
        Ok(())
    }

    async fn tell<M: Messenger>(
        &self,
        run: &Run,
        person: &Person,
        topic: Topic<'_>,
        message: &Message,
    ) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        if notices::find(self.store, topic).await?.is_some_and(|notice| notice.shown.is_some()) {
            return Ok(());
        }
        let users = slack_users(self.store, person, &run.workspace, self.now).await?;
        let Some(first) = users.first() else { return Ok(()) };
        let mut leased = notices::acquire(self.store, topic, &first.user, self.lease()).await?;
        if leased.notice.shown.is_some() {
            return notices::release(self.store, leased, None, self.now).await;
        }
        let called = match (self.connect)().await {
            Err(error) => Err(error),
            Ok(messenger) => {
                let mut called = self.backoff.show(&messenger, &first.user, None, message, None).await;
                // Users of other teams are unknown to the app.
                for other in users.iter().skip(1) {
                    if !matches!(&called, Err(CallError::Never { code }) if code != SWITCHED_OFF) {
                        break;
                    }
                    called = self.backoff.show(&messenger, &other.user, None, message, None).await;
                }
                called
            }
        };
        if called.as_ref().is_err_and(|error| error.code() == SWITCHED_OFF) {
            tracing::info!("the Slack app does not allow private messages, so the proposer gets none");
            leased.notice.shown = Some(message.digest());
            return notices::release(self.store, leased, None, self.now).await;
        }
        self.release(leased, called, message.digest()).await
    }
}

/// The person behind a bot, otherwise the proposer.
fn proposer(run: &Run) -> &Person {
    run.proposer.on_behalf_of.as_ref().unwrap_or(&run.proposer.person)
}

/// The people to inform: all proposers of a run that has made way for an urgent one, otherwise the first, unless that person has
/// rejected it. The results of previews are where they were proposed: in a terminal or a pull request. An outdated plan has its fresh run.
fn recipients(run: &Run) -> BTreeSet<&Person> {
    if run.has_made_way() {
        return run.proposer.changed_by.iter().chain([proposer(run)]).collect();
    }
    let knows = run.status == Status::Rejected
        && run.decision.as_ref().is_some_and(|decision| decision.by.person() == Some(proposer(run)));
    let is_bad_news =
        matches!(run.status, Status::Rejected | Status::Failed) && !run.is_preview() && run.fresh_run().is_none();
    BTreeSet::from_iter((is_bad_news && !knows).then(|| proposer(run)))
}
