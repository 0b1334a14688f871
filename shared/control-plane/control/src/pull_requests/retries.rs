//! Retries from the console. The console cannot ask the forge about reviews and checks, so it leaves a request, and the function
//! `pull-requests` treats that like the comment `/plangate plan` or `/plangate apply`.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::pull_request::PullRequestId;
use serde::{Deserialize, Serialize};

use super::events::KEPT_SECONDS;
use crate::access::{Caller, not_permitted};
use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::sessions::Session;
use crate::table::keys::{RETRIES, retry_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// A pressed Retry button.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RetryRequest {
    /// Unique for each form.
    pub id: String,
    /// The run that has ended.
    pub run: RunId,
    /// Who has pressed it.
    pub session: Session,
    pub at: Timestamp,
}

pub(crate) async fn put(store: &dyn Store, id: &PullRequestId, request: &RetryRequest) -> Result<(), Error> {
    let key = retry_key(id, &request.id);
    commit(store, &request.id, async || {
        if store.get(&key).await?.is_some() {
            return Ok(Attempt::Done(()));
        }
        let mut item = Item::new(key.clone(), rows::write("a retry", request)?);
        item.ttl = Some(request.at.unix_seconds() + KEPT_SECONDS);
        Ok(Attempt::Write(vec![Write::Put(item)], ()))
    })
    .await
}

/// Reads one request.
pub async fn find(store: &dyn Store, id: &PullRequestId, request: &str) -> Result<Option<RetryRequest>, Error> {
    Ok(store.get(&retry_key(id, request)).await?.as_ref().map(rows::read).transpose()?)
}

/// Lists the requests of the last day, oldest first.
pub async fn list(store: &dyn Store, id: &PullRequestId) -> Result<Vec<RetryRequest>, Error> {
    let items = store.partition(&retry_key(id, "").pk, RETRIES, usize::MAX).await?;
    let mut requests: Vec<RetryRequest> = items.iter().map(rows::read).collect::<Result<_, _>>()?;
    requests.sort_by_key(|request| request.at);
    Ok(requests)
}

/// Identifies the author of a request, with their current permissions.
///
/// # Errors
/// The person has lost the identity, or the table does not respond.
pub async fn identify(store: &dyn Store, id: &PullRequestId, request: &str, now: Timestamp) -> Result<Caller, Error> {
    let request = find(store, id, request).await?.ok_or_else(not_permitted)?;
    // Being the first administrator gives no permission to propose.
    Ok(request.session.caller(store, "", now).await?.ok_or_else(not_permitted)?)
}
