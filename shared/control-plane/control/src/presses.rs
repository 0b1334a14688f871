//! A press of a button in the console is carried out once, and each repetition gets its result.
//!
//! An action can take several transactions, so its result cannot be stored with it as that of an API request is. The first request
//! claims the press, acts, and then stores the result.

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use serde::{Deserialize, Serialize};

use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::sessions::SESSION_SECONDS;
use crate::table::keys::used_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// Longer than the function can run, so a claim that has lapsed belongs to no request.
const CLAIM_SECONDS: u32 = 60;

/// What a press has led to, or why it was refused.
pub type PressResult = Result<String, Refusal>;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
enum Stored {
    Claimed { attempt: Digest, until: Timestamp },
    Released,
    Answered(PressResult),
}

/// What a request finds.
#[derive(Debug, PartialEq)]
pub enum Claim {
    /// It has to act, and then to call [`Press::finish`].
    Won,
    /// Another request is acting.
    Pending,
    /// Another request has acted.
    Answered(PressResult),
}

/// One request with a pressed button.
#[derive(Debug)]
pub struct Press {
    /// The same for each repetition.
    pub id: Digest,
    /// Random, and different for each request.
    pub attempt: Digest,
    /// When the request has arrived.
    pub at: Timestamp,
}

impl Press {
    /// Claims the press, unless another request has.
    pub async fn claim(&self, store: &dyn Store) -> Result<Claim, Error> {
        commit(store, &self.attempt.hex(), async || {
            let (stored, version) = self.load(store).await?;
            Ok(match stored {
                Some(Stored::Answered(result)) => Attempt::Done(Claim::Answered(result)),
                Some(Stored::Claimed { attempt, .. }) if attempt == self.attempt => Attempt::Done(Claim::Won),
                Some(Stored::Claimed { until, .. }) if self.at < until => Attempt::Done(Claim::Pending),
                _ => {
                    let claimed = Stored::Claimed { attempt: self.attempt, until: self.at.plus_seconds(CLAIM_SECONDS) };
                    Attempt::Write(vec![self.put(&claimed, version)?], Claim::Won)
                }
            })
        })
        .await
    }

    /// Stores the result. Without one, as after an outage, the next request acts again.
    pub async fn finish(&self, store: &dyn Store, result: Option<PressResult>) -> Result<(), Error> {
        let next = result.map_or(Stored::Released, Stored::Answered);
        commit(store, &self.attempt.hex(), async || match self.load(store).await? {
            (Some(Stored::Claimed { attempt, .. }), version) if attempt == self.attempt => {
                Ok(Attempt::Write(vec![self.put(&next, version)?], ()))
            }
            _ => Ok(Attempt::Done(())),
        })
        .await
    }

    async fn load(&self, store: &dyn Store) -> Result<(Option<Stored>, u64), Error> {
        let item = store.get(&used_key(&self.id)).await?;
        Ok((item.as_ref().map(rows::read).transpose()?, item.map_or(0, |item| item.version)))
    }

    /// The item outlasts the session in which its form is valid.
    fn put(&self, stored: &Stored, version: u64) -> Result<Write, Error> {
        let item = Item::new(used_key(&self.id), rows::write("a press", stored)?);
        let ttl = Some(self.at.plus_seconds(2 * SESSION_SECONDS).unix_seconds());
        Ok(Write::Put(Item { version, ttl, ..item }))
    }
}
