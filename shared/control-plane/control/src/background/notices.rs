//! The messages in Slack about runs and changes of the configuration: where each is, and what it shows. One process at a time changes a message, so an older
//! status never replaces a newer one.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::ids::{ChangeId, Person, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::audit::measure::{Measurement, Metric};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run, Surface};
use serde::{Deserialize, Serialize};

use crate::documents::find_workspace;
use crate::error::Error;
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::notice_key;
use crate::table::metered::emit;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, ChainRow};

/// A message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Notice {
    /// The channel.
    pub channel: String,
    /// Slack's id of the message, once it was posted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub posted: Option<String>,
    /// The digest of the message's content, also if posting this content was given up.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub shown: Option<Digest>,
    /// Since when posting the next content has failed, if it has.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failing_since: Option<Timestamp>,
    /// The runs of a pull request's message that have awaited approval, or those whose rejection a private message tells.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub runs: BTreeMap<RunId, Announcement>,
    /// The workspaces that a message with news names, or for which a rejection was told.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub workspaces: BTreeSet<String>,
}

/// What a channel has been told about a run of a pull request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Announcement {
    /// Nothing yet, because other runs are still being planned, or because it awaits its merge.
    Held,
    /// That it awaits approval.
    Announced,
    /// Also that its plan expires soon.
    Reminded,
}

/// How long a sent reply is remembered: longer than the table's stream can deliver it again.
const REPLY_SECONDS: i64 = 2 * 24 * 3600;

/// How long a run is held back for the other plans of its pull request.
const MAX_HOLD_SECONDS: u32 = 300;

