//! The links behind Slack's buttons Review and See why. With one, a Slack user reads some plans in the console, or why they failed.
//!
//! A link names a Slack account and runs, and no permissions: those are read at each request. The first browser that opens it gets its
//! session. That is no [`Session`](crate::sessions::Session), so no other page of the console accepts it.
//!
//! A link only shows, because it can be passed on. Its person decides with a signed press in Slack, on what [`reviews`] has recorded.

pub mod reviews;

use std::collections::BTreeMap;

use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::run::Actor;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;
use serde::{Deserialize, Serialize};

use crate::access::{Caller, identify_slack, not_permitted};
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::sessions::{SESSION_SECONDS, mark_used};
use crate::table::keys::{review_link_key, run_key, used_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, RunRow};

/// How long a link can be opened.
pub const OPEN_MINUTES: u32 = 5;

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredLink {
    team: String,
    user: String,
    /// The person whose Slack account this was when the link was made.
    person: Person,
    runs: BTreeMap<RunId, WorkspaceId>,
    opens_until: Timestamp,
    /// The end of its session.
    until: Timestamp,
}

/// What a link is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkKind {
    /// To read plans that the person may decide on.
    Review,
    /// To read the errors and logs of failed runs.
    Failure,
}

impl LinkKind {
    /// The only permissions of its session.
    const fn session_actions(self) -> &'static [Action] {
        match self {
            Self::Review => &[Action::Read],
            Self::Failure => &[Action::Read, Action::ReadLogs],
        }
    }

    /// The person needs both.
    const fn actions(self) -> [Action; 2] {
        match self {
            Self::Review => [Action::Read, Action::Approve],
            Self::Failure => [Action::Read, Action::ReadLogs],
        }
    }

    /// Under this name the table has a link. No release finds a link of one kind when it looks for the other, so one for a plan
    /// shows no log.
    fn name(self, link: &Digest) -> Digest {
        match self {
            Self::Review => *link,
            Self::Failure => Digest::of(format!("failure {link}").as_bytes()),
        }
    }

    fn allows(self, caller: &Caller, workspace: &WorkspaceId) -> bool {
        !caller.is_bot() && self.actions().into_iter().all(|action| caller.may(action, Some(workspace)))
    }
}

/// What the session of a link allows now.
#[derive(Debug)]
pub struct ReviewSession {
    /// The Slack user, who can only read.
    pub caller: Caller,
    /// The only runs that may be shown. There is at least one.
    pub runs: Vec<RunId>,
}

/// What a link is for a browser.
#[derive(Debug)]
pub enum LinkState {
    /// No browser has opened it yet.
    Unopened,
    /// This browser has opened it.
    Open(Box<ReviewSession>),
    /// Another browser has opened it.
    Taken,
    /// It is unknown or has ended, or its person has lost the permission for all its runs.
    Invalid,
}

/// Stores a link to those of `runs` that await a decision which `caller` may make, or have failed and whose logs `caller` may read.
///
/// # Errors
/// There is no such run, the caller is no Slack user, or the table does not respond.
pub async fn create(
    store: &dyn Store,
    caller: &Caller,
    runs: &[RunId],
    kind: LinkKind,
    link: &Digest,
    now: Timestamp,
) -> Result<(), Error> {
    let Actor::Slack { person, team, user } = caller.actor().clone() else { return Err(not_permitted().into()) };
    let mut permitted = Vec::new();
    for ids in runs.chunks(MOST_KEYS) {
        for item in store.get_all(&Vec::from_iter(ids.iter().map(run_key))).await?.iter().flatten() {
            permitted.extend(Some(RunRow::from_item(item)?.run).filter(|run| kind.allows(caller, &run.workspace)));
        }
    }
    if permitted.is_empty() {
        return Err(not_permitted().into());
    }

    let (status, reason, message) = match kind {
        LinkKind::Review => (
            Status::AwaitingApproval,
            ErrorCode::NotAwaitingApproval,
            "nothing in this message awaits your approval now",
        ),
        LinkKind::Failure => {
            (Status::Failed, ErrorCode::NotFound, "this message has no failed run whose log you can read")
        }
    };
    let meant = permitted.into_iter().filter(|run| run.status == status);
    let runs = BTreeMap::from_iter(meant.map(|run| (run.id, run.workspace)));
    if runs.is_empty() {
        return Err(Refusal::new(reason, message).into());
    }

    let (opens_until, until) = (now.plus_seconds(OPEN_MINUTES * 60), now.plus_seconds(SESSION_SECONDS));
    let body = rows::write("a review link", &StoredLink { team, user, person, runs, opens_until, until })?;
    let item = Item { ttl: Some(until.unix_seconds()), ..Item::new(review_link_key(&kind.name(link)), body) };
    commit(store, &item.key.pk, async || match store.get(&item.key).await? {
        // An earlier attempt was committed, and its answer was lost.
        Some(_) => Ok(Attempt::Done(())),
        None => Ok(Attempt::Write(vec![Write::Put(item.clone())], ())),
    })
    .await
}

