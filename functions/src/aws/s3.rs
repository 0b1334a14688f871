//! The exchange bucket in S3.

use std::ops::RangeInclusive;
use std::time::Duration;

use async_trait::async_trait;
use aws_sdk_s3::Client;
use aws_sdk_s3::operation::put_object::builders::PutObjectFluentBuilder;
use aws_sdk_s3::presigning::PresigningConfig;
use aws_sdk_s3::primitives::ByteStream;
use aws_sdk_s3::types::{ChecksumMode, ServerSideEncryption};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_control::ports::objects::{
    Object, ObjectError, ObjectVersion, ObjectVersions, Objects, Presigned, Presigner, PutOutcome,
};
use plangate_records::protocol::keys::TASK_TOKEN;

use crate::aws::error::kind;

/// How long a presigned address is good for.
const PRESIGNED: Duration = Duration::from_secs(900);

/// The exchange bucket.
#[derive(Debug, Clone)]
pub struct S3Objects {
    client: Client,
    bucket: String,
    encryption: Encryption,
}

/// The default encryption of a bucket. Uploads name it, because an organization's policy does not accept a default.
#[derive(Debug, Clone)]
pub enum Encryption {
    /// The KMS key with this ARN.
    Key(String),
    /// A key that S3 manages.
    Managed,
    /// The function only reads.
    Unknown,
}

impl S3Objects {
    /// The bucket with this name.
    pub const fn new(client: Client, bucket: String, encryption: Encryption) -> Self {
        Self { client, bucket, encryption }
    }

    fn upload(&self, key: &str, digest: &Digest) -> PutObjectFluentBuilder {
        let request =
            self.client.put_object().bucket(&self.bucket).key(key).checksum_sha256(STANDARD.encode(digest.raw()));
        match &self.encryption {
            // Without the ARN, S3 would take its own KMS key instead of the bucket's.
            Encryption::Key(arn) => request.server_side_encryption(ServerSideEncryption::AwsKms).ssekms_key_id(arn),
            Encryption::Managed => request.server_side_encryption(ServerSideEncryption::Aes256),
            Encryption::Unknown => request,
        }
    }

    /// The token of the execution that waits for the receipt with this key.
    ///
    /// # Errors
    /// The bucket does not answer, or the receipt does not exist.
    pub async fn task_token(&self, key: &str) -> Result<Option<String>, ObjectError> {
        let request = self.client.head_object().bucket(&self.bucket).key(key);
        // Boxed, as the futures of the traits are: the compiler limits how deep they are nested.
        let answer = Box::pin(request.send()).await.map_err(|error| unavailable(key, kind(&error)))?;
        Ok(answer.metadata().and_then(|metadata| metadata.get(TASK_TOKEN)).cloned())
    }

    /// The bucket's name.
    pub fn bucket(&self) -> &str {
        &self.bucket
    }
}

#[async_trait]
impl Presigner for S3Objects {
    async fn put(&self, key: &str, digest: &Digest, bytes: u64) -> Result<Presigned, ObjectError> {
        let config = PresigningConfig::expires_in(PRESIGNED).map_err(|e| unavailable(key, e.to_string()))?;
        let request = self.upload(key, digest).content_length(i64::try_from(bytes).unwrap_or(i64::MAX));
        Ok(presigned(&request.presigned(config).await.map_err(|error| unavailable(key, kind(&error)))?))
    }

    async fn get(&self, key: &str) -> Result<Presigned, ObjectError> {
        let config = PresigningConfig::expires_in(PRESIGNED).map_err(|e| unavailable(key, e.to_string()))?;
        let request = self.client.get_object().bucket(&self.bucket).key(key);
        Ok(presigned(&request.presigned(config).await.map_err(|error| unavailable(key, kind(&error)))?))
    }
}

