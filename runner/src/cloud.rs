//! What the runner needs of the cloud, as a trait, so that the phases are the same over AWS and over a test's memory.

use std::collections::BTreeMap;
use std::fmt;
use std::fs::OpenOptions;
use std::io::{Read, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;
use std::time::{Duration, SystemTime};

pub use plangate_aws::FunctionVariables;
use plangate_base::digest::Digest;
use plangate_base::types::StoredObject;
use plangate_plan::document::{Answer, Lookup, RolePolicies};
use plangate_records::protocol::order::Sealed;

use crate::error::{Result, RunnerError, io};
use crate::stop::Stop;

/// A secret's value. It prints as nothing but that (`R22`).
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(String);

impl Secret {
    /// Takes a value.
    pub const fn new(value: String) -> Self {
        Self(value)
    }

    /// The value, for the masker and for the engine's variable file alone.
    pub fn expose(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("(secret)")
    }
}

/// An object's place.
#[derive(Debug, Clone, Copy)]
pub struct Place<'a> {
    /// The bucket.
    pub bucket: &'a str,
    /// The key.
    pub key: &'a str,
}

impl fmt::Display for Place<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "s3://{}/{}", self.bucket, self.key)
    }
}

/// The place of a state's lock in a DynamoDB table.
#[derive(Debug, Clone, Copy)]
pub struct LockItem<'a> {
    /// The ARN of the table.
    pub table: &'a str,
    /// Its region.
    pub region: &'a str,
    /// The item's `LockID`.
    pub id: &'a str,
}

/// An object that was read whole.
#[derive(Debug, Clone)]
pub struct Fetched {
    /// Its bytes.
    pub bytes: Vec<u8>,
    /// Its version, in a bucket that has versions.
    pub version_id: Option<String>,
    /// The ARN of the KMS key that encrypts it, if one does.
    pub kms_key: Option<String>,
}

/// Under which key an object is written.
#[derive(Debug, Clone, Copy)]
pub enum Protection<'a> {
    /// As the bucket says.
    Bucket,
    /// Under the KMS key with this ARN (`R15`).
    Key(&'a str),
}

/// What came of writing an object that must not exist yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Put {
    /// It was written.
    Written {
        /// Its version, in a bucket that has versions.
        version_id: Option<String>,
    },
    /// An object stands there already, and it is not of this call.
    Exists,
    /// An object stands there already, and may be of this call: the answer to an earlier request of it was lost.
    Perhaps,
}

/// A session of a role in another account.
#[derive(Debug, Clone)]
pub struct Session {
    /// The session's ARN.
    pub caller: String,
    /// The id of its key.
    pub access_key_id: String,
    /// The key itself.
    pub secret_access_key: Secret,
    /// What makes it a session.
    pub session_token: Secret,
    /// Its end.
    pub expires: SystemTime,
}

/// An OIDC token with the task's role as subject.
#[derive(Debug, Clone)]
pub struct Token {
    /// The JSON Web Token.
    pub value: Secret,
    /// Its end.
    pub expires: SystemTime,
}

/// An object in a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listed {
    /// Its key.
    pub key: String,
    /// Its size.
    pub bytes: u64,
    /// When it was written, in seconds since 1970.
    pub written: i64,
}

/// One version of an object in a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ObjectVersion {
    /// Its id.
    pub id: String,
    /// Whether it is a delete marker.
    pub is_deletion: bool,
}

/// A file to be stored, with the digest and the size that the service has to find.
#[derive(Debug, Clone, Copy)]
pub struct LocalFile<'f> {
    /// Where it is.
    pub path: &'f Path,
    /// The digest of its bytes.
    pub digest: Digest,
    /// Their number.
    pub bytes: u64,
}