/// Tells what a link is for the browser that has the secret of `session`. It changes nothing, so a preview uses no link up.
pub async fn state(
    store: &dyn Store,
    kind: LinkKind,
    link: &Digest,
    session: &Digest,
    now: Timestamp,
) -> Result<LinkState, Error> {
    let link = &kind.name(link);
    let Some(stored) = unexpired_link(store, link, now).await? else { return Ok(LinkState::Invalid) };
    let opened_by = store.get(&used_key(link)).await?.as_ref().map(rows::read::<Digest>).transpose()?;
    if opened_by.is_none() && now >= stored.opens_until {
        return Ok(LinkState::Invalid);
    }

    let caller = match identify_slack(store, &stored.team, &stored.user, now).await {
        Ok(caller) if *caller.person() == stored.person => caller,
        Ok(_) | Err(Error::Refused(_)) => return Ok(LinkState::Invalid),
        Err(error) => return Err(error),
    };
    let runs = stored.runs.into_iter().filter(|(_, workspace)| kind.allows(&caller, workspace));
    let runs = Vec::from_iter(runs.map(|(run, _)| run));

    Ok(match opened_by {
        _ if runs.is_empty() => LinkState::Invalid,
        None => LinkState::Unopened,
        Some(first) if first == *session => {
            LinkState::Open(Box::new(ReviewSession { caller: caller.limited_to(kind.session_actions()), runs }))
        }
        Some(_) => LinkState::Taken,
    })
}

async fn unexpired_link(store: &dyn Store, link: &Digest, now: Timestamp) -> Result<Option<StoredLink>, Error> {
    let stored = store.get(&review_link_key(link)).await?.as_ref().map(rows::read::<StoredLink>).transpose()?;
    Ok(stored.filter(|stored| now < stored.until))
}

/// Who has a link whose session was ended. The secret of a session has 32 bytes, so none has this digest.
fn nobody() -> Digest {
    Digest::of(b"ended")
}

/// Gives an unopened link to the browser that has the secret of `session`. Returns whether that browser has the link now.
///
/// If another browser has it, its session ends: one of the two may have stolen the link, and it is unknown which.
pub async fn open(
    store: &dyn Store,
    kind: LinkKind,
    link: &Digest,
    session: &Digest,
    now: Timestamp,
) -> Result<bool, Error> {
    let name = &kind.name(link);
    commit(store, &session.hex(), async || match state(store, kind, link, session, now).await? {
        LinkState::Unopened => Ok(Attempt::Write(vec![Write::Put(mark_used(name, session, now)?)], true)),
        LinkState::Open(_) => Ok(Attempt::Done(true)),
        LinkState::Taken => {
            let version = store.get(&used_key(name)).await?.map_or(0, |item| item.version);
            Ok(Attempt::Write(vec![Write::Put(Item { version, ..mark_used(name, &nobody(), now)? })], false))
        }
        LinkState::Invalid => Ok(Attempt::Done(false)),
    })
    .await
}
