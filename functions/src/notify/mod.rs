//! The function `notify`: messages in Slack about runs, pauses, drift, state changes and changes of the configuration, and private ones. It follows the table's stream,
//! so no step of a run waits for Slack or fails with it.
//!
//! It takes the lease of a message before it reads the run, so an older status never overwrites a newer one.

use plangate_api::{AdvisedWorkspace, Step};
use plangate_base::ids::{ChangeId, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_control::background::notices::Lease;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::ports::objects::Objects;
use plangate_control::ports::store::{Key, Store};
use plangate_control::runs::page_links::PageLinks;
use plangate_control::table::keys::{CHECKLISTS, NEWS, REPLIES, change_of_key, pull_request_of_key, run_of_key};
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, advice};
use plangate_records::run::Run;
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_slack::{ApprovalRoute, CallError};
use tracing::Instrument as _;
use tracing::field::Empty;

use crate::events::dynamodb_stream::StreamEvent;
use crate::runtime::{Clients, FunctionError, optional_env, random, run_on_events};

mod change_message;
mod checklists;
mod failed_apply;
mod findings;
mod messenger;
mod news;
mod proposer;
mod pull_request_message;
mod pull_request_runs;
mod rate_limit;
mod replies;
mod run_message;
#[cfg(test)]
mod tests;
mod verification_message;

use messenger::{Backoff, Messenger, SlackMessenger};

const REQUIRED_ENV: &[&str] = &["PLANGATE_SLACK_BOT_TOKEN", "PLANGATE_SLACK_API", "PLANGATE_SLACK_RETRY_SECONDS"];

/// How long a message is leased, in seconds: longer than this function can run.
const LEASE_SECONDS: u32 = 75;

/// How long after its end a run is still news, in seconds. The record of an older run may be written again.
const NEWS_SECONDS: u32 = 24 * 3600;

/// What the messages of one change are made with. `connect` returns the messenger, and is called only if there is a message.
pub(crate) struct Notifier<'a, C> {
    pub(crate) store: &'a dyn Store,
    pub(crate) objects: &'a dyn Objects,
    pub(crate) connect: C,
    pub(crate) backoff: &'a Backoff,
    /// Makes links to pages, unless this installation has none.
    pub(crate) pages: Option<PageLinks<'a>>,
    pub(crate) console: Option<ConsoleUrls<'a>>,
    pub(crate) route: ApprovalRoute,
    /// Whether a failure gets *See why*.
    pub(crate) has_failure_links: bool,
    /// A name that is unique for each change.
    pub(crate) by: &'a str,
    pub(crate) now: Timestamp,
}

impl<C> Notifier<'_, C> {
    fn lease(&self) -> Lease<'_> {
        Lease { by: self.by, at: self.now, seconds: LEASE_SECONDS }
    }

    fn has_just_ended(&self, run: &Run) -> bool {
        run.ended_at.is_some_and(|ended| ended.seconds_until(self.now) < NEWS_SECONDS)
    }

    /// Posts and updates all messages about a run that has changed.
    async fn follow_run<M: Messenger>(&self, run: &Run) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let shown = self.update_run_message(run).await;
        // The other messages are posted even if the run's own message failed.
        self.post_findings(run).await?;
        Box::pin(self.post_failed_apply(run)).await?;
        self.tell_proposer(run).await?;
        self.update_holder_message(run).await?;
        shown
    }

    /// What the readers of a message can do about a run.
    async fn next_steps(&self, run: &Run, workspace: &WorkspaceSpec) -> Result<Vec<Step>, Error> {
        let workspace = AdvisedWorkspace::new(&run.workspace, workspace);
        let checklist = Box::pin(advice::checklist(self.store, &workspace, run, advice::Audience::Channel, self.now));
        Ok(checklist.await?.map(|checklist| checklist.steps).unwrap_or_default())
    }
}

/// A change of the table that may need a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Change {
    /// A run was written.
    Run(RunId),
    /// The reply to this action in Slack was written.
    Reply(String),
    /// A change of the configuration was written, or a decision about it.
    Configuration(ChangeId),
    /// News about workspaces were written.
    News(Key),
    /// The checklists of a pull request were written.
    Checklists(PullRequestId),
}

impl Change {
    fn of(key: &Key) -> Option<Self> {
        if key.sk.starts_with(NEWS) {
            return Some(Self::News(key.clone()));
        }
        if key.sk == CHECKLISTS {
            return pull_request_of_key(key).map(Self::Checklists);
        }
        let reply = || key.pk.strip_prefix(REPLIES).map(|action| Self::Reply(action.to_owned()));
        run_of_key(key).map(Self::Run).or_else(reply).or_else(|| change_of_key(key).map(Self::Configuration))
    }
}

/// Runs the function.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    crate::runtime::trust_authorities().await?;
    run_on_events(REQUIRED_ENV, handle).await
}

async fn handle(clients: &'static Clients, event: StreamEvent, now: Timestamp) -> Result<(), FunctionError> {
    let Clients { store, objects, .. } = clients;
    let backoff = &Backoff::of_lambda(optional_env("PLANGATE_SLACK_RETRY_SECONDS").parse().unwrap_or_default());
    let (token, api) = (optional_env("PLANGATE_SLACK_BOT_TOKEN"), optional_env("PLANGATE_SLACK_API"));
    let (key, pages) = (clients.page_key(optional_env("PLANGATE_LINK_KEY")), optional_env("PLANGATE_PAGES"));
    let pages = (!pages.is_empty()).then_some(PageLinks { key: &key, api: &pages });
    let parameters = clients.parameters();
    let channel = optional_env("PLANGATE_CONFIGURATION_CHANNEL");
    let console = optional_env("PLANGATE_CONSOLE");
    let console = ConsoleUrls::new(&console);
    let is_enabled = |name| optional_env(name) == "ENABLED";
    let route = match console {
        Some(_) if is_enabled("PLANGATE_SLACK_REVIEW_LINKS") => ApprovalRoute::ReviewLink,
        Some(_) if is_enabled("PLANGATE_CONSOLE_DECISIONS") => ApprovalRoute::Console,
        _ => ApprovalRoute::Cli,
    };
    let has_failure_links = route == ApprovalRoute::ReviewLink && is_enabled("PLANGATE_SLACK_FAILURE_LINKS");
    for change in event.written().filter_map(|key| Change::of(&key)) {
        let by = &hex::encode(random().ok_or(FunctionError::Clock)?);
        let connect = async || SlackMessenger::connect(&parameters, &token, &api).await;
        let notifier = Notifier { store, objects, connect, backoff, pages, console, route, has_failure_links, by, now };
        match change {
            Change::Run(run) => {
                let span = tracing::info_span!("run", run = %run, workspace = Empty);
                let notified = async {
                    let Some(RunRow { run, .. }) = RunRow::find(store, &run).await? else { return Ok(()) };
                    notifier.follow_run(&run).await
                };
                notified.instrument(span).await?;
            }
            Change::Reply(action) => notifier.send_reply(&action).await?,
            Change::News(key) => notifier.post_news(&key).await?,
            Change::Checklists(id) => notifier.follow_checklists(&id).await?,
            Change::Configuration(_) if channel.is_empty() => {}
            Change::Configuration(id) => {
                let span = tracing::info_span!("change", change = %id);
                notifier.update_change_message(&clients.context(now), &id, &channel).instrument(span).await?;
            }
        }
    }
    Ok(())
}
