//! The projections and judgements of runs for auditors: from the folder of an export, or else from the exchange bucket.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_overview::MAX_JUDGEMENT_BYTES;
use plangate_records::audit::{AuditEvent, EventKind};
use plangate_records::protocol::keys::{former_projection_key, judgement_key, projection_key};

use super::export_folder::ExportFolder;
use super::objects::{self, CONCURRENCY};
use crate::api::credentials;
use crate::error::CliError;
use crate::runs::projection::LIMIT;

/// How many bytes are downloaded at the same time, unless one projection has more.
const BYTES_AT_ONCE: u64 = 64 * 1024 * 1024;

/// A projection, or the judgement beside it, as the events name it.
#[derive(Debug, Clone)]
pub(super) struct StoredRedactedPlan {
    /// Its key in the bucket, and its file in an export.
    pub(super) key: String,
    pub(super) digest: Digest,
    bytes: u64,
    noun: &'static str,
}

impl StoredRedactedPlan {
    /// The projection of a run with the digest `named`, or else the whole one.
    pub(super) fn of(
        workspace: &WorkspaceId,
        run: &RunId,
        events: &[AuditEvent],
        named: Option<Digest>,
    ) -> Option<Self> {
        events.iter().find_map(|event| {
            let EventKind::PlanProjected { projection, bytes, format_1, .. } = event.what else { return None };
            let digest = named.unwrap_or(projection);
            let is_former = digest != projection && Some(digest) == format_1;
            let key = if is_former { former_projection_key(workspace, run) } else { projection_key(workspace, run) };
            Some(Self { key, digest, bytes, noun: "redacted plan" })
        })
    }

    /// The judgement of a run.
    pub(super) fn judgement(workspace: &WorkspaceId, run: &RunId, digest: Digest) -> Self {
        Self { key: judgement_key(workspace, run), digest, bytes: MAX_JUDGEMENT_BYTES, noun: "judgement" }
    }

    /// The bytes, if they have the recorded digest, or else what is wrong.
    pub(super) fn check(&self, bytes: Option<Vec<u8>>) -> Result<Vec<u8>, String> {
        let bytes = bytes.ok_or_else(|| format!("the {} is missing", self.noun))?;
        let found = Digest::of(&bytes);
        if found == self.digest {
            Ok(bytes)
        } else {
            Err(format!("the {}'s digest is {found} instead of {}", self.noun, self.digest))
        }
    }
}

/// The exchange bucket of the control plane that an export was made of.
///
/// # Errors
/// The export names no archive of that control plane.
pub(super) fn bucket_of_export(folder: &ExportFolder) -> Result<String, CliError> {
    let summary = folder.summary()?;
    objects::exchange_bucket(summary.audit_table.strip_suffix("-audit").unwrap_or_default(), &summary.archive_bucket)
}

/// Calls `visit` with each item and the checked bytes of its projection, in order. Only a projection that is not in the folder needs
/// credentials and the name of the `bucket`.
pub(super) fn read_each<T>(
    folder: &ExportFolder,
    bucket: impl Fn() -> Result<String, CliError>,
    wanted: &[(T, StoredRedactedPlan)],
    mut visit: impl FnMut(&T, &StoredRedactedPlan, Result<Vec<u8>, String>) -> Result<(), CliError>,
) -> Result<(), CliError> {
    let (mut remote, mut rest) = (None, wanted);
    while !rest.is_empty() {
        let mut sum = 0_u64;
        let fits = |(_, stored): &&(T, StoredRedactedPlan)| {
            sum = sum.saturating_add(stored.bytes);
            sum <= BYTES_AT_ONCE
        };
        let (piece, later) = rest.split_at(rest.iter().take(CONCURRENCY).take_while(fits).count().max(1));
        rest = later;
        let mut found = piece.iter().map(|(_, stored)| folder.read(&stored.key)).collect::<Result<Vec<_>, _>>()?;
        if found.contains(&None) {
            let bucket = match remote.take() {
                Some(open) => remote.insert(open),
                None => remote.insert(Bucket::open(bucket()?)?),
            };
            bucket.fill(piece.iter().map(|(_, stored)| stored.key.as_str()).zip(&mut found))?;
        }
        for ((item, stored), bytes) in piece.iter().zip(found) {
            visit(item, stored, stored.check(bytes))?;
        }
    }
    Ok(())
}

struct Bucket {
    name: String,
    client: aws_sdk_s3::Client,
    runtime: tokio::runtime::Runtime,
}

impl Bucket {
    fn open(name: String) -> Result<Self, CliError> {
        let (runtime, config) = credentials::load(None)?;
        Ok(Self { name, client: aws_sdk_s3::Client::new(&config), runtime })
    }

    /// Downloads the objects with these keys into their empty places.
    fn fill<'a>(&self, places: impl Iterator<Item = (&'a str, &'a mut Option<Vec<u8>>)>) -> Result<(), CliError> {
        let start = |(key, place): (&'a str, &'a mut Option<Vec<u8>>)| {
            let (request, bucket) = (self.client.get_object().key(key), self.name.clone());
            (key, place, self.runtime.spawn(async move { objects::get(request, &bucket, LIMIT).await }))
        };
        let downloads: Vec<_> = places.filter(|(_, place)| place.is_none()).map(start).collect();
        for (key, place, download) in downloads {
            match self.runtime.block_on(download).map_err(|error| CliError::Machine(error.to_string()))? {
                Ok(text) => *place = Some(text.into_bytes()),
                Err(CliError::Store { code: Some(code), .. }) if code == "NoSuchKey" => {}
                // S3 may also refuse a missing object, because auditors can list only parts of the bucket.
                Err(CliError::Store { place, code, call, detail, next }) => {
                    return Err(CliError::Store { place: format!("{place}/{key}"), code, call, detail, next });
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}
