//! Sessions of the console, the links that begin them, and what works only once.
//!
//! Every function can read the table, so it has only digests of secrets. A session names an identity and no rights: these are read at each
//! request. DynamoDB deletes ended items late, so each reader compares the time.
//!
//! Signed cookies would need a key, and could be neither revoked nor limited to one use. A used link that is opened in
//! another browser ends its session, because one of the two people may have stolen it.

use plangate_api::{ErrorCode, SignedInUser};
use plangate_base::digest::Digest;
use plangate_base::ids::Person;
use plangate_base::time::Timestamp;
use plangate_records::settings::principal::OidcMatch;
use serde::{Deserialize, Serialize};

use crate::access::{Caller, CallerIdentity, identify, identify_guest, identify_oidc};
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::{session_key, sign_in_link_key, used_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// How long a link works, in seconds.
pub const LINK_SECONDS: u32 = 60;
/// How long a session lasts, in seconds.
pub const SESSION_SECONDS: u32 = 3600;

/// How a person has signed in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SignedInAs {
    /// With a link that this identity has asked the API for.
    Iam(CallerIdentity),
    /// At an OpenID Connect provider.
    Oidc(OidcMatch),
    /// At that provider and without a principal, as a member of the group of readers.
    Guest {
        /// The user.
        user: SignedInUser,
        /// The group that the token had.
        group: String,
    },
}

/// A session, or a link that begins one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Session {
    /// The identity.
    pub identity: SignedInAs,
    /// The person whose principal had the identity at the beginning.
    pub person: Person,
    until: Timestamp,
}

impl Session {
    /// The person with their present rights. `None` if the identity is no longer that person's, or has become a bot's.
    pub async fn caller(
        &self,
        store: &dyn Store,
        administrator: &str,
        now: Timestamp,
    ) -> Result<Option<Caller>, Error> {
        let identified = match &self.identity {
            SignedInAs::Iam(identity) => identify(store, identity, administrator, now).await,
            SignedInAs::Oidc(user) => identify_oidc(store, user, now).await,
            SignedInAs::Guest { user, .. } => identify_guest(store, &user.identity, now).await,
        };
        match identified {
            Ok(caller) => Ok(Some(caller).filter(|caller| *caller.person() == self.person && !caller.is_bot())),
            Err(Error::Refused(_)) => Ok(None),
            Err(error) => Err(error),
        }
    }

    async fn find(store: &dyn Store, key: &Key, now: Timestamp) -> Result<Option<Self>, Error> {
        let found: Option<Self> = store.get(key).await?.as_ref().map(rows::read).transpose()?;
        Ok(found.filter(|found| now < found.until))
    }

    fn put(&self, key: Key) -> Result<Write, Error> {
        let item = Item::new(key, rows::write("a session", self)?);
        Ok(Write::Put(Item { ttl: Some(self.until.unix_seconds()), ..item }))
    }

    /// Stores it under a key that is new, because it comes from a random secret.
    async fn store(&self, store: &dyn Store, key: Key) -> Result<(), Error> {
        commit(store, &key.pk, async || match store.get(&key).await? {
            // An earlier attempt was committed, and its answer was lost.
            Some(_) => Ok(Attempt::Done(())),
            None => Ok(Attempt::Write(vec![self.put(key.clone())?], ())),
        })
        .await
    }
}

/// Stores a link for `caller`, who has this identity. Returns its end.
///
/// # Errors
/// The caller is a bot, or the table does not answer.
pub async fn make_link(
    store: &dyn Store,
    caller: &Caller,
    identity: CallerIdentity,
    link: &Digest,
    now: Timestamp,
) -> Result<Timestamp, Error> {
    let person = caller.person().clone();
    if caller.is_bot() {
        return Err(Refusal::new(
            ErrorCode::NotPermitted,
            format!("`{person}` is a bot, and only people can sign in to the console"),
        )
        .into());
    }
    let until = now.plus_seconds(LINK_SECONDS);
    Session { identity: SignedInAs::Iam(identity), person, until }.store(store, sign_in_link_key(link)).await?;
    Ok(until)
}

/// What the opening of a link has done.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Opened {
    /// The new session has begun.
    Began,
    /// The link has begun this session before.
    Used(Digest),
    /// The link is unknown or has ended.
    Invalid,
}

/// Begins the session `new` with a link.
pub async fn open_link(store: &dyn Store, link: &Digest, new: &Digest, now: Timestamp) -> Result<Opened, Error> {
    commit(store, &new.hex(), async || {
        if let Some(session) = user_of(store, link).await? {
            return Ok(Attempt::Done(if session == *new { Opened::Began } else { Opened::Used(session) }));
        }
        let Some(found) = Session::find(store, &sign_in_link_key(link), now).await? else {
            return Ok(Attempt::Done(Opened::Invalid));
        };
        let session = Session { until: now.plus_seconds(SESSION_SECONDS), ..found };
        Ok(Attempt::Write(vec![Write::Put(mark_used(link, new, now)?), session.put(session_key(new))?], Opened::Began))
    })
    .await
}

/// Begins the session `new` for a user whose token was verified. `reader_group` is the group of readers, if the token has it.
///
/// # Errors
/// The user has no principal and is no guest, or the table does not answer.
pub async fn begin(
    store: &dyn Store,
    user: &SignedInUser,
    reader_group: Option<&str>,
    new: &Digest,
    now: Timestamp,
) -> Result<(), Error> {
    let (caller, identity) = match (identify_oidc(store, &user.identity, now).await, reader_group) {
        (Err(Error::Refused(_)), Some(group)) => {
            let identity = SignedInAs::Guest { user: user.clone(), group: group.to_owned() };
            (identify_guest(store, &user.identity, now).await?, identity)
        }
        (caller, _) => (caller?, SignedInAs::Oidc(user.identity.clone())),
    };
    let session = Session { identity, person: caller.person().clone(), until: now.plus_seconds(SESSION_SECONDS) };
    session.store(store, session_key(new)).await
}

/// A session, unless it has ended.
pub async fn find(store: &dyn Store, session: &Digest, now: Timestamp) -> Result<Option<Session>, Error> {
    Session::find(store, &session_key(session), now).await
}

/// Ends a session, if there is one.
pub async fn end(store: &dyn Store, session: &Digest) -> Result<(), Error> {
    let key = session_key(session);
    commit(store, &key.pk, async || match store.get(&key).await? {
        Some(item) => Ok(Attempt::Write(vec![Write::Delete(item.key, item.version)], ())),
        None => Ok(Attempt::Done(())),
    })
    .await
}

async fn user_of(store: &dyn Store, secret: &Digest) -> Result<Option<Digest>, Error> {
    Ok(store.get(&used_key(secret)).await?.as_ref().map(rows::read).transpose()?)
}

/// The mark outlasts the session in which its secret is valid.
pub(crate) fn mark_used(secret: &Digest, by: &Digest, now: Timestamp) -> Result<Item, Error> {
    let item = Item::new(used_key(secret), rows::write("a use", by)?);
    Ok(Item { ttl: Some(now.plus_seconds(2 * SESSION_SECONDS).unix_seconds()), ..item })
}
