//! Idempotent requests: the same request again gets the first answer, for a day.

use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_base::ids::{Person, RequestId};
use plangate_base::time::Timestamp;
use serde::{Deserialize, Serialize};

use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::request_key;
use crate::table::rows;

/// How long an answer is kept, in seconds.
const KEPT_SECONDS: i64 = 24 * 3600;

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct AnsweredRequest {
    request: Digest,
    answer: String,
    at: Timestamp,
}

/// A request, identified by its caller and its id, with the digest of its content.
pub(crate) struct IdempotentRequest {
    key: Key,
    digest: Digest,
    at: Timestamp,
}

impl IdempotentRequest {
    /// The request `body` of `caller`.
    pub(crate) fn new<T: Serialize>(caller: &Person, id: &RequestId, body: &T, at: Timestamp) -> Result<Self, Error> {
        let bytes = rows::write("a request", body)?;
        Ok(Self { key: request_key(caller, id), digest: Digest::of(bytes.as_bytes()), at })
    }

    /// The write of one document of a change that was accepted. It is no request, so no caller can use its key.
    pub(crate) const fn of_change(key: Key, change: Digest, at: Timestamp) -> Self {
        Self { key, digest: change, at }
    }

    /// The key of its answer.
    pub(crate) const fn key(&self) -> &Key {
        &self.key
    }

    /// The answer that the request got before, if it did.
    pub(crate) async fn first_answer(&self, store: &dyn Store) -> Result<Option<String>, Error> {
        let Some(item) = store.get(&self.key).await? else { return Ok(None) };
        // DynamoDB may keep the item longer than a day. That affects only requests with the same id.
        let answered: AnsweredRequest = rows::read(&item)?;
        if answered.request == self.digest {
            Ok(Some(answered.answer))
        } else {
            let message = format!("the request id `{}` was used for another request", self.key.sk);
            Err(Refusal::new(ErrorCode::RequestIdReused, message).into())
        }
    }

    /// The write that stores the answer.
    pub(crate) fn write(&self, answer: &str) -> Result<Write, Error> {
        let answered = AnsweredRequest { request: self.digest, answer: answer.to_owned(), at: self.at };
        let mut item = Item::new(self.key.clone(), rows::write("a request", &answered)?);
        item.ttl = Some(self.at.unix_seconds() + KEPT_SECONDS);
        Ok(Write::Put(item))
    }
}
