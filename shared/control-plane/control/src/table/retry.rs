//! The one way to change the table: read, decide, write on condition that nothing has changed, and start again if it has.

use std::time::Duration;

use plangate_base::digest::Digest;

use crate::error::Error;
use crate::ports::store::{Store, StoreError, Write};
#[cfg(test)]
use crate::tests::schedule::sleep;
#[cfg(not(test))]
use tokio::time::sleep;

/// How often [`commit`] starts again before it gives up. Its caller (the state machine, the client) then tries later.
const RETRIES: u32 = 24;

/// What one attempt has decided.
#[derive(Debug)]
pub(crate) enum Attempt<T> {
    /// There is nothing to write. This is the answer.
    Done(T),
    /// One transaction, and the answer once the table has taken it.
    Write(Vec<Write>, T),
    /// One transaction, after which the step decides again.
    WriteAndRepeat(Vec<Write>),
}

impl<T> Attempt<T> {
    /// The same with further writes in its transaction.
    pub(crate) fn with(self, further: Vec<Write>) -> Self {
        match self {
            Self::Write(mut writes, answer) => {
                writes.extend(further);
                Self::Write(writes, answer)
            }
            other => other,
        }
    }

    /// The same with another answer.
    pub(crate) fn map<U>(self, change: impl FnOnce(T) -> U) -> Attempt<U> {
        match self {
            Self::Done(answer) => Attempt::Done(change(answer)),
            Self::Write(writes, answer) => Attempt::Write(writes, change(answer)),
            Self::WriteAndRepeat(writes) => Attempt::WriteAndRepeat(writes),
        }
    }
}

/// Runs `attempt` and commits what it decides. If another process has changed what the attempt read, or if the outcome of
/// the transaction is unknown, the attempt runs again and reads everything anew. `contender` spreads processes that try at
/// the same time.
///
/// # Errors
/// The attempt fails, or the table does not answer, or `Contended` after too many retries.
pub(crate) async fn commit<T>(
    store: &dyn Store,
    contender: &str,
    mut attempt: impl AsyncFnMut() -> Result<Attempt<T>, Error>,
) -> Result<T, Error> {
    let mut retries = 0;
    loop {
        let (writes, answer) = match attempt().await? {
            Attempt::Done(answer) => return Ok(answer),
            Attempt::Write(writes, answer) => (writes, Some(answer)),
            Attempt::WriteAndRepeat(writes) => (writes, None),
        };
        match store.transact(writes).await {
            Ok(()) => {
                if let Some(answer) = answer {
                    return Ok(answer);
                }
            }
            // After an unknown outcome, the next attempt reads what happened.
            Err(StoreError::Conflict | StoreError::Unavailable(_)) if retries < RETRIES => {
                retries += 1;
                sleep(pause(contender, retries)).await;
            }
            Err(StoreError::Conflict) => return Err(Error::Contended),
            Err(error) => return Err(error.into()),
        }
    }
}

fn pause(contender: &str, retry: u32) -> Duration {
    let spread = u64::from(Digest::of(contender.as_bytes()).raw().first().copied().unwrap_or_default());
    let retry = u64::from(retry);
    Duration::from_millis(retry * 5 + (spread * retry) % 40)
}
