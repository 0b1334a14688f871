//! What wakes the function of pull requests. These items have no authority: the state of a pull request
//! is computed from its record and the forge's API.

use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_records::pull_request::PullRequestId;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::{PRESSES, check_event_key, posted_failure_key, press_key, pull_request_event_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// How long an event is kept, in seconds.
pub(super) const KEPT_SECONDS: i64 = 24 * 3600;

/// A pressed button of a check run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Press {
    /// The forge's id of the message. A repeated delivery has the same one.
    pub delivery: String,
    /// The number of the account that pressed it.
    pub user: u64,
    /// The login of the account, for people.
    pub login: String,
    /// The status with the button: `plangate/NAME`, or `plangate` for all workspaces.
    pub status: String,
    /// The command: `plan`, `apply` or `cancel`.
    pub command: String,
    /// The commit of the check run.
    pub commit: CommitId,
    /// When the message was received.
    pub at: Timestamp,
}

/// Asks for another look at a pull request.
pub async fn wake(store: &dyn Store, id: &PullRequestId, now: Timestamp) -> Result<(), Error> {
    put_event(store, pull_request_event_key(id), now).await
}

/// Asks for another look at the pull requests that wait for a check of `commit`.
pub async fn wake_for_check(store: &dyn Store, commit: &CommitId, now: Timestamp) -> Result<(), Error> {
    put_event(store, check_event_key(commit), now).await
}

/// Asks for another look at a pull request, so that its comment links to the card of a failure.
pub async fn wake_for_card(store: &dyn Store, id: &PullRequestId, now: Timestamp) -> Result<(), Error> {
    put_event(store, posted_failure_key(id), now).await
}

async fn put_event(store: &dyn Store, key: Key, now: Timestamp) -> Result<(), Error> {
    let mut first = None;
    commit(store, &key.pk, async || {
        let version = store.get(&key).await?.map_or(0, |item| item.version);
        // Another event was stored since this call began, and the look that it causes serves this one, too.
        if *first.get_or_insert(version) < version {
            return Ok(Attempt::Done(()));
        }
        let mut item = Item::new(key.clone(), rows::write("an event", &now)?);
        (item.version, item.ttl) = (version, Some(now.unix_seconds() + KEPT_SECONDS));
        Ok(Attempt::Write(vec![Write::Put(item)], ()))
    })
    .await
}

/// Stores a pressed button. The same delivery again changes nothing.
pub async fn put_press(store: &dyn Store, id: &PullRequestId, press: &Press) -> Result<(), Error> {
    let key = press_key(id, &press.delivery);
    commit(store, &press.delivery, async || {
        if store.get(&key).await?.is_some() {
            return Ok(Attempt::Done(()));
        }
        let mut item = Item::new(key.clone(), rows::write("a pressed button", press)?);
        item.ttl = Some(press.at.unix_seconds() + KEPT_SECONDS);
        Ok(Attempt::Write(vec![Write::Put(item)], ()))
    })
    .await
}

/// The pressed buttons of the last day, oldest first. DynamoDB may keep older ones for some days.
pub async fn presses(store: &dyn Store, id: &PullRequestId) -> Result<Vec<Press>, Error> {
    let items = store.partition(&pull_request_event_key(id).pk, PRESSES, usize::MAX).await?;
    let mut found: Vec<Press> = items.iter().map(rows::read).collect::<Result<_, _>>()?;
    found.sort_by(|one, other| (one.at, &one.delivery).cmp(&(other.at, &other.delivery)));
    Ok(found)
}
