//! Objects that pass through the runner piece by piece.

use std::io::{self, Read};
use std::time::Duration;

use aws_sdk_s3::config::retry::RetryConfig;
use aws_sdk_s3::config::timeout::TimeoutConfig;
use aws_sdk_s3::primitives::ByteStream;
use aws_sdk_s3::types::MetadataDirective;
use base64::Engine as _;
use plangate_records::failure::FailureCause;
use tokio::runtime::Handle;

use super::{Aws, failed};
use crate::cloud::{LISTED, LargeObjects, Listed, LocalFile, Place, Protection};
use crate::error::{Result, RunnerError};
use crate::stop::Stop;

/// How long the next piece of an object is waited for.
const PIECE_TIMEOUT: Duration = Duration::from_secs(20);

/// How long an object may take to be written. 1 GiB takes about 10 seconds.
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(120);

/// How much of a file is read at once.
const UPLOAD_BUFFER: usize = 1 << 20;

/// How often an upload looks whether the task is told to stop.
const TICK: Duration = Duration::from_millis(200);

impl LargeObjects for Aws {
    fn list(&self, prefix: Place<'_>) -> Result<Vec<Listed>> {
        let most = i32::try_from(LISTED).unwrap_or(i32::MAX);
        let request = self.s3.list_objects_v2().bucket(prefix.bucket).prefix(prefix.key).max_keys(most);
        let found = self.wait(request.send()).map_err(|error| failed("ListObjectsV2", &prefix, &error))?;
        let listed = found.contents.unwrap_or_default().into_iter().filter_map(|object| {
            let bytes = object.size.and_then(|bytes| u64::try_from(bytes).ok())?;
            Some(Listed { key: object.key?, bytes, written: object.last_modified?.secs() })
        });
        Ok(listed.collect())
    }

    fn open(&self, place: Place<'_>) -> Result<Option<Box<dyn Read + Send>>> {
        match self.wait(self.s3.get_object().bucket(place.bucket).key(place.key).send()) {
            Ok(found) => {
                let body = Body { runtime: self.runtime.clone(), stream: found.body, piece: Vec::new(), read: 0 };
                Ok(Some(Box::new(body)))
            }
            Err(error) if error.as_service_error().is_some_and(|error| error.is_no_such_key()) => Ok(None),
            Err(error) => Err(failed("GetObject", &place, &error)),
        }
    }

    fn replace(&self, place: Place<'_>, file: LocalFile<'_>, stop: &Stop) -> Result<()> {
        let timeouts = TimeoutConfig::builder().operation_timeout(UPLOAD_TIMEOUT).build();
        let settings = aws_sdk_s3::config::Builder::new()
            .timeout_config(timeouts)
            .retry_config(RetryConfig::standard().with_max_attempts(2));
        let checksum = base64::engine::general_purpose::STANDARD.encode(file.digest.raw());
        self.wait(async {
            let body = ByteStream::read_from().path(file.path).buffer_size(UPLOAD_BUFFER).build().await;
            let body = body.map_err(|error| {
                RunnerError::gate(format!("cannot read the local file to upload to `{place}`: {error}"))
            })?;
            let request = self.s3.put_object().bucket(place.bucket).key(place.key).checksum_sha256(checksum);
            let request = request.content_length(i64::try_from(file.bytes).unwrap_or(i64::MAX)).body(body);
            let (encryption, key) = self.encryption(place, Protection::Bucket);
            let request = request.set_server_side_encryption(encryption).set_ssekms_key_id(key);
            tokio::select! {
                done = request.customize().config_override(settings).send() => {
                    done.map(drop).map_err(|error| failed("PutObject", &place, &error))
                }
                () = requested(stop) => Err(RunnerError::gate(format!("PutObject of `{place}`: the task was stopped")).caused_by(Some(FailureCause::TaskStopped))),
            }
        })
    }

    fn renew(&self, place: Place<'_>) -> Result<()> {
        // S3 copies an object onto itself only if something about it changes.
        let source = format!("{}/{}", place.bucket, place.key);
        let request = self.s3.copy_object().copy_source(source).bucket(place.bucket).key(place.key);
        let request = request.metadata_directive(MetadataDirective::Replace);
        let (encryption, key) = self.encryption(place, Protection::Bucket);
        let request = request.set_server_side_encryption(encryption).set_ssekms_key_id(key);
        self.wait(request.send()).map(drop).map_err(|error| failed("CopyObject", &place, &error))
    }
}

/// Waits until the task is told to stop.
async fn requested(stop: &Stop) {
    while !stop.requested() {
        tokio::time::sleep(TICK).await;
    }
}

/// The content of an object, for code that waits.
struct Body {
    runtime: Handle,
    stream: ByteStream,
    piece: Vec<u8>,
    read: usize,
}

impl Read for Body {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.read == self.piece.len() {
            let next = async { tokio::time::timeout(PIECE_TIMEOUT, self.stream.next()).await };
            match self.runtime.block_on(next) {
                Ok(Some(Ok(piece))) => (self.piece, self.read) = (piece.to_vec(), 0),
                Ok(None) => return Ok(0),
                Ok(Some(Err(_))) => return Err(io::Error::other("the transfer was interrupted")),
                Err(_) => return Err(io::Error::new(io::ErrorKind::TimedOut, "the transfer stalled")),
            }
        }
        let mut rest = self.piece.get(self.read..).unwrap_or_default();
        let read = rest.read(buffer)?;
        self.read += read;
        Ok(read)
    }
}
