//! Reading the projection of a run, to show it.

use plangate_base::digest::Digest;
use plangate_base::types::StoredObject;

use crate::error::Error;
use crate::ports::objects::Objects;

/// The error for a projection that cannot be shown.
pub fn invalid(error: impl ToString) -> Error {
    Error::RecordInvalid { what: "a redacted plan", error: error.to_string() }
}

/// The bytes of a projection, if they are the recorded ones.
///
/// # Errors
/// The bucket does not answer, or the object is missing, larger than `limit` or has another digest.
pub async fn read(objects: &dyn Objects, stored: &StoredObject, limit: u64) -> Result<Vec<u8>, Error> {
    let object = objects.get(&stored.key, stored.version_id.as_deref(), limit).await?;
    let bytes = object.ok_or_else(|| invalid("it is missing"))?.bytes;
    if Digest::of(&bytes) == stored.digest { Ok(bytes) } else { Err(invalid("its digest is not the recorded one")) }
}
