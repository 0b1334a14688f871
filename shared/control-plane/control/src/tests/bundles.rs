//! Purged and expired bundles: who may purge, what is deleted, what is recorded, and what stays.

use std::ops::RangeInclusive;
use std::sync::Mutex;

use async_trait::async_trait;
use plangate_api::{ErrorCode, PurgeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::{Choice, PurgeRecord, Run};

use super::world::{World, at};
use crate::actions::purge::{purge, purged_bundle};
use crate::background::expire_bundles::{EXPIRY_DAYS, ExpiredBundles, expire_bundles};
use crate::error::Error;
use crate::ports::objects::{ObjectError, ObjectVersion, ObjectVersions, bundle_key};
use crate::ports::store::Store as _;
use crate::tests::approvals::decisions::reason;
use crate::workspaces::branch_files::{BranchFiles, BranchFilesRow, Position, Sighting, Upload};

const DAY: u32 = 86_400;

/// The stored versions. As long as `broken`, nothing is deleted.
#[derive(Default)]
struct Bucket {
    versions: Mutex<Vec<ObjectVersion>>,
    broken: Mutex<bool>,
}

impl Bucket {
    fn with(versions: &[(&str, Timestamp)]) -> Self {
        let version = |(number, (key, written_at)): (usize, &(&str, Timestamp))| ObjectVersion {
            key: (*key).to_owned(),
            version_id: number.to_string(),
            written_at: *written_at,
        };
        Self { versions: Mutex::new(versions.iter().enumerate().map(version).collect()), broken: Mutex::default() }
    }

    fn keys(&self) -> Vec<String> {
        self.versions.lock().unwrap().iter().map(|version| version.key.clone()).collect()
    }
}

#[async_trait]
impl ObjectVersions for Bucket {
    async fn list(
        &self,
        prefix: &str,
        written: Option<RangeInclusive<Timestamp>>,
    ) -> Result<Vec<ObjectVersion>, ObjectError> {
        let mut found = self.versions.lock().unwrap().clone();
        found.retain(|version| version.key.starts_with(prefix));
        found.retain(|version| written.as_ref().is_none_or(|written| written.contains(&version.written_at)));
        Ok(found)
    }

    async fn delete(&self, version: &ObjectVersion) -> Result<(), ObjectError> {
        if *self.broken.lock().unwrap() {
            return Err(ObjectError::Unavailable { key: version.key.clone(), error: "broken".to_owned() });
        }
        self.versions.lock().unwrap().retain(|each| each != version);
        Ok(())
    }
}

async fn purged(world: &World, bucket: &Bucket, who: &str, run: &RunId) -> Result<(Run, PurgeRecord), Error> {
    purged_at(world, bucket, who, run, at(100)).await
}

async fn purged_at(
    world: &World,
    bucket: &Bucket,
    who: &str,
    run: &RunId,
    now: Timestamp,
) -> Result<(Run, PurgeRecord), Error> {
    let request = PurgeRequest { reason: "a password".to_owned(), shown: false };
    purge(world, bucket, &world.caller(who).await, run, &request, now).await
}

/// Purges the bundle of an ended run.
pub(super) async fn purge_bundle(world: &World, run: &RunId) {
    let key = bundle_key(&world.workspace, &Digest::of(b"bundle"));
    purged(world, &Bucket::with(&[(&key, at(1))]), "administrator", run).await.unwrap();
    world.objects.replace(&key, b"");
}

async fn purges(world: &World, run: &RunId) -> usize {
    let chain = world.chain(Chain::Run(run.clone())).await;
    chain.iter().filter(|what| matches!(what, EventKind::BundlePurged { .. })).count()
}

#[tokio::test]
async fn all_versions_of_a_bundle_are_deleted_and_the_record_says_by_whom_and_why() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    let digest = Digest::of(b"bundle");
    let key = bundle_key(&world.workspace, &digest);
    let bucket = Bucket::with(&[(&key, at(1)), (&key, at(2)), ("bundles/other", at(1))]);
    assert_eq!(reason(purged(&world, &bucket, "administrator", &run).await), ErrorCode::BundleInUse);
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
    // Rights that are in the table are not sufficient.
    assert_eq!(reason(purged(&world, &bucket, "bob", &run).await), ErrorCode::NotPermitted);
    assert_eq!((bucket.keys().len(), purges(&world, &run).await), (3, 0));

    let (_, record) = purged(&world, &bucket, "administrator", &run).await.unwrap();
    assert_eq!(bucket.keys(), ["bundles/other"]);
    assert_eq!((record.reason.as_str(), record.by.name(), record.at), ("a password", "administrator", at(100)));
    assert_eq!(purged_bundle(&world, &world.workspace, &digest).await.unwrap(), Some(record.clone()));
    let last = world.chain(Chain::Run(run.clone())).await.pop();
    assert_eq!(last, Some(EventKind::BundlePurged { bundle: digest, reason: "a password".to_owned(), shown: false }));
    assert_eq!(world.run(&run).await.bundle.digest, digest, "the record keeps the digest");
    // The same request again finds what the first one did.
    assert_eq!(purged(&world, &bucket, "administrator", &run).await.unwrap().1, record);
    assert_eq!(purges(&world, &run).await, 1);
    world.check_ended(&run).await;
}