/// Whether a run that awaits approval must be announced without the others.
pub fn is_overdue(run: &Run, now: Timestamp) -> bool {
    run.urgent().is_some() || run.expires_soon(now) || run.updated_at.seconds_until(now) >= MAX_HOLD_SECONDS
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredNotice {
    notice: Notice,
    #[serde(rename = "held", skip_serializing_if = "Option::is_none", default)]
    lease: Option<StoredLease>,
}

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredLease {
    by: String,
    until: Timestamp,
}

/// The topic of a message. There is at most one message of each.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Topic<'a> {
    /// A run, from its request for approval to its end.
    Run(&'a RunId),
    /// All runs of a pull request in one channel.
    PullRequest {
        /// The pull request.
        id: &'a PullRequestId,
        /// The channel.
        channel: &'a str,
        /// The run that has changed. A failure is recorded in its chain.
        run: &'a RunId,
    },
    /// All runs without changes that verify migrated states, in one channel.
    Verification {
        /// The channel.
        channel: &'a str,
        /// The run that has changed. A failure is recorded in its chain.
        run: &'a RunId,
    },
    /// A state change outside plangate that the run has detected.
    ExternalChange(&'a RunId),
    /// The resources that the run has found changed outside plangate.
    OutsideEdits(&'a RunId),
    /// The drift that the run has found.
    Drift(&'a RunId),
    /// The lock that remained on the state after the run's apply.
    StateLock(&'a RunId),
    /// That the run failed after its approval.
    FailedApply(&'a RunId),
    /// The reminder that the run's plan expires soon.
    Reminder(&'a RunId),
    /// That an urgent run was proposed.
    Urgent(&'a RunId),
    /// The end of the run, as a private message to its proposer.
    Proposer(&'a RunId),
    /// The same to a further person behind the run.
    Author(&'a RunId, &'a Person),
    /// The rejection of runs of a pull request, as a private message to one of its people.
    Rejection {
        /// The run that has ended. A failure is recorded in its chain.
        run: &'a RunId,
        /// The recipient.
        person: &'a Person,
        /// The digest of what the runs share that are rejected together.
        shared: &'a Digest,
    },
    /// One version of the private reply to an action.
    Reply(&'a str, u64),
    /// A change of the configuration with this digest, from its request for a second person to its end. The same change again has the same
    /// id and another digest.
    Change(&'a ChangeId, &'a Digest),
    /// All news with one topic in one channel.
    News {
        /// See [`News::topic`](super::news::News::topic).
        topic: &'a str,
        /// The channel.
        channel: &'a str,
    },
}

impl<'a> Topic<'a> {
    /// The run, if the message is about one.
    pub const fn run(self) -> Option<&'a RunId> {
        match self {
            Self::Run(run)
            | Self::PullRequest { run, .. }
            | Self::Verification { run, .. }
            | Self::ExternalChange(run)
            | Self::OutsideEdits(run)
            | Self::Drift(run)
            | Self::StateLock(run)
            | Self::FailedApply(run)
            | Self::Reminder(run)
            | Self::Urgent(run)
            | Self::Author(run, _)
            | Self::Rejection { run, .. }
            | Self::Proposer(run) => Some(run),
            Self::Change(..) | Self::News { .. } | Self::Reply(..) => None,
        }
    }

    /// Returns the key of the notice.
    pub fn key(self) -> Key {
        match self {
            Self::Run(run) => notice_key(run.as_str(), "NOTICE"),
            Self::ExternalChange(run) => notice_key(run.as_str(), "OUTSIDE"),
            Self::PullRequest { id, channel, .. } => notice_key(&id.to_string().to_ascii_lowercase(), channel),
            Self::Verification { channel, .. } => notice_key("verification", channel),
            Self::OutsideEdits(run) => notice_key(run.as_str(), "EDITS"),
            Self::Drift(run) => notice_key(run.as_str(), "DRIFT"),
            Self::StateLock(run) => notice_key(run.as_str(), "LOCK"),
            Self::FailedApply(run) => notice_key(run.as_str(), "FAILED"),
            Self::Reminder(run) => notice_key(run.as_str(), "REMINDER"),
            Self::Urgent(run) => notice_key(run.as_str(), "URGENT"),
            Self::Author(run, person) => notice_key(run.as_str(), &format!("AUTHOR#{person}")),
            Self::Proposer(run) => notice_key(run.as_str(), "PROPOSER"),
            Self::Rejection { person, shared, .. } => notice_key(&shared.hex(), &format!("AUTHOR#{person}")),
            Self::Reply(action, version) => notice_key(action, &format!("REPLY#{version}")),
            Self::Change(change, digest) => notice_key(change.as_str(), &digest.hex()),
            Self::News { topic, channel } => notice_key(topic, channel),
        }
    }
}

/// A request for the exclusive right to change a message.
#[derive(Debug, Clone, Copy)]
pub struct Lease<'a> {
    /// A name that is unique for each call.
    pub by: &'a str,
    /// The time of the call.
    pub at: Timestamp,
    /// How long the lease lasts, in seconds: longer than the calling process can run.
    pub seconds: u32,
}

/// The exclusive right to change a message, until its lease ends. Only [`acquire`] creates it.
#[derive(Debug)]
pub struct LeasedNotice<'a> {
    /// The topic.
    pub topic: Topic<'a>,
    version: u64,
    /// The message.
    pub notice: Notice,
}

fn put(topic: Topic<'_>, stored: &StoredNotice, version: u64, now: Timestamp) -> Result<Write, Error> {
    let mut item = Item::new(topic.key(), rows::write("a notice", stored)?);
    item.version = version;
    item.ttl = matches!(topic, Topic::Reply(..)).then(|| now.unix_seconds() + REPLY_SECONDS);
    Ok(Write::Put(item))
}

/// The message on a topic, if there is one.
pub async fn find(store: &dyn Store, topic: Topic<'_>) -> Result<Option<Notice>, Error> {
    let Some(item) = store.get(&topic.key()).await? else { return Ok(None) };
    let stored: StoredNotice = rows::read(&item)?;
    Ok(Some(stored.notice))
}

/// Whether the plan of a run expires soon, Slack has asked for a decision, and has not reminded yet.
pub async fn needs_reminder(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    Ok(run.expires_soon(now)
        && find(store, Topic::Run(&run.id)).await?.is_some_and(|notice| notice.posted.is_some())
        && find(store, Topic::Reminder(&run.id)).await?.is_none_or(|notice| notice.shown.is_none()))
}

/// Whether Slack has to be told something about a run only because time has passed.
pub async fn is_due(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    if needs_reminder(store, run, now).await? {
        return Ok(true);
    }
    let is_waiting = run.status == Status::AwaitingApproval && !run.plan_expired(now) && is_overdue(run, now);
    if !is_waiting {
        return Ok(false);
    }
    let Some(source) = run.pull_request() else { return Ok(false) };
    let Some(slack) = find_workspace(store, &run.workspace).await?.and_then(|spec| spec.slack) else {
        return Ok(false);
    };

    let notice = find(store, Topic::PullRequest { id: &source.id, channel: &slack.channel, run: &run.id }).await?;
    Ok(match notice.as_ref().and_then(|notice| notice.runs.get(&run.id)) {
        Some(Announcement::Held) => true,
        Some(Announcement::Announced) => run.expires_soon(now),
        Some(Announcement::Reminded) | None => false,
    })
}

/// Takes the lease of a message. `channel` is where a new message will be posted. The caller reads the run or the
/// change afterwards, so it never shows an older status than the previous lease did.
///
/// # Errors
/// `Contended` while another process has the lease. Otherwise the table does not answer.
pub async fn acquire<'a>(
    store: &dyn Store,
    topic: Topic<'a>,
    channel: &str,
    lease: Lease<'_>,
) -> Result<LeasedNotice<'a>, Error> {
    commit(store, lease.by, async || {
        let item = store.get(&topic.key()).await?;
        let version = item.as_ref().map_or(0, |item| item.version);
        let stored: Option<StoredNotice> = item.as_ref().map(rows::read).transpose()?;
        let (notice, current) = stored.map_or((None, None), |stored| (Some(stored.notice), stored.lease));
        let fresh = || Notice {
            channel: channel.to_owned(),
            posted: None,
            shown: None,
            failing_since: None,
            runs: BTreeMap::new(),
            workspaces: BTreeSet::new(),
        };
        let notice = notice.unwrap_or_else(fresh);
        let leased = |version| LeasedNotice { topic, version, notice: notice.clone() };
        if let Some(current) = current.filter(|current| current.until > lease.at) {
            // With the same name, an earlier attempt was committed, and its answer was lost.
            return if current.by == lease.by { Ok(Attempt::Done(leased(version))) } else { Err(Error::Contended) };
        }
        let new = StoredLease { by: lease.by.to_owned(), until: lease.at.plus_seconds(lease.seconds) };
        let stored = StoredNotice { notice: notice.clone(), lease: Some(new) };
        Ok(Attempt::Write(vec![put(topic, &stored, version, lease.at)?], leased(version + 1)))
    })
    .await
}

/// Stores the message and ends the lease. A `problem` with Slack is recorded in the run's chain, in the same transaction. The message about
/// a change of the configuration has no such chain, so its problem is only counted.
///
/// # Errors
/// `Contended` if another process has taken the lease since. Otherwise the table does not answer.
pub async fn release(
    store: &dyn Store,
    leased: LeasedNotice<'_>,
    problem: Option<&str>,
    now: Timestamp,
) -> Result<(), Error> {
    let LeasedNotice { topic, version, notice } = leased;
    let stored = StoredNotice { notice, lease: None };
    let body = rows::write("a notice", &stored)?;
    let mut first = true;
    let key = topic.key();
    commit(store, &key.pk, async || {
        if !std::mem::take(&mut first) {
            match store.get(&key).await? {
                // An earlier attempt was committed, and its answer was lost.
                Some(item) if item.version == version + 1 && item.body == body => return Ok(Attempt::Done(())),
                Some(item) if item.version != version => return Err(Error::Contended),
                _ => {}
            }
        }
        let mut writes = vec![put(topic, &stored, version, now)?];
        if let (Some(problem), Some(run)) = (problem, topic.run()) {
            let mut chain = ChainRow::of_run(store, run).await?;
            chain.append(now, &Actor::gate("notify"), notification_failed(problem))?;
            writes.extend(chain.writes()?);
        }
        Ok(Attempt::Write(writes, ()))
    })
    .await?;
    if problem.is_some() && topic.run().is_none() {
        emit(&Measurement::of(Metric::NotificationsFailed, 1.0));
    }
    Ok(())
}

/// Records in a run's chain that a private reply could not be sent.
pub async fn record_failure(store: &dyn Store, run: &RunId, problem: &str, now: Timestamp) -> Result<(), Error> {
    commit(store, run.as_str(), async || {
        let mut chain = ChainRow::of_run(store, run).await?;
        if chain.head().is_none() {
            // The reply was about a run that does not exist.
            return Ok(Attempt::Done(()));
        }
        chain.append(now, &Actor::gate("notify"), notification_failed(problem))?;
        Ok(Attempt::Write(chain.writes()?, ()))
    })
    .await
}

fn notification_failed(problem: &str) -> EventKind {
    EventKind::NotificationFailed { surface: Surface::Slack, problem: problem.to_owned() }
}
