//! The codes with which a user of the OpenID Connect provider asks to be linked to a person.
//!
//! A code gives no permissions. It only tells an administrator who has signed in, and the link is an ordinary change of a
//! principal. The table has only its digest.

use plangate_api::{ErrorCode, SignInCodeRequest, SignedInUser};
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_records::settings::grant::Action;
use serde::{Deserialize, Serialize};

use crate::access::Caller;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{redeemed_code_key, sign_in_code_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// How long a code works.
pub const CODE_MINUTES: u32 = 30;

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredCode {
    user: SignedInUser,
    until: Timestamp,
}

/// Stores a code for a user whose token was verified, and returns it. `random` must be unpredictable.
pub async fn issue(store: &dyn Store, user: &SignedInUser, random: &Digest, now: Timestamp) -> Result<String, Error> {
    let digits: Vec<char> = random.hex().to_ascii_uppercase().chars().take(16).collect();
    let code = Vec::from_iter(digits.chunks(4).map(String::from_iter)).join("-");
    let key = sign_in_code_key(&digest(&code));
    let stored = StoredCode { user: user.clone(), until: now.plus_seconds(60 * CODE_MINUTES) };

    commit(store, &key.pk, async || {
        if store.get(&key).await?.is_some() {
            // An earlier attempt was committed, and its answer was lost.
            return Ok(Attempt::Done(()));
        }
        let item = Item::new(key.clone(), rows::write("a sign-in code", &stored)?);
        Ok(Attempt::Write(vec![Write::Put(Item { ttl: Some(stored.until.unix_seconds()), ..item })], ()))
    })
    .await?;
    Ok(code)
}

/// Uses a code up, and returns its user.
///
/// # Errors
/// The caller does not administer everything, the code is not valid, or the table does not answer.
pub async fn redeem(
    store: &dyn Store,
    caller: &Caller,
    request: &SignInCodeRequest,
    now: Timestamp,
) -> Result<SignedInUser, Error> {
    caller.require(Action::Administer, None)?;
    let code = digest(&request.code);
    let stored: Option<StoredCode> = store.get(&sign_in_code_key(&code)).await?.as_ref().map(rows::read).transpose()?;
    let stored = stored.filter(|stored| now < stored.until).ok_or_else(invalid_code)?;

    let key = redeemed_code_key(&code);
    let redeemer = format!("{} {}", caller.person(), request.request_id);
    let is_first = commit(store, &key.pk, async || match store.get(&key).await? {
        Some(mark) => Ok(Attempt::Done(rows::read::<String>(&mark)? == redeemer)),
        None => {
            let mark = Item::new(key.clone(), rows::write("a use", &redeemer)?);
            // The mark outlasts its code.
            let ttl = Some(stored.until.plus_seconds(60 * CODE_MINUTES).unix_seconds());
            Ok(Attempt::Write(vec![Write::Put(Item { ttl, ..mark })], true))
        }
    });
    if is_first.await? { Ok(stored.user) } else { Err(invalid_code().into()) }
}

fn digest(code: &str) -> Digest {
    let digits: String = code.chars().filter(|character| character.is_alphanumeric()).collect();
    Digest::of(format!("sign-in code {}", digits.to_ascii_lowercase()).as_bytes())
}

fn invalid_code() -> Refusal {
    let message = format!(
        "this sign-in code is mistyped, was already used, or is older than {CODE_MINUTES} minutes: ask the person to sign in again"
    );
    Refusal::new(ErrorCode::NotFound, message)
}
