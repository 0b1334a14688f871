//! The exchange bucket, through which plangate and the runner pass objects. Each object is written once.

use std::ops::RangeInclusive;

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_base::types::StoredObject;
pub use plangate_records::protocol::keys::{
    approvals_key, artifact_key, bundle_key, claim_key, document_key, log_key, log_part_key, order_key, projection_key,
    receipt_key, result_key, resumption_key, signatures_key,
};

/// An object that was read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Object {
    /// Its bytes.
    pub bytes: Vec<u8>,
    /// Its version, in a versioned bucket.
    pub version_id: Option<String>,
}

/// The result of a write that is allowed once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PutOutcome {
    /// The object was written.
    Written {
        /// The version that was written.
        version_id: Option<String>,
    },
    /// The key has an object already, and nothing was written.
    Exists,
}

/// Why a call of the bucket failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ObjectError {
    /// AWS did not answer, or refused.
    #[error("the object `{key}` is unavailable: {error}")]
    Unavailable {
        /// The key.
        key: String,
        /// The kind of error, without any content.
        error: String,
    },
    /// The object is larger than its kind may be.
    #[error("the object `{key}` is larger than the {limit} bytes allowed")]
    TooLarge {
        /// The key.
        key: String,
        /// The most bytes that are allowed.
        limit: u64,
    },
}

/// The exchange bucket.
#[async_trait]
pub trait Objects: Send + Sync {
    /// An object's size, and its SHA-256 if S3 has computed one.
    async fn head(&self, key: &str) -> Result<Option<(u64, Option<Digest>)>, ObjectError>;

    /// Reads an object of at most `limit` bytes, and a certain version of it if one is named.
    async fn get(&self, key: &str, version: Option<&str>, limit: u64) -> Result<Option<Object>, ObjectError>;

    /// Writes an object if the key has none.
    async fn put_new(&self, key: &str, bytes: Vec<u8>) -> Result<PutOutcome, ObjectError>;
}

/// A stored version of an object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ObjectVersion {
    /// The key of the object.
    pub key: String,
    /// The version.
    pub version_id: String,
    /// When it was written.
    pub written_at: Timestamp,
}

/// The deletion of objects. Only the role of `purge` may delete, and only bundles and what runs have shown.
#[async_trait]
pub trait ObjectVersions: Send + Sync {
    /// The versions of all objects whose keys begin with `prefix`, or those among them that were written at these times.
    async fn list(
        &self,
        prefix: &str,
        written: Option<RangeInclusive<Timestamp>>,
    ) -> Result<Vec<ObjectVersion>, ObjectError>;

    /// Deletes a version. It may be deleted already.
    async fn delete(&self, version: &ObjectVersion) -> Result<(), ObjectError>;
}

/// A presigned request.
#[derive(Debug, Clone)]
pub struct Presigned {
    /// The address.
    pub url: String,
    /// The headers, which must be sent unchanged.
    pub headers: Vec<(String, String)>,
}

/// Presigned requests, with which the command line reads and writes the bucket.
#[async_trait]
pub trait Presigner: Send + Sync {
    /// A presigned `PUT` of exactly the bytes with this digest and length (`R4`).
    async fn put(&self, key: &str, digest: &Digest, bytes: u64) -> Result<Presigned, ObjectError>;

    /// A presigned `GET`.
    async fn get(&self, key: &str) -> Result<Presigned, ObjectError>;
}

/// Writes `bytes` if the key has no object, and returns whether the object has these bytes then. A step may repeat this.
pub async fn put_same(objects: &dyn Objects, key: &str, bytes: &[u8]) -> Result<bool, ObjectError> {
    match objects.put_new(key, bytes.to_vec()).await? {
        PutOutcome::Written { .. } => Ok(true),
        PutOutcome::Exists => {
            let limit = bytes.len() as u64;
            match objects.get(key, None, limit).await {
                Ok(Some(found)) => Ok(found.bytes == bytes),
                Ok(None) | Err(ObjectError::TooLarge { .. }) => Ok(false),
                Err(error) => Err(error),
            }
        }
    }
}

/// The most bytes of a projection that is compared with another one.
const COMPARED_LIMIT: u64 = 16 * 1024 * 1024;

/// The bytes of a projection. `None` if it is too large, has expired, or cannot be read.
pub(crate) async fn read_to_compare(objects: &dyn Objects, stored: &StoredObject) -> Option<Vec<u8>> {
    let bytes = objects.get(&stored.key, None, COMPARED_LIMIT).await.ok()??.bytes;
    (Digest::of(&bytes) == stored.digest).then_some(bytes)
}
