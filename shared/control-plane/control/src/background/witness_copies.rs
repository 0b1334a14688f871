//! Copies of the witnesses in another account, where administrators of the control plane's account have no rights (`R52`).

use plangate_records::audit::archive::witness_key;
use plangate_records::audit::witness::WITNESS_LIMIT;

use crate::background::witness::last;
use crate::error::Error;
use crate::ports::objects::Objects;

/// How many witnesses one call copies at most. Each takes two requests, and the function has less than five minutes.
const AT_ONCE: u64 = 1000;

/// Copies the witnesses up to the number `newest` that have no copy yet, byte for byte under the same keys. They are copied in their
/// order, so the copies have no gaps either, and the next call continues after an error. Returns how many were copied.
pub async fn copy_witnesses(archive: &dyn Objects, copies: &dyn Objects, newest: u64) -> Result<u64, Error> {
    let copied = last(copies).await?;
    let end = newest.min(copied + AT_ONCE);
    for seq in copied + 1..=end {
        let key = witness_key(seq);
        let Some(witness) = archive.get(&key, None, WITNESS_LIMIT as u64).await? else {
            return Err(Error::RecordInvalid { what: "the witnesses", error: format!("`{key}` is missing") });
        };
        copies.put_new(&key, witness.bytes).await?;
    }
    Ok(end.saturating_sub(copied))
}
