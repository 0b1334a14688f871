//! Decisions in Slack, whose requests may arrive more than once (`R49`): each signed message is accepted once, each action
//! decides once, and the person gets a private reply.

use plangate_api::DecisionRequest;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::run::{DecisionRecord, Surface};
use serde::{Deserialize, Serialize};

use crate::access::Caller;
use crate::actions::decide::{decide_with, decision};
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{action_key, message_key, reply_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// How long an action is remembered, in seconds.
const ACTION_SECONDS: i64 = 24 * 3600;

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ReceivedMessage {
    request: String,
    at: Timestamp,
}

/// Whether the signed message with this MAC arrives for the first time, by the request `request`. The message is remembered
/// for `seconds`, which must be longer than its signature is valid. The request id must be unique: it shows whether an
/// earlier attempt of this call was committed.
///
/// # Errors
/// The table does not answer. The message may have arrived before, so the caller must not act on it.
pub async fn is_first_delivery(
    store: &dyn Store,
    mac: &[u8; 32],
    request: &str,
    seconds: u32,
    now: Timestamp,
) -> Result<bool, Error> {
    let message = ReceivedMessage { request: request.to_owned(), at: now };
    let mut item = Item::new(message_key(mac), rows::write("a message", &message)?);
    item.ttl = Some(now.unix_seconds() + i64::from(seconds));
    let mut first = true;
    commit(store, request, async || {
        // The first attempt writes without a read, because most messages are new.
        if !std::mem::take(&mut first)
            && let Some(found) = store.get(&item.key).await?
        {
            // DynamoDB may keep the item longer than its time to live. The message is refused until it is gone.
            let found: ReceivedMessage = rows::read(&found)?;
            return Ok(Attempt::Done(found.request == request));
        }
        Ok(Attempt::Write(vec![Write::Put(item.clone())], true))
    })
    .await
}

/// The result of an action.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub enum ActionResult {
    /// The decision was effective.
    Decided {
        /// The decision.
        decision: Box<DecisionRecord>,
    },
    /// The decision was refused.
    Refused(Refusal),
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredAction {
    /// When the action first arrived. The decision has this time, however often the action arrives.
    at: Timestamp,
    #[serde(rename = "came_to", skip_serializing_if = "Option::is_none", default)]
    result: Option<ActionResult>,
}

/// Decides as [`crate::actions::decide::decide`], once for each `action`. If the action arrives again, it gets the first result.
///
/// # Errors
/// AWS does not answer. The action may have been effective, and the caller may repeat it.
pub async fn decide_once(
    context: &StepContext<'_>,
    caller: &Caller,
    action: &Digest,
    run: &RunId,
    request: &DecisionRequest,
) -> Result<ActionResult, Error> {
    let StepContext { store, now, .. } = *context;
    let key = action_key(action);
    let put = |action: &StoredAction, version: u64| -> Result<Write, Error> {
        let mut item = Item::new(key.clone(), rows::write("an action", action)?);
        item.version = version;
        item.ttl = Some(action.at.unix_seconds() + ACTION_SECONDS);
        Ok(Write::Put(item))
    };
    let (stored, version) = commit(store, caller.identity(), async || {
        if let Some(item) = store.get(&key).await? {
            return Ok(Attempt::Done((rows::read::<StoredAction>(&item)?, item.version)));
        }
        let action = StoredAction { at: now, result: None };
        Ok(Attempt::Write(vec![put(&action, 0)?], (action, 1)))
    })
    .await?;
    let at = stored.at;
    if let Some(result) = stored.result {
        return Ok(result);
    }
    let decided = match decision(caller, request, Surface::Slack, at) {
        Ok(decision) => decide_with(context, caller, run, decision, request.signed.as_ref()).await,
        Err(refusal) => Err(refusal.into()),
    };
    let result = match decided {
        Ok((_, decision)) => ActionResult::Decided { decision: Box::new(decision) },
        Err(Error::Refused(refusal)) => ActionResult::Refused(refusal),
        Err(error) => return Err(error),
    };
    // The decision is effective without this write, which only serves later deliveries of the same action.
    let write = put(&StoredAction { at, result: Some(result.clone()) }, version)?;
    if let Err(error) = store.transact(vec![write]).await {
        tracing::warn!(%run, %error, "the result of an action was not stored");
    }
    Ok(result)
}

/// A reply that only one Slack user sees.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PrivateReply {
    /// The run, unless the action was about the configuration.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The channel of the action.
    pub channel: String,
    /// The Slack user.
    pub user: String,
    /// The text.
    pub text: String,
}

/// Stores the reply to `action`. The function `notify` follows the table's stream and sends it. Stored again, it is sent again.
pub async fn store_reply(
    store: &dyn Store,
    action: &Digest,
    reply: &PrivateReply,
    now: Timestamp,
) -> Result<(), Error> {
    commit(store, &reply.user, async || {
        let mut item = Item::new(reply_key(&action.hex()), rows::write("a reply", reply)?);
        item.version = store.get(&item.key).await?.map_or(0, |found| found.version);
        item.ttl = Some(now.unix_seconds() + ACTION_SECONDS);
        Ok(Attempt::Write(vec![Write::Put(item)], ()))
    })
    .await
}

/// The reply to an action, if there is one, and how often it was stored.
pub async fn find_reply(store: &dyn Store, action: &str) -> Result<Option<(PrivateReply, u64)>, Error> {
    let Some(item) = store.get(&reply_key(action)).await? else { return Ok(None) };
    Ok(Some((rows::read(&item)?, item.version)))
}
