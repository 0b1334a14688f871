//! Posts and updates the one message about all runs of a pull request in a channel.

use std::collections::BTreeMap;

use futures_util::future::try_join_all;
use plangate_api::Step;
use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use plangate_control::Error;
use plangate_control::background::notices::{Announcement, LeasedNotice, Topic};
use plangate_control::background::{notices, run_batches};
use plangate_control::documents::{find_workspace, judged_limits};
use plangate_control::pull_requests::checklists::Checklists;
use plangate_control::pull_requests::{events, records};
use plangate_policy::Limits;
use plangate_records::run::Run;
use plangate_records::run::engine_log::failed_phase;
use plangate_records::run::lifecycle::Status;
use plangate_slack::{CallError, ListedRun, Message, PullRequestMessage, PullRequestRuns, Subject, Surroundings};

use crate::notify::messenger::Messenger;
use crate::notify::pull_request_runs::ChannelRun;
use crate::notify::{Notifier, pull_request_runs};

/// For the redacted plans of one message. Parsed, they take several times as much memory.
const MAX_PLAN_BYTES: u64 = 4 * 1024 * 1024;
const MAX_CONCURRENT_READS: usize = 10;
const LEASE_ATTEMPTS: u32 = 40;

/// What is read for a run that the message shows in full.
#[derive(Default)]
struct RunDetails {
    projection: Option<Vec<u8>>,
    limits: Option<Limits>,
    next: Vec<Step>,
    surroundings: Surroundings,
}

/// What to send.
pub(super) struct Update {
    pub(super) message: Message,
    pub(super) short: Message,
    /// A reply that notifies the channel.
    pub(super) news: Option<Message>,
    pub(super) announcements: BTreeMap<RunId, Announcement>,
    /// Whether the comment waits for this message, to link to its *See why*.
    pub(super) has_failure: bool,
}

