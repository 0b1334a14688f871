//! News for Slack that belong to no single run: a pause, or a merge that is held back. `notify` follows the table's stream and posts them.

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::news_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// Longer than a merge counts as new, so that it is announced once.
const RETENTION_SECONDS: i64 = 30 * 24 * 3600;

/// What has happened.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum NewsEvent {
    /// Auto-approval is paused.
    Paused {
        /// Why, as a clause.
        cause: String,
    },
    /// The apply of a merge is not proposed.
    HeldBack {
        /// The number of its pull request.
        pull_request: u64,
        /// Why, and what to do, in sentences.
        reason: String,
    },
}

/// An event, and where it has happened.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct News {
    /// News with the same topic share one message in each channel.
    pub topic: String,
    /// What has happened.
    pub event: NewsEvent,
    /// The workspaces to name.
    pub workspaces: Vec<WorkspaceId>,
}

impl News {
    /// Reads the news whose item the stream has named.
    pub async fn find(store: &dyn Store, key: &Key) -> Result<Option<Self>, Error> {
        Ok(store.get(key).await?.as_ref().map(rows::read).transpose()?)
    }

    /// The write of a new item.
    pub(crate) fn put(&self, key: Key, now: Timestamp) -> Result<Write, Error> {
        let item = Item::new(key, rows::write("news", self)?);
        Ok(Write::Put(Item { ttl: Some(now.unix_seconds() + RETENTION_SECONDS), ..item }))
    }
}

/// Has Slack told that a merge is held back in `workspaces`, unless it was told before.
pub async fn announce_held_back(
    store: &dyn Store,
    id: &PullRequestId,
    workspaces: Vec<WorkspaceId>,
    reason: String,
    now: Timestamp,
) -> Result<(), Error> {
    let Some(first) = workspaces.first() else { return Ok(()) };
    let topic = format!("held-back/{id}").to_ascii_lowercase();
    let names = Vec::from_iter(workspaces.iter().map(WorkspaceId::as_str)).join(" ");
    let key = news_key(first, &Digest::of(format!("{topic} {names}").as_bytes()).hex());
    let news = News { topic, event: NewsEvent::HeldBack { pull_request: id.number, reason }, workspaces };

    commit(store, &key.sk, async || {
        Ok(match store.get(&key).await? {
            Some(_) => Attempt::Done(()),
            None => Attempt::Write(vec![news.put(key.clone(), now)?], ()),
        })
    })
    .await
}