#[tokio::test]
async fn a_deletion_that_failed_is_continued_and_a_new_upload_is_purged_with_a_record_of_its_own() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
    let bucket = Bucket::with(&[(&bundle_key(&world.workspace, &Digest::of(b"bundle")), at(1))]);
    *bucket.broken.lock().unwrap() = true;
    purged(&world, &bucket, "administrator", &run).await.unwrap_err();
    assert_eq!((bucket.keys().len(), purges(&world, &run).await), (1, 1));
    *bucket.broken.lock().unwrap() = false;
    purged_at(&world, &bucket, "administrator", &run, at(200)).await.unwrap();
    assert_eq!((bucket.keys().len(), purges(&world, &run).await), (0, 1));
    let again = Bucket::with(&[(&bundle_key(&world.workspace, &Digest::of(b"bundle")), at(300))]);
    purged_at(&world, &again, "administrator", &run, at(400)).await.unwrap();
    assert_eq!((again.keys().len(), purges(&world, &run).await), (0, 2));
}

#[tokio::test]
async fn a_bundle_expires_if_it_was_never_planned() {
    let world = World::new().await;
    let unused = bundle_key(&world.workspace, &Digest::of(b"unused"));
    let used = bundle_key(&world.workspace, &Digest::of(b"bundle"));
    let expired = async |bucket: &Bucket, days: u32| expire_bundles(&world, bucket, at(days * DAY)).await.unwrap();
    let bucket = Bucket::with(&[(&unused, at(1)), (&used, at(1)), ("bundles/unknown", at(1))]);
    let run = world.propose(Kind::Applicable, 1).await;
    assert_eq!(expired(&bucket, EXPIRY_DAYS - 1).await, ExpiredBundles::default());
    // A run that waits still needs its bundle.
    assert_eq!(expired(&bucket, EXPIRY_DAYS + 1).await, ExpiredBundles { checked: 2, expired: 1 });
    assert_eq!(bucket.keys(), [used.as_str(), "bundles/unknown"]);
    // So does the record of a run that was planned.
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
    assert_eq!(expired(&bucket, EXPIRY_DAYS + 2).await, ExpiredBundles { checked: 1, expired: 0 });
    // Bundles of this age were checked before.
    assert_eq!(expired(&bucket, 10 * EXPIRY_DAYS).await, ExpiredBundles::default());
}

#[tokio::test]
async fn the_bundle_of_a_run_that_ended_before_its_plan_expires() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    let canceled = plangate_api::CancelRequest { reason: None };
    crate::actions::cancel::cancel(&world.context(at(2)), &world.caller("ana").await, &run, &canceled).await.unwrap();
    let bucket = Bucket::with(&[(&bundle_key(&world.workspace, &Digest::of(b"bundle")), at(1))]);
    let expired = expire_bundles(&world, &bucket, at((EXPIRY_DAYS + 1) * DAY)).await.unwrap();
    assert_eq!((expired.expired, bucket.keys().len()), (1, 0));
}

#[tokio::test]
async fn the_newest_files_of_a_branch_do_not_expire() {
    let world = World::new().await;
    let mut row = BranchFilesRow::load(&world, &world.workspace).await.unwrap();
    // The job of the last commit has failed, and may still find that the commit does not affect the workspace.
    for (commit, content) in [("a", Some("older")), ("b", Some("newest")), ("c", None)] {
        let upload = content.map(|text| Digest::of(text.as_bytes()));
        let files = BranchFiles {
            repository: "github.com/acme/shop".parse().unwrap(),
            branch: "main".to_owned(),
            commit: commit.repeat(40).parse().unwrap(),
            pull_request: None,
            upload: upload.map(|bundle| Upload { bundle, purpose: None, uploader: None, run: None }),
            after: Vec::new(),
            since: at(1),
        };
        row.take(&Sighting::Affected(Box::new(files)), |_| Position::Earlier);
    }
    world.transact(vec![row.put().unwrap()]).await.unwrap();

    let [older, newest] = ["older", "newest"].map(|text| bundle_key(&world.workspace, &Digest::of(text.as_bytes())));
    let bucket = Bucket::with(&[(&older, at(1)), (&newest, at(1))]);
    expire_bundles(&world, &bucket, at((EXPIRY_DAYS + 1) * DAY)).await.unwrap();
    assert_eq!(bucket.keys(), [newest]);
}
