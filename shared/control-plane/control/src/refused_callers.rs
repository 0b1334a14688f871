//! Recording requests of unauthorized callers, in an audit chain of their own. The records are limited per hour, and a request
//! never waits long for them, so that a flood of requests can neither fill the audit nor slow down the API.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use plangate_base::time::Timestamp;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::Actor;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::refused_callers_key;
use crate::table::rows::{self, ChainRow};

/// The length of a window, in seconds.
const WINDOW: i64 = 3600;
/// How many refusals of a window are recorded one by one. The others are counted.
const RECORDED: u64 = 50;
/// How long a request waits for its record.
const TIMEOUT: Duration = Duration::from_millis(500);
/// How many characters of an untrusted text are recorded.
const LENGTH: usize = 200;

/// A refused request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefusedRequest<'a> {
    /// The function that refused it.
    pub function: &'a str,
    /// The IAM identity of the caller, if there is one.
    pub identity: Option<&'a str>,
    /// The method and path, or the name of a surface.
    pub asked: &'a str,
    /// The code of the refusal.
    pub reason: &'a str,
}

/// The refusals of one window, in the table.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Window {
    /// The number of the window since 1970.
    window: i64,
    recorded: u64,
    #[serde(rename = "left_out")]
    not_recorded: u64,
}

/// The refusals that this process has counted and not written yet.
#[derive(Debug, Default)]
struct Pending {
    /// The last window that is known to be full.
    full: i64,
    count: u64,
    /// The count at which it is written next.
    write_at: u64,
}

/// Records refused requests. Each process has one.
#[derive(Debug, Default)]
pub struct RefusedCallers(Mutex<Pending>);

impl RefusedCallers {
    /// Creates an empty counter.
    pub fn new() -> Self {
        Self::default()
    }

    fn pending<T>(&self, act: impl FnOnce(&mut Pending) -> T) -> T {
        act(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Records or counts a refused request. It never fails, and takes half a second at most.
    pub async fn record(&self, store: &dyn Store, request: &RefusedRequest<'_>, now: Timestamp) {
        let window = now.unix_seconds() / WINDOW;
        // In a full window, the table is written less and less often: after twice as many refusals each time.
        let counted = self.pending(|pending| {
            let only_count = pending.full == window && pending.count + 1 < pending.write_at;
            pending.count += u64::from(only_count);
            only_count
        });
        if counted {
            return;
        }
        let count = self.pending(|pending| std::mem::take(&mut pending.count));
        match tokio::time::timeout(TIMEOUT, write(store, request, count, window, now)).await {
            Ok(Ok(full)) => self.pending(|pending| {
                if full && pending.full != window {
                    pending.write_at = 1;
                }
                if full {
                    pending.full = window;
                    pending.write_at = pending.write_at.saturating_mul(2);
                }
            }),
            Ok(Err(error)) => {
                tracing::warn!(%error, "refused requests could not be recorded; the next record includes them");
                self.pending(|pending| pending.count += count + 1);
            }
            // The write may have happened. Counting a refusal twice is better than losing it.
            Err(_) => self.pending(|pending| pending.count += count + 1),
        }
    }
}

/// Untrusted text, shortened and without special characters.
fn sanitized(text: &str) -> String {
    text.chars().map(|c| if c.is_ascii_graphic() { c } else { '?' }).take(LENGTH).collect()
}

/// Writes a refusal, with the `count` of those before it, in one attempt. Returns whether the window is full now.
async fn write(
    store: &dyn Store,
    request: &RefusedRequest<'_>,
    count: u64,
    window: i64,
    now: Timestamp,
) -> Result<bool, Error> {
    let key = refused_callers_key();
    let item = store.get(&key).await?;
    let version = item.as_ref().map_or(0, |item| item.version);
    let mut current: Window = item.as_ref().map(rows::read).transpose()?.unwrap_or_default();
    let mut writes = Vec::new();
    let actor = Actor::gate(request.function);
    current.not_recorded += count;
    if current.window < window || current.recorded < RECORDED {
        let mut chain = ChainRow::load(store, Chain::RefusedCallers).await?;
        if current.window < window {
            // Before the first window there is none to report, so its count belongs to this one.
            let mut not_recorded = current.not_recorded;
            if current.window > 0 && not_recorded > 0 {
                let since = Timestamp::from_unix_seconds(current.window * WINDOW).unwrap_or(now);
                chain.append(now, &actor, EventKind::StrangersLeftOut { since, at_least: not_recorded })?;
                not_recorded = 0;
            }
            current = Window { window, recorded: 0, not_recorded };
        }
        let event = EventKind::StrangerRefused {
            identity: request.identity.map(sanitized),
            asked: sanitized(request.asked),
            reason: request.reason.to_owned(),
        };
        chain.append(now, &actor, event)?;
        current.recorded += 1;
        writes.extend(chain.writes()?);
    } else {
        current.not_recorded += 1;
    }
    let mut item = Item::new(key, rows::write("a window of refused callers", &current)?);
    item.version = version;
    writes.push(Write::Put(item));
    store.transact(writes).await?;
    Ok(current.recorded >= RECORDED)
}
