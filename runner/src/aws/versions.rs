//! Lists the newest versions of one object. S3 orders them by key and then from new to old, and the SDK separates the delete markers.

use aws_sdk_s3::operation::list_object_versions::ListObjectVersionsOutput;

use super::{Aws, failed, redirected_region, status};
use crate::cloud::{ObjectVersion, Place};
use crate::error::{Result, RunnerError};

/// Most applies write a few versions, and a state can have thousands.
const PAGE_SIZE: i32 = 100;

/// The longest apply writes about 2,200 versions, one every 20 seconds.
const MAX_PAGES: usize = 100;

impl Aws {
    pub(super) async fn list_versions(
        &self,
        place: Place<'_>,
        since: Option<&str>,
    ) -> Result<Option<Vec<ObjectVersion>>> {
        let (mut found, mut markers) = (Vec::new(), (None, None));
        for _ in 0..MAX_PAGES {
            let request = self.s3.list_object_versions().bucket(place.bucket).prefix(place.key).max_keys(PAGE_SIZE);
            let request = request.set_key_marker(markers.0).set_version_id_marker(markers.1);
            let mut response = request.clone().send().await;
            if let Some(region) = response.as_ref().err().and_then(redirected_region) {
                let there = aws_sdk_s3::config::Builder::new().region(region);
                response = request.customize().config_override(there).send().await;
            }
            let page = match response {
                Ok(page) => page,
                Err(error) if status(&error) == Some(403) => return Ok(None),
                Err(error) => return Err(failed("ListObjectVersions", &place, &error)),
            };

            for version in newest_first(&page, place.key) {
                if since.map_or(version.is_deletion, |since| since == version.id) {
                    return Ok(Some(found));
                }
                found.push(version);
            }
            // Longer keys with this prefix, such as that of the lock file, come after all versions of this one.
            if page.is_truncated != Some(true) || page.next_key_marker() != Some(place.key) {
                return Ok(Some(found));
            }
            markers = (page.next_key_marker, page.next_version_id_marker);
        }
        Err(RunnerError::gate(format!("`{place}` has too many new versions to list")))
    }
}

/// Times have whole seconds. Within one, a delete marker counts as older than the versions, unless it is the latest.
fn newest_first(page: &ListObjectVersionsOutput, key: &str) -> Vec<ObjectVersion> {
    let written =
        page.versions().iter().map(|one| (one.key(), one.version_id(), one.is_latest, one.last_modified, false));
    let deleted =
        page.delete_markers().iter().map(|one| (one.key(), one.version_id(), one.is_latest, one.last_modified, true));

    let mut all: Vec<_> = written.filter(|(own, ..)| *own == Some(key)).collect();
    for marker @ (_, _, is_latest, deleted_at, _) in deleted.filter(|(own, ..)| *own == Some(key)) {
        let older = all.iter().position(|&(_, _, latest, at, _)| (latest, at) < (is_latest, deleted_at));
        all.insert(older.unwrap_or(all.len()), marker);
    }
    all.into_iter()
        .filter_map(|(_, id, _, _, is_deletion)| Some(ObjectVersion { id: id?.to_owned(), is_deletion }))
        .collect()
}

#[cfg(test)]
mod tests {
    use aws_sdk_s3::primitives::DateTime;
    use aws_sdk_s3::types;

    use super::*;

    /// Each entry has its key, its id and the second of its write. The id `latest` is the current version.
    fn ids(versions: &[(&str, &str, i64)], markers: &[(&str, &str, i64)]) -> Vec<String> {
        let mut page = ListObjectVersionsOutput::builder();
        for &(key, id, second) in versions {
            let version = types::ObjectVersion::builder().key(key).version_id(id).is_latest(id == "latest");
            page = page.versions(version.last_modified(DateTime::from_secs(second)).build());
        }
        for &(key, id, second) in markers {
            let marker = types::DeleteMarkerEntry::builder().key(key).version_id(id).is_latest(id == "latest");
            page = page.delete_markers(marker.last_modified(DateTime::from_secs(second)).build());
        }
        newest_first(&page.build(), "state").into_iter().map(|version| version.id).collect()
    }

    #[test]
    fn a_delete_marker_takes_its_place_among_the_versions() {
        let versions = [("state", "latest", 30), ("state", "first", 10)];
        assert_eq!(ids(&versions, &[("state", "deleted", 20)]), ["latest", "deleted", "first"]);
        assert_eq!(ids(&versions, &[("state", "deleted", 10)]), ["latest", "first", "deleted"]);
        assert_eq!(ids(&[("state", "first", 10)], &[("state", "latest", 10)]), ["latest", "first"]);
    }

    #[test]
    fn the_versions_of_the_lock_file_are_left_out() {
        let versions = [("state", "latest", 10), ("state.tflock", "lock", 20)];
        assert_eq!(ids(&versions, &[("state.tflock", "unlock", 21)]), ["latest"]);
    }
}