impl<C> Notifier<'_, C> {
    /// Brings the message up to date after `run` has changed.
    pub(crate) async fn update_pull_request_message<M: Messenger>(
        &self,
        id: &PullRequestId,
        run: &Run,
    ) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        if !pull_request_runs::changes_card(run) {
            return Ok(());
        }
        let Some(slack) = find_workspace(self.store, &run.workspace).await?.and_then(|spec| spec.slack) else {
            return Ok(());
        };
        self.update_card(id, &slack.channel, run, run.status == Status::AwaitingApproval).await
    }

    /// Unless it `may_post`, it only edits a card that is there.
    pub(super) async fn update_card<M: Messenger>(
        &self,
        id: &PullRequestId,
        channel: &str,
        run: &Run,
        may_post: bool,
    ) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let topic = Topic::PullRequest { id, channel, run: &run.id };
        if !may_post && notices::find(self.store, topic).await?.is_none() {
            return Ok(());
        }

        // The runs are read after the lease, so no other process shows older statuses later.
        let mut leased = self.wait_for_lease(topic, channel).await?;
        match self.prepare(id, run, &mut leased).await {
            Ok(Some(update)) => {
                let is_awaited = leased.notice.posted.is_none() && update.has_failure;
                self.send(leased, update).await?;
                if is_awaited { events::wake_for_card(self.store, id, self.now).await } else { Ok(()) }
            }
            nothing => notices::release(self.store, leased, None, self.now).await.and(nothing.map(drop)),
        }
    }

    /// The runs of a pull request change at the same time, so contention is usual.
    pub(super) async fn wait_for_lease<'t>(&self, topic: Topic<'t>, channel: &str) -> Result<LeasedNotice<'t>, Error> {
        for _ in 0..LEASE_ATTEMPTS {
            match notices::acquire(self.store, topic, channel, self.lease()).await {
                Err(Error::Contended) => tokio::time::sleep(self.backoff.longest / LEASE_ATTEMPTS).await,
                result => return result,
            }
        }
        Err(Error::Contended)
    }

    /// Returns `None` if there is nothing to send.
    async fn prepare(
        &self,
        id: &PullRequestId,
        changed: &Run,
        leased: &mut LeasedNotice<'_>,
    ) -> Result<Option<Update>, Error> {
        let notice = &mut leased.notice;
        let record = records::find(self.store, id).await?;
        let recorded = record.shown_runs().map(|(_, run)| run.clone());
        // A claim alone puts no run on the card. The record may not have the fresh run yet.
        let changed = (!changed.is_only_claimed()).then_some(&changed.id).into_iter().chain(changed.fresh_run());
        let checklists = Checklists::load(self.store, id).await?;
        let confirmed = checklists.runs().map(|(run, _)| run);
        let ids = recorded.chain(notice.runs.keys().chain(changed).chain(confirmed).cloned()).collect();
        let mut runs = pull_request_runs::load(self.store, &notice.channel, ids).await?;
        pull_request_runs::keep_current(&mut runs, id);
        let has_never_asked = notice.posted.is_some() && notice.runs.is_empty();
        if runs.is_empty() {
            return Ok(None);
        }

        // A run counts as announced only when Slack has accepted that.
        let mut announcements = pull_request_runs::announcements(&runs, &notice.runs, self.now);
        // While a push is planned, the card must not forget that it has asked, or each push would repeat the reply in its thread.
        if announcements.is_empty() {
            announcements.clone_from(&notice.runs);
        }
        let known = |id: &RunId| notice.runs.get(id).copied().unwrap_or(Announcement::Held);
        notice.runs = announcements.keys().map(|id| (id.clone(), known(id))).collect();
        let is_held = |run: &Run| match run.status {
            Status::AwaitingApproval if run.awaits_merge() => run.is_only_claimed(),
            Status::AwaitingApproval => announcements.get(&run.id) == Some(&Announcement::Held),
            _ => false,
        };
        let waits = |run: &Run| run.status == Status::AwaitingApproval && !is_held(run);
        // The comment leads to See why. A failed apply has a message of its own.
        let has_failed_plan = |run: &Run| {
            let is_news = self.has_just_ended(run) && checklists.of(run).is_some_and(|one| one.state.is_failure());
            self.has_failure_links && is_news && failed_phase(run).is_some() && !run.has_failed_after_approval()
        };
        if notice.posted.is_none() && !runs.iter().any(|listed| waits(&listed.run) || has_failed_plan(&listed.run)) {
            return Ok(None);
        }

        let console = self.console.map(|urls| urls.pull_request(id));
        let (built, short) =
            self.build(&runs, &notice.channel, Some((id.number, &checklists)), console.as_deref(), is_held).await?;
        if notice.shown == Some(built.message.digest()) && notice.runs == announcements {
            return Ok(None);
        }

        // The short form has no other batches.
        for batch in &built.batches {
            run_batches::store(self.store, batch, self.now).await?;
        }
        let reaching = |stage| {
            let is_new = |id| announcements.get(id) == Some(&stage) && notice.runs.get(id) != Some(&stage);
            Vec::from_iter(
                runs.iter()
                    .filter(|listed| is_new(&listed.run.id))
                    .map(|listed| (&listed.run, listed.workspace.name.as_str())),
            )
        };
        // A card that was posted for a failed plan has not asked anybody yet.
        let first = runs.iter().filter(|listed| {
            has_never_asked && self.has_failure_links && listed.run.awaits_merge() && waits(&listed.run)
        });
        let new = Vec::from_iter(
            first.map(|listed| (&listed.run, listed.workspace.name.as_str())).chain(reaching(Announcement::Announced)),
        );
        let news = PullRequestRuns::news(id.number, &new, &reaching(Announcement::Reminded));
        let has_failure = runs.iter().any(|listed| has_failed_plan(&listed.run));
        Ok(Some(Update { message: built.message, short, news, announcements, has_failure }))
    }

    /// Returns the message about `runs`, and its short form. Without a pull request, they verify migrated states.
    pub(super) async fn build(
        &self,
        runs: &[ChannelRun],
        channel: &str,
        pull_request: Option<(u64, &Checklists)>,
        console: Option<&str>,
        is_held: impl Fn(&Run) -> bool,
    ) -> Result<(PullRequestMessage, Message), Error> {
        let waits = |run: &Run| run.status == Status::AwaitingApproval && !is_held(run);
        let (number, checklists) = pull_request.unzip();
        let mut details = self.read_details(runs, channel, |run| runs.len() == 1 || waits(run)).await?;
        if let Some(checklists) = checklists {
            let unshown = checklists.unshown(runs.iter().map(|listed| &listed.run));
            for (ChannelRun { run, .. }, RunDetails { surroundings, .. }) in runs.iter().zip(&mut details) {
                surroundings.checklist = checklists.of_workspace(run).cloned();
                surroundings.unfinished = checklists.unfinished(run).to_vec();
                surroundings.unshown = unshown;
            }
        }
        let listed = Vec::from_iter(runs.iter().zip(&details).map(|(ChannelRun { run, workspace }, details)| {
            let RunDetails { projection, limits, next, surroundings } = details;
            let subject =
                Subject { run, workspace: &workspace.name, projection: projection.as_deref(), limits: *limits, next };
            ListedRun { subject, surroundings, is_held: is_held(run) }
        }));

        let all = PullRequestRuns { number, channel, console, runs: &listed };
        Ok((all.to_message(), all.to_short_message().message))
    }

    async fn read_details(
        &self,
        runs: &[ChannelRun],
        channel: &str,
        is_shown: impl Fn(&Run) -> bool,
    ) -> Result<Vec<RunDetails>, Error> {
        let size = |run: &Run| run.projection.as_ref().map_or(0, |projection| projection.object.bytes);
        let mut by_size = Vec::from_iter(runs.iter().map(|listed| &listed.run).filter(|run| is_shown(run)));
        by_size.sort_by_key(|run| size(run));
        let mut total = 0;
        by_size.retain(|run| {
            total += size(run);
            total <= MAX_PLAN_BYTES
        });

        let read = async |ChannelRun { run, workspace }: &ChannelRun| {
            if !is_shown(run) {
                return Ok(RunDetails { surroundings: self.of_installation(), ..RunDetails::default() });
            }
            Ok::<_, Error>(RunDetails {
                projection: if by_size.iter().any(|small| small.id == run.id) {
                    self.projection(run).await?
                } else {
                    None
                },
                limits: judged_limits(self.store, run).await,
                next: if runs.len() == 1 { self.next_steps(run, workspace).await? } else { Vec::new() },
                surroundings: self.surroundings(run, channel).await?,
            })
        };
        let mut details = Vec::new();
        for runs in runs.chunks(MAX_CONCURRENT_READS) {
            details.extend(try_join_all(runs.iter().map(&read)).await?);
        }
        Ok(details)
    }

    pub(super) async fn send<M: Messenger>(&self, mut leased: LeasedNotice<'_>, update: Update) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let Update { message, short, news, announcements, .. } = update;
        let channel = &leased.notice.channel;
        let called = async {
            let messenger = (self.connect)().await?;
            let show = |posted| self.backoff.show(&messenger, channel, posted, &message, Some(&short));
            let Some(posted) = leased.notice.posted.as_deref() else { return show(None).await };

            match (show(Some(posted)).await, &news) {
                // Somebody has deleted the message, or it is too old to edit.
                (Err(CallError::Never { .. }), Some(_)) => show(None).await,
                (Ok(posted), Some(news)) => {
                    let reply = async || match messenger.broadcast(channel, &posted, news).await {
                        // Slack has just accepted the edit, so a reply whose response is late has most likely arrived too.
                        Err(error) if error.code() == "timeout" => Ok(()),
                        result => result,
                    };
                    self.backoff.retry(reply).await?;
                    Ok(posted)
                }
                (result, _) => result,
            }
        };

        let called = called.await;
        if !matches!(called, Err(CallError::Later { .. })) {
            leased.notice.runs = announcements;
        }
        self.release(leased, called, message.digest()).await
    }
}