#[async_trait]
impl ObjectVersions for S3Objects {
    async fn list(
        &self,
        prefix: &str,
        written: Option<RangeInclusive<Timestamp>>,
    ) -> Result<Vec<ObjectVersion>, ObjectError> {
        let mut found = Vec::new();
        let request = self.client.list_object_versions().bucket(&self.bucket).prefix(prefix);
        let mut next = (None, None);
        loop {
            let (key, version) = next;
            let page = request.clone().set_key_marker(key).set_version_id_marker(version).send().await;
            let page = page.map_err(|error| unavailable(prefix, kind(&error)))?;
            for version in page.versions() {
                let at = version.last_modified().and_then(|at| Timestamp::from_unix_seconds(at.secs()).ok());
                if let (Some(key), Some(id), Some(written_at)) = (version.key(), version.version_id(), at)
                    && written.as_ref().is_none_or(|written| written.contains(&written_at))
                {
                    found.push(ObjectVersion { key: key.to_owned(), version_id: id.to_owned(), written_at });
                }
            }
            next = (page.next_key_marker().map(str::to_owned), page.next_version_id_marker().map(str::to_owned));
            if page.is_truncated() != Some(true) || next.0.is_none() {
                return Ok(found);
            }
        }
    }

    async fn delete(&self, version: &ObjectVersion) -> Result<(), ObjectError> {
        let ObjectVersion { key, version_id, .. } = version;
        let request = self.client.delete_object().bucket(&self.bucket).key(key).version_id(version_id);
        request.send().await.map(|_| ()).map_err(|error| unavailable(key, kind(&error)))
    }
}

fn presigned(request: &aws_sdk_s3::presigning::PresignedRequest) -> Presigned {
    let headers = request.headers().map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    Presigned { url: request.uri().to_owned(), headers }
}

fn unavailable(key: &str, error: String) -> ObjectError {
    ObjectError::Unavailable { key: key.to_owned(), error }
}

#[async_trait]
impl Objects for S3Objects {
    async fn head(&self, key: &str) -> Result<Option<(u64, Option<Digest>)>, ObjectError> {
        let request = self.client.head_object().bucket(&self.bucket).key(key).checksum_mode(ChecksumMode::Enabled);
        match request.send().await {
            Ok(answer) => {
                let bytes = answer.content_length().and_then(|length| u64::try_from(length).ok()).unwrap_or_default();
                let digest = answer
                    .checksum_sha256()
                    .and_then(|text| STANDARD.decode(text).ok())
                    .and_then(|raw| raw.try_into().ok())
                    .map(Digest::from_raw);
                Ok(Some((bytes, digest)))
            }
            Err(error) if error.as_service_error().is_some_and(|service| service.is_not_found()) => Ok(None),
            Err(error) => Err(unavailable(key, kind(&error))),
        }
    }

    async fn get(&self, key: &str, version: Option<&str>, limit: u64) -> Result<Option<Object>, ObjectError> {
        let request = self.client.get_object().bucket(&self.bucket).key(key).set_version_id(version.map(str::to_owned));
        let answer = match request.send().await {
            Ok(answer) => answer,
            Err(error) => {
                let absent = error.as_service_error().is_some_and(|service| service.is_no_such_key());
                let code = kind(&error);
                let gone = absent || code == "NoSuchVersion" || code == "NoSuchKey";
                return if gone { Ok(None) } else { Err(unavailable(key, code)) };
            }
        };
        let mut body = answer.body;
        let mut bytes = Vec::new();
        while let Some(piece) = body.next().await {
            let piece = piece.map_err(|_| unavailable(key, "the response was interrupted".to_owned()))?;
            if (bytes.len() + piece.len()) as u64 > limit {
                return Err(ObjectError::TooLarge { key: key.to_owned(), limit });
            }
            bytes.extend_from_slice(&piece);
        }
        Ok(Some(Object { bytes, version_id: answer.version_id }))
    }

    async fn put_new(&self, key: &str, bytes: Vec<u8>) -> Result<PutOutcome, ObjectError> {
        let request = self.upload(key, &Digest::of(&bytes)).if_none_match("*").body(ByteStream::from(bytes));
        match request.send().await {
            Ok(answer) => Ok(PutOutcome::Written { version_id: answer.version_id }),
            // 412: it is there. 409: somebody is writing it at this moment; whoever asks again finds it there.
            Err(error) => match kind(&error).as_str() {
                "PreconditionFailed" => Ok(PutOutcome::Exists),
                code => Err(unavailable(key, code.to_owned())),
            },
        }
    }
}