/// Objects that are too large for memory, and that anybody may replace: the provider packages in the workspace's bucket.
pub trait LargeObjects {
    /// The first [`LISTED`] objects whose keys begin with that of `prefix`.
    fn list(&self, prefix: Place<'_>) -> Result<Vec<Listed>>;

    /// The content of an object; none if it does not exist. Reading fails if the connection stalls.
    fn open(&self, place: Place<'_>) -> Result<Option<Box<dyn Read + Send>>>;

    /// Writes an object, whether one exists or not. Ends early if `stop` is requested.
    ///
    /// # Errors
    /// The service cannot be reached or refuses, or the file has changed.
    fn replace(&self, place: Place<'_>, file: LocalFile<'_>, stop: &Stop) -> Result<()>;

    /// Makes an object as young as if it had just been written.
    fn renew(&self, place: Place<'_>) -> Result<()>;
}

/// The most objects that [`LargeObjects::list`] names.
pub const LISTED: usize = 1000;

/// The services that the runner calls, under the role of its task.
pub trait Cloud: LargeObjects + Send + Sync {
    /// The ARN of the caller (`sts:GetCallerIdentity`).
    fn caller(&self) -> Result<String>;

    /// A session of another role, for the workspace `external_id`: `run` is its name
    /// and its source identity (`sts:AssumeRole`).
    fn assume(&self, role: &str, external_id: &str, run: &str) -> Result<Session>;

    /// Reads the policies of the role with this ARN, as the task or with a `session` in the role's account.
    ///
    /// # Errors
    /// The service refuses, or does not respond within `timeout`.
    fn role_policies(&self, role: &str, session: Option<&Session>, timeout: Duration) -> Result<RolePolicies>;

    /// Answers each lookup within `timeout`, as the task or with a `session`. An error is a reason for the log.
    fn look_up(
        &self,
        lookups: &[&Lookup],
        session: Option<&Session>,
        timeout: Duration,
    ) -> Vec<std::result::Result<Answer, String>>;

    /// What Lambda tells the task, or a `session` in the function's account, about its variables (`lambda:GetFunction`).
    fn function_variables(&self, arn: &str, session: Option<&Session>) -> Result<FunctionVariables>;

    /// A token for `audience` that lasts as long as possible (`sts:GetWebIdentityToken`).
    fn identity_token(&self, audience: &str) -> Result<Token>;

    /// The decrypted values of those of the named parameters that exist and may be read.
    fn parameters(&self, names: &[String]) -> Result<BTreeMap<String, Secret>>;

    /// The current version of an object of at most `limit` bytes; none if it does not exist.
    ///
    /// # Errors
    /// It is larger, or the service cannot be reached or refuses: not being allowed to look is not "does not exist".
    fn fetch(&self, place: Place<'_>, limit: u64) -> Result<Option<Fetched>>;

    /// Like [`Self::fetch`], for an object that the role may read, in a bucket that it may not list. S3 then denies a missing object.
    ///
    /// # Errors
    /// It is larger, or the service cannot be reached.
    fn fetch_unlisted(&self, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
        self.fetch(place, limit)
    }

    /// Like [`Self::fetch`], with the `session` of another role.
    ///
    /// # Errors
    /// The same.
    fn fetch_as(&self, session: &Session, place: Place<'_>, limit: u64) -> Result<Option<Fetched>>;

    /// The versions of an object that are newer than the version `since`, newest first. Without `since`, they are those after its last
    /// deletion. None if the listing is denied.
    fn versions_since(&self, place: Place<'_>, since: Option<&str>) -> Result<Option<Vec<ObjectVersion>>>;

    /// Like [`Self::fetch`], for one version.
    fn fetch_version(&self, place: Place<'_>, version: &str, limit: u64) -> Result<Option<Fetched>>;

    /// Tells the default key of the workspace's bucket, which only the order knows.
    fn use_sealed(&self, _sealed: &Sealed) {}

    /// Writes an object on condition that none exists. Whoever must know whether it was the one to write uses
    /// [`Self::claim`].
    fn put_new(&self, place: Place<'_>, bytes: &[u8], protection: Protection<'_>) -> Result<Put>;

    /// Writes a receipt as [`Self::put_new`] does, with its signature. On AWS, the run's execution continues when the object appears, if it
    /// `resumes` the run.
    fn put_receipt(&self, place: Place<'_>, bytes: &[u8], _resumes: bool, _signature: Option<&str>) -> Result<Put> {
        self.put_new(place, bytes, Protection::Bucket)
    }

    /// The signature of the bytes with this digest by a key in KMS, in Base64 (`kms:Sign`).
    fn sign(&self, key_arn: &str, digest: &Digest) -> Result<String>;

    /// Writes an object on condition that none exists: [`Put::Written`] means that this call and no other wrote it, and
    /// [`Put::Perhaps`] is no answer.
    ///
    /// # Errors
    /// The service refuses, or who wrote what stands there cannot be found out.
    fn claim(&self, place: Place<'_>, bytes: &[u8]) -> Result<Put>;

    /// Deletes an object on condition that it has exactly these bytes at that moment. Returns false if its bytes differ, or it does not exist.
    fn delete_same(&self, place: Place<'_>, bytes: &[u8]) -> Result<bool>;

    /// The `Info` of a lock in a table, if the lock is held.
    fn lock_item(&self, item: LockItem<'_>) -> Result<Option<String>>;

    /// As [`Self::delete_same`], for a lock in a table with exactly this `info`.
    fn delete_same_lock_item(&self, item: LockItem<'_>, info: &str) -> Result<bool>;
}

/// Stores an object that the receipt names with its digest.
///
/// An existing object with the same bytes counts as stored. If a response was lost and the role may not read the
/// object, it counts as stored too, because its readers verify the digest.
///
/// # Errors
/// Another object exists at this place, or the service fails.
pub fn store(cloud: &dyn Cloud, place: Place<'_>, bytes: &[u8], protection: Protection<'_>) -> Result<StoredObject> {
    let version_id = match cloud.put_new(place, bytes, protection)? {
        Put::Written { version_id } => version_id,
        Put::Exists => compare(cloud, place, bytes)??,
        Put::Perhaps => compare(cloud, place, bytes).unwrap_or(Ok(None))?,
    };
    let (digest, size) = (Digest::of(bytes), bytes.len() as u64);
    Ok(StoredObject { bucket: place.bucket.to_owned(), key: place.key.to_owned(), version_id, digest, bytes: size })
}

/// Stores an object whose digest is recorded nowhere. Success therefore means that exactly these bytes are stored.
///
/// # Errors
/// Another object exists at this place, the stored object cannot be read for the comparison, or the service fails.
pub fn store_verified(cloud: &dyn Cloud, place: Place<'_>, bytes: &[u8]) -> Result<()> {
    verify(cloud, place, bytes, cloud.put_new(place, bytes, Protection::Bucket)?)
}

/// Stores the receipt as [`store_verified`] stores an object.
///
/// # Errors
/// Another object exists at this place, or the service fails.
pub fn store_receipt(
    cloud: &dyn Cloud,
    place: Place<'_>,
    bytes: &[u8],
    resumes: bool,
    signature: Option<&str>,
) -> Result<()> {
    verify(cloud, place, bytes, cloud.put_receipt(place, bytes, resumes, signature)?)
}

/// Writes an object whether one exists or not, by way of the file `scratch`. A request to stop has no effect on it: these objects describe a state
/// that has changed all the same.
pub fn overwrite(cloud: &dyn Cloud, place: Place<'_>, bytes: &[u8], scratch: &Path) -> Result<()> {
    let file = OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(scratch);
    file.and_then(|mut file| file.write_all(bytes)).map_err(io("write a temporary file for an upload"))?;
    let file = LocalFile { path: scratch, digest: Digest::of(bytes), bytes: bytes.len() as u64 };
    cloud.replace(place, file, &Stop::default())
}

fn verify(cloud: &dyn Cloud, place: Place<'_>, bytes: &[u8], put: Put) -> Result<()> {
    match put {
        Put::Written { .. } => Ok(()),
        Put::Exists | Put::Perhaps => compare(cloud, place, bytes)?.map(drop),
    }
}

/// Compares the object at `place` with `bytes` and returns its version. The inner error means that they differ.
fn compare(cloud: &dyn Cloud, place: Place<'_>, bytes: &[u8]) -> Result<Result<Option<String>>> {
    let foreign = || RunnerError::gate(format!("the S3 object `{place}` already exists with different content"));
    match cloud.fetch(place, bytes.len() as u64) {
        Ok(Some(there)) if there.bytes == bytes => Ok(Ok(there.version_id)),
        Ok(_) | Err(RunnerError::TooLarge { .. }) => Ok(Err(foreign())),
        Err(error) => {
            let detail = format!("the S3 object `{place}` already exists, and its content cannot be compared: {error}");
            Err(RunnerError::gate(detail))
        }
    }
}
