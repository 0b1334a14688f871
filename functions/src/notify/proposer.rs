//! Private messages to proposers and authors: their run was rejected, has failed, or has made way for an urgent one. Each is sent once.

use plangate_base::digest::Digest;
use plangate_base::ids::Person;
use plangate_control::Error;
use plangate_control::background::notices::{self, Announcement, Notice, Topic};
use plangate_control::documents::find_workspace;
use plangate_control::principals::slack_users;
use plangate_control::runs::direct_messages::{self, proposer, recipients};
use plangate_records::run::Run;
use plangate_slack::{CallError, Message, Subject};
use serde_json::json;

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;
use crate::notify::pull_request_runs::pull_request_of;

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
        if !direct_messages::are_enabled(&workspace) {
            return Ok(());
        }
        let next = &self.next_steps(run, &workspace).await?;
        let subject = Subject { run, workspace: &workspace.name, projection: None, limits: None, next };
        let message = Message::failed_apply(&subject, self.has_failure_links)
            .or_else(|| Message::for_proposer(&subject, self.has_failure_links));
        let Some(message) = message.map(|message| self.link_to(run, message)) else { return Ok(()) };
        let shared = shared_rejection(run);
        for person in recipients {
            let topic = match &shared {
                Some(shared) => Topic::Rejection { run: &run.id, person, shared },
                None if person == proposer(run) => Topic::Proposer(&run.id),
                None => Topic::Author(&run.id, person),
            };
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
        if notices::find(self.store, topic)
            .await?
            .is_some_and(|notice| notice.shown.is_some() && notice.runs.contains_key(&run.id))
        {
            return Ok(());
        }
        let users = slack_users(self.store, person, &run.workspace, self.now).await?;
        let Some(first) = users.first() else { return Ok(()) };

        let mut leased = self.wait_for_lease(topic, &first.user).await?;
        let notice = &mut leased.notice;
        let was_told = is_told(notice, run);
        if !was_told {
            notice.shown = None;
            notice.workspaces.clear();
        }
        notice.runs.insert(run.id.clone(), Announcement::Announced);
        notice.workspaces.insert(run.workspace.to_string());
        if was_told {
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

/// What the runs of a pull request share that one person rejects for one reason. `None` for any other end of a run.
fn shared_rejection(run: &Run) -> Option<Digest> {
    let (by, reason) = run.rejection()?;
    let shared = json!([pull_request_of(run)?.to_string().to_ascii_lowercase(), run.commit(), by.name(), reason]);
    Some(Digest::of(shared.to_string().as_bytes()))
}

/// Whether a message that was sent stands for `run` too. A workspace that is rejected a second time is news.
fn is_told(notice: &Notice, run: &Run) -> bool {
    notice.shown.is_some() && (notice.runs.contains_key(&run.id) || !notice.workspaces.contains(run.workspace.as_str()))
}
