//! Conditional reads and writes of single S3 objects.

use aws_sdk_s3::Client;
use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use aws_sdk_s3::primitives::ByteStream;
use aws_sdk_s3::types::{ObjectCannedAcl, ServerSideEncryption};
use plangate_aws::failed_call;
use plangate_base::outside_call::OutsideCall;
use plangate_plan::provider_target::is_region;
use tokio::runtime::Runtime;

use super::sdk_connector::network_cause;

/// A bucket, with the credentials to use it. Errors are messages for people.
pub(crate) struct Bucket {
    pub(crate) runtime: Runtime,
    pub(crate) client: Client,
    pub(crate) name: String,
    /// The canned ACL of new objects.
    pub(crate) acl: Option<ObjectCannedAcl>,
}

pub(crate) struct S3Object {
    pub(crate) bytes: Vec<u8>,
    pub(crate) etag: String,
    pub(crate) encryption: Encryption,
    pub(crate) has_bucket_key: bool,
}

/// Server-side encryption. The default is that of the bucket.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Encryption {
    pub(crate) algorithm: Option<ServerSideEncryption>,
    pub(crate) kms_key: Option<String>,
}

impl Encryption {
    /// Names a KMS key, if one is known.
    pub(crate) fn with_key(kms_key: Option<String>) -> Self {
        Self { algorithm: kms_key.as_ref().map(|_| ServerSideEncryption::AwsKms), kms_key }
    }
}

/// S3's answer to a request that went to another region than the bucket's.
#[derive(Debug, thiserror::Error)]
#[error(
    "the bucket is in {}, not in {asked}: correct the backend's `region`",
    .actual.as_deref().unwrap_or("another region")
)]
struct OtherRegion {
    asked: String,
    actual: Option<String>,
}

/// The result of a conditional write.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum PutOutcome {
    /// The object was written, with this version.
    Written(Option<String>),
    /// The object is not as expected, and stays as it is.
    ConditionFailed,
}

impl Bucket {
    pub(crate) fn url(&self, key: &str) -> String {
        format!("s3://{}/{key}", self.name)
    }

    /// The bucket's region. S3 also names it when it redirects or denies the request.
    pub(crate) fn region(&self) -> Option<String> {
        match self.runtime.block_on(self.client.head_bucket().bucket(&self.name).send()) {
            Ok(found) => found.bucket_region,
            Err(error) => named_region(&error).map(str::to_owned),
        }
    }

    fn other_region<E>(&self, error: &SdkError<E>) -> Option<OtherRegion> {
        let asked = self.client.config().region()?.as_ref();
        let actual = named_region(error).filter(|actual| *actual != asked);
        let is_moved = error.raw_response()?.status().as_u16() == 301;
        (is_moved || actual.is_some())
            .then(|| OtherRegion { asked: asked.to_owned(), actual: actual.map(str::to_owned) })
    }

    fn cause<E: std::error::Error + 'static>(&self, error: &SdkError<E>) -> String {
        self.other_region(error).map_or_else(|| cause(error), |other| other.to_string())
    }

    pub(crate) fn get(&self, key: &str) -> Result<Option<S3Object>, String> {
        let failed = |cause: String| format!("cannot read `{}` ({cause})", self.url(key));
        self.runtime.block_on(async {
            let found = match self.client.get_object().bucket(&self.name).key(key).send().await {
                Err(error) if error.code() == Some("NoSuchKey") => return Ok(None),
                found => found.map_err(|error| failed(self.cause(&error)))?,
            };
            Ok(Some(S3Object {
                bytes: found.body.collect().await.map_err(|_| failed("the download is corrupt".to_owned()))?.to_vec(),
                etag: found.e_tag.ok_or_else(|| failed("it has no ETag".to_owned()))?,
                encryption: Encryption { algorithm: found.server_side_encryption, kms_key: found.ssekms_key_id },
                has_bucket_key: found.bucket_key_enabled == Some(true),
            }))
        })
    }

    /// Replaces the object that has `etag`. Without one, it only creates the object.
    pub(crate) fn put(
        &self,
        key: &str,
        bytes: &[u8],
        etag: Option<&str>,
        encryption: &Encryption,
    ) -> Result<PutOutcome, String> {
        let request = (self.client.put_object().bucket(&self.name).key(key))
            .content_type("application/json")
            .set_acl(self.acl.clone())
            .set_server_side_encryption(encryption.algorithm.clone())
            .set_ssekms_key_id(encryption.kms_key.clone())
            .body(ByteStream::from(bytes.to_vec()));
        let request = match etag {
            Some(etag) => request.if_match(etag),
            None => request.if_none_match("*"),
        };

        match self.runtime.block_on(request.send()) {
            Ok(written) => Ok(PutOutcome::Written(written.version_id)),
            Err(error) if matches!(error.code(), Some("PreconditionFailed" | "NoSuchKey")) => {
                Ok(PutOutcome::ConditionFailed)
            }
            Err(error) => Err(format!("cannot write `{}` ({})", self.url(key), self.cause(&error))),
        }
    }

    /// Returns all keys that begin with `prefix`.
    pub(crate) fn list(&self, prefix: &str) -> Result<Vec<String>, String> {
        let pages = self.client.list_objects_v2().bucket(&self.name).prefix(prefix).into_paginator().send();
        let pages = self.runtime.block_on(pages.try_collect());
        let pages = pages.map_err(|error| format!("cannot list `{}` ({})", self.url(prefix), self.cause(&error)))?;
        Ok(pages.into_iter().flat_map(|page| page.contents).flatten().filter_map(|object| object.key).collect())
    }

    pub(crate) fn delete(&self, key: &str) -> Result<(), String> {
        let deleted = self.runtime.block_on(self.client.delete_object().bucket(&self.name).key(key).send());
        deleted.map(drop).map_err(|error| format!("cannot delete `{}` ({})", self.url(key), self.cause(&error)))
    }
}

fn named_region<E>(error: &SdkError<E>) -> Option<&str> {
    error.raw_response()?.headers().get("x-amz-bucket-region").filter(|region| is_region(region))
}

/// Says why a call has failed, and what to do if the cause tells. A service's message can repeat the request, and stays out.
pub(crate) fn cause<E: std::error::Error + 'static>(error: &SdkError<E>) -> String {
    let of_call =
        |call: OutsideCall| call.advice().map_or_else(|| call.to_string(), |advice| format!("{call}: {advice}"));
    let known = match (failed_call(error), network_cause(error)) {
        (Some(call), Some(network)) => Some(format!("{call}: {network}")),
        (call, network) => call.map(of_call).or(network),
    };
    known.unwrap_or_else(|| "no AWS credentials, or a role that you cannot assume".to_owned())
}
